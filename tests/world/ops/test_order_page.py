"""What the panel and the list of cases say of orders that really ran."""

import pytest

from infra.ops.orders.order import read_order
from tests.inprocess.cancelling import SHOP, send
from tests.inprocess.person import cases
from tests.inprocess.world import HOUR, PRICE, Order
from tests.kit.panel import page
from tests.kit.shop import TOTAL, Waiting


def shown_after(shop, body):
    send(shop, "/pedidos", Order().body() | body, caller=SHOP)
    return shop.wait(), page(shop.target, "/orders/p-1")


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="the page shows no prices, freight or discount")
def test_the_page_explains_the_total(shop):
    status, shown = shown_after(shop, {"freteCentavos": 1537, "descontoCentavos": 1011, "valorCentavos": TOTAL + 526})
    assert status == "CONFIRMADO"
    assert [amount for amount in ("70.00", "15.37", "10.11") if amount not in shown] == []


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="the page shows neither price of the refused product")
def test_the_page_says_which_price_changed(shop):
    lines = [
        {"sku": "sku-abc", "quantidade": 2, "precoCentavos": PRICE},
        {"sku": "sku-cafe", "quantidade": 2, "precoCentavos": 3990},
    ]
    status, shown = shown_after(shop, {"itens": lines, "valorCentavos": 2 * (PRICE + 3990)})
    assert status == "FALHOU_SEM_RESERVA"
    assert [amount for amount in ("39.90", "70.00") if amount not in shown] == []


@pytest.mark.usefixtures("offered")
def test_the_list_of_cases_says_of_an_unpaid_pix_what_its_order_says(shop):
    shop.place(Waiting(faults={"LiberarEstoque": "antes"}))
    shop.wait(3 * HOUR)
    assert cases(shop)["p-1"].money.code == read_order(shop.target, "p-1").money.code == "abandoned"
