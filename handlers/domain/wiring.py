from handlers.domain import forward
from handlers.saga.wiring import *  # noqa: F403

forward(__name__)
