"""A member's data directory, and the file of a backup.

tiny.wal      Raft's records. The first is always a snapshot, which lists the members.
member.json   the cluster's ID, the member's ID, and the peer URL with which it began
removed       an empty file, once a peer has reported this member's removal
"""

import json
import os
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from random import Random
from zlib import crc32

from ..cluster.transport import Identity
from ..codec import decode
from ..raft import Log, Raft, Record
from ..state import State
from ..wal import Wal, WalError, is_intact, write_and_sync
from . import upgrade

WAL = "tiny.wal"
IDENTITY = "member.json"
REMOVED = "removed"
HASH_BYTES = 32


def open_wal(directory: Path) -> Wal:
    """Lock a data directory. Keep other users out of it, unless it has files that are not ours."""
    os.umask(0o077)
    ours = "tiny.", IDENTITY, REMOVED, *upgrade.OLD_FILES
    names = [file.name for file in directory.glob("*")]
    if names and all(name.startswith(ours) for name in names):
        with suppress(PermissionError):  # it belongs to someone else, who has chosen its mode
            directory.chmod(0o700)
    return Wal(directory)


def is_blank(directory: Path) -> bool:
    """Whether a data directory has no records. Other files, such as `lost+found`, don't count."""
    return not any(file.stat().st_size for file in directory.glob("*.wal"))


async def save(wal: Wal, us: Identity, *records: Record) -> None:
    """Replace the identity, and then the WAL: a new WAL must never pass for the old member's."""
    temporary = wal.path.with_name(f"{IDENTITY}.tmp")
    write_and_sync(temporary, "wb", json.dumps([us.cluster_id, us.id, us.url]).encode())
    temporary.replace(wal.path.with_name(IDENTITY))
    os.fsync(wal.directory)
    await wal.save(list(records))


def load_identity(directory: Path) -> Identity:
    """Reverse the first half of `save`."""
    file = directory / IDENTITY
    with suppress(ValueError, FileNotFoundError):
        match json.loads(file.read_bytes()):
            case [int(cluster_id), str(member_id), str(url)]:
                return Identity(cluster_id, member_id, url)
    raise WalError(f"{file} is missing or corrupt. Remove this member, and add a new one.")


def peek(directory: Path, name: str, founders: dict[str, str]) -> tuple[Identity, Log]:
    """Read a data directory without changing it, so its member may be running."""
    *lines, _ = (directory / WAL).read_bytes().split(b"\n")  # the last line may be unfinished
    if not lines or not all(map(is_intact, lines)):
        raise WalError(f"{directory / WAL} is empty or corrupt")
    records = [decode(line.partition(b" ")[2]) for line in lines]
    if upgrade.is_old(records):
        us, records = upgrade.convert(directory, name, founders, records)
        return us, log_of(records)
    return load_identity(directory), log_of(records)


def log_of(records: list[Record]) -> Log:
    """Return the log that a WAL's records add up to."""
    return Raft("", [], records, Random()).log


def read_backup(file: Path) -> State:
    """Read a file from `GET /backup`, or from `etcdctl snapshot save`, which appends a hash."""
    content = file.read_bytes()
    content = content.removesuffix(sha256(content[:-HASH_BYTES]).digest())
    with suppress(ValueError, TypeError, LookupError, RecursionError):
        match json.loads(content):
            case {"data": str(data), "crc32": int(checksum)} if checksum == crc32(data.encode()):
                state = State()
                state.restore(upgrade.convert_backup(data))
                return state
    raise WalError(f"{file} is damaged, or is not a backup of the tiny edition")
