"""The first-run tour: an election, a write, a leader crash and a recovery.

The tour has no state. Its next step follows from the frame, so keys can be pressed in any order.
"""

from __future__ import annotations

from learnetcd.stage import Frame

FINISHED = "Tour complete. Try $ for etcdctl, C for a partition, or s for lessons."


def next_tour_hint(frame: Frame) -> str:
    """What the user should do next."""
    leaders = [member for member in frame.members if member.role == "leader"]
    down = [member for member in frame.members if not member.up and member.has_started]
    has_written = any(member.commit_index for member in frame.members)
    is_waiting = any(client.state == "waiting" for client in frame.clients)
    is_cut = any(not (link.a_to_b and link.b_to_a) for link in frame.links)
    if 2 * len(down) >= len(frame.members):
        return "Tour: without a majority, nothing can be decided. Press U to restart."
    if not leaders and (down or has_written):
        return "Tour 3/4: press → until the others elect a new leader."
    if not leaders:
        return "Tour 1/4: press → until a leader is elected. Esc skips the tour."
    if is_cut:
        return "Tour: press → to watch the partition, and H to heal it."
    if is_waiting:
        return "Tour 2/4: press → to follow the write until the client gets OK."
    if not has_written:
        return "Tour 2/4: press P, then Enter, to write a key."
    if down:
        return f"Tour 4/4: the data survived. Press U to restart {down[0].name}."
    if leaders[0].term == 1:
        return f"Tour 3/4: press K to crash the leader, {leaders[0].name}."
    return FINISHED
