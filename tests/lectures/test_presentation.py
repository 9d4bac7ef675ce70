"""A class: an interruption, counts, the notes, and the comparison with the next class."""

import json
from pathlib import Path

import pytest

from learnetcd_lectures.class_record import ClassRecord, record_paths
from learnetcd_lectures.command import print_comparison
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.lecturer.resuming import find_unfinished
from learnetcd_lectures.terminal.notes import note_lines
from tests.lectures.helpers import SHORT, rehearsed_lecture, start_presentation


def after_a_show_of_hands() -> Presenter:
    presenter = Presenter(start_presentation(SHORT))
    presenter.act("next")
    presenter.act("next")
    presenter.enter_counts("4 19 2")
    return presenter


def test_a_class_resumes_at_its_position_with_its_counts():
    presenter = after_a_show_of_hands()
    presenter.act("next")
    first = presenter.presentation
    record = find_unfinished("election")
    assert record is not None
    assert record.place == 3
    again = start_presentation(SHORT, record)
    assert again.digest() == first.digest()
    assert [vote.counts for vote in record.votes.values()] == [[4, 19, 2]]


def test_a_question_that_is_asked_again_before_its_answer_gets_new_counts():
    presenter = after_a_show_of_hands()
    for action in ("back", "next"):
        presenter.act(action)
    presenter.enter_counts("1, 23, 1")
    lecture = presenter.presentation
    assert lecture.room.counts() == (1, 23, 1)
    assert [vote.counts for vote in lecture.record.votes.values()] == [[1, 23, 1]]


def test_notes_show_the_next_part_and_the_vote_counts():
    record = after_a_show_of_hands().presentation.record
    lines = note_lines(rehearsed_lecture(SHORT), record, 80, lambda: record.written)
    text = "\n".join(line.text for line in lines)
    assert "SAY    Watch the timers run down." in text
    assert "NEXT   The key ." in text
    assert "✓ B   19  S2" in text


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
    fields = {"question", "options", "counts", "right", "why", "asked_at", "answered_at", "began"}
    assert [set(vote) for vote in votes.values()] == [fields | {"earlier"}]


def test_phones_get_each_card_once_and_lose_it_when_the_lecture_goes_back():
    lecture = start_presentation(SHORT)
    lecture.go_to(len(lecture.parts) - 1)
    lecture.publish()
    lecture.go_back()
    cards = [json.loads(event).get("card") for event in lecture.room.public_events]
    first, last = ([part.title, *part.points] for part in (lecture.parts[0], lecture.parts[-1]))
    assert [card for card in cards if card] == [first, last]
    assert not cards[-1]
