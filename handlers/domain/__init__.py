"""The import paths of release 1.0.0, for the code that shops wrote against it. Cesta's own code does not use them.

A module with stable names has a small file here, so that the type checker can read it. The table resolves the others.
"""

from typing import Final

from handlers.common.moved import MovedModules
from handlers.domain.aliases import add_aliases

_NOW_IN: Final = {
    "common": "aws cards clock environment json_text metrics redaction settings table transaction",
    "order": "basket cases claim errors first_release gateway ledger listing orders outbox paid sale shipment sku "
    "status waiting",
    "payments": "credentials gateways stripe stripe_answers",
    "saga": "event executions runtime sagas",
    "stock": "reservations",
}
NEW_PATHS: Final = {
    **{name: f"handlers.{package}.{name}" for package, names in _NOW_IN.items() for name in names.split()},
    "failures": "handlers.saga.error_mapping",
    "faults": "handlers.saga.fault_injection",
    "payments": "handlers.payments.refunds",
    "stock": "handlers.stock.balances",
}

forward: Final = MovedModules(__name__, NEW_PATHS, add_aliases).forward
