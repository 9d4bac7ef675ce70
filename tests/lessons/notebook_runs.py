"""Runs a chapter's stored notebook in this process, from top to bottom."""

import json
import linecache
from contextlib import chdir
from dataclasses import dataclass, field
from unittest.mock import patch

from matplotlib import pyplot

from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter import layout
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal.cell_runner import SHOW_PICTURE, run, run_cell
from learnetcd_lessons.terminal.output import code_cells
from tests.support.paths import ROOT


@dataclass
class NotebookRun:
    names: dict = field(default_factory=dict)
    """The variables after the experiment, before an exercise can reuse one."""
    outputs: dict = field(default_factory=dict)
    """The output of each cell that is written in the chapter's text."""
    displayed_count: int = 0


@patch.object(Lesson, "starts_kubernetes", False)
def run_notebook(chapter, lessons_dir):
    result = NotebookRun()
    names = {}
    written = {cell.code.strip("\n"): cell for cell in code_cells(chapter)}
    pyplot.switch_backend("svg")
    with chdir(folder.chapter_dir(lessons_dir, chapter)):
        for number, code in enumerate(stored_code(chapter)):
            if code.startswith("lesson.terminal("):  # `test_real_members.py` runs these
                continue
            if cell := written.get(code):
                result.outputs[cell] = run_written_cell(cell, names)
                result.names = dict(names)
                value = result.outputs[cell].value
            else:
                value = run_generated_cell(code, f"<cell {chapter.number}.{number}>", names)
            if value is not None:
                result.displayed_count += 1
    for cell in code_cells(chapter):
        if cell not in result.outputs:  # it is in the appendix
            result.outputs[cell] = run_cell(cell, names)
    return result


def stored_code(chapter):
    text = (ROOT / "notebooks" / layout.file_name(chapter)).read_text(encoding="utf-8")
    cells = json.loads(text)["cells"]
    return ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]


def run_written_cell(cell, names):
    """Return the output that would be stored, and also create the widgets that it leaves out."""
    output = run_cell(cell, names)
    if last_line := SHOW_PICTURE.search(cell.code):
        run(last_line[0], names)
    return output


def run_generated_cell(code, file_name, names):
    """Return what the cell displays. The checks find a stub's source under its file name."""
    linecache.cache[file_name] = (len(code), None, code.splitlines(keepends=True), file_name)
    if code.splitlines()[-1].startswith("lesson."):
        return run(code, names).value
    exec(compile(code, file_name, "exec"), names)
    return None
