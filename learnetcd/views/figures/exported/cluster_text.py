"""A whole cluster at one step, as text for a terminal or a screen reader.

    S1 ◆ leader, term 2 ...

It needs only a `ClusterView`, and uses the symbols that all views share.
"""

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.real.member_status import with_names
from learnetcd.stepping.session.views import ClientView, ClusterView, MemberView
from learnetcd.util.text import count, format_ms
from learnetcd.views.figures.canvas.symbols import (
    MARKS,
    ROLES,
    arrival_text,
    client_response_text,
    role_details,
    role_label,
    timer_text,
)

MAX_ENTRIES = 20
"""How many of a log's most recent entries the text form lists."""


def title_of(view: ClusterView) -> str:
    """Return a title that names the cluster, time and step."""
    name = view.scene or count(len(view.members), "member")
    if view.profile:  # that of attached servers is not known
        name += f", profile {view.profile}"
    return f"{name}, at {format_ms(view.now_ms)}, step {view.step}"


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
    simulation = f", branch {view.branch}, {safety_status(view)}" if view.profile else ""
    lines = [f"{title_of(view)}{simulation}."]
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
    names = {member.id: member.name for member in view.members}
    lines = [with_names(describe_member(member), names) for member in view.members]
    return [*lines, f"cut {describe_partition(view)}."] if view.cuts else lines


def describe_partition(view: ClusterView) -> str:
    """Describe a partition: `1|23`, or `S1⇏S3` if it is asymmetric."""
    if "|" in view.walls:
        return view.walls
    return "  ".join(f"{member_name(a)}⇏{member_name(b)}" for a, b in view.cuts)


def describe_member(view: MemberView) -> str:
    """For example: S1 ◆ leader, term 2, voted for S1; match S2:3; heartbeat fires in 40 ms."""
    if view.absence:
        return f"{view.name} is {view.absence}."
    timer = timer_text(view) if view.reports_log else ""
    vote = f"voted for {member_name(view.vote)}" if view.vote else "has not voted"
    details = [detail for detail in (role_details(view), timer) if detail]
    details += [f"alarm {alarm}" for alarm in view.alarms or ()]
    _, shape = ROLES[view.role]
    summary = f"{view.name} {shape} {role_label(view)}, term {view.term}, {vote}"
    return f"{'; '.join([summary, *details])}."


def describe_log(view: MemberView) -> str:
    """Describe a log: log of S1: 1 x=1 t1 █ applied, 2 y=2 t1 · stored."""
    if not view.reports_log:
        return f"{view.name}'s log is not reported."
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
