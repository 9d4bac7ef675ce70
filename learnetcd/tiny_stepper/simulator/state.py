"""A member's state, copied out of its objects.

It depends only on the Raft lab's interface, so any correct design can be shown. The timer and the
count toward a majority are added if the class keeps them as the tiny edition does.
"""

from collections.abc import Mapping, Sized
from dataclasses import field, replace
from enum import Enum
from functools import lru_cache
from operator import attrgetter
from typing import Any, NamedTuple

from learnetcd.hooks.entry import Change
from learnetcd.tiny.raft import Entry, Snapshot
from learnetcd.tiny_stepper.drawing.frames.tree_labels import run_time_ms
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, watcher_positions
from learnetcd.tiny_stepper.drawing.frames.v3_labels import text_of
from learnetcd.tiny_stepper.simulator.loading.guard import InterfaceError, OtherDesignError
from learnetcd.tiny_stepper.simulator.read_rounds import ReadRound
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.facts.meters import majority

ROLES = ("follower", "candidate", "leader")

_entry = lru_cache(maxsize=4096)(Entry)
"""Each step copies and compares whole logs, which is quick if equal entries are one object."""


@fast_dataclass(frozen=True)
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

    def first_conflict(self, other: Log) -> int:
        """The first index at which two logs have entries of different terms, or 0."""
        start = max(self.snapshot.index, other.snapshot.index)
        ours = self.entries[start - self.snapshot.index :]
        theirs = other.entries[start - other.snapshot.index :]
        return next((a.index for a, b in zip(ours, theirs, strict=False) if a.term != b.term), 0)


EMPTY_LOG = Log(Snapshot(0, 0, ""), ())


class StalledLoop(NamedTuple):
    """A loop that is taking no input."""

    since_ms: int
    place: str
    """The functions and lines at which it waits, outermost first."""
    is_own_inbox: bool


class StoreKeys(NamedTuple):
    """What both stores have. Where v2 counts an index, v3 counts a revision."""

    values: Mapping[str, str]
    versions: Mapping[str, object]
    """When each key was last modified."""
    changes: object
    """How many changes the store has counted, if it counts them."""


