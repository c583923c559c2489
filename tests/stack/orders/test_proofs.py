"""The proofs pass on the local stack, which enforces permissions as AWS does."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from infra.acceptance.catalog import PROOFS
from infra.acceptance.runner import run_proofs
from tests.kit.books import read_books, violations

if TYPE_CHECKING:
    from infra.acceptance.catalog import Proof
    from infra.acceptance.runner import ProofResult
    from infra.acceptance.workbench import Workbench


@pytest.fixture(scope="module")
def results(bench: Workbench) -> dict[int, ProofResult]:
    return {result["id"]: result for result in run_proofs(bench)["proofs"]}


def test_the_proofs_are_those_of_the_contract() -> None:
    assert [(proof.id, proof.name) for proof in PROOFS] == [
        (1, "caminho-feliz"),
        (2, "cobranca-recusada"),
        (3, "falha-apos-cobranca"),
        (4, "execucao-duplicada"),
        (5, "compensacao-falhou"),
        (6, "arquitetura-minima"),
        (7, "cobranca-ambigua"),
        (8, "reserva-ambigua"),
        (9, "confirmacao-ambigua"),
        (10, "conteudo-divergente"),
        (11, "intervencao-reprocessada"),
        (12, "execucao-morta"),
        (13, "cesta-incompleta"),
        (14, "submissao-repetida"),
        (15, "outro-cartao"),
        (16, "gateway-fora"),
        (17, "pedido-entregue"),
        (18, "pix-pago"),
        (19, "pix-abandonado"),
        (20, "desafio-aprovado"),
        (21, "cancelamento-total"),
        (22, "cancelamento-parcial"),
        (23, "cancelamento-tardio"),
    ]


@pytest.mark.parametrize("proof", PROOFS, ids=lambda proof: f"{proof.id}-{proof.name}")
def test_proof(proof: Proof, results: dict[int, ProofResult]) -> None:
    assert results[proof.id]["passed"], results[proof.id]["detail"]


def test_the_books_balance_after_the_proofs(bench: Workbench, results: dict[int, ProofResult]) -> None:
    assert results
    assert violations(read_books(bench.target), {}) == []
