"""The first line: the scene or the kind of members, the time, and whether all invariants hold."""

from __future__ import annotations

from itertools import product

from learnetcd.controller.view_state import ClusterMode
from learnetcd.session.views import ClusterView
from learnetcd.text import count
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
        style = "focus" if picture.cluster_mode is ClusterMode.REAL else "warn"
        heading.add("  ").add(picture.cluster_mode.value, style)
    verdict = safety_summary(picture, width - heading.width - clock.width)
    scene = " ".join(word for word in view.scene.split() if word not in REDUNDANT_TITLE_WORDS)
    seed = "" if view.is_part else f"seed {view.seed}"
    parts = [
        *((fault, "warn") for fault in view.faulty_disks),
        (scene, "strong"),
        (view.profile, ""),
        (seed, "dim"),
        (f"branch {view.branch}", "dim"),
        (describe_student_code(picture), "warn"),
    ]
    for text, style in parts:
        room = width - heading.width - clock.width - verdict.width
        if text and len(f"  {text}") <= room:
            heading.add("  ").add(text, style)
    return [heading.append(clock).pad_to(width - verdict.width).append(verdict)]


def safety_summary(picture: Picture, room: int) -> Line:
    """Draw the disabled rules, and either the count of invariants that hold or the violations."""
    view = picture.view
    style = "good" if view.is_checked else "dim"
    if view.violated_titles:
        style = "bad"
    line = Line()
    # Use the first wording that fits, or else the last.
    for rules, verdict in product(_rule_wordings(view), _verdict_wordings(view)):
        line = Line("  ")
        if rules:
            line.add(rules, "warn", Target("key", name="rules")).add("  ")
        line.add(verdict, style, Target("tab", name="safety")).add(" ")
        if line.width <= room:
            break
    return line


def _rule_wordings(view: ClusterView) -> list[str]:
    """The ways to mention the disabled rules, the most detailed first."""
    rules = view.broken_rules
    if not rules:
        return [""]
    return [f"off: {', '.join(rules)}", f"off: {count(len(rules), 'rule')}", ""]


def _verdict_wordings(view: ClusterView) -> list[str]:
    """The ways to state the safety verdict, the most detailed first."""
    if view.violated_titles:
        *others, latest = view.violated_titles
        verdict = f" VIOLATED: {latest} "
        if not others:
            return [verdict]
        return [f"{verdict}and {len(others)} more ", f"{verdict}+{len(others)} "]
    if not view.is_checked:
        return ["not checked"]
    return [f"safe {view.safe}/{view.invariants}"]


def describe_student_code(picture: Picture) -> str:
    """The user's own code, and the members that run it: `yours: grant_vote in S1 S2 S3`."""
    members = [member for member in picture.view.members if member.own_parts]
    if not members:
        return ""
    parts = " ".join(dict.fromkeys(part for member in members for part in member.own_parts))
    return f"yours: {parts} in {' '.join(member.name for member in members)}"
