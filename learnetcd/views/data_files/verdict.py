"""The answer that an operator wants first: is this data sound, and what should be done next?

The verdict claims no more than the files show. It says that etcd will not start only for damage
that is known to stop it, because etcd starts on much else, silently and with data missing.
It follows the release that wrote the files. There is no verdict on a format that we do not know.
"""

from collections.abc import Iterator
from contextlib import suppress
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

from learnetcd.etcd.etcdctl.v3.commands.cluster import format_size
from learnetcd.etcd.storage.versions import NEWEST, release_name
from learnetcd.util.text import count
from learnetcd.views.data_files.contents import DataFiles
from learnetcd.views.data_files.database import CANNOT_OPEN
from learnetcd.views.data_files.findings import KEEP_FILES, REPLACE_MEMBER, Damage

NOTABLE_BYTES = 1_000_000
"""Less wasted space than this is not reported."""
DEFAULT_QUOTA = 2 << 30
BEFORE_UPGRADE = (
    "Before an upgrade to 3.6, copy the v2 keys that you need to v3, delete all v2 keys, turn "
    "--enable-v2 off, and wait for the next Raft snapshot."
)
COMPARE_LISTS = (
    "Keep a copy of the files. Check that `etcdctl member list` at each endpoint has exactly the "
    "members that you expect, before you stop or upgrade another."
)


class Finding(NamedTuple):
    """Something that the operator should know."""

    text: str
    advice: str = ""


def headline(files: DataFiles) -> str:
    """The verdict in a sentence or two."""
    etcd = release_name(files.release)
    if files.release > NEWEST:
        return (
            f"Cannot tell. This is from {etcd}, and learnetcd knows up to {release_name(NEWEST)}."
        )
    if not files.is_understood:
        return "Cannot tell. Some of this data is in a format that learnetcd does not know."
    if not files.is_intact:
        return _damaged_headline(files)
    if files.alarmed("CORRUPT"):
        return "Do not trust this data: etcd has raised a CORRUPT alarm."
    if files.count_rejected_entries(files.release):
        return f"No damage found, but {etcd} will not start: the log has v2 requests."
    if files.is_removed:
        return "No damage found, but this member was removed from its cluster."
    if files.alarmed("NOSPACE"):
        return "No damage found, but etcd rejects writes: it ran out of space."
    if files.member_differences:
        return "No damage found, but the database's members differ from the log's."
    return _intact_headline(files)


def _damaged_headline(files: DataFiles) -> str:
    if not files.paths.is_data_directory:
        return "Damaged."
    if any(damage.symptom for damage in files.damage):
        return "Damaged. etcd will not start."
    if not files.paths.wal and len(files.damage) == 1:
        return "Incomplete. The WAL is lost, or is in another folder."
    return "Damaged. etcd may fail to start, or may start with data missing."


def _intact_headline(files: DataFiles) -> str:
    database = files.database
    is_data_directory = files.paths.is_data_directory
    if is_data_directory and not files.members:
        return "No damage found, but the log is empty. etcd will wait for a leader to send it."
    if is_data_directory and (database is None or database.is_checked):
        if any(damage.kind == "unused file" for damage in files.damage):
            return "No damage found in the files that etcd needs. It can start from them."
        if files.damage:
            return "No damage found, apart from a torn write. etcd can start from these files."
        return "No damage found. etcd can start from these files."
    if database and database.has_checksum:
        return "No damage found. This backup matches its checksum."
    return "No damage found, but only some checks are possible."


def list_findings(files: DataFiles) -> Iterator[Finding]:
    """The reasons for the verdict, the most serious first."""
    for advice, group in groupby(files.damage, lambda damage: damage.advice):
        yield Finding("\n".join(_describe_damage(files, damage) for damage in group), advice)
    if not files.is_understood and not files.damage:
        yield Finding("The summary below may be incomplete.", KEEP_FILES)
    elif files.is_intact:  # otherwise, the figures are incomplete
        yield from _alarms(files)
        yield from _v2_data(files)
        yield from _member_lists(files)
        yield from _membership(files)
        yield from _wasted_space(files)
        yield from _unchecked(files)


