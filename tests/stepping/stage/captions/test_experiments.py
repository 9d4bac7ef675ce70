"""Captions and marks answer the experiment that a learner has staged."""

from pathlib import Path

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage import Stage
from learnetcd.student_code.file import load_source
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.model.occurrences import Change


def staged(commands, size=3):
    session = Session(new_cluster(default_setup(size)))
    for command in commands.split("; "):
        session.act(command)
    return Stage(session)


def next_beats(run, count):
    return [run.next().beat for _ in range(count)]


def test_a_lost_entry_is_missing_and_not_in_conflict():
    stage = staged("elect S2; settle; put S2 x=1; drop S2>S1; drop S2>S3")
    rejection, retry = next_beats(stage, 2)
    assert "they lack the previous entry, x=1" in rejection.caption
    assert retry.caption == "S2 finds that S1 and S3 lack x=1, and sends it again."


def test_a_conflicting_entry_is_not_called_missing():
    stage = staged("elect S1; settle; cut 1|23; put S1 x=1; elect S2; settle; elect S3; heal")
    captions = " ".join(beat.caption for beat in next_beats(stage, 10))
    assert "does not match" in captions
    assert "lack" not in captions


@pytest.mark.parametrize(
    ("cuts", "words"),
    [
        ("cut 1|2|345; cut 12|345", "link between S1 and S2 heals"),
        ("cut 1|2|345; cut 2|1345", "Some links heal"),
        ("cut 12|345; cut 1|2345", "A network partition separates S1"),
    ],
)
def test_a_cut_is_a_heal_if_it_only_restores_links(cuts, words):
    beat = staged(f"elect S5; settle; {cuts}", size=5).view().beat
    assert words in beat.caption


def test_a_split_vote_is_named_once_it_is_counted_and_has_both_tallies():
    stage = staged("crash S2; time out S1; time out S3; deliver S3>S5 vote request", size=5)
    *earlier, split, retry = next_beats(stage, 6)
    assert not any("split" in beat.caption for beat in earlier)
    assert "the vote is split 2 to 2" in split.caption
    assert [meter.text for meter in split.after.tally] == ["2 of 5: split vote"] * 2
    assert retry.caption.startswith("After the split vote")


@pytest.mark.parametrize("fault", ["run 1 ms", "cut 1|2|3"])
def test_two_candidates_alone_are_no_split_vote(fault):
    stage = staged(f"{fault}; time out S1; time out S3")
    assert not any("split" in beat.caption for beat in next_beats(stage, 5))


def test_the_tiny_edition_names_a_split_vote():
    run = open_run()
    for verb, name in ("crash", "S2"), ("time_out", "S1"), ("time_out", "S3"):
        run.perform(Command(verb, name))
    split = next(beat for beat in next_beats(run, 8) if "is split 1 to 1" in beat.caption)
    assert {meter.owner for meter in split.after.tally} == {1, 3}


@pytest.mark.parametrize(
    ("body", "failure"), [("1 / 0", "raised ZeroDivisionError"), ("pass", "failed")]
)
def test_an_error_in_a_students_code_is_no_safety_violation(body, failure):
    code = load_source(Path("mine.py"), f"def grant_vote(voter, request):\n    {body}\n")
    session = Session.open(student_code=code, student_members=[1, 3])
    session.act("time out S2")
    beats = next_beats(Stage(session), 2)
    for beat in beats:
        assert f"grant_vote {failure} at line 2 of mine.py" in beat.caption
        assert "line 2 of mine.py" in beat.after.violation
        assert "violated" not in [one.kind for one in beat.occurrences if isinstance(one, Change)]
        assert [member.id for member in beat.after.members if member.notes] == [1, 3]


@pytest.mark.parametrize(
    ("fault", "mark", "repair"),
    [
        ("skew S1 900", "S1's clock ×0.9", "skew S1 1000"),
        ("delay S2>S1 50 80", "S2→S1 takes up to 80 ms", "delay S2>S1 10 10"),
        ("weather 1 0 0", "unreliable network", "weather 0 0 0"),
        ("lose next 1 vote request", "to be lost: vote request ×1", "time out S1"),
    ],
)
def test_a_fault_is_marked_for_as_long_as_it_lasts(fault, mark, repair):
    stage = staged(f"elect S2; settle; {fault}")
    assert stage.next().beat.after.marks == (mark,)
    stage.session.act(repair)
    assert stage.view().beat.after.marks == ()
