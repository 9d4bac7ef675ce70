"""The cluster map: a whole cluster at one step, as an image and as text.

    cluster_map(session.view()).svg       members in a ring, messages in flight, logs below
    cluster_map(session.view()).text      S1 ◆ leader, term 2 ...: the same, for a screen reader

The map is drawn from a `ClusterView` alone, using the symbols that all views share.

Left out: the possible next steps, the clients and the story, which are text.
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.core.tracing import member_name
from learnetcd.figures import logs, ring, timeline
from learnetcd.figures.figure import Figure
from learnetcd.figures.svg import (
    Markup,
    draw_text,
    picture,
    shift_down,
)
from learnetcd.figures.symbols import (
    LANDMARKS,
    MARKS,
    ROLES,
    arrival_text,
    client_response_text,
    for_screen_reader,
    format_ms,
    role_details,
    role_label,
    timer_text,
)
from learnetcd.session.views import BranchView, ClientView, ClusterView, LandmarkView, MemberView
from learnetcd.text import count, printable

MAX_ENTRIES = 20
"""How many of a log's most recent entries the text form lists."""


def cluster_map(view: ClusterView, sentences: Sequence[str] = ()) -> Figure:
    """Draw the ring, then the logs, then the sentences for this step, from top to bottom."""
    text = "\n".join(map(printable, [*describe_cluster(view), *sentences]))
    below = ring.HEIGHT + logs.figure_height(view)
    captions = [
        draw_text(14, below + 14 + 20 * index, sentence) for index, sentence in enumerate(sentences)
    ]
    parts = [
        draw_corner_labels(view),
        ring.ring(view),
        shift_down(logs.draw_logs(view), ring.HEIGHT),
        *captions,
    ]
    height = below
    if captions:
        height += 20 * len(captions) + 10
    return Figure(
        picture(ring.WIDTH, height, title_of(view), for_screen_reader(text), *parts), text
    )


def title_of(view: ClusterView) -> str:
    """Return a title that names the cluster, time and step."""
    name = view.scene or count(len(view.members), "member")
    return f"{name}, profile {view.profile}, at {format_ms(view.now_ms)}, step {view.step}"


# --- its parts, for the notebook's widget ---------------------------------------------------------


def ring_picture(view: ClusterView, chosen: int = 0) -> str:
    """Draw the members and messages."""
    text = for_screen_reader("\n".join([*describe_members(view), *describe_messages(view)]))
    parts = (draw_corner_labels(view), ring.ring(view, chosen))
    return picture(ring.WIDTH, ring.HEIGHT, "Members and messages", text, *parts, role="group")


def logs_picture(view: ClusterView) -> str:
    """Draw the logs."""
    text = "\n".join(describe_log(member) for member in view.members)
    height = logs.figure_height(view)
    return picture(
        logs.WIDTH, height, "Logs", for_screen_reader(text), logs.draw_logs(view), role="group"
    )


def timeline_picture(
    view: ClusterView, landmarks: Sequence[LandmarkView], branches: Sequence[BranchView]
) -> str:
    """Draw steps and branches. There are no links, as every target has a keyboard equivalent."""
    marks = [
        f"Step {landmark.step}: {landmark.text}"
        for landmark in landmarks
        if landmark.kind in LANDMARKS
    ]
    text = " ".join([f"Step {view.step} of {view.length}, branch {view.branch}.", *marks])
    drawn = timeline.timeline(view, landmarks, branches)
    height = timeline.timeline_height(branches)
    return picture(timeline.WIDTH, height, "Timeline", for_screen_reader(text), drawn)


def draw_corner_labels(view: ClusterView) -> Markup:
    """Draw the time and the status of the invariants in the top corners."""
    parts = [draw_text(14, 20, f"t = {format_ms(view.now_ms)}", size=14)]
    parts += [
        draw_text(14, 40 + 18 * index, label, "fault", size=14)
        for index, label in enumerate(_warnings(view))
    ]
    if not view.violated:
        parts.append(
            draw_text(ring.WIDTH - 14, 20, safety_status(view), "commit", at="end", size=14)
        )
    if view.broken_rules:
        parts += [
            draw_text(ring.WIDTH - 14, 40 + 16 * index, label, "fault", at="end", size=13)
            for index, label in enumerate(["off:", *view.broken_rules])
        ]
    return Markup("".join(parts))


