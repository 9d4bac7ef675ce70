"""Who a real member is, and how it first finds out. You can skip this module.

    its data directory is     its cluster's ID comes from     its name and peers come from
    blank                     --initial-cluster-token         --name and --initial-cluster
    blank, and it joins       a running member                a running member
    restored                  the token and the backup        --name and --initial-cluster

Later starts take all that from the file `identity.json`. If they trusted --initial-cluster, a
member that was given a shorter list would count a smaller majority.
"""

import argparse
import json
import os
from contextlib import suppress
from dataclasses import astuple, dataclass, replace
from pathlib import Path
from zlib import crc32

from . import guards
from .layers import backup
from .layers.membership import Roster
from .options import format_url, warn
from .wal import Wal, WalError


@dataclass(frozen=True)
class Identity:
    """What a member needs to know before it reads its WAL."""

    cluster_id: int
    name: str  # the one that Raft knows it by
    roster: Roster

    @property
    def peers(self) -> list[str]:
        """The other members' names."""
        return [name for name in self.roster.urls if name != self.name]


async def open_directory(options: argparse.Namespace) -> tuple[Identity, Wal]:
    """Open a member's data directory, or raise `WalError` if that is not safe."""
    directory = options.data_dir
    if not guards.is_blank(directory):
        identity = load(directory, options)
    elif options.initial_cluster_state == "existing":
        identity = await join(options)
    else:
        identity = from_options(options, backup.new_cluster_id(options.initial_cluster_token))
    await guards.check_history(directory, identity.cluster_id, identity.name, identity.roster)
    wal = guards.open_wal(directory, options.v3)
    save(directory, identity)  # before the WAL's first record
    return identity, wal


def from_options(options: argparse.Namespace, cluster_id: int) -> Identity:
    """The identity of a member that has been in its cluster from the start."""
    urls = {name: format_url(address) for name, address in options.initial_cluster.items()}
    return Identity(cluster_id, options.name, Roster(0, urls))


async def join(options: argparse.Namespace) -> Identity:
    """Ask the running members which name they have given to the member at our peer URL."""
    url = format_url(options.initial_cluster[options.name])
    reports = await guards.ask_for_reports(list(options.initial_cluster.values()))
    if reports:
        latest = max(reports, key=lambda report: report.roster.index)
        if latest.has_v3 != options.v3:
            word = "with" if latest.has_v3 else "without"
            raise OSError(f"the other members run {word} --v3. Start this one {word} it too.")
        for name, listed_url in latest.roster.urls.items():
            if listed_url == url:
                return Identity(latest.cluster_id, name, latest.roster)
    raise OSError(f"no running member knows {url}. First run `etcdctl member add`.")


def save(directory: Path, identity: Identity) -> None:
    """Replace the file atomically."""
    temporary = directory / f"{guards.IDENTITY}.tmp"
    temporary.write_text(json.dumps(astuple(identity)), encoding="utf-8")
    sync(temporary)
    temporary.replace(directory / guards.IDENTITY)
    sync(directory)


def sync(path: Path) -> None:
    """Wait until a file or a directory is on disk."""
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def load(directory: Path, options: argparse.Namespace) -> Identity:
    """Reverse `save`."""
    file = directory / guards.IDENTITY
    if not file.exists():  # releases up to 0.19 had no IDs
        return from_options(options, 0)
    with suppress(ValueError):
        match json.loads(file.read_bytes()):
            case [int(cluster_id), str(name), [0, dict(urls), _]]:
                return with_new_urls(Identity(cluster_id, name, Roster(0, urls)), options)
            case [int(cluster_id), str(name), [int(index), dict(urls), dict(leaving)]]:
                return Identity(cluster_id, name, Roster(index, urls, leaving))
    raise WalError(f"{file} is corrupt. Remove this member, and add a new one.")


def with_new_urls(saved: Identity, options: argparse.Namespace) -> Identity:
    """Let the flags move a founder's peers, but not change who they are, or the quorum."""
    if options.name != saved.name:
        raise WalError(f"{options.data_dir} belongs to {saved.name}. Use --name {saved.name}.")
    given = from_options(options, saved.cluster_id).roster.urls
    if given.keys() != saved.roster.urls.keys():
        warn("only `member add` and `member remove` change the members, not --initial-cluster")
    urls = {name: given.get(name, url) for name, url in saved.roster.urls.items()}
    return replace(saved, roster=Roster(0, urls))


def token_flags(options: argparse.Namespace) -> list[str]:
    """Give a new cluster its own token, or a member that was added to an old one could lead it."""
    root = options.data_dir
    file = root / "token"
    if all(guards.is_blank(root / name) for name in options.initial_cluster):
        root.mkdir(parents=True, exist_ok=True)
        file.write_text(os.urandom(8).hex(), encoding="utf-8")
    return [f"--initial-cluster-token={file.read_text('utf-8')}"] if file.exists() else []


def added_members(options: argparse.Namespace) -> dict[str, list[str]]:
    """The flags that restart each member that has joined, and has its directory beside ours."""
    flags = {}
    for file in options.data_dir.glob(f"*/{guards.IDENTITY}"):
        label = file.parent.name
        with suppress(ValueError):  # a member that has this fault reports it
            _, name, (index, urls, _) = json.loads(file.read_bytes())
            if index and label not in options.initial_cluster:
                flags[label] = [f"--initial-cluster={label}={urls[name]}"]
    return flags


# --- Restoring ------------------------------------------------------------------------------------


async def restore(options: argparse.Namespace) -> None:
    """Fill the data directory of one member, or of all, from a backup."""
    root, saved = options.data_dir, read_backup(options.restore)
    directories = {name: root / name for name in options.initial_cluster}
    if options.name:
        directories = {options.name: root}
    # Members that are restored one by one can agree only through their flags.
    token = options.initial_cluster_token if options.name else os.urandom(8).hex()
    cluster_id = backup.new_cluster_id(token, saved)
    if saved["has_v3"] and not options.v3:
        raise WalError(f"{options.restore} has v3 data. Add --v3 to restore it.")
    for directory in directories.values():
        if not guards.is_blank(directory):
            raise WalError(f"{directory} already has data. Choose another --data-dir.")
    for name, directory in directories.items():
        wal = guards.open_wal(directory, options.v3)
        save(directory, replace(from_options(options, cluster_id), name=name))
        (directory / guards.RESTORED).touch()
        await wal.save(backup.restore(saved))


def read_backup(file: Path) -> backup.Backup:
    """Read a file from `GET /backup`, or from `etcdctl snapshot save`, which appends a hash."""
    with suppress(ValueError):
        match json.loads(file.read_bytes().partition(b"\n")[0]):
            case {"data": str(data), "crc32": int(checksum), "has_v3": bool(has_v3)}:
                if checksum == crc32(data.encode()):
                    return backup.Backup(data=data, crc32=checksum, has_v3=has_v3)
    raise WalError(f"{file} is damaged, or is not a backup of the tiny edition")
