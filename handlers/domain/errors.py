from handlers.domain import forward
from handlers.order.errors import *  # noqa: F403

forward(__name__)
