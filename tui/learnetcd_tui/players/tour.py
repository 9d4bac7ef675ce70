"""The first-run tour: an election, a write, a rewind, a crash, a recovery, and a look inside.

Both editions have it. Its next step follows from the frame, so keys can be pressed in any order.
"""

from pathlib import Path
from typing import NamedTuple

from learnetcd.view_model.model import Frame, Member, StageView
from learnetcd_tui.painters.state import StageState

PREFERENCE = "has_seen_tour"
SPARE_PANE = "spare"
"""A wide window shows Why without a key."""

COMPLETE = "Tour complete."
FINISHED = (
    f"{COMPLETE} Next, take the course: quit, and run make lab or learnetcd lab.\n"
    "To step through the trio code first, press / and type tiny."
)
SAVED_VOTE = "self.save(HardState(self.term, voted_for=candidate))"
"""The line that the README deletes."""
SKIPPED = "The tour is closed. To take it later, press s and choose tour."
SKIPPED_IN_TINY = "The tour is closed. To take it later, press / and type tour."
WATCH_RECOVERY = "Press Tab to watch it recover, one part at a time."
NEXT_BOX = "Press → for the next box, or ? for the code behind this one."
GO_FORWARD = "press → to go forward again."
NO_OP = "a new leader first commits an empty entry, a no-op. Press →."
AFTER_CRASH = "Press Shift-U to restart it and watch it recover, or → to go on without it."


class Tour:
    """How far the user is, where the frame cannot tell."""

    def __init__(self) -> None:
        self.is_on = False
        self.is_complete = False
        """Whether the user has seen the last hint."""
        self.tab = ""
        """The pane's open tab, or `SPARE_PANE`."""
        self._has_followed_request = False
        """Whether they have seen a request's last box in Inside."""
        self._has_rewound = False
        self._has_asked = False
        self._has_looked_back = False
        """Whether the third step is over, so that a tab or a rewind must not return to it."""
        self._last_number = 0

    def hint(self, state: StageState, offer: str, *, ending: str, is_urgent: bool) -> str:
        """What to do next. Inside may `offer` a replay, which comes first if it `is_urgent`."""
        view = state.view
        board = view.beat.board
        if state.is_playing or state.is_racing:
            return ""
        if view.number == 0:  # the tour may be taken again
            self._has_followed_request = self._has_rewound = self._has_asked = False
            self._has_looked_back = False
        self._has_rewound |= 0 < view.number < self._last_number and not board
        self._has_asked |= self.tab in ("why", "code")
        self._last_number = view.number
        if board and board.request and not offer:
            has_response = "result" in board.verbs
            self._has_followed_request |= has_response
            if board.is_replay or not has_response:
                return AFTER_CRASH if view.beat.kind == "crash" else NEXT_BOX
        if hint := self._look_back(view) or next_tour_hint(view.beat.after):
            self._has_looked_back |= self._has_rewound and hint.startswith("Tour 4/6")
            return offer if is_urgent else hint
        if self._has_followed_request:
            self.is_complete = True
            return ending
        return _last_hint(is_inside=state.shows_map, offer=offer)

    def _look_back(self, view: StageView) -> str:
        """After the first write, and before the crash."""
        cluster = _describe(view.beat.after)
        is_first_term = cluster.leader is not None and cluster.leader.term == 1
        if cluster.down or _repair(cluster) or not (is_first_term and cluster.has_written):
            return ""
        is_waiting = any(client.state == "waiting" for client in cluster.frame.clients)
        if self._has_looked_back:
            return f"Tour 4/6: {GO_FORWARD}" if is_waiting and not view.at_end else ""
        if not self._has_rewound:
            return "" if is_waiting else "Tour 3/6: you can go back in time. Press ← to rewind."
        if self.tab == SPARE_PANE:
            why = "Tour 3/6: the pane on the right says why this step happened. Press → to go on."
            return why if is_waiting and not view.at_end else ""
        if not self._has_asked:
            return "Tour 3/6: press ? to ask why this step happened."
        if self.tab == "why":
            return "Tour 3/6: press ? again for the code behind this step."
        if self.tab == "code":
            return "Tour 3/6: press Esc to close the code."
        return f"Tour 3/6: {GO_FORWARD}" if is_waiting and not view.at_end else ""


