from handlers.common.host import now as now
from handlers.domain.aliases import add_aliases
from handlers.wiring.payments import *  # noqa: F403
from handlers.wiring.repositories import *  # noqa: F403

add_aliases(__name__)
