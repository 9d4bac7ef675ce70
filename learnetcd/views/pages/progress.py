"""The sections about a whole run: what has happened, can happen and must hold, and its settings."""

from learnetcd.stepping.session.views import Narration
from learnetcd.util.text import format_ms
from learnetcd.view_model.target import Target
from learnetcd.views.controller import display
from learnetcd.views.figures.exported.cluster_text import unchecked_reason
from learnetcd.views.pages.page import Page, Style, TableRow
from learnetcd.views.pages.subject import Subject

EVENT_STEPS = 30
"""How many steps the events cover before the current step or the selected event."""


def build_events(subject: Subject, page: Page) -> None:
    """One sentence for each event, the newest last. Those of the beat are bright, and cited."""
    assert subject.controller is not None
    page.heading = "Events, by step"
    step = subject.cluster.step
    earliest = min(step, subject.selected_index("event") or step)
    previous_step = None
    for event in display.narrate(subject.controller, max(1, earliest - EVENT_STEPS), step):
        target = Target("event", index=event.step, event=event.event_id)
        is_new = event.step >= subject.beat.first
        label = str(event.step) if event.step != previous_step else ""
        page.add(TableRow(event.text, _event_style(event, is_new=is_new), target, label))
        if event.citation and (is_new or target == subject.selected):
            page.add(TableRow(event.citation, "comment", target))
        previous_step = event.step
    page.anchor_last_row()
    if not page.blocks:
        page.say("Nothing has happened yet.", "dim")


def _event_style(event: Narration, *, is_new: bool) -> Style:
    if event.is_violation:
        return "bad"
    if event.landmark:
        return "strong"
    return "" if is_new else "dim"


def build_choices(subject: Subject, page: Page) -> None:
    """The possible next steps, the earliest first. Faults have their own keys."""
    assert subject.controller is not None
    page.heading = "What can happen next"
    choices = subject.session.choices()
    for index, choice in enumerate(choices):
        when = f"in {format_ms(choice.in_ms)}" if choice.in_ms else "now"
        page.add(TableRow(choice.text, "", Target("choice", index=index), note=when))
    if not choices:
        page.say("Nothing: no timer is running, and no message is in flight.", "dim")
    page.cursor = Target("choice", index=min(subject.controller.cursor, len(choices) - 1))


def build_invariants(subject: Subject, page: Page) -> None:
    """The violated invariants with their details, and then those that hold."""
    invariants = subject.session.invariants()
    violated = [invariant for invariant in invariants if invariant.violation]
    if violated:
        page.heading = f"Invariants: {len(violated)} of {len(invariants)} violated"
    elif invariants:
        page.heading = f"All {len(invariants)} invariants have always held"
    else:
        page.say(unchecked_reason(subject.cluster), "dim")
    for invariant in violated:
        target = Target("step", index=invariant.violated_at)
        page.add(TableRow(f"VIOLATED: {invariant.title}", "bad", target))
        page.add(TableRow(invariant.violation, "warn", target))
        page.add(
            TableRow(f"at step {invariant.violated_at}", "dim", target, note=invariant.citation)
        )
    for invariant in invariants:
        if not invariant.violation:
            page.add(TableRow(invariant.title, label="✓", label_style="good"))
            page.add(TableRow(invariant.sentence, "dim"))


def build_settings(subject: Subject, page: Page) -> None:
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
        "branch": str(cluster.branch),
        "step": f"{cluster.step} of {cluster.length}",
        "watched": subject.controller.watched,
        "rules off": ", ".join(cluster.broken_rules),
        "disks": "; ".join(cluster.faulty_disks),
        "your code": "; ".join(f"{one.name}: {', '.join(one.own_parts)}" for one in changed),
    }
    for name, value in settings.items():
        if value:
            page.add(TableRow(value, label=name))
