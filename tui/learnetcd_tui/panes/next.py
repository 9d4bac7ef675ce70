"""The possible next steps. Enter takes the one under the cursor, initially the earliest.

Left out: faults, which have their own keys.
"""

from __future__ import annotations

import re

from learnetcd_tui.canvas import Line, Target, fit, milliseconds, width_of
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
    seen = picture.choices[first : first + height]
    whens = ["now" if choice.in_ms == 0 else milliseconds(choice.in_ms) for choice in seen]
    rooms = [width - 3 - len(when) - 2 for when in whens]
    texts = squeezed([choice.text.replace("->", "→") for choice in seen], rooms)
    lines = []
    for place, (text, room, when) in enumerate(zip(texts, rooms, whens, strict=True), start=first):
        is_here = place == cursor
        target = Target("choice", index=place)
        line = Line(" ▸ " if is_here else "   ", "key", target)
        line.add(fit(text, room), "here" if is_here else "", target)
        lines.append(line.add(f" {when}", "dim", target))
    return lines


LEAST_MISSED = (r" \([\d.]+\)", r"^deliver ", r": (cut|down)$")
"""What to drop when a line doesn't fit: the message number, the verb, and the reason."""


def squeezed(texts: list[str], rooms: list[int]) -> list[str]:
    """Shorten all the texts in the same way, so that they remain comparable."""
    for words in LEAST_MISSED:
        if all(width_of(text) <= room for text, room in zip(texts, rooms, strict=True)):
            break
        texts = [re.sub(words, "", text) for text in texts]
    return texts
