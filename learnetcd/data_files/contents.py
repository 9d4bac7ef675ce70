"""Everything that was read from a member's files, and the checks that compare those files."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from learnetcd.core.member import cluster
from learnetcd.core.store.snapshot_json import InvalidStoreSnapshotError, decode_store
from learnetcd.core.wire import raftpb
from learnetcd.core.wire.protobuf import MalformedMessageError
from learnetcd.data_files import entries
from learnetcd.data_files.database import DatabaseIndex, parse_member
from learnetcd.data_files.findings import (
    DISCARD_TORN_WRITE,
    REPLACE_MEMBER,
    SKIP_SNAPSHOT,
    USE_ANOTHER_BACKUP,
    Damage,
    Progress,
)
from learnetcd.data_files.key_index import KeyIndex, index_v2_store
from learnetcd.data_files.paths import DataPaths, numbers_in_name, read_error
from learnetcd.data_files.wal_index import WalIndex
from learnetcd.etcd.disk import snapshots


def read_data_files(paths: DataPaths, progress: Progress | None = None) -> DataFiles:
    """Read the files. Damage is part of the result; only an inaccessible file is an error."""
    files = DataFiles(paths)
    try:
        files.read(progress or Progress())
    except OSError as error:
        raise read_error(error) from None
    return files


class DataFiles:
    """The contents of one member's files."""

    def __init__(self, paths: DataPaths) -> None:
        """Use `read_data_files`."""
        self.paths = paths
        self.wal = WalIndex(paths.wal)
        self.database = DatabaseIndex(paths.database) if paths.database else None
        self.snapshots: list[raftpb.SnapshotMetadata] = []
        """Those that are intact, newest first."""
        self.v2_keys: KeyIndex | None = None
        """The v2 store in the newest snapshot."""
        self.members: list[cluster.ClusterMember] = []
        self.members_source = ""
        self.names: dict[int, str] = {}
        self.write_requests: Counter[bytes] = Counter()
        self.largest_writes: dict[bytes, int] = {}
        """By key, from the WAL. Both are filled only if there are no v3 keys to go by."""
        self.damage: list[Damage] = []

    @property
    def keys(self) -> KeyIndex | None:
        """The v3 store or, if that is empty, the v2 store. None if neither has a key."""
        return (self.database.keys if self.database else None) or self.v2_keys or None

    @property
    def applied_index(self) -> int:
        """The last entry whose changes are in the database."""
        return self.database.applied_index if self.database else 0

    @property
    def known_commit_index(self) -> int:
        """The WAL's commit index may lag, because etcd does not sync when only that changes."""
        return max(self.wal.state.commit, self.applied_index)

    @property
    def is_usable(self) -> bool:
        """Whether there is no damage other than a torn write."""
        return all(damage.kind == "torn write" for damage in self.damage)

    def name_of(self, member_id: int) -> str:
        """A member's name if the files have it, or else its ID."""
        return self.names.get(member_id) or f"{member_id:x}"

    def read(self, progress: Progress) -> None:
        """Read the WAL last: a running member writes it first, so it covers the other files."""
        progress.task = "Reading the snapshots"
        for path in reversed(self.paths.snapshots):
            with suppress(FileNotFoundError):  # a running etcd deletes its oldest files
                self._read_snapshot(path)
        if database := self.database:
            database.read(progress)
            self.damage += database.damage
        has_v3_keys = bool(self.database and self.database.keys)
        self.wal.read(progress, (lambda _: None) if has_v3_keys else self._count_writes)
        if self.paths.wal and self.paths.given.is_dir():
            self.wal.check_last_file()
        self._collect_members()
        if self.paths.is_data_directory:
            self.damage = list(map(self._recognize_torn_snapshot, self.damage))
            self._check_database()
            self._check_log()
        elif self.database and (self.database.has_checksum or self.database.path.name != "db"):
            self.damage = [replace(damage, advice=USE_ANOTHER_BACKUP) for damage in self.damage]
        self.damage += [damage for _, damage in self.wal.damage]

    def _read_snapshot(self, path: Path) -> None:
        try:
            snapshot = snapshots.decode(path.read_bytes())
            if not self.snapshots:
                store = decode_store(snapshot.data or b"")
                self.v2_keys, self.members = index_v2_store(store), list(cluster.members(store))
                self.members_source = f"the snapshot at index {snapshot.metadata.index:,}"
                self.names = {member.id: member.name for member in self.members}
        except (snapshots.UnreadableSnapshotError, InvalidStoreSnapshotError) as error:
            self.damage.append(Damage("corruption", path, None, str(error), SKIP_SNAPSHOT))
        else:
            self.snapshots.append(snapshot.metadata)

    def _count_writes(self, entry: raftpb.Entry) -> None:
        for key, value in entries.requested_writes(entries.decode_request(entry)):
            self.write_requests[key] += 1
            if value is not None:
                self.largest_writes[key] = max(len(value), self.largest_writes.get(key, 0))

    def _collect_members(self) -> None:
        """Prefer a current snapshot: a db restored by etcd 3.4 still lists the old members."""
        members = list(self.database.members) if self.database else []
        changes = self.wal.membership_changes
        is_outdated = not self.members or (changes and changes[-1].index > self.snapshots[0].index)
        if members and (is_outdated or not self.wal.paths):
            self.members, self.members_source = list(members), "the database"
        for entry in self.wal.membership_changes:
            with suppress(MalformedMessageError):
                change = raftpb.ConfChange.decode(entry.data or b"")
                members.insert(0, parse_member(change.node_id, change.context or b""))
        self.names |= {member.id: member.name for member in members if member.name}

    @property
    def _recovery_index(self) -> int:
        """The index of the snapshot that the member would start from."""
        indexes = (snapshot.index for snapshot in self.snapshots)
        return max((index for index in indexes if index <= self.wal.state.commit), default=0)

    def _recognize_torn_snapshot(self, damage: Damage) -> Damage:
        """The WAL gets a snapshot's marker only once the file is complete."""
        marked = max([self._recovery_index, *(marker.index for marker in self.wal.markers)])
        is_unmarked = damage.path.suffix == ".snap" and numbers_in_name(damage.path)[1] > marked
        if not is_unmarked or not self.wal or self.wal.damage:
            return damage
        reason = "the snapshot is incomplete, and the WAL does not refer to it"
        return Damage("torn write", damage.path, None, reason, DISCARD_TORN_WRITE)

    def _check_database(self) -> None:
        index = self._recovery_index
        if not index or any(self.paths.snapshots[0].parent.glob(f"{index:016x}.snap.db")):
            return  # etcd moves a database that it has received into place when it starts
        if self.database is None:
            self._report_missing("there is a snapshot, but no snap/db, which etcd 3 needs")
        elif self.database.has_header and self.applied_index < index:
            self._report_missing(
                f"the database ends at entry {self.applied_index:,}, before the snapshot at "
                f"{index:,}"
            )

    def _check_log(self) -> None:
        wal = self.wal
        if not wal.paths:
            advice = (
                f"If etcd runs with --wal-dir, the WAL is there. If it is lost: {REPLACE_MEMBER}"
            )
            self._report_missing("there are no WAL files", advice)
            return
        first = numbers_in_name(wal.paths[0])[1]
        if any(damage.kind != "torn write" for _, damage in wal.damage):
            return  # that explains whatever else is missing
        if first > self._recovery_index:
            self._report_missing(f"the WAL starts at entry {first:,}, and no snapshot reaches it")
        # The database that comes with a snapshot from the leader may be ahead of the log.
        has_received_snapshot = wal.last_index > max(wal.indexes[-1:], default=0)
        if self.known_commit_index > wal.last_index and not has_received_snapshot:
            reason = (
                f"the log ends at entry {wal.last_index:,}, although entry "
                f"{self.known_commit_index:,} was committed"
            )
            if not wal.damage:
                self._report_missing(reason)
                return
            position, torn = wal.damage.pop()
            reason = f"it looks like a torn write, but {reason}"
            wal.damage.append((position, Damage("corruption", torn.path, torn.offset, reason)))

    def _report_missing(self, reason: str, advice: str = REPLACE_MEMBER) -> None:
        self.damage.append(Damage("missing data", self.paths.given, None, reason, advice))
