"""The code pane: the function that mattered, the lines that ran, and the values that decided it.

┃ 246   can_vote = self.voted_for in ("", candidate)  ← True      a line that ran
▶ 250   up_to_date = ...  ← (1, 1) >= (2, 2) is False             the line that decided
  253     self.save(HardState(self.term, voted_for=candidate))    a line that did not run
"""

from __future__ import annotations

import re
from pathlib import PurePath
from textwrap import TextWrapper

from learnetcd.code_view import CodeLine, CodeView
from learnetcd_tui.canvas import Line, paragraph, width_of, wrap

GUTTER = 6
SCROLL_ROWS = 4


class CodeWrapper(TextWrapper):
    """Breaks a line at spaces, and after an opening parenthesis."""

    wordsep_re = re.compile(r"(\s+|(?<=\()(?!\)))")


def draw_code(view: CodeView | None, width: int, height: int, scroll: int = 0) -> list[Line]:
    """The heading, and the rows around the decisive line, or `scroll` rows further down."""
    if view is None or not view.lines:
        reason = view.summary if view else "This step has no code to show."
        return paragraph(reason, width, "dim")
    heading = _draw_heading(view, width)
    rows = paragraph(view.summary, width, "comment")
    decisive = [line for line in view.lines if line.is_decisive]
    important = decisive or [line for line in view.lines if line.ran]
    focus = 0
    room = height - 1
    for line in view.lines:
        rows += _draw_line(line, width)
        if line in important:
            focus = len(rows)
    hidden = max(0, len(rows) - room)
    start = 0
    if focus >= room:  # put the last important line three quarters of the way down
        start = min(focus - room * 3 // 4, hidden)
    first = max(0, min(start + scroll, hidden))
    arrows = []
    if first > 0:
        arrows.append("↑")
    if first < hidden:
        arrows.append("↓")
    return [heading.right(" ".join(arrows), width - 1, "key"), *rows[first : first + room]]


def scrolled(view: CodeView | None, scroll: int, key: str) -> int:
    """The scroll position after the key `up` or `down`."""
    limit = len(view.lines) if view else 0
    step = SCROLL_ROWS if key == "down" else -SCROLL_ROWS
    return max(-limit, min(limit, scroll + step))


def _draw_heading(view: CodeView, width: int) -> Line:
    """The member, the callers if there is room for them, the function and its file."""
    heading = Line(" ")
    if view.member:
        heading.add(f" {view.member} ", "focus")
    heading.add(" ")
    file = f"  {PurePath(view.path).name}"
    callers = "".join(f"{caller.rpartition(' ')[2]} › " for caller in view.callers)
    if heading.width + len(callers + view.function + file) + 5 <= width:
        heading.add(callers, "dim")
    return heading.add(view.function, "strong").add(file, "dim")


def _draw_line(line: CodeLine, width: int) -> list[Line]:
    """Draw a line of code, wrapped and with half its indentation, and then its value and notes."""
    code = line.text.lstrip()
    indent = " " * min((len(line.text) - len(code)) // 2, width // 4)
    room = max(10, width - GUTTER - len(indent))
    mark, style = _mark_and_style(line)
    accent = "key" if line.is_decisive else "entry"
    rows = []
    number = line.number or ""
    for text in CodeWrapper(room, subsequent_indent="   ").wrap(code) or [""]:
        rows.append(Line(mark, accent).add(f"{number:>4} ", "dim").add(indent).add(text, style))
        number = ""  # only the first row has one

    notes = []
    if line.value:
        value = f"← {line.value}"
        if rows[-1].width + 2 + width_of(value) <= width:
            rows[-1].add("  ").add(value, accent)
        else:
            notes.append((value, accent))
    for holds, reason in line.clauses:
        if holds:
            notes.append((f"✓ {reason}", "good"))
        else:
            notes.append((f"✗ {reason}", "warn"))
    margin = " " * (GUTTER + 1) + indent
    for note, color in notes:
        for index, text in enumerate(wrap(note, room - 4)):
            hanging_indent = "  " if index else ""
            rows.append(Line("┃", accent).add(margin + hanging_indent).add(text, color))
    return rows


def _mark_and_style(line: CodeLine) -> tuple[str, str]:
    if line.is_decisive:
        return "▶", "here"
    if line.ran:
        return "┃", ""
    return " ", "dim"
