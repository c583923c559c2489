"""Mails the customer when an order is paid, fails, is dispatched or refunded. The wording is yours to change."""

import json
import os
from typing import Any

import boto3
from aws_lambda_powertools import Logger
from aws_lambda_powertools.utilities.batch import BatchProcessor, EventType, process_partial_response
from aws_lambda_powertools.utilities.batch.types import PartialItemFailureResponse
from aws_lambda_powertools.utilities.data_classes.sqs_event import SQSRecord
from aws_lambda_powertools.utilities.idempotency import DynamoDBPersistenceLayer, IdempotencyConfig, idempotent_function
from aws_lambda_powertools.utilities.typing import LambdaContext
from botocore.exceptions import ClientError

TEXTS = {
    "PedidoAguardandoPagamento": (
        "Pedido {order}: falta pagar",
        "O sistema de pagamentos voltou. Volte à loja em até uma hora para pagar seu pedido {order}, de {amount}.",
    ),
    "PedidoPago": ("Pedido {order} confirmado", "Seu pedido {order}, de {amount}, está pago e confirmado."),
    "PedidoFalhou": (
        "Pedido {order} não concluído",
        "Não foi possível concluir seu pedido {order}. Qualquer valor reservado ou cobrado volta para você.",
    ),
    "PedidoDespachado": ("Pedido {order} a caminho", "Seu pedido {order} foi despachado.{tracking}"),
    "RastreioAlterado": ("Pedido {order}: novo código de rastreio", "Seu pedido {order} tem um novo código.{tracking}"),
    "PagamentoEstornado": (
        "Pedido {order}: estorno",
        "Estornamos {amount} do seu pedido {order}. O banco pode levar alguns dias para mostrar o valor.",
    ),
}
REFUND_FAILED = (
    "Pedido {order}: estorno não concluído",
    "O estorno de {amount} do seu pedido {order} não foi concluído pelo banco. Fale com o nosso atendimento.",
)
REPEATED = ("RastreioAlterado", "PagamentoEstornado")
"""Each of these is news. Of the other types an order gets one mail: one whose case is reopened fails twice."""

logger = Logger()
functions, ses = boto3.client("lambda"), boto3.client("ses")
processor = BatchProcessor(EventType.SQS, raise_on_entire_batch_failure=False)
# Kept for longer than the archive can replay.
once = IdempotencyConfig(event_key_jmespath="key", expires_after_seconds=90 * 24 * 3600)


def handler(event: dict[str, Any], context: LambdaContext) -> PartialItemFailureResponse:
    """The Lambda entry point. Only the messages that failed come back."""
    once.register_lambda_context(context)
    return process_partial_response(event, _handle, processor, context)


def _handle(record: SQSRecord) -> None:
    try:
        event = record.json_body
        detail, kind = event["detail"], event["detail-type"]
        # Any other customer who must pay is still on the page.
        if kind != "PedidoAguardandoPagamento" or detail.get("esperouGateway"):
            _send(event={**event, "key": [detail["eventoId" if kind in REPEATED else "pedidoId"], kind]})
    except Exception:
        logger.exception("mail not sent", message_id=record.message_id)
        raise


@idempotent_function(
    data_keyword_argument="event", config=once, persistence_store=DynamoDBPersistenceLayer(os.environ["SENT_TABLE"])
)
def _send(event: dict[str, Any]) -> bool:
    detail = event["detail"]
    address = _address(detail)
    if address is None:
        return False
    refund = detail.get("estorno")
    reais, cents = divmod((refund or detail)["valorCentavos"], 100)
    texts = REFUND_FAILED if refund and refund["estado"] != "CONCLUIDO" else TEXTS[event["detail-type"]]
    subject, body = (
        text.format(
            order=detail["pedidoId"],
            amount=f"R$ {reais:_},{cents:02}".replace("_", "."),
            tracking=_tracking(detail),
        )
        for text in texts
    )
    try:
        ses.send_email(
            Source=os.environ["SENDER"],
            Destination={"ToAddresses": [address]},
            Message={
                "Subject": {"Data": subject, "Charset": "UTF-8"},
                "Body": {"Text": {"Data": body, "Charset": "UTF-8"}},
            },
        )
    except ClientError as error:
        # SES's own message may quote the address.
        raise RuntimeError(f"SES answered {error.response['Error']['Code']} for {detail['eventoId']}") from None
    return True


def _tracking(detail: dict[str, Any]) -> str:
    """Cesta cannot tell a corrected code from a second parcel's, so the others are named too."""
    if "rastreio" not in detail:
        return ""
    others = ", ".join(code for code in detail.get("rastreios", ()) if code != detail["rastreio"])
    return f" Código de rastreio: {detail['rastreio']}" + (
        f"\nOutros códigos já informados: {others}" if others else ""
    )


def _address(detail: dict[str, Any]) -> str | None:
    asked = {"pedidoId": detail["pedidoId"], "comprador": detail.get("comprador")}
    answer = functions.invoke(FunctionName=os.environ["ADDRESS_FUNCTION"], Payload=json.dumps(asked))
    if answer.get("FunctionError"):
        raise RuntimeError(f"the address function failed for {detail['eventoId']}; read its log")
    return json.load(answer["Payload"])["email"]
