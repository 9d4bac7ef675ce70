"""Trace events about the v3 store: transactions, leases, compactions and watchers."""

from typing import ClassVar

from learnetcd.etcd.tracing.event import Name, TraceEvent, Work
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import (
    count,
    format_lease_id,
    join_truncated,
    join_with_and,
    member_name,
    printable,
)

MAX_KEYS = 8
"""The maximum number of keys listed in a sentence."""


def describe_keys(keys: tuple[bytes, ...]) -> str:
    """List keys as `a, b`, ending a long list with `and 12 more`."""
    names = join_truncated(keys, MAX_KEYS, lambda key: key.decode("utf-8", "backslashreplace"))
    return printable(names)


@fast_dataclass(slots=True)
class BranchTaken(TraceEvent):
    """A transaction evaluated its comparisons and selected a branch."""

    source: ClassVar[str] = "learnetcd.etcd.store_v3.transaction:choose_branch"
    work: ClassVar[Work] = ("COMPARE.verdict",)
    citation: ClassVar[str] = "etcd 3.4 etcdserver/apply.go, compareToPath"
    comparisons: tuple[tuple[bool, str], ...]
    """For each comparison, whether it was true, and a description."""
    succeeded: bool

    @property
    def branch(self) -> str:
        """`then` or `else`."""
        return "then" if self.succeeded else "else"

    def sentence(self, me: str, name: Name = member_name) -> str:
        reasons = "; ".join(text for _, text in self.comparisons) or "there are no comparisons"
        return f"{me} takes the transaction's {self.branch} branch: {reasons}."


@fast_dataclass(slots=True)
class KeysCompacted(TraceEvent):
    """The history of all keys was compacted up to a revision."""

    source: ClassVar[str] = "learnetcd.etcd.store_v3.mvcc:Mvcc.compact"
    work: ClassVar[Work] = ("begin_compaction",)
    citation: ClassVar[str] = "etcd 3.4 mvcc/kvstore.go, Compact"
    revision: int
    current: int
    keys: tuple[bytes, ...] = ()
    """The deleted keys whose history was removed entirely."""
    records: int = 0
    """The number of old versions and tombstones that were removed."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        gone = f", including all of {describe_keys(self.keys)}" if self.keys else ""
        return (
            f"{me} compacts its history before revision {self.revision}: "
            f"it discards {count(self.records, 'old version')}{gone}."
        )


@fast_dataclass(slots=True)
class LeaseClockStarted(TraceEvent):
    """A new leader restarted the timers of all leases."""

    source: ClassVar[str] = "learnetcd.etcd.member.leases:start_clock_if_leader"
    citation: ClassVar[str] = "etcd 3.4 lease/lessor.go, Promote"
    leases: tuple[int, ...]
    extra_ms: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        leases = join_with_and([f"lease {format_lease_id(lease)}" for lease in self.leases])
        return f"{me}, the new leader, resets {leases} to the full TTL plus {self.extra_ms:,} ms."


@fast_dataclass(slots=True)
class LeaseTimeUp(TraceEvent):
    """The leader found that a lease has expired because no client renewed it."""

    source: ClassVar[str] = "learnetcd.etcd.member.leases:revoke_expired"
    citation: ClassVar[str] = "etcd 3.4 etcdserver/server.go, run: expired leases"
    lease: int
    keys: int
    """The number of keys attached to the lease."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} proposes revoking lease {format_lease_id(self.lease)}, which has expired "
            f"({count(self.keys, 'key')} attached)."
        )


@fast_dataclass(slots=True)
class LeaseEnded(TraceEvent):
    """A lease was revoked, and its keys were deleted."""

    source: ClassVar[str] = "learnetcd.etcd.store_v3.mvcc:Mvcc.revoke"
    work: ClassVar[Work] = ("leases.remove", "delete")
    citation: ClassVar[str] = "etcd 3.4 lease/lessor.go, Revoke"
    lease: int
    keys: tuple[bytes, ...]
    revision: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        lease = format_lease_id(self.lease)
        if not self.keys:
            return f"{me} revokes lease {lease}, which has no keys."
        noun = "key" if len(self.keys) == 1 else "keys"
        keys = f"{noun} {describe_keys(self.keys)}"
        return f"{me} revokes lease {lease} and deletes {keys} at revision {self.revision}."


@fast_dataclass(slots=True)
class V3WatcherTold(TraceEvent):
    """A notification was sent to a v3 watcher."""

    source: ClassVar[str] = "learnetcd.etcd.member.api_v3.v3_watches:notify_watcher"
    work: ClassVar[Work] = ("NotifyV3Watcher",)
    citation: ClassVar[str] = "etcd 3.4 mvcc/watchable_store.go, notify"
    request_id: int
    told: str
    """A description of the notification."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} notifies watcher {self.request_id}: {self.told}."
