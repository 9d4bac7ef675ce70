"""Chapter 7: its questions count refusals by the clock, so here they are counted in the run."""

import pytest

from learnetcd.core.tracing.replication import AppendRefused
from learnetcd.simulator.language.scene_file import parse
from learnetcd_lessons.chapters.log_repair.exercises import (
    BEGIN,
    COUNTS,
    HOW_MANY_PROBES,
    a_longer_log_was_repaired,
)
from learnetcd_lessons.checks.exercise import Round
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import answer_sheet

BEGIN_MS = 5050
SCENES = ("entry-by-entry", "term-by-term")


@pytest.mark.parametrize("one", HOW_MANY_PROBES.rounds, ids=lambda one: one.question[:20])
def test_the_right_answer_is_the_number_of_refused_guesses(one: Round):
    assert one.start.endswith(BEGIN)
    run = Run.of(answer_sheet.scene_of(one))
    refused = {  # a guess may be sent twice
        refusal.event.verdict.facts.previous_index
        for refusal in run.events(AppendRefused)
        if refusal.at_ms > BEGIN_MS
    }
    assert answer_sheet.right_option(one, run.world) == len(refused)


def test_all_numbers_of_refusals_occur():
    rounds = HOW_MANY_PROBES.rounds
    assert {
        answer_sheet.right_option(one, answer_sheet.played(one)[0].world) for one in rounds
    } == {*range(len(COUNTS))}


def test_the_two_staircases_begin_with_the_same_logs():
    scene = chapter_by_number(7).scene
    slow, fast = ([act.text for act in scene(name).start] for name in SCENES)
    assert slow == fast


def test_entries_that_a_leader_has_not_replaced_yet_are_explained():
    acts = ["elect S1", "cut 1|23", "put S1 a", "put S1 b", "elect S2", "heal", "settle"]
    scene = "claim: a try.\n\n" + "\n".join(acts)
    said = a_longer_log_was_repaired(Run.of(parse("try", scene)))
    assert said.startswith("S1 has more entries than the leader, S2.")
    assert a_longer_log_was_repaired(Run.of(parse("try", f"{scene}\nput S2 c\nsettle"))) == ""
