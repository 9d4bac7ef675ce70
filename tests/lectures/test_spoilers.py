"""No question gives away its answer, in the browsers or in the terminal."""

import json
from pathlib import Path
from typing import Any

import pytest

from learnetcd.view_model.model.board import Board, BoardRow, Text
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lectures.parts import Card, QuestionPart
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.spoilers import without_warnings
from learnetcd_lectures.terminal.notes import WAIT, note_lines
from tests.lectures.helpers import published_script, start_presentation, terminal_after

COMMIT_QUESTION = """title: A
api: v3
scene: one-write
put S1 x=1
.
ask: When is x=1 committed?
- with two copies: S2 committed 1 and not all stored 1
- with three copies
.
.
"""


def comments(script: dict[str, Any]) -> set[str]:
    """The kinds of comments in any frame of a script."""
    frames = [beat[name] for beat in script["beats"] for name in ("before", "ready", "after")]
    tiles = [tile for frame in frames for member in frame["members"] for tile in member["log"]]
    present = {
        "votes": "votes" in script["layers"],  # this layer draws an empty meter
        "cross": any(tile["conflicts"] for tile in tiles),
        "outdated": any(member["outdated"] for frame in frames for member in frame["members"]),
        "violation": any(frame["violation"] for frame in frames),
        "red": any('"tone": "bad"' in json.dumps(beat["board"]) for beat in script["beats"]),
        "caption": any(beat["caption"] for beat in script["beats"]),
    }
    meters = {meter["kind"] for frame in frames for meter in frame["meters"]}
    return meters | {name for name, is_present in present.items() if is_present}


def question_index(lecture: Presentation, start: str) -> int:
    return next(
        index
        for index, part in enumerate(lecture.parts)
        if isinstance(part, QuestionPart) and part.text.startswith(start)
    )


@pytest.mark.parametrize("name", lecture_names())
def test_the_stage_hides_annotations_during_a_vote(name: str):
    lecture = start_presentation(name)
    film = None
    for _ in lecture.parts[1:]:
        lecture.go_forward()
        script = published_script(lecture)
        if not isinstance(lecture.part, Card):  # behind a card, the pages keep the film
            film = lecture.film
        title = film.title if film else f"{lecture.rehearsed.lecture.title}, scene "
        assert script["title"].startswith(title)
        if isinstance(lecture.part, QuestionPart):
            assert lecture.room.is_open
            assert comments(script) - {"caption"} == set(), lecture.part.text
            cards = [one for one in lecture.parts[: lecture.position] if isinstance(one, Card)]
            edit = cards[-1].edit.summary if lecture.part.is_about_edit else ""
            assert script["beats"][-1]["caption"] == edit
            assert WAIT in [
                line.text[7:]
                for line in note_lines(lecture.rehearsed, lecture.record, 80, lambda: 0)
            ]
        else:
            assert "caption" in comments(script)


@pytest.mark.parametrize(
    ("name", "question", "comment", "in_terminal"),
    [
        ("election", "When does S2", "votes", "S2 counts votes"),
        ("commit.txt", "When is x=1", "commit", "copies of x=1"),
        ("two-leaders", "Only S1 has x=A", "cross", "x=A ✗"),
        ("majority", "S2 has the committed b", "violation", "lacks a committed entry"),
    ],
)
def test_a_spoiler_is_withheld_until_the_vote_closes(
    name: str, question: str, comment: str, in_terminal: str, tmp_path: Path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    Path("commit.txt").write_text(COMMIT_QUESTION)
    lecture = start_presentation(name)
    question_at = question_index(lecture, question)
    while lecture.position < question_at:
        lecture.go_forward()
        assert comment not in comments(published_script(lecture)), lecture.part
    lecture.go_forward()
    assert comment in comments(published_script(lecture))
    for index in (question_at - 1, question_at, question_at + 1):
        lecture.go_to(index)
        screen = terminal_after(lecture, size=(160, 40))
        assert (in_terminal in screen) == (index > question_at), screen


def test_a_quiz_hides_the_run_that_has_just_demonstrated_its_answer():
    lecture = start_presentation("14")
    quiz = next(part for part in lecture.parts if isinstance(part, QuestionPart))
    lecture.go_to(lecture.parts.index(quiz))
    screen = terminal_after(lecture, size=(120, 40))
    assert "".join(quiz.text.split()) in "".join(screen.split())
    assert "LEADER" not in screen
    assert lecture.room.screen["kind"] == "quiz"


def test_a_red_card_is_withheld_before_a_question_and_shown_with_its_answer():
    lecture = start_presentation("lost-update")
    question_at = question_index(lecture, "Bob adds ash")
    for position in (question_at - 1, question_at):
        lecture.go_to(position)
        unfiltered = lecture.controller.stage.view().beat.board
        assert "stale" in unfiltered.description
        board = json.dumps(published_script(lecture)["beats"][-1]["board"])
        assert "web=oak" in board
        assert "stale" not in board
        assert '"bad"' not in board
    assert "stale" not in terminal_after(lecture, size=(160, 40))
    lecture.go_forward()
    assert "red" in comments(published_script(lecture))


def test_a_failed_transaction_is_shown_when_it_happens_but_not_during_a_vote():
    lecture = start_presentation("locks")
    lecture.go_to(question_index(lecture, "Ann's program pauses") - 1)
    assert "then put lock=bob" in json.dumps(published_script(lecture)["beats"][-1]["board"])
    lecture.go_forward()
    assert "then put lock=bob" not in json.dumps(published_script(lecture)["beats"][-1]["board"])


def test_a_vote_hides_a_refusal_by_its_style_and_not_by_its_text():
    value = BoardRow("Ann", "Ann", notes=(Text("put mark=✕", style="code"),))
    refusal = BoardRow("Bob", "Bob", notes=(Text("rejected", style="refusal"),))
    board = without_warnings(Board("", (), (value, refusal)), is_voting=True)
    assert [row.notes for row in board.rows] == [value.notes, ()]


def test_a_restore_shows_the_outage_and_only_the_violation_that_its_board_explains():
    lecture = start_presentation("kubernetes")
    lecture.go_to(question_index(lecture, "The apiserver resumes") - 2)
    rows = published_script(lecture)["beats"][-1]["board"]["rows"]
    assert "all members are down" in json.dumps(rows)
    banners = []
    for _ in range(4):
        lecture.go_forward()
        banners.append(published_script(lecture)["beats"][-1]["after"]["violation"])
    assert banners[:3] == ["", "", ""]
    assert "revision 3" in banners[3]


def test_an_unsafe_commit_shows_its_count_of_copies_and_not_the_earlier_election():
    lecture = start_presentation("majority")
    lecture.go_to(question_index(lecture, "S2 has the committed b") - 3)
    meters = published_script(lecture)["beats"][-1]["after"]["meters"]
    assert [(one["kind"], one["reached"]) for one in meters if one["owner"] == 1] == [
        ("commit", True)
    ]


def test_the_transaction_that_took_a_lock_is_not_shown_once_it_expires():
    lecture = start_presentation("locks")
    lecture.go_to(question_index(lecture, "Ann's program pauses") + 1)
    board = json.dumps(published_script(lecture)["beats"][-1]["board"])
    assert "then put lock=ann" not in board
    assert "expired" in board
