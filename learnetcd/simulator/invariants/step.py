"""A step of one member, with the state before and after: the input of each invariant.

    before   term 4   vote S2   follower   commit 7   last 9
    input    MessageReceived(AppendEntries term 5 from S3 ...)
    after    term 5   vote -    follower   commit 7   last 10
    effects  WriteWal(10@5), SyncWal(12)

Most steps change next to nothing: a heartbeat comes and is answered. So the judge first compares
two small pictures of the member, sorts the effects, and notes the *aspects* of the step; they wake
only the invariants that named them.

All invariants share two ghosts: `disk` has the durable records of each member, and `history` all
that the cluster has written and committed.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from learnetcd.core.member.effects import (
    Effect,
    NotifyV3Watcher,
    NotifyWatcher,
    Reply,
    SaveSnapshot,
    SendMessage,
    SyncWal,
    WriteWal,
)
from learnetcd.core.member.inputs import Input, RequestSubmitted, SnapshotSaved, WalSynced
from learnetcd.core.member.member import Member
from learnetcd.core.member.request import Request
from learnetcd.core.member.v3_request import V3Request
from learnetcd.core.raft.configuration import Configuration
from learnetcd.core.raft.entry import NO_MEMBER, Entry, Snapshot
from learnetcd.core.raft.log import RaftLog
from learnetcd.core.raft.messages import AppendEntriesReply, Message, RequestVoteReply
from learnetcd.core.raft.raft import Raft
from learnetcd.core.raft.roles import Candidate, Follower, Leader, Role
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.invariants.disk import KnownDisk
from learnetcd.simulator.invariants.history import History

# The aspects of a step, one bit each. Plain numbers: they are combined at every step, and an
# `enum.Flag` would take longer for that than most invariants take for their work.
STARTED = 1
"""The member was started, for the first time or after a crash: there is no before."""
TERM = 2
"""Its term or its vote changed."""
ROLE = 4
"""It changed its role, or is a candidate."""
LEADS = 8
"""It leads, now or before the step."""
COMMIT = 16
"""Its commit index moved."""
APPLIED = 32
"""Its applied index or its configuration changed."""
WRITTEN = 64
"""Entries or a snapshot of the leader entered its log."""
DURABLE = 128
"""It heard from its disk, or has another opinion of what is durable."""
VOTED = 256
"""It sent a vote that it granted."""
ACKNOWLEDGED = 512
"""It sent an acknowledgement."""
ASKED = 1024
"""A client asked it something, or was answered."""
WATCHED = 2048
"""A client began to watch keys of the v3 store."""


@fast_dataclass(frozen=True, slots=True)
class Picture:
    """The state of a member that the judge keeps from one step to the next."""

    term: int
    vote: int
    role: type[Role]
    commit_index: int
    applied_index: int
    last_index: int
    durable_index: int
    configuration: Configuration


def picture(raft: Raft) -> Picture:
    """Look at a member."""
    log = raft.log
    return Picture(
        raft.term,
        raft.vote,
        type(raft.role),
        log.commit_index,
        log.applied_index,
        log.last_index,
        log.durable_index,
        raft.configuration,
    )


BEFORE_THE_START = Picture(0, NO_MEMBER, Follower, 0, 0, 0, 0, Configuration(()))
"""The picture before the first step."""


class Step:
    """One input to one member and what came of it."""

    __slots__ = (
        "acknowledgements",
        "after",
        "answers",
        "aspects",
        "before",
        "committed_before",
        "disk",
        "disk_before",
        "disks",
        "entries",
        "history",
        "id",
        "input",
        "lost",
        "member",
        "notices",
        "raft",
        "snapshot",
        "v3_notices",
        "votes",
    )

    def __init__(
        self,
        member: Member,
        input: Input | None,
        before: Picture,
        after: Picture,
        disks: Mapping[int, KnownDisk],
        history: History,
    ) -> None:
        """Begin with what is known before the effects are sorted."""
        self.id = member.id
        self.member = member
        """With its store and its watchers. To look at, not to change."""
        self.raft = member.raft
        self.input = input
        """None at a start."""
        self.before = before
        self.after = after
        self.disks = disks
        """What is durable at each member, as far as it was told; the member's own included."""
        self.disk = disks[member.id]
        self.disk_before: KnownDisk | None = None
        """At a start: what its disk was known to hold when it died; None for a first start."""
        self.history = history
        self.committed_before = history.end
        """How far the cluster's log was committed before this step."""
        self.aspects = 0

        self.votes: Sequence[RequestVoteReply] = ()
        """The votes that it granted, and that are on their way now."""
        self.acknowledgements: Sequence[AppendEntriesReply] = ()
        """The acknowledgements that it sent."""
        self.answers: Sequence[Reply] = ()
        """Answers to clients."""
        self.notices: tuple[NotifyWatcher, ...] = ()
        """Events for watchers."""
        self.v3_notices: tuple[NotifyV3Watcher, ...] = ()
        """Events for watchers of the v3 store."""
        self.entries: Sequence[Entry] = ()
        """What entered its log, in order; written, not yet durable."""
        self.snapshot: Snapshot | None = None
        """A snapshot from the leader that took the place of its log."""
        self.lost: Sequence[str] = ()
        """The entries that its disk removed wrongly in this step."""

    @property
    def log(self) -> RaftLog:
        """The member's log after the step."""
        return self.raft.log

    @property
    def leads(self) -> bool:
        """Whether it is a leader after the step."""
        return self.after.role is Leader

    @property
    def was_elected(self) -> bool:
        """Whether it became the leader of a term in this step."""
        before, after = self.before, self.after
        return after.role is Leader and (before.role is not Leader or before.term != after.term)

    @property
    def still_leads(self) -> bool:
        """Whether it led the same term before this step."""
        before, after = self.before, self.after
        return after.role is Leader and before.role is Leader and before.term == after.term


