"""Every question and exercise shows the picture that it is about."""

from dataclasses import replace

import pytest

from learnetcd.cli.parser import build_parser
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd_lessons.belief_test.paper import QUESTIONS
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt, Predict
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.grading.answer_sheet import question_to_scene
from learnetcd_lessons.jupyter.notebook import static_questions
from learnetcd_lessons.terminal.pages import open_scene_session, open_stub, played
from learnetcd_tui.options import open_session

EXERCISES = [(chapter, exercise) for chapter in chapters() for exercise in chapter.exercises]
PREDICTIONS = [exercise for _, exercise in EXERCISES if isinstance(exercise, Predict)]
CLUSTERS = [pair for pair in EXERCISES if isinstance(pair[1], MakeIt | BreakIt)]
ROUNDS = [
    *(round_ for exercise in PREDICTIONS for round_ in exercise.rounds),
    *(round_ for question in QUESTIONS for round_ in (question.before, question.after)),
]
BOARD_ROUNDS = [round_ for round_ in ROUNDS if round_.picture != "raft"]
AXES = {
    "member": ">queue<",
    "store": ">revision<",
    "kubernetes": ">resourceVersion<",
    "disk": ">log index<",
}


def test_a_question_that_starts_from_a_fault_shows_raft():
    assert BOARD_ROUNDS
    for round_ in BOARD_ROUNDS:
        verbs = {command.split()[0] for command in round_.start.split("; ") if command}
        assert not verbs & {"crash", "cut", "pause", "change"}, round_.question


def test_a_question_shows_its_own_picture_whichever_api_it_uses():
    for round_ in ROUNDS:
        if "v3 " in round_.start + round_.then:
            stage = Stage(open_scene_session(question_to_scene(round_)))
            assert stage.view().picture == round_.picture.split()[0], round_.question


def test_the_board_of_a_question_does_not_depend_on_the_run_ahead():
    for round_ in BOARD_ROUNDS:
        scene = question_to_scene(round_)
        board = Stage(open_scene_session(scene)).view().beat.board
        assert board is not None
        assert Stage(played(scene)).view().beat.board == board, round_.question


def test_the_still_image_of_a_question_shows_its_board():
    for exercise in PREDICTIONS:
        for round_ in exercise.rounds:
            if round_ in BOARD_ROUNDS:
                still, _ = static_questions(replace(exercise, rounds=(round_,)))
                label = AXES[round_.picture.split()[0]]
                if "api v2" in round_.setup:
                    label = ">v2 etcd index<"
                assert label in "".join(still["image/svg+xml"]), round_.question


@pytest.mark.parametrize(
    ("chapter", "exercise"), CLUSTERS, ids=[exercise.name for _, exercise in CLUSTERS]
)
def test_the_members_of_an_exercise_stay_in_view_after_a_v3_request(chapter, exercise):
    learners_file = parse("mine", chapter.text(f"{exercise.name}/stub.txt"))
    for session in (open_stub(chapter, exercise), open_scene_session(learners_file)):
        last = session.history.timeline.setup.members[-1]
        if session.history.timeline.world.machine(last).member is None:
            session.restart(last)
        session.act(f"v3 put S{last} x=1")
        # This exercise is about one member's database, which only the disk picture shows.
        expected = "disk" if exercise.name == "skipped_entry" else "raft"
        assert Stage(session).view().picture == expected


@pytest.mark.parametrize("title", ["first_failover", "Predict the outcome (1)"])
def test_the_recording_of_an_exercise_opens_in_its_picture(title, tmp_path):
    session, path = Session.open(profile="etcd-3.3"), tmp_path / "run.recording"
    for command in ("elect S1", "v3 put S1 x=1", "settle"):
        session.act(command)
    path.write_text(replace(session.recording(), title=title).text(), encoding="utf-8")
    args = build_parser().parse_args(["tui", "--recording", str(path)])
    assert Stage(Session.load(path)).view().picture == "store"
    assert Stage(open_session(args)).view().picture == "raft"
