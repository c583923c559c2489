"""How the stack is deployed at first, and what changes while orders run."""

import sys
from unittest.mock import patch

from tests.inprocess.functions import MACHINE, ORDERS
from tests.inprocess.world import MINUTE
from tests.simulation.deployment import older_sagas
from tests.simulation.moves import SOON, move, setup, warehouse

_ADDED_SINCE = {1: ("eventos",)}
"""What POST writes into a row today, and did not when that saga version was released."""
_VALUES = {
    "expressLane": (False, True),
    "warehouse": (False, True),
    "gatewayWaitMinutes": (0, 30, 720),
    "paymentWaitSeconds": (300, 900),
}


def _deploy(shop, **settings):
    shop.deploy(**settings)
    shop.notes.settings.append((shop.now, shop.settings))


@setup()
def default_settings(shop, dice):
    _deploy(shop, warehouse=dice.random() < 0.7)
    shop.tell(f"warehouse is {shop.settings['warehouse']}")


@setup("Express")
def express_lane(shop, dice):
    _deploy(shop, expressLane=True)


@setup()
def few_places(shop, dice):
    """In most stories a few orders fill the places of those that wait for the gateway."""
    if dice.random() < 0.3:
        return
    places = dice.choice((1, 2, 8))
    shop.tell(f"orders that wait for the gateway have {places} places")
    for name, module in list(sys.modules.items()):
        if name.startswith("handlers.") and "MOST_WAITING" in vars(module):
            shop.patches.enter_context(patch.object(module, "MOST_WAITING", places))


@setup("upgrades")
def begin_with_an_older_saga(shop, dice):
    """Its executions keep their definition after the upgrade, and call today's functions."""
    number, lane = dice.choice(sorted(older_sagas())), shop.settings["expressLane"]
    newest, shop.machines.machines[MACHINE] = shop.machines.machines[MACHINE], older_sagas()[number]
    shop.older_saga = number
    _deploy(shop, expressLane=False)
    shop.tell(f"saga version {number} is deployed")

    def as_its_release_wrote_it(order_id, old, new):
        if shop.older_saga is not None and not old:
            shop.notes.old_rows.add(order_id)
            for name in _ADDED_SINCE.get(number, ()):
                del new[name]

    shop.dynamo.followers[ORDERS].insert(0, as_its_release_wrote_it)

    def upgrade():
        shop.machines.machines[MACHINE], shop.older_saga = newest, None
        _deploy(shop, expressLane=lane)
        shop.tell("the newest saga is deployed")

    shop.after(dice.choice((1, MINUTE, 5 * MINUTE)) * dice.random(), upgrade)


@move("changed settings", per_story=1.5, delays=SOON)
def change_a_setting(shop, dice):
    name = dice.choice(("warehouse", *sorted(_VALUES)))
    if name == "warehouse" and not shop.settings[name]:
        warehouse.report_what_left_unreported(shop)
    if shop.older_saga is None:
        _deploy(shop, **{name: dice.choice([value for value in _VALUES[name] if value != shop.settings[name]])})
        shop.tell(f"{name} is deployed as {shop.settings[name]}")
