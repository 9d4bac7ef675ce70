"""Trace events about the disk and the store: writes, syncs, applied entries and snapshots."""

from typing import ClassVar

from learnetcd.etcd.tracing.event import Name, TraceEvent, Work
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import count, describe_entries, join_with_and, member_name


@fast_dataclass(slots=True)
class MemberStarted(TraceEvent):
    """A member started and loaded its persistent state from disk."""

    source: ClassVar[str] = "learnetcd.etcd.member.member:Member.__init__"
    work: ClassVar[Work] = ("self.log", "self.role", "self.term", "self.vote")
    citation: ClassVar[str] = "Raft Figure 2, persistent state"
    snapshot_index: int
    last_index: int
    term: int
    vote: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        if not self.term and not self.last_index:
            return f"{me} starts with an empty disk."
        vote = f", a vote for {name(self.vote)}" if self.vote else ""
        snapshot = f", a snapshot at index {self.snapshot_index}" if self.snapshot_index else ""
        log = describe_entries(self.snapshot_index + 1, self.last_index)
        return f"{me} recovers from disk: term {self.term}{vote}{snapshot} and {log}."


@fast_dataclass(slots=True)
class LogWritten(TraceEvent):
    """Records were written to the write-ahead log. They are not durable until they are synced."""

    source: ClassVar[str] = "learnetcd.etcd.member.persistence:save"
    work: ClassVar[Work] = ("WriteWal", "SyncWal")
    citation: ClassVar[str] = "Raft Figure 2, persistent state; etcd wal.Save"
    batch: int
    first: int
    """The entries run from `first` to `last`. There are none if `first` exceeds `last`."""
    last: int
    term: int
    """The hard state's term, or 0 if the records include no hard state."""
    vote: int
    commit_index: int
    must_sync: bool

    def sentence(self, me: str, name: Name = member_name) -> str:
        contents = []
        if self.first <= self.last:
            contents.append(describe_entries(self.first, self.last))
        if self.term:
            contents.append(f"term {self.term}")
            if self.vote:
                contents.append(f"its vote for {name(self.vote)}")
            if self.commit_index:
                contents.append(f"commit index {self.commit_index}")
        sync = "fsync pending" if self.must_sync else "no fsync needed"
        return f"{me} writes {join_with_and(contents)} to its WAL ({sync})."


@fast_dataclass(slots=True)
class LogSynced(TraceEvent):
    """Everything written up to and including this batch is now durable."""

    source: ClassVar[str] = "learnetcd.etcd.member.persistence:handle_synced"
    work: ClassVar[Work] = ("raft.saved",)
    citation: ClassVar[str] = "Raft Figure 2: updated on stable storage before responding to RPCs"
    aside: ClassVar[bool] = True
    batch: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} completes an fsync and can now send any messages that waited for it."


@fast_dataclass(slots=True)
class EntryApplied(TraceEvent):
    """A committed entry was applied to the store."""

    source: ClassVar[str] = "learnetcd.etcd.member.apply:apply_entry"
    work: ClassVar[Work] = (
        "keys.put",
        "keys.delete",
        "leases.grant",
        "result_of",
        "change_applied",
        "_execute",
        "_check_access",
        "member.applied_index",
    )
    citation: ClassVar[str] = "Raft Figure 2: rules for all servers, lastApplied"
    index: int
    term: int
    command: object
    """A request, a description of a membership change, or None for an empty entry."""
    result: object
    """The store's event, or its error."""
    is_skipped: bool = False
    """Whether the store was left alone, because its consistent index covers the entry."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        if self.is_skipped:
            return f"{me} skips entry {self.index}, which its consistent index covers."
        command = "a no-op" if self.command is None else self.command
        failure = f", which fails ({self.result})" if isinstance(self.result, Exception) else ""
        return f"{me} applies entry {self.index}: {command}{failure}."


@fast_dataclass(slots=True)
class DeadlineSet(TraceEvent):
    """A key was given a time to live."""

    source: ClassVar[str] = "learnetcd.etcd.member.apply:apply_command"
    citation: ClassVar[str] = "etcd v2: ttl"
    key: str
    seconds: int
    """The time remaining, according to this member's clock."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        when = f"in {self.seconds:,} s" if self.seconds > 0 else "now"
        return f"{me} notes that {self.key} is due to expire {when}; the leader's clock decides."


