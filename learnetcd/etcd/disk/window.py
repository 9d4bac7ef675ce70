"""The window: the records since the last sync, which a crash may take.

Records that a completed sync covers are on the disk for good. So a crash can only hurt the records
written since: the *window* at the end of the log. Any of them may be missing, because a disk writes
sectors of 512 bytes, each wholly or not at all, in any order.

    entry 7   state   entry 8   state   | entry 9   state |
                                        |     window      |

A log doesn't say where its window begins. But the order in which a member writes limits what can be
in one, because it syncs before it promises, and nothing follows a promise unsynced:

    S* E* S* M?      states that only move the commit index (they need no sync); entries;
                     the state that came with them; the marker of a snapshot

Several batches may share a sync: all their entries come first then, and of their states only the
last one counts (`Window`).

So if behind a hole there is `entry, state, entry`, then a sync came between the two entries, and
what is a hole now was on the disk by then: it is no trace of a crash but damage.
`may_be_one_window` says that. `wal` keeps to the order when it writes, `tail` relies on it when it
reads.

What remains. A hole with but one batch behind it looks like a crash, and is taken for one: the
format has no room for more. The cure is a second copy on another member, of which Raft has two.

Differs: if a block in the middle of the log was lost, etcd cuts the log there and drops the good
records after it, although they were acknowledged (Alagappan and others, Protocol-Aware Recovery,
FAST 2018). Ours recognises this damage by the order of the writes, and refuses to start.

Source: etcd 3.4 wal/wal.go Save, raft MustSync.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import field

from learnetcd.core.wire import raftpb, walpb
from learnetcd.etcd.disk.directory import SnapshotName
from learnetcd.etcd.disk.record import RecordType
from learnetcd.fast_dataclass import fast_dataclass

_S, _E, _M = RecordType.STATE, RecordType.ENTRY, RecordType.SNAPSHOT
_ONE_WINDOW = re.compile(b"%c*%c*%c*%c?" % (_S, _E, _S, _M))
_BACKWARDS = re.compile(b"%c?%c*%c*%c*" % (_M, _S, _E, _S))


def may_be_one_window(kinds: Iterable[int]) -> bool:
    """Whether records of these kinds, in this order, may all be written without a sync between.

    Some of them may be missing: what is left of a window has the order of a window too. A crc or
    metadata record is at the head of a file, which is synced before the file gets its name.
    """
    return _ONE_WINDOW.fullmatch(bytes(kinds)) is not None


def last_window(kinds: Sequence[int]) -> int:
    """How many records at the end of a log may never have been synced."""
    backwards = _BACKWARDS.match(bytes(reversed(kinds)))
    return backwards.end() if backwards else 0


# --- writing ------------------------------------------------------------------------------------


@fast_dataclass(slots=True)
class Window:
    """What is written with one sync, in this order."""

    early_state: raftpb.HardState | None = None
    """From before the first entry. It stays there: when a leader's snapshot has replaced the log,
    this is the state that makes it count; an entry before it would follow a log that is gone."""
    entries: list[raftpb.Entry] = field(default_factory=list)
    hard_state: raftpb.HardState | None = None
    marker: SnapshotName | None = None

    def takes(self, later: Window) -> bool:
        """Let what comes later be part of this one, if it can."""
        if self.marker is not None:
            return False
        if later.entries and not self.entries:
            self.early_state, self.hard_state = self.hard_state, None
        self.entries += later.entries
        self.hard_state = later.hard_state or self.hard_state
        self.marker = later.marker
        return True

    def records(self) -> list[tuple[RecordType, bytes]]:
        """As they are written."""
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