def aspects_of(step: Step, effects: Iterable[Effect]) -> int:
    """The aspects of a step; sorts its effects into the fields above."""
    # First what the disk has done: what this step writes waits for a later sync.
    aspects = aspects_of_input(step)
    if effects:
        aspects |= sort_effects(step, effects)
    before, after = step.before, step.after
    if after.role is Leader:
        aspects |= LEADS
    if after.term != before.term or after.vote != before.vote:
        aspects |= TERM
    if after.role is not before.role or (after.role is Candidate and after != before):
        aspects |= ROLE
    if after.commit_index != before.commit_index:
        aspects |= COMMIT
    if (
        after.applied_index != before.applied_index
        or after.configuration is not before.configuration
    ):
        aspects |= APPLIED
    if after.durable_index != before.durable_index:
        aspects |= DURABLE
    return aspects


def aspects_of_input(step: Step) -> int:
    """Pass the driver's report of a sync to the ghosts, and note requests of clients."""
    input = step.input
    if isinstance(input, WalSynced):
        step.lost = step.disk.sync(input.batch)
        return DURABLE
    if isinstance(input, RequestSubmitted):
        return ASKED | WATCHED if is_v3_watch(input.request) else ASKED
    if isinstance(input, SnapshotSaved):
        step.disk.keep_own_snapshot(step.raft, input.index)
        step.history.forget_before(min(disk.begins for disk in step.disks.values()))
    return 0


def is_v3_watch(request: Request) -> bool:
    """Whether a client wants to watch keys of the v3 store."""
    return isinstance(request, V3Request) and isinstance(request.message, WatchCreateRequest)


def sort_effects(step: Step, effects: Iterable[Effect]) -> int:
    """Sort the effects into the fields of the step; give their aspects.

    The ghosts' disk is written to on the way, as the real one is when they are carried out.
    """
    aspects = 0
    for effect in effects:
        match effect:
            case SendMessage():
                aspects |= sort_message(step, effect.message)
            case WriteWal():
                step.disk.write(effect)
                if effect.entries:
                    step.entries = (*step.entries, *effect.entries)
                    aspects |= WRITTEN
            case SyncWal():
                step.disk.write(effect)
            case Reply():
                step.answers = (*step.answers, effect)
                aspects |= ASKED
            case NotifyWatcher():
                step.notices = (*step.notices, effect)
            case NotifyV3Watcher():
                step.v3_notices = (*step.v3_notices, effect)
                aspects |= WATCHED
            case SaveSnapshot(own=False):
                step.disk.write(effect)
                step.snapshot = effect.snapshot
                aspects |= WRITTEN
    return aspects


def sort_message(step: Step, message: Message) -> int:
    """Sort out the messages that are promises: votes and acknowledgements."""
    if isinstance(message, AppendEntriesReply):
        if not message.rejected:
            step.acknowledgements = (*step.acknowledgements, message)
            return ACKNOWLEDGED
    elif isinstance(message, RequestVoteReply) and message.granted:
        step.votes = (*step.votes, message)
        return VOTED
    return 0
