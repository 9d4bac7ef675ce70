"""What Memory needs to know about a member, in the terms that both editions share."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from learnetcd.view_model.model.board import BoardRow

MIN_COLUMNS = 4
MAX_COLUMNS = 7

LECTURE_COLUMNS = 5
"""Of a log that does not fit anyway, a lecture shows less, in larger type."""

MISSED_COLUMNS = 3
"""How many columns a restarted member keeps free for the entries that it has missed."""


class Record(NamedTuple):
    """An entry in a log or a WAL."""

    number: int
    """Its index."""
    text: str
    is_committed: bool
    """Whether its member knows that it is."""
    was: str = ""
    """The text of the entry that it has replaced in this beat."""


class SavedKeys(NamedTuple):
    """A snapshot."""

    last_index: int = 0
    keys: Sequence[str] = ()


@dataclass(frozen=True)
class Volatile:
    """What a member has in memory, or had at its crash."""

    entries: Sequence[Record]
    """Those of its log that are within the columns."""
    first_index: int
    last_index: int
    applied_index: int
    stores: Mapping[str, Sequence[str]]
    """The keys of each store, by the name of its row."""
    revision: int = 0
    """That of its v3 store, if it is worth showing."""
    ends_uncommitted: bool = False
    """Whether no member has committed its last entry."""
    queue_length: int = 0
    """How many committed entries wait for the store."""


@dataclass(frozen=True)
class Disk:
    """The last entries of a WAL, and the snapshot before them."""

    entries: Sequence[Record]
    """They include those that are not synced, and those that the snapshot replaces."""
    snapshot: SavedKeys
    replaced_index: int
    """Recovery skips the entries up to this one."""
    synced_index: int
    """A power failure now would keep the entries up to this one."""
    reported_index: int
    """The disk has reported these entries as synced. It is higher only if the disk lies."""
    fault: str = ""
    lost: Sequence[Record] = ()
    """If the member is down, the entries that its crash has removed."""
    reported_before_crash: int = 0
    is_torn: bool = False
    has_dropped_tear: bool = False
    """Whether a restart has removed a torn record in this beat."""
    expects_snapshot: bool = False
    """Whether the snapshot has its row even before there is one."""
    loaded_instead: SavedKeys | None = None
    """What a restart has loaded, if it could not use `snapshot`."""
    has_database: bool = False

    @property
    def last_index(self) -> int:
        """The last entry that has been written."""
        return max([self.replaced_index, *(entry.number for entry in self.entries)])


TransferStatus = Literal["on its way", "received", "installed", "not needed"]


class Transfer(NamedTuple):
    """A snapshot between the member and its peer that is in flight, or has arrived in this beat."""

    last_index: int
    status: TransferStatus
    is_outgoing: bool


@dataclass(frozen=True)
class Peer:
    """The member's leader or, if it is the leader, the running follower with the shortest log."""

    id: int
    keys: Sequence[str]
    entries: Sequence[Record]
    """Those of its log that are within the columns."""
    first_index: int
    last_index: int
    synced_index: int
    match_index: int | None
    """If it is the leader, what it has counted for the member."""
    is_separated: bool
    reaches_majority: bool
    transfer: Transfer | None


class Move(NamedTuple):
    """A part of a recovery, which is drawn as one arrow. `arrows.ROWS` has their names."""

    name: str
    indexes: range
    label: str


@dataclass(frozen=True)
class MemoryFacts:
    """One member at the end of a beat."""

    id: int
    role: str
    """Empty if it is down."""
    term: int
    columns: range
    """The log indexes to show, from `choose_columns`."""
    memory: Volatile | None
    """None if it is down, and has not run recently."""
    disk: Disk
    has_leader: bool
    is_leader: bool
    peer: Peer | None
    client: BoardRow | None
    has_restarted: bool = False
    """Whether it is running, and has restarted in a recent beat."""
    is_recovering: bool = False
    """If so, routine notes are left out, because they would move the columns."""
    is_missing_entries: bool = False
    """If it is down and behind, the leader's row is that of its restart."""
    has_skipped_snapshot: bool = False
    moves: Sequence[Move] = ()
    lit_move: str = ""
    """The name of the only move, if the user takes them one at a time."""
    is_lecture: bool = False


def choose_columns(
    last_index: int, peer_index: int, recovery: range | None, *, is_lecture: bool = False
) -> range:
    """The log indexes to show, with one more than is needed, which leaves room for the notes.

    A recovery leads from the end of the log at a restart to the last entry that the member had,
    or has missed. The columns hold still for as long as its entries fit, so that no tile moves
    while the reader follows it.
    """
    # The peer's log may add columns, but must not scroll the board.
    last = max(last_index, min(peer_index, MAX_COLUMNS - 1)) + 1
    if recovery is not None:
        reach = max(recovery.start + MISSED_COLUMNS, MAX_COLUMNS - 1)
        if last_index <= (reserved := min(recovery.stop, reach) + 1):
            last = reserved
    first = max(1, last - MAX_COLUMNS + 1)
    if is_lecture and first > 1:
        first = last - LECTURE_COLUMNS + 1
    return range(first, max(last, MIN_COLUMNS) + 1)
