"""Open a chapter at one of its sections: `learnetcd lesson 4 --section 'odd size'`."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.session.session import Session
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.search.entries import plain, split_sections
from learnetcd_lessons.terminal.pages import guide, played
from learnetcd_tui.guide import Guide

OTHER_SCENE = "(This page has no scene. The picture shows another part of the chapter.)"


def headings(chapter: Chapter) -> list[str]:
    """Return the chapter's own heading and those of its sections, without markup."""
    return [plain(heading) for heading, _ in split_sections(chapter.text("lesson.md"))]


def find_heading(chapter: Chapter, typed: str) -> str:
    """Return the heading that is, or else the first one that contains, what the user typed."""
    known = headings(chapter)
    matches = [heading for heading in known if typed.casefold() in heading.casefold()]
    if not matches:
        raise UserError(
            f"Chapter {chapter.number} has no section {typed!r}. "
            f"Its sections are: {'; '.join(known[1:])}."
        )
    return min(matches, key=lambda heading: heading.casefold() != typed.casefold())


def section_text(chapter_text: str, heading: str) -> str:
    """Cut one section out of a chapter that has been rendered as text."""
    sections = {plain(name): body for name, body in reversed(split_sections(chapter_text))}
    return f"## {heading}{sections[heading].rstrip()}"


def open_section(chapter: Chapter, heading: str, lessons_dir: Path | None) -> tuple[Session, Guide]:
    """Return a chapter's pages, open at a heading, and the cluster that belongs next to them."""
    pages, known = guide(chapter, lessons_dir).pages, headings(chapter)
    titles = [plain(page.title) for page in pages]
    # A section that consists only of exercises has no page with its title.
    earlier = known[: known.index(heading) + 1] if heading else []
    position = next((titles.index(name) for name in reversed(earlier) if name in titles), 0)
    openers = [page.open_session for page in pages[: position + 1] if page.open_session]
    if position and not (pages[position].open_session or pages[position].command):
        page = replace(pages[position], text=f"{OTHER_SCENE}\n\n{pages[position].text}")
        pages = (*pages[:position], page, *pages[position + 1 :])
    if position and openers:
        return openers[-1](), Guide(pages, position)
    return played(chapter.scene(chapter.referenced_scenes()[0])), Guide(pages, position)
