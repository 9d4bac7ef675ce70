"""The view of one member's v3 store: its keys and their history, its leases and its watchers.

V3StoreView(revision=4, compacted=3, keys=(V3KeyView("x", ...),), leases=..., ...)
"""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class VersionView:
    """The state of a key after one change."""

    revision: int
    value: str
    version: int
    """The number of puts since the key was created; 0 if this change deleted it."""
    is_object: bool = False
    """Whether `value` describes a Kubernetes object, or a change to one."""

    @property
    def when(self) -> str:
        """When the change happened: `version 3 at 4` is the key's third put, in revision 4."""
        if self.is_object:
            return f"resourceVersion {self.revision}"
        if not self.version:
            return f"deleted at {self.revision}"
        return f"version {self.version} at {self.revision}"


@dataclass(frozen=True, slots=True)
class V3KeyView:
    """One key and its history."""

    key: str
    versions: tuple[VersionView, ...]
    """The versions, newest first. A long history is truncated."""
    lease: int
    """The ID of its lease, or 0 if it has none."""
    is_cut: bool
    """Whether older versions have been compacted."""
    object_name: str = ""
    """The Kubernetes object that the key holds: `ConfigMap default/hello`."""


@dataclass(frozen=True, slots=True)
class LeaseView:
    """One lease and its clock."""

    id: int
    ttl: int
    """The TTL in seconds, measured from the latest keep-alive."""
    left: int | None
    """The seconds remaining on this member's clock, or None if it is not the leader."""
    keys: tuple[str, ...]

    @property
    def clock(self) -> str:
        """The TTL in words: `1 of 2 s left` at the leader, `granted for 2 s` elsewhere."""
        if self.left is None:
            return f"granted for {self.ttl} s"
        return f"{self.left} of {self.ttl} s left"


@dataclass(frozen=True, slots=True)
class V3WatcherView:
    """One watcher."""

    id: int
    """The number of the client's request."""
    keys: str
    """The key or range that it watches: `x`, `a to c`."""
    seen: int
    """The watcher has received every relevant event up to this revision."""
    is_woken: bool = False
    """Whether it was notified of the store's latest change."""

    def __str__(self) -> str:
        """`c5 watches x, has seen 4`."""
        if self.is_woken:
            return f"c{self.id} watches {self.keys}, notified of {self.seen}"
        return f"c{self.id} watches {self.keys}, has seen {self.seen}"


@dataclass(frozen=True, slots=True)
class V3StoreView:
    """The v3 store at one member."""

    revision: int = 0
    """0 if unavailable, as for a real etcd that is observed from outside."""
    compacted: int = 0
    """The oldest readable revision if the store has been compacted, otherwise 0."""
    keys: tuple[V3KeyView, ...] = ()
    """The keys sorted by name, including deleted ones."""
    leases: tuple[LeaseView, ...] = ()
    watchers: tuple[V3WatcherView, ...] = ()
    branch: str = ""
    """The branch that the last transaction took: `then` or `else`; empty if there was none."""
    comparisons: tuple[tuple[bool, str], ...] = ()
    """The comparisons of that transaction: whether each held, and what was found."""
    accounts: tuple[str, ...] = ()
    """Users and roles, a line each: `user ann: clerk`, `role clerk: write x`."""

    @property
    def title(self) -> str:
        """The store's heading: `revision 4, compacted at 3`."""
        if not self.revision:
            return "its v3 store is not visible from here"
        if self.compacted:
            return f"revision {self.revision}, compacted at {self.compacted}"
        return f"revision {self.revision}"

    def keys_changed_in(self, revision: int) -> tuple[V3KeyView, ...]:
        """The keys changed in `revision`, or in the latest revision if none are found."""
        for wanted in (revision, self.revision):
            found = [
                key
                for key in self.keys
                if any(version.revision == wanted for version in key.versions)
            ]
            if found:
                return tuple(found)
        return ()
