"""Accepting the connections of clients and peers."""

from collections.abc import Awaitable, Callable
from functools import partial

import h11
import trio

from ..cluster.urls import address_of
from ..etcd import Etcd
from ..member import REQUEST_TIMEOUT_SECONDS
from ..server import Connection, Handler, serve_connection

WANTED_FILES = 10_240  # the most that macOS grants
RESERVED_FILES = 150  # as in etcd: for the WAL and the peers, whatever the clients do

Serve = Callable[[trio.SocketStream], Awaitable[None]]


async def serve_peers(nursery: trio.Nursery, urls: list[str], handler: Handler) -> None:
    """Start accepting peers."""
    await listen(nursery, urls, partial(serve_connection, handler))


async def serve_clients(nursery: trio.Nursery, urls: list[str], handler: Handler) -> None:
    """Start accepting as many clients as leave us enough files.

    Differs: etcd lets a further client wait for a place. We close its connection.
    """
    limit = raise_file_limit()
    places = trio.CapacityLimiter(max(limit - RESERVED_FILES, limit // 4))

    async def serve(stream: trio.SocketStream) -> None:
        if places.available_tokens:
            async with places:
                await serve_connection(handler, stream)

    await listen(nursery, urls, serve)


async def listen(nursery: trio.Nursery, urls: list[str], serve: Serve) -> None:
    """Start a task for each connection to some URLs."""
    for url in urls:
        host, port = address_of(url)
        try:
            listeners = await trio.open_tcp_listeners(port, host=host)
        except OSError as error:
            raise OSError(f"can't listen on {url}: {error}") from None
        nursery.start_soon(trio.serve_listeners, serve, listeners)


def raise_file_limit() -> int:
    """Ask for more open files, as Go does for etcd, and return how many we may have."""
    import resource  # only now, because Windows has none

    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    limit = WANTED_FILES if hard == resource.RLIM_INFINITY else max(soft, min(hard, WANTED_FILES))
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, hard))
    return limit


def once_ready(member: Etcd, handler: Handler) -> Handler:
    """Make clients wait while the store is far behind, as that of a member that has just joined."""
    raft = member.raft
    has_commit_index = raft.saved_commit > raft.log.snapshot.index
    last_at_start = raft.log.last.index

    def is_ready() -> bool:
        if member.us.id not in (*member.roster.urls, *member.roster.removed):
            return False
        # Without a commit index, we could apply none of our entries at the start. A leader will
        # commit them, or else overwrite them.
        return has_commit_index or member.applied_index >= min(last_at_start, raft.log.last.index)

    async def handle(connection: Connection, request: h11.Request) -> None:
        with trio.move_on_after(REQUEST_TIMEOUT_SECONDS):
            while not is_ready():
                await member.stepped.wait()
        if is_ready():
            await handler(connection, request)
        else:
            error = OSError(f"{member.us.name} has had no leader since it started")
            await connection.reject(503, error)

    return handle
