"""The initial disk: what a real member found on its disk when its recording began.

    begin S10276657743932975437
    snapshot 0ad3017b22526f6f74223a...      the snapshot and the members, as etcd writes them
    database 0000000000000000040000...      the v3 store, if it was ever used
    entry 1@1 08011001...                   the log after it, each entry as etcd writes it
    state 2 10276657743932975437 7          term, vote, commit index

A simulated run begins with empty disks, so its recording holds all of its past. A server may have
run before its recording began; then the recording begins with the content of its disk, which is
all that a member knows after a start. It is kept as bytes, as they come from `learnetcd.etcd.disk`.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.raft.configuration import Configuration
from learnetcd.core.raft.entry import Entry, HardState, Snapshot, Stored
from learnetcd.core.store.snapshot_json import SavedStoreRefused
from learnetcd.core.wire import raftpb
from learnetcd.errors import UserError
from learnetcd.etcd.disk import backend, mapping
from learnetcd.fast_dataclass import fast_dataclass

WORDS = ("begin", "snapshot", "database", "entry", "state")
"""The first words of its lines."""


@fast_dataclass(frozen=True, slots=True)
class InitialDisk:
    """The start of one member that was not simulated."""

    member: int
    """Its id: a big number, as etcd makes them."""
    hard_state: HardState
    entries: tuple[Entry, ...]
    snapshot: bytes = b""
    """etcd's bytes; none for a member that has no snapshot yet."""
    database: bytes = b""
    """The same for the v3 store."""

    @staticmethod
    def of(member: int, stored: Stored) -> InitialDisk:
        """Keep what a member is started with."""
        has_snapshot = stored.snapshot.index > 0
        snapshot = mapping.to_snapshot(stored.snapshot).encode() if has_snapshot else b""
        v3 = stored.snapshot.v3
        database = backend.packed(v3) if isinstance(v3, Mvcc) else b""
        return InitialDisk(member, stored.hard_state, stored.entries, snapshot, database)

    def stored(self) -> Stored:
        """The state that the member starts with; a `UserError` if the snapshot can't be read."""
        snapshot = Snapshot(0, 0, Configuration(()))
        if self.snapshot:
            try:
                snapshot = mapping.from_snapshot(raftpb.Snapshot.decode(self.snapshot))
            except (ValueError, SavedStoreRefused) as error:
                raise UserError(f"The snapshot of S{self.member} can't be read: {error}") from None
        if self.database:
            snapshot = replace(snapshot, v3=backend.read(backend.Bytes(self.database)))
        return Stored(snapshot, self.hard_state, self.entries)

    def lines(self) -> list[str]:
        """Write it down; `parse` reads it back."""
        state = self.hard_state
        lines = [f"begin S{self.member}"]
        if self.snapshot:
            lines.append(f"snapshot {self.snapshot.hex()}")
        if self.database:
            lines.append(f"database {self.database.hex()}")
        for entry in self.entries:
            lines.append(f"entry {entry} {mapping.to_entry(entry).encode().hex()}")
        return [*lines, f"state {state.term} {state.vote} {state.commit_index}"]


def parse(lines: Sequence[Sequence[str]]) -> tuple[InitialDisk, ...]:
    """Read all lines that begin with one of `WORDS`; a `ValueError` if one is wrong."""
    found: list[InitialDisk] = []
    entries: list[Entry] = []
    member, snapshot, database = 0, b"", b""
    for words in lines:
        match words:
            case ["begin", name] if name.startswith("S"):
                member, snapshot, database, entries = int(name[1:]), b"", b"", []
            case ["snapshot", data]:
                snapshot = bytes.fromhex(data)
            case ["database", data]:
                database = bytes.fromhex(data)
            case ["entry", name, data]:
                entry = mapping.from_entry(raftpb.Entry.decode(bytes.fromhex(data)))
                if str(entry) != name:
                    raise ValueError(f"entry {entry} is called {name}")
                entries.append(entry)
            case ["state", term, vote, commit_index]:
                state = HardState(int(term), int(vote), int(commit_index))
                found.append(InitialDisk(member, state, tuple(entries), snapshot, database))
            case _:
                raise ValueError("no such line")
    return tuple(found)
