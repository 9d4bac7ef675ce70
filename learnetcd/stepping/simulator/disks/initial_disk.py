"""The contents of a real member's disk when its recording began.

    begin S10276657743932975437
    snapshot 0ad3017b22526f6f74223a...      the snapshot and the members, as etcd writes them
    database 0000000000000000040000...      the v3 store, if it was ever used
    entry 1@1 08011001...                   the entries after the snapshot, in etcd's encoding
    state 2 10276657743932975437 7          term, vote, commit index

A simulated run starts with empty disks, so its recording holds its entire history. A server may
have been running before recording started. In that case the recording begins with the disk's
contents, which are all that a member knows after a restart. They are stored as the bytes that
`learnetcd.etcd.storage` produces.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.storage import backend, mapping
from learnetcd.etcd.store_v2.snapshot_json import InvalidStoreSnapshotError
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire import raftpb
from learnetcd.util.fast_dataclass import fast_dataclass

KEYWORDS = ("begin", "snapshot", "database", "entry", "state")
"""The keywords that start these lines in a recording."""


@fast_dataclass(frozen=True, slots=True)
class InitialDisk:
    """The initial state of one real member."""

    member: int
    """The member's id, a large number like those that etcd generates."""
    hard_state: HardState
    entries: tuple[Entry, ...]
    snapshot: bytes = b""
    """The snapshot in etcd's encoding, or empty if the member has none yet."""
    database: bytes = b""
    """The encoded v3 store, or empty if there is none."""

    @staticmethod
    def from_stored(member: int, stored: StoredState) -> InitialDisk:
        """Capture the state that a member starts with."""
        has_snapshot = stored.snapshot.index > 0
        snapshot = mapping.to_snapshot(stored.snapshot).encode() if has_snapshot else b""
        v3 = stored.snapshot.v3
        database = backend.serialize_store(v3) if isinstance(v3, Mvcc) else b""
        return InitialDisk(member, stored.hard_state, stored.entries, snapshot, database)

    def stored(self) -> StoredState:
        """The state that the member starts with. Raises `UserError` if the snapshot is invalid."""
        snapshot = Snapshot(0, 0, Configuration(()))
        if self.snapshot:
            try:
                snapshot = mapping.from_snapshot(raftpb.Snapshot.decode(self.snapshot))
            except (ValueError, InvalidStoreSnapshotError) as error:
                raise UserError(f"Cannot read S{self.member}'s snapshot: {error}") from None
        if self.database:
            snapshot = replace(snapshot, v3=backend.read(backend.MemoryDatabase(self.database)))
        return StoredState(snapshot, self.hard_state, self.entries)

    def lines(self) -> list[str]:
        """Serialize the disk. This is the inverse of `parse`."""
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
    """Parse lines that start with one of `KEYWORDS`, raising `ValueError` for an invalid one."""
    disks: list[InitialDisk] = []
    entries: list[Entry] = []
    member = 0
    snapshot = b""
    database = b""
    for tokens in lines:
        match tokens:
            case ["begin", name] if name.startswith("S"):
                member = int(name[1:])
                snapshot = b""
                database = b""
                entries = []
            case ["snapshot", data]:
                snapshot = bytes.fromhex(data)
            case ["database", data]:
                database = bytes.fromhex(data)
            case ["entry", name, data]:
                entry = mapping.from_entry(raftpb.Entry.decode(bytes.fromhex(data)))
                if str(entry) != name:
                    raise ValueError(f"entry {entry} is labeled {name}")
                entries.append(entry)
            case ["state", term, vote, commit_index]:
                state = HardState(int(term), int(vote), int(commit_index))
                disks.append(InitialDisk(member, state, tuple(entries), snapshot, database))
            case _:
                raise ValueError("unknown kind of line")
    return tuple(disks)
