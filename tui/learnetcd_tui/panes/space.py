"""The space-time diagram: time runs downward, with a column per member and an arrow per message.

     ms   S1   S2   S3
      0    │    C    │    S2: C t1; sends RequestVote to S1, S3
     10    F◀───╎    │    S2→S1 RequestVote t1 last entry 0@0; S1: F t1
     22    │───▶L    │    S1→S2 vote t1 yes; S2: L t1; sends append to S1, S3

The diagram follows the run, with the latest step at the bottom. `x` exports it as SVG.
"""

from __future__ import annotations

from learnetcd_tui.canvas import Line, last_lines, paragraph
from learnetcd_tui.picture import Picture

NO_MESSAGES = (
    "No messages yet. Each one will appear here as an arrow from its sender to its receiver."
)


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the column headings and as many recent rows as fit."""
    rows = picture.space_time()
    if not rows:
        return paragraph(NO_MESSAGES, width, "dim")
    head, *rows = rows
    count = max(1, len(rows) - picture.scroll.get("space", 0))
    return [
        Line(head, "title"),
        *last_lines(count, lambda index: [Line(rows[index], "")], height - 1),
    ]
