"""Cancellations, refunds and returns. These join the other modules' phrases of the same kinds."""

from __future__ import annotations

from typing import Final

PHRASES: Final = {
    "state": {
        "DevolverEstoque": "Return stock",
        "DevolverPagamento": "Return money",
        "ConcluirCancelamento": "Conclude the cancellation",
        "ReposicaoParaFilaHumana": "Call a person",
        "EsperarReposicao": "Wait for a person (stock)",
        "DecidirReposicao": "What was decided?",
        "RegistrarReposicaoReprocessada": "Record: try again",
        "ReposicaoEncerrada": "Record: closed",
        "RestituicaoParaFilaHumana": "Call a person",
        "EsperarRestituicao": "Wait for a person (money)",
        "DecidirRestituicao": "What was decided?",
        "RegistrarRestituicaoReprocessada": "Record: try again",
        "RestituicaoEncerrada": "Record: closed",
        "ConclusaoParaFilaHumana": "Call a person",
        "EsperarConclusao": "Wait for a person",
        "DecidirConclusao": "What was decided?",
        "RegistrarConclusaoReprocessada": "Record: try again",
    },
    "done": {
        "ConcluirCancelamento": "Cancellation concluded",
    },
    "error": {
        "EstornoManualError": "the gateway does not refund this: it refused, or it is disputed or was paid otherwise",
    },
    "verdict": {
        "cancelling": "Being cancelled",
        "cancelled": "Cancelled",
        "partly_cancelled": "Partly cancelled",
        "cancel_stuck": "Cancellation waits for a person",
        "payment_reversed": "Payment reversed, do not ship",
        "return_requested": "Return requested",
    },
    "headline": {
        "cancelling": "A cancellation is under way: {money}.",
        "cancelled": "The order is cancelled: {money}.",
        "partly_cancelled": "A part of the order is cancelled: {money}.",
        "cancel_stuck": "A cancellation could not finish: {money}. On-call has been called.",
        "payment_reversed": "The warehouse may not pack: {money}.",
        "return_requested": "The customer wants to return goods: {money}.",
    },
    "next": {
        "cancel_stuck": "on-call must decide: retry, or do the step by hand and close; docs/cancellations.md#cases",
        "payment_reversed": "on-call must decide: cancel the order, or close its case to ship it anyway",
        "return_requested": "when the goods are back, the warehouse or support cancels them, and that refunds",
        "refunded_outside": "it was refunded at the gateway: cancel those units too; nothing is refunded twice",
    },
    "event": {
        "cancelled_by_cliente": "the customer cancelled {lines}, worth {amount}",
        "cancelled_by_loja": "the shop's system cancelled {lines}, worth {amount}",
        "cancelled_by_deposito": "the warehouse cancelled {lines}, worth {amount}",
        "cancelled_by_atendimento": "{by} cancelled {lines}, worth {amount}: “{why}”",
        "return_requested": "the customer asked to return {lines}",
    },
    "money": {
        "refunded_in_part": "{amount} were charged, and {refunded} refunded",
        "refunding_in_part": "{amount} were charged, and a part is being refunded",
    },
    "short_money": {
        "refunded_in_part": "{refunded} refunded",
    },
    "entry": {
        "restocked": "Back on the shelf: {sku}",
        "written_off": "Cancelled, not restocked: {sku}",
        "cancelled": "Cancelled: {sku}",
    },
    "stock": {
        "cancelled": "{lines} cancelled",
        "partly_cancelled": "{lines} ordered, and a part cancelled",
    },
    "tell": {
        "cancelled": "Your order from {created:day}, {created:%H:%M}, is cancelled.",
        "partly_cancelled": "We cancelled these items of your order: {cancelled}.",
        "will_refund": "We will refund {owed}.",
        "repaid_by_hand": "We paid {repaid} back in another way.",
        "return_requested": "We have your return request, and refund it when the goods are back.",
    },
    "reason": {
        "CANCELAMENTO_PARADO": "a cancellation stopped half-way, or never started",
        "CANCELAMENTO_ESTORNO": "the refund of a cancellation did not arrive",
        "PAGAMENTO_REVERTIDO": "the payment was disputed or refunded before packing",
    },
    "cause": {
        "cancel": "Cancellation",
        "cancel_stock": "Cancelled, with stock to return",
        "cancel_refund": "Cancelled, and not refunded",
        "cancel_unfinished": "Cancellations that stopped half-way",
        "payment_reversed": "Disputed or refunded before packing",
    },
    "because": {
        "cancel_stock": "The units may not be back. A retry never returns them twice. The refund comes after that.",
        "cancel_refund": "The refund failed, awaits our balance, is disputed, or is due by hand. Each order says why.",
        "cancel_unfinished": "The execution was stopped, or it failed.",
        "payment_reversed": "The warehouse may not pack. Cancel each order, or close its case to ship it anyway.",
    },
    "to_callers": {
        "cancel_stock": "Your cancellation is recorded. Our team is taking care of the refund.",
        "cancel_refund": "Your cancellation is recorded. Our team is taking care of the refund.",
        "cancel_unfinished": "Your cancellation is recorded. Our team is taking care of the refund.",
        "payment_reversed": "We will talk to you about the payment before we ship it.",
    },
    "choice": {
        "CANCELAR": "Cancel",
    },
    "plan": {
        "cancel_again": "cancellations to finish, with no refund made twice",
        "close_cancel_stock": "stock corrected by hand; the refund goes on",
        "close_cancel_refund": "paid back by hand or through a dispute, so no money moves",
        "close_payment_reversed": "to ship, although the money went back",
    },
    "plan_of_one": {
        "cancel_again": "The saga finishes the cancellation, and refunds up to {amount}.",
        "close_cancel_stock": "You have corrected the stock by hand. The saga goes on to the refund.",
        "close_cancel_refund": "It went back by hand or by a dispute: no refund. After a dashboard refund, retry.",
        "close_payment_reversed": "The order ships, although its money went back.",
    },
    "refusal": {
        "busy": "Order {order} has a saga or a case open. Wait for it, or decide the case first.",
        "nothing_left": "Order {order} was not sold, or does not have these units left to cancel.",
        "packing": "Order {order} is being packed. Only the warehouse can cancel it until it is dispatched.",
        "whole_only": "Order {order} is not paid, so it can only be cancelled whole.",
        "too_many": "Order {order} has too many cancellations. Cancel everything left, or refund at the gateway.",
        "no_units": "Choose at least one unit, in whole numbers.",
        "only_retry": "The cancellation of order {order} can only be tried again.",
        "cancel_or_ship": "Order {order} has nothing to try again. Cancel it, or close its case to ship it.",
        "stays_a_case": "Leave order {order} a case until nothing is open: closing says that it is settled.",
        "not_a_case": "Order {order} is cancelled from its own page, or with cesta cancel.",
    },
    "effect": {
        "refund": "The customer is refunded {amount}.",
        "no_refund": "No money is refunded.",
        "void": "Any authorisation on the card is voided. If it was captured after all, these units are refunded.",
        "before": "{amount} went back before, and are not paid again.",
        "by_hand": "{amount} must be paid back by hand: a case opens for that.",
        "disputed": "The payment is disputed: nothing is refunded, and a case opens.",
        "restock": "Back on sale: {lines}.",
        "no_restock": "Cancelled, and not back on sale: {lines}.",
        "stays": "Still sold: {lines}.",
        "all_gone": "Nothing is left of the order.",
    },
}
