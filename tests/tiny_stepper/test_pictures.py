"""The tiny edition's cards, logs and captions, compared with the full edition's."""

from dataclasses import fields

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.model import Member
from tests.tiny_stepper.claims import assert_truthful
from tests.tiny_stepper.copies import act, copy_with, play_until

STORY = (
    ("cut {sides}", "Isolate {leader}", False),
    ("put {leader} x=1", "Write to {leader}", True),
    ("heal", "Heal the network", True),
    ("put {leader} x=2", "Write to {leader}", True),
    ("crash {leader}", "Crash {leader}", False),
    ("restart {leader}", "Restart {leader}", True),
)
"""What happens to the first leader in each edition, and whether the cluster then settles."""

NOT_APPLICABLE = {
    "Member.paused": "A tiny member cannot be paused.",
    "Member.membership": "The members never change.",
    "Member.is_new": "All members start at once.",
    "Member.notes": "Only a scene has labels.",
    "Member.has_led": "No member crashes while it leads.",
    "Member.alarms": "Only an attached member reports them.",
    "Member.may_be_learner": "Only an attached member's role is uncertain.",
}
"""The fields that the story fills in neither edition."""


@pytest.fixture(scope="module")
def story():
    run = open_run()
    play_until(run, "idle")
    leader = run.moment.leader
    for _, action, settles in STORY:
        act(run, action.format(leader=leader))
        if settles:
            play_until(run, "idle")
    act(run, f"Take a snapshot on {leader}")  # the full edition takes its own
    return run


def full_story():
    setup = default_setup(3, seed=1).with_knobs(snapshot_entries=2, keep_entries=1)
    session = Session(new_cluster(setup))
    stage = Stage(session)

    def settle():
        for _ in range(12):
            stage.next()

    settle()
    (leader,) = [one.name for one in stage.view().beat.after.members if one.role == "leader"]
    sides = f"{leader[1]}|{'123'.replace(leader[1], '')}"
    for command, _, settles in STORY:
        session.act(command.format(leader=leader, sides=sides))
        if settles:
            settle()
    return stage


def filled_fields(run):
    members = [member for beat in run.beats() for member in beat.after.members]
    parts = [*members, *(tile for member in members for tile in member.log)]
    return {
        f"{type(part).__name__}.{field.name}"
        for part in parts
        for field in fields(part)
        if getattr(part, field.name)
    }


def beat_about(run, topic):
    return next(beat for beat in run.beats() if beat.topic == topic)


def test_both_editions_fill_the_same_fields_of_members_and_entries(story):
    assert filled_fields(full_story()) == filled_fields(story)


def test_no_field_of_a_member_keeps_its_default_unnoticed(story):
    """`Animation.member` is a second constructor. Set a new field there, or say why it has none."""
    unfilled = {f"Member.{field.name}" for field in fields(Member)} - filled_fields(story)
    assert unfilled == NOT_APPLICABLE.keys()


def test_no_step_omits_a_write_or_suggests_a_false_rule(story):
    assert_truthful(story)


def test_with_a_quorum_of_three_two_votes_and_two_copies_are_not_enough(tmp_path):
    run = open_run(copy_with(tmp_path, "raft.py", {"(len(peers) + 1) // 2 + 1": "3"}))
    assert run.moment.beat.after.empty_meter.text == "A leader needs 3 of 3 votes"
    play_until(run, "idle")
    meters = [meter for beat in run.beats() for meter in beat.after.meters]
    pairs = {(meter.kind, meter.text) for meter in meters if len(meter.yes) == 2}
    assert pairs == {("votes", "2 of 3: needs 1 more"), ("commit", "2 of 3: needs 1 more")}
    assert not any("majority" in beat.caption for beat in run.beats())
    assert "Your code's quorum is 3 of 3." in beat_about(run, "elected").why


def test_the_shortest_timer_runs_out_at_the_time_that_it_showed(story):
    start, timeout = story.beats(0, 1)
    first = min(start.after.members, key=lambda member: member.timeout_ms)
    assert (timeout.focus, timeout.after.now_ms) == ((first.id,), first.timeout_ms)