def _describe_damage(files: DataFiles, damage: Damage) -> str:
    symptom = damage.symptom
    if not symptom or not files.paths.is_data_directory:
        return str(damage)
    if symptom == CANNOT_OPEN and files.release >= (3, 5):
        symptom = "failed to open database"
    return f'{damage} {release_name(files.release)} typically fails with "{symptom}".'


def _v2_data(files: DataFiles) -> Iterator[Finding]:
    """Report v2 data that keeps this release or the next from starting."""
    if rejected := files.count_rejected_entries(files.release):
        yield Finding(
            f"After its last snapshot, the log has {count(rejected, 'v2 request')} from an older "
            "etcd or from `learnetcd serve`. etcd panics when it replays one.",
            "Keep a copy of the files. If the other members have a quorum, replace this one. "
            "Otherwise, run the program that wrote them, save a backup with `etcdctl snapshot "
            "save`, and restore that. It has only the v3 keys.",
        )
    elif files.release == (3, 5) and (rejected := files.count_rejected_entries((3, 6))):
        yield Finding(
            f"Do not upgrade yet. The log has {count(rejected, 'v2 request')} after the last "
            "snapshot, on which etcd 3.6 and 3.7 panic.",
            BEFORE_UPGRADE,
        )
    elif files.release == (3, 6) and files.count_rejected_entries((3, 7)):
        yield Finding(
            "Do not upgrade yet. The log has requests in the v2 format after the last snapshot, "
            "on which etcd 3.7 panics.",
            "Wait for the next Raft snapshot, which a lower --snapshot-count brings forward.",
        )
    if files.v2_keys:
        yield Finding(
            "The snapshot has v2 keys. etcd 3.6 refuses to start on them, and 3.7 ignores them.",
            BEFORE_UPGRADE,
        )


def _alarms(files: DataFiles) -> Iterator[Finding]:
    if names := files.alarmed("CORRUPT"):
        yield Finding(
            f"The data of {names} differed from another member's. The alarm does not tell which "
            "of the two is right.",
            "Compare the members with `etcdctl endpoint hashkv --cluster`. Only on one that "
            f"differs from the majority: {REPLACE_MEMBER} Then run `etcdctl alarm disarm`.",
        )
    if names := files.alarmed("NOSPACE"):
        yield Finding(
            f"The database of {names} reached its quota, which raised a NOSPACE alarm.",
            "Delete the keys that you do not need, compact, and defragment each member, or raise "
            "--quota-backend-bytes. Then run `etcdctl alarm disarm`.",
        )


def _member_lists(files: DataFiles) -> Iterator[Finding]:
    """Report a list that is wrong, or that will be after an upgrade."""
    difference = f"The database {', and '.join(files.member_differences)}."
    urls = [url for member in files.members for url in set(member.peer_urls)]
    if files.member_differences and files.release < (3, 6):
        yield Finding(
            f"{difference} {release_name(files.release)} can start, because it believes the log. "
            "But 3.6 believes the database.",
            "Do not upgrade to 3.6 yet. Restart each member on 3.5.26 or a later 3.5, which "
            "corrects the database, and then run this command again.",
        )
    elif files.member_differences:
        yield Finding(f"{difference} Since 3.6, etcd believes the database.", COMPARE_LISTS)
    elif files.paths.wal and files.release >= (3, 6) and len(set(urls)) < len(urls):
        yield Finding("Several members have the same peer URL, so not all can run.", COMPARE_LISTS)


