"""The `{editor}` of a chapter, in which the reader edits the tiny edition's Raft and runs it again.

    {"raft": "open"}                             the reader's text, ours, and the suggested edits
    {"raft": "save", "text": "..."}              keep the reader's text
    {"raft": "run", "text": "...", "round": 0}   run one round of the lab's tests on it

`learnetcd/widgets/stage/raft_editor.js` sends these requests, from the site and from a notebook.
"""

from __future__ import annotations

import io
from contextlib import redirect_stdout
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from learnetcd.errors import UserError
from learnetcd.raft_lab.film import record, verdict
from learnetcd.raft_lab.guard import Program
from learnetcd.raft_lab.runner import first_failure
from learnetcd.raft_lab.stages import STAGES
from learnetcd.source_lookup import find_module_file
from learnetcd.widgets.stage_script import build_film_script
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.editor import EDITS
from learnetcd_lessons.grading import folder

CHAPTER = 18
FILE = "edited_raft.py"
ORIGINAL = find_module_file("learnetcd.tiny.raft").read_text("utf-8")
TESTS = [test for tests in STAGES.values() for test in tests]
ROUNDS = [[replace(test, seeds=min(test.seeds, 2)) for test in TESTS], *STAGES.values()]
"""Each takes a few seconds. The first, with two seeds of every test, catches most edits."""
HARMLESS = (
    f"All {len(TESTS)} tests pass: no run that they try breaks this code. "
    "That is good evidence that it is correct, but not a proof."
)


def handle_request(lessons_dir: Path | None, request: dict[str, Any]) -> dict[str, object]:
    """The reply to one request. Without a lessons folder, the text is kept in the current one."""
    chapter = chapter_by_number(CHAPTER)
    path = (folder.chapter_dir(lessons_dir, chapter) if lessons_dir else Path()) / FILE
    if request["raft"] == "run":
        return run(request["text"], request["round"])
    if request["raft"] == "save":
        folder.write(path, request["text"])
        return {"is_saved": True}
    text = path.read_text("utf-8", "replace") if path.is_file() else ORIGINAL
    return {"text": text, "original": ORIGINAL, "edits": [edit._asdict() for edit in EDITS]}


def run(text: str, number: int) -> dict[str, object]:
    """Run a round of the tests. The outcome is `broken`, `passed`, or `running` if more follow."""
    with TemporaryDirectory() as name, redirect_stdout(io.StringIO()):
        path = Path(name, FILE)
        folder.write(path, text)
        try:
            program = Program.load(path, limits_loops=True)
        except UserError as error:
            return {"outcome": "broken", "message": f"The code does not load. {error}"}
        if failure := first_failure(program, ROUNDS[number]):
            ours = {line.strip() for line in ORIGINAL.split("\n")}
            edited = [line.strip() for line in text.split("\n") if line.strip() not in ours]
            film = record(program, failure, suspects=edited)
            script = build_film_script("The shortest failing run that the tests found", film.beats)
            mistake = film.advice.partition("\n")[0]  # the last beat also quotes the rule
            message = f"{verdict(failure)}\n{mistake}".strip()
            return {"outcome": "broken", "message": message, "script": script}
    if number + 1 == len(ROUNDS):
        return {"outcome": "passed", "message": HARMLESS}
    progress = f"{[*STAGES][number]} ({number + 1} of {len(STAGES)})"
    return {"outcome": "running", "message": f"No failure yet. Trying random runs of {progress}…"}
