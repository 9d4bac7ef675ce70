"""The window: the records written since the last sync, which a crash may lose.

Records covered by a completed sync are durable, so a crash can affect only those written since. We
call them the *window* at the end of the log. Any of them may be missing, because a disk writes each
512-byte sector atomically but may write the sectors in any order.

    entry 7   state   entry 8   state   | entry 9   state |
                                        |     window      |

The WAL does not record where its window starts. However, a member always syncs before it responds,
and writes nothing further until that sync is done, so a window can only have this form:

    S* E* S* M?      states that only advance the commit index (they need no sync); entries;
                     the accompanying state; a snapshot marker

When several batches share a sync, all their entries are written first, followed by only the last of
their states (see `Window`).

Suppose that a hole is followed by `entry, state, entry`. There must have been a sync between the
two entries, by which time the missing data was on disk, so the hole is corruption rather than a
torn write. `could_share_one_sync` implements this test. `wal` maintains the order when writing, and
`tail` relies on it when reading.

One limitation remains. A hole followed by only one batch is indistinguishable from a torn write and
is treated as one, because the format has no room for more information. The remedy is redundancy: in
a three-member cluster, Raft keeps two more copies of the log.

Differs: if a block in the middle of the log is lost, etcd truncates the log there and drops the
valid records after it, even though they were acknowledged (Alagappan et al., Protocol-Aware
Recovery, FAST 2018). We detect this corruption from the order of the writes and refuse to start.

Source: etcd 3.4 wal/wal.go Save, raft MustSync.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import field

from learnetcd.etcd.storage.directory import SnapshotName
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.wire import raftpb, walpb
from learnetcd.util.fast_dataclass import fast_dataclass

# The form `S* E* S* M?` and its reverse, as patterns over one byte per record: the record's type.
_S, _E, _M = RecordType.STATE, RecordType.ENTRY, RecordType.SNAPSHOT
_ONE_WINDOW = re.compile(b"%c*%c*%c*%c?" % (_S, _E, _S, _M))
_BACKWARDS = re.compile(b"%c?%c*%c*%c*" % (_M, _S, _E, _S))


def could_share_one_sync(kinds: Iterable[int]) -> bool:
    """Whether this sequence of record types could have been written with no sync in between.

    Some records may be missing, since any subsequence of a window is also a valid window. The crc
    and metadata records never qualify: they form a segment's header, which is synced before the
    segment is renamed into place.
    """
    return _ONE_WINDOW.fullmatch(bytes(kinds)) is not None


def last_window(kinds: Sequence[int]) -> int:
    """The number of records at the end of the log that may not have been synced."""
    backwards = _BACKWARDS.match(bytes(reversed(kinds)))
    return backwards.end() if backwards else 0


# --- writing ------------------------------------------------------------------------------------


@fast_dataclass(slots=True)
class Window:
    """The records written by one sync, in the order of these fields."""

    early_state: raftpb.HardState | None = None
    """A state appended before the first entry, which must stay ahead of the entries.

    When a snapshot from the leader has replaced the log, this state makes the snapshot take effect.
    An entry written before it would extend a log that no longer exists.
    """
    entries: list[raftpb.Entry] = field(default_factory=list)
    hard_state: raftpb.HardState | None = None
    marker: SnapshotName | None = None
    barrier: bool = False
    """Whether `hard_state` must be durable before later entries, which then need another sync."""

    def try_merge(self, later: Window) -> bool:
        """Merge a later window into this one if possible, and return whether it was merged."""
        if self.marker is not None or (self.barrier and later.entries):
            return False
        if later.entries and not self.entries:
            self.early_state, self.hard_state = self.hard_state, None
        self.entries += later.entries
        self.hard_state = later.hard_state or self.hard_state
        self.marker = later.marker
        self.barrier = self.barrier or later.barrier
        return True

    def records(self) -> list[tuple[RecordType, bytes]]:
        """The type and data of each record, in write order."""
        records = []
        if self.early_state is not None:
            records.append((RecordType.STATE, self.early_state.encode()))
        records += [(RecordType.ENTRY, entry.encode()) for entry in self.entries]
        if self.hard_state is not None:
            records.append((RecordType.STATE, self.hard_state.encode()))
        if self.marker is not None:
            marker = walpb.Snapshot(self.marker.index, self.marker.term)
            records.append((RecordType.SNAPSHOT, marker.encode()))
        return records
