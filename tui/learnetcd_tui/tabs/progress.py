"""The sections about the run's progress: what has happened, what can happen, and what must hold."""

from __future__ import annotations

from learnetcd.controller import display
from learnetcd.figures.cluster_map import unchecked_reason
from learnetcd.session.views import Narration
from learnetcd_tui.canvas import Line, Target, format_ms
from learnetcd_tui.tabs.page import Page, item, prose, with_arrows, with_note
from learnetcd_tui.tabs.subject import Subject

EVENT_STEPS = 30
"""How many steps the events cover before the current step or the selected event."""


def draw_events(subject: Subject, width: int) -> Page:
    """One sentence for each event, the newest last. Those of the beat are bright, and cited."""
    assert subject.controller is not None
    earliest = subject.cluster.step
    if subject.selected is not None and subject.selected.kind == "event":
        earliest = min(earliest, subject.selected.index)
    events = display.narrate(
        subject.controller, max(1, earliest - EVENT_STEPS), subject.cluster.step
    )
    lines: list[Line] = []
    previous_step = None
    for event in events:
        target = Target("event", index=event.step, event=event.event_id)
        is_new = event.step >= subject.view.beat.first
        label = f"{event.step if event.step != previous_step else '':>3} "
        style = _event_style(event, is_new=is_new)
        lines += item(label, event.text, width, style, target, label_style="dim")
        if event.citation and (is_new or target == subject.selected):
            lines += item(" " * len(label), event.citation, width, "comment", target)
        previous_step = event.step
    if not lines:
        return Page("Events", [Line("Nothing has happened yet.", "dim")])
    return Page("Events, by step", lines, anchor=len(lines) - 1)


def _event_style(event: Narration, *, is_new: bool) -> str:
    if event.text.startswith("VIOLATED"):
        return "bad"
    if event.landmark:
        return "strong"
    return "" if is_new else "dim"


def draw_choices(subject: Subject, width: int) -> Page:
    """The possible next steps, the earliest first. Faults have their own keys."""
    assert subject.controller is not None
    choices = subject.session.choices()
    lines: list[Line] = []
    for index, choice in enumerate(choices):
        row = prose(with_arrows(choice.text), width, "", Target("choice", index=index))
        lines += with_note(row, f"in {format_ms(choice.in_ms)}" if choice.in_ms else "now", width)
    if not choices:
        lines = prose("Nothing: no timer is running, and no message is in flight.", width, "dim")
    cursor = Target("choice", index=min(subject.controller.cursor, len(choices) - 1))
    return Page("What can happen next", lines, cursor=cursor)


def draw_invariants(subject: Subject, width: int) -> Page:
    """The violated invariants with their details, and then those that hold."""
    invariants = subject.session.invariants()
    if not invariants:
        return Page("Invariants", prose(unchecked_reason(subject.cluster), width, "dim"))
    violated = [invariant for invariant in invariants if invariant.violation]
    lines: list[Line] = []
    for invariant in violated:
        target = Target("step", index=invariant.violated_at)
        lines += prose(f"VIOLATED: {invariant.title}", width, "bad", target)
        lines += item("  ", invariant.violation, width, "cut", target)
        place = f"at step {invariant.violated_at}"
        lines += with_note(item("  ", place, width, "dim", target), invariant.citation, width)
    for invariant in invariants:
        if not invariant.violation:
            lines.append(Line("✓ ", "good").add(invariant.title))
            lines += item("  ", invariant.sentence, width, "dim")
    if violated:
        return Page(f"Invariants: {len(violated)} of {len(invariants)} violated", lines)
    return Page(f"All {len(invariants)} invariants have always held", lines)
