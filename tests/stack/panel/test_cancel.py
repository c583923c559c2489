"""Support cancels in a browser."""

from playwright.sync_api import expect

from infra.acceptance.workbench import AMOUNT_CENTS
from tests.tools.pictures.sight import NEEDS_CHROMIUM

pytestmark = NEEDS_CHROMIUM


def confirm(tab):
    tab.get_by_role("textbox").fill("<b>desistiu</b>")
    tab.get_by_role("button", name="Confirmar o cancelamento").click()


def test_support_chooses_units_sees_the_amount_and_gets_the_text(tab, panel, bench, tmp_path):
    mug, tea = bench.stock_sku("caneca"), bench.stock_sku("chá & <i>")
    order_id = bench.post(bench.basket("linhas", [mug, tea], quantity=2))
    bench.end(order_id)
    tab.goto(f"{panel}/orders/{order_id}")
    tab.get_by_role("link", name="Cancelar ou estornar").click()
    for sku in (mug, tea):
        tab.get_by_label(sku).fill("0")
    tab.get_by_role("button", name="Revisar").click()
    expect(tab.get_by_role("alert")).to_contain_text("pelo menos uma unidade")
    tab.get_by_label(tea).fill("1")
    tab.screenshot(path=tmp_path / "choice.png")
    tab.get_by_role("button", name="Revisar").click()
    tab.get_by_role("link", name="Alterar").click()
    tab.get_by_role("button", name="Revisar").click()
    expect(tab.locator("h1")).to_have_text("O cliente recebe R$ 140,00 de volta.")
    expect(tab.locator(".decide")).to_contain_text(f"Volta ao estoque: 1 × {tea}.")
    assert "cancelamentos" not in bench.row(order_id)
    tab.screenshot(path=tmp_path / "review.png")
    confirm(tab)
    expect(tab.locator("h1")).to_contain_text("Parte do pedido foi cancelada")
    expect(tab.locator("#say")).to_contain_text(f"1 × {tea}. R$ 560,00 foram cobrados, e R$ 140,00 devolvidos")
    expect(tab.locator("#cancelling .sign.ok")).to_have_count(3)
    expect(tab.locator("#happened")).to_contain_text("<b>desistiu</b>")
    tab.screenshot(path=tmp_path / "order.png", full_page=True)
    assert (bench.free_units(mug), bench.free_units(tea)) == (8, 9)
    assert [payment["refunded"] for payment in bench.facts.payments(order_id)] == [AMOUNT_CENTS]
    tab.goto(f"{panel}/?q=prova-linhas")
    expect(tab.locator("main")).to_contain_text("Cancelado em parte")


def test_an_order_that_is_packed_meanwhile_is_not_cancelled(tab, panel, bench):
    order_id = bench.post(bench.order("separado", bench.stock_sku("separado")))
    bench.end(order_id)
    tab.goto(f"{panel}/orders/{order_id}/cancel")
    tab.get_by_role("button", name="Revisar").click()
    expect(tab.locator("h1")).to_contain_text("140,00")
    bench.front_door.report_shipment(order_id, {"estado": "SEPARANDO"})
    confirm(tab)
    expect(tab.get_by_role("alert")).to_be_visible()
    assert "cancelamentos" not in bench.row(order_id)


def test_an_unpaid_order_is_cancelled_from_its_case(tab, panel, bench):
    sku = bench.stock_sku("nunca-pago")
    order_id = bench.post(bench.order("nunca-pago", sku, card="tok-captura-indisponivel"))
    bench.case(order_id)
    tab.goto(f"{panel}/cases/?order={order_id}")
    tab.get_by_role("link", name="Cancelar o pedido").click()
    tab.get_by_role("button", name="Revisar").click()
    expect(tab.locator("h1")).to_have_text("Nenhum valor é estornado.")
    confirm(tab)
    expect(tab.locator("h1")).to_contain_text("O pedido foi cancelado")
    assert (bench.free_units(sku), bench.facts.payments(order_id)[0]["status"]) == (10, "canceled")
