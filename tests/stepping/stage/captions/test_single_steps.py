"""Each single step says what arrived and what it changed, and the diagram shows its causes.

`claims/diagram.py` compares the diagram with the public hooks in generated runs.
"""

import inspect
import re
from typing import get_args

import pytest

from learnetcd import Cluster, events
from learnetcd.etcd.raft.messages import Message, RequestVoteReply
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.session.explain.subjects import Subject
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator import decisions, formatting, sentences
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.captions import details
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.stepping.stage.steps.step import ACTIONS, KINDS
from learnetcd.view_model.facts.race import race_of
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.layout.diagram.model import Arrow, Note
from learnetcd.view_model.layout.diagram.notes import WORDINGS
from learnetcd.view_model.model.occurrences import ChangeKind
from learnetcd_tui.painters.meters import meters_of

ELECTION = "→→→→→→"

ACCOMPANIES = {
    "BecameCandidate": "ElectionStarted",
    "BranchTaken": "EntryApplied",
    "CandidateGaveUp": "ElectionLost LeaderLearned TermRaised",
    "ChangeProposed": "LeaderAppended",
    "DeadlineSet": "EntryApplied",
    "ElectionTimerDrawn": "ElectionStarted TermRaised",
    "EntriesDurable": "LogSynced",
    "EntriesSkipped": "SnapshotAccepted",
    "ExpiryProposed": "LeaderAppended",
    "LeaseTimeUp": "LeaderAppended",
    "LogCompacted": "SnapshotSaved",
    "LogWritten": "LeaderAppended EntriesAccepted VoteGranted",
    "MemberStarted": "Restart StartMember",
    "SnapshotTaken": "EntryApplied",
}
"""The trace events that never happen alone, each with those whose caption covers it."""


def played(*inputs):
    """A stage after some scene commands, and keys: `X` drops every message in flight."""
    stage = Stage(Session(new_cluster()))
    session = stage.session
    for text in inputs:
        for key in [text] if " " in text else text:
            if key == "X":
                for packet in session.view().packets:
                    session.drop(packet)
            elif key in ".→←":
                {".": session.forward, "→": stage.next, "←": stage.back}[key]()
            else:
                session.act(key)
            stage.view()
    return stage


def diagram_of(stage):
    return History(stage, stage.view()).diagram(100)


def describe(mark):
    match mark:
        case Arrow():
            text = f"{mark.sender}>{mark.receiver} {mark.label} {mark.ending}"
            return f"{text}, {mark.delay}" if mark.delay else text
        case Note():
            return f"{mark.party} {mark.text}"
    return mark.text


def marks_of(stage):
    return [mark for row in diagram_of(stage).rows for mark in row.marks]


def told(stage):
    return list(map(describe, marks_of(stage)))


def lit_by(stage, text):
    marks = marks_of(stage)
    chain = diagram_of(stage).chain(next(mark.id for mark in marks if describe(mark) == text))
    return [describe(mark) for mark in marks if mark.id in chain]


def names(classes):
    return {one.__name__ for one in classes}


def subclasses(base):
    for child in base.__subclasses__():
        if child.__module__.startswith("learnetcd."):
            yield child
            yield from subclasses(child)


def test_every_kind_of_message_has_a_name_in_captions():
    assert names(subclasses(Message)) == names(formatting.NOUNS)


def test_every_kind_of_event_has_a_caption():
    captioned = names([*KINDS, *ACTIONS, *details.EFFECTS, *details.INPUTS]) | {"EntryApplied"}
    assert names(subclasses(TraceEvent)) - captioned == set(ACCOMPANIES)
    assert set(" ".join(ACCOMPANIES.values()).split()) <= captioned


def test_every_kind_of_decision_has_a_caption():
    source = inspect.getsource(sentences.intervention_sentence) + inspect.getsource(details)
    known = {*re.findall(r"decisions\.(\w+)", source), "MessageDecision"}
    known |= names([*ACTIONS, *get_args(decisions.ClientDecision)])
    known |= names(get_args(sentences.FileDecision))
    assert [one for one in subclasses(decisions.Decision) if not names(one.mro()) & known] == []


