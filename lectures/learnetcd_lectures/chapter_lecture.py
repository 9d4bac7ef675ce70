"""Turn a chapter into a ten-minute lecture, with its rules, figures, quizzes and scenes in order.

    learnetcd class 3                       present it
    learnetcd class 3 --new votes.txt       write it to a file for editing

The package `draft` divides the chapter into blocks, and omits those that do not fit in the time.
"""

from __future__ import annotations

from itertools import islice

from learnetcd_lectures.draft.blocks import CARD_S, extract_blocks, statement_blocks
from learnetcd_lectures.draft.excerpts import plain_text
from learnetcd_lectures.draft.selection import select_blocks
from learnetcd_lessons.content.chapter import Chapter

MINUTES = 10
MAX_STATEMENT_SCENES = 2


def generate_lecture_text(chapter: Chapter) -> str:
    """Return the text of the lecture file."""
    lines = [f"title: {chapter.title}", f"minutes: {MINUTES}", "api: v3"]
    lines += ["", f"card: {chapter.title}", f"- {plain_text(chapter.summary)}"]
    key_scenes = {statement.scene for statement in chapter.statements}
    seconds = MINUTES * 60 - CARD_S  # for the summary; the clock starts after the title card
    blocks = list(extract_blocks(chapter))
    if not any(block.scene for block in blocks):  # a lab, whose text is mostly tasks
        blocks += islice(statement_blocks(chapter), MAX_STATEMENT_SCENES)
    for block in select_blocks(blocks, key_scenes, seconds):
        lines += block.lines
    lines += ["", "card: Summary"]
    lines += [f"- {plain_text(statement.text)}" for statement in chapter.statements]
    return "\n".join(lines) + "\n"
