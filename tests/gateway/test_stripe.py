"""The Stripe adapter: its requests as Stripe takes them, and every answer that it may get, the malformed ones too."""

from __future__ import annotations

import json
import traceback
from contextlib import suppress
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, cast
from urllib.parse import parse_qs

import pytest
import urllib3
from urllib3.exceptions import ConnectTimeoutError, ProtocolError, ReadTimeoutError, SSLError

from handlers.order.errors import (
    CestaError,
    ConflitoTransitorioError,
    ErroInesperado,
    GatewayIndisponivelError,
    RequisicaoRejeitadaError,
)
from handlers.order.gateway import PaymentRef, PaymentState, RefundState, Refusal
from handlers.payments.stripe import VERSION, Stripe
from infra.local.gateway.answers import BROKEN, Answer
from tests.gateway.adapters import Keys
from tests.inprocess.gateway import Pool as SimulatorPool
from tests.inprocess.scene import Scene
from tests.kit.emf import emitted
from tests.tools.stripe_mock import HeldToStripe, StripeMock, stripe_mock

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

    from handlers.common.clock import Clock

    Operation = Callable[["Pool"], object]


CARD = "pm_1Secret4242"
AMOUNT = 14_000
REF = PaymentRef("p-1", "pi_1", AMOUNT, key=3)


# --- Held to Stripe's own contract ---


@pytest.fixture(scope="module")
def mock() -> Iterator[StripeMock]:
    with stripe_mock() as running:
        yield running


@pytest.mark.parametrize(
    "card", ["tok-ok", "tok-debito", "tok-recusa-saldo", "tok-recusa-autenticacao", "tok-processando"]
)
def test_stripe_takes_every_request_we_make_and_the_simulator_answers_as_stripe_would(
    mock: StripeMock, card: str
) -> None:
    """`HeldToStripe` fails at the first request or answer that Stripe's OpenAPI document does not have."""
    scene = Scene()
    pool = HeldToStripe(cast("Any", SimulatorPool(lambda: scene)), mock)
    gateway = _stripe(pool, lambda: scene.now, scene.sleep)
    payment_id = gateway.prepare("p-1", card_token=card, amount_cents=AMOUNT)
    assert not isinstance(payment_id, Refusal)
    ref = PaymentRef("p-1", payment_id, AMOUNT, key=1)
    gateway.charge(ref, card_token=card)
    scene.now += 600
    paid = gateway.capture(ref).state is PaymentState.TAKEN
    assert (gateway.refund(ref, number="1", amount_cents=90).state is RefundState.CONCLUIDO) is paid
    assert len(gateway.refunds(ref)) == paid
    gateway.cancel(ref)
    assert [listed.payment_id for listed in gateway.payments_since(0)] == [payment_id]


# --- What is sent ---


@dataclass
class Response:
    status: int
    data: bytes
    headers: Mapping[str, str] = field(default_factory=dict[str, str])


@dataclass
class Pool:
    """Stands for `urllib3.PoolManager`: these answers, the last one for ever."""

    answers: list[Response | Exception]
    requests: list[dict[str, Any]] = field(default_factory=list[dict[str, Any]])

    def request(self, method: str, url: str, **options: Any) -> Response:
        assert (options["retries"], options["redirect"]) == (False, False)
        self.requests.append({"method": method, "url": url, **options})
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, Exception):
            raise answer
        return answer

    def keys(self) -> list[str]:
        return [request["headers"]["Idempotency-Key"] for request in self.requests if request["method"] == "POST"]


def _stripe(pool: Any, now: Clock | None = None, sleep: Callable[[float], object] = float) -> Stripe:
    return Stripe("https://api", "prod", Keys(), pool, 1, now=now or _Clock(), sleep=sleep)


class _Clock:
    """Ten seconds pass between two looks."""

    def __init__(self) -> None:
        self.now = 0

    def __call__(self) -> float:
        self.now += 10
        return self.now


def answers(*bodies: tuple[int, object], replayed: bool = False) -> Pool:
    headers = {"Idempotent-Replayed": "true"} if replayed else {}
    return Pool([Response(s, b if isinstance(b, bytes) else json.dumps(b).encode(), headers) for s, b in bodies])


def payment(status: object = "requires_capture", **changes: object) -> dict[str, Any]:
    return {"id": "pi_1", "status": status, "amount": AMOUNT, "amount_received": 0, **changes}


def charge(pool: Pool) -> object:
    return _stripe(pool).charge(REF, card_token=CARD)


def capture(pool: Pool) -> object:
    return _stripe(pool).capture(REF)


