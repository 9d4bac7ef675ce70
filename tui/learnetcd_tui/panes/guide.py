"""The guide: the current page of a lesson, displayed next to the cluster."""

from __future__ import annotations

import re
from dataclasses import replace

from learnetcd.transcript_format import COMMAND
from learnetcd_tui.canvas import Line, fill, paragraph, split_to_width, visible_lines, wrap
from learnetcd_tui.guide import Page
from learnetcd_tui.picture import Picture

ITEM = re.compile(r"- |\d+\. |  [A-Z]  ")
"""Matches the start of a list item or an answer option."""

COMMAND_WORD = re.compile(r"""(?:'[^']*'|"[^"]*"|\S)+\s*""")
"""Matches a word of a command and its trailing spaces; quoted spaces are part of the word."""

CODE_WORD = re.compile(r"[^\s,]*,?\s*")
"""The same for code and output, which may also break after a comma, since JSON has no spaces."""

MIN_TEXT_LINES = 2
"""The minimum lines of text above a verdict; a verdict that leaves fewer gets the whole pane."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the text, the verdict on the reader's last action, and the page-turning keys.

    The verdict is always shown in full below the text, which scrolls in the remaining space.
    """
    guide = picture.guide
    if guide is None:
        return []
    page = guide.page
    verdict_text = guide.verdict
    if picture.stage is None:
        page = replace(page, text=adapt_keys_for_inspect(page.text))
        verdict_text = adapt_keys_for_inspect(verdict_text)
    text = text_lines(page, width)
    verdict = verdict_lines(verdict_text, width)
    keys = " PgDn next page   PgUp previous"
    if guide.page.check_answer:
        keys += "   a answer"
    foot = Line(keys, "key").right(f"{guide.position + 1} of {len(guide.pages)} ", width, "dim")
    skip = picture.scroll.get("guide", 0)
    body_height = height - 1
    room_above_verdict = body_height - len(verdict) - 1
    if not verdict:
        body = visible_lines(text, skip, body_height)
    elif room_above_verdict < MIN_TEXT_LINES:
        body = visible_lines(verdict, skip, body_height)
    else:
        body = [*visible_lines(text, skip, room_above_verdict), Line("─" * width, "rule"), *verdict]
    return [*fill(body, body_height), foot]


def adapt_keys_for_inspect(text: str) -> str:
    """Name Inspect's key for stepping, because the arrow keys only move the selection there."""
    return text.replace("Press → to", "Press n to")


def page_down_distance(picture: Picture, width: int, height: int) -> int:
    """Return how many lines to scroll for the next screenful, or 0 if the end is visible."""
    assert picture.guide is not None
    text = text_lines(picture.guide.page, width)
    verdict = verdict_lines(picture.guide.verdict, width)
    room = height - 1
    if verdict:
        room -= len(verdict) + 1
    below = len(text) - picture.scroll.get("guide", 0) - room
    return max(0, min(below, room - 1))


def text_lines(page: Page, width: int) -> list[Line]:
    """The title and the text of a page."""
    lines = paragraph(page.title, width, "strong")
    for text in page.text.split("\n\n"):
        lines += [Line(), *paragraph_lines(text, width - 2)]
    return lines


def verdict_lines(verdict_text: str, width: int) -> list[Line]:
    """Draw the verdict on the reader's last action."""
    return [line for text in verdict_text.split("\n") for line in paragraph(text, width, "good")]


def paragraph_lines(text: str, room: int) -> list[Line]:
    """Wrap a paragraph, preserving the structure of code and lists."""
    rows = text.split("\n")
    if all(row.startswith("    ") or not row for row in rows):
        return [code_line(line) for row in rows for line in code_lines(row[4:], room)]
    if any(map(ITEM.match, rows)):
        return [line for item in split_items(rows) for line in item_lines(item, room)]
    return [Line(f" {row}") for row in wrap(" ".join(rows), room)]


def code_line(text: str) -> Line:
    """A line of code, in which the name of a terminal stands out."""
    match = COMMAND.match(text)
    if match is None or not match[1]:
        return Line(f" {text}", "comment")
    terminal, command = match.group(1, 2)
    return Line(f" {terminal}$ ", "key").add(command, "comment")


def code_lines(row: str, room: int) -> list[str]:
    """Wrap a line of code or terminal output with a hanging indent.

    Commands are continued with a backslash, so that they can still be copied.
    """
    code = row.lstrip()
    if COMMAND.match(row):
        word_pattern = COMMAND_WORD
        continuation = " \\"
    else:
        word_pattern = CODE_WORD
        continuation = ""
    words = word_pattern.findall(code) or [""]
    longest = max(len(word.rstrip()) for word in words)
    # Keep the indentation, as far as it leaves room for the longest word.
    margin = " " * min(len(row) - len(code), room // 2, max(0, room - longest))
    lines = [margin]
    for word in words:
        has_words = bool(lines[-1].strip(" $"))  # more than the margin and the prompt
        if has_words and len(lines[-1] + word.rstrip() + continuation) > room:
            lines[-1] = lines[-1].rstrip() + continuation
            lines.append(f"{margin}  ")
        lines[-1] += word
    return [piece for line in lines for piece in split_to_width(line.rstrip(), room)]


def split_items(rows: list[str]) -> list[str]:
    """Split a list into items, joining continuation rows to the preceding item."""
    items: list[str] = []
    for row in rows:
        if items and not ITEM.match(row):
            items[-1] += f" {row.strip()}"
        else:
            items.append(row)
    return items


def item_lines(item: str, room: int) -> list[Line]:
    """Wrap a list item with a hanging indent."""
    first, *others = wrap(item, room - 2)
    return [Line(f" {first}"), *(Line(f"   {line}") for line in others)]
