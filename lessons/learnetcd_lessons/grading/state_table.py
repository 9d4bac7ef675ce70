"""The state of a cluster as a plain-text table, for questions that are asked without the stage.

        role      term  vote  committed  timer     log (x=1@2: x=1, from term 2)
    S1  leader       2  S1            2            x=5@1 x=7@2
    S2  follower     2  S1            1  1,180 ms  x=5@1
    S1 → S2: AppendEntries, arrives in 10 ms

`timer` is the time until a member's election timeout.
"""

import re

from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import AppendEntries, Message
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.cluster_view import ClusterViewBuilder
from learnetcd.stepping.session.views import Mark, MemberView, PacketView
from learnetcd.stepping.simulator.formatting import log_text as entries_text
from learnetcd.stepping.simulator.formatting import message_name, message_text
from learnetcd.stepping.simulator.world import World
from learnetcd.util.partitions import describe_cut
from learnetcd.views.figures.canvas.symbols import role_label

WIDTH = 80
HEADER = "    role      term  vote  committed  timer     log (x=1@2: x=1, from term 2)"
UNSYNCED = "*: not yet synced to disk"
MAX_MESSAGES = 3


def format_state(world: World, in_full: bool = False) -> list[str]:
    """Return a line for each member, for each message in flight, and for a partition.

    Unless `in_full`, heartbeats and the contents of messages are omitted.
    """
    builder = ClusterViewBuilder(world)
    width = 2 * WIDTH if in_full else WIDTH
    rows = [row_of(member, width) for member in builder.members()]
    lines = [HEADER, *rows]
    if any("*" in row for row in rows):
        lines.append(UNSYNCED)
    packets = [
        packet for packet in builder.packets() if in_full or not packet.kind.startswith("heartbeat")
    ]
    visible = packets if in_full else packets[:MAX_MESSAGES]
    lines += [_describe_packet(world, packet, in_full) for packet in visible]
    if hidden_count := len(packets) - len(visible):
        lines.append(f"and {hidden_count} more")
    if world.cuts:
        lines.append(describe_partition(world))
    return lines


def _describe_packet(world: World, packet: PacketView, in_full: bool) -> str:
    """Return the line for a message in flight."""
    sender, receiver = map(member_name, packet.link)
    packet_id = (*packet.link, packet.number, packet.copy_number)
    message = world.packet(packet_id).message
    description = describe_message(message) if in_full else message_name(message)
    return f"{sender} → {receiver}: {description}, {describe_arrival(packet)}"


def describe_message(message: Message) -> str:
    """Describe a message, spelling out its term and the fields of an AppendEntries request."""
    if not isinstance(message, AppendEntries):
        # "NAME t2 DETAILS" becomes "NAME (term 2, DETAILS)".
        return re.sub(r" t(\d+) (.+)", r" (term \1, \2)", message_text(message), count=1)
    return (
        f"{message_name(message)} (term {message.term}, previous index {message.previous_index}, "
        f"previous term {message.previous_term}, entries {entries_text(message.entries)}, "
        f"commit index {message.commit_index})"
    )


def describe_partition(world: World) -> str:
    """Describe the partition's groups, `S1 | S2 S3`, or the links that are down, `S1 > S2`."""
    cut = describe_cut(world.cuts, world.member_ids)
    symbols = (member_name(int(char)) if char.isdigit() else char for char in cut if char != " ")
    label = "Network partition" if "|" in cut else "Links down"
    return f"{label}: {' '.join(symbols)}"


def describe_arrival(packet: PacketView) -> str:
    """Describe when a message will arrive."""
    if packet.blocked:
        return "will be lost"
    if packet.held:
        return "delayed"
    return f"arrives in {packet.arrives_in_ms:,} ms" if packet.arrives_in_ms else "about to arrive"


def row_of(member: MemberView, width: int) -> str:
    """Return a member's row."""
    role = "paused" if member.paused else role_label(member)
    vote = "-" if member.vote == NO_MEMBER else member_name(member.vote)
    timer = member.timer
    time_left = f"{timer.fires_in_ms:,} ms" if timer and timer.kind == "election" else ""
    state = f"{member.term:>4}  {vote:<4}  {member.commit_index:>9}  {time_left:>8}"
    head = f"{member.name}  {role:<9} {state}  "
    log = log_text(member, room=width - len(head))
    return f"{head}{log}".rstrip()


def log_text(member: MemberView, room: int) -> str:
    """Format a log, or only its end if it is too long."""
    labels = []
    for entry in member.entries(member.first_index, member.last_index):
        unsynced = "*" if entry.mark is Mark.STORED else ""
        labels.append(f"{entry.text}@{entry.term}{unsynced}")
    ellipsis = ["..."] if member.first_index > 1 else []
    while len(text := " ".join(ellipsis + labels)) > room:
        labels = labels[1:]
        ellipsis = ["..."]
    return text
