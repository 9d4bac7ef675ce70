"""What a chapter's `{terminal}` blocks printed on real members, for a notebook that is only viewed.

In a block, `…` stands for text that differs between runs. A reader learns more from one real run,
so `make picture` records each such block in the chapter's `outputs/terminals.json`. It also records
the cells that run Kubernetes, for the readers who have not installed it.
"""

import json
from contextlib import closing
from pathlib import Path

from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.content.endings import has_kubernetes
from learnetcd_lessons.content.lesson import Cell, TerminalPart
from learnetcd_lessons.content.transcripts import terminal_blocks, typed_lines
from learnetcd_lessons.terminal.cell_runner import run

FILE = "outputs/terminals.json"
KUBERNETES_FILE = "outputs/kubernetes.json"
RECORDED = "(Recorded with our code, not yours.)"
WILDCARD = "…"
NOTES = ("(Starting ", "(Repeating ", "(The earlier members ")
"""How the lines begin in which a session reports its own preparations."""


def recorded_output(chapter: Chapter, block: TerminalPart) -> str:
    """Return a block's recorded run, or its own text if it has none with the same commands."""
    runs = json.loads(chapter.text(FILE)) if chapter.has_file(FILE) else {}
    return "\n".join(runs.get(typed_lines(block), [block.text]))


def record_blocks(chapter: Chapter) -> None:
    """Run the blocks that have a wildcard, and store what they print."""
    from learnetcd_lessons.jupyter.real_members.sessions import Sessions  # it needs Unix

    blocks = terminal_blocks(chapter)
    runs = {}
    with closing(Sessions(blocks)) as sessions:
        for number, block in enumerate(blocks, 1):
            if WILDCARD in block.text and block in chapter.body():
                printed = "\n".join(sessions.run_block(number, typed_lines(block)))
                lines = sessions.with_documented_ids(printed).splitlines()  # later blocks use them
                runs[typed_lines(block)] = [line for line in lines if not line.startswith(NOTES)]
    _store(runs, Path(str(chapter.directory), FILE))


def recorded_kubernetes(chapter: Chapter, commands: str) -> list[str]:
    """Return what the cell with these commands printed, or nothing if there is no such cell."""
    runs = json.loads(chapter.text(KUBERNETES_FILE)) if chapter.has_file(KUBERNETES_FILE) else {}
    return next((lines for code, lines in runs.items() if f'"""{commands}"""' in code), [])


def record_kubernetes(chapter: Chapter, cells: list[Cell]) -> None:
    """Run the cells that need Kubernetes, if it is installed, and store what they print."""
    from learnetcd_lessons.jupyter.cells import Lesson  # it imports this module

    runs = {}
    for cell in cells:
        if "lesson.kubernetes(" in cell.code and has_kubernetes():
            output = run(cell.code, {"lesson": Lesson(chapter.number)})
            _whose_methods, *runs[cell.code] = output.printed.splitlines()
    owner = chapter_by_number(chapter.number)  # a page's `lesson` is its owner's
    _store(runs, Path(str(owner.directory), KUBERNETES_FILE))


def _store(runs: dict[str, list[str]], path: Path) -> None:
    if runs:
        path.parent.mkdir(exist_ok=True)
        path.write_text(json.dumps(runs, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
