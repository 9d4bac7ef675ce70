"""Questions about what comes next, judged by the run; and an expression that the user watches."""

from pathlib import Path

import pytest
from test_keys import new_app, press_keys
from test_narrate import narration_output

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd.widgets import Cluster
from learnetcd.widgets.prompts import render_prediction
from learnetcd_tui.app import Application
from learnetcd_tui.contents import CONTENTS
from learnetcd_tui.saved_score import SavedScore


def test_a_letter_answers_a_prediction_and_the_run_grades_it():
    screen = press_keys(new_app(), "A")
    assert "next leader?" in screen
    assert "B  S2" in screen
    screen = press_keys(new_app(), "A b")
    assert "Correct: S2" in screen
    assert "1 of 1 correct" in screen
    screen = press_keys(new_app(), "A C")
    assert "Incorrect: S2." in screen
    assert "0 of 1 correct" in screen


def test_a_pending_request_triggers_a_prediction():
    screen = press_keys(new_app(), 'A b n P "x=1" enter')
    assert "c1 sent put x=1 to S1. What will it get?" in screen


def test_a_question_is_skipped_by_escape_or_by_stepping_and_is_asked_once():
    app = new_app()
    assert "next leader?" not in press_keys(app, "A escape")
    assert app.controller.asked_questions
    app = new_app()
    press_keys(app, "A N N")
    assert app.controller.session.view().step > 0
    assert app.controller.card is None


def test_prediction_key_toggles_the_questions_off():
    app = new_app()
    assert "Prediction questions are off." in press_keys(app, "A b A")
    assert not app.controller.predictions_enabled


def test_predictions_work_in_narration_mode_and_in_a_notebook():
    output = narration_output("A", "A b")
    assert "  B S2" in output
    assert any(line.startswith("Correct: S2.") for line in output)
    cluster = Cluster(3)
    cluster._handle_message(cluster, {"key": "A"}, [])
    assert 'data-words="B"' in cluster.bridge.render_prompt()
    cluster._handle_message(cluster, {"act": "predict", "words": "B"}, [])
    assert "Correct: S2." in cluster.bridge.render_prompt()
    cluster.close()


def test_the_score_persists_across_runs(tmp_path: Path):
    file = tmp_path / "new" / "score.json"
    first = Application(Controller(Session.open(), SavedScore(file)))
    assert "0 of 0 correct" in press_keys(first, "A")
    press_keys(Application(Controller(Session.open(), SavedScore(file))), "A b")
    press_keys(Application(Controller(Session.open(), SavedScore(file))), "A c")
    again = Application(Controller(Session.open(), SavedScore(file)))
    assert "1 of 2 correct" in press_keys(again, "A")
    first.controller.score.record(True)  # a screen that was open all the time
    assert f"{SavedScore(file)}" == "2 of 3 correct"


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"right": 3, "answered": 2}', "\udcff"])
def test_a_corrupt_score_file_is_reset(tmp_path: Path, text: str):
    file = tmp_path / "score.json"
    file.write_bytes(text.encode("utf-8", "surrogateescape"))
    SavedScore(file).record(True)
    assert f"{SavedScore(file)}" == "1 of 1 correct"


def test_an_expression_is_watched_and_waited_for():
    screen = press_keys(new_app(), 'E "S1.term" space "==" space "1" enter')
    assert "S1.term == 1 = False" in screen
    screen = press_keys(new_app(), 'E "S1.term" space "==" space "1" enter u enter')
    assert "S1.term == 1: true at" in screen
    screen = press_keys(new_app(), 'E "S1.term" space "==" space "1" enter u enter E enter')
    assert "S1.term == 1 =" not in screen
    assert "not a Python expression" in press_keys(
        new_app(), 'E "S1.term" space "=" enter'
    ).replace("\n", "")


def test_a_scene_can_set_the_watch_expression(tmp_path: Path):
    scene = tmp_path / "kill.txt"
    scene.write_text("claim: One may die.\nwatch: can_commit\n")
    session = Session.open(str(scene))
    assert "can_commit = False" in press_keys(Application(Controller(session)), "")
    session.act("elect S1")
    assert "can_commit = True" in press_keys(Application(Controller(session)), "")
    cluster = Cluster(session=session)
    assert "can_commit = True" in cluster.shown["panes"][0]["body"]
    cluster.close()


def test_timers_are_aligned_for_a_split_vote_and_spread_against_it():
    assert "so the vote splits" in press_keys(new_app(), "V", size=(120, 40))
    app = new_app()
    press_keys(app, "W n")
    timers = [member.role for member in app.controller.session.view().members]
    assert timers.count("candidate") == 1
    app = new_app()
    press_keys(app, "V n")
    assert [member.role for member in app.controller.session.view().members] == ["candidate"] * 3


def test_n_suggests_an_action_when_nothing_changes():
    screen = press_keys(new_app(), "n " * 12, size=(120, 40))
    assert "only sends heartbeats" in screen
    assert "Try a write" in screen.replace("\n", " ")


@pytest.mark.parametrize("pane", ["quiz", "stage"])
@pytest.mark.parametrize(("letter", "style"), [("b", "good"), ("c", "wall")])
def test_only_a_wrong_answer_has_the_color_of_a_fault(pane: str, letter: str, style: str):
    app = Application(new_app().controller, stage=pane == "stage", animates=False)
    press_keys(app, f"A {letter}")
    spans = [span for line in CONTENTS[pane].draw(app.ui.picture, 80, 24) for span in line.spans]
    assert [span.style for span in spans if "correct: s2" in span.text.lower()] == [style]


@pytest.mark.parametrize(("letter", "css_class"), [("b", "commit"), ("c", "fault")])
def test_the_widget_colors_an_answer_as_the_tui_does(letter: str, css_class: str):
    app = new_app()
    press_keys(app, f"A {letter}")
    assert f'class="{css_class}"' in str(render_prediction(app.controller.card))
