"""The lessons as `learnetcd tui` offers them: each opens beside the cluster of the screen.

The screen can't import the lessons, since those are written on top of it. So the command line gives
it the name of `lessons`.
"""

from __future__ import annotations

from functools import partial

from learnetcd.session.session import Session
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.terminal.pages import guide, played
from learnetcd_tui.guide import Guide, Lesson


def lessons() -> tuple[Lesson, ...]:
    """All chapters."""
    return tuple(
        Lesson(str(chapter.number), chapter.title, chapter.summary, partial(opened, chapter))
        for chapter in chapters()
    )


def opened(chapter: Chapter) -> tuple[Session, Guide]:
    """The first cluster of a chapter and its pages; answers go to the learner's folder, if any."""
    return played(chapter.scene(chapter.scenes_played()[0])), guide(chapter, folder.around())
