"""Exports of shop platforms are read as their owner means them."""

import pytest

from infra.ops.inventory.files import read_file
from infra.ops.inventory.sheets import FileError

PARENT_WITH_THE_SUM = """\
"ID";"Código";"Descrição";"Preço";"Estoque";"Código Pai"
"1";"BATA";"Bata de linho";"89,90";"9,00";""
"2";"BATA-P";"Tamanho:P";"89,90";"4,00";"BATA"
"3";"BATA-M";"Tamanho:M";"89,90";"5,00";"BATA"
"""
PARENT_WITHOUT_STOCK = """\
ID,Type,SKU,Name,"In stock?",Stock,"Sale price","Regular price",Parent
1,simple,jarra,Jarra,1,7,,54.9,
2,variable,avental,Avental,1,,,,
3,variation,avental-p,"Avental - P",1,4,,45,avental
4,variation,avental-g,"Avental - G",1,2,,45,avental
"""
VARIATION_LIKE_A_TOTAL = """\
Handle,Title,Option1 Value,Variant SKU,Variant Inventory Qty,Variant Price
meia,Meia,Azul,MEIA-AZUL,4,20.00
bone,Boné,Azul,BONE-AZUL,6,50.00
bone,,Rosa,BONE-ROSA,10,50.00
luva,Luva,Azul,LUVA-AZUL,1,9.00
"""
INVENTORY_QUANTITY = """\
Title,URL handle,Status,SKU,Price,Compare-at price,Inventory tracker,Inventory quantity
Gorro,gorro,active,GORRO-01,44.00,,shopify,6
"""
PROMOTION = """\
"Identificador URL";Nome;Preço;"Preço promocional";Estoque;SKU
almofada;Almofada;79.90;59.90;6;ALMOFADA-40
manta;Manta;189.90;;8;MANTA-150
"""


def goods(text, encoding="utf-8-sig"):
    return {one.sku: (one.units, one.price_cents) for one in read_file(text.encode(encoding)).goods}


def units(text):
    return {sku: count for sku, (count, _) in goods(text).items()}


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="a parent row is taken for a product")
def test_a_parent_row_does_not_add_its_variations_again():
    assert units(PARENT_WITH_THE_SUM) == {"BATA-P": 4, "BATA-M": 5}


@pytest.mark.xfail(strict=True, raises=FileError, reason="a parent row without units refuses the file")
def test_a_parent_row_without_units_is_skipped():
    assert units(PARENT_WITHOUT_STOCK) == {"jarra": 7, "avental-p": 4, "avental-g": 2}


@pytest.mark.xfail(strict=True, raises=FileError, reason="a variation without a title is taken for a total")
def test_a_variation_that_has_the_sum_of_those_above_is_a_product():
    assert units(VARIATION_LIKE_A_TOTAL) == {"MEIA-AZUL": 4, "BONE-AZUL": 6, "BONE-ROSA": 10, "LUVA-AZUL": 1}


@pytest.mark.xfail(strict=True, raises=FileError, reason="the column of units is not recognised")
def test_the_units_are_found_beside_the_column_that_names_their_tracker():
    assert units(INVENTORY_QUANTITY) == {"GORRO-01": 6}


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="the promotional price is ignored")
def test_a_promotional_price_counts_where_there_is_one():
    assert goods(PROMOTION, "cp1252") == {"ALMOFADA-40": (6, 5990), "MANTA-150": (8, 18990)}
