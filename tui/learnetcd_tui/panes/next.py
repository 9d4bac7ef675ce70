"""The possible next steps. Enter takes the one under the cursor, initially the earliest.

Left out: faults, which have their own keys.
"""

from __future__ import annotations

import re

from learnetcd_tui.canvas import Line, Target, fit, format_ms, width_of
from learnetcd_tui.picture import Picture


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw one line per choice, keeping the cursor visible."""
    if not picture.choices:
        return [
            Line(" nothing: no timer is running and", "dim"),
            Line(" no message is in flight", "dim"),
        ]
    cursor = min(picture.cursor, len(picture.choices) - 1)
    first = max(0, min(cursor - height // 2, len(picture.choices) - height))
    visible = picture.choices[first : first + height]
    delays = [_format_delay(choice.in_ms) for choice in visible]
    widths = [width - 3 - len(delay) - 2 for delay in delays]
    texts = shorten_all([choice.text.replace("->", "→") for choice in visible], widths)
    lines = []
    rows = zip(texts, widths, delays, strict=True)
    for index, (text, room, delay) in enumerate(rows, start=first):
        target = Target("choice", index=index)
        pointer = " ▸ " if index == cursor else "   "
        style = "here" if index == cursor else ""
        line = Line(pointer, "key", target).add(fit(text, room), style, target)
        lines.append(line.add(f" {delay}", "dim", target))
    return lines


def _format_delay(ms: int) -> str:
    return "now" if ms == 0 else format_ms(ms)


DROPPABLE_PATTERNS = (r" \([\d.]+\)", r"^deliver ", r": (cut|down)$")
"""What to drop when a line doesn't fit: the message number, the verb, and the reason."""


def shorten_all(texts: list[str], widths: list[int]) -> list[str]:
    """Shorten all the texts in the same way, so that they remain comparable."""
    for pattern in DROPPABLE_PATTERNS:
        if all(width_of(text) <= room for text, room in zip(texts, widths, strict=True)):
            break
        texts = [re.sub(pattern, "", text) for text in texts]
    return texts
