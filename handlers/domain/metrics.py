from handlers.common.metrics import *  # noqa: F403
from handlers.domain import forward

forward(__name__)
