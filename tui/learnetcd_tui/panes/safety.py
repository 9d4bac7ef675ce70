"""The invariants: first the violated ones, labeled VIOLATED, and then those that hold."""

from __future__ import annotations

from learnetcd.figures.cluster_map import unchecked_reason
from learnetcd.session.views import InvariantView
from learnetcd_tui.canvas import Line, Target, fit, paragraph, visible_lines, wrap
from learnetcd_tui.picture import Picture


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw each violation with its details and step, and the other invariants' descriptions."""
    if not picture.invariants:
        return paragraph(unchecked_reason(picture.view), width, "dim")
    broken = [invariant for invariant in picture.invariants if invariant.violation]
    lines: list[Line] = []
    for invariant in broken:
        target = Target("step", index=invariant.violated_at)
        lines.append(Line(fit(f" VIOLATED {invariant.title}", width), "bad", target))
        lines += [Line(f"   {row}", "wall", target) for row in wrap(invariant.violation, width - 4)]
        lines.append(
            Line(f"   at step {invariant.violated_at}   {invariant.citation}", "dim", target)
        )
    if not broken:
        lines.append(Line(f" All {len(picture.invariants)} have held after every step.", "good"))
    longest = max((len(invariant.title) for invariant in picture.invariants), default=0)
    for invariant in picture.invariants:
        if not invariant.violation:
            lines += draw_invariant(invariant, longest, width)
    return visible_lines(lines, picture.scroll.get("safety", 0), height)


def draw_invariant(invariant: InvariantView, longest: int, width: int) -> list[Line]:
    """Draw an invariant's name and description, side by side if they fit."""
    is_side_by_side = width >= 64
    margin = longest + 5 if is_side_by_side else 3
    rows = wrap(invariant.sentence, width - margin - 1)
    head = Line(" ✓ ", "good").add(invariant.title)
    if not is_side_by_side:
        return [head, *(Line(" " * margin + row, "dim") for row in rows)]
    lines = [head.pad_to(margin).add(rows[0], "dim")]
    return lines + [Line(" " * margin + row, "dim") for row in rows[1:]]
