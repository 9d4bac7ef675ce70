"""The first line: the scene or the kind of members, the time, and whether all invariants hold."""

from __future__ import annotations

from itertools import product

from learnetcd.controller.view_state import ClusterMode
from learnetcd_tui.canvas import Line, Target, format_ms
from learnetcd_tui.picture import Picture

REDUNDANT_TITLE_WORDS = ("live", "attached")
"""Title words that are omitted because the "real members" badge already conveys them."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the line; a narrow terminal omits details, but never the safety verdict."""
    view = picture.view
    clock = Line("  ").add(f"t = {format_ms(view.now_ms)}", "strong")
    heading = Line(" learnetcd", "title")
    if picture.cluster_mode is not ClusterMode.SIMULATED:
        is_real = picture.cluster_mode is ClusterMode.REAL
        heading.add("  ").add(picture.cluster_mode.value, "focus" if is_real else "warn")
    verdict = safety_summary(picture, width - heading.width - clock.width)
    scene = " ".join(word for word in view.scene.split() if word not in REDUNDANT_TITLE_WORDS)
    parts = [
        (scene, "strong"),
        (view.profile, ""),
        ("" if view.is_part else f"seed {view.seed}", "dim"),
        (f"branch {view.branch}", "dim"),
        (describe_student_code(picture), "warn"),
    ]
    for text, style in parts:
        if text and heading.width + len(text) + 2 + clock.width + verdict.width <= width:
            heading.add("  ").add(text, style)
    return [heading.append(clock).pad_to(width - verdict.width).append(verdict)]


def safety_summary(picture: Picture, room: int) -> Line:
    """Draw the disabled rules, and either the count of invariants that hold or the violations."""
    view = picture.view
    off, broken = view.broken_rules, view.violated_titles
    rules = (f"off: {', '.join(off)}", f"off: {len(off)} rule{'s'[: len(off) - 1]}", "")
    verdicts: tuple[str, ...] = (f"safe {view.safe}/{view.invariants}",)
    if not view.is_checked:
        verdicts = ("not checked",)
    if broken:
        others = len(broken) - 1
        more = (f" and {others} more", f" +{others}") if others else ("",)
        verdicts = tuple(f" VIOLATED: {broken[-1]}{text} " for text in more)
    line = Line()
    for text, verdict in product(rules if off else ("",), verdicts):
        line = Line("  ").add(text, "warn", Target("key", name="rules")).add("  " if text else "")
        style = "bad" if broken else "good" if view.is_checked else "dim"
        line.add(verdict, style, Target("tab", name="safety")).add(" ")
        if line.width <= room:
            break
    return line


def describe_student_code(picture: Picture) -> str:
    """The user's own code, and the members that run it: `yours: grant_vote in S1 S2 S3`."""
    members = [member for member in picture.view.members if member.own_parts]
    parts = " ".join(dict.fromkeys(part for member in members for part in member.own_parts))
    return f"yours: {parts} in {' '.join(member.name for member in members)}" if members else ""
