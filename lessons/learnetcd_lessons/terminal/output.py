"""The output of a chapter's code cells, for the editions that do not run them.

    outputs(chapter)[cell]      Output(printed="1 members stop at ...", value=Figure(...))

An experiment takes seconds and its plot needs matplotlib, so a chapter stores its outputs in the
folder `outputs/`. `make stored` writes it, and a test compares it with a new run. If the folder is
missing, or was written for other code, the cells run in this process instead.
"""

import gzip
import hashlib
import json
import re
import sys
from dataclasses import replace
from functools import cache
from pathlib import Path

from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.content.lesson import Cell, Suggestion
from learnetcd_lessons.content.unnumbered import folders_with_cells
from learnetcd_lessons.terminal.cell_runner import Output, run_cells
from learnetcd_lessons.terminal.recorded_blocks import RECORDED, record_blocks, record_kubernetes

FOLDER = "outputs"
INDEX = "cells.json"
WHOSE_METHODS = re.compile(
    r"^(?:Your etcd has none of your|\(On our etcd|\S+ +ours, until you solve).*\n?", re.M
)
RUNS_PROGRAM = re.compile(r"\((lesson\.)?my_etcd\b|\bjepsen\(")
RECORDED_UNSOLVED = "(Recorded with the exercise's first version, not your solution.)"


@cache
def outputs(chapter: Chapter) -> dict[Cell, Output]:
    """The output of each cell, except those that would need a package that is not installed."""
    by_cell = stored_outputs(chapter) or run_chapter(chapter)
    return {cell: labeled(cell, output) for cell, output in by_cell.items()}


def labeled(cell: Cell, output: Output) -> Output:
    """Say so if the output depends on the reader's code, because it would pass for a verdict."""
    output = replace(output, printed=WHOSE_METHODS.sub("", output.printed))
    if not output.text or output.printed.startswith(RECORDED):
        return output
    if cell.runs_solution:
        return replace(output, printed=f"{RECORDED_UNSOLVED}\n{output.printed}")
    if cell.runs_my_etcd or RUNS_PROGRAM.search(cell.code):
        return replace(output, printed=f"{RECORDED}\n{output.printed}")
    return output


def run_chapter(chapter: Chapter) -> dict[Cell, Output]:
    """Run a chapter's cells. As in its notebook, they can use `lesson`."""
    cells = code_cells(chapter)
    if not any(cell.runs_my_etcd for cell in cells):
        return run_cells(cells)
    from learnetcd_lessons.jupyter.cells import Lesson  # it imports this module

    lesson = Lesson(chapter.number)
    lesson.starts_kubernetes = False
    return run_cells(cells, lesson=lesson)


def code_cells(chapter: Chapter) -> list[Cell]:
    """The cells of a chapter and of its section in the appendix."""
    cells = []
    for part in (*chapter.body(), *chapter.appendix()):
        if isinstance(part, Cell):
            cells.append(part)
        elif isinstance(part, Suggestion):
            cells.append(part.cell)
    return cells


def answer_with_output(chapter: Chapter, suggestion: Suggestion) -> str:
    """What a suggestion's cell prints, followed by its answer, in Markdown."""
    output = outputs(chapter).get(suggestion.cell)
    if output is None or not output.text:
        return suggestion.answer
    return f"```text\n{output.text}\n```\n\n{suggestion.answer}"


def stored_outputs(chapter: Chapter) -> dict[Cell, Output]:
    """The stored outputs; none if the cells have changed since they were stored."""
    if not chapter.has_file(f"{FOLDER}/{INDEX}"):
        return {}
    cells = code_cells(chapter)
    index = json.loads(chapter.text(f"{FOLDER}/{INDEX}"))
    if index["code"] != digest(cells):
        return {}
    by_cell = {}
    for cell, stored in zip(cells, index["outputs"], strict=True):
        figure = None
        if "picture" in stored:
            figure = Figure(chapter.text(f"{FOLDER}/{stored['picture']}"), stored["description"])
        script = ""
        if "script" in stored:
            packed = (chapter.directory / FOLDER / stored["script"]).read_bytes()
            script = gzip.decompress(packed).decode()
        by_cell[cell] = Output("\n".join(stored["printed"]), figure, script)
    return by_cell


def store_outputs(chapter: Chapter, by_cell: dict[Cell, Output]) -> None:
    """Replace the stored outputs of a chapter's cells."""
    cells = code_cells(chapter)
    if not cells:
        return
    assert by_cell.keys() == set(cells), "storing outputs needs the extra `lab`"
    folder = Path(str(chapter.directory), FOLDER)
    folder.mkdir(exist_ok=True)
    for picture in folder.glob("[0-9]*"):
        picture.unlink()
    stored = [
        store_output(by_cell[cell], folder / f"{number}.svg")
        for number, cell in enumerate(cells, 1)
    ]
    index = json.dumps({"code": digest(cells), "outputs": stored}, indent=1, ensure_ascii=False)
    (folder / INDEX).write_text(index + "\n", encoding="utf-8")


def store_output(output: Output, picture: Path) -> dict[str, object]:
    """Write an output's picture if it has one, and return its entry in the index."""
    if not (isinstance(output.value, Figure) and output.value.svg):
        return {"printed": output.text.splitlines()}
    picture.write_text(output.value.svg, encoding="utf-8")
    entry: dict[str, object] = {
        "printed": output.printed.splitlines(),
        "picture": picture.name,
        "description": output.value.text,
    }
    if output.script:
        script = picture.with_suffix(".json.gz")
        script.write_bytes(gzip.compress(output.script.encode(), mtime=0))
        entry["script"] = script.name
    return entry


def digest(cells: list[Cell]) -> str:
    """A fingerprint of the cells' code."""
    return hashlib.sha256("\n".join(cell.code for cell in cells).encode()).hexdigest()[:16]


def main(numbers: list[str]) -> None:
    """Store the outputs of the chapters with these numbers, or of all chapters."""
    selected = [chapter_by_number(int(number)).number for number in numbers]
    for chapter in folders_with_cells():  # a chapter's number includes the pages that it owns
        if chapter.number in selected or not selected:
            record_kubernetes(chapter, code_cells(chapter))
            store_outputs(chapter, run_chapter(chapter))
            record_blocks(chapter)


if __name__ == "__main__":
    main(sys.argv[1:])
