"""Code and Why have the full edition's words, unless an edit could make them false."""

from itertools import permutations
from random import Random

import pytest

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.loading.folds import Fold, apply_folds
from learnetcd.view_model import common_reasons
from tests.tiny_stepper.copies import act, copy_with, play_until

ACTIONS = ("Write", "Read", "Crash", "Restart", "Time out", "Heal", "Isolate", "Cut")


def notes_of(beat):
    lines = beat.code.lines
    clauses = [f"{'✓' if holds else '✗'} {text}" for line in lines for holds, text in line.clauses]
    return [line.value for line in lines if line.value] + clauses


def writing(folder=None):
    run = open_run(folder)
    play_until(run, "idle")
    act(run, "Write to S1", "x=1")
    return run


def test_a_write_has_notes_and_reasons_at_each_stage():
    run = writing()
    assert "appends entry 2 (x=1, term 1)" in notes_of(play_until(run, "append"))
    received = play_until(run, "received")
    assert "✓ entry 1 has term 1 in both logs" in notes_of(received)
    assert "acknowledges entry 2, after its fsync" in notes_of(received)
    assert received.why.startswith(common_reasons.STORED.rule)
    assert "done, so S2 can send its ack" in notes_of(play_until(run, "stored"))
    assert "✓ entry 2: S1 and S2 have it (2 needed)" in notes_of(play_until(run, "commit"))
    assert "responds: 201 Created" in notes_of(play_until(run, "response"))
    assert "rises from 1 to 2" in notes_of(play_until(run, "commit-learned", by="S3"))


def test_a_conflict_a_crash_and_a_restart_are_explained():
    run = writing()
    run.perform(Command("partition", groups=(("S1",), ("S2", "S3"))))
    assert "S1 cannot reach S2 and S3." in play_until(run, "append").why
    play_until(run, "commit-learned")
    run.perform(Command("heal"))
    conflict = "✓ its entry 2 has term 1, but the leader's has term 2"
    assert conflict in notes_of(play_until(run, "overwrite"))
    act(run, "Crash S3")
    assert run.view().beat.why.startswith(common_reasons.CRASH.rule)
    act(run, "Restart S3")
    assert "✓ it finds term 2, its vote for S3 and entries 1 to 2" in notes_of(run.view().beat)


def test_an_edited_method_has_plain_values_and_the_others_keep_their_notes(tmp_path):
    edit = {" and self.log.term_at(index) == self.term:": ":"}
    run = writing(copy_with(tmp_path, "raft.py", edit))
    assert "✓ entry 1 has term 1 in both logs" in notes_of(play_until(run, "received"))
    commit = play_until(run, "commit")
    assert "2 > 1 is True" in notes_of(commit)
    assert not any(line.clauses for line in commit.code.lines)
    assert common_reasons.COMMIT.rule not in commit.why


def test_a_leader_is_not_said_to_count_copies_that_are_on_no_disk(tmp_path):
    run = writing(copy_with(tmp_path, "wal.py", {"os.fsync(file.fileno())": "pass"}))
    assert not any(line.clauses for line in play_until(run, "commit").code.lines)


def test_a_message_with_a_renamed_field_has_plain_values(tmp_path):
    docstring = 'to the leader."""\n\n    '
    edit = {f"{docstring}command: str": f"{docstring}text: str"}
    run = open_run(copy_with(tmp_path, "raft.py", edit))
    play_until(run, "idle")
    act(run, "Write to S2", "x=1")
    assert "appends entry 2 (x=1, term 1)" not in notes_of(play_until(run, "append"))
    assert "responds: 201 Created" in notes_of(play_until(run, "response"))


def test_a_snapshot_with_a_renamed_field_is_installed(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {"    snapshot: Snapshot\n": "    state: Snapshot\n"})
    run = open_run(folder, snapshot_count=2)
    play_until(run, "idle")
    act(run, "Crash S3")
    act(run, "Write to S1", "x=1")
    play_until(run, "response")
    act(run, "Restart S3")
    play_until(run, "idle")
    assert run.moment.states["S3"].store == {"x": "1"}


def test_a_peer_that_needs_a_snapshot_is_not_said_to_get_the_new_entry():
    run = open_run(snapshot_count=2)
    play_until(run, "idle")
    act(run, "Crash S3")
    for write, sent in (("x=1", "it"), ("x=2", "what they lack")):
        act(run, "Write to S1", write)
        note = f"sends {sent} to S2 and S3, after its fsync"
        assert note in notes_of(play_until(run, "append"))
        play_until(run, "response")


