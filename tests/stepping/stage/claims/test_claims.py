"""What the views say about generated runs is true, and the check notices when it is not."""

import pytest

from learnetcd.stepping.session import stale_reads
from learnetcd.stepping.session.cursor import Cursor
from learnetcd.stepping.session.explain import waits
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.captions import elections, messages, replication
from learnetcd.stepping.stage.pictures.memory.reader import DiskReader
from learnetcd.stepping.stage.steps.memory import Memory
from learnetcd.view_model.layout.diagram import packing, rows
from learnetcd_lectures.catalogue import lecture_names
from tests.lectures.helpers import rehearsed_lecture
from tests.samples.shipped import drawn_scenes
from tests.stepping.stage.claims.audit import Audit, FalseClaimError
from tests.stepping.stage.claims.explorer import Explorer
from tests.stepping.stage.claims.frames import check_animations
from tests.stepping.stage.claims.reasons import check_reasons, unexplained_captions
from tests.stepping.stage.claims.search import (
    audit_replay,
    audit_rewound,
    audit_run,
    audit_stepping,
    reader_for,
)


@pytest.mark.parametrize("seed", range(3))
def test_every_claim_about_a_generated_run_is_true(seed, tmp_path):
    assert audit_run(seed, tmp_path).total() > 100


@pytest.mark.parametrize("seed", [6, 8, 10, 29, 1084, 1124])  # one for each theme
def test_every_claim_about_a_run_beyond_plain_raft_is_true(seed, tmp_path):
    assert audit_run(seed, tmp_path, Explorer).total() > 100


@pytest.mark.parametrize("seed", [100036, 102018, 104245, 106483, 109371, 110298])
def test_a_run_that_once_had_a_false_claim_is_clean(seed, tmp_path):
    assert audit_run(seed, tmp_path, reader_for(seed)).total() > 100


@pytest.mark.parametrize("seed", [*range(12), 770077, 770086, 770108, 790022])
def test_the_diagram_of_a_stepped_run_agrees_with_the_hooks(seed, tmp_path):
    counts = audit_stepping(seed, tmp_path)
    assert counts["dot at departure"] > 0
    assert counts["step names its sender"] > 0


@pytest.mark.parametrize("seed", [*range(4), 770022, 770053])
def test_a_rewound_run_is_told_truly(seed, tmp_path):
    assert audit_rewound(seed, tmp_path)["true of each"] > 0


@pytest.mark.parametrize("name", drawn_scenes())
def test_a_scene_is_told_truly_one_message_at_a_time(name):
    assert audit_replay(Stage.open(name, api="scene"), max_presses=150).total() > 0


DIAGRAM_FAULTS = {
    "dot at departure": (rows, "reasons_for_delay", lambda occurrences, start: {}),
    "only idle folds|has its": (rows, "with_causes", lambda occurrences, effects: set(effects)),
    "rows follow the run|has its|dot at": (packing, "_are_independent", lambda a, b: True),
    "touched message": (Cursor, "mark_single_step", lambda cursor, start: None),
}


@pytest.mark.parametrize("kind", DIAGRAM_FAULTS)
def test_the_check_finds_a_diagram_that_breaks_a_rule(kind, monkeypatch, tmp_path):
    def search():
        for seed in range(40):
            audit_stepping(seed, tmp_path)

    monkeypatch.setattr(
        "tests.stepping.stage.claims.search.check_single_step", lambda *arguments: None
    )
    monkeypatch.setattr(*DIAGRAM_FAULTS[kind])
    with pytest.raises(FalseClaimError, match=kind):
        search()


@pytest.mark.parametrize("name", lecture_names())
def test_a_lecture_has_true_reasons_and_frames(name):
    for run in rehearsed_lecture(name).runs:
        beats = Stage(run).beats()
        assert unexplained_captions(run.history, beats) == []
        check_reasons(run.history, beats)
        check_animations(run.history.timeline, beats)


# Each fault takes what the running members know for the truth, or keeps quiet about something.


def differs_from_the_running_leader(truth, entry, holder):
    leader = world_queries.leader_of_latest_term(truth.world)
    if leader and truth.logs[leader].term_at(entry.index) not in (None, entry.term):
        return True
    return IS_RULED_OUT(truth, entry, holder)


def known_to_a_running_member(truth, entry, holder):
    logs = map(truth.logs.get, truth.world.alive_ids)
    return any(
        entry.index <= log.commit_index and log.term_at(entry.index) in (None, entry.term)
        for log in logs
    )


def responses_of_running_members(world, read):
    return [other for other in EARLIER_RESPONSES(world, read) if world.alive(other.member)]


def always_the_quorum(truth, leader):
    return waits.Wait(waits.Awaited.QUORUM, [])


def every_entry(packet, world):
    return list(getattr(packet.message, "entries", ()))


def applied_by_a_running_member(truth, count):
    last = max(world_queries.commit_index(truth.world, member) for member in truth.logs)
    return list(filter(None, map(truth.committed_entry, range(1, last + 1))))


IS_RULED_OUT = GroundTruth.is_ruled_out
EARLIER_RESPONSES = stale_reads._earlier_responses


def colored_by_the_truth(reader, entry, owner):
    return reader.was_committed(entry)


FAULTS = {
    "will be overwritten": (GroundTruth, "is_ruled_out", differs_from_the_running_leader),
    "why uncommitted": (GroundTruth, "_was_committed", known_to_a_running_member),
    "why stale": (stale_reads, "_earlier_responses", responses_of_running_members),
    "waits for quorum": (waits, "_wait_at_leader", always_the_quorum),
    "caption lost-copy": (messages, "_new_entries", every_entry),
    "caption held-back": (replication, "_status", lambda world, member, index: None),
    "news two-leaders": (elections, "_other_leaders", lambda world, leader: []),
    "store values": (Memory, "_furthest_after", lambda memory, span: None),
    "disk committed": (DiskReader, "knows_commit", colored_by_the_truth),
    "history effect": (GroundTruth, "latest_committed", applied_by_a_running_member),
}
"""By the kind of claim that the fault makes false."""

FIRST_SEEDS = {
    "will be overwritten": 1,
    "why uncommitted": 9,
    "why stale": 6,
    "waits for quorum": 2,
    "caption lost-copy": 22,
    "caption held-back": 22,
    "news two-leaders": 1,
    "store values": 44,
    "disk committed": 9,
    "history effect": 39,
}
"""Where the search for each fault starts, so that it is short."""


@pytest.mark.parametrize("kind", FAULTS)
def test_the_check_finds_a_false_claim_of_each_kind(kind, monkeypatch, tmp_path):
    expect = Audit.expect

    def expect_only_this_kind(audit, found, is_true, *details):
        expect(audit, found, is_true or found != kind, *details)

    def search():
        for seed in range(FIRST_SEEDS[kind], FIRST_SEEDS[kind] + 200):
            audit_run(seed, tmp_path)

    monkeypatch.setattr(Audit, "expect", expect_only_this_kind)
    monkeypatch.setattr(*FAULTS[kind])
    with pytest.raises(FalseClaimError, match=kind):
        search()
