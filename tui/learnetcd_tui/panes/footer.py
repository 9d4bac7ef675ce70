"""The footer: as many of the most useful keys as fit, or the open prompt.

A notice that is too long for the status line also ends here.
"""

from __future__ import annotations

from learnetcd.controller.keys import KEYS
from learnetcd_tui.canvas import Line, Target, fit
from learnetcd_tui.line_editor import CURSOR
from learnetcd_tui.panes.status import notice_rows
from learnetcd_tui.picture import Picture


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the line, always including the last key, which opens the key help."""
    if picture.prompt is not None:
        return [prompt_line(*picture.prompt, width)]
    rows = notice_rows(picture, width)
    if len(rows) > 1:
        return [Line(f" {rows[-1]}", "key")]
    useful = [key for key in KEYS if key.short]
    help_key = useful.pop()
    room = width - len(f"{help_key.label} {help_key.short} ")
    line = Line(" ")
    for key in useful:
        if line.width + len(f"{key.label} {key.short}  ") > room:
            break
        target = Target("key", name=key.action)
        line.add(key.label, "key", target).add(f" {key.short}  ", "", target)
    target = Target("key", name=help_key.action)
    return [line.add(help_key.label, "key", target).add(f" {help_key.short}", "", target)]


def prompt_line(label: str, typed: str, hint: str, width: int) -> Line:
    """Draw an open prompt, such as `C → 1|23▏   cut into groups: ...`."""
    before, _, after = typed.partition(CURSOR)
    line = Line(f" {label} → ", "key").add(before, "strong").add(CURSOR, "focus")
    line.add(after, "strong")
    return line.add("   ").add(fit(hint, width - line.width - 1), "dim")
