"""The guided walk shows the tiny edition's own code, and its captions are true of the run."""

import os

import pytest

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.cli import main
from learnetcd.tiny import member
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd_book.printed.chapter import chapter_files
from learnetcd_lessons.content import walk
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal import pages

CHAPTER = chapter_by_number(18)
KEY_LINES = ("os.fsync(file.fileno())", "up_to_date = (request.last_term")


def labeled(label):
    return next(beat for beat in walk.beats() if beat.label == label)


def decisive(beat):
    (line,) = [line for line in beat.code.lines if line.is_decisive]
    return line


def states(frame):
    """The state of the write x=1 on each member."""
    return [next((t.state for t in one.log if t.text == "x=1"), None) for one in frame.members]


def test_each_step_points_at_a_line_of_the_tiny_edition_that_ran():
    for step, beat in zip(walk.storyboard()["steps"], walk.beats(), strict=True):
        line, source = decisive(beat), FOLDER / beat.code.path.rpartition("/")[2]
        assert line.ran
        assert step["line"] in source.read_text("utf-8").split("\n")[line.number - 1]
        assert len(beat.caption.split()) <= MAX_CAPTION_WORDS, beat.caption
    modules = {beat.code.path.rpartition("/")[2] for beat in walk.beats()}
    assert modules == {"server.py", "member.py", "raft.py", "wal.py", "store.py"}


def test_the_write_reaches_one_disk_at_the_fsync_and_two_before_it_commits():
    fsync, commit = labeled("fsync"), labeled("commit")
    assert KEY_LINES[0] in decisive(fsync).text
    assert states(fsync.before) == ["memory", None, None]
    assert states(fsync.after) == ["disk", None, None]
    assert states(commit.before) == ["disk", "disk", None]
    assert states(commit.after) == ["committed", "disk", None]
    assert commit.after.clients[0].state == "waiting"
    assert labeled("crash").before.clients[0].response == "201 Created"


def test_the_stale_candidate_is_rejected_and_the_write_survives():
    stale, recovery = labeled("stale"), labeled("recovery")
    assert (stale.code.member, decisive(stale).value) == ("S2", "(1, 1) >= (1, 2) is False")
    assert [message.kind for message in stale.after.messages] == ["crossed-ballot"]
    assert [one.role for one in recovery.after.members] == ["follower", "leader", "follower"]
    assert states(recovery.after) == ["disk", "committed", "committed"]
    assert [one.snapshot_index for one in labeled("snapshot").after.members] == [5, 5, 5]


def test_the_values_agree_with_the_captions():
    def values(beat):
        return [line.value for line in beat.code.lines]

    assert decisive(labeled("recovery")).value == "1 × HardState, 2 × Entry"
    assert "5 > 0 is True" in values(labeled("snapshot"))
    # S1 executes entry 2, so the comparison for entry 3 would mislead.
    (rebuild,) = [beat for beat in walk.beats() if beat.code.function == "apply_committed"]
    assert "3 > 3 is False" not in values(rebuild)


def test_the_walk_is_repeatable_and_leaves_nothing_changed():
    expected, open_files = walk.beats(), len(os.listdir("/dev/fd"))
    assert walk.beats.__wrapped__() == expected
    assert len(os.listdir("/dev/fd")) <= open_files
    assert member.SNAPSHOT_COUNT == 1000


@pytest.mark.parametrize("line", KEY_LINES)
def test_every_format_shows_the_key_lines(line, capsys):
    assert main(["lesson", "film", "walk"]) == 0
    assert line in capsys.readouterr().out
    assert main(["lesson", "18", "--text", "--section", "line by line"]) == 0
    assert line in capsys.readouterr().out
    assert line in chapter_files(18)[f"{CHAPTER.slug}.typ"]
    assert line in Lesson(18).walk().page


def test_the_terminal_lesson_warns_of_the_solution_before_it_offers_the_walk():
    shown = pages.guide(CHAPTER, None).pages
    (position,) = [n for n, page in enumerate(shown) if page.command == walk.COMMAND]
    assert "solution" in shown[position].text
