from handlers.domain import forward
from handlers.order.gateway import *  # noqa: F403

forward(__name__)
