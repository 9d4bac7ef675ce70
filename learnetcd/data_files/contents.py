"""Everything that was read from a member's files, and the checks that compare those files."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from learnetcd.core.member import cluster
from learnetcd.core.member.version import Release
from learnetcd.core.store.snapshot_json import InvalidStoreSnapshotError, decode_store
from learnetcd.core.wire import raftpb
from learnetcd.data_files import entries
from learnetcd.data_files.database import DatabaseIndex
from learnetcd.data_files.findings import (
    DISCARD_TORN_WRITE,
    IGNORE_SNAPSHOT,
    KEEP_FILES,
    REPLACE_MEMBER,
    SKIP_SNAPSHOT,
    USE_ANOTHER_BACKUP,
    Damage,
    Progress,
)
from learnetcd.data_files.key_index import KeyIndex, index_v2_store
from learnetcd.data_files.membership import apply_changes, decode_changes, parse_member
from learnetcd.data_files.paths import DataPaths, numbers_in_name, read_error
from learnetcd.data_files.wal_index import WalIndex
from learnetcd.etcd.disk import snapshots, versions
from learnetcd.text import text_to_bytes

NO_DATABASE = "failed to find database snapshot file"
NOT_BOTH = "member and proxy directories exist"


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
        self.is_removed = False
        """Whether the cluster has removed this member."""
        self.write_requests: Counter[bytes] = Counter()
        self.largest_writes: dict[bytes, int] = {}
        """By key, from the WAL. Both are filled only if there are no v3 keys to go by."""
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
        """The WAL's commit index may lag, because etcd does not sync when only that changes."""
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
        return self.wal.format.count_rejected(release, after=self._recovery_index)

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

    def read(self, progress: Progress) -> None:
        """Read the WAL last: a running member writes it first, so it covers the other files."""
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
        self._find_release()
        if self.paths.is_data_directory:
            self._read_received_database(progress)
        self._collect_members()
        self.is_removed = self._was_removed()
        if self.paths.is_data_directory:
            self._check_folders()
            self.damage = list(map(self._recognize_harmless_snapshot, self.damage))
            self._check_unapplied_entries()
            self._check_database()
            self._check_log()
        elif self.database and (self.database.has_checksum or self.database.path.name != "db"):
            self.damage = [  # a backup has no WAL to repair a torn write from
                replace(damage, kind="corruption", advice=USE_ANOTHER_BACKUP)
                for damage in self.damage
            ]
        self.damage += [damage for _, damage in self.wal.damage]
        if not self.is_understood:
            self._withhold_advice()

    def _find_release(self) -> None:
        """The snapshot's version counts last, because it is the oldest."""
        release = self.wal.format.release
        if self.database:
            release = max(release, self.database.release)
        if release != versions.UNKNOWN:
            self.release = release

    def _withhold_advice(self) -> None:
        """In a format that we do not know, whatever looks damaged or missing may be in order."""

        def as_unknown(damage: Damage) -> Damage:
            return replace(damage, kind="unknown format", advice=KEEP_FILES, symptom="")

        self.damage = [
            as_unknown(damage) for damage in self.damage if damage.kind != "missing data"
        ]
        self.wal.damage = [(position, as_unknown(damage)) for position, damage in self.wal.damage]

    def _read_snapshot(self, path: Path) -> None:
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
        except (snapshots.UnknownSnapshotFormatError, InvalidStoreSnapshotError):
            self.damage.append(Damage.undecodable(path, None, "the snapshot"))
        except snapshots.UnreadableSnapshotError as error:
            self.damage.append(Damage("corruption", path, None, str(error), SKIP_SNAPSHOT))
        else:
            self.snapshots.append(snapshot.metadata)

    def _read_received_database(self, progress: Progress) -> None:
        """Like etcd, switch from `db` to a newer database that came with a snapshot."""
        index = self._recovery_index
        if index <= self.applied_index:
            return
        received = DatabaseIndex(self.paths.member / "snap" / f"{index:016x}.snap.db")
        if not received.path.is_file():
            return
        if self.database is None:
            advice = f"Rename {received.path.name} to db first, because etcd would delete it."
            self._report_missing("there is no snap/db", advice, "of the backend is missing")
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
        wal = self.wal
        database = self.database
        stored = database.members if database else []
        changes = decode_changes(wal.membership_changes)
        added = [parse_member(change.node_id, change.context or b"") for change in changes]
        self.names |= {member.id: member.name for member in added + stored if member.name}
        start = self.snapshots[0].index if self.snapshots else 0
        if wal.metadata and not self._count_absent(start, self.known_commit_index):
            later = [entry for entry in self._committed_changes() if entry.index > start]
            self.members = apply_changes(self.members, later, {member.id for member in stored})
            if later:
                self.members_source = "the log"
        elif database and stored:
            self.members = stored
            self.members_source = "the database"
            if database.cluster_version.startswith("3.4") and len(stored) > 1:
                self.members_source += " (a restore leaves the old ones in it)"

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

    def _count_absent(self, after: int, last: int) -> int:
        """How many of the entries after one index, up to another, are not in the WAL."""
        present = self.wal.position_of(last + 1) - self.wal.position_of(after + 1)
        return last - after - present if last > after else 0

    @property
    def _recovery_index(self) -> int:
        """The index of the snapshot that the member would start from."""
        marked = {(marker.index, marker.term) for marker in self.wal.markers}
        if self._needs_snapshot_files:
            marked &= {(snapshot.index, snapshot.term) for snapshot in self.snapshots}
        return max((index for index, _ in marked if index <= self.wal.state.commit), default=0)

    @property
    def _needs_snapshot_files(self) -> bool:
        """Since 3.7, etcd starts from the WAL's last marker and the database (bootstrap.go)."""
        return self.release < (3, 7)

    def _recognize_harmless_snapshot(self, damage: Damage) -> Damage:
        if damage.path.suffix != ".snap" or damage.kind != "corruption":
            return damage
        if not self._needs_snapshot_files:
            return replace(damage, kind="unused file", advice=IGNORE_SNAPSHOT)
        # The WAL gets a snapshot's marker only once the file is complete.
        marked = max((marker.index for marker in self.wal.markers), default=0)
        _, snapshot_index = numbers_in_name(damage.path)
        if snapshot_index <= marked or not self.wal or self.wal.damage:
            return damage
        reason = "the snapshot is incomplete, and the WAL does not refer to it"
        return Damage("torn write", damage.path, None, reason, DISCARD_TORN_WRITE)

    def _check_folders(self) -> None:
        member = self.paths.member
        if member.name == "member" and member.with_name("proxy").exists():
            reason = "it has both member/ and proxy/"
            advice = "Move proxy/ away."
            self.damage.append(Damage("corruption", member.parent, None, reason, advice, NOT_BOTH))
        for path in (member / "snap/db", *member.glob("wal/*-*.wal")):
            if path.is_dir() or (path.is_symlink() and not path.exists()):
                self.damage.append(Damage("corruption", path, None, "it is not a file"))
        snap = member / "snap"
        if (snap.exists() or snap.is_symlink()) and not snap.is_dir():
            self.damage.append(Damage("corruption", snap, None, "it is not a folder"))

    def _check_unapplied_entries(self) -> None:
        """Only these must be decodable, because etcd has understood those that it applied."""
        wal = self.wal
        start = max(self.applied_index, self._recovery_index)
        for position in range(wal.position_of(start + 1), len(wal)):
            entry = wal.entry(position)
            if entry is None:
                continue
            if entries.is_v3_write(entry):
                self.unapplied_writes += 1
            elif not entries.is_decodable(entry):
                path, offset = wal.location(position)
                self.damage.append(Damage.undecodable(path, offset, f"entry {entry.index:,}"))
                return

    def _check_database(self) -> None:
        index = self._recovery_index
        database = self.database
        if database and not database.has_header:
            return
        if index and database is None:
            reason = "there is a snapshot, but no snap/db, which etcd 3 needs"
            self._report_missing(reason, symptom=NO_DATABASE)
        elif self.applied_index < index:
            symptom = NO_DATABASE if database and database.path.name == "db" else ""
            self._report_missing(
                f"the database ends at entry {self.applied_index:,}, before the snapshot at "
                f"{index:,}",
                symptom=symptom,
            )
        elif not self.applied_index and any(
            marker.index <= self.wal.state.commit for marker in self.wal.markers
        ):
            # The log may not have all the keys: those from a restored backup were never in it.
            self._report_missing("the WAL refers to a snapshot, but it and the database are gone")
        elif database and self._is_foreign(database):
            reason = "it belongs to another cluster, because it has none of the log's members"
            self.damage.append(Damage("corruption", database.path, None, reason))

    def _is_foreign(self, database: DatabaseIndex) -> bool:
        """A restored database lists only the old members until etcd applies a later term."""
        stored = {member.id for member in database.members}
        logged = {member.id for member in self.members}
        if not stored or not logged:
            return False
        position = self.wal.position_of(self.applied_index)
        has_started = position < len(self.wal) and self.wal.terms[position] > 1
        return has_started and stored.isdisjoint(logged)

    def _check_log(self) -> None:
        wal = self.wal
        if not wal.paths:
            advice = (
                f"If etcd runs with --wal-dir, the WAL is there. If it is lost: {REPLACE_MEMBER}"
            )
            self._report_missing("there are no WAL files", advice)
            return
        if any(damage.kind != "torn write" for _, damage in wal.damage):
            return  # that explains whatever else is missing
        self._check_joint_changes()
        self._check_log_gaps()
        self._check_log_end()

    def _check_joint_changes(self) -> None:
        start = self._recovery_index
        replayed = {entry.type for entry in self.wal.membership_changes if entry.index > start}
        if raftpb.EntryType.CONF_CHANGE_V2 in replayed:
            reason = "the log has a joint membership change, which etcd cannot apply"
            self.damage.append(Damage("corruption", self.paths.given, None, reason))

    def _check_log_gaps(self) -> None:
        """The log must continue where the snapshot ends."""
        wal = self.wal
        _, first = numbers_in_name(wal.paths[0])
        start = self._recovery_index
        end = max(wal.last_entry_index, min(wal.state.commit, wal.last_index))
        if wal.metadata is None:
            self._report_missing("the WAL does not say which member it belongs to")
        elif first > start:
            reason = f"the WAL starts at entry {first:,}, and no snapshot reaches it"
            self._report_missing(reason, symptom="wal: file not found")
        elif absent := self._count_absent(start, end):
            self._report_missing(
                f"the log lacks {absent:,} of its entries, and no snapshot has them"
            )

    def _check_log_end(self) -> None:
        """The log must reach the commit index."""
        wal = self.wal
        if self.known_commit_index <= wal.last_index:
            return
        if wal.last_index > wal.last_entry_index and wal.state.commit <= wal.last_index:
            return  # the database that comes with a leader's snapshot may be ahead of the log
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

    def _report_missing(self, reason: str, advice: str = REPLACE_MEMBER, symptom: str = "") -> None:
        self.damage.append(Damage("missing data", self.paths.given, None, reason, advice, symptom))
