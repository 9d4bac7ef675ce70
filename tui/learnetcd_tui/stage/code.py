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
    file = f"  {PurePath(view.path).name}"
    heading = Line(" ").add(f" {view.member} " if view.member else "", "focus").add(" ")
    callers = "".join(f"{caller.rpartition(' ')[2]} › " for caller in view.callers)
    has_room = heading.width + len(callers + view.function + file) + 5 <= width
    heading.add(callers * has_room, "dim").add(view.function, "strong").add(file, "dim")
    rows = paragraph(view.summary, width, "comment")
    ran = [line for line in view.lines if line.is_decisive] or [
        line for line in view.lines if line.ran
    ]
    focus, room = 0, height - 1
    for line in view.lines:
        rows += _draw_line(line, width)
        focus = len(rows) if line in ran else focus
    hidden = max(0, len(rows) - room)
    start = 0 if focus < room else min(focus - room * 3 // 4, hidden)
    first = max(0, min(start + scroll, hidden))
    more = " ".join(["↑"] * (first > 0) + ["↓"] * (first < hidden))
    return [heading.right(more, width - 1, "key"), *rows[first : first + room]]


def scrolled(view: CodeView | None, scroll: int, key: str) -> int:
    """The scroll position after the key `up` or `down`."""
    limit = len(view.lines) if view else 0
    return max(-limit, min(limit, scroll + (SCROLL_ROWS if key == "down" else -SCROLL_ROWS)))


def _draw_line(line: CodeLine, width: int) -> list[Line]:
    """Indentation is halved, and a long line continues further in."""
    code = line.text.lstrip()
    indent = " " * min((len(line.text) - len(code)) // 2, width // 4)
    room = max(10, width - GUTTER - len(indent))
    style = "here" if line.is_decisive else "" if line.ran else "dim"
    mark = ("▶", "key") if line.is_decisive else ("┃" if line.ran else " ", "entry")
    texts = CodeWrapper(room, subsequent_indent="   ").wrap(code) or [""]
    rows = [
        Line(*mark)
        .add(f"{'' if index else line.number or '':>4} ", "dim")
        .add(indent)
        .add(text, style)
        for index, text in enumerate(texts)
    ]
    notes = [
        (f"{'✓' if holds else '✗'} {reason}", "good" if holds else "warn")
        for holds, reason in line.clauses
    ]
    if line.value:
        value = (f"← {line.value}", "key" if line.is_decisive else "entry")
        if rows[-1].width + 2 + width_of(value[0]) <= width:
            rows[-1].add("  ").add(*value)
        else:
            notes.insert(0, value)
    margin = " " * (GUTTER + 1) + indent
    for note, color in notes:
        for index, text in enumerate(wrap(note, room - 4)):
            rows.append(Line("┃", mark[1]).add(margin + "  " * bool(index)).add(text, color))
    return rows
