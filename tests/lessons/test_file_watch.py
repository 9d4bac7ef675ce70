"""`learnetcd lesson check --watch`: check again when a file is saved."""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.grading import folder
from learnetcd_lessons.terminal import file_watch
from tests.support.waiting import wait_until

SOLVED = "\ntime out S1\ntime out S2\ntime out S3\n"


@pytest.fixture
def stdin_writer(monkeypatch: pytest.MonkeyPatch):
    """Standard input is a pipe, into which this writes."""
    reading, writing = os.pipe()
    with open(reading) as stdin, open(writing, "w", buffering=1) as keys:
        monkeypatch.setattr("sys.stdin", stdin)
        yield keys


def test_a_saved_file_is_noticed_and_so_is_a_recording_beside_it(tmp_path: Path, stdin_writer):
    path = tmp_path / "2_split_vote.txt"
    path.write_text("one")
    for saved in (path, path.with_suffix(".recording")):
        with ThreadPoolExecutor() as threads:
            waiting = threads.submit(file_watch.wait, path)
            # The first saves may come before it has looked at the files.
            wait_until(lambda s=saved, w=waiting: s.write_text("another") and w.done())
        assert waiting.result() == "saved"


def test_wait_returns_a_typed_line_and_quits_at_eof(tmp_path: Path, stdin_writer):
    stdin_writer.write("H\n")
    assert file_watch.wait(tmp_path / "x.txt") == "h"
    stdin_writer.close()
    assert file_watch.wait(tmp_path / "x.txt") == "q"


def test_watch_mode_waits_for_a_key_before_the_next_exercise(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    main(["lesson", "start", str(tmp_path)])
    monkeypatch.chdir(tmp_path)
    main(["lesson", "skip", "3.1"])
    capsys.readouterr()
    path = folder.path_of(tmp_path, "3.2")
    seen = []

    def wait(watched: Path) -> str:
        seen.append((watched.name, capsys.readouterr().out))
        if len(seen) == 1:
            path.write_text(path.read_text() + SOLVED)
        return ["saved", "saved", "h", "", "q"][len(seen) - 1]

    monkeypatch.setattr(file_watch, "wait", wait)
    assert main(["lesson", "check", "3.2", "--watch"]) == 0
    names = [name for name, _ in seen]
    assert names == [*["2_split_vote.txt"] * 4, "4_two_leaders.txt"]
    assert "Not yet: Cause a split vote [3.2]" in seen[0][1]
    assert "Done: Cause a split vote [3.2]" in seen[1][1]
    assert "[Enter] next" in seen[2][1]
    assert "Hint 1 of 3" in seen[3][1]
    assert "Not yet: Elect two leaders in one term [3.4]" in seen[4][1]
