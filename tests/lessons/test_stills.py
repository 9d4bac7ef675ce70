"""What a notebook keeps for the next sitting. `tests/lab/` checks it in a browser."""

import re
from pathlib import Path
from urllib.parse import unquote
from xml.etree import ElementTree

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets import still
from learnetcd.views.widgets.player_widget import Player
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_lessons.content.lesson import Prose
from learnetcd_lessons.content.transcripts import _title_after
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter.cells import Lesson


@pytest.fixture
def lesson(tmp_path: Path) -> Lesson:
    folder.start(tmp_path, only=[])
    return Lesson(3, tmp_path)


@pytest.fixture
def stills(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The HTML that has been sent to the notebook."""
    sent = []
    monkeypatch.setattr(
        still, "publish", lambda data, **_: sent.extend(filter(None, [data.get("text/html")]))
    )
    return sent


def test_a_still_follows_its_displayed_cluster_and_user_text_stays_text(stills: list[str]):
    cluster = Player.of(StageBridge.for_session(Session.open(api="v3", seed=7)))
    cluster.bridge.session.run_until("leader")
    cluster.show()
    assert stills == []
    cluster._ipython_display_()
    cluster.show()
    assert len(stills) == 1
    cluster.bridge.controller.prompt.run("""put "<b>'#%" 1""")
    cluster.show()
    assert "&lt;b&gt;" in stills[-1]
    assert "<b>" not in stills[-1]
    svg = unquote(re.search(r'src="data:image/svg\+xml,([^"#]*)"', stills[-1])[1])
    assert "<b>'#%" in "".join(ElementTree.fromstring(svg).itertext())


def test_an_editor_and_a_form_leave_stills(stills: list[str]):
    Lesson(18).editor()._ipython_display_()
    form = Lesson(13).form("hosts")
    form._ipython_display_()
    form.children[0].value = "s3 has a different token"
    assert "raft.py" in stills[0]
    assert "must differ" in stills[-1]


def test_a_wrong_answer_opens_a_player_unless_the_next_cell_has_that_run(lesson: Lesson):
    def titles_of_players(quiz):
        card = lesson.quiz(quiz)
        titles = []
        for letter in "ABC":
            card.answer(letter)
            titles += (player.bridge.script()["title"] for player in card.children[1:])
        return titles

    assert titles_of_players("who_is_needed") == []
    title = "The timer after a rejected vote request (on our etcd)"
    assert titles_of_players("who_waits_afresh") == [title, title]


def test_questions_reopen_with_their_saved_answers(lesson: Lesson):
    assert lesson.quiz("split").buttons.reply == {}
    lesson.quiz("split").answer("A")
    card = lesson.quiz("split")
    assert (card.buttons.reply["letter"], card.buttons.reply["tone"]) == ("A", "wrong")
    card.answer("C")
    assert card.buttons.reply["tone"] == "right"

    lesson.predict("next_leader", 1, "B")
    lesson.predict("next_leader", 2, "A")
    question = lesson.predict("next_leader").question
    assert question["number"] == 3
    assert re.findall(r"\d: . .", question["earlier"]) == ["1: B ✓", "2: A ✕"]
    assert lesson.predict("next_leader", 2).question["number"] == 2


@pytest.mark.parametrize("sheet", [b"\xff", b"answer 1: Z\nanswer 3: Z\nanswer 99: A\n"])
def test_questions_open_despite_a_corrupt_sheet(lesson: Lesson, sheet: bytes):
    for id_ in ("3.1", "3.quiz"):
        folder.write(folder.path_of(lesson.lessons_dir, id_), sheet)
    assert lesson.quiz("split").buttons.reply == {}
    assert lesson.predict("next_leader").question["options"]


def test_a_solved_exercise_reopens_as_reached_with_a_new_cluster(lesson: Lesson):
    cluster = lesson.open("split_vote")._display_()
    assert not cluster.shown["stage"]["goals"][0]["is_reached"]
    for member in ("S1", "S2", "S3"):
        cluster.bridge.session.act(f"time out {member}")
        cluster.show()
    reopened = lesson.open("split_vote")._display_()
    assert reopened.shown["stage"]["goals"][0]["is_reached"]
    assert reopened.bridge.session.view().step < cluster.bridge.session.view().step


def test_an_export_as_text_has_only_the_latest_state(monkeypatch: pytest.MonkeyPatch):
    outputs = {}

    def publish(data, display_id=None, **_):
        outputs[display_id] = data["text/plain"]

    monkeypatch.setattr(still, "publish", publish)
    cluster = Player.of(StageBridge.for_session(Session.open(api="v3", seed=7)))
    cluster._ipython_display_()
    cluster.bridge.session.run_until("leader")
    cluster.show()
    assert "".join(outputs.values()) == repr(cluster)


def test_a_transcript_under_a_heading_about_real_members_says_that_it_is_simulated():
    assert "simulated" in _title_after(Prose("## Kill a real one"), "Crashes")
    assert _title_after(Prose("## Kill one"), "Crashes") == "Kill one"


def test_opening_a_chapter_installs_the_scroller_before_any_widget(monkeypatch):
    calls = []
    monkeypatch.setattr("learnetcd.views.widgets.output_scroller.install", lambda: calls.append(1))
    Lesson(3)
    assert len(calls) == 1
