"""Questions about what comes next, judged by the run; and an expression that the user watches."""

from pathlib import Path

import pytest
from test_narrate import narration_output

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.player_widget import Player
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_tui.painters.caption import draw_caption
from learnetcd_tui.players.session_player import SessionPlayer
from learnetcd_tui.saved_state import SavedScore
from tests.tui.screen_helpers import new_app, scene_app
from tests.tui.terminal_user import screen_after, use


def answered(letter, score=None):
    controller = Controller(Session.open(), score)
    controller.do("predict")
    controller.do("predict", letter)
    return controller


def test_a_letter_answers_a_prediction_and_the_run_grades_it():
    async def scenario(user):
        await user.type("A")
        assert "next leader?" in user.screen
        assert "B S2" in user.screen
        await user.type("b")
        assert "Correct: S2" in user.screen
        assert "1 of 1 correct" in user.screen
        await user.type("nP", "x=1", "enter")
        assert "Will it be committed?" in user.screen
        await user.type("escape")
        assert "Will it be committed?" not in user.screen
        await user.type("A")
        assert "Prediction questions are off." in user.screen

    use(new_app(), scenario)


def test_an_option_can_be_clicked():
    async def scenario(user):
        await user.type("A")
        await user.click("C S3")
        assert "Incorrect: S2." in user.screen
        assert "0 of 1 correct" in user.screen

    use(new_app(), scenario)


def test_a_question_is_skipped_by_stepping():
    app = new_app()
    screen_after(app, "ANN")
    assert app.controller.session.view().step > 0
    assert app.controller.card is None
    assert app.controller.asked_questions


def test_a_question_shows_the_cluster_and_hides_the_future():
    screen = screen_after(scene_app("split"), "right", "A")
    assert "next leader?" in screen
    assert screen.count("candidate") == 3
    assert "S3 leads" not in screen
    assert "split" not in screen


def test_predictions_work_in_narration_mode_and_in_a_notebook():
    output = narration_output("A", "A b")
    assert "  B S2" in output
    assert any(line.startswith("Correct: S2.") for line in output)
    cluster = Player.of(StageBridge.for_session(Session.open()))
    for key in "AB":
        cluster._handle_message(cluster, {"stage": {"do": "key", "words": key}}, [])
    assert "Correct: S2." in cluster.shown["stage"]["question"]["verdict"]
    cluster.close()


def test_the_score_persists_across_runs(tmp_path: Path):
    file = tmp_path / "new" / "score.json"
    first = Controller(Session.open(), SavedScore(file))
    assert f"{first.score}" == "0 of 0 correct"
    answered("b", SavedScore(file))
    assert answered("c", SavedScore(file)).card.score == "1 of 2 correct"
    first.score.record(True)  # a screen that was open all the time
    assert f"{SavedScore(file)}" == "2 of 3 correct"


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"right": 3, "answered": 2}', "\udcff"])
def test_a_corrupt_score_file_is_reset(tmp_path: Path, text: str):
    file = tmp_path / "score.json"
    file.write_bytes(text.encode("utf-8", "surrogateescape"))
    SavedScore(file).record(True)
    assert f"{SavedScore(file)}" == "1 of 1 correct"


def test_an_expression_is_watched_and_waited_for():
    async def scenario(user):
        await user.type("E", "S1.term == 1", "enter")
        assert "S1.term == 1 = False" in user.screen
        await user.type("u", "enter")
        assert "S1.term == 1: true at" in user.screen
        await user.type("E", "enter")
        assert "S1.term == 1 =" not in user.screen
        await user.type("E", "S1.term =", "enter")
        assert "not a Python expression" in user.screen

    use(new_app(), scenario)


def test_a_scene_can_set_the_watch_expression(tmp_path: Path):
    scene = tmp_path / "kill.txt"
    scene.write_text("claim: One may die.\nwatch: can_commit\n")
    session = Session.open(str(scene))
    assert "can_commit = False" in screen_after(new_app(session))
    session.act("elect S1")
    assert "can_commit = True" in screen_after(new_app(session))
    cluster = Player.of(StageBridge.for_session(session))
    assert "can_commit = True" in cluster.shown["stage"]["status"]
    cluster.close()


def test_timers_are_aligned_for_a_split_vote_and_spread_against_it():
    for key, candidates in (("V", 3), ("W", 1)):
        assert screen_after(new_app(), key, "n").count("candidate  ") == candidates


def test_n_suggests_an_action_when_nothing_changes():
    screen = " ".join(screen_after(new_app(), "n" * 12).split())
    assert "only sends heartbeats" in screen
    assert "Try a write" in screen


@pytest.mark.parametrize(("letter", "style"), [("b", "good"), ("c", "wall")])
def test_only_a_wrong_answer_has_the_color_of_a_fault(letter: str, style: str):
    controller = answered(letter)
    spans = [
        span for line in draw_caption(SessionPlayer(controller).state()) for span in line.spans
    ]
    assert [span.style for span in spans if "correct: s2" in span.text.lower()] == [style]