@pytest.mark.parametrize("key", ["x/", "//x", "a/../x"])
def test_a_local_read_finds_a_key_in_any_spelling(key):
    run = writing()
    play_until(run, "response")
    act(run, "Read S1's own store", key)
    assert "S1's own store has x=1" in notes_of(run.view().beat)


def test_a_write_to_an_invalid_key_is_not_said_to_wait_for_a_commit():
    run = open_run()
    play_until(run, "idle")
    act(run, "Write to S1", "/=1")
    assert "It has its response at once" in run.view().beat.why


@pytest.mark.parametrize("syncs", [True, False])
def test_a_sole_member_breaks_no_promise_by_crashing_before_its_fsync(tmp_path, syncs):
    edit = {"os.fsync(file.fileno())": "pass"}
    run = open_run(None if syncs else copy_with(tmp_path, "wal.py", edit), size=1)
    play_until(run, "idle")
    act(run, "Write to S1", "x=1")
    if syncs:
        assert play_until(run, "append").why.startswith("In a cluster of one")
    else:
        play_until(run, "response")
    act(run, "Crash S1")
    violation = run.view().beat.after.violation
    assert not violation if syncs else violation.startswith("The committed write x=1 is lost")


def test_a_folded_method_does_not_keep_its_whole_text():
    code = play_until(open_run(), "vote").code
    assert code.whole_lines
    folded = apply_folds(code, [Fold("raft.py", code.lines[0].number, "You write this.")])
    assert (len(folded.lines), folded.whole_lines) == (1, ())


@pytest.mark.parametrize("size", [1, 3])
def test_a_condition_in_words_agrees_with_the_branch_that_ran(size):
    random = Random(size)
    run = open_run(size=size)
    for _ in range(120):
        choices = [one for one in run.actions() if one.text.startswith(ACTIONS)]
        if random.random() < 0.15:
            action = random.choice(choices)
            action.perform(action.default)
        else:
            run.next()
    lines = [line for beat in run.beats() for line in beat.code.lines if line.clauses]
    compared = [line for line in lines if line.value.endswith((" is True", " is False"))]
    assert compared
    for line in compared:
        assert all(holds for holds, _ in line.clauses) == line.value.endswith("True"), line


def test_a_leader_with_another_limit_on_entries_is_not_said_to_send_one(tmp_path):
    run = writing(copy_with(tmp_path, "raft.py", {"MAX_ENTRIES = 64": "MAX_ENTRIES = 0"}))
    assert not any(note.startswith("sends ") for note in notes_of(play_until(run, "append")))


def deliver(run, sender, receiver, position=0):
    """Deliver one message of a link, and let its receiver finish with it."""
    link = run.moment.id_of(sender), run.moment.id_of(receiver)
    flying = [one for one in run.moment.beat.after.messages if (one.sender, one.receiver) == link]
    run.perform(Command("deliver", message=flying[position].id))
    beat = run.moment.beat
    settle(run)
    return beat


def settle(run):
    links = frozenset(permutations(run.names, 2))
    while run.moment.busy:
        run.perform(Command("next", delayed_links=links))


def test_a_peer_that_gets_an_entry_again_after_an_old_rejection_has_been_counted():
    run = open_run(size=5)
    play_until(run, "idle")
    act(run, "Crash S2")
    act(run, "Write to S1", "x=1")
    play_until(run, "idle")
    act(run, "Restart S2")
    run.perform(Command("time_out", "S3"))
    settle(run)
    for voter in ("S4", "S5"):
        deliver(run, "S3", voter)
        deliver(run, voter, "S3")
    act(run, "Write to S3", "y=2")
    settle(run)
    # S2 lacks x=1, so it rejects both the no-op and y=2. The second rejection is delayed.
    deliver(run, "S3", "S2", -2)
    deliver(run, "S3", "S2", -1)
    deliver(run, "S2", "S3", -2)
    deliver(run, "S3", "S2", -1)
    deliver(run, "S2", "S3", -1)
    deliver(run, "S2", "S3", -1)
    leader = run.moment.states["S3"]
    assert (leader.match_index["S2"], leader.next_index["S2"]) == (4, 2)
    deliver(run, "S3", "S4", -1)
    assert "S3 has not counted S1 and S5, so" in deliver(run, "S4", "S3", -1).why
