"""`learnetcd lesson check --watch`: check again when a file is saved."""

import os
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.cli import exercises
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.terminal import file_watch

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
        before = file_watch.file_signature(path)
        saved.write_text("another")
        assert file_watch.wait(path, before) == "saved"


def test_the_failing_run_that_a_check_writes_is_no_save(tmp_path: Path):
    before = file_watch.file_signature(tmp_path / "6_vote.py")
    (tmp_path / "6_vote.recording").write_text("a run")
    assert file_watch.file_signature(tmp_path / "6_vote.py") == before


def test_wait_returns_a_typed_line_and_quits_at_eof(tmp_path: Path, stdin_writer):
    stdin_writer.write("H\n")
    assert file_watch.wait(tmp_path / "x.txt", (0, 0)) == "h"
    stdin_writer.close()
    assert file_watch.wait(tmp_path / "x.txt", (0, 0)) == "q"


def test_watch_mode_waits_for_a_key_before_the_next_exercise(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    main(["lesson", "start", str(tmp_path)])
    monkeypatch.chdir(tmp_path)
    main(["lesson", "skip", "3.1"])
    capsys.readouterr()
    path = folder.path_of(tmp_path, "3.2")
    seen = []

    def wait(watched: Path, before) -> str:
        seen.append((watched.name, capsys.readouterr().out))
        if len(seen) == 1:
            path.write_text(path.read_text() + SOLVED)
        return ["saved", "saved", "h", "", "q"][len(seen) - 1]

    monkeypatch.setattr(file_watch, "wait", wait)
    assert main(["lesson", "check", "3.2", "--watch"]) == 0
    names = [name for name, _ in seen]
    assert names == [*["2_split_vote.txt"] * 4, "quiz.txt"]
    assert "Not yet: Cause a split vote" in seen[0][1]
    assert "Done: Cause a split vote" in seen[1][1]
    assert "[Enter] next" in seen[2][1]
    assert "Hint 1 of 3" in seen[3][1]
    assert "[3.quiz]" in seen[4][1]


def test_a_save_during_a_check_is_checked_too(tmp_path, monkeypatch, capsys):
    folder.start(tmp_path, only=[chapter_by_number(3)])
    monkeypatch.chdir(tmp_path)
    path = folder.path_of(tmp_path, "3.2")
    stub = path.read_text()
    verdicts = []

    def grade_and_save(*args):
        verdicts.append(grade(*args))
        if len(verdicts) == 1:
            path.write_text(stub + SOLVED)
        return verdicts[-1]

    polls = iter([False, False, True])  # after the second, the learner quits
    monkeypatch.setattr(exercises, "grade", grade_and_save)
    monkeypatch.setattr(file_watch, "wait_for_input", lambda _: next(polls))
    with open(os.devnull) as no_keys:
        monkeypatch.setattr("sys.stdin", no_keys)
        assert main(["lesson", "check", "3.2", "--watch"]) == 0
    assert [verdict.passed for verdict in verdicts] == [False, True]