def test_every_kind_of_change_has_a_note():
    assert set(get_args(ChangeKind)) == set(WORDINGS)


@pytest.mark.parametrize(
    ("inputs", "caption", "function"),
    [
        (["....."], "S3's vote arrives, but S2 has already won", "count_vote"),
        (
            [ELECTION, "put S2 x=1", "..."],
            "S1's ack.* commits x=1.* responds: OK",
            "advance_commit",
        ),
        ([ELECTION, "put S2 x=1", "...."], "S3 ack.* already committed", "advance_commit"),
        ([ELECTION, "→→→."], "S2's heartbeat resets S1's election timer", "follow"),
        ([ELECTION, "put S2 x=1", "→X..."], "asks whether S1 has x=1", "handle_heartbeat_response"),
        ([ELECTION, "put S2 x=1", "→X→"], "heartbeat, S1 acknowledges x=1 again", "advance_commit"),
        ([ELECTION, "watch S2 x", "put S2 x=1", "..."], "notifies the watcher", "advance_commit"),
    ],
)
def test_a_step_has_a_caption_a_reason_and_code(inputs, caption, function):
    stage = played(*inputs)
    stage.show("raft")
    beat = stage.view().beat
    assert re.search(caption, beat.caption)
    assert beat.why
    assert stage.code(beat).function == function


def test_a_single_step_that_commits_has_its_tally():
    beat = played(ELECTION, "put S2 x=1", "...").view().beat
    assert [meter.yes for meter in beat.after.meters if meter.id in beat.subjects] == [(2, 1)]


def test_a_recorded_beat_can_be_stepped_and_then_played_whole_again():
    assert played("→→←..").view().beat.caption.endswith("S3 votes for S2 in term 1.")
    assert played("→→←..←→").view().beat.caption.startswith("S1 and S3 vote")


@pytest.mark.parametrize("scene", ["v3-lease", "old-snapshot", "grow-from-one"])
def test_every_effect_of_a_scene_has_a_caption_and_a_reason(scene):
    stage = Stage.open(scene, api="scene")
    for _ in range(min(150, stage.session.steps_ahead)):
        stage.session.forward(StepSize.EFFECT)
        beat = stage.view().beat
        assert beat.first == beat.last
        assert beat.why, beat.caption


def test_a_leader_sends_before_it_crashes_and_a_timeout_is_no_message():
    rows = told(played(ELECTION, "put S2 x=1", "crash S2", "→"))
    late = "2>1 x=1 arrives, sent before S2 crashed"
    order = ["2 ✕ crashed", "client no response", late, "1 saves x=1"]
    assert [row for row in rows if row in order] == order


def test_a_late_vote_is_below_the_election():
    rows = [row for row in told(played("→→→")) if "✓ vote" in row or "elected" in row]
    assert rows == ["1>2 ✓ vote arrives", "2 ★ elected", "3>2 ✓ vote arrives"]


def test_a_dropped_reply_to_a_heartbeat_stays_in_the_diagram():
    assert "1>2 ♥ ack lost" in told(played(ELECTION, "..X→→"))


def test_a_watch_event_is_labeled_and_captioned():
    stage = played(ELECTION, "watch S2 x", "put S2 x=1", "...")
    stage.show("raft")
    assert "2>client event: put x=1 arrives" in told(stage)
    assert "notifies the watcher" in stage.beats()[-1].caption


def test_a_commit_lights_the_copies_that_counted():
    assert lit_by(played(ELECTION, "put S2 x=1", "→→→→"), "2 ✓ commits x=1") == [
        "client>2 put x=1 arrives",
        "2 saves x=1",
        "2>1 x=1 arrives",
        "1 saves x=1",
        "1>2 ack x=1 arrives",
        "2 ✓ commits x=1",
    ]


