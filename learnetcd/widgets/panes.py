"""The panes, each a pure function from the controller's view state to a part of the page.

    render_panes(state, asked)["next"]  <ol><li><button data-target="choice 0">deliver S1→S2 ...

The TUI's panes use the same names, text and symbols. Attributes determine what a click does:
`data-key` presses a key, `data-target` selects an object, and `data-act` performs an action with
its argument. Everything clickable is a `<button>`, so it is accessible by keyboard and to screen
readers.
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.controller.keys import GROUPS, KEYS, Key
from learnetcd.controller.view_state import Source, ViewState
from learnetcd.core.tracing import member_name
from learnetcd.figures.cluster_map import (
    logs_picture,
    ring_picture,
    safety_status,
    timeline_picture,
    title_of,
    unchecked_reason,
)
from learnetcd.figures.svg import Markup, element
from learnetcd.figures.symbols import (
    after_crash_text,
    arrival_text,
    client_response_text,
    for_screen_reader,
    format_ms,
    without_asides,
)
from learnetcd.session.explain.subjects import Explanation
from learnetcd.session.views import ClientView, InvariantView, MemberView, Narration
from learnetcd.widgets.elements import button, html_list, join_markup, line_marker, paragraph, span
from learnetcd.widgets.v3_pane import v3_store

TITLES = {
    "head": "",
    "keys": "Keys",
    "ask": "",
    "ring": "Members and messages",
    "logs": "Logs",
    "timeline": "Timeline",
    "story": "What happened",
    "next": "Next",
    "flight": "In flight",
    "clients": "Clients",
    "why": "Why",
    "disk": "Disk",
    "v3": "The v3 store",
    "keyspace": "The v2 store",
    "safety": "Invariants",
    "source": "Code",
}
"""Each pane and its title, in page order."""

FOLDED = ("disk", "keyspace", "v3", "safety", "source")
"""The panes that stay collapsed until the user expands them."""

MAX_SENTENCES = 14
MAX_CHOICES = 9
MAX_CLIENTS = 6
MAX_RECORDS = 8
MAX_KEYS = 12
MAX_ANNOUNCED = 4
"""The maximum number of sentences that a screen reader announces per action."""

INTRO_LINES = (
    "Nothing has happened yet: the cluster is paused.",
    "Press n to run to the next change, . to take one step, or space to run.",
    "The shortest timer arc expires first. Who will start an election?",
)


def render_panes(state: ViewState, prompt: Markup) -> dict[str, str]:
    """Render the whole page; `prompt` is the open prompt, or empty."""
    view = state.view
    member = state.selected_member or view.members[0]
    return {
        "head": render_header(state),
        "keys": render_keys(state),
        "ask": prompt,
        "ring": ring_picture(view, state.member),
        "logs": logs_picture(view),
        "timeline": timeline_picture(view, state.landmarks, state.branches),
        "story": render_narration(state),
        "next": render_choices(state),
        "flight": render_messages(state),
        "clients": render_clients(view.clients[-MAX_CLIENTS:]),
        "why": render_explanation(state.explanation),
        "disk": render_disk(member),
        "keyspace": render_keyspace(member),
        "v3": v3_store(member, state.selected),
        "safety": _render_safety(state),
        "source": render_source(state.source),
    }


def screen_reader_text(state: ViewState) -> str:
    """Return the screen reader's text: the last action's result, or else the current position."""
    new = [event for event in state.narration if event.step > state.since]
    main_events = [event for event in new if not event.aside]
    if not main_events:
        main_events = new
    announced = [event.text for event in main_events[-MAX_ANNOUNCED:]]
    if state.notice:
        announced.append(state.notice)
    if not announced:
        return position_text(state)
    return for_screen_reader(" ".join(announced))


def position_text(state: ViewState) -> str:
    """Describe the position in the run, for use after stepping back or switching branches."""
    view = state.view
    return f"Step {view.step} of {view.length}, at {format_ms(view.now_ms)}."


# --- above the picture ----------------------------------------------------------------------------


def render_header(state: ViewState) -> Markup:
    """Render the scene, the position in the run, the invariants' status and the last notice."""
    view = state.view
    position = f"step {view.step}"
    if view.length > view.step:
        position += f" of {view.length}"
    activity = span("RUNNING", "running") if state.running else span("paused", "dim")
    safety_class = "bad" if view.violated else "commit"
    parts = [
        element("strong", view.scene or "a cluster"),
        span(f"{view.profile}, seed {view.seed}, branch {view.branch}", "dim"),
        element("strong", f"t = {format_ms(view.now_ms)}"),
        activity,
        span(state.speed, "dim"),
        span(position, "here"),
        span(safety_status(view), safety_class),
    ]
    if view.broken_rules:
        parts.append(span(f"off: {', '.join(view.broken_rules)}", "fault"))
    lines = [element("p", join_markup(*parts), class_="head-line")]
    if state.watched:
        lines.append(paragraph(state.watched, "strong"))
    if state.notice:
        lines.append(paragraph(state.notice, "notice"))
    return Markup("".join(lines))


