"""The first-run tour: an election, a write, a leader crash, a recovery, and a look inside.

Both editions have it. Its next step follows from the frame, so keys can be pressed in any order.
"""

from __future__ import annotations

from typing import NamedTuple

from learnetcd.view_model.model import Frame, Member
from learnetcd_tui.painters.state import StageState

PREFERENCE = "has_seen_tour"

COMPLETE = "Tour complete."
COURSE = f"{COMPLETE} Next, take the course: quit, and run make lab or learnetcd lab."
FINISHED = f"{COURSE}\nTo step through the trio code first, press / and type tiny."
FINISHED_IN_TINY = (
    f"{COURSE}\nTo follow a write through the trio tasks first, press Shift-P, Enter, then e."
)
SKIPPED = "The tour is closed. To take it later, press s and choose tour."
NEXT_BOX = "Press → for the next box, or ? for the code behind this one."
AFTER_CRASH = "Press Shift-U to restart it and watch it recover, or → to go on without it."


class Tour:
    """How far the user is, where the frame cannot tell."""

    def __init__(self) -> None:
        self.is_on = False
        self.is_complete = False
        """Whether the user has seen the last hint."""
        self._has_followed_request = False
        """Whether they have seen a request's last box in Inside."""

    def hint(self, state: StageState, offer: str, *, ending: str, is_urgent: bool) -> str:
        """What to do next. Inside may `offer` a replay, which comes first if it `is_urgent`."""
        view = state.view
        board = view.beat.board
        if state.is_playing or state.is_racing:
            return ""
        if view.number == 0:  # the tour may be taken again
            self._has_followed_request = False
        if board and board.request and not offer:
            has_response = "result" in board.verbs
            self._has_followed_request |= has_response
            if board.is_replay or not has_response:
                return AFTER_CRASH if view.beat.kind == "crash" else NEXT_BOX
        if hint := next_tour_hint(view.beat.after):
            return offer if is_urgent else hint
        if self._has_followed_request:
            self.is_complete = True
            return ending
        return _last_hint(is_inside=state.shows_map, offer=offer)


class _Cluster(NamedTuple):
    """What decides the next step."""

    frame: Frame
    leader: Member | None
    down: list[Member]
    has_written: bool


def next_tour_hint(frame: Frame) -> str:
    """What the user should do next in Cluster; "" once only the last step remains."""
    leader = next((member for member in frame.members if member.role == "leader"), None)
    down = [member for member in frame.members if member.status == "crashed"]
    tiles = (tile for member in frame.members for tile in member.log)
    has_written = any(tile.is_committed and not tile.is_no_op for tile in tiles)
    has_written |= any(member.snapshot_index for member in frame.members)  # it replaces the tiles
    cluster = _Cluster(frame, leader, down, has_written)
    if hint := _repair(cluster):
        return hint
    if leader is None:
        return _elect(cluster)
    hints = (rule(cluster, leader) for rule in (_await_response, _await_no_op, _cause_next_event))
    return next(filter(None, hints), "")


def _repair(cluster: _Cluster) -> str:
    """A fault of the user's own comes before the tour's steps."""
    if 2 * len(cluster.down) >= len(cluster.frame.members):
        return "Tour: without a majority, nothing can be decided. Press Shift-U to restart."
    if any(not (link.a_to_b and link.b_to_a) for link in cluster.frame.links):
        return "Tour: press Shift-H to heal the partition, or → to watch it."
    return ""


def _elect(cluster: _Cluster) -> str:
    if cluster.has_written:
        return "Tour 3/5: press → until a new leader is elected."
    return "Tour 1/5: press → until a leader is elected. Esc skips the tour."


def _await_response(cluster: _Cluster, leader: Member) -> str:
    if all(client.state != "waiting" for client in cluster.frame.clients):
        return ""
    step = " 2/5" if leader.term == 1 or not cluster.has_written else ""
    return f"Tour{step}: press → to follow the request until the client has its response."


def _await_no_op(cluster: _Cluster, leader: Member) -> str:
    if not _is_replicating_no_op(cluster.frame, leader):
        return ""
    if cluster.has_written and not cluster.down:
        return "Tour 4/5: press → until every member has caught up."
    step = "3/5" if cluster.has_written else "1/5"
    return f"Tour {step}: a new leader first commits an empty entry, a no-op. Press →."


def _cause_next_event(cluster: _Cluster, leader: Member) -> str:
    """The cluster is at rest, so the user writes, crashes or restarts."""
    if not cluster.has_written:
        return "Tour 2/5: press Shift-P, then Enter, to write a key."
    if len(cluster.down) > 1:
        return "Tour: a majority is still running. Press Shift-U to restart a member."
    if not cluster.down:
        crash = f"Tour 3/5: press Shift-K to crash the leader, {leader.name}."
        return crash if leader.term == 1 else ""
    name = cluster.down[0].name
    if leader.term == 1:
        return f"Tour 3/5: a majority works without {name}. Press Shift-U to restart it."
    return f"Tour 4/5: the cluster and its data survived. Press Shift-U to restart {name}."


def _last_hint(*, is_inside: bool, offer: str) -> str:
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