def cancel(pool: Pool) -> object:
    return _stripe(pool).cancel(REF)


def look_up(pool: Pool) -> object:
    return _stripe(pool).look_up(REF)


def prepare(pool: Pool) -> object:
    return _stripe(pool).prepare("p-1", card_token=CARD, amount_cents=AMOUNT)


CHANGES = [charge, capture, cancel]


def test_keys_name_the_stack_so_that_two_stacks_at_one_account_never_share_a_payment() -> None:
    keys: list[str] = []
    for operation in CHANGES:
        pool = answers((200, payment()))
        operation(pool)
        keys += pool.keys()
    assert keys == ["prod-confirm-p-1-3", "prod-capture-p-1-3", "prod-cancel-p-1-3"]


def test_the_card_is_sent_once_with_the_payment_and_never_with_its_confirmation() -> None:
    pool = answers((200, payment("requires_confirmation")))
    prepare(pool)
    charge(pool)
    bodies = [parse_qs(request["body"].decode()) for request in pool.requests if request["body"] is not None]
    assert [CARD in str(body) for body in bodies] == [True, False]
    assert pool.requests[0]["headers"]["Stripe-Version"] == VERSION


def test_a_bank_has_25_seconds_and_everything_else_5() -> None:
    waits: list[float] = []
    for operation in CHANGES:
        pool = answers((200, payment()))
        operation(pool)
        waits.append(pool.requests[0]["timeout"].read_timeout)
    assert waits == [15, 0.1, 0.1], "ten seconds passed before the request"


# --- What is read ---


@pytest.mark.parametrize("operation", CHANGES)
@pytest.mark.parametrize(
    "first",
    [
        (500, {"error": {"type": "api_error"}}),
        (424, b""),
        (402, {"error": {"type": "card_error", "code": "card_declined"}}),
        (400, {"error": {"type": "invalid_request_error", "code": "payment_intent_unexpected_state"}}),
        (400, {"error": {"type": "idempotency_error"}}),
    ],
)
def test_a_failure_says_nothing_of_the_payment_so_it_is_looked_up(operation: Operation, first: Any) -> None:
    pool = answers(first, (200, payment()))
    found: Any = operation(pool)
    assert (found.state, found.problem[:8]) == (PaymentState.HELD, f"HTTP {first[0]}")
    assert [request["method"] for request in pool.requests] == ["POST", "GET"]


def test_a_repeated_answer_is_old_so_the_payment_is_looked_up() -> None:
    pool = answers((200, payment("requires_confirmation")), (200, payment("canceled")), replayed=True)
    found: Any = charge(pool)
    assert found.state is PaymentState.CANCELLED


@pytest.mark.parametrize(
    "busy", [(409, "idempotency_key_in_use"), (429, "lock_timeout"), (429, "rate_limit")], ids=lambda busy: busy[1]
)
def test_a_busy_gateway_is_asked_again_with_the_same_key_and_then_it_is_a_conflict(busy: tuple[int, str]) -> None:
    body = (busy[0], {"error": {"type": "invalid_request_error", "code": busy[1]}})
    pool = answers(body, (200, payment()))
    charge(pool)
    assert len(set(pool.keys())) == 1 < len(pool.keys())
    with pytest.raises(ConflitoTransitorioError, match=busy[1]):
        charge(answers(body))


@pytest.mark.parametrize(
    ("status", "error", "expected"),
    [
        (402, {"code": "card_declined", "decline_code": "insufficient_funds"}, Refusal.BALANCE),
        (400, {"code": "resource_missing", "param": "payment_method"}, Refusal.EXPIRED_TOKEN),
        (402, {"type": "card_error", "code": "card_declined"}, Refusal.OTHER_CARD),
    ],
)
def test_a_payment_that_stripe_does_not_make_is_a_refusal_with_its_reason(
    status: int, error: dict[str, str], expected: Refusal
) -> None:
    assert prepare(answers((status, {"error": error}))) is expected


@pytest.mark.parametrize(
    "error",
    [
        {},
        {"code": "testmode_charges_only"},
        {"code": "parameter_unknown", "param": "metadata[pedidoId]"},
        {"code": "resource_missing", "param": "customer"},
        {"code": "amount_too_small", "param": "amount"},
        # A Token, a used PaymentMethod, or a saved one without its Customer.
        {"param": "payment_method"},
    ],
    ids=str,
)
def test_our_own_mistake_is_not_blamed_on_the_card_and_is_logged_with_its_request_id(error, caplog):
    body = json.dumps({"error": {"type": "invalid_request_error", "message": CARD, **error}}).encode()
    with pytest.raises(RequisicaoRejeitadaError, match="request req_1aB") as failed:
        prepare(Pool([Response(400, body, {"Request-Id": "req_1aB"})]))
    (logged,) = caplog.records
    for told in (failed.value.rejection, logged):
        assert (told.code, told.parameter) == (error.get("code", "invalid_request_error"), error.get("param", ""))
        assert told.request_id == "req_1aB"
        assert CARD not in str(vars(told))
    assert failed.value.rejection.limit_cents is None, "the amount is above the only minimum that we know"


