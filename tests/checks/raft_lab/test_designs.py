"""No choice of design fails a correct Raft, hides a mistake, or defers it to a later stage."""

import ast

import pytest

from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.tiny import codec, raft
from tests.checks.raft_lab.designs import DESIGNS, SCRIPTED, VARIATIONS, edit, find_failure, load
from tests.checks.raft_lab.mutation import harmless, mutants

TINY = DESIGNS["tiny"]
REWRITE = "self.unsaved = [snapshot, HardState(self.term, self.voted_for), *self.log.entries]"
VOTE_OF_NONE = {
    'HardState(message.term, voted_for="")': "HardState(message.term, None)",
    'in ("", candidate)': 'in ("", None, candidate)',
}
CLEARS_ITS_LOG = {
    "tiny": {
        "if self.log.term_at(snapshot.index) != snapshot.term:": (
            "self.log.entries = []\n            if True:"
        )
    },
    "literal": {
        "self.log.install(request.snapshot)": "self.log.at = {}; self.log.install(request.snapshot)"
    },
    "pipelined": {"self.compact(body.image)": "del self.log.items[1:]; self.compact(body.image)"},
}
COMMITS_ITS_LOG = {
    "min(request.commit_index, index)": "min(request.commit_index, self.log.last.index)"
}
ACKNOWLEDGES_ITS_LOG = {"Reply(True, index)": "Reply(True, self.log.last.index)"}
WANTS_A_LONGER_AND_NEWER_LOG = {
    "(request.last_term, request.last_index) >= (last.term, last.index)": (
        "request.last_term >= last.term and request.last_index >= last.index"
    )
}


def failure_in(stage, folder, source):
    return find_failure(load(folder, source), STAGES[stage])


@pytest.mark.parametrize("variation", VARIATIONS)
def test_a_variation_passes_the_scripted_tests(tmp_path, variation):
    """`make long` adds the random ones."""
    assert not find_failure(load(tmp_path, edit(TINY, VARIATIONS[variation])), SCRIPTED)


@pytest.mark.parametrize("variation", VARIATIONS)
def test_no_variation_hides_a_mistake(tmp_path, variation):
    source = edit(TINY, VARIATIONS[variation])
    assert failure_in("snapshots", tmp_path, edit(source, CLEARS_ITS_LOG["tiny"]))
    failure = failure_in("replication", tmp_path, edit(source, WANTS_A_LONGER_AND_NEWER_LOG))
    assert failure.goal.absent


@pytest.mark.parametrize("variation", [v for v in VARIATIONS if "term" in v or "empty" in v])
@pytest.mark.parametrize("edits", [COMMITS_ITS_LOG, ACKNOWLEDGES_ITS_LOG], ids=["commit", "reply"])
def test_a_follower_that_trusts_its_own_last_index_fails_in_replication(tmp_path, variation, edits):
    assert failure_in("replication", tmp_path, edit(TINY, VARIATIONS[variation] | edits))


@pytest.mark.parametrize("design", DESIGNS)
def test_a_snapshot_that_clears_the_log_loses_a_committed_entry(tmp_path, design):
    failure = failure_in("snapshots", tmp_path, edit(DESIGNS[design], CLEARS_ITS_LOG[design]))
    assert failure.error.title in ("Durability", "Leader Completeness")


@pytest.mark.parametrize(
    "code",
    [
        "pass",
        "self.unsaved = [HardState(self.term, self.voted_for), snapshot, *self.log.entries]",
        f"{REWRITE}; self.unsaved[1:1] = covered",
    ],
    ids=["not saved", "not first", "with what it covers"],
)
def test_a_snapshot_must_shrink_the_disk(tmp_path, code):
    edits = {
        REWRITE: code,
        "self.load(snapshot)": "covered = self.log.entries; self.load(snapshot)",
    }
    failure = failure_in("snapshots", tmp_path, edit(TINY, edits))
    assert "the WAL never shrinks" in failure.error.detail


def test_the_disk_rejects_what_the_real_wal_rejects(tmp_path):
    with pytest.raises(ValueError, match="wrong type"):
        codec.decode(codec.encode(raft.HardState(1, None)))
    failure = find_failure(load(tmp_path, edit(TINY, VOTE_OF_NONE)), SCRIPTED)
    assert failure.test in STAGES["persistence"]
    assert "voted_for=None): `voted_for` is declared as str" in failure.error.detail


def test_the_disk_accepts_a_field_whose_declaration_was_changed(tmp_path):
    edits = VOTE_OF_NONE | {"voted_for: str": "voted_for: str | None"}
    assert not find_failure(load(tmp_path, edit(TINY, edits)), SCRIPTED)


@pytest.mark.parametrize("design", DESIGNS)
def test_each_mutant_that_is_listed_as_harmless_exists_and_is_a_change(design):
    """`make long` runs the mutants."""
    sources, original = mutants(DESIGNS[design]), ast.unparse(ast.parse(DESIGNS[design]))
    assert all(sources[name] != original for name in harmless(design))


def test_a_design_that_ignores_candidates_still_meets_the_scripted_situations(tmp_path):
    for edits in (
        {"if not poll.is_trial and not self.hard.voted_for:": "if not poll.is_trial:"},
        {"if raft.log.term_at(index) == raft.term:": "if True:"},
    ):
        assert find_failure(load(tmp_path, edit(DESIGNS["pipelined"], edits)), SCRIPTED), edits


@pytest.mark.parametrize(
    ("old", "new", "stage", "title"),
    [
        ("max(self.commit_index, min(", "(min(", "snapshots", "Durability"),
        ("self.sent[peer] = log.snapshot.index", "pass", "snapshots", "Log Matching"),
        ("push.index and i.term", "push.index or i.term", "replication", "Progress"),
    ],
    ids=["lowers its commit index", "sends entries after a gap", "hints beyond the conflict"],
)
def test_a_slip_in_the_pipelined_design_fails_in_its_own_stage(tmp_path, old, new, stage, title):
    failure = failure_in(stage, tmp_path, edit(DESIGNS["pipelined"], {old: new}))
    assert failure.error.title == title
