"""Opening a member's data directory: for the first time, again, or from a backup.

    the directory   its peers                          the member
    is blank        do not answer                      founds a cluster
    is blank        list it, and have never seen it    joins them
    is blank        have seen it, or do not list it    refuses to start
    has data                                           restarts, at the URL in its roster

The flags that describe the cluster count only while the directory is blank. If a later start
trusted --initial-cluster, a member that was given a shorter list would count a smaller majority.
"""

import os
from argparse import Namespace
from dataclasses import replace
from zlib import crc32

from ..cluster import backup, bootstrap
from ..cluster.bootstrap import BootstrapError, Report
from ..cluster.transport import Identity
from ..raft import HardState, Log, Snapshot
from ..state import State, replay
from ..wal import Wal, WalError
from . import files, reports, upgrade

DEFAULT_TOKEN = "etcd-cluster"
MOVED = (
    "{directory} belongs to the member at {old}, and no flag can move it to {new}. "
    "First run `etcdctl member update {id} --peer-urls {new}`."
)


async def open_member(options: Namespace) -> tuple[Identity, Wal]:
    """Open a member's data directory, or raise an error if that is not safe."""
    directory = options.data_dir
    wal = files.open_wal(directory)
    records = wal.recover()
    if upgrade.is_old(records):
        us, records = upgrade.convert(directory, options.name, options.initial_cluster, records)
        await files.save(wal, us, *records)
    log = files.log_of(records)
    has_term = any(isinstance(record, HardState) for record in records)
    if not has_term and log.last.index == 0:
        us, snapshot = await begin(options)
        await files.save(wal, us, snapshot)
        return us, wal
    us = files.load_identity(directory)
    if options.force_new_cluster:
        us, snapshot = found_alone(options.peer_url or us.url, log)
        await files.save(wal, us, snapshot)
        return us, wal
    own = reports.of_log(us, log, directory)
    us = await locate(options, replace(us, url=own.urls.get(us.id, us.url)), own)
    if not has_term:  # it may be a second copy of a member, from restoring one backup twice
        bootstrap.check_is_new(us, await consult(options, us, list(own.urls.values())))
    return us, wal


async def begin(options: Namespace) -> tuple[Identity, Snapshot]:
    """Found a cluster, unless the other members already have a place for us.

    Differs: etcd joins only with --initial-cluster-state existing, and otherwise fails.
    """
    check_name(options)
    urls, url = list(options.initial_cluster.values()), options.initial_cluster[options.name]
    token = options.initial_cluster_token
    founder, snapshot = bootstrap.found(urls, url, token or DEFAULT_TOKEN, State())
    others = await consult(options, founder, urls)
    if not others and options.initial_cluster_state != "existing":
        return founder, snapshot
    us, empty = bootstrap.join(url, others)
    if us == founder:
        return founder, snapshot
    # A token of the operator's own asks for a new cluster, so we must not join another.
    if token and options.initial_cluster_state != "existing":
        raise BootstrapError(bootstrap.FOREIGN.format(url))
    return us, empty


def check_name(options: Namespace) -> None:
    """Refuse a new member for which the flags have no peer URL."""
    if options.name not in options.initial_cluster:
        names = ", ".join(options.initial_cluster)
        raise BootstrapError(f"--name must be one of {names}, or come with --initial-cluster")


async def locate(options: Namespace, us: Identity, own: Report) -> Identity:
    """Take another peer URL from the flags only if the cluster has moved us while we were down."""
    if options.peer_url in (None, us.url):
        return us
    others = await consult(options, us, list(own.urls.values()))
    ours = [report for report in [own, *others] if report.cluster_id == us.cluster_id]
    url = max(ours, key=lambda report: report.index).urls.get(us.id, us.url)
    if url != options.peer_url:
        message = MOVED.format(directory=options.data_dir, id=us.id, old=url, new=options.peer_url)
        raise BootstrapError(message)
    return replace(us, url=url)


async def consult(options: Namespace, us: Identity, urls: list[str]) -> list[Report]:
    """Collect the reports of the members at some URLs, and of any whose data is beside ours."""
    running = await reports.ask_all(url for url in urls if url != us.url)
    if options.data_dir.name != options.name:  # the folder is not one with a directory for each
        return running
    folder = reports.read_folder(options.data_dir.parent, options.initial_cluster)
    stored = [report for name, (_, report) in folder.items() if name != options.name]
    # The folder may also hold other clusters, such as one that --force-new-cluster has replaced.
    related = running or [report for report in stored if set(urls) & set(report.urls.values())]
    cluster_ids = {us.cluster_id, *(report.cluster_id for report in related)}
    return running + [report for report in stored if report.cluster_id in cluster_ids]


def found_alone(url: str, log: Log) -> tuple[Identity, Snapshot]:
    """Begin a cluster of one, with all that a log holds.

    Differs: etcd stops at the commit index, although a later entry may have been acknowledged.
    It also keeps its IDs, and appends the removal of each other member.
    """
    return bootstrap.found([url], url, os.urandom(8).hex(), replay(log.snapshot, log.entries))


async def restore(options: Namespace) -> None:
    """Begin a new cluster from a backup."""
    state = files.read_backup(options.restore)
    if options.bump_revision:
        backup.bump_revision(state, options.bump_revision)
    # Differs: etcd's IDs do not depend on the backup, so a restored member can pass for an old one.
    await found_all(options, state, salt=f" {crc32(state.snapshot().encode())}")


async def found_all(options: Namespace, state: State, salt: str = "") -> None:
    """Fill the directory of every founder, or with --name, of that one."""
    root, urls = options.data_dir, options.initial_cluster
    if options.name:  # founders that are set up one by one can agree only through their flags
        check_name(options)
        directories = {options.name: root}
        token = options.initial_cluster_token or DEFAULT_TOKEN
    else:  # with the same token, a member of an earlier cluster would pass for one of ours
        directories = {name: root / name for name in urls}
        token = options.initial_cluster_token or os.urandom(8).hex()
    for directory in directories.values():
        if not files.is_blank(directory):
            raise WalError(f"{directory} already has data. Choose another --data-dir.")
    for name, directory in directories.items():
        us, snapshot = bootstrap.found(list(urls.values()), urls[name], token + salt, state)
        wal = files.open_wal(directory)
        await files.save(wal, us, snapshot)
        wal.close()
