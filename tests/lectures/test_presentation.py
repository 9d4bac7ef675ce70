"""A class: wrong keys, an interruption, counts, and the comparison with the next class."""

import json
from pathlib import Path

import pytest
from textual.pilot import Pilot

from learnetcd.figures.cluster_map import title_of
from learnetcd_lectures.class_record import ClassRecord, record_paths
from learnetcd_lectures.command import print_comparison
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.presenter import Presenter
from learnetcd_lectures.resuming import find_unfinished
from learnetcd_lectures.terminal.notes import note_lines
from tests.lectures.helpers import SHORT, rehearsed_lecture, start_presentation
from tests.tui.screen_helpers import play

TO_THE_QUESTION = ["pagedown", "pagedown"]
COUNTED = [*TO_THE_QUESTION, *"4 19 2", "enter"]


def render_after_keys(lecture: Presentation, *keys: str, **options: bool) -> str:
    return play(Presenter(lecture, **options), *keys, size=(80, 24))


def test_a_question_works_with_a_clicker_and_typed_counts():
    lecture = start_presentation(SHORT)
    answer = render_after_keys(lecture, *COUNTED, "full_stop", "pagedown")
    assert "▸ B  S2   correct" in answer
    assert "19 (76%)" in answer
    assert "S2 has the shortest election timeout" in answer
    assert "Not A: S1 has a longer timeout" in answer


@pytest.mark.parametrize("opens", ["f1", "S", "P", "f"])
def test_a_clicker_alone_closes_dialogs_and_reaches_the_end(opens: str):
    lecture = start_presentation(SHORT)
    at_the_question = render_after_keys(start_presentation(SHORT), *TO_THE_QUESTION)
    assert (
        render_after_keys(lecture, *TO_THE_QUESTION, "escape", opens, "pagedown") == at_the_question
    )
    assert "end of the lecture" in render_after_keys(lecture, *["pagedown"] * len(lecture.parts))


def test_a_clicker_submits_the_typed_counts():
    assert "19 (76%)" in render_after_keys(
        start_presentation(SHORT), *COUNTED[:-1], *["pagedown"] * 3
    )


def test_invalid_counts_are_rejected_with_the_expected_format():
    assert "Expected 3 counts" in render_after_keys(
        start_presentation(SHORT), *TO_THE_QUESTION, *"4 19", "enter"
    )
    assert "Type a number" in render_after_keys(
        start_presentation(SHORT), *TO_THE_QUESTION, *"4 x", "enter"
    )


def test_a_stray_key_can_be_undone_or_skipped():
    lecture, other = start_presentation(SHORT), start_presentation(SHORT)
    assert "Backspace returns" in render_after_keys(lecture, *TO_THE_QUESTION, "pagedown", "K")
    assert (lecture.position, lecture.is_on_script) == (3, False)
    lecture.return_to_lecture()
    assert (lecture.position, lecture.is_on_script) == (3, True)
    render_after_keys(other, *TO_THE_QUESTION, "pagedown", "K", "z")
    assert (other.position, other.is_on_script) == (3, True)


def test_the_keys_of_the_stepper_stop_at_a_question_and_at_its_answer():
    lecture = start_presentation(SHORT)
    render_after_keys(lecture, "pagedown", "N", "N", "N")
    assert [type(lecture.parts[index]).__name__ for index in range(1, 5)] == [
        *("ScenePart", "QuestionPart", "ActionPart", "AnswerPart")
    ]
    assert lecture.position == 4


def test_students_see_a_cluster_that_runs():
    lecture = start_presentation(SHORT)
    presenter = Presenter(lecture)

    async def run_on(_: Pilot[int]) -> None:
        lecture.controller.running = True
        for _ in range(5):
            presenter.last_frame -= 1
            presenter.on_frame()

    play(presenter, *COUNTED, "pagedown", "pagedown", "pagedown", then=run_on)
    lecture.room.draw()
    published_title = json.loads(lecture.room.public_events[-1])["shown"]["title"]
    title = title_of(lecture.controller.session.view())
    assert published_title == title.replace("first-leader", "Leader election, scene 1")


def test_escape_shows_the_cluster_under_a_question_and_the_question_again():
    assert "S2 election timer" in render_after_keys(
        start_presentation(SHORT), *TO_THE_QUESTION, "escape"
    )
    lecture, slide = (
        start_presentation(SHORT),
        render_after_keys(start_presentation(SHORT), *TO_THE_QUESTION),
    )
    assert render_after_keys(lecture, *TO_THE_QUESTION, "escape", "escape") == slide
    assert (
        render_after_keys(start_presentation(SHORT), *TO_THE_QUESTION, "x", "escape", "escape")
        == slide
    )