@fast_dataclass(frozen=True)
class State:
    """One member. Two states are equal if nothing but a timer or a count has changed."""

    name: str
    role: str = "down"
    """One of `ROLES`, one that a copy has added, or "down", with what it would recover."""
    term: int = 0
    voted_for: str = ""
    log: Log = EMPTY_LOG
    durable: Log = EMPTY_LOG
    """The log that it would recover from what is durable."""
    durable_vote: tuple[int, str] = field(default=(0, ""), compare=False)
    """The term and the vote that a running member would recover."""
    leader: str = ""
    commit_index: int = 0
    applied_index: int = 0
    store: dict[str, str] = field(default_factory=dict)
    """The keys of the v2 API."""
    versions: dict[str, object] = field(default_factory=dict, compare=False)
    """The `modified_index` of each key, which a compare-and-swap depends on."""
    directories: frozenset[str] | None = None
    """None unless its keys form a tree."""
    deadlines_ms: dict[str, int] = field(default_factory=dict)
    """When its keys and directories expire, on the clock of the run."""
    store_index: object = field(default=None, compare=False)
    """How many changes its store has counted, if it counts them."""
    timer: tuple[int, int] | None = field(default=None, compare=False)
    """The ticks that are left of its election timeout, and its whole length."""
    voters: frozenset[str] | None = field(default=None, compare=False)
    """The members whose votes a candidate or a leader has counted."""
    match_index: Mapping[str, int] | None = field(default=None, compare=False)
    """How far a leader knows each peer's log to match its own."""
    next_index: Mapping[str, int] | None = field(default=None, compare=False)
    quorum: int = field(default=0, compare=False)
    """The votes or copies that it requires, if that is not a majority."""
    stall: StalledLoop | None = field(default=None, compare=False)
    keyspace: Keyspace | None = None
    """Its v3 store, which shares no keys with `store`. The core has none."""
    watchers: tuple[int, ...] = field(default=(), compare=False)
    """The `next_revision` of each of its v3 watchers."""
    read_round: ReadRound | None = field(default=None, compare=False)
    lease_round: ReadRound | None = field(default=None, compare=False)
    roster: tuple[str, ...] = ()
    """The members whose majority it needs, or needed before a crash; the core has none."""
    roster_changes: int = 0
    """How many additions and removals have led to that roster."""
    cluster: int = 0
    """How many restores have led to its cluster."""
    is_new: bool = False
    """It has been added, but has never run."""
    has_left: bool = False
    """It has been removed, and its process has ended."""

    def round_of(self, request_id: int) -> ReadRound | None:
        """The round that serves a v3 read or renewal, unless it waits for the next."""
        rounds = (self.read_round, self.lease_round)
        return next((one for one in rounds if one and request_id in one.requests), None)

    @property
    def is_up(self) -> bool:
        """Whether it is running."""
        return self.role != "down"

    def keys_of(self, *, v3: bool) -> StoreKeys:
        """The keys of one of its two stores."""
        if not v3:
            return StoreKeys(self.store, self.versions, self.store_index)
        if self.keyspace is None:
            return StoreKeys({}, {}, None)
        current = {text_of(key): version for key, version in self.keyspace.current.items()}
        values = {key: text_of(version.value) for key, version in current.items()}
        revisions = {key: version.revision for key, version in current.items()}
        return StoreKeys(values, revisions, self.keyspace.revision)

    def sharing(self, earlier: State) -> State:
        """The same state, with the earlier one's log and store if they have not changed."""
        names = ["log", "store", "versions"]
        ours, theirs = self.keyspace, earlier.keyspace
        if ours and theirs and ours.deadlines_ms == theirs.deadlines_ms:  # `==` ignores them
            names.append("keyspace")
        old = {name: getattr(earlier, name) for name in names}
        return replace(
            self, **{name: old[name] for name in names if old[name] == getattr(self, name)}
        )

    def looks_like(self, other: State) -> bool:
        """Whether Raft is at the same point in both. A value may hold a timestamp."""
        outline = attrgetter("role", "term", "voted_for", "commit_index", "log.last_index", "timer")
        return outline(self) == outline(other)


def newest_roster(states: Mapping[str, State]) -> tuple[str, ...]:
    """The latest roster by which a member counts. In the core, that is all members."""
    newest = max(states.values(), key=attrgetter("cluster", "is_up", "roster_changes", "roster"))
    return newest.roster or tuple(states)


def log_of(raft: Any) -> Log:  # noqa: ANN401 (a student's class)
    """Copy a Raft's log."""
    snapshot = raft.log.snapshot
    entries = [
        _entry(int(entry.index), int(entry.term), str(entry.command))
        for entry in raft.log.after(snapshot.index)
    ]
    return Log(Snapshot(int(snapshot.index), int(snapshot.term), ""), tuple(entries))


def state_in_memory(name: str, member: Any, saved: State | None) -> State:  # noqa: ANN401 (a student's class)
    """The state of a running member. This runs the student's code, which may raise anything."""
    raft = member.raft
    role = _role(name, raft)
    if not (isinstance(raft.term, int) and isinstance(raft.commit_index, int)):
        raise InterfaceError("`term` and `commit_index` must be integers.")
    log = log_of(raft)
    vote = getattr(raft, "voted_for", None)
    if not isinstance(vote, str):
        vote = saved.voted_for if saved and saved.term == raft.term else ""
    nodes = _nodes(member.store)
    return State(
        name,
        role,
        raft.term,
        vote,
        log,
        saved.log if saved else log,
        durable_vote=(saved.term, saved.voted_for) if saved else (0, ""),
        leader=str(raft.leader or ""),
        commit_index=raft.commit_index,
        applied_index=getattr(member, "applied_index", raft.commit_index),
        store={key: str(node.value) for key, node in nodes.items()},
        versions={key: getattr(node, "modified_index", None) for key, node in nodes.items()},
        store_index=getattr(member.store, "index", None),
        timer=None if role == "leader" else _timer(raft),
        voters=_voters(raft) if role in ("candidate", "leader") else None,
        match_index=_indexes(raft, "match_index") if role == "leader" else None,
        next_index=_indexes(raft, "next_index") if role == "leader" else None,
        quorum=_unusual_quorum(raft),
    )


