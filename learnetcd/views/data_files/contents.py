"""Everything that was read from a member's files: its snapshots, its database and its WAL.

Each reader reports the damage within its own files. `consistency` then compares them.
"""

from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.version import Release
from learnetcd.etcd.storage import snapshots, versions
from learnetcd.etcd.store_v2.snapshot_json import InvalidStoreSnapshotError, decode_store
from learnetcd.etcd.wire import raftpb
from learnetcd.util.text import text_to_bytes
from learnetcd.views.data_files import entries
from learnetcd.views.data_files.consistency import (
    check_data_directory,
    report_missing,
)
from learnetcd.views.data_files.database import DatabaseIndex
from learnetcd.views.data_files.findings import (
    KEEP_FILES,
    SKIP_SNAPSHOT,
    USE_ANOTHER_BACKUP,
    Damage,
    ReadingProgress,
)
from learnetcd.views.data_files.key_index import KeyIndex, index_v2_store
from learnetcd.views.data_files.membership import (
    apply_changes,
    decode_changes,
    list_differences,
    parse_member,
    published_members,
)
from learnetcd.views.data_files.paths import DataPaths, read_error
from learnetcd.views.data_files.wal_index import WalIndex

__all__ = ["DataFiles", "read_data_files"]


def read_data_files(paths: DataPaths, progress: ReadingProgress | None = None) -> DataFiles:
    """Read the files. Damage is part of the result; only an inaccessible file is an error."""
    files = DataFiles(paths)
    try:
        files.read(progress or ReadingProgress())
    except OSError as error:
        raise read_error(error) from None
    return files


