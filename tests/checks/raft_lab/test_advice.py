"""Advice names the rule that a run shows to be broken, in any design, and otherwise none."""

import os

import pytest

from learnetcd.checks.raft_lab import film, report, rules, runner
from learnetcd.checks.raft_lab.cluster import Cluster
from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.evidence import false_acknowledgment, first_forbidden_event
from learnetcd.checks.raft_lab.history import History
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.checks.raft_lab.stages.lab_test import FAULTS
from tests.checks.raft_lab.designs import DESIGNS, HINT, VARIATIONS, edit, load
from tests.checks.raft_lab.mistakes import AS_IN_ETCD, MISTAKES, NO_NO_OP, OTHER_DESIGNS

SEEDS = int(os.environ.get("LEARNETCD_ADVICE_SEEDS", "3"))
CORRECT = DESIGNS | {name: edit(DESIGNS["tiny"], edits) for name, edits in VARIATIONS.items()}
CORRECT["pre-vote and rejections as in etcd"] = edit(DESIGNS["tiny"], AS_IN_ETCD)


def explain(folder, edits, stage, design="tiny"):
    """The film of a failure, and its text."""
    program = load(folder, edit(DESIGNS[design], edits))
    failure = runner.first_failure(program, STAGES[stage])
    assert failure
    recorded = film.record(program, failure)
    return recorded, report.describe_failure(failure, recorded)


def line_of(folder, code):
    return (folder / "raft.py").read_text("utf-8").partition(code)[0].count("\n") + 1


@pytest.mark.parametrize("design", CORRECT)
def test_a_correct_design_breaks_no_rule(tmp_path, design):
    program = load(tmp_path, CORRECT[design])
    for seed in range(SEEDS):
        cluster = Cluster(program, STAGES["snapshots"][-1].setup(seed))
        history = History(cluster)
        cluster.on_step = history.add
        cluster.start()
        Driver(cluster).inject_faults(
            150, **FAULTS, timeout=1, compaction=2, restart=1, torn_write=1
        )
        assert first_forbidden_event(history) is None, seed
        assert not any(false_acknowledgment(s) for moment in history.moments for s in moment.sent)


@pytest.mark.parametrize(("design", "name"), OTHER_DESIGNS)
def test_a_mistake_in_another_design_gets_its_rule(tmp_path, design, name):
    stage, rule, edits = OTHER_DESIGNS[design, name]
    recorded, text = explain(tmp_path, edits, stage, design)
    assert recorded.rule == rule, text


@pytest.mark.parametrize(
    "name", ["counts a denied vote", "commits with one replica too few", "never replaces an entry"]
)
def test_pre_votes_are_not_blamed_for_another_mistake(tmp_path, name):
    stage, rule, edits = MISTAKES[name]
    recorded, text = explain(tmp_path, AS_IN_ETCD | edits, stage)
    assert recorded.rule == rule, text


def test_no_rule_is_cited_if_either_of_two_members_may_be_wrong(tmp_path):
    """In a reply of the student's own design, a number may mean anything."""
    edits = {
        "matches: bool\n    index: int": "matches: bool\n    number: int",
        "return Position(True, index)": "return Position(True, index + 1)",
    }
    recorded, text = explain(tmp_path, edits, "replication", "pipelined")
    assert "The first mistake" in text
    assert "Reread" not in text
    assert not recorded.rule


def test_the_leader_is_not_blamed_for_obeying_a_useless_rejection(tmp_path):
    recorded, text = explain(tmp_path, {HINT: "self.log.last.index"}, "replication")
    assert "Either the rejection must suggest an earlier index" in text
    assert not recorded.rule


def test_a_reply_to_a_snapshot_that_acknowledges_too_much_gets_the_snapshots_rule(tmp_path):
    edits = {
        "self.commit_index))\n\n    def compact": "self.log.last.index))\n\n    def compact",
        HINT: "self.commit_index",
    }
    recorded, text = explain(tmp_path, edits, "snapshots")
    assert recorded.rule == rules.ACKNOWLEDGE_SNAPSHOT, text


def test_the_advice_points_to_the_step_and_the_caption_says_what_was_kept(tmp_path):
    stage, _, edits = MISTAKES["keeps entries that conflict with a snapshot"]
    recorded, text = explain(tmp_path, edits, stage)
    [number] = [n for n, beat in enumerate(recorded.beats) if beat.label == "mistake"]
    assert f"\n{number}. {recorded.beats[number].caption}\n" in text
    assert f"happens in step {number}: " in text
    assert "installs it" in recorded.beats[number].caption
    assert "keeps entr" in recorded.beats[number].caption
    assert "drops" not in recorded.beats[number].caption


def test_a_timer_that_reads_the_clock_gets_its_line_and_no_rule(tmp_path):
    edits = {
        "from random import": "import time\nfrom random import",
        "self.election_elapsed = 0": "self.since = time.time()",
        "self.election_elapsed += 1": "print(time.time(), end='')",
        "self.election_elapsed >= self.election_timeout": "time.time() > self.since + 3600",
    }
    recorded, text = explain(tmp_path, edits, "elections")
    assert f"line {line_of(tmp_path, 'time.time() >')}, in tick: this reads the real clock" in text
    assert not recorded.rule


def test_a_message_storm_is_named_with_its_cycle_and_no_rule(tmp_path):
    reply = "self.match_index[peer] = max(self.match_index[peer], reply.index)"
    edits = {reply: f"{reply}; self.send_append(peer)"} | NO_NO_OP
    recorded, text = explain(tmp_path, edits, "replication")
    assert "message storm" in text
    assert "AppendEntriesReply triggers AppendEntries" in text
    assert not recorded.rule


@pytest.mark.parametrize("condition", ["index > len(self.log.entries)", "not request.entries"])
def test_a_wrong_rejection_is_named_instead_of_the_storm_that_follows(tmp_path, condition):
    check = "self.log.term_at(index) != request.previous_term"
    recorded, text = explain(tmp_path, {check: f"{condition} or {check}"}, "snapshots")
    assert recorded.rule == rules.ACCEPT, text
    assert "storm" not in text
    (mistake,) = (beat for beat in recorded.beats if beat.label == film.MISTAKE)
    assert "rejects it" in mistake.caption


def test_a_storm_of_rejections_is_not_cured_by_silence(tmp_path):
    edits = {
        "if next_index < self.next_index[peer]:": "if True:",
        "self.next_index[peer] = next_index\n                self.send_append": (
            "self.match_index[peer] = max(self.match_index[peer], reply.index); "
            "self.next_index[peer] = self.match_index[peer] + 1; self.send_append"
        ),
    }
    recorded, text = explain(tmp_path, edits, "replication")
    assert recorded.rule == rules.BACK_UP, text
    assert "no news" not in text


@pytest.mark.parametrize(
    "code", ["lock = threading.Lock(); lock.acquire(); lock.acquire()", "time.sleep(0.3)"]
)
def test_a_call_that_blocks_gets_its_line(tmp_path, code):
    edits = {
        "from random import": "import threading, time\nfrom random import",
        "self.election_elapsed += 1": code,
    }
    _, text = explain(tmp_path, edits, "elections")
    assert f"raft.py, line {line_of(tmp_path, code)}, in tick: this blocks." in text
    assert "second time" not in text
