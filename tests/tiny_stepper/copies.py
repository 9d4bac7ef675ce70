"""Edited copies of the tiny edition, and what a user does with a run."""

import re
import shutil
from pathlib import Path

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.sentence import Noun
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


def is_about(beat: Beat, topic: str, *nouns: str, by: str = "") -> bool:
    """Whether a beat has a topic, names some things such as `x=1`, and is a member's."""
    named = {part.text for part in beat.sentence if isinstance(part, Noun)}
    is_own = not by or by in map(beat.after.name, beat.focus)
    return beat.topic == topic and named.issuperset(nouns) and is_own


def is_worded(caption: str, template: str) -> bool:
    """Whether a caption has a sentence from `wording`, whatever is filled in."""
    return bool(re.search(".+".join(map(re.escape, re.split(r"{.*?}", template))), caption))


def phrase_of(template: str) -> str:
    """The longest fixed words of a sentence from `wording`, which a terminal draws in one piece."""
    return max(re.split(r"{.*?}|[.,:]", template), key=len).strip()


def play_until(run: Run, topic: str, *nouns: str, by: str = "") -> Beat:
    """Press Next until a beat `is_about` something."""
    for _ in range(100):
        beat = run.next().beat
        if is_about(beat, topic, *nouns, by=by):
            return beat
    seen = [f"{beat.topic}: {beat.caption}" for beat in run.beats()]
    raise AssertionError(f"no beat is about {topic} {nouns} {by}: {seen}")


def decisive_line(run: Run) -> str:
    code = run.code(run.view().beat)
    return " ".join(line.text.strip() for line in code.lines if line.is_decisive)
