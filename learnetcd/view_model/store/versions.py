"""What is true: the versions of keys, in the same terms for every store.

For the v2 store, "revision" stands for the etcd index, and old versions are its recent events.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import field
from typing import NamedTuple, Protocol
from unicodedata import category

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import bytes_to_text, count
from learnetcd.view_model.labels import Label, key_label, value_label
from learnetcd.view_model.model.board import REVISION_AXIS

SCAN_LIMIT = 50
"""No search looks at more keys, versions or requests than this, however large the run is."""

SAMPLE_LENGTH = 16
"""How many characters of a value are examined to tell whether it is binary."""


def key_text(key: bytes) -> Label:
    """A key, without the padding of a v2 in-order key."""
    return key_label(re.sub(rb"/(?=\d{20}\b)0{8,}(?=\d)", "/…".encode(), key))


def plain_value_text(value: bytes) -> Label:
    """A value. A binary one is shown as its size."""
    start = bytes_to_text(value[: 4 * SAMPLE_LENGTH])[:SAMPLE_LENGTH]
    if not any(category(character) in ("Cc", "Cs") for character in "".join(start.split())):
        return value_label(value)
    return Label(count(len(value), "byte") if len(value) < 1000 else f"{len(value) // 1000} kB")


@fast_dataclass(frozen=True, slots=True)
class Version:
    """The state of one key from one revision on."""

    key: bytes
    revision: int
    value: bytes | None
    """None if the key does not exist."""
    created: int = 0
    lease: int = 0
    expires_ns: int | None = None
    is_expiry: bool = False
    """Whether a v2 event says that the key expired."""
    is_dir: bool = False
    number: int = 0
    """etcd's `version`: the puts since the key was created."""
    format_value: Callable[[bytes], Label] = field(default=plain_value_text, compare=False)
    """It is called only for the few versions that are shown, because an object must be decoded."""

    @property
    def value_text(self) -> Label:
        """Its value, as it is shown."""
        return self.format_value(self.value or b"")

    @property
    def row_id(self) -> str:
        """The ID of its key's row. A huge key is identified by its end and its length."""
        return f"key {self.key[-200:].hex()} {len(self.key)}"

    @property
    def id(self) -> str:
        """The ID of its tile on that row."""
        return f"{self.row_id} at {self.revision}"

    @property
    def event_id(self) -> str:
        """The ID of its tile among the v2 events."""
        return f"event of {self.id}"

    @property
    def label(self) -> Label:
        """`x=1`, `no x`, or `x/` for a directory."""
        key = key_text(self.key)
        if self.is_dir:
            return Label(key, "/")
        return Label("no ", key) if self.value is None else Label(key, "=", self.value_text)


class Keys(NamedTuple):
    """The keys from `low` up to, but not including, `high`. The default is every key."""

    low: bytes = b""
    high: bytes | None = None

    def __contains__(self, key: object) -> bool:
        assert isinstance(key, bytes)
        return self.low <= key and (self.high is None or key < self.high)

    @property
    def is_one_key(self) -> bool:
        """Whether it can hold no key but `low`."""
        return self.high == self.low + b"\0"


def range_text(keys: Keys | None) -> str:
    """Describe a range of keys: `x`, `jobs/*` or `a to c`."""
    if keys is None:
        return "all keys"
    if keys.high is None:
        has_lower_bound = bool(keys.low.strip(b"\0"))
        return Label("keys from ", key_text(keys.low)) if has_lower_bound else "all keys"
    if keys.is_one_key:
        return key_text(keys.low)
    prefix = keys.low.rstrip(b"\xff")
    if prefix and keys.high == prefix[:-1] + bytes([prefix[-1] + 1]):
        return Label(key_text(keys.low), "*")
    return Label(key_text(keys.low), " to ", key_text(keys.high))


class Lease(NamedTuple):
    """An existing lease."""

    ttl_s: int
    key_count: int
    only_key: bytes | None


class Versions(Protocol):
    """The store of one member."""

    unit: str
    """What its counter is called."""
    axis: str
    revision: int
    compacted: int
    key_count: int

    def changes_at(self, revision: int) -> list[Version]:
        """The changes that one revision made, even if they were compacted recently."""

    def remembers(self, revision: int) -> bool:
        """Whether `changes_at` is complete for a revision."""

    def history(self, key: bytes) -> Iterator[Version]:
        """The latest retained versions of a key, newest first."""

    def current(self, keys: Keys) -> Iterator[Version]:
        """The first existing keys of a range."""

    def lease(self, lease_id: int, /) -> Lease | None:
        """A lease, unless it has ended."""


def is_discarded(store: Versions, version: Version) -> bool:
    """Whether compaction has made a version unreadable. The v2 store is never compacted."""
    if store.unit != REVISION_AXIS or version.revision >= store.compacted:
        return False
    kept = (old for old in store.history(version.key) if old.revision <= store.compacted)
    return version.value is None or next(kept, None) != version


def latest_version(store: Versions, key: bytes) -> Version | None:
    """The newest version of a key, which may be a tombstone."""
    return next(store.history(key), None)


def changes_since(store: Versions, first: int) -> list[Version]:
    """The changes from a revision on, oldest first."""
    return [change for at in range(first, store.revision + 1) for change in store.changes_at(at)]
