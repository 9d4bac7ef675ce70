"""Trace events about log replication: appending, sending, acknowledging and committing entries."""

from typing import Any, ClassVar

from learnetcd.etcd.tracing.event import Name, TraceEvent, Work, join_member_names
from learnetcd.etcd.tracing.rule import Verdict
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import describe_entries, member_name


@fast_dataclass(slots=True)
class LeaderAppended(TraceEvent):
    """A leader appended entries to its own log."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:append_as_leader"
    work: ClassVar[Work] = ("log.append",)
    citation: ClassVar[str] = "Raft §5.3; Figure 2, rules for leaders"
    first: int
    last: int
    term: int
    empty: bool
    """Whether the first entry has no data, like the no-op entry that starts a leader's term."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        if self.empty:
            return f"{me} appends a no-op entry at index {self.first} to start term {self.term}."
        entries = describe_entries(self.first, self.last)
        return f"{me} appends {entries} to its log in term {self.term}."


@fast_dataclass(slots=True)
class ProposalForwarded(TraceEvent):
    """A follower forwarded a proposal to its leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:propose"
    work: ClassVar[Work] = ("raft.send",)
    citation: ClassVar[str] = "etcd/raft stepFollower; Thesis §6.2"
    leader: int
    count: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} forwards the proposal to the leader, {name(self.leader)}."


@fast_dataclass(slots=True)
class ProposalDropped(TraceEvent):
    """A proposal was dropped and will never be committed."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:propose"
    work: ClassVar[Work] = ("drop_proposal",)
    citation: ClassVar[str] = "etcd/raft ErrProposalDropped"
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} drops the proposal: {self.reason}."


@fast_dataclass(slots=True)
class AppendSent(TraceEvent):
    """A leader sent AppendEntries: new entries, a probe, or an updated commit index."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:send_append"
    work: ClassVar[Work] = ("raft.send",)
    citation: ClassVar[str] = "Raft §5.3"
    member: int
    first: int
    last: int
    previous_index: int
    previous_term: int
    commit_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        contents = describe_entries(self.first, self.last)
        if self.previous_index:
            contents += f", previous entry {self.previous_index}@{self.previous_term}"
        if self.commit_index:
            contents += f", commit index {self.commit_index}"
        return f"{me} sends AppendEntries to {name(self.member)}: {contents}."


@fast_dataclass(slots=True)
class HeartbeatsSent(TraceEvent):
    """A leader sent a heartbeat to every other member."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:broadcast_heartbeat"
    work: ClassVar[Work] = ("raft.send",)
    citation: ClassVar[str] = "Raft §5.2"
    members: tuple[int, ...]
    read_round: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        if not self.members:
            return f"{me} has no followers to send heartbeats to."
        why = f" to confirm its leadership (round {self.read_round})" if self.read_round else ""
        return f"{me} sends a heartbeat to {join_member_names(self.members, name)}{why}."


@fast_dataclass(slots=True)
class HeartbeatHeard(TraceEvent):
    """A follower received a heartbeat from its leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:handle_heartbeat"
    work: ClassVar[Work] = ("election_started_at",)
    citation: ClassVar[str] = "Raft §5.2"
    leader: int
    commit_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} receives a heartbeat from {name(self.leader)} and resets its election timer."


@fast_dataclass(slots=True)
class EntriesAccepted(TraceEvent):
    """The previous entry matched. The acknowledgment is sent once the entries are durable."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:append_entries"
    work: ClassVar[Work] = ("log.append", "send_promise")
    citation: ClassVar[str] = "Raft §5.3; Figure 2, AppendEntries"
    leader: int
    first: int
    last: int
    previous_index: int
    previous_term: int
    already_there: bool

    def sentence(self, me: str, name: Name = member_name) -> str:
        if self.last < self.first:
            action = "accepts an empty AppendEntries"
        elif self.already_there:
            action = f"already has {describe_entries(self.first, self.last)}"
        else:
            action = f"appends {describe_entries(self.first, self.last)}"
        why = f": their logs match up to entry {self.previous_index}" if self.previous_index else ""
        return f"{me} {action} from {name(self.leader)}{why}."


