"""Progress is shown on a terminal, erased at the end, and kept out of files."""

import io
import re
import sys

from learnetcd.util.progress import ERASE, show_elapsed, with_progress
from tests.support.waiting import wait_until


class Terminal(io.StringIO):
    def isatty(self):
        return True

    def lines(self):
        return [line.removesuffix(ERASE) for line in self.getvalue().split("\r")[1:]]


def test_items_are_counted(monkeypatch):
    monkeypatch.setattr(sys, "stderr", terminal := Terminal())
    assert list(with_progress("Linting", "ab")) == ["a", "b"]
    assert terminal.lines() == ["Linting: 0 of 2", "Linting: 1 of 2", "Linting: 2 of 2", ""]


def test_work_that_cannot_be_counted_shows_its_time(monkeypatch):
    monkeypatch.setattr(sys, "stderr", terminal := Terminal())
    with show_elapsed(lambda: "Building"):
        wait_until(terminal.lines)
    assert re.fullmatch(r"Building: [1-9]\d* s", terminal.lines()[0])
    assert terminal.lines()[-1] == ""


def test_nothing_is_written_to_a_file(capsys):
    with show_elapsed("Building"):
        assert list(with_progress("Linting", iter("ab"), 2)) == ["a", "b"]
    assert capsys.readouterr().err == ""
