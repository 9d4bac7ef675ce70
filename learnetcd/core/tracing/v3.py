"""Trace events about the v3 store: transactions, leases, compactions and watchers."""

from __future__ import annotations

from typing import ClassVar

from learnetcd.core.tracing.elections import Name
from learnetcd.core.tracing.event import TraceEvent, member_name
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.text import id_text, printable

MOST_KEYS = 8
"""The maximum number of keys listed in a sentence."""


def in_words(keys: tuple[bytes, ...]) -> str:
    """List keys as `a, b`, ending a long list with `and 12 more`."""
    names = (printable(key.decode("utf-8", "backslashreplace")) for key in keys[:MOST_KEYS])
    more = f" and {len(keys) - MOST_KEYS} more" if len(keys) > MOST_KEYS else ""
    return ", ".join(names) + more


@fast_dataclass(slots=True)
class BranchTaken(TraceEvent):
    """A transaction evaluated its comparisons and selected a branch."""

    source: ClassVar[str] = "learnetcd.core.mvcc.transaction:choose"
    citation: ClassVar[str] = "etcd 3.4 etcdserver/apply.go, compareToPath"
    comparisons: tuple[tuple[bool, str], ...]
    """For each comparison, whether it was true, and a description."""
    succeeded: bool

    @property
    def branch(self) -> str:
        """`then` or `else`."""
        return "then" if self.succeeded else "else"

    def sentence(self, me: str, name: Name = member_name) -> str:
        if not self.comparisons:
            return f"{me} compares nothing, so the transaction takes its {self.branch} branch."
        found = "; ".join(words for _, words in self.comparisons)
        return f"{me} compares: {found}. So the transaction takes its {self.branch} branch."


@fast_dataclass(slots=True)
class KeysCompacted(TraceEvent):
    """The history of all keys was compacted up to a revision."""

    source: ClassVar[str] = "learnetcd.core.mvcc.mvcc:Mvcc.compact"
    citation: ClassVar[str] = "etcd 3.4 mvcc/kvstore.go, Compact"
    revision: int
    current: int
    keys: tuple[bytes, ...] = ()
    """The deleted keys whose history was removed entirely."""
    records: int = 0
    """The number of old versions and tombstones that were removed."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        gone = f"; nothing is left of {in_words(self.keys)}" if self.keys else ""
        return (
            f"{me} forgets how its keys were before revision {self.revision} (versions: "
            f"{self.records}{gone}); the current one is {self.current}."
        )


@fast_dataclass(slots=True)
class LeaseClockStarted(TraceEvent):
    """A new leader restarted the timers of all leases."""

    source: ClassVar[str] = "learnetcd.core.member.leases:begin_if_elected"
    citation: ClassVar[str] = "etcd 3.4 lease/lessor.go, Promote"
    leases: tuple[int, ...]
    extra_ms: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} leads now, and gives each lease its whole time again and {self.extra_ms} ms "
            f"more: {', '.join(map(id_text, self.leases))}."
        )


@fast_dataclass(slots=True)
class LeaseTimeUp(TraceEvent):
    """The leader found that a lease has expired because no client renewed it."""

    source: ClassVar[str] = "learnetcd.core.member.leases:end_what_is_due"
    citation: ClassVar[str] = "etcd 3.4 etcdserver/server.go, run: expired leases"
    lease: int
    keys: int
    """The number of keys attached to the lease."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} finds that the time of lease {id_text(self.lease)} is up, and proposes its end "
            f"(keys: {self.keys})."
        )


@fast_dataclass(slots=True)
class LeaseEnded(TraceEvent):
    """A lease was revoked, and its keys were deleted."""

    source: ClassVar[str] = "learnetcd.core.mvcc.mvcc:Mvcc.revoke"
    citation: ClassVar[str] = "etcd 3.4 lease/lessor.go, Revoke"
    lease: int
    keys: tuple[bytes, ...]
    revision: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        if not self.keys:
            return f"{me} ends lease {id_text(self.lease)}, which has no keys."
        keys = in_words(self.keys)
        return (
            f"{me} ends lease {id_text(self.lease)}, and removes {keys} (revision {self.revision})."
        )


@fast_dataclass(slots=True)
class V3WatcherTold(TraceEvent):
    """A notification was sent to a v3 watcher."""

    source: ClassVar[str] = "learnetcd.core.member.api_v3.v3_watching:tell_one"
    citation: ClassVar[str] = "etcd 3.4 mvcc/watchable_store.go, notify"
    request_id: int
    told: str
    """A description of the notification."""
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} tells the watcher of request {self.request_id}: {self.told}."
