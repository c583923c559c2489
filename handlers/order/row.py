"""Every attribute of an order's row in ``cesta-pedidos``, and the changes that several features share.

A test holds this list to the policies and to the state machines, so an attribute that is not here cannot be written.
"""

from typing import Final

from handlers.common.expressions import Attribute

# --- As posted. The API writes these once ---
ID: Final = Attribute("pedidoId")
LINES: Final = Attribute("itens")
AMOUNT: Final = Attribute("valorCentavos")  # the lines, plus freight, minus discount
FREIGHT: Final = Attribute("freteCentavos")
DISCOUNT: Final = Attribute("descontoCentavos")
CREATED_AT: Final = Attribute("criadoEm")
OWNER: Final = Attribute("cliente")  # hash of the caller
CUSTOMER: Final = Attribute("comprador")  # the customer's code, for support
SEARCH: Final = Attribute("busca")
METHOD: Final = Attribute("meio")  # only if it may wait for its customer
FAULTS: Final = Attribute("falhas")
MIGRATED_AT: Final = Attribute("migradoEm")  # by `cesta migrate`; such an order has no events

# --- Where it stands. Steps, machines and the reconciler write these ---
STATUS: Final = Attribute("status")
UPDATED_AT: Final = Attribute("atualizadoEm")
PENDING_SINCE: Final = Attribute("pendenteDesde")  # until the order saga is over; index `pendentes`
CHECK_AT: Final = Attribute("verificarEm")  # the reconciler's next look at an ended order; index `verificacoes`
LIST: Final = Attribute("lista")  # whom it waits for, or that a closed case left something open; index `casos`
REASON: Final = Attribute("motivo")  # class of the error that stopped it
DETAIL: Final = Attribute("detalhe")  # that error, as JSON
RESENT: Final = Attribute("reenvio")  # how often the reconciler queued it again
MAY_GO_EXPRESS: Final = Attribute("expresso")  # until its first start
EXPRESS_AT: Final = Attribute("expressoEm")

# --- Its money. The payment steps and the reconciler write these ---
CARD_TOKEN: Final = Attribute("cartaoToken")
GATEWAY_CUSTOMER: Final = Attribute("clienteGateway")  # whose saved card it is
CHARGE: Final = Attribute("cobranca")  # absent: no card was tried
REFUNDS: Final = Attribute("estornos")
PAID_AT: Final = Attribute("pagoEm")  # written once, with the event PedidoPago

# --- Waiting for the customer ---
RETURN_URL: Final = Attribute("urlRetorno")
ACTION: Final = Attribute("acao")  # the Pix code or the bank's page
PAY_BY: Final = Attribute("pagarAte")
LOOKS: Final = Attribute("espera")  # our look-ups, and the customer's hints
WAIT_TOKEN: Final = Attribute("tokenDaEspera")
GAVE_UP_AT: Final = Attribute("desistiuEm")  # by the API

# --- Waiting for a person. Machines and the reconciler ask; machines and the decider record the answer ---
CASE: Final = Attribute("caso")  # stays after the case has ended
ASKED_AT: Final = Attribute("esperaDesde")  # only while a person is asked
CAUSE: Final = Attribute("causa")
CASE_TOKEN: Final = Attribute("tokenDoCaso")  # only if an execution waits
DECIDED_AT: Final = Attribute("decididoEm")
DECIDED_BY: Final = Attribute("responsavel")
DECIDED_WHY: Final = Attribute("justificativa")
DECISION: Final = Attribute("resolucao")  # the whole answer, as JSON
SETTLEMENT: Final = Attribute("acerto")  # how a person settled what was left open

# --- After the sale ---
SHIPMENT: Final = Attribute("entrega")
CANCELLATIONS: Final = Attribute("cancelamentos")
CANCELLING: Final = Attribute("cancelando")  # number of the one that runs
STOCK_BY_HAND: Final = Attribute("estoqueManual")  # number of the one whose stock a person dealt with
REFUND_BY_HAND: Final = Attribute("estornoManual")  # the same for its refund
RETURNS: Final = Attribute("devolucoes")

# --- The outbox ---
EVENTS: Final = Attribute("eventos")
PUBLISHED: Final = Attribute("publicados")  # the publisher's cursor

FORGET_SECRETS: Final = (CARD_TOKEN.remove(), RETURN_URL.remove(), ACTION.remove(), WAIT_TOKEN.remove())
"""Part of every write that leaves RECEBIDO."""
LEAVE_LIST: Final = (LIST.remove(), ASKED_AT.remove(), CASE_TOKEN.remove())
"""The order waits for nobody any more."""
