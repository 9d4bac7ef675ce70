"""The sections about a whole run: what has happened, can happen and must hold, and its settings."""

from __future__ import annotations

from learnetcd.controller import display
from learnetcd.figures.cluster_map import unchecked_reason
from learnetcd.session.views import Narration
from learnetcd_tui.canvas import Target, format_ms
from learnetcd_tui.tabs.page import Page, with_arrows
from learnetcd_tui.tabs.subject import Subject

EVENT_STEPS = 30
"""How many steps the events cover before the current step or the selected event."""


def draw_events(subject: Subject, page: Page) -> None:
    """One sentence for each event, the newest last. Those of the beat are bright, and cited."""
    assert subject.controller is not None
    page.heading = "Events, by step"
    step = subject.cluster.step
    earliest = min(step, subject.selected_index("event") or step)
    previous_step = None
    for event in display.narrate(subject.controller, max(1, earliest - EVENT_STEPS), step):
        target = Target("event", index=event.step, event=event.event_id)
        is_new = event.step >= subject.view.beat.first
        label = f"{event.step if event.step != previous_step else '':>3} "
        style = _event_style(event, is_new=is_new)
        page.add(event.text, style, target, label=label, label_style="dim")
        if event.citation and (is_new or target == subject.selected):
            page.add(event.citation, "comment", target, label=" " * len(label))
        previous_step = event.step
    if not page.lines:
        page.add("Nothing has happened yet.", "dim")


def _event_style(event: Narration, *, is_new: bool) -> str:
    if event.text.startswith("VIOLATED"):
        return "bad"
    if event.landmark:
        return "strong"
    return "" if is_new else "dim"


def draw_choices(subject: Subject, page: Page) -> None:
    """The possible next steps, the earliest first. Faults have their own keys."""
    assert subject.controller is not None
    page.heading = "What can happen next"
    choices = subject.session.choices()
    for index, choice in enumerate(choices):
        page.add(with_arrows(choice.text), "", Target("choice", index=index))
        page.note(f"in {format_ms(choice.in_ms)}" if choice.in_ms else "now")
    if not choices:
        page.add("Nothing: no timer is running, and no message is in flight.", "dim")
    page.cursor = Target("choice", index=min(subject.controller.cursor, len(choices) - 1))


def draw_invariants(subject: Subject, page: Page) -> None:
    """The violated invariants with their details, and then those that hold."""
    invariants = subject.session.invariants()
    violated = [invariant for invariant in invariants if invariant.violation]
    if violated:
        page.heading = f"Invariants: {len(violated)} of {len(invariants)} violated"
    elif invariants:
        page.heading = f"All {len(invariants)} invariants have always held"
    else:
        page.add(unchecked_reason(subject.cluster), "dim")
    for invariant in violated:
        target = Target("step", index=invariant.violated_at)
        page.add(f"VIOLATED: {invariant.title}", "bad", target)
        page.add(invariant.violation, "cut", target, label="  ")
        page.add(f"at step {invariant.violated_at}", "dim", target, label="  ")
        page.note(invariant.citation)
    for invariant in invariants:
        if not invariant.violation:
            page.add(invariant.title, label="✓ ", label_style="good")
            page.add(invariant.sentence, "dim", label="  ")


def draw_settings(subject: Subject, page: Page) -> None:
    """The scene, the profile and the seed, and anything that makes this cluster unusual."""
    assert subject.controller is not None
    page.heading = "This run"
    cluster = subject.cluster
    changed = [member for member in cluster.members if member.own_parts]
    settings = {
        "scene": cluster.scene,
        "profile": cluster.profile,
        "seed": "" if cluster.is_part else str(cluster.seed),
        "API": cluster.api,
        "branch": f"{cluster.branch} (B lists all)",
        "step": f"{cluster.step} of {cluster.length}",
        "watched": display.format_watch_expression(subject.controller) or "nothing (press E)",
        "rules off": ", ".join(cluster.broken_rules),
        "disks": "; ".join(cluster.faulty_disks),
        "your code": "; ".join(f"{one.name}: {', '.join(one.own_parts)}" for one in changed),
    }
    for name, value in settings.items():
        if value:
            page.add(value, label=f"{name:11}", label_style="dim")
