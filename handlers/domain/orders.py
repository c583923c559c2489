from handlers.domain import forward
from handlers.order.orders import *  # noqa: F403

forward(__name__)
