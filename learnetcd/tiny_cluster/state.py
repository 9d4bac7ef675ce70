"""A member's state, copied out of its objects and off its disk.

It depends only on the Raft lab's interface, so any correct design can be shown. The timer and the
count toward a majority are added if the class keeps them as the tiny edition does.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from learnetcd.tiny import raft as ours
from learnetcd.tiny.codec import decode
from learnetcd.tiny.raft import Entry, HardState, Snapshot
from learnetcd.tiny_cluster.disk import Disk
from learnetcd.tiny_cluster.guard import InterfaceError

ROLES = ("follower", "candidate", "leader")
WAL_NAME = "tiny.wal"


@dataclass(frozen=True)
class Log:
    """A snapshot, and the entries after it."""

    snapshot: Snapshot
    entries: tuple[Entry, ...]

    @property
    def last_index(self) -> int:
        """The index of its last entry, which may be in the snapshot."""
        return self.snapshot.index + len(self.entries)

    def with_compacted(self, earlier: Log) -> tuple[Entry, ...]:
        """Its entries, after those that its snapshot has taken from an earlier log."""
        count = self.snapshot.index - earlier.snapshot.index
        if 0 < count <= len(earlier.entries):
            compacted = earlier.entries[:count]
            if compacted[-1].term == self.snapshot.term:
                return compacted + self.entries
        return self.entries

    def holds(self, entry: Entry) -> bool:
        """Whether an entry is in the log, or covered by the snapshot."""
        position = entry.index - self.snapshot.index - 1
        return position < 0 or entry in self.entries[position : position + 1]


@dataclass(frozen=True)
class State:
    """One member. Two states are equal if nothing but a timer or a count has changed."""

    name: str
    role: str
    """One of `ROLES`, or "down". A member that is down has the term and the log on its disk."""
    term: int
    voted_for: str
    log: Log
    durable: Log
    """The log that would survive a power failure."""
    leader: str = ""
    commit_index: int = 0
    applied_index: int = 0
    store: dict[str, str] = field(default_factory=dict)
    timer: tuple[int, int] | None = field(default=None, compare=False)
    """The ticks that are left of its election timeout, and its whole length."""
    supporters: frozenset[str] | None = field(default=None, compare=False)
    """A candidate's voters, or the peers that have confirmed a leader's last entry."""

    @property
    def is_up(self) -> bool:
        """Whether it is running."""
        return self.role != "down"


def state_on_disk(name: str, disk: Disk) -> State:
    """The state of a member that is down."""
    file = disk.files.get(WAL_NAME)
    saved, log = _read_wal(file.data if file else b"")
    return State(name, "down", saved.term, saved.voted_for, log, _durable_log(disk))


def state_in_memory(name: str, member: Any, disk: Disk) -> State:  # noqa: ANN401 (a student's class)
    """The state of a running member. This runs the student's code, which may raise anything."""
    raft = member.raft
    if raft.role not in ROLES:
        raise InterfaceError(f"`role` is {raft.role!r}. Expected one of {', '.join(ROLES)}.")
    if not (isinstance(raft.term, int) and isinstance(raft.commit_index, int)):
        raise InterfaceError("`term` and `commit_index` must be integers.")
    snapshot = raft.log.snapshot
    entries = [
        Entry(int(entry.index), int(entry.term), str(entry.command))
        for entry in raft.log.after(snapshot.index)
    ]
    log = Log(Snapshot(int(snapshot.index), int(snapshot.term), ""), tuple(entries))
    vote = getattr(raft, "voted_for", None)
    if not isinstance(vote, str):
        saved = state_on_disk(name, disk)
        vote = saved.voted_for if saved.term == raft.term else ""
    nodes = getattr(member.store, "nodes", {})
    return State(
        name,
        raft.role,
        raft.term,
        vote,
        log,
        _durable_log(disk),
        leader=str(raft.leader or ""),
        commit_index=raft.commit_index,
        applied_index=member.applied_index,
        store={key.removeprefix("/"): str(node.value) for key, node in nodes.items()},
        timer=_timer(raft),
        supporters=_supporters(raft, snapshot.index + len(entries)),
    )


def _timer(raft: Any) -> tuple[int, int] | None:  # noqa: ANN401
    elapsed = getattr(raft, "election_elapsed", None)
    timeout = getattr(raft, "election_timeout", None)
    if raft.role == "leader" or not isinstance(elapsed, int) or not isinstance(timeout, int):
        return None
    return (timeout - elapsed, timeout) if 0 <= elapsed < timeout else None


def _supporters(raft: Any, last_index: int) -> frozenset[str] | None:  # noqa: ANN401
    votes = getattr(raft, "votes", None)
    matches = getattr(raft, "match_index", None)
    if raft.role == "candidate" and isinstance(votes, set):
        return frozenset(votes)
    if raft.role == "leader" and isinstance(matches, dict) and last_index:
        return frozenset(peer for peer, index in matches.items() if index == last_index)
    return None


def _durable_log(disk: Disk) -> Log:
    file = disk.durable_files.get(WAL_NAME)
    _, log = _read_wal(file.durable if file else b"")
    return log


@lru_cache(maxsize=16)
def _read_wal(data: bytes) -> tuple[HardState, Log]:
    saved = HardState(0, "")
    log = ours.Log()
    *lines, _torn = data.split(b"\n")
    for line in lines:
        match read_record(line):
            case HardState() as record:
                saved = record
            case Entry() as record:
                log.append(record)
            case Snapshot(index, term):
                log.compact(Snapshot(index, term, ""))
    return saved, Log(log.snapshot, tuple(log.entries))


@lru_cache(maxsize=1024)
def read_record(line: bytes) -> object:
    """The record in a line of the WAL, or None if it is not in the tiny edition's format."""
    try:
        return decode(line.partition(b" ")[2])
    except ValueError:
        return None