PRIMARY_ACTIONS = ("back", "step", "next_change", "run")
"""The most frequently used keys, which are shown first, in this order."""


def render_keys(state: ViewState) -> Markup:
    """Render the most useful keys as groups of buttons."""
    useful = {key.action: key for key in KEYS if key.short}
    primary = [useful.pop(action) for action in PRIMARY_ACTIONS]
    groups = [primary]
    for name in GROUPS:
        if group := [key for key in useful.values() if key.group == name]:
            groups.append(group)
    selected = member_name(state.member)
    rows = []
    for group in groups:
        buttons = [key_button(key, state.running, selected) for key in group]
        rows.append(element("div", *buttons, class_="keys"))
    return Markup("".join(rows))


def key_button(key: Key, is_running: bool, selected: str) -> Markup:
    """Render a key's button; a screen reader announces its name and then its help text."""
    label = "pause" if key.action == "run" and is_running else key.short
    help_text = key.help.replace("the selected member", selected)
    shortcut = key.label.capitalize() if len(key.label) > 1 else key.label
    return button(
        Markup(element("kbd", key.label) + span(label, "")),
        data_key=key.label,
        title=help_text,
        aria_label=label,
        aria_keyshortcuts=shortcut,
    )


# --- next to the picture --------------------------------------------------------------------------


def render_narration(state: ViewState) -> Markup:
    """Render one sentence per event, oldest first, marking new ones with a star."""
    if not state.narration:
        return Markup("".join(map(paragraph, INTRO_LINES)))
    relevant = without_asides(state.narration)
    new = [event for event in relevant if event.step > state.since]
    limit = max(MAX_SENTENCES, len(new))  # a new sentence is never cut off
    visible = relevant[-limit:]
    return html_list([render_sentence(event, event.step > state.since) for event in visible])


def render_sentence(event: Narration, is_new: bool) -> Markup:
    """Render a sentence, which the user can click for an explanation, and its citation."""
    marker = "*" if is_new else " "
    button_class = "sentence new" if is_new else "sentence"
    member, number, ordinal = event.event_id
    label = button(
        Markup(line_marker(marker) + span(event.text, _sentence_class(event))),
        class_=button_class,
        data_target=f"event {member} {number} {ordinal} {event.step}",
    )
    return join_markup(label, span(event.citation, "cite")) if event.citation else label


def _sentence_class(event: Narration) -> str:
    if event.text.startswith("VIOLATED"):
        return "bad"
    if event.landmark:
        return "strong"
    return ""


def render_choices(state: ViewState) -> Markup:
    """Render the possible next steps; clicking one takes it."""
    if not state.choices:
        return paragraph("nothing: no timer is running and no message is in flight", "dim")
    items = []
    for index, choice in enumerate(state.choices[:MAX_CHOICES]):
        text = choice.text.replace("->", "→")
        if index == state.cursor:
            label = line_marker("▸") + span(text, "strong")
        else:
            label = line_marker(" ") + span(text, "")
        when = "now" if choice.in_ms == 0 else format_ms(choice.in_ms)
        label += span(when, "when")
        items.append(button(Markup(label), class_="choice", data_target=f"choice {index}"))
    return Markup(html_list(items, "ol") + _omission_note(len(state.choices) - len(items)))


def render_messages(state: ViewState) -> Markup:
    """The messages in flight, in words."""
    packets = state.view.packets
    if not packets:
        return paragraph("no messages in flight", "dim")
    items = []
    for packet in packets[:MAX_CHOICES]:
        sender, receiver = packet.link
        text = f"copy of {packet.text}" if packet.copy else packet.text
        marker = "*" if packet.new else " "
        label = Markup(
            line_marker(marker)
            + span(f"{member_name(sender)} → {member_name(receiver)} {text}", "")
            + span(arrival_text(packet), "when")
        )
        target = f"message {sender} {receiver} {packet.number}"
        items.append(button(label, class_="choice", data_target=target))
    return Markup(html_list(items) + _omission_note(len(packets) - len(items)))


def _omission_note(count: int) -> Markup:
    """Say how many items a list leaves out, if any."""
    if not count:
        return Markup()
    return paragraph(f"and {count} more", "dim")