@fast_dataclass(slots=True)
class EntriesRemoved(TraceEvent):
    """A follower removed entries that conflicted with its leader's log."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:truncate_on_conflict"
    work: ClassVar[Work] = ("truncate_on_conflict", "log.append")
    citation: ClassVar[str] = "Raft §5.3; Figure 2, AppendEntries step 3"
    first: int
    last: int
    verdict: Verdict[Any]
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} removes {describe_entries(self.first, self.last)}: {self.verdict.because()}."


@fast_dataclass(slots=True)
class AppendRefused(TraceEvent):
    """A follower rejected AppendEntries because the previous entry did not match."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:reject_append"
    work: ClassVar[Work] = ("reject_append",)
    citation: ClassVar[str] = "Raft §5.3; Figure 2, AppendEntries step 2"
    leader: int
    verdict: Verdict[Any]
    hint_index: int
    hint_term: int = 0

    def sentence(self, me: str, name: Name = member_name) -> str:
        hint = f"try index {self.hint_index}"
        if self.hint_term and self.hint_index == self.verdict.facts.previous_index:
            # That index has just failed, so it is the term that tells the leader where to go.
            hint = f"try an entry of term {self.hint_term} or earlier"
        return (
            f"{me} rejects {name(self.leader)}'s AppendEntries: {self.verdict.because()} "
            f"(hint: {hint})."
        )


@fast_dataclass(slots=True)
class AppendNotNeeded(TraceEvent):
    """AppendEntries was ignored because it started before the follower's commit index."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:handle_append"
    work: ClassVar[Work] = ("send_promise",)
    citation: ClassVar[str] = "etcd/raft handleAppendEntries"
    leader: int
    commit_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} skips an old AppendEntries: it has committed up to entry {self.commit_index}."


@fast_dataclass(slots=True)
class NextIndexMovedBack(TraceEvent):
    """A leader lowered a follower's next index to find the point where their logs match."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:handle_append_rejection"
    work: ClassVar[Work] = ("handle_rejection", "send_append")
    citation: ClassVar[str] = "Raft §5.3"
    member: int
    previous_index: int
    next_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} lowers {name(self.member)}'s next index to {self.next_index}: "
            f"their logs do not match at entry {self.previous_index}."
        )


@fast_dataclass(slots=True)
class MatchAdvanced(TraceEvent):
    """A member acknowledged that it has stored entries durably."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:handle_append_response"
    work: ClassVar[Work] = ("acknowledge",)
    citation: ClassVar[str] = "Raft §5.3; Figure 2, matchIndex"
    member: int
    match_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        if name(self.member) == me:
            return f"{me} counts its own copy: its log is on disk up to entry {self.match_index}."
        extent = f"the log up to entry {self.match_index}"
        return f"{me} learns that {name(self.member)} has {extent} on disk."


@fast_dataclass(slots=True)
class ModeChanged(TraceEvent):
    """A leader changed a member's replication mode: probe, replicate or snapshot."""

    source: ClassVar[str] = "learnetcd.etcd.raft.progress:Progress"
    citation: ClassVar[str] = "etcd/raft design.md, Progress"
    aside: ClassVar[bool] = True
    member: int
    mode: str
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        member = name(self.member)
        actions = {
            "probe": f"probes {member} one message at a time",
            "replicate": f"streams entries to {member}",
            "snapshot": f"sends a snapshot to {member}",
        }
        return f"{me} now {actions[self.mode]}: {self.reason}."


