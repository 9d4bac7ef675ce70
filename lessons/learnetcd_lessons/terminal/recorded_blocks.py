"""What a chapter's `{terminal}` blocks printed on real members, for a notebook that is only viewed.

In a block, `…` stands for text that differs between runs. A reader learns more from one real run,
so `make picture` records each such block in the chapter's `outputs/terminals.json`.
"""

from __future__ import annotations

import json
from contextlib import closing
from pathlib import Path

from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.lesson import TerminalPart
from learnetcd_lessons.content.transcripts import terminal_blocks, typed_lines

FILE = "outputs/terminals.json"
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
    if runs:
        path = Path(str(chapter.directory), FILE)
        path.parent.mkdir(exist_ok=True)
        path.write_text(json.dumps(runs, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
