"""The stores, at the end of the log rows: what the entries on their left have led to.

Logs ── 2 ────── 3 ───────┬ Stores ──────────
S1 ★    x=2 ✓    y=1 ✓    │ x=2 y=1
S2      x=2               │ x=1 no y (behind)
S3      x=2 ✓             │ memory erased
"""

from collections.abc import Mapping

from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.stores import StoreRow, Stores
from learnetcd_tui.canvas import Line, fit
from learnetcd_tui.painters.grid import clip_text

RULE = "│ "
"""An arrow would be misread after `entry 4 was x=7`."""
PREFIX = "store: "
"""Begins each row where there is no heading."""
MARGINS = len(RULE) + len(" (differs)")
MIN_WIDTH = 20
READABLE_KEY_WIDTH = 12
BRIEF_WIDTH = len(RULE) + len("current")
"""Room for the state of each store, without its keys."""
NOTE_STYLES = {"current": "dim", "behind": "warn", "differs": "cut", "erased": "cut"}


def possible_widths(stores: Stores, width: int) -> tuple[int, ...]:
    """The widths to try in a row, best first. Short keys leave them unchanged during a run."""
    first_key = min(READABLE_KEY_WIDTH, stores.fit(width).get(0, 0))
    least = max(MIN_WIDTH, MARGINS + first_key)
    return max(least, width // 4), least, BRIEF_WIDTH


def wanted_width(stores: Stores, limit: int) -> int:
    """The columns that the stores can use, up to a limit."""
    widths = stores.fit(limit - MARGINS).values()
    return max(MIN_WIDTH, MARGINS + sum(widths) + len(widths) - 1)


def draw_stores(frame: Frame, width: int, prefix: str = "") -> list[Line]:
    """A heading, and a line for each member."""
    stores = frame.stores
    if stores is None:
        return [Line() for _ in range(1 + len(frame.members))]
    room = width - len(prefix)
    if room < MIN_WIDTH:
        heading = "Stores"
        rows = {row.member: _draw_state(row) for row in stores.rows}
    else:
        widths = stores.fit(room - MARGINS)
        heading = clip_text(stores.headings[len(widths)], room - len(RULE))
        rows = {row.member: _draw_row(row, widths, stores) for row in stores.rows}
    lines = [Line("┬", "frame").add(f" {heading} ", "strong")]
    for member in frame.members:
        lines.append(Line(RULE, "frame").add(prefix, "dim").append(rows.get(member.id, Line())))
    return lines


def _draw_state(row: StoreRow) -> Line:
    word = row.notes[-1] if row.notes else row.state
    return Line("down" if row.state == "erased" else word, NOTE_STYLES[row.state])


def _draw_row(row: StoreRow, widths: Mapping[int, int], stores: Stores) -> Line:
    line = Line()
    if row.cells:
        for position, width in widths.items():
            text = clip_text(row.cells[position], width, stores.cells_at(position))
            line.add(fit(text, width + 1), "warn" if row.stale[position] else "")
    notes = (f"({note})" if note == row.state else note for note in row.notes)
    return line.add(" ".join(notes), NOTE_STYLES[row.state])
