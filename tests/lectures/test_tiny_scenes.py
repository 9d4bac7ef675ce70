"""A lecture on a scene of the tiny edition: its steps, its detours, and a student's copy."""

import pytest

from learnetcd.errors import UserError
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import AnswerPart, FilmPart
from learnetcd_lectures.rehearsal import rehearse
from tests.lectures.helpers import (
    FULL,
    lecture_app,
    published_script,
    rehearsed_lecture,
    start_presentation,
)
from tests.tiny_stepper.copies import copy_with
from tests.tiny_stepper.test_scenes import OTHER_VOTER, RESETS_ALWAYS
from tests.tui.terminal_user import use

LEADER_AT = 7
"""The position in `election` at which S2 has begun to lead."""


def rehearse_lines(*lines, copy=None):
    return rehearse(parse("mine", "\n".join(["title: Mine", *lines])), copy=copy)


def at_the_leader():
    lecture = start_presentation("election")
    lecture.go_to(LEADER_AT)
    return lecture


def shown(lecture):
    return lecture.shown_run.view().beat


def test_election_needs_no_session_and_an_old_copy_of_it_keeps_its_own():
    new, old = rehearsed_lecture("election"), rehearsed_lecture(FULL)
    assert (len(new.runs), len(old.runs)) == (0, 1)
    answers = [
        [one.right for one in each.parts if isinstance(one, AnswerPart)] for each in (new, old)
    ]
    assert answers[0] == answers[1]


def test_play_races_the_timers_and_a_click_acts_at_the_time_shown():
    lecture = at_the_leader()
    presenter = Presenter(lecture)
    presenter.execute(PageCommand("crash", "member 2"))
    presenter.act("play")
    while presenter.playback.race_step is None:
        assert presenter.playback.is_playing
        presenter.execute(PageCommand("played", words=str(lecture.step)))
    script = published_script(lecture)
    assert script["race_speed"] == 1
    shown_ms = script["beats"][-1]["race"]["times_ms"][0] + 300
    presenter.execute(PageCommand("crash", "member 1", shown_ms=shown_ms))
    frame = shown(lecture).after
    assert (frame.now_ms, [member.term for member in frame.members]) == (shown_ms, [1, 1, 1])
    presenter.act("return")
    assert (lecture.position, lecture.is_on_script) == (LEADER_AT, True)
    assert shown(lecture).caption == lecture.part.caption


def test_what_only_the_full_edition_has_changes_nothing():
    lecture = at_the_leader()
    Presenter(lecture).execute(PageCommand("new_cluster", words="5 members"))
    assert lecture.is_on_script
    assert lecture.room.screen["is_tiny"]
    assert "full edition" in lecture.room.screen["notice"]


def test_the_terminal_and_the_pages_share_one_detour():
    lecture = at_the_leader()

    async def scenario(user):
        await user.type("K")
        assert "Backspace returns" in user.screen
        assert published_script(lecture)["beats"][-1]["kind"] == "crash"
        user.app.execute(PageCommand("undo"))
        assert lecture.is_on_script
        user.app.execute(PageCommand("crash", "member 2"))
        while not any(
            member.role == "leader" and member.up for member in user.app.state.frame.members
        ):
            await user.type("right")
        assert user.app.state.view.beat.caption == shown(lecture).caption
        await user.type("backspace", "right")
        assert (lecture.position, lecture.is_on_script) == (LEADER_AT + 1, True)
        assert lecture.part.caption in user.screen

    use(lecture_app(lecture), scenario, (100, 30))


def test_a_lecture_can_reword_a_caption_but_not_pass_the_last():
    *_, step = rehearse_lines("scenario: refused-timer", "show: next", '" Mine.', "why: So.").parts
    assert (step.beats[-1].caption, step.beats[-1].why) == ("Mine.", "So.")
    *_, step = rehearse_lines("scenario: refused-timer", "show: next").parts
    assert step.caption != "Mine."
    with pytest.raises(UserError, match=r"line \d+: .* last caption"):
        rehearse_lines("scenario: refused-timer", *["show: next"] * 9)
    with pytest.raises(UserError, match="refused-timer"):
        rehearse_lines("scenario: refused-timr")


def test_a_scene_runs_a_students_lines(tmp_path):
    copy = copy_with(tmp_path, "raft.py", OTHER_VOTER)
    parts = rehearse_lines("scenario: first-leader", "show: next", "show: next", copy=copy).parts
    assert all(isinstance(part, FilmPart) and copy.name in part.title for part in parts)
    assert any("all([up_to_date" in line.text for line in parts[-1].beats[-1].code.lines)
    with pytest.raises(UserError, match="Omit --tiny"):
        rehearse_lines("scene: split", copy=copy)


def test_a_copy_of_which_a_caption_is_untrue_is_rejected(tmp_path):
    copy = copy_with(tmp_path, "raft.py", RESETS_ALWAYS)
    with pytest.raises(UserError, match="--scenario refused-timer"):
        rehearse_lines("scenario: refused-timer", copy=copy)
