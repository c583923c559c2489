"""Stripe's own SDK and mock judge the adapter and the simulator, all at one version of the API."""

import re
import threading
import time
import typing
from typing import Literal, get_args, get_origin
from urllib.parse import parse_qsl, urlsplit

import pytest
import stripe
import urllib3
from stripe import params
from typing_extensions import get_type_hints, is_typeddict

from handlers.order.gateway import Method, PaymentRef
from handlers.payments.stripe import VERSION, Stripe
from infra.local.gateway.parameters import endpoint_of
from infra.local.gateway.server import SimulatorServer
from tests.gateway.adapters import Keys
from tests.inprocess.gateway import Pool, new_gateway
from tests.inprocess.scene import Scene
from tests.tools.stripe_mock import stripe_mock

NEXT_VERSION = "2026-09-30.endive"
TYPES = {
    "POST /v1/payment_intents": params.PaymentIntentCreateParams,
    "POST /v1/payment_intents/{id}/confirm": params.PaymentIntentConfirmParams,
    "POST /v1/payment_intents/{id}/capture": params.PaymentIntentCaptureParams,
    "POST /v1/payment_intents/{id}/cancel": params.PaymentIntentCancelParams,
    "GET /v1/payment_intents/{id}": params.PaymentIntentRetrieveParams,
    "GET /v1/payment_intents": params.PaymentIntentListParams,
    "POST /v1/refunds": params.RefundCreateParams,
    "GET /v1/refunds": params.RefundListParams,
}


def test_the_sdk_is_made_for_the_adapters_version():
    assert stripe.api_version == VERSION


def test_the_mock_accepts_the_adapters_version_and_no_other():
    with stripe_mock() as mock:
        assert mock.version == VERSION
        assert [mock.ask("GET", "/v1/refunds", version=one)[0] for one in (VERSION, NEXT_VERSION)] == [200, 400]


def fits(kind, path, value):
    """Whether the SDK's type has a place for this value of a form, at this path."""
    origin, arguments = get_origin(kind), get_args(kind)
    if is_typeddict(kind):
        fields = get_type_hints(kind, localns={**vars(typing), "StripeContext": stripe.StripeContext})
        return bool(path) and path[0] in fields and fits(fields[path[0]], path[1:], value)
    if origin in (list, dict):
        return bool(path) and (path[0] == "") == (origin is list) and fits(arguments[-1], path[1:], value)
    if origin is Literal:
        return not path and value in arguments
    if arguments:
        # The SDK adds `str` to each enum, for values of later versions.
        is_enum = any(get_origin(one) is Literal and any(get_args(one)) for one in arguments)
        return any(fits(one, path, value) for one in arguments if not (is_enum and one is str))
    return not path and {str: True, int: value.isdigit(), bool: value in ("true", "false")}.get(kind, False)


def misfits(endpoint, form):
    return [
        name for name, value in parse_qsl(form) if not fits(TYPES[endpoint], name.replace("]", "").split("["), value)
    ]


def test_every_parameter_that_we_send_has_its_type_in_the_sdk():
    scene, sent = Scene(), []

    class Recording(Pool):
        def request(self, method, url, **options):
            parts = urlsplit(url)
            sent.append((endpoint_of(method, parts.path)[0], (options["body"] or b"").decode() or parts.query))
            return super().request(method, url, **options)

    adapter = Stripe("https://gateway", "prod", Keys(), Recording(lambda: scene), 1, lambda: scene.now, scene.sleep)
    payment_id = adapter.prepare("p-1", card_token="tok-salvo", amount_cents=4590, customer_id="cus_1")
    ref = PaymentRef("p-1", payment_id, 4590, key=1)
    adapter.charge(ref, card_token="tok-salvo")
    adapter.capture(ref)
    adapter.refund(ref, number="1", amount_cents=90)
    adapter.refunds(ref)
    adapter.cancel(ref)
    list(adapter.payments_between(0, 1))
    for method, token, back in ((Method.PIX, "tok-pix", None), (Method.CARD, "tok-3ds", "https://loja.example")):
        made = adapter.prepare_waiting(token, method=method, token=token, amount_cents=4590, seconds=960)
        adapter.charge_waiting(PaymentRef(token, made, 4590, key=1), token=token, return_url=back)
    for _ in range(98):
        scene.prepared()
    assert len(list(adapter.payments_since(0))) == 101, "two pages"
    assert {endpoint for endpoint, _ in sent} == set(TYPES)
    assert [(endpoint, name) for endpoint, form in sent for name in misfits(endpoint, form)] == []


@pytest.mark.parametrize(
    "form", ["valor=1", "amount=1.5", "capture_method=later", "payment_method_types=card", "confirm=1"]
)
def test_a_parameter_that_the_sdk_would_not_take_is_found(form):
    assert misfits("POST /v1/payment_intents", form) == [form.partition("=")[0]]


@pytest.fixture
def simulator():
    with SimulatorServer(0, new_gateway(clock=time.time)) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.url
        server.shutdown()


@pytest.fixture
def client(simulator, monkeypatch):
    monkeypatch.setattr(stripe, "enable_telemetry", False)
    return stripe.StripeClient("sk_test_1", base_addresses={"api": simulator}, max_network_retries=0).v1


def create(client, card="pm_card_visa", **options):
    payment = {"amount": 4590, "currency": "brl", "payment_method": card, "payment_method_types": ["card"]}
    return client.payment_intents.create({**payment, "capture_method": "manual"}, options).id


def test_the_official_client_authorises_captures_and_refunds(client):
    payment = create(client)
    assert client.payment_intents.confirm(payment, {"error_on_requires_action": True}).amount_capturable == 4590
    assert client.payment_intents.capture(payment).amount_received == 4590
    assert client.refunds.create({"payment_intent": payment, "amount": 90}).status == "succeeded"
    assert client.payment_intents.retrieve(payment, {"expand": ["latest_charge"]}).latest_charge.amount_refunded == 90


def test_the_official_client_reads_a_decline_and_voids(client):
    payment = create(client, "pm_card_visa_chargeDeclined")
    with pytest.raises(stripe.CardError) as declined:
        client.payment_intents.confirm(payment)
    assert declined.value.error.decline_code == "generic_decline"
    assert client.payment_intents.cancel(payment).status == "canceled"


@pytest.mark.parametrize(
    ("off", "on", "version", "code"),
    [
        ("version-check/off", "version-check/on", NEXT_VERSION, "payment_method_types_no_longer_supported"),
        ("reject", "reject?parameter=payment_method_types", VERSION, "parameter_unknown"),
    ],
)
def test_the_simulator_rejects_a_dropped_or_named_parameter_while_asked_to(simulator, client, off, on, version, code):
    for _ in range(2):
        urllib3.request("POST", f"{simulator}/_simulator/{on}")
        with pytest.raises(stripe.InvalidRequestError) as rejected:
            create(client, stripe_version=version)
        assert (rejected.value.code, rejected.value.param) == (code, "payment_method_types")
        assert re.fullmatch(r"req_\w+", rejected.value.request_id)
        urllib3.request("POST", f"{simulator}/_simulator/{off}")
        assert create(client, stripe_version=version).startswith("pi_")
