"""The tiny edition's tour: an election, a write, and that write's way through the tasks.

As in `tour`, the next step follows from the frame.
"""

from __future__ import annotations

from learnetcd.view_model.model import Frame

PREFERENCE = "has_seen_tiny_tour"

START = "Tour 1/3: press → until a leader is elected. Esc skips the tour."
ELECT = "Tour 1/3: press → until there is a leader and the cluster is idle."
NO_LEADER = "Tour 1/3: your request needs a leader first. Press → to elect one."
WRITE = "Tour 2/3: press Shift-P, then Enter, to write a key."
FOLLOW = "Tour 3/3: keep pressing e to follow the request through the tasks."
FINISHED = "Tour complete. Press ← to go back, or i to see where each task waits."


def next_tiny_hint(frame: Frame) -> str:
    """What the user should do next."""
    states = [client.state for client in frame.clients]
    running = [member for member in frame.members if member.up]
    has_leader = any(member.role == "leader" for member in running)
    if "waiting" in states and has_leader:
        return FOLLOW
    if "ok" in states:
        return FINISHED
    if len(running) < len(frame.members):
        return "Tour: press U to restart the member that is down."
    if frame.groups:
        return "Tour: press H to heal the partition."
    if "waiting" in states:
        return NO_LEADER
    if not any(member.term for member in running):
        return START
    is_replicated = all(0 < member.commit_index == member.last_index for member in running)
    return WRITE if has_leader and is_replicated else ELECT
