from handlers.domain import forward
from handlers.saga.event import *  # noqa: F403

forward(__name__)
