from handlers.domain import forward
from handlers.order.status import *  # noqa: F403

forward(__name__)
