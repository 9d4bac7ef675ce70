"""A v3 store, copied out of its objects. No method of the student's is called."""

from collections.abc import Mapping
from dataclasses import field
from typing import Any, NamedTuple

from learnetcd.util.fast_dataclass import fast_dataclass


class Version(NamedTuple):
    """One change to a key."""

    key: str
    revision: int
    value: str | None
    """None for a tombstone."""
    lease: int = 0
    number: int = 0
    """etcd's `version`: the puts since the key was created."""
    create_revision: int = 0


@fast_dataclass(frozen=True)
class Lease:
    """A lease, and when it runs out on one member's clock."""

    ttl_s: int
    deadline_ms: int | None = field(default=None, compare=False)
    """Only a leader has one, and a new lease gets it at the leader's next tick."""


@fast_dataclass(frozen=True)
class Keyspace:
    """The history and the leases of one store."""

    revision: int
    compacted: int
    history: tuple[Version, ...]
    leases: Mapping[int, Lease]

    @classmethod
    def of(cls, store: Any, renewed_at: Mapping[int, float] | None = None) -> Keyspace:  # noqa: ANN401 (a student's class)
        """Copy a `Store`, with its leases' clocks if its member has them."""
        history = tuple(version_of(event.kv) for event in store.history)
        leases = {}
        for lease in store.leases.values():
            deadline_ms = None
            if renewed_at and lease.id in renewed_at:
                deadline_ms = round(1000 * (renewed_at[lease.id] + lease.ttl))
            leases[lease.id] = Lease(lease.ttl, deadline_ms)
        return cls(store.revision, max(store.compact_revision or 0, 0), history, leases)

    @property
    def deadlines_ms(self) -> dict[int, int | None]:
        """When each lease runs out, which `==` ignores."""
        return {id_: lease.deadline_ms for id_, lease in self.leases.items()}

    @property
    def current(self) -> dict[str, Version]:
        """The latest version of each key that exists."""
        latest = {version.key: version for version in self.history}
        return {key: version for key, version in latest.items() if version.value is not None}

    def at(self, key: str, revision: int) -> Version | None:
        """A key's version at a revision, if it existed then."""
        for version in reversed(self.history):
            if version.key == key and version.revision <= revision:
                return None if version.value is None else version
        return None

    def left_ms(self, lease_id: int, now_ms: int) -> int:
        """The time until a lease runs out on this member's clock."""
        lease = self.leases[lease_id]
        if lease.deadline_ms is None:
            return 1000 * lease.ttl_s
        return max(0, lease.deadline_ms - now_ms)

    def since(self, earlier: Keyspace) -> list[Version]:
        """The changes that an earlier copy lacks."""
        return [version for version in self.history if version.revision > earlier.revision]


def version_of(kv: Any) -> Version:  # noqa: ANN401 (a student's class)
    """Copy a `KeyValue`."""
    value = kv.value if kv.version else None
    return Version(kv.key, kv.mod_revision, value, kv.lease, kv.version, kv.create_revision)


def watcher_positions(member: Any) -> tuple[int, ...]:  # noqa: ANN401 (a student's class)
    """The next revision of each of a member's watchers."""
    streams = member.streams.saved
    return tuple(one.next_revision for stream in streams for one in stream.watchers.values())
