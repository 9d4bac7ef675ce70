"""Edited copies of the tiny edition, and what a user does with a run."""

import shutil
from pathlib import Path

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.view_model.run import Run
from tests.checks.raft_lab.designs import edit


def copy_with(parent: Path, file: str, change: str | dict[str, str]) -> Path:
    """Copy the folder, and either replace one file's text or edit it."""
    folder = shutil.copytree(FOLDER, parent / "mine", ignore=shutil.ignore_patterns("__pycache__"))
    if isinstance(change, dict):
        change = edit((folder / file).read_text("utf-8"), change)
    (folder / file).write_text(change, "utf-8")
    return folder


def counted_ids(expression: str) -> dict[str, str]:
    """The edit of member.py that makes a request's ID from `self.count`."""
    count = 'self.count = getattr(self, "count", 0) + 1'
    old = 'request_id = f"{self.random.getrandbits(64):016x}"'
    return {old: f"{count}; request_id = {expression}"}


def act(run: Run, text: str, answer: str = "") -> None:
    (action, *_) = [action for action in run.actions() if action.text == text]
    action.perform(answer or action.default)


def play_until(run: Run, words: str) -> None:
    """Press Next until a caption has these words."""
    for _ in range(100):
        if words in run.next().beat.caption:
            return
    raise AssertionError(f"no caption says {words!r}: {[beat.caption for beat in run.beats()]}")


def decisive_line(run: Run) -> str:
    code = run.code(run.view().beat)
    return " ".join(line.text.strip() for line in code.lines if line.is_decisive)
