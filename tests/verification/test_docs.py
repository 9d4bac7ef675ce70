"""`docs/verification.md` lists what the code has."""

import pytest

from learnetcd.core.raft.broken_rules import BROKEN_RULES
from learnetcd.simulator.invariants.judge import catalogue
from tests.places import ROOT

PAGE = (ROOT / "docs" / "verification.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("one", catalogue(), ids=lambda one: one.id)
def test_every_invariant_is_on_the_page(one):
    assert f"| {one.id} | {one.title} | {one.sentence} | {one.citation} |" in PAGE


@pytest.mark.parametrize("name", BROKEN_RULES)
def test_every_broken_rule_is_on_the_page(name: str):
    assert f"| `{name}` | " in PAGE
