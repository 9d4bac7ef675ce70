"""Records a run as an asciicast for terminal players, with one frame per beat.

    {"version": 2, "width": 120, "height": 40, "title": "cut-leader"}
    [0.0, "o", "...the whole screen..."]
    [1.5, "o", "...the rows that differ..."]

No terminal is recorded and no clock is read, so the same run always produces the same bytes. Each
frame shows the picture and the caption, long enough to read them.

Source: asciinema, asciicast v2.
"""

import json
from collections.abc import Iterator
from itertools import groupby

from rich.color import ColorSystem

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import Stop
from learnetcd_tui.canvas import Line, fill
from learnetcd_tui.painters.caption import draw_sentence
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.painters.title import draw_title
from learnetcd_tui.players.player import Player
from learnetcd_tui.theme import span_style

SIZE = (120, 40)
"""The smallest size, in columns and rows, at which everything important is visible."""

CAPTION_ROWS = 3

FIRST_S = 2.0
NEXT_S = 2.0
LANDMARK_S = 3.0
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
    """Yield each frame and its duration: the start, and the end of each beat."""
    stage = Stage(session)
    player = Player(stage, animates=False)
    session.seek(max(0, first - 1))
    yield render_screen(player.state()), FIRST_S
    stops = [stop for stop in stage.view().stops if first <= stop.step < last]
    for stop in (*stops, Stop(last, label="end")):
        session.seek(stop.step)
        yield render_screen(player.state()), LANDMARK_S if stop.label else NEXT_S


def render_screen(state: StageState) -> list[Line]:
    """The title, the picture and the caption, with one line per row."""
    width, height = SIZE
    title = draw_title(state, width, offers_help=False)
    picture_height = height - len(title) - CAPTION_ROWS
    picture = fill(draw_picture(state, width, picture_height, picture_height), picture_height)
    caption = [Line(" ").append(row) for row in draw_sentence(state.view.beat.caption, width - 2)]
    rows = fill([*title, *picture, Line(), *caption], height)
    return [Line().append(row).fit(width) for row in rows]


def to_ansi(line: Line, light: bool) -> str:
    """Render a line with ANSI escape sequences."""
    output = ""
    for style, spans in groupby(line.spans, key=lambda span: span.style):
        text = "".join(span.text for span in spans)
        colors = span_style("page", light) + span_style(style, light)
        output += colors.render(text, color_system=ColorSystem.TRUECOLOR)
    return output
