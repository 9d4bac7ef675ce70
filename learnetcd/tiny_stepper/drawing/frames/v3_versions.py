"""A copied v3 store, as `view_model.store` reads it."""

from collections.abc import Iterator

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames import v3_keyspace
from learnetcd.view_model.model.board import REVISION_AXIS
from learnetcd.view_model.store.versions import Keys, Lease, Version


class KeyspaceVersions:
    """One member's store. A copy from before its latest compaction has what that has dropped."""

    unit = axis = REVISION_AXIS

    def __init__(
        self, store: v3_keyspace.Keyspace, uncompacted: v3_keyspace.Keyspace | None = None
    ) -> None:
        self._store = store
        self._uncompacted = uncompacted or store
        self._current = [shown_version(version) for _, version in sorted(store.current.items())]
        self.revision = store.revision
        self.compacted = store.compacted
        self.key_count = len(self._current)

    def changes_at(self, revision: int) -> list[Version]:
        """The changes that one revision made, even if they were compacted recently."""
        store = self._uncompacted if revision < self.compacted else self._store
        return [shown_version(one) for one in store.history if one.revision == revision]

    def remembers(self, revision: int) -> bool:
        """Whether `changes_at` is complete for a revision."""
        return self._uncompacted.compacted <= revision <= self.revision

    def history(self, key: bytes) -> Iterator[Version]:
        """The retained versions of a key, newest first."""
        name = key.decode("latin-1")
        return (shown_version(one) for one in reversed(self._store.history) if one.key == name)

    def current(self, keys: Keys) -> Iterator[Version]:
        """The existing keys of a range."""
        return (version for version in self._current if version.key in keys)

    def lease(self, lease_id: int) -> Lease | None:
        """A lease, unless it has ended."""
        if lease_id not in self._store.leases:
            return None
        keys = [version.key for version in self._current if version.lease == lease_id]
        only_key = keys[0] if len(keys) == 1 else None
        return Lease(self._store.leases[lease_id].ttl_s, len(keys), only_key)


def as_bytes(text: str) -> bytes:
    """The tiny edition's keys and values have one character for each byte."""
    return text.encode("latin-1", errors="replace")


def shown_keys(keys: api.Keys) -> Keys:
    """Convert a range."""
    return Keys(as_bytes(keys.start), None if keys.end == api.Keys().end else as_bytes(keys.end))


def shown_version(version: v3_keyspace.Version) -> Version:
    """Convert a version."""
    value = None if version.value is None else as_bytes(version.value)
    return Version(
        as_bytes(version.key),
        version.revision,
        value,
        version.create_revision,
        version.lease,
        number=version.number,
    )