def invite_edit(path: str, text: str) -> str:
    """The last hint in the tiny edition, given the path and the text of its `raft.py`."""
    line = text.partition(SAVED_VOTE)[0].count("\n") + 1
    if Path(path).is_relative_to(Path.cwd()):
        path = str(Path(path).relative_to(Path.cwd()))
    return (
        f"{COMPLETE} Now see why a line is there. Leave this open, and in an editor,\n"
        f"delete line {line} of {path}, which saves a vote. Save the file.\n"
        "Or press / and Enter for the scenarios, which show what etcd is used for."
    )


class _Cluster(NamedTuple):
    """What decides the next step."""

    frame: Frame
    leader: Member | None
    down: list[Member]
    has_written: bool


def _describe(frame: Frame) -> _Cluster:
    leaders = (member for member in frame.members if member.role == "leader")
    leader = max(leaders, key=lambda member: member.term, default=None)
    down = [member for member in frame.members if member.status == "crashed"]
    tiles = (tile for member in frame.members for tile in member.log)
    has_written = any(tile.is_committed and not tile.is_no_op for tile in tiles)
    has_written |= any(member.snapshot_index > 1 for member in frame.members)  # it replaces tiles
    return _Cluster(frame, leader, down, has_written)


def awaits_no_op(frame: Frame) -> bool:
    """Whether only a new leader's no-op is under way, which the tour takes in one press."""
    return next_tour_hint(frame).endswith(NO_OP)


def next_tour_hint(frame: Frame) -> str:
    """What the user should do next in Cluster; "" once only the last step remains."""
    cluster = _describe(frame)
    leader = cluster.leader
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
        return "Tour 4/6: press → until a new leader is elected."
    return "Tour 1/6: press → until a leader is elected. Esc skips the tour."


def _await_response(cluster: _Cluster, leader: Member) -> str:
    if all(client.state != "waiting" for client in cluster.frame.clients):
        return ""
    step = " 2/6" if leader.term == 1 or not cluster.has_written else ""
    return f"Tour{step}: press → to follow the request until the client has its response."


def _await_no_op(cluster: _Cluster, leader: Member) -> str:
    if not _is_replicating_no_op(cluster.frame, leader):
        return ""
    if cluster.has_written and not cluster.down:
        return "Tour 5/6: press → until every member has caught up."
    step = "4/6" if cluster.has_written else "1/6"
    return f"Tour {step}: {NO_OP}"


def _cause_next_event(cluster: _Cluster, leader: Member) -> str:
    """The cluster is at rest, so the user writes, crashes or restarts."""
    if not cluster.has_written:
        return "Tour 2/6: press Shift-P, then Enter, to write a key."
    if len(cluster.down) > 1:
        return "Tour: a majority is still running. Press Shift-U to restart a member."
    if not cluster.down:
        crash = f"Tour 4/6: press Shift-K to crash the leader, {leader.name}."
        return crash if leader.term == 1 else ""
    name = cluster.down[0].name
    if leader.term == 1:
        return f"Tour 4/6: a majority works without {name}. Press Shift-U to restart it."
    return f"Tour 5/6: the cluster and its data survived. Press Shift-U to restart {name}."


def _last_hint(*, is_inside: bool, offer: str) -> str:
    """How to follow a write through Inside, which may `offer` to go back to one."""
    if not is_inside:
        return "Tour 6/6: press Tab for Inside, to see what a write does within a member."
    if offer:
        return f"Tour 6/6: {offer[0].lower()}{offer[1:]}"
    return "Tour 6/6: press Shift-P, then Enter, to follow a write through this member."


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
