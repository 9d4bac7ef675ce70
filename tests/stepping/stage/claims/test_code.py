"""Picture, caption and code show one moment, and the check notices when they do not."""

from dataclasses import replace

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.assembly import code
from learnetcd.stepping.stage.reasons import disks, replication
from learnetcd.stepping.tiny_code import outbox
from learnetcd.tiny_stepper.drawing.excerpts import excerpt
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import difference
from tests.stepping.stage.claims.audit import Audit, FalseClaimError
from tests.stepping.stage.claims.search import audit_visit

pytestmark = [pytest.mark.plain("the compiled core cannot be traced"), pytest.mark.outside]


@pytest.mark.parametrize("seed", range(2))
def test_inside_and_code_are_true_after_each_key(seed, tmp_path):
    counts = audit_visit(seed, tmp_path)
    assert counts["an effect's line has run"] > 10
    assert counts["a role is of this moment"] > 10
    assert counts["Tab keeps the moment"] > 0


@pytest.mark.parametrize("seed", [*range(2, 9), 35])
def test_further_visits_are_clean(seed, tmp_path):
    assert audit_visit(seed, tmp_path).total() > 100


def no_broadcast(*arguments, **options):
    return difference("self.broadcast_append(", "")


def gray_differences(*arguments, annotated=excerpt._annotated):
    line = annotated(*arguments)
    return replace(line, ran=False) if line.value.startswith("but ") else line


def always_sent(real, kind, deed, noun):
    return deed


FAULTS = {
    "an effect's line has run": (0, outbox, "broadcast_note", no_broadcast),
    "only a branch is gray": (2, excerpt, "_annotated", gray_differences),
    "a line that has run has its effect": (2, outbox, "appends_to", lambda real, peer: [peer]),
    "a message has left": (0, outbox, "describe_sending", always_sent),
    "code of the caption's deed": (1, code, "_objections", lambda scope, candidate: 0),
    "premise have_sent_denials": (0, disks, "unsent", lambda *arguments: []),
    "premise lacks_copies": (1, replication, "needs_only_own_copy", lambda *arguments: False),
    "Tab keeps the moment": (0, Stage, "keep_caption", lambda *arguments: None),
}
"""By the kind of claim that the fault makes false: where its search starts, and the patch."""


@pytest.mark.parametrize("kind", FAULTS)
def test_the_check_finds_a_false_claim_of_each_kind(kind, monkeypatch, tmp_path):
    first_seed, *patch = FAULTS[kind]
    expect = Audit.expect

    def expect_only_this_kind(audit, found, is_true, *details):
        expect(audit, found, is_true or found != kind, *details)

    def search():
        for seed in range(first_seed, first_seed + 20):
            audit_visit(seed, tmp_path)

    monkeypatch.setattr(Audit, "expect", expect_only_this_kind)
    monkeypatch.setattr(*patch)
    with pytest.raises(FalseClaimError, match=kind):
        search()
