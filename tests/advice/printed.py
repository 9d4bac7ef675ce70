"""The commands that the course prints in its prose, so that no test has a copy of them."""

import re

from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.unnumbered import PAGES

BLOCK = re.compile(r"^```bash\n(.*?)^```", re.M | re.S)
LISTING = re.compile(r"(?:^    .*\n)+", re.M)
SPAN = re.compile(r"(?<!`)`([^`]+)`(?!`)")


def text_of(page: int | str) -> str:
    """A chapter's text, or that of an unnumbered page."""
    return PAGES[page].text() if page in PAGES else chapter_by_number(int(page)).text("lesson.md")


def section(page: int | str, heading: str) -> str:
    """The text from a heading to the next one."""
    (text,) = re.findall(rf"^#+ {re.escape(heading)}\n(.*?)(?=^##|\Z)", text_of(page), re.M | re.S)
    return text


def blocks(page: int | str, heading: str) -> list[str]:
    """A section's shell blocks. Unpack them all, so that a test fails if it leaves one out."""
    return BLOCK.findall(section(page, heading))


def listings(page: int | str, heading: str) -> list[str]:
    """A section's indented blocks, which is how a fold shows commands."""
    return LISTING.findall(section(page, heading))


def span(page: int | str, heading: str, start: str) -> str:
    """The one piece of inline code in a section that is, or else begins with, some text."""
    spans = {" ".join(text.split()) for text in SPAN.findall(section(page, heading))}
    (found,) = spans & {start} or {text for text in spans if text.startswith(start)}
    return found
