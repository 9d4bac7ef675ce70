"""Code and Why have the full edition's words, unless an edit could make them false."""

from random import Random

import pytest

from learnetcd.stepping.tiny_cluster.folds import Fold, apply_folds
from learnetcd.stepping.tiny_cluster.moment import Command
from learnetcd.stepping.tiny_cluster.run import open_run
from learnetcd.view_model import common_reasons
from tests.stepping.tiny_cluster.copies import act, copy_with, play_until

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
