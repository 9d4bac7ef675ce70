"""The sections about the run as a whole: its settings, its branches and the watched value."""

from __future__ import annotations

from learnetcd.controller import display
from learnetcd.figures.cluster_map import describe_partition
from learnetcd.text import count
from learnetcd_tui.canvas import Line, Target
from learnetcd_tui.tabs.page import Page, item, prose
from learnetcd_tui.tabs.subject import Subject


def draw_settings(subject: Subject, width: int) -> Page:
    """The scene, the profile and the seed, and anything that makes this cluster unusual."""
    cluster = subject.cluster
    own_code = [
        f"{member.name}: {', '.join(member.own_parts)}"
        for member in cluster.members
        if member.own_parts
    ]
    settings = {
        "scene": cluster.scene,
        "profile": cluster.profile,
        "seed": "" if cluster.is_part else str(cluster.seed),
        "API": cluster.api,
        "branch": cluster.branch,
        "step": f"{cluster.step} of {cluster.length}",
        "rules off": ", ".join(cluster.broken_rules),
        "partition": describe_partition(cluster),
        "disks": "; ".join(cluster.faulty_disks),
        "your code": "; ".join(own_code),
    }
    lines: list[Line] = []
    for name, value in settings.items():
        if value:
            lines += item(f"{name:11}", value, width, label_style="dim")
    return Page("This run", lines)


def draw_branches(subject: Subject, width: int) -> Page:
    """The branches, each with the step at which it forked."""
    lines: list[Line] = []
    for branch in subject.session.branches():
        target = Target("branch", name=branch.name)
        title = f"{branch.name} (current)" if branch.current else branch.name
        lines += prose(title, width, "strong" if branch.current else "", target)
        text = count(branch.length, "step")
        if branch.parent:
            text += f", forked from {branch.parent} after step {branch.parts_at}"
        lines += item("  ", text, width, "dim", target)
    return Page("Branches", lines or prose("This run has no branches.", width, "dim"))


def draw_watched(subject: Subject, width: int) -> Page:
    """The watched expression and its value."""
    assert subject.controller is not None
    if watched := display.format_watch_expression(subject.controller):
        return Page("Watched value", prose(watched, width))
    advice = "Nothing is watched. Press E, and type an expression such as S1.term > 3."
    return Page("Watched value", prose(advice, width, "dim"))
