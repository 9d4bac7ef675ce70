"""Records a run as an asciicast for terminal players, with one frame per message.

    {"version": 2, "width": 120, "height": 40, "title": "cut-leader"}
    [0.0, "o", "...the whole screen..."]
    [1.5, "o", "...the rows that differ..."]

No terminal is recorded and no clock is read, so the same run always produces the same bytes. The
panes draw their lines as usual, and each frame is shown long enough to see what changed, or longer
if the run passed a landmark.

Source: asciinema, asciicast v2.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from itertools import groupby

from rich.color import ColorSystem

from learnetcd.controller.controller import Controller
from learnetcd.errors import UserError
from learnetcd.session.session import Session
from learnetcd_tui.canvas import Line
from learnetcd_tui.contents import CONTENTS
from learnetcd_tui.layout import lay_out
from learnetcd_tui.pane import Pane
from learnetcd_tui.panes.members import preferred_heights
from learnetcd_tui.picture import Picture
from learnetcd_tui.theme import style_of

SIZE = (120, 40)
"""The smallest size, in columns and rows, at which everything important is visible."""

FIRST_S = 2.0
NEXT_S = 0.8
LANDMARK_S = 2.0
"""How long a frame is shown: the first frame, an ordinary one, and one that passes a landmark."""

MAX_STEPS = 1000
"""The maximum length of a screencast; anything longer is too long to watch."""


def record_screencast(session: Session, first: int, last: int, *, light: bool = False) -> str:
    """Record steps `first` through `last` of a session, leaving it at `last`."""
    steps = last - first + 1
    if steps > MAX_STEPS:
        raise UserError(f"A screencast of {steps} steps is too long; choose at most {MAX_STEPS}.")
    title = session.view().scene or "A run"
    width, height = SIZE
    header = {"version": 2, "width": width, "height": height, "title": f"learnetcd: {title}"}
    lines = [json.dumps(header)]
    previous: list[str] = [""] * height
    at_s = 0.0
    for rows, duration_s in frames(session, first, last):
        current = [to_ansi(row, light) for row in rows]
        lines.append(json.dumps([round(at_s, 3), "o", redraw_sequence(previous, current)]))
        previous = current
        at_s += duration_s
    lines.append(json.dumps([round(at_s, 3), "o", RESTORE_CURSOR]))
    return "\n".join(lines) + "\n"


CLEAR = "\x1b[?25l\x1b[2J"
RESTORE_CURSOR = "\x1b[0m\x1b[?25h"
"""The cursor is hidden during playback and restored at the end."""


def redraw_sequence(previous: list[str], current: list[str]) -> str:
    """Return the terminal output that redraws the changed rows."""
    output = "" if any(previous) else CLEAR
    for y, (old, row) in enumerate(zip(previous, current, strict=True), start=1):
        if old != row:
            output += f"\x1b[{y};1H{row}"  # moves the cursor to the start of row y
    return output


def frames(session: Session, first: int, last: int) -> Iterator[tuple[list[Line], float]]:
    """Yield each frame and its duration."""
    session.seek(max(0, first - 1))
    controller = Controller(session)
    yield render_screen(controller), FIRST_S
    while (step := session.view().step) < last:
        controller.do("step")
        if session.view().step <= step:
            return
        if session.view().step > last:
            session.seek(last)
        narrations = session.narration(step + 1, session.view().step)
        duration_s = LANDMARK_S if any(narration.landmark for narration in narrations) else NEXT_S
        yield render_screen(controller), duration_s


def render_screen(controller: Controller) -> list[Line]:
    """Lay out all panes as the application would, and return one line per row."""
    width, height = SIZE
    picture = replace(Picture.of(controller.view_state()), focus="story")
    layout = lay_out(width, height, preferred_heights(len(picture.view.members)), recent=())
    layout = layout.for_api(picture.view.api)
    rows = [Line() for _ in range(height)]
    for name, rect in sorted(layout.rects.items(), key=lambda item: item[1].x):
        pane = Pane(CONTENTS[name], CONTENTS)
        pane.rect = rect
        for y, line in enumerate(pane.draw_lines(picture, layout)):
            rows[rect.y + y].pad_to(rect.x).append(line)
    return [row.fit(width) for row in rows]


def to_ansi(line: Line, light: bool) -> str:
    """Render a line with ANSI escape sequences."""
    output = ""
    for style, spans in groupby(line.spans, key=lambda span: span.style):
        text = "".join(span.text for span in spans)
        output += style_of(style, light).render(text, color_system=ColorSystem.TRUECOLOR)
    return output