def test_a_failure_to_make_a_payment_is_over_with_the_next_attempt() -> None:
    """Stripe repeats a failure to the same key for a day, and the order could not be charged until then."""

    def broken(_: object) -> Answer:
        return BROKEN

    scene = Scene()
    gateway = _stripe(SimulatorPool(lambda: scene), lambda: scene.now, scene.sleep)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(scene.gateway, "_create", broken)
        with pytest.raises(GatewayIndisponivelError):
            gateway.prepare("p-1", card_token="tok-ok", amount_cents=AMOUNT)
    scene.now += 10
    assert gateway.prepare("p-1", card_token="tok-ok", amount_cents=AMOUNT) == "pi_1"


@pytest.mark.parametrize("operation", [*CHANGES, look_up])
@pytest.mark.parametrize(
    "body",
    [
        *(b"", b"{", b"[]", b"null", b"\xff", b"[" * 100_000),
        *({name: value for name, value in payment().items() if name != left} for left in ("status", "amount")),
        *(payment(amount=value) for value in ("14000", 14000.0, True)),
        payment("on_holiday"),
        payment(status=["succeeded"]),
        payment(amount_received=None),
    ],
    ids=str,
)
def test_a_malformed_answer_is_unknown_never_a_success_and_never_a_refusal(operation: Operation, body: object) -> None:
    with pytest.raises(GatewayIndisponivelError):
        operation(answers((200, body)))


@pytest.mark.parametrize("other", [{"id": "pi_2"}, {"amount": AMOUNT - 1}])
@pytest.mark.parametrize("operation", [*CHANGES, look_up])
def test_an_answer_about_something_else_is_a_fault_for_a_person(operation: Operation, other: dict[str, object]) -> None:
    with pytest.raises(ErroInesperado):
        operation(answers((200, payment(**other))))


SILENCES = [
    ReadTimeoutError(urllib3.HTTPConnectionPool("gateway"), f"/?{CARD}", CARD),
    ConnectTimeoutError(CARD),
    ProtocolError(CARD),
    SSLError(CARD),
    ConnectionResetError(CARD),
]


@pytest.mark.parametrize("silence", SILENCES, ids=lambda silence: type(silence).__name__)
@pytest.mark.parametrize("operation", [prepare, *CHANGES, look_up])
def test_no_answer_is_unknown_and_nothing_is_sent_twice(operation: Operation, silence: Exception) -> None:
    pool = Pool([silence])
    with pytest.raises(GatewayIndisponivelError, match=type(silence).__name__):
        operation(pool)
    assert len(pool.requests) == 1


@pytest.mark.parametrize(
    "pool",
    [
        *[Pool([silence]) for silence in SILENCES],
        answers((500, {"error": {"code": CARD, "message": CARD}})),
        answers((200, payment(id=CARD))),
        answers((200, payment(status=CARD))),
        answers((429, {"error": {"code": "rate_limit", "message": CARD}})),
        answers((401, {"error": {"message": CARD}})),
    ],
)
@pytest.mark.parametrize("operation", [prepare, charge])
def test_no_error_carries_the_card_or_a_key_not_even_behind_it(operation: Operation, pool: Pool) -> None:
    with pytest.raises(CestaError) as failed:
        operation(Pool(list(pool.answers)))
    told = "".join(traceback.format_exception(failed.value))
    assert CARD not in told
    assert "key-" not in told
    assert (failed.value.__context__, failed.value.__cause__) == (None, None)


@pytest.mark.parametrize(("status", "counted"), [(200, 1), (402, 1), (401, 0), (503, 0), (None, 0)])
def test_the_panel_learns_of_each_request_whether_it_was_answered(
    status: int | None, counted: int, capsys: pytest.CaptureFixture[str]
) -> None:
    with suppress(CestaError):
        _stripe(answers((status, payment())) if status else Pool([ProtocolError()])).look_up(REF)
    (metric,) = emitted(capsys.readouterr().out)
    assert (metric.name, metric.dimensions["service"], metric.values) == ("GatewayRespondeu", "gateway", [counted])