def test_a_commit_after_a_lost_acknowledgment_lights_the_heartbeat():
    lit = lit_by(played(ELECTION, "put S2 x=1", "→X→"), "2 ✓ commits x=1")
    assert {"2>1 ♥ arrives", "1>2 ♥ ack arrives", "client>2 put x=1 arrives"} <= set(lit)
    assert not any("lost" in row or "3" in row for row in lit)


def test_a_row_is_explained_without_moving_the_run():
    stage = played(ELECTION, "put S2 x=1", "→→→→")
    view = stage.view()
    (saved,) = (mark for mark in marks_of(stage) if describe(mark) == "1 saves x=1")
    beat = stage.beat_at(saved.step)
    assert "S1's fsync" in beat.caption
    assert stage.code(beat).member == "S1"
    assert stage.view() == view


def test_a_leader_in_an_even_split_is_told_that_no_side_has_a_majority():
    cluster = Cluster(4)
    leader = cluster.wait_for_leader()
    friend, *others = cluster.followers
    cluster.partition([leader, friend], others)
    cluster.run(ms=4000)
    assert "no side has a majority" in str(cluster.why(leader))


def test_a_rewound_write_tells_each_fsync_and_does_not_wait_for_the_last_member():
    rewound = (ELECTION, "put S2 x=1", "→→→←←←")
    assert played(*rewound, "...").view().beat.caption == "S1 and S3 fsync x=1 and acknowledge it."
    beat = played(*rewound, ".....").view().beat
    assert beat.caption.endswith("OK. S3's acknowledgment was not needed.")
    assert "member-3" not in beat.subjects


def test_the_tally_follows_the_caption_when_writes_overlap():
    stage = played(ELECTION, "put S2 x=1", "put S2 x=2")
    for entry, index in [("x=1", 2), ("x=2", 3), ("x=1", 2)]:
        beat = stage.next().beat
        assert entry in beat.caption
        assert beat.subject_index == index
        assert [meter.heading for meter in beat.after.meters] == [f"S2 counts copies of {entry}"]


def test_an_acknowledgment_is_not_late_just_because_its_sender_has_saved_the_next_entry():
    rows = told(played(ELECTION, "put S2 x=1", "put S2 x=2", "→→→"))
    assert "1>2 ack x=1 arrives" in rows


@pytest.mark.parametrize(
    ("scene", "note"), [("empty-log-refused", "2 has a newer log"), ("vote-once", "already voted")]
)
def test_the_diagram_says_why_a_vote_is_denied(scene, note):
    stage = Stage.open(scene)
    while not stage.view().at_end:
        stage.next()
    assert note in " ".join(told(stage))


def test_a_minority_is_told_that_it_lacks_a_majority_from_its_first_election_on():
    stage = played(ELECTION, "partition 1|23")
    first, second, *_ = (beat for _ in range(8) if (beat := stage.next().beat).kind == "timeout")
    assert first.caption.endswith("but cannot reach a majority.")
    assert race_of(first).caption.startswith("Without heartbeats")
    assert race_of(second).caption.startswith("Without a majority of votes")


def test_going_back_undoes_one_step_of_a_programs_run():
    cluster = Cluster(3, seed=7)
    cluster.put("x", "1")
    session = cluster._runner.session
    session.seek(0)
    starts = []
    while session.steps_ahead:
        starts.append(session.view().step)
        session.forward()
    for start in reversed(starts):
        session.back()
        assert session.view().step == start


def test_a_duplicated_vote_is_not_said_to_count():
    cluster = Cluster(5, seed=7)
    cluster.run_until(events.VoteGranted)
    session = cluster._runner.session
    cluster.run_until(events.MessageSent)
    packets = session.history.timeline.world.packets()
    (key,) = (packet.key for packet in packets if isinstance(packet.message, RequestVoteReply))
    session.execute([decisions.Duplicate(*key), decisions.Deliver(*key)])
    session.execute([decisions.Deliver(*key[:3], 1)])
    assert "count stays the same" in Stage(session).beat_at(session.view().step).caption


