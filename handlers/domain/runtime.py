from handlers.domain import forward
from handlers.saga.runtime import *  # noqa: F403

forward(__name__)