@fast_dataclass(slots=True)
class EntryCommitted(TraceEvent):
    """A leader committed entries that a quorum has stored. They can no longer be lost."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:advance_commit"
    work: ClassVar[Work] = ("commit_to", "match_indexes", "quorum_index")
    citation: ClassVar[str] = "Raft §5.3, §5.4.2"
    first: int
    last: int
    verdict: Verdict[Any]
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        extent = "entry" if self.first == self.last else "up to entry"
        return f"{me} commits {extent} {self.last}: {self.verdict.because()}."


@fast_dataclass(slots=True)
class CommitHeldBack(TraceEvent):
    """A quorum has stored an entry, but the leader cannot commit it yet."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:advance_commit"
    work: ClassVar[Work] = ("quorum_index", "match_indexes")
    citation: ClassVar[str] = "Raft §5.4.2, Figure 8"
    index: int
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        why = self.verdict.because()
        return f"{me} cannot commit entry {self.index}, although a majority has it: {why}."


@fast_dataclass(slots=True)
class CommitLearned(TraceEvent):
    """A follower learned a new commit index from its leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.replication:update_commit_index"
    work: ClassVar[Work] = ("commit_to",)
    citation: ClassVar[str] = "Raft §5.3; Figure 2, AppendEntries step 5"
    first: int
    last: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        verb = "is" if self.first == self.last else "are"
        return f"{me} learns that {describe_entries(self.first, self.last)} {verb} committed."


@fast_dataclass(slots=True)
class EntriesDurable(TraceEvent):
    """Entries became durable and will now survive a crash of this member."""

    source: ClassVar[str] = "learnetcd.etcd.raft.send_after_sync:handle_saved"
    work: ClassVar[Work] = ("mark_durable_to", "release_promises")
    citation: ClassVar[str] = "Raft Figure 2: log[] is persistent"
    first: int
    last: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} now has {describe_entries(self.first, self.last)} safely on disk."


@fast_dataclass(slots=True)
class SnapshotSent(TraceEvent):
    """A leader sent a snapshot, because it has compacted entries that a follower needs."""

    source: ClassVar[str] = "learnetcd.etcd.raft.compaction:send_snapshot"
    work: ClassVar[Work] = ("raft.send",)
    citation: ClassVar[str] = "Raft §7"
    member: int
    index: int
    first_index: int
    """The first index that is still in the leader's log."""
    next_index: int

    @property
    def is_beyond_log(self) -> bool:
        """Whether the follower is ahead of the leader, as it can be after a lost commit."""
        return self.next_index > self.first_index

    def sentence(self, me: str, name: Name = member_name) -> str:
        member = name(self.member)
        if self.is_beyond_log:
            return f"{me} sends InstallSnapshot to {member}, which is ahead of {me}'s own log."
        return (
            f"{me} sends InstallSnapshot (index {self.index}) to {member}, "
            f"which needs the compacted entry {self.next_index}."
        )


@fast_dataclass(slots=True)
class SnapshotHeldBack(TraceEvent):
    """A snapshot was withheld because the follower has not responded recently."""

    source: ClassVar[str] = "learnetcd.etcd.raft.compaction:send_snapshot"
    citation: ClassVar[str] = "etcd/raft maybeSendSnapshot"
    member: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        member = name(self.member)
        return f"{me} does not send a snapshot to {member}: it has not responded recently."


@fast_dataclass(slots=True)
class SnapshotAccepted(TraceEvent):
    """A follower replaced its entire log with a snapshot from the leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.compaction:handle_snapshot"
    work: ClassVar[Work] = ("log.restore",)
    citation: ClassVar[str] = "Raft §7; Figure 13"
    leader: int
    index: int
    removed_to: int
    """The last index of the log that was replaced."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} replaces its log with {name(self.leader)}'s snapshot at index {self.index}."


@fast_dataclass(slots=True)
class SnapshotNotNeeded(TraceEvent):
    """A follower already had everything in a snapshot that it received."""

    source: ClassVar[str] = "learnetcd.etcd.raft.compaction:handle_snapshot"
    citation: ClassVar[str] = "Raft Figure 13, steps 5 and 6"
    leader: int
    index: int
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} skips {name(self.leader)}'s snapshot at index {self.index}: {self.reason}."