def _warnings(view: ClusterView) -> list[str]:
    """Name any partition and violation, in short lines that leave room for the top member."""
    lines = []
    if view.cuts:
        lines.append(f"cut {describe_partition(view)}")
    if view.violated:
        lines += ["VIOLATED:", view.violated_titles[-1]]
    if len(view.violated) > 1:
        lines.append(f"and {len(view.violated) - 1} more")
    return lines


def unchecked_reason(view: ClusterView) -> str:
    """Say why the invariants are not being checked."""
    if not view.is_part:
        return "Invariants are no longer checked, because a member's data has been replaced."
    return (
        "Invariants cannot be checked here, because that requires the complete state of every "
        "member."
    )


def safety_status(view: ClusterView) -> str:
    """Report how many invariants hold, or the most recent violation."""
    if not view.violated:
        return f"safe {view.safe}/{view.invariants}" if view.is_checked else "not checked"
    status = f"VIOLATED: {view.violated_titles[-1]}"
    if len(view.violated) > 1:
        status += f" and {len(view.violated) - 1} more"
    return status


# --- the same in words ----------------------------------------------------------------------------


def describe_cluster(view: ClusterView) -> list[str]:
    """Describe the figure in text, one line per element."""
    lines = [f"{title_of(view)}, branch {view.branch}, {safety_status(view)}."]
    if view.broken_rules:
        lines.append(f"Disabled rules: {', '.join(view.broken_rules)}.")
    lines += describe_members(view)
    lines += [describe_log(member) for member in view.members]
    lines += describe_messages(view)
    lines += [_describe_client(client) for client in view.clients]
    return lines


def _describe_client(client: ClientView) -> str:
    text = f"c{client.id} {client.text}: {client_response_text(client)}"
    if client.truth:
        text += f" (actually: {client.truth})"
    return f"{text}."


def describe_members(view: ClusterView) -> list[str]:
    """Describe each member, and any partition, in one line."""
    lines = [describe_member(member) for member in view.members]
    return [*lines, f"cut {describe_partition(view)}."] if view.cuts else lines


def describe_partition(view: ClusterView) -> str:
    """Describe a partition: `1|23`, or `S1⇏S3` if it is asymmetric."""
    if "|" in view.walls:
        return view.walls
    return "  ".join(f"{member_name(a)}⇏{member_name(b)}" for a, b in view.cuts)


def describe_member(view: MemberView) -> str:
    """For example: S1 ◆ leader, term 2, voted for S1; match S2:3; heartbeat fires in 40 ms."""
    vote = f"voted for {member_name(view.vote)}" if view.vote else "has not voted"
    details = [detail for detail in (role_details(view), timer_text(view)) if detail]
    _, shape = ROLES[view.role]
    summary = f"{view.name} {shape} {role_label(view)}, term {view.term}, {vote}"
    return f"{'; '.join([summary, *details])}."


def describe_log(view: MemberView) -> str:
    """Describe a log: log of S1: 1 x=1 t1 █ applied, 2 y=2 t1 · stored."""
    first = max(1, view.last_index - MAX_ENTRIES + 1)
    entries = []
    if view.first_index > 1:
        entries.append(f"a snapshot up to {view.first_index - 1}")
    for entry in view.entries(first, view.last_index):
        text = f"{entry.index} {entry.text} t{entry.term} {MARKS[entry.mark]} {entry.mark.value}"
        if entry.conflicts:
            text += ", conflicts"
        entries.append(text)
    return f"{view.name}'s log: {', '.join(entries) or 'no entries'}."


def describe_messages(view: ClusterView) -> list[str]:
    """Describe each message: S1 → S2 AppendEntries t2 after 3@2 [z=4] commit 2, in 12 ms."""
    lines = []
    for packet in view.packets:
        sender, receiver = map(member_name, packet.link)
        lines.append(f"{sender} → {receiver} {packet.text}, {arrival_text(packet)}.")
    return lines
