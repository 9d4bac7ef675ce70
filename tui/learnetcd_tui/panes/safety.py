"""The invariants: first the violated ones, labeled VIOLATED, and then those that hold."""

from __future__ import annotations

from learnetcd.session.views import InvariantView
from learnetcd_tui.canvas import Line, Target, fit, scrolled, wrap
from learnetcd_tui.picture import Picture

NOT_JUDGED = (
    "Invariants cannot be checked here, because that requires the complete state of every member."
)


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw each violation with its details and step, and the other invariants' descriptions."""
    if picture.view.is_part:
        return [Line(f" {row}", "dim") for row in wrap(NOT_JUDGED, width - 2)]
    broken = [one for one in picture.invariants if one.violation]
    lines: list[Line] = []
    for one in broken:
        target = Target("step", index=one.violated_at)
        lines.append(Line(fit(f" VIOLATED {one.title}", width), "bad", target))
        lines += [Line(f"   {row}", "wall", target) for row in wrap(one.violation, width - 4)]
        lines.append(Line(f"   at step {one.violated_at}   {one.citation}", "dim", target))
    if not broken:
        lines.append(Line(f" All {len(picture.invariants)} have held after every step.", "good"))
    longest = max((len(one.title) for one in picture.invariants), default=0)
    for one in picture.invariants:
        if not one.violation:
            lines += draw_held(one, longest, width)
    return scrolled(lines, picture.scroll.get("safety", 0), height)


def draw_held(one: InvariantView, longest: int, width: int) -> list[Line]:
    """Draw an invariant's name and description, side by side if they fit."""
    margin = longest + 5 if width >= 64 else 3
    rows = wrap(one.sentence, width - margin - 1)
    head = Line(" ✓ ", "good").add(one.title)
    if width < 64:
        return [head, *(Line(" " * margin + row, "dim") for row in rows)]
    lines = [head.to(margin).add(rows[0], "dim")]
    return lines + [Line(" " * margin + row, "dim") for row in rows[1:]]