def with_both_stores(state: State, member: Any) -> State:  # noqa: ANN401 (a copy's class)
    """Add a whole member's directories, its deadlines and its v3 store."""
    clocks = member.leases.clocks  # only a leader has them
    directories = {
        path.removeprefix("/"): node.modified_index
        for path, node in member.store.nodes.items()
        if node.value is None
    }
    deadlines_ms = {
        path.removeprefix("/"): run_time_ms(deadline)
        for path, deadline in member.store.tree.deadlines.by_key.items()
    }
    return replace(
        state,
        versions=state.versions | directories,
        directories=frozenset(directories),
        deadlines_ms=deadlines_ms,
        keyspace=Keyspace.of(member.v3, clocks and clocks.renewed_at),
        watchers=watcher_positions(member),
    )


def changes_after(store: Any, index: int) -> list[Change]:  # noqa: ANN401 (a student's class)
    """A store's changes after an index, if it keeps a history as the tiny edition does."""
    try:
        nodes = [event.node for event in store.history if event.index > index]
        return [
            Change(node.key.removeprefix("/"), node.value, node.modified_index)
            for node in nodes
            if not getattr(node, "is_directory", False)
        ]
    except AttributeError, TypeError:
        return []


def _unusual_quorum(raft: object) -> int:
    quorum = getattr(raft, "quorum", None)
    peers = getattr(raft, "peers", None)
    if not isinstance(quorum, int) or not isinstance(peers, Sized):
        return 0
    return 0 if quorum == majority(len(peers) + 1) else max(1, quorum)


def _role(name: str, raft: Any) -> str:  # noqa: ANN401
    """A copy may add roles. If it renames ours, the checks would miss its leaders."""
    role = raft.role.name.lower() if isinstance(raft.role, Enum) else raft.role
    if isinstance(role, str) and role:
        is_renamed = role.lower() in (*ROLES, "down") or raft.leader == name
        if role in ROLES or not is_renamed:
            return role
    raise OtherDesignError(
        f"`role` is {raft.role!r}. You may add roles, but keep the names {', '.join(ROLES)}."
    )


def _timer(raft: Any) -> tuple[int, int] | None:  # noqa: ANN401
    elapsed = getattr(raft, "election_elapsed", None)
    timeout = getattr(raft, "election_timeout", None)
    if not isinstance(elapsed, int) or not isinstance(timeout, int):
        return None
    return (timeout - elapsed, timeout) if 0 <= elapsed < timeout else None


def _voters(raft: Any) -> frozenset[str] | None:  # noqa: ANN401
    votes = getattr(raft, "votes", None)
    return frozenset(votes) if isinstance(votes, set) else None


def _indexes(raft: object, attribute: str) -> dict[str, int] | None:
    indexes = getattr(raft, attribute, None)
    if not isinstance(indexes, dict):
        return None
    return {peer: index for peer, index in indexes.items() if isinstance(index, int)}


def _nodes(store: object) -> dict[str, Any]:
    """The nodes by key, from the attribute `nodes`, or else from the store's only mapping."""
    nodes = getattr(store, "nodes", None)
    if not isinstance(nodes, Mapping):
        attributes = getattr(store, "__dict__", {}).values()
        mappings = [value for value in attributes if isinstance(value, Mapping)]
        if len(mappings) != 1:
            return {}
        nodes = mappings[0]
    return {
        str(key).removeprefix("/"): node
        for key, node in nodes.items()
        if getattr(node, "value", None) is not None
    }