class DataFiles:
    """The contents of one member's files."""

    def __init__(self, paths: DataPaths) -> None:
        """Start empty; `read` fills it."""
        self.paths = paths
        self.wal = WalIndex(paths.wal)
        self.database = DatabaseIndex(paths.database) if paths.database else None
        self.snapshots: list[raftpb.SnapshotMetadata] = []
        """The snapshots that are intact, newest first."""
        self.v2_keys: KeyIndex | None = None
        """The v2 store in the newest snapshot."""
        self.members: list[cluster.ClusterMember] = []
        self.members_source = ""
        """Where `members` comes from, such as `the log`."""
        self.member_differences: list[str] = []
        """What the database says otherwise, such as `lacks 8e9e05c52164694d`."""
        self.names: dict[int, str] = {}
        """The members' names by ID, including those of former members."""
        self.is_removed = False
        """Whether the cluster has removed this member."""
        self.write_requests: Counter[bytes] = Counter()
        """How often the WAL writes each key. Counted only if the database has no keys."""
        self.largest_writes: dict[bytes, int] = {}
        """The size of each key's largest value in the WAL, under the same condition."""
        self.damage: list[Damage] = []
        self.unapplied_writes = 0
        """The v3 writes that are in the WAL, but not yet in the database."""
        self.release = versions.UNKNOWN
        """The release of etcd that wrote the files, and by whose rules they are judged."""

    @property
    def keys(self) -> KeyIndex | None:
        """The v3 store or, if that is empty, the v2 store. None if neither has a key."""
        if self.database and self.database.keys:
            return self.database.keys
        return self.v2_keys or None

    @property
    def applied_index(self) -> int:
        """The last entry whose changes are in the database."""
        return self.database.applied_index if self.database else 0

    @property
    def known_commit_index(self) -> int:
        """The highest index that the files show to be committed.

        The WAL's commit index may lag, because etcd does not sync when only that changes.
        """
        return max(self.wal.state.commit, self.applied_index)

    @property
    def is_intact(self) -> bool:
        """Whether all damage is harmless."""
        return all(damage.is_harmless for damage in self.damage)

    @property
    def is_understood(self) -> bool:
        """Whether we know the format of the files well enough to judge them."""
        if self.release > versions.NEWEST:
            return False
        return all(damage.kind != "unknown format" for damage in self.damage)

    @property
    def is_usable(self) -> bool:
        """Whether etcd is known to run on this data."""
        return (
            self.is_understood
            and self.is_intact
            and not self.is_removed
            and not self.alarmed("CORRUPT")
            and not self.count_rejected_entries(self.release)
        )

    def count_rejected_entries(self, release: Release) -> int:
        """How many of the entries that etcd replays are v2 requests that this release rejects."""
        if not self.paths.is_data_directory:
            return 0
        return self.wal.format.count_rejected(release, after=self.recovery_index)

    def alarmed(self, kind: str) -> str:
        """The names of the members that have an alarm, such as `NOSPACE`."""
        alarms = self.database.alarms if self.database else []
        names = []
        for alarm in alarms:
            if getattr(alarm.alarm, "name", "") == kind:
                name = self.name_of(alarm.memberID) if alarm.memberID else "a member"
                names.append(name)
        return ", ".join(names)

    def name_of(self, member_id: int) -> str:
        """A member's name if the files have it, or else its ID."""
        return self.names.get(member_id) or f"{member_id:x}"

    def read(self, progress: ReadingProgress) -> None:
        """Read all files, and assess their damage."""
        self._read_files(progress)
        self._find_release()
        if self.paths.is_data_directory:
            self._read_received_database(progress)
        self._collect_members()
        self.is_removed = self._was_removed()
        self._assess_damage()

    def _read_files(self, progress: ReadingProgress) -> None:
        """Read each file, the WAL last: a running member writes it first, so it covers the rest."""
        progress.task = "Reading the snapshots"
        for path in reversed(self.paths.snapshots):
            with suppress(FileNotFoundError):  # a running etcd deletes its oldest files
                self._read_snapshot(path)
        if database := self.database:
            database.read(progress)
            self.damage += database.damage
        if self.database and self.database.keys:
            self.wal.read(progress, on_entry=lambda _: None)
        else:
            self.wal.read(progress, on_entry=self._count_writes)
        if self.paths.wal and self.paths.given.is_dir():
            self.wal.check_last_file()

    def _assess_damage(self) -> None:
        if self.paths.is_data_directory:
            check_data_directory(self)
        elif self.database and (self.database.has_checksum or self.database.path.name != "db"):
            self.damage = [  # a backup has no WAL to repair a torn write from
                replace(damage, kind="corruption", advice=USE_ANOTHER_BACKUP)
                for damage in self.damage
            ]
        self.damage += [damage for _, damage in self.wal.damage]
        if not self.is_understood:
            self._withhold_advice()

    def _find_release(self) -> None:
        """Take the release from the WAL or the database, which are newer than the snapshot."""
        release = self.wal.format.release
        if self.database:
            release = max(release, self.database.release)
        if release != versions.UNKNOWN:
            self.release = release

    def _withhold_advice(self) -> None:
        """Reclassify all damage as an unknown format, in which it may be perfectly in order."""

        def as_unknown(damage: Damage) -> Damage:
            return replace(damage, kind="unknown format", advice=KEEP_FILES, symptom="")

        self.damage = [
            as_unknown(damage) for damage in self.damage if damage.kind != "missing data"
        ]
        self.wal.damage = [(position, as_unknown(damage)) for position, damage in self.wal.damage]

    def _read_snapshot(self, path: Path) -> None:
        """Check a snapshot. The first intact one supplies the v2 keys, members and release."""
        try:
            snapshot = snapshots.decode(path.read_bytes())
            if not self.snapshots:
                store = decode_store(snapshot.data or b"")
                v2_keys = index_v2_store(store)
                self.members = list(cluster.members(store))
                self.v2_keys = v2_keys
                self.members_source = f"the snapshot at index {snapshot.metadata.index:,}"
                self.names = {member.id: member.name for member in self.members if member.name}
                self.release = versions.decode_release(text_to_bytes(cluster.version(store)))
        except snapshots.UnknownSnapshotFormatError, InvalidStoreSnapshotError:
            self.damage.append(Damage.undecodable(path, None, "the snapshot"))
        except snapshots.UnreadableSnapshotError as error:
            self.damage.append(Damage("corruption", path, None, str(error), SKIP_SNAPSHOT))
        else:
            self.snapshots.append(snapshot.metadata)

    def _read_received_database(self, progress: ReadingProgress) -> None:
        """Like etcd, switch from `db` to a newer database that came with a snapshot."""
        index = self.recovery_index
        if index <= self.applied_index:
            return
        received = DatabaseIndex(self.paths.member / "snap" / f"{index:016x}.snap.db")
        if not received.path.is_file():
            return
        if self.database is None:
            advice = f"Rename {received.path.name} to db first, because etcd would delete it."
            report_missing(self, "there is no snap/db", advice, symptom="of the backend is missing")
        with suppress(FileNotFoundError):  # a running etcd has moved it into place
            received.read(progress)
            self.database = received
            self.damage += received.damage

    def _count_writes(self, entry: raftpb.Entry) -> None:
        for key, value in entries.requested_writes(entries.decode_request(entry)):
            self.write_requests[key] += 1
            if value is not None:
                self.largest_writes[key] = max(len(value), self.largest_writes.get(key, 0))

    def _collect_members(self) -> None:
        """Find the members and their names: from the log if it has no gap, else the database."""
        wal = self.wal
        database = self.database
        stored = database.members if database else []
        changes = decode_changes(wal.membership_changes)
        added = [parse_member(change.node_id, change.context or b"") for change in changes]
        named = [*added, *stored, *self._published_members()]
        self.names |= {member.id: member.name for member in named if member.name}
        start = self.snapshots[0].index if self.snapshots else 0
        is_log_complete = wal.count_absent(start, self.known_commit_index) == 0
        if wal.metadata and is_log_complete:
            later = [entry for entry in self._committed_changes() if entry.index > start]
            self.members = apply_changes(self.members, later, {member.id for member in stored})
            if later:
                self.members_source = "the log"
            if stored and self.members:
                unapplied = (
                    one for one in wal.membership_changes if one.index > self.applied_index
                )
                changing = {change.node_id for change in decode_changes(unapplied)}
                if self.release >= (3, 6):  # it will also save an unapplied promotion
                    stored = [member for member in stored if member.id not in changing]
                self.member_differences = list_differences(self.members, stored, changing)
        elif database and stored:
            self.members = stored
            self.members_source = "the database"
            if database.cluster_version.startswith("3.4") and len(stored) > 1:
                self.members_source += " (a restore leaves the old ones in it)"

    def _published_members(self) -> list[cluster.ClusterMember]:
        """Some releases save a published name only in the v2 store, not in the database."""
        wal = self.wal
        found = (wal.entry(wal.position_of(index)) for index in wal.format.cluster_v2_indexes)
        return list(published_members(entries.decode_request(entry) for entry in found if entry))

    def _committed_changes(self) -> list[raftpb.Entry]:
        commit_index = self.known_commit_index
        return [entry for entry in self.wal.membership_changes if entry.index <= commit_index]

    def _was_removed(self) -> bool:
        if not self.wal.metadata:
            return False
        removed = {
            change.node_id
            for change in decode_changes(self._committed_changes())
            if change.type == raftpb.ConfChangeType.REMOVE_NODE
        }
        if self.database:
            removed |= self.database.removed_ids
        own_id = self.wal.metadata.node_id
        return own_id in removed and all(member.id != own_id for member in self.members)

    @property
    def recovery_index(self) -> int:
        """The index of the snapshot that the member would start from."""
        marked = {(marker.index, marker.term) for marker in self.wal.markers}
        if self.needs_snapshot_files:
            marked &= {(snapshot.index, snapshot.term) for snapshot in self.snapshots}
        return max((index for index, _ in marked if index <= self.wal.state.commit), default=0)

    @property
    def needs_snapshot_files(self) -> bool:
        """Whether etcd needs .snap files. Since 3.7, it starts without them (bootstrap.go)."""
        return self.release < (3, 7)