def test_b_blanks_the_screen_until_the_next_key():
    assert not render_after_keys(start_presentation(SHORT), "b").strip()
    assert "Three equal members" in render_after_keys(start_presentation(SHORT), "b", "pagedown")


def test_cards_use_large_type_in_ascii_mode_too():
    card = render_after_keys(start_presentation(SHORT), ascii_only=True)
    assert "| |__  / -_)" in card
    assert card.isascii()


def test_a_class_resumes_at_its_position_with_its_counts():
    first = start_presentation(SHORT)
    render_after_keys(first, *COUNTED, "pagedown")
    text = rehearsed_lecture(SHORT).lecture.text
    record = find_unfinished("election", text)
    assert record is not None
    assert record.place == 3
    again = start_presentation(SHORT, record)
    assert again.digest() == first.digest()
    assert [vote.counts for vote in record.votes.values()] == [[4, 19, 2]]
    assert find_unfinished("election", f"{text}\n# changed") is None


def test_a_question_that_is_asked_again_gets_new_counts():
    lecture = start_presentation(SHORT)
    render_after_keys(
        lecture, *COUNTED, "pagedown", "pagedown", "pageup", "pageup", *"1 23 1", "enter"
    )
    assert lecture.room.counts() == (1, 23, 1)
    assert [vote.counts for vote in lecture.record.votes.values()] == [[1, 23, 1]]


def test_notes_show_the_next_part_and_the_vote_counts():
    lecture = start_presentation(SHORT)
    render_after_keys(lecture, *COUNTED)
    lines = note_lines(rehearsed_lecture(SHORT), lecture.record, 80, lambda: lecture.record.written)
    text = "\n".join(line.text for line in lines)
    assert "SAY    Watch the timers run down." in text
    assert "THEN   page down: the key ." in text
    assert "▸ B   19  S2" in text


def test_classes_are_compared_question_by_question_and_no_record_has_a_name(
    capsys: pytest.CaptureFixture[str],
):
    for day, counts in (("24", (4, 19, 2)), ("25", (1, 17, 1))):
        record = ClassRecord.new("election", rehearsed_lecture(SHORT).lecture.text, Path())
        record.began = f"2026-12-{day} 10:15:00"
        lecture = start_presentation(SHORT, record)
        lecture.go_forward()
        lecture.go_forward()
        lecture.enter_counts(list(counts))
        record.write()
    print_comparison(["election"])
    table = capsys.readouterr().out
    assert "24 Dec 10:15  25 Dec 10:15" in table
    assert "B  S2" in table
    assert "19   76%      17   89%" in table
    assert len(list(record_paths("election"))) == 2
    votes = json.loads(next(record_paths()).read_text("utf-8"))["votes"]
    assert all(
        set(vote)
        == {"question", "options", "counts", "right", "why", "asked_at", "answered_at", "began"}
        for vote in votes.values()
    )


def test_a_question_on_the_stage_does_not_hide_the_cluster():
    lecture = start_presentation(SHORT)
    text = render_after_keys(lecture, "right", "right", stage=True)
    assert type(lecture.part).__name__ == "QuestionPart"
    assert text.count("follower") == 3
    assert "A  S1" in text
    assert "Who becomes leader?" not in text


def test_phones_get_each_card_once_and_lose_it_when_the_lecture_goes_back():
    lecture = start_presentation(SHORT)
    lecture.go_to(len(lecture.parts) - 1)
    lecture.publish()
    lecture.go_back()
    cards = [json.loads(event).get("card") for event in lecture.room.public_events]
    first, last = ([part.title, *part.points] for part in (lecture.parts[0], lecture.parts[-1]))
    assert [card for card in cards if card] == [first, last]
    assert not cards[-1]


def test_q_without_an_address_says_how_to_let_phones_connect():
    lecture = start_presentation(SHORT)
    assert "restart the lecture with --host" in render_after_keys(lecture, "Q")
    assert lecture.room.screen["kind"] == "card"
    assert "--host" in lecture.room.screen["points"][0]
    assert "--host" not in render_after_keys(lecture, "Q", "Q")
    assert (lecture.position, lecture.room.screen["title"]) == (0, lecture.part.title)
