"""What the other members know about the cluster, for a member that is starting.

A running member answers on its peer port. One that is stopped can still be consulted if its data
directory is beside ours, as `tiny.etcd/m2` is beside `tiny.etcd/m1`.
"""

import json
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import h11
import trio

from ..cluster.bootstrap import Report
from ..cluster.roster import Roster
from ..cluster.transport import Identity
from ..cluster.urls import address_of
from ..etcd import Etcd
from ..raft import Log
from ..server import MAX_REQUEST_BYTES, Connection
from ..state import replay
from ..v3.writes import is_batch
from ..wal import WalError
from . import files, upgrade

REPLY_SECONDS = 1


def of_member(member: Etcd, directory: Path) -> Report:
    """Report what a running member has applied."""
    return build_report(member.us, member.applied_index, member.roster, directory)


def of_log(us: Identity, log: Log, directory: Path) -> Report:
    """Report what a member's whole log says."""
    entries = [entry for entry in log.entries if not is_batch(entry.command)]  # those are slow
    return build_report(us, log.last.index, replay(log.snapshot, entries).roster, directory)


def build_report(us: Identity, index: int, roster: Roster, directory: Path) -> Report:
    """Summarize a roster."""
    return Report(us.cluster_id, index, roster.urls, [*roster.names, *upgrade.met(directory)])


def read_folder(root: Path, founders: dict[str, str]) -> dict[str, tuple[Identity, Report]]:
    """Read each data directory in a folder, by its name. A damaged one has nothing to say."""
    found = {}
    for file in sorted(root.glob(f"*/{files.WAL}")):
        directory = file.parent
        with suppress(OSError, WalError):
            us, log = files.peek(directory, directory.name, founders)
            found[directory.name] = us, of_log(us, log, directory)
    return found


async def ask_all(urls: Iterable[str]) -> list[Report]:
    """Return a report from each of these members that is running."""
    reports = []

    async def ask(url: str) -> None:
        with suppress(OSError, trio.BrokenResourceError, h11.ProtocolError, ValueError, TypeError):
            reports.append(Report(**json.loads(await get(url, "/members"))))

    with trio.move_on_after(REPLY_SECONDS):
        async with trio.open_nursery() as nursery:
            for url in urls:
                nursery.start_soon(ask, url)
    return reports


async def get(url: str, target: str) -> bytes:
    """Make one request at a peer port, and return the response's body."""
    async with await trio.open_tcp_stream(*address_of(url)) as stream:
        connection = Connection(stream, h11.Connection(h11.CLIENT))
        request = h11.Request(method="GET", target=target, headers=[("Host", "peer")])
        await connection.send(request, h11.EndOfMessage())
        return await connection.receive_body(MAX_REQUEST_BYTES)
