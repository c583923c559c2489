"""Gateway credentials: read once, kept, read again, sent with their own operation, and told to nobody."""

from __future__ import annotations

import logging
import traceback
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, cast

import pytest
from botocore.exceptions import ClientError

from handlers.common import environment
from handlers.order.errors import CestaError, ErroInesperado, GatewayIndisponivelError
from handlers.order.gateway import PaymentRef
from handlers.payments.credentials import (
    CHARGE,
    CREDENTIAL_SECONDS,
    LOOK_UP,
    REFUND,
    GatewayCredentials,
    InvalidCredentialError,
)
from handlers.payments.stripe import Stripe
from handlers.saga.error_mapping import as_cesta_error
from tests.gateway.scripted import Pool, answers
from tests.inprocess.scene import CONFIRM, Scene

if TYPE_CHECKING:
    from collections.abc import Callable

    from mypy_boto3_ssm import SSMClient

    from tests.inprocess.process import Call


PATH = "/cesta/gateway/stripe"
PARAMETERS = {operation: f"{PATH}/{operation}" for operation in (CHARGE, REFUND, LOOK_UP)}


@dataclass
class Parameters:
    """A Parameter Store in memory."""

    values: dict[str, str] = field(default_factory=lambda: {name: f"secret-{op}" for op, name in PARAMETERS.items()})
    reads: list[str] = field(default_factory=list[str])

    def get_parameter(self, *, Name: str, WithDecryption: bool) -> dict[str, Any]:  # noqa: N803 - the API's names
        assert WithDecryption
        self.reads.append(Name)
        return {"Parameter": {"Name": Name, "Value": self.values[Name]}}

    def credentials(self, clock: Callable[[], float] = lambda: 0) -> GatewayCredentials:
        return GatewayCredentials(lambda: cast("SSMClient", cast("object", self)), PATH, now=clock)


REF = PaymentRef("p-1", "pi_1", 14_000, key=1)


def gateway(http: Pool, credentials: GatewayCredentials) -> Stripe:
    return Stripe("http://gateway", "prod", credentials, http, 1, now=lambda: 0, sleep=lambda _: None)


def test_a_credential_is_read_once_and_again_after_its_time_so_that_a_rotated_one_is_found() -> None:
    store, now = Parameters(), [0.0]
    held = store.credentials(lambda: now[0])
    assert held.read(CHARGE) == "secret-cobranca"
    store.values[PARAMETERS[CHARGE]] = "new"
    now[0] = CREDENTIAL_SECONDS - 1
    assert held.read(CHARGE) == "secret-cobranca"
    now[0] = CREDENTIAL_SECONDS
    assert held.read(CHARGE) == "new"
    assert store.reads == [PARAMETERS[CHARGE]] * 2


@pytest.mark.parametrize("value", ["", "a space", "a\nline", "secret-ç", "x" * 4097])
def test_a_value_that_cannot_be_sent_is_refused_and_not_shown(value: str) -> None:
    store = Parameters({PARAMETERS[CHARGE]: value})
    with pytest.raises(InvalidCredentialError, match=PATH) as refused:
        store.credentials().read(CHARGE)
    told = as_cesta_error("p-1", refused.value)
    assert isinstance(told, ErroInesperado)
    assert PATH in str(told)
    assert not value or value not in str(told)


def test_each_operation_is_sent_with_its_own_credential() -> None:
    http = answers((503, b""))
    stripe = gateway(http, Parameters().credentials())
    for call in (stripe.capture, stripe.cancel, stripe.look_up):
        with pytest.raises(GatewayIndisponivelError):
            call(REF)
    sent = dict.fromkeys(request["headers"]["Authorization"] for request in http.requests)
    assert list(sent) == [f"Bearer secret-{operation}" for operation in (CHARGE, REFUND, LOOK_UP)]


@pytest.mark.parametrize("status", [401, 403])
def test_a_refused_credential_is_unknown_and_read_again_for_the_next_attempt(status: int) -> None:
    store, http = Parameters(), answers((status, b""))
    credentials = store.credentials()
    with pytest.raises(GatewayIndisponivelError) as refused:
        gateway(http, credentials).capture(REF)
    assert "secret" not in "".join(traceback.format_exception(refused.value)) + repr(vars(refused.value))
    store.values[PARAMETERS[CHARGE]] = "rotated"
    with pytest.raises(GatewayIndisponivelError):
        gateway(http, credentials).capture(REF)
    sent = [request["headers"]["Authorization"] for request in http.requests]
    assert sent == ["Bearer secret-cobranca", "Bearer rotated"]


# --- The functions ---


def denied(call: Call) -> None:
    if call.name == "get_parameter":
        raise ClientError({"Error": {"Code": "AccessDeniedException", "Message": "not for segredo"}}, "GetParameter")


def test_a_charge_whose_credential_cannot_be_read_leaves_nothing_in_doubt(scene: Scene) -> None:
    scene.order()
    scene.fault_of = denied
    with pytest.raises(ErroInesperado, match="AccessDeniedException"):
        scene.step("CobrarPagamento")
    assert scene.times(CONFIRM) == 0
    assert "cobranca" not in scene.order_row


def test_a_refund_that_needs_no_gateway_needs_no_credential(scene: Scene) -> None:
    scene.order()
    scene.fault_of = denied
    assert scene.step("EstornarPagamento")["situacao"] == "nada"


@pytest.mark.parametrize("card", ["tok-ok", "tok-forcar-recusa", "tok-indisponivel", "tok-500-cobrado"])
def test_no_outcome_of_a_charge_tells_a_credential(
    scene: Scene, card: str, capsys: pytest.CaptureFixture[str], caplog: pytest.LogCaptureFixture
) -> None:
    scene.order(card=card)
    with caplog.at_level(logging.DEBUG):
        try:
            told = repr(scene.step("CobrarPagamento"))
        except CestaError as error:
            told = "".join(traceback.format_exception(error)) + repr(vars(error))
    assert scene.times("get_parameter") > 0 < scene.times(CONFIRM), "else the check would prove nothing"
    printed = capsys.readouterr()
    assert "segredo" not in told + printed.out + printed.err + repr([vars(record) for record in caplog.records])


def test_no_function_is_given_a_credential_in_its_environment() -> None:
    """Names of parameters only: a variable is in every dump, and in the stack's state."""
    named = {name for name in vars(environment) if name.startswith("GATEWAY_") and "PARAMETER" not in name}
    assert named <= {"GATEWAY_URL", "GATEWAY_TIME_SCALE", "GATEWAY_WAIT_MINUTES"}