@fast_dataclass(slots=True)
class KeysExpired(TraceEvent):
    """Keys expired according to the leader's clock, unless that rule is disabled."""

    source: ClassVar[str] = "learnetcd.etcd.member.expiry:apply"
    work: ClassVar[Work] = ("expire_next", "notify_watchers")
    citation: ClassVar[str] = "etcd v2: expiry goes through the log, so all members agree"
    keys: tuple[str, ...]
    etcd_index: int
    by_entry: bool = True
    """Whether the time came from a leader's entry rather than from the member's local clock."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        whose = "the leader's clock" if self.by_entry else "its own clock"
        return (
            f"{me} deletes {join_with_and(self.keys)}: the TTL expired according to {whose} "
            f"(etcd index {self.etcd_index})."
        )


@fast_dataclass(slots=True)
class EntriesSkipped(TraceEvent):
    """Entries waiting to be applied were skipped, because a received snapshot covers them."""

    source: ClassVar[str] = "learnetcd.etcd.member.snapshots:receive"
    citation: ClassVar[str] = "Raft §7: a snapshot replaces the entries that it covers"
    first: int
    last: int
    snapshot_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} does not need to apply {describe_entries(self.first, self.last)}: "
            f"it has a snapshot at index {self.snapshot_index}."
        )


@fast_dataclass(slots=True)
class StoreRestored(TraceEvent):
    """The store was replaced by a snapshot from the leader."""

    source: ClassVar[str] = "learnetcd.etcd.member.snapshots:restore"
    work: ClassVar[Work] = ("store",)
    citation: ClassVar[str] = "Raft §7; Figure 13, step 8"
    index: int
    etcd_index: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        v2_index = f" (etcd index {self.etcd_index})" if self.etcd_index else ""
        return (
            f"{me} has saved the snapshot at index {self.index} and restores its store from it"
            f"{v2_index}."
        )


@fast_dataclass(slots=True)
class SnapshotTaken(TraceEvent):
    """A member took a snapshot of its own store."""

    source: ClassVar[str] = "learnetcd.etcd.member.snapshots:take_if_due"
    work: ClassVar[Work] = ("capture_snapshot", "SaveSnapshot")
    citation: ClassVar[str] = "Raft §7; etcd --snapshot-count"
    index: int
    term: int
    entries: int
    """The number of entries applied since the previous snapshot."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        entries = count(self.entries, "entry", "entries")
        return f"{me} takes a snapshot at index {self.index}, after applying {entries}."


@fast_dataclass(slots=True)
class SnapshotSaved(TraceEvent):
    """A snapshot that the member took is now durable."""

    source: ClassVar[str] = "learnetcd.etcd.member.snapshots:handle_saved"
    work: ClassVar[Work] = ("raft.compact",)
    citation: ClassVar[str] = "Raft §7"
    index: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} has saved its snapshot at index {self.index}: a restart will begin there."


@fast_dataclass(slots=True)
class LogCompacted(TraceEvent):
    """A member discarded log entries that a snapshot covers."""

    source: ClassVar[str] = "learnetcd.etcd.member.snapshots:handle_saved"
    work: ClassVar[Work] = ("raft.compact",)
    citation: ClassVar[str] = "Raft §7"
    first_index: int
    """The index of the first remaining entry."""
    snapshot_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} compacts its log: the snapshot replaces the entries before {self.first_index}."
        )


@fast_dataclass(slots=True)
class MemberPanicked(TraceEvent):
    """A member detected an impossible state and stopped."""

    source: ClassVar[str] = "learnetcd.stepping.simulator.world:World.feed"
    citation: ClassVar[str] = "etcd/raft panics in the same situation"
    found: str
    """A description of the impossible state."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} stops on a failed assertion: {self.found}."
