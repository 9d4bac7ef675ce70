"""The members' stores side by side, for the end of their log rows, in both editions.

    S1  x=2  y=1
    S2  x=1  no y  behind
    S3  memory erased

A view has room for only a few keys. It takes them from the front of `Stores.keys`, and draws them
in the order of their names. The key that a step is about comes first, then those that differ, and
then the latest writes.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from types import MappingProxyType
from typing import Literal, NamedTuple

from learnetcd.view_model.labels import Label, key_label, pair_label, width_in_cells

MAX_KEYS = 4

StoreState = Literal["current", "behind", "differs", "erased"]
"""A store "differs" if it has applied as many entries as another, with another result."""


class Contents(NamedTuple):
    """What a store holds."""

    values: Mapping[bytes, bytes]
    """A large store may leave out keys, if all members leave out the same."""
    size: int
    applied_index: int
    labels: Mapping[bytes, Label] = MappingProxyType({})
    """What some keys show in place of `x=1`, such as a directory."""


@dataclass(frozen=True, slots=True)
class StoreRow:
    """One member's store."""

    member: int
    state: StoreState
    cells: tuple[str, ...] = ()
    """`x=1` or `no x` for each of the keys; empty if it has no key at all."""
    stale: tuple[bool, ...] = ()
    """For each key, whether the member that has applied the most has something else."""

    @property
    def notes(self) -> tuple[str, ...]:
        """The words after its keys, or in their place. The last one matters most."""
        if self.state == "erased":
            return ("memory erased",)  # not just "erased": etcd's database survives a crash
        notes = () if self.cells else ("empty",)
        return notes if self.state == "current" else (*notes, self.state)

    def in_order(self, positions: Sequence[int]) -> StoreRow:
        """The same row, with its keys in another order."""
        if not self.cells:
            return self
        cells = tuple(self.cells[position] for position in positions)
        stale = tuple(self.stale[position] for position in positions)
        return replace(self, cells=cells, stale=stale)


@dataclass(frozen=True, slots=True)
class Stores:
    """A few keys, as each member has them."""

    keys: tuple[str, ...]
    rows: tuple[StoreRow, ...]
    key_count: int
    """How many keys there are, including those that are left out."""
    api: str = ""
    """`v2` or `v3`, if the members' other store has keys too."""

    @property
    def headings(self) -> tuple[str, ...]:
        """The heading, by the number of keys that a view shows."""
        hidden = (self.key_count - shown for shown in range(len(self.keys) + 1))
        name = f"{self.api} stores" if self.api else "Stores"
        return tuple(f"{name} ({keys} hidden)" if keys else name for keys in hidden)

    def cells_at(self, position: int) -> list[str]:
        """What the members have for one of the keys."""
        return [row.cells[position] for row in self.rows if row.cells]

    def about(self, subjects: Collection[str]) -> Stores:
        """The same stores, with some keys in front of those that differ."""
        filled = [row for row in self.rows if row.cells]

        def rank(position: int) -> tuple[bool, bool]:
            is_agreed = not any(row.stale[position] for row in filled)
            return not _is_among(self.keys[position], subjects), is_agreed

        order = sorted(range(len(self.keys)), key=rank)
        if order == sorted(order):
            return self
        keys = tuple(self.keys[position] for position in order)
        return replace(self, keys=keys, rows=tuple(row.in_order(order) for row in self.rows))

    def fit(self, room: int) -> dict[int, int]:
        """The width of each key that fits into some cells, by its position. Spaces part them."""
        widths: dict[int, int] = {}
        for position in range(len(self.keys)):
            width = max(map(width_in_cells, self.cells_at(position)))
            if widths and width > room:
                break
            widths[position] = min(width, room)
            room -= width + 1
        return {at: widths[at] for at in sorted(widths, key=lambda at: self.keys[at])}


def compare_stores(
    members: Mapping[int, Contents | None],
    newest: Contents,
    revisions: Mapping[bytes, int],
    subjects: Collection[str] = (),
) -> Stores:
    """Compare the stores with the `newest` that any member has had. A crashed member has None.

    `revisions` orders the keys by their latest change, and `subjects` come before all others.
    """
    filled = [member for member in members.values() if member and member.size]

    def rank(key: bytes) -> tuple[bool, bool, int, bytes]:
        is_agreed = all(store.values.get(key) == newest.values.get(key) for store in filled)
        is_subject = bool(subjects) and _is_among(key_label(key), subjects)
        return not is_subject, is_agreed, -revisions.get(key, 0), key

    keys: list[bytes] = []
    key_count = 0
    if filled:
        deleted = {key for store in filled for key in store.values if key not in newest.values}
        keys = sorted([*newest.values, *deleted], key=rank)[:MAX_KEYS]
        key_count = newest.size + len(deleted)
    rows = tuple(_build_row(member, own, newest, keys) for member, own in members.items())
    return Stores(tuple(map(key_label, keys)), rows, key_count)


def _is_among(key: str, subjects: Collection[str]) -> bool:
    """A v2 request may name a key with its leading slash."""
    return key in subjects or f"/{key}" in subjects


def _build_row(
    member: int, own: Contents | None, newest: Contents, keys: Sequence[bytes]
) -> StoreRow:
    if own is None:
        return StoreRow(member, "erased")
    state: StoreState = "current"
    if (own.values, own.size) != (newest.values, newest.size):
        state = "behind" if own.applied_index < newest.applied_index else "differs"
    if not own.size:
        return StoreRow(member, state)
    cells = tuple(own.labels.get(key) or _cell(key, own.values.get(key)) for key in keys)
    stale = tuple(own.values.get(key) != newest.values.get(key) for key in keys)
    return StoreRow(member, state, cells, stale)


def _cell(key: bytes, value: bytes | None) -> Label:
    return Label("no ", key_label(key)) if value is None else pair_label(key, value)
