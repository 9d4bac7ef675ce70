"""The v3 store of one member: its keys with their past, its leases and its watchers.

V3StoreView(revision=4, compacted=3, keys=(V3KeyView("x", ...),), leases=..., ...)
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class VersionView:
    """What one change made of a key."""

    revision: int
    value: str
    version: int
    """The number of puts since the key was created; 0 if this change deleted it."""

    @property
    def when(self) -> str:
        """`version 3 at 4`: the third put of the key, in revision 4."""
        return f"{f'version {self.version}' if self.version else 'deleted'} at {self.revision}"


@dataclass(frozen=True, slots=True)
class V3KeyView:
    """One key with its past."""

    key: str
    versions: tuple[VersionView, ...]
    """The newest first. Of a long past, only these."""
    lease: int
    """0 without one."""
    is_cut: bool
    """Whether it had older versions, which compaction took."""


@dataclass(frozen=True, slots=True)
class LeaseView:
    """One lease and its clock."""

    id: int
    ttl: int
    """Seconds, from when a client keeps it alive."""
    left: int | None
    """Seconds that are left by the clock of this member; None if it does not lead."""
    keys: tuple[str, ...]

    @property
    def clock(self) -> str:
        """`1 of 2 s left`; `granted for 2 s`, where the time is not measured."""
        if self.left is None:
            return f"granted for {self.ttl} s"
        return f"{self.left} of {self.ttl} s left"


@dataclass(frozen=True, slots=True)
class V3WatcherView:
    """One watcher."""

    id: int
    """The number of the client's request."""
    keys: str
    """`x`, `a to c`."""
    seen: int
    """It has had all events up to this revision, or does not want them."""

    def __str__(self) -> str:
        """`c5 watches x, has seen 4`."""
        return f"c{self.id} watches {self.keys}, has seen {self.seen}"


@dataclass(frozen=True, slots=True)
class V3StoreView:
    """The v3 store at one member."""

    revision: int = 0
    """0 if the member does not tell: a real etcd that is watched from outside."""
    compacted: int = 0
    """The oldest revision that can be read, if compaction took what was before; else 0."""
    keys: tuple[V3KeyView, ...] = ()
    """By their names, deleted ones included."""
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
        """`revision 4, kept from 3`."""
        if not self.revision:
            return "its v3 store is not seen from here"
        return f"revision {self.revision}" + (
            f", kept from {self.compacted}" * bool(self.compacted)
        )

    def changed_in(self, revision: int) -> tuple[V3KeyView, ...]:
        """The keys that a revision changed; those of the last one if it is not there."""
        for wanted in (revision, self.revision):
            found = [
                key for key in self.keys if any(one.revision == wanted for one in key.versions)
            ]
            if found:
                return tuple(found)
        return ()