OUTCOME_CLASSES = {
    "pending": "candidate",
    "done": "commit",
    "refused": "fault",
    "unknown": "leader",
}
"""The CSS class of each outcome. A role's name stands only for its color here."""


def render_clients(requests: Sequence[ClientView]) -> Markup:
    """Render each request, the response that its client received, and its actual outcome."""
    if not requests:
        return paragraph("no requests yet: P puts a key, G gets one", "dim")
    items = []
    for client in requests:
        text = client.text.replace("->", "→")
        request = span(f"c{client.id} {text}", "strong")
        outcome_class = OUTCOME_CLASSES.get(client.outcome, "candidate")
        response = span(client_response_text(client), outcome_class)
        truth = f"actually: {client.truth}" if client.truth else ""
        label = join_markup(request, response, span(truth, "dim"))
        items.append(button(label, class_="choice", data_target=f"client {client.id}"))
    return html_list(items)


WHY_HINT = (
    "Click a member, an entry, a message or an event for an explanation, or press ? to explain "
    "the selected item."
)


def render_explanation(explanation: Explanation | None) -> Markup:
    """Render an explanation: + marks a condition met, - one unmet, and ~ a misconception."""
    if explanation is None:
        return paragraph(WHY_HINT, "dim")
    title = paragraph(explanation.title, "strong")
    if not explanation.lines:
        return title
    reasons = []
    last_citation = ""
    for symbol, text, citation in explanation.lines:
        symbol_class = "commit" if symbol == "+" else "fault"
        body = element("s", text) if symbol == "~" else span(text, "")
        parts = [span(symbol, symbol_class), body]
        if citation and citation != last_citation:
            parts.append(span(citation, "cite"))
            last_citation = citation
        reasons.append(join_markup(*parts))
    return Markup(title + html_list(reasons))


def render_disk(member: MemberView) -> Markup:
    """Render what would survive a crash now, followed by the records and the fsync line."""
    lines = [paragraph(f"{member.name}: {after_crash_text(member)}", "strong")]
    records = member.records(MAX_RECORDS)
    synced = [paragraph(record.text) for record in records if record.synced]
    unsynced = [paragraph(record.text, "fault") for record in records if not record.synced]
    fsync = paragraph("─── fsync: a crash may lose the rest", "commit")
    return Markup("".join([*lines, *synced, fsync, *unsynced]))


def render_keyspace(member: MemberView) -> Markup:
    """The keys that clients can read at a member, its watchers, and its last events."""
    if not member.alive:
        return paragraph(f"{member.name} is down, so it serves no reads", "dim")
    view = member.keyspace(MAX_KEYS)
    lines = [paragraph(f"{member.name}: etcd index {view.etcd_index}", "strong")]
    for key in view.keys:
        label = f"{key.path}/" if key.is_dir else f"{key.path} = {key.value}"
        ttl = "" if key.seconds_left is None else f", TTL {key.seconds_left} s"
        details = span(f"{key.modified_index}{ttl}", "when")
        lines.append(element("p", join_markup(label, details)))
    lines += [paragraph(watcher, "candidate") for watcher in view.watchers]
    if view.events:
        lines.append(paragraph(" · ".join(view.events), "dim"))
    return Markup("".join(lines))


def _render_safety(state: ViewState) -> Markup:
    """Render the invariants, or the reason why they are not checked."""
    if not state.invariants:
        return paragraph(unchecked_reason(state.view), "dim")
    return render_invariants(state.invariants)


def render_invariants(invariants: Sequence[InvariantView]) -> Markup:
    """Render the invariants, with the violated ones first."""
    lines = [_render_violated(invariant) for invariant in invariants if invariant.violation]
    if not lines:
        lines.append(paragraph(f"All {len(invariants)} have held after every step.", "commit"))
    held = [_render_held(invariant) for invariant in invariants if not invariant.violation]
    return Markup("".join(lines) + html_list(held))


def _render_violated(invariant: InvariantView) -> Markup:
    title = span(f"VIOLATED {invariant.title}", "bad")
    step = f"step {invariant.violated_at}"
    link = button(f"at {step}", data_target=step)
    return element("p", join_markup(title, invariant.violation, link))


def _render_held(invariant: InvariantView) -> Markup:
    title = element("strong", invariant.title)
    return join_markup(span("✓", "commit"), title, span(invariant.sentence, "dim"))


def render_source(source: Source | None) -> Markup:
    """Name the code of the most recent event. Its lines are sent only while the pane is open."""
    if source is None:
        return paragraph("shows the code that ran for each event", "dim")
    return paragraph(f"{source.symbol}  {source.citation}", "dim")


def page_title(state: ViewState) -> str:
    """The title of the page."""
    return f"Cluster: {title_of(state.view)}"
