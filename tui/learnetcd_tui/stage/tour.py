"""The first-run tour: an election, a write, a leader crash, a recovery, and a look inside.

The tour has no state. Its next step follows from the frame, so keys can be pressed in any order.
"""

from __future__ import annotations

from learnetcd.stepping.stage import Frame, Member

FINISHED = (
    "Tour complete. Press space to let it run, then Shift-K to crash the leader.\n"
    "Or press / and type tiny to step the trio code, or s for lessons."
)
SKIPPED = "The tour is closed. To take it later, press s and choose tour."


def next_tour_hint(frame: Frame) -> str:
    """What the user should do next in Cluster; "" once only the last step remains."""
    leaders = [member for member in frame.members if member.role == "leader"]
    down = [member for member in frame.members if member.status == "crashed"]
    tiles = (tile for member in frame.members for tile in member.log)
    has_written = any(tile.is_committed and not tile.is_no_op for tile in tiles)
    has_written |= any(member.snapshot_index for member in frame.members)  # it replaces the tiles
    is_waiting = any(client.state == "waiting" for client in frame.clients)
    is_cut = any(not (link.a_to_b and link.b_to_a) for link in frame.links)
    if 2 * len(down) >= len(frame.members):
        return "Tour: without a majority, nothing can be decided. Press Shift-U to restart."
    if is_cut:
        return "Tour: press Shift-H to heal the partition, or → to watch it."
    if not leaders and has_written:
        return "Tour 3/5: press → until a new leader is elected."
    if not leaders:
        return "Tour 1/5: press → until a leader is elected. Esc skips the tour."
    is_first_leader = leaders[0].term == 1
    if is_waiting:
        step = " 2/5" if is_first_leader or not has_written else ""
        return f"Tour{step}: press → to follow the request until the client has its response."
    if _is_replicating_no_op(frame, leaders[0]):
        if has_written and not down:
            return "Tour 4/5: press → until every member has caught up."
        step = "3/5" if has_written else "1/5"
        return f"Tour {step}: a new leader first commits an empty entry, a no-op. Press →."
    if not has_written:
        return "Tour 2/5: press Shift-P, then Enter, to write a key."
    if len(down) > 1:
        return "Tour: a majority is still running. Press Shift-U to restart a member."
    if down and is_first_leader:
        return f"Tour 3/5: a majority works without {down[0].name}. Press Shift-U to restart it."
    if down:
        return (
            f"Tour 4/5: the cluster and its data survived. Press Shift-U to restart {down[0].name}."
        )
    if is_first_leader:
        return f"Tour 3/5: press Shift-K to crash the leader, {leaders[0].name}."
    return ""


def last_tour_hint(*, is_inside: bool, offer: str) -> str:
    """How to follow a write through Inside, which may `offer` to go back to one."""
    if not is_inside:
        return "Tour 5/5: press Tab for Inside, to see what a write does within a member."
    if offer:
        return f"Tour 5/5: {offer[0].lower()}{offer[1:]}"
    return "Tour 5/5: press Shift-P, then Enter, to follow a write through this member."


def _is_replicating_no_op(frame: Frame, leader: Member) -> bool:
    """Whether the leader's last entry is a no-op that a running member has yet to commit."""
    if not leader.log or not leader.log[-1].is_no_op:
        return False
    running = [
        member
        for member in frame.members
        if member.up and not member.paused and not member.membership
    ]
    return any(member.commit_index < leader.last_index for member in running)
