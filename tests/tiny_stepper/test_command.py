"""`learnetcd tui --tiny`: which code it opens, and when it warns that this is a solution."""

import os

import pytest

from learnetcd.cli import main
from learnetcd.view_model import wording
from learnetcd_tui import main as tui
from tests.tiny_stepper.copies import copy_with, phrase_of
from tests.tiny_stepper.test_replay import save
from tests.tui.test_input_bytes import assert_quits_normally, start

__all__ = ["start"]

RIGHT = b"\x1b[C"
OPENING = phrase_of(wording.OPENING).encode()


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
    terminal.wait_for(OPENING)
    os.write(terminal.master_fd, RIGHT + b"??")
    terminal.wait_for(b"start_election")
    assert_quits_normally(terminal)


def test_saving_a_file_replays_the_run_in_a_terminal(start, tmp_path):
    folder = copy_with(tmp_path, "raft.py", {})
    terminal = start(f"tui --tiny {folder}")
    terminal.wait_for(OPENING)
    os.write(terminal.master_fd, RIGHT + b"??")
    terminal.wait_for(b"start_election")
    # No scenario fails with this edit. One that did would take the screen, and race with F.
    save(folder, "raft.py", {"self.term + 1": "self.term + 2"})
    terminal.wait_for(b"first differs at 1.00 s")
    os.write(terminal.master_fd, b"F")
    terminal.wait_for(b"With the previous code")
    assert_quits_normally(terminal)


def test_saving_a_fix_plays_a_failed_scenario_again_in_a_terminal(start, tmp_path):
    folder = copy_with(tmp_path, "wal.py", {"file.flush()": "file.flush"})
    terminal = start(f"tui --tiny {folder} --scenario vote")
    terminal.wait_for(b"fails here")
    save(folder, "wal.py", {"file.flush": "file.flush()"})
    terminal.wait_for(b" passes.")
    assert_quits_normally(terminal)


def test_a_students_copies_open_anywhere_in_the_lesson_folder(titles, monkeypatch, tmp_path):
    assert main(["lesson", "start", str(tmp_path)]) == 0
    monkeypatch.chdir(tmp_path / "03_leader_election")
    assert (main(["tui", "--tiny"]), titles) == (0, ["The tiny edition"])
    for name in ("mine", "my_etcd"):
        assert main(["tui", "--tiny", name]) == 0
        assert titles[-1] == f"The tiny edition in {name}/"


@pytest.mark.parametrize(
    ("options", "problem"),
    [
        ("--tiny nowhere", "has no raft.py"),
        ("mine --tiny", "goes after --tiny"),
        ("--tiny --members 9", "1 to 7"),
        ("--tiny --profile paper", "--profile"),
        ("--tiny --scenario torn", "torn-write"),
        ("--scenario vote --full", "cannot be combined with --full"),
        ("--snapshot-count 3 --scene one-write", "a new simulated cluster"),
    ],
)
def test_a_wrong_command_line_is_an_error(options, problem, titles, capsys):
    assert (main(["tui", *options.split()]), titles) == (2, [])
    assert problem in capsys.readouterr().err
