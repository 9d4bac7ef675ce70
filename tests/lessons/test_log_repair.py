"""Chapter 7: its questions count refusals by the clock, so here they are counted in the run."""

import pytest

from learnetcd.etcd.tracing.replication import AppendRefused
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd_lessons.chapters.log_repair.exercises import (
    ADVANCE_TO_START,
    COUNTS,
    HOW_MANY_PROBES,
    check_longer_log_repaired,
)
from learnetcd_lessons.checks.exercise import Round
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import answer_sheet

BEGIN_MS = 5050
SCENES = ("entry-by-entry", "term-by-term")


@pytest.mark.parametrize("round_", HOW_MANY_PROBES.rounds, ids=lambda round_: round_.question[:20])
def test_the_right_answer_is_the_number_of_rejected_probes(round_: Round):
    assert round_.start.endswith(ADVANCE_TO_START)
    run = Run.from_scene(answer_sheet.question_to_scene(round_))
    rejected = {  # a guess may be sent twice
        rejection.event.verdict.facts.previous_index
        for rejection in run.events(AppendRefused)
        if rejection.at_ms > BEGIN_MS
    }
    assert answer_sheet.correct_option_index(round_, run.world) == len(rejected)


def test_every_rejection_count_is_the_answer_to_some_round():
    rounds = HOW_MANY_PROBES.rounds
    assert {
        answer_sheet.correct_option_index(round_, answer_sheet.play_round(round_)[0].world)
        for round_ in rounds
    } == {*range(len(COUNTS))}


def test_both_repair_scenes_start_with_the_same_logs():
    scene = chapter_by_number(7).scene
    slow, fast = ([command.text for command in scene(name).start] for name in SCENES)
    assert slow == fast


def test_entries_that_a_leader_has_not_replaced_yet_are_explained():
    commands = ["elect S1", "cut 1|23", "put S1 a", "put S1 b", "elect S2", "heal", "settle"]
    scene = "claim: a try.\n\n" + "\n".join(commands)
    message = check_longer_log_repaired(Run.from_scene(parse("try", scene)))
    assert message.startswith("S1 has more entries than the leader, S2.")
    assert (
        check_longer_log_repaired(Run.from_scene(parse("try", f"{scene}\nput S2 c\nsettle"))) == ""
    )
