"""Log entries and changes of keys, as plain values."""

from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Entry:
    """One entry of a Raft log."""

    index: int
    """Its position in the log, starting at 1."""
    term: int
    """The term in which a leader created it."""
    command: str
    """What it does, such as `put x=1` or `no-op`."""
    key: str | None = field(default=None, repr=False)
    """The key of a put or a delete."""
    value: str | None = field(default=None, repr=False)
    """The value of a put."""


@dataclass(frozen=True, slots=True)
class Change:
    """A change to one key, as a watch reports it."""

    key: str
    value: str | None
    """None if the key was deleted."""
    revision: int
