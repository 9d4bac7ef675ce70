"""The parts of a chapter as the Markdown of a page in the TUI, which may be narrow."""

import re
import textwrap

from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.messages import part_text

PARAGRAPH = re.compile(r"(?=[^\n])(?:^```.*?^```$|(?!\n\n).)+", re.M | re.S)
"""Matches a paragraph. Empty lines within fenced code do not end it."""
INDENTED = re.compile(r"^    .*(?:\n+    .*)*", re.M)


def prose_markdown(text: str) -> str:
    """Remove our own markup, fence the tables, and spell out the addresses of links."""
    text = lesson.strip_markup_roles(lesson.outside_notebook(text))
    text = lesson.without_page_links(text)
    text = lesson.LINK.sub(lambda match: match[1] or f"{match[2]} ({match[3]})", text)
    return lesson.TABLE.sub(_fence_table, text)


def _fence_table(match: re.Match[str]) -> str:
    """The page lays it out for its width, as plain text."""
    table = lesson.EMPHASIS.sub(lambda marked: marked[1] or marked[3], match[0])
    return f"```table\n{table.replace('`', '')}\n```"


def paragraphs(text: str) -> list[str]:
    """Split prose into paragraphs and headings."""
    return PARAGRAPH.findall(prose_markdown(text).strip("\n"))


def part_markdown(chapter: Chapter, part: lesson.Part, progress: Progress | None) -> str:
    """Render a part as for `--text`, but with fences around its indented code."""
    text = part_text(chapter, part, progress)
    if isinstance(part, lesson.Cell | lesson.Suggestion | lesson.Source):
        code, heading, output = text.partition("Output:\n\n")
        return _fence_all(code, "python") + heading + _fence_all(output, "text")
    return _fence_all(text, "text")


def _fence_all(text: str, language: str) -> str:
    def fence(match: re.Match[str]) -> str:
        code = textwrap.dedent(match[0])
        if language == "python" and code[0] + code[-1] == "()":  # a note in place of the code
            return code
        return f"```{language}\n{code}\n```"

    return INDENTED.sub(fence, text)
