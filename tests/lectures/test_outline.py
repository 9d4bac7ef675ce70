"""The presenter page's outline, from which a lecturer jumps to a card or a scene."""

from learnetcd_lectures.lecture import parse
from learnetcd_lectures.lecturer.cues import notes_at
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import QuestionPart
from tests.lectures.helpers import start_presentation


def test_a_jump_from_a_vote_or_a_detour_reaches_every_heading_and_keeps_the_counts():
    lecture = start_presentation("log-repair")
    presenter = Presenter(lecture)
    question = list(map(type, lecture.parts)).index(QuestionPart)
    lecture.go_to(question)
    presenter.enter_counts("4 19 2")
    outline = lecture.room.screen["outline"]
    assert [heading["kind"] for heading in outline].count("scene") == 4
    for heading in outline:
        presenter.execute(PageCommand("go_to", str(heading["position"])))
        lecture.room.draw()
        assert lecture.position + 1 == heading["position"]
        assert lecture.is_on_script
        assert not lecture.room.is_open
        presenter.act("back")  # often to the answer of a question that was skipped
        assert lecture.is_on_script
        presenter.execute(PageCommand("crash", "member 2"))
    lecture.go_to(question)
    assert lecture.room.counts() == (4, 19, 2)


def test_a_jump_past_the_end_goes_nowhere():
    lecture = start_presentation("log-repair")
    Presenter(lecture).execute(PageCommand("go_to", "999"))
    assert lecture.position == 0
    assert "steps 1 to" in lecture.room.screen["notice"]


def test_a_cards_note_is_shown_with_the_card():
    parts = parse("mine", "title: T\n# a\ncard: A\n# b\ncard: B\n# c\nscene: split").parts
    assert [notes_at(parts, position) for position in (0, 1)] == [("a", "b"), ("b c", "")]