@pytest.mark.parametrize("keys", ["→→..", "→→→→←←.."])
def test_a_late_vote_is_shown_with_the_tally_of_votes(keys):
    beat = played(keys).view().beat
    assert "S2 has already won" in beat.caption
    assert [meter.text for meter in meters_of(beat.after)] == ["2 of 3: elected"]


def test_the_code_of_recorded_fsyncs_is_that_of_the_first_member_named():
    stage = played("→→→→←...")
    beat = stage.view().beat
    assert beat.caption.startswith("S1 and S3 fsync")
    assert stage.code(beat).member == "S1"


def test_a_step_that_loses_several_entries_does_not_name_just_one():
    stage = played(ELECTION, "cut 2|13", "put S2 x=1", "put S2 x=2", "→←.")
    assert stage.view().beat.caption == "S2's new entries cannot reach S1 and S3."


@pytest.mark.parametrize(("keys", "label"), [("→→", "✓ vote"), ("→→→→", "ack 1")])
def test_the_ring_labels_a_reply_as_the_diagram_does(keys, label):
    assert {message.label for message in played(keys).view().beat.after.messages} == {label}


def test_a_new_leader_does_not_leave_out_what_its_predecessor_committed():
    stage = played(ELECTION, "put S2 x=1", "→→", "crash S2", "X")
    beats = (stage.next().beat for _ in range(10))
    commit = next(beat for beat in beats if beat.kind == "commit")
    assert "everything up to the no-op" in commit.caption
    assert f"{commit.focus[0]} ✓ commits up to entry 3" in map(describe, marks_of(stage))


def test_an_entry_that_a_later_leader_has_committed_needs_no_more_copies():
    stage = played(ELECTION, "put S2 x=1", "→", "partition 2|13", "run 3000 ms")
    frame = frame_from_world(stage.session.history.timeline.world)
    (meter,) = (meter for meter in frame.meters if meter.id == "meter-commit-2")
    assert meter.text == "1 of 3: committed elsewhere"


def test_a_read_without_a_leader_has_one_note_however_often_it_is_retried():
    stage = played("crash S2", "crash S3", "v3 get S1 x", "run 4000 ms")
    assert told(stage).count("1 no leader for the read") == 1


def test_next_tells_an_fsync_before_its_acknowledgment_counts():
    stage = Stage(Session(new_cluster(default_setup(4, seed=1))))
    for command in ("time out S1", "run 200 ms", "partition 12|34", "put S1 x=1"):
        stage.session.act(command)
    received, _, counted = (stage.next().beat.caption for _ in range(3))
    assert "in memory only" in received
    assert counted.startswith("S2 fsyncs x=1 and acknowledges it")


def test_a_leader_that_lacks_a_committed_entry_is_not_said_to_have_compacted_it():
    stage = Stage.open("empty-log-refused", api="scene")
    session = stage.session
    session.act("rule up-to-date off")
    texts = []
    for _ in range(30):
        session.forward()
        texts.append(stage.view().beat.caption)
        world = session.history.timeline.world
        texts += [str(session.why_not(Subject.message(*one.key))) for one in world.packets()]
    text = " ".join(texts)
    assert "compacted" not in text
    for words in ("is ahead of S3's log", "never taken a snapshot", "the leader has no such entry"):
        assert words in text


def test_a_timers_heartbeat_is_not_caused_by_a_request_that_the_timer_retries():
    stage = Stage.open("quota", api="scene")
    for _ in range(19):
        stage.session.forward()
    marks = {mark.id: describe(mark) for mark in marks_of(stage)}
    drops = {id_ for id_, text in marks.items() if text == "1 drops the request"}
    heartbeats = [id_ for id_, text in marks.items() if text == "1>3 ♥ lost"]
    assert drops
    assert heartbeats
    assert all(drops.isdisjoint(diagram_of(stage).chain(id_)) for id_ in heartbeats)


def test_an_append_names_only_the_followers_that_are_sent_a_copy():
    stage = played("crash S3", "time out S2", "run 150 ms", "put S1 x=1", "→")
    assert stage.view().beat.caption == "S2 saves x=1 in its log and sends it to S1."
