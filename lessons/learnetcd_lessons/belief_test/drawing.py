"""Drawing: the moment of a question as a table, which a reader understands without a legend.

        role      term  vote  committed  timer    log (x=1@2: x=1, written in term 2)
    S1  leader       2  S1            2           x=5@1 x=7@2
    S2  follower     2  S1            1  1180 ms  x=5@1
    S1 → S2: append, in 10 ms

`timer` says when a member will stand for election. Heartbeats are left out: they always travel.
"""

from __future__ import annotations

from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.tracing import member_name
from learnetcd.session.build_views.cluster_view import Painter
from learnetcd.session.symbols import role_word
from learnetcd.session.views import Mark, MemberView, PacketView
from learnetcd.simulator.network import describe_cut
from learnetcd.simulator.world import World

WIDTH = 80
HEAD = "    role      term  vote  committed  timer    log (x=1@2: x=1, of term 2)"
UNSYNCED = "*: not yet on the disk"
MOST_MESSAGES = 3


def drawn(world: World) -> list[str]:
    """The cluster as it is now: a line for each member, for each message, and for the cuts."""
    painter = Painter(world)
    rows = [row_of(member) for member in painter.members()]
    lines = [HEAD, *rows, *[UNSYNCED] * any("*" in row for row in rows)]
    packets = [one for one in painter.packets() if not one.kind.startswith("heartbeat")]
    for one in packets[:MOST_MESSAGES]:
        sender, receiver = map(member_name, one.link)
        lines.append(f"{sender} → {receiver}: {one.kind}, {arrival(one)}")
    if len(packets) > MOST_MESSAGES:
        lines.append(f"and {len(packets) - MOST_MESSAGES} more")
    if world.cuts:
        lines.append(cut_text(world))
    return lines


def cut_text(world: World) -> str:
    """The groups that can't reach each other, `S1 | S2 S3`; or the single links, `S1 > S2`."""
    cut = describe_cut(world.cuts, world.member_ids)
    signs = (member_name(int(one)) if one.isdigit() else one for one in cut if one != " ")
    return f"No message passes: {' '.join(signs)}"


def arrival(packet: PacketView) -> str:
    """When a message will be there."""
    if packet.blocked:
        return "its cable is broken"
    if packet.held:
        return "late"
    return f"there in {packet.arrives_in_ms} ms" if packet.arrives_in_ms else "about to arrive"


def row_of(member: MemberView) -> str:
    """One member."""
    role = "paused" if member.paused else role_word(member)
    vote = "-" if member.vote == NO_MEMBER else member_name(member.vote)
    timer = member.timer
    left = f"{timer.fires_in_ms} ms" if timer and timer.kind == "election" else ""
    state = f"{member.term:>4}  {vote:<4}  {member.commit_index:>9}  {left:<7}"
    head = f"{member.name}  {role:<9} {state}  "
    return f"{head}{log_text(member, WIDTH - len(head))}".rstrip()


def log_text(member: MemberView, room: int) -> str:
    """The log; of a long one its end."""
    entries = member.entries(member.first_index, member.last_index)
    words = [f"{one.text}@{one.term}{'*' * (one.mark is Mark.STORED)}" for one in entries]
    forgotten = member.first_index > 1
    while len(text := " ".join(["..."] * forgotten + words)) > room:
        words, forgotten = words[1:], True
    return text
