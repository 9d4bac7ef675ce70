"""Checks that the files of a data directory fit together.

Every file may be intact, and etcd may still be unable to start from them. The database must reach
the snapshot, and the log must run from that snapshot to the commit index without a gap.

Each check records what it finds in the `DataFiles` that it is given.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.etcd.wire import raftpb
from learnetcd.views.data_files import entries
from learnetcd.views.data_files.database import DatabaseIndex
from learnetcd.views.data_files.findings import (
    DISCARD_TORN_WRITE,
    IGNORE_SNAPSHOT,
    REPLACE_MEMBER,
    Damage,
)
from learnetcd.views.data_files.paths import numbers_in_name

if TYPE_CHECKING:
    from learnetcd.views.data_files.contents import DataFiles

# Parts of the errors with which etcd refuses to start.
NO_DATABASE = "failed to find database snapshot file"
NOT_BOTH = "member and proxy directories exist"


def check_data_directory(files: DataFiles) -> None:
    """Run all checks on files that have been read."""
    _check_folders(files)
    files.damage = [_recognize_harmless_snapshot(files, damage) for damage in files.damage]
    _check_unapplied_entries(files)
    _check_database(files)
    _check_log(files)


def _recognize_harmless_snapshot(files: DataFiles, damage: Damage) -> Damage:
    """Reclassify a corrupt snapshot that etcd would not use. Return other damage unchanged."""
    if damage.path.suffix != ".snap" or damage.kind != "corruption":
        return damage
    if not files.needs_snapshot_files:
        return replace(damage, kind="unused file", advice=IGNORE_SNAPSHOT)
    # The WAL gets a snapshot's marker only once the file is complete.
    marked = max((marker.index for marker in files.wal.markers), default=0)
    _, snapshot_index = numbers_in_name(damage.path)
    if snapshot_index <= marked or not files.wal or files.wal.damage:
        return damage
    reason = "the snapshot is incomplete, and the WAL does not refer to it"
    return Damage("torn write", damage.path, None, reason, DISCARD_TORN_WRITE)


def _check_folders(files: DataFiles) -> None:
    """Report a file or folder that is in the wrong place or of the wrong type."""
    member = files.paths.member
    if member.name == "member" and member.with_name("proxy").exists():
        reason = "it has both member/ and proxy/"
        advice = "Move proxy/ away."
        files.damage.append(Damage("corruption", member.parent, None, reason, advice, NOT_BOTH))
    for path in (member / "snap/db", *member.glob("wal/*-*.wal")):
        if path.is_dir() or (path.is_symlink() and not path.exists()):
            files.damage.append(Damage("corruption", path, None, "it is not a file"))
    snap = member / "snap"
    if (snap.exists() or snap.is_symlink()) and not snap.is_dir():
        files.damage.append(Damage("corruption", snap, None, "it is not a folder"))


def _check_unapplied_entries(files: DataFiles) -> None:
    """Among the unapplied entries, count the v3 writes and report the first undecodable one.

    The earlier entries need no check, because etcd understood them when it applied them.
    """
    wal = files.wal
    start = max(files.applied_index, files.recovery_index)
    for position in range(wal.position_of(start + 1), len(wal)):
        entry = wal.entry(position)
        if entry is None:
            continue
        if entries.is_v3_write(entry):
            files.unapplied_writes += 1
        elif not entries.is_decodable(entry):
            path, offset = wal.location(position)
            files.damage.append(Damage.undecodable(path, offset, f"entry {entry.index:,}"))
            return


def _check_database(files: DataFiles) -> None:
    """Report a database that is missing, older than the snapshot, or from another cluster."""
    index = files.recovery_index
    database = files.database
    if database and not database.has_header:
        return  # its damage is already reported
    has_committed_marker = any(
        marker.index <= files.wal.state.commit for marker in files.wal.markers
    )
    if index and database is None:
        reason = "there is a snapshot, but no snap/db, which etcd 3 needs"
        report_missing(files, reason, symptom=NO_DATABASE)
    elif files.applied_index < index:
        symptom = NO_DATABASE if database and database.path.name == "db" else ""
        report_missing(
            files,
            f"the database ends at entry {files.applied_index:,}, before the snapshot at {index:,}",
            symptom=symptom,
        )
    elif not files.applied_index and has_committed_marker:
        # The log may not have all the keys: those from a restored backup were never in it.
        report_missing(files, "the WAL refers to a snapshot, but it and the database are gone")
    elif database and _is_foreign(files, database):
        reason = "it belongs to another cluster, because it has none of the log's members"
        files.damage.append(Damage("corruption", database.path, None, reason))


def _is_foreign(files: DataFiles, database: DatabaseIndex) -> bool:
    """Whether the database belongs to another cluster than the log."""
    stored = {member.id for member in database.members}
    logged = {member.id for member in files.members}
    if not stored or not logged:
        return False
    # A restored database lists only the old members until etcd applies a term after the first.
    position = files.wal.position_of(files.applied_index)
    has_started = position < len(files.wal) and files.wal.terms[position] > 1
    return has_started and stored.isdisjoint(logged)


def _check_log(files: DataFiles) -> None:
    wal = files.wal
    if not wal.paths:
        advice = f"If etcd runs with --wal-dir, the WAL is there. If it is lost: {REPLACE_MEMBER}"
        report_missing(files, "there are no WAL files", advice)
        return
    if any(damage.kind != "torn write" for _, damage in wal.damage):
        return  # that explains whatever else is missing
    _check_joint_changes(files)
    _check_log_gaps(files)
    _check_log_end(files)


def _check_joint_changes(files: DataFiles) -> None:
    start = files.recovery_index
    replayed = {entry.type for entry in files.wal.membership_changes if entry.index > start}
    if raftpb.EntryType.CONF_CHANGE_V2 in replayed:
        reason = "the log has a joint membership change, which etcd cannot apply"
        files.damage.append(Damage("corruption", files.paths.given, None, reason))


def _check_log_gaps(files: DataFiles) -> None:
    """The log must continue where the snapshot ends."""
    wal = files.wal
    _, first = numbers_in_name(wal.paths[0])
    start = files.recovery_index
    # A snapshot marker beyond the last entry counts only as far as it is committed.
    end = max(wal.last_entry_index, min(wal.state.commit, wal.last_index))
    if wal.metadata is None:
        report_missing(files, "the WAL does not say which member it belongs to")
    elif first > start:
        reason = f"the WAL starts at entry {first:,}, and no snapshot reaches it"
        report_missing(files, reason, symptom="wal: file not found")
    elif absent := wal.count_absent(start, end):
        report_missing(files, f"the log lacks {absent:,} of its entries, and no snapshot has them")


def _check_log_end(files: DataFiles) -> None:
    """The log must reach the commit index."""
    wal = files.wal
    if files.known_commit_index <= wal.last_index:
        return
    if wal.last_index > wal.last_entry_index and wal.state.commit <= wal.last_index:
        return  # the database that comes with a leader's snapshot may be ahead of the log
    reason = (
        f"the log ends at entry {wal.last_index:,}, although entry "
        f"{files.known_commit_index:,} was committed"
    )
    if not wal.damage:
        report_missing(files, reason)
        return
    # The WAL ends in a torn write, which is not harmless if committed entries are missing.
    position, torn = wal.damage.pop()
    reason = f"it looks like a torn write, but {reason}"
    wal.damage.append((position, Damage("corruption", torn.path, torn.offset, reason)))


def report_missing(
    files: DataFiles, reason: str, advice: str = REPLACE_MEMBER, symptom: str = ""
) -> None:
    """Record that the data directory lacks something."""
    files.damage.append(Damage("missing data", files.paths.given, None, reason, advice, symptom))
