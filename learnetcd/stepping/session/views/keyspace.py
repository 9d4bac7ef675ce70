"""The key space of the v2 store, as clients see it at one member."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class KeyView:
    """One key or directory in the store of one member."""

    path: str
    value: str
    is_dir: bool
    created_index: int
    modified_index: int
    seconds_left: int | None
    """Its time to live; None without one."""


@dataclass(frozen=True, slots=True)
class KeyspaceView:
    """The key space that clients see at one member."""

    etcd_index: int
    keys: tuple[KeyView, ...]
    """Each directory before its contents."""
    watchers: tuple[str, ...]
    """`c12 watches /jobs recursively`."""
    events: tuple[str, ...]
    """The newest first: `9 set x=1`."""
    ring: tuple[int, int] = (0, 0)
    """The event history available to watchers, as (oldest index, length). It includes events for
    the cluster's internal keys.
    """
    ring_size: int = 0
    """The history's capacity. When it is full, the oldest event is discarded."""