def test_a_deposed_leader_discards_the_write_that_was_crossed_out(story):
    beat = beat_about(story, "overwrite")
    tiles = [tile for member in beat.before.members for tile in member.log]
    assert [tile.text for tile in tiles if tile.conflicts] == ["x=1"]
    assert beat.code.function == "handle_append"


def test_the_store_of_a_restarted_member_says_that_its_entries_wait(story):
    story.seek(beat_about(story, "restart").last)
    assert "entries 1 to 3 in its log, waiting to be applied" in story.details("store", 1)[0]


def test_a_snapshot_is_not_told_as_a_timer(story):
    beat = story.beats()[-1]
    assert (beat.topic, beat.focus) == ("snapshot", (1,))
    assert [item.kind for item in beat.occurrences] == ["took-snapshot"]


def test_a_snapshot_that_replaces_a_write_discards_it():
    run = open_run(snapshot_count=2)
    play_until(run, "idle")
    act(run, "Isolate S1")
    act(run, "Write to S1")
    play_until(run, "snapshot")
    act(run, "Heal the network")
    play_until(run, "overwrite", by="S1")
    assert "discarded" in [item.kind for item in run.moment.beat.occurrences]
    assert "restores its store" in play_until(run, "compact", by="S1").caption


def test_a_member_with_an_unsaved_snapshot_times_out_once():
    run = open_run()
    play_until(run, "idle")
    act(run, "Take a snapshot on S2")
    act(run, "Time out S2")
    assert (run.moment.beat.topic, run.moment.states["S2"].term) == ("timeout", 2)
    play_until(run, "elected", by="S2")


def run_with_an_inherited_write(folder=None):
    run = open_run(folder)
    play_until(run, "idle")
    act(run, "Write to S1")
    play_until(run, "stored", "x=1", by="S3")
    act(run, "Crash S1")
    return run


def test_a_new_leader_commits_an_earlier_write_through_its_own_entry():
    run = run_with_an_inherited_write()
    play_until(run, "commit", "the no-op", "x=1")
    assert [meter.index for meter in run.moment.beat.after.meters] == [3]
    assert_truthful(run)


def test_a_copy_that_counts_an_entry_of_an_earlier_term_is_shown_doing_so(tmp_path):
    edits = {" and self.log.term_at(index) == self.term": "", 'self.propose("")': "pass"}
    run = run_with_an_inherited_write(copy_with(tmp_path, "raft.py", edits))
    beat = play_until(run, "commit")
    assert "majority" not in beat.caption
    assert "entry 1 is of the earlier term 1" in beat.why
    assert [(meter.index, meter.reached) for meter in beat.after.meters] == [(1, True)]


def test_a_copy_that_acknowledges_before_its_fsync_is_shown_doing_so(tmp_path):
    edits = {"self.step(item)\n                #": "self.step(item); self.send_messages()\n#"}
    run = open_run(copy_with(tmp_path, "member.py", edits))
    assert "before its fsync" in play_until(run, "stored").caption
    with pytest.raises(AssertionError, match="ack 1"):
        assert_truthful(run)


def test_a_failed_swap_changes_no_key_and_a_delete_notifies_the_watcher():
    run = open_run()
    act(run, "Write to S1")
    play_until(run, "idle")
    run.perform(Command("watch", "S2", key="x"))
    assert run.moment.beat.after.clients[-1].state == "watching"
    run.perform(Command("put", "S1", key="x", value="9", options={"prevValue": "0"}))
    assert "changes no key" in play_until(run, "commit", by="S1").caption
    run.perform(Command("delete", "S1", key="x"))
    assert "delete x" in play_until(run, "notify", by="S2").caption
    assert run.moment.beat.after.members[1].log[-1].text == "-x"
    assert not any("applies x=9" in beat.caption for beat in run.beats())


def test_an_acknowledgment_names_its_entry_until_it_arrives():
    run = open_run()
    play_until(run, "commit")
    act(run, f"Write to S{run.moment.beat.focus[0]}", "x=1")
    play_until(run, "commit", "x=1")
    flights = [flight for beat in run.beats() for flight in beat.flights]
    assert ("ack x=1", "arrives") in {(one.message.label, one.fate) for one in flights}
    assert not any(one.fate == "lost" for one in flights)
