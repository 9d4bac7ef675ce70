"""`learnetcd tui --tiny`: which code it opens, and when it warns that this is a solution."""

import os

import pytest

from learnetcd.cli import main
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_tui import main as tui
from tests.tui.test_input_bytes import assert_quits_normally, start

__all__ = ["start"]

RIGHT = b"\x1b[C"


@pytest.fixture
def titles(monkeypatch, tmp_path):
    """The titles of the runs that the command has shown."""
    titles = []
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(tui, "has_screen", lambda: True)
    monkeypatch.setattr(tui, "show_run", lambda run, **_: titles.append(run.view().title) or 0)
    return titles


def test_a_key_steps_the_tiny_edition_in_a_terminal(start):
    terminal = start("tui --tiny")
    terminal.wait_for(b"members start")
    os.write(terminal.master_fd, RIGHT)
    terminal.wait_for(b"start_election")
    assert_quits_normally(terminal)


def test_an_unfinished_lab_is_asked_about_before_its_solution_is_shown(
    titles, monkeypatch, tmp_path
):
    assert main(["lesson", "start", str(tmp_path)]) == 0
    answers = ["", "y"]
    monkeypatch.setattr("builtins.input", lambda _: answers.pop(0))
    assert (main(["tui", "--tiny"]), titles) == (0, [])
    assert (main(["tui", "--tiny"]), titles) == (0, ["The tiny edition"])
    assert main(["tui", "--tiny", "mine"]) == 0
    assert titles[-1] == "The tiny edition in mine/"

    progress = Progress.read(folder.find(tmp_path))
    for id_ in ("18.4", "18.5", "18.6", "18.7"):
        progress.for_exercise(id_).done = True
    progress.save()
    assert (main(["tui", "--tiny"]), len(titles)) == (0, 3)


@pytest.mark.parametrize(
    ("options", "problem"),
    [
        ("--tiny nowhere", "has no raft.py"),
        ("mine --tiny", "goes after --tiny"),
        ("--tiny --members 5", "--members"),
        ("--tiny --narrate", "--narrate"),
    ],
)
def test_a_wrong_command_line_is_an_error(options, problem, titles, capsys):
    assert (main(["tui", *options.split()]), titles) == (2, [])
    assert problem in capsys.readouterr().err
