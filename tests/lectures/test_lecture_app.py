"""The lecture in a terminal: a clicker, a show of hands, stray keys and detours."""

import json

import pytest

from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lectures.emphasis import plain_text
from learnetcd_lectures.parts import AnswerPart, Card, QuestionPart
from learnetcd_lessons.content.chapter import chapters
from tests.lectures.helpers import FULL, SHORT, lecture_app, start_presentation
from tests.suite.tiers import IS_LONG
from tests.tui.terminal_user import use

LECTURES = ["election", "10"]
if IS_LONG:
    LECTURES = [*lecture_names(), *(str(chapter.number) for chapter in chapters())]

QUESTION = 4
"""The position of the election's first question."""


def give(scenario, name="election", position=0, **options):
    lecture = start_presentation(name)
    lecture.go_to(position)
    use(lecture_app(lecture, **options), lambda user: scenario(user, lecture), size=(80, 24))


def words(screen):
    return " ".join(screen.split())


@pytest.mark.parametrize("name", LECTURES)
def test_a_clicker_gives_a_lecture_and_every_slide_is_whole(name):
    async def scenario(user, lecture):
        for position, part in enumerate(lecture.parts):
            assert (lecture.position, lecture.is_on_script) == (position, True)
            match part:
                case Card():
                    texts = (part.title, *map(plain_text, part.points))
                case QuestionPart():
                    texts = (part.text, *part.question.options, "The vote is open")
                case AnswerPart():
                    texts = (part.explanation, "(correct)")
                case _:
                    texts = (part.caption,)
            assert [text for text in texts if text not in words(user.screen)] == [], user.screen
            await user.type("pagedown")
        assert "end of the lecture" in user.screen

    give(scenario, name)


def test_a_show_of_hands_is_explained_corrected_and_shown_with_the_answer():
    async def scenario(user, lecture):
        assert "type the counts, as in 4 19 2" in user.screen
        assert user.screen.count("follower") == 3
        assert "Who becomes leader?" not in user.screen  # the scene's title
        await user.type("4 x", "enter")
        assert "Type a number" in user.screen
        await user.type("backspace", "19", "enter")
        assert "Expected 3 counts" in user.screen
        await user.type(" 2", "pagedown")
        assert "25 answers" in user.screen
        await user.type(".", "pagedown")
        assert "✓ B S2 (correct)" in words(user.screen)
        assert "19 (76%)" in user.screen
        assert "Not A: S1 has a longer timeout" in user.screen

    give(scenario, SHORT, position=2)


def test_a_show_of_hands_replaces_the_votes_from_phones():
    async def scenario(user, lecture):
        assert lecture.room.vote("ann", lecture.room.number, 1) == ""
        await user.type("3 5 12", "enter")
        assert "20 answers" in words(user.screen)

    give(scenario, position=QUESTION)


def test_a_detour_crashes_the_leader_unless_another_member_is_selected():
    async def scenario(user, lecture):
        await user.type("K")
        members = lecture.shown_run.view().beat.after.members
        assert [member.name for member in members if not member.up] == ["S2"]

    give(scenario, position=QUESTION + 3)


def test_a_vote_stays_open_and_takes_counts_while_its_question_is_set_aside():
    async def scenario(user, lecture):
        question = user.screen
        await user.type("escape")
        assert "When does S2" not in user.screen
        assert "The vote is open" in user.screen
        await user.type("escape")
        assert user.screen == question
        await user.type("escape", "4 19 2", "enter")
        assert lecture.room.counts() == (4, 19, 2)

    give(scenario, position=QUESTION)


def test_counts_that_are_typed_too_early_do_not_advance():
    async def scenario(user, lecture):
        await user.type("3 19, 2", "enter")
        assert "No vote is open" in user.screen
        assert lecture.position == QUESTION - 1
        await user.type("space", "4 19 2", "enter", "space")
        assert "The vote is open" in user.screen

    give(scenario, position=QUESTION - 1)


def test_no_stray_key_reveals_an_answer_or_ends_the_lecture():
    async def scenario(user, lecture):
        revealing = ("space", "end", "?nNemrY]!Iv")
        await user.type("enter", *revealing, "KTUPsz$/", "q", "x", "q", "escape", *revealing)
        assert "[vote open]" in user.screen
        await user.type("enter")
        assert (lecture.position, lecture.is_on_script) == (QUESTION, True)
        assert lecture.room.is_open
        assert "why" not in lecture.room.screen
        assert user.app.return_value is None
        await user.type("qq")
        assert user.app.return_value == 0

    give(scenario, position=QUESTION)


@pytest.mark.parametrize(("name", "keys"), [(FULL, "f1 S P f / $"), ("election", "P /")])
def test_a_clicker_leaves_any_dialog_or_field(name, keys):
    async def scenario(user, lecture):
        question = user.screen
        for key in keys.split():
            await user.type("escape", key)
            await user.type("pagedown")
            assert user.screen == question, key

    give(scenario, name, position=QUESTION)


def test_the_tuis_keys_make_a_detour_that_the_pages_follow():
    async def scenario(user, lecture):
        await user.type("2K", *["right"] * 6)
        roles = [member.role for member in lecture.controller.session.view().members]
        assert (lecture.position, roles[1], "leader" in roles) == (2, "down", True)
        assert "Backspace returns" in user.screen
        await user.type("?")
        assert "Backspace return" in user.screen
        assert lecture.room.screen["is_detour"]
        assert lecture.room.screen["why"]["lines"]
        await user.type("backspace", "2Kz")
        assert (lecture.position, lecture.room.screen["is_detour"]) == (2, False)
        await user.type("$crash S1", "enter")
        assert lecture.position == 2
        assert lecture.room.screen["is_detour"]
        await user.type("escape", "backspace", "right")
        assert (lecture.position, lecture.is_on_script) == (3, True)

    give(scenario, FULL, position=2)


def test_the_students_see_a_detour_that_plays_by_itself():
    async def scenario(user, lecture):
        await user.type("2K", "space")
        user.app.player.tick(3600)
        user.app.redraw()
        lecture.room.draw()
        shown = json.loads(lecture.room.public_events[-1])["shown"]
        assert shown["step"] == lecture.controller.session.view().step

    give(scenario, FULL, position=2)


def test_the_tuis_stepping_keys_stop_at_a_question():
    async def scenario(user, lecture):
        await user.type("NNN")
        assert isinstance(lecture.part, QuestionPart)
        assert (lecture.position, lecture.is_on_script) == (2, True)

    give(scenario, SHORT, position=1)


def test_the_covers_and_the_help():
    async def scenario(user, lecture):
        card = user.screen
        await user.type("b")
        assert not user.screen.strip()
        await user.type("x")
        assert user.screen == card
        await user.type("Q")
        assert "restart the lecture with --host" in user.screen
        assert "--host" in lecture.room.screen["points"][0]
        await user.type("pagedown", "f1")
        assert (lecture.position, lecture.room.screen["title"]) == (0, lecture.part.title)
        assert [word for word in ("counts", "blank", "QR code") if word not in user.screen] == []

    give(scenario)