def _membership(files: DataFiles) -> Iterator[Finding]:
    voters = [member for member in files.members if not member.is_learner]
    if files.is_removed:
        yield Finding(
            "The cluster rejects a removed member's ID forever, so etcd cannot rejoin with it.",
            "Move the data directory away, run `etcdctl member add`, and start etcd with the "
            "flags that it prints.",
        )
    elif files.paths.is_data_directory and len(voters) > 1:
        # A member publishes its name when it first starts.
        unnamed = ", ".join(f"{voter.id:x}" for voter in voters if voter.id not in files.names)
        quorum = len(voters) // 2 + 1
        text = (
            f"The cluster works only while {quorum} of the {len(voters)} voting "
            "members are running."
        )
        if unnamed:
            text += f" These files have no sign that {unnamed} ever started."
        yield Finding(
            text,
            "If etcd is waiting for a leader, start the other members. Only if they are lost for "
            "good, start a new cluster from the highest revision that you have: keep a copy and "
            "start once with --force-new-cluster, or restore a backup if that is newer.",
        )
    elif files.paths.is_data_directory and len(files.members) == 1:
        yield Finding("This is a cluster of one member. With these files, etcd joins no other.")


def _wasted_space(files: DataFiles) -> Iterator[Finding]:
    database = files.database
    if database is None:
        return
    used = database.used_bytes
    free = database.free_bytes
    old = sum(key.total_bytes - (key.size or 0) for key in database.keys.totals.values())
    if used + free > 0.8 * DEFAULT_QUOTA:
        yield Finding("etcd stops accepting writes at its quota, which is 2.1 GB by default.")
    if old > max(NOTABLE_BYTES, used / 4):
        yield Finding(
            f"Old versions of keys take up {format_size(old)} of the database.",
            f"If no client needs them, run `etcdctl compact {database.revision}` and then "
            "`etcdctl defrag`. --auto-compaction-retention compacts regularly.",
        )
    if free > max(NOTABLE_BYTES, used / 2):
        yield Finding(
            f"Free pages take up {format_size(free)} of the database. etcd reuses them, but never "
            "shrinks the file by itself.",
            "Run `etcdctl defrag` on one member at a time, because it blocks that member.",
        )
    if files.paths.is_data_directory:
        yield from _temporary_files(database.path.parent)


def _temporary_files(folder: Path) -> Iterator[Finding]:
    with suppress(OSError):  # a running etcd renames these files
        leftovers = [*folder.glob("db.tmp*"), *folder.glob("tmp*")]
        size = sum(path.stat().st_size for path in leftovers)
        if size > NOTABLE_BYTES:
            yield Finding(
                f"An unfinished defragmentation or snapshot transfer has left {format_size(size)} "
                f"in {count(len(leftovers), 'temporary file')}.",
                "While etcd is stopped, delete snap/db.tmp* and snap/tmp*.",
            )


def _unchecked(files: DataFiles) -> Iterator[Finding]:
    """What the verdict does not cover."""
    database = files.database
    if database and database.has_checksum:
        if not database.keys and not files.paths.is_data_directory:
            yield Finding("It contains no keys. A backup never includes the v2 keys.")
    elif files.paths.kind == "database":
        yield Finding(
            "It has no checksum, so a changed value would go unnoticed. It is either a member's "
            "snap/db or a backup that has lost its end.",
            "Prefer a file from `etcdctl snapshot save`. Restoring this one needs "
            "--skip-hash-check.",
        )
    elif not files.paths.is_data_directory:
        advice = "To learn whether etcd can start, run this command on the data directory."
        yield Finding("This is only part of a member's data.", advice)
    else:
        yield from _unchecked_in_data_directory(files)


def _unchecked_in_data_directory(files: DataFiles) -> Iterator[Finding]:
    database = files.database
    if database is None:
        yield Finding("There is no snap/db. etcd will rebuild it from the WAL.")
    elif not database.is_checked:
        yield Finding("etcd kept writing, so parts of the database were not checked.")
    elif database.path.name != "db":
        yield Finding(f"etcd will switch to {database.path.name}, which its leader sent.")
    unchecked = (
        "the values in the database, which have no checksum; the installed etcd's version and "
        "flags; certificates, file permissions and free disk space"
    )
    if len(files.members) > 1:
        unchecked += "; whether the other members have the same member list"
        unchecked += "; whether these files are an old copy, on which the leader makes etcd panic"
    yield Finding(f"Not checked: {unchecked}.")
