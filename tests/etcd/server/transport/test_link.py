"""A member that takes nothing costs the others neither time nor memory without end."""

import errno
from dataclasses import replace
from functools import partial

import pytest
import trio

from learnetcd.etcd.member import bootstrap
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.peer import delivery
from learnetcd.etcd.peer.handshake import LocalIdentity
from learnetcd.etcd.peer.streams import StreamKind
from learnetcd.etcd.raft.messages import Heartbeat, InstallSnapshot, TimeoutNow
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.transport import link as links
from learnetcd.etcd.server.transport.link import MAX_UNSENT_WRITES, MAX_WAITING_POSTS, Link
from learnetcd.etcd.storage.backend import MemoryDatabase
from learnetcd.etcd.storage.bolt.meta import newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.store_v2.store import Store
from tests.support.waiting import TIMEOUT_S, elapsed, eventually


class FakeHost:
    def __init__(self):
        self.unreachable_count = 0
        self.delivered = None
        self.snapshot_finished = trio.Event()

    def report_unreachable(self, member_id):
        self.unreachable_count += 1

    def report_snapshot(self, member_id, delivered):
        self.delivered = delivered
        self.snapshot_finished.set()

    async def database(self):
        return ReadTransaction(MemoryDatabase(b""), "", newest_meta(MemoryDatabase(b"")))


class StuckStream:
    """A stream whose other end takes nothing."""

    def __init__(self):
        self.unsent = 0
        self.is_closed = False

    def write(self, data):
        self.unsent += 1

    def close(self):
        self.is_closed = True


def make_link(url="http://127.0.0.1:1", client=None):
    host = FakeHost()
    return host, Link(2, (url,), LocalIdentity(1, 9, ()), host, client or HttpClient(1))


HEARTBEAT = Heartbeat(1, 2, 3, 4)


def test_lagging_stream_is_closed_and_reported_unreachable():
    host, link = make_link()
    sink = StuckStream()
    link.attach(StreamKind.MESSAGE, sink)
    for _ in range(MAX_UNSENT_WRITES + 1):
        link.send(HEARTBEAT)
    assert (host.unreachable_count, sink.is_closed) == (0, False)
    link.send(HEARTBEAT)
    assert (host.unreachable_count, sink.is_closed) == (1, True)
    assert sink.unsent == MAX_UNSENT_WRITES + 1


def test_message_is_dropped_and_reported_when_the_post_queue_is_full():
    """etcd/raft stands the loss of any message: it sends anew what matters."""
    host, link = make_link()
    for _ in range(MAX_WAITING_POSTS):
        link.send(TimeoutNow(1, 2, 3))
    assert host.unreachable_count == 0
    link.send(TimeoutNow(1, 2, 3))
    assert host.unreachable_count == 1


def test_link_warns_when_out_of_file_descriptors(monkeypatch):
    warnings = []

    async def no_more_files(*_):
        raise OSError("all attempts failed") from ExceptionGroup("", [OSError(errno.EMFILE, "")])

    def warn(message, reason, **_):
        warnings.append(f"{message}: {reason}")

    async def main():
        _, link = make_link()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(link.run)
            await eventually(lambda: warnings)
            nursery.cancel_scope.cancel()

    monkeypatch.setattr(trio, "open_tcp_stream", no_more_files)
    monkeypatch.setattr(server_log, "warn_rarely", warn)
    trio.run(main)
    assert warnings[0].startswith("failed to connect to a peer: Out of file descriptors")


def test_a_snapshot_is_sent_while_its_database_is_still_being_read():
    received = bytearray()
    install = InstallSnapshot(1, 2, 3, replace(bootstrap.EMPTY_SNAPSHOT, state=Store()))

    class Database(ReadTransaction):
        size = 10

        def copy(self):
            yield b"first"
            trio.from_thread.run(eventually, lambda: received.endswith(b"first"))
            yield b"later"

    async def database():
        return Database(MemoryDatabase(b""), "", newest_meta(MemoryDatabase(b"")))

    async def receive(stream):
        if (start := await stream.receive_some()).startswith(b"POST /raft/snapshot "):
            received.extend(start)
            while not received.endswith(b"later"):
                received.extend(await stream.receive_some())
            await stream.send_all(b"HTTP/1.1 204 No Content\r\n\r\n")

    async def main():
        async with HttpClient(TIMEOUT_S) as client, trio.open_nursery() as nursery:
            (listener,) = await nursery.start(partial(trio.serve_tcp, receive, 0, host="127.0.0.1"))
            host, link = make_link(f"http://127.0.0.1:{listener.socket.getsockname()[1]}", client)
            host.database = database
            nursery.start_soon(link.run)
            link.send(install)
            await eventually(lambda: host.delivered)
            nursery.cancel_scope.cancel()

    trio.run(main)
    head, _, body = received.partition(b"\r\n\r\n")
    assert body == delivery.encode_body(install, [b"firstlater"])
    assert head.endswith(b"Content-Length: %d" % len(body))


@pytest.mark.parametrize(("stall_timeout_s", "delivered"), [(TIMEOUT_S, True), (0.1, False)])
def test_snapshot_may_outlast_the_request_timeout_but_not_stall(
    monkeypatch, stall_timeout_s, delivered
):
    """Behind a slow link, its last piece arrives long after it was sent."""
    monkeypatch.setattr(links, "STALL_TIMEOUT_S", stall_timeout_s)

    async def respond_late(stream):
        if (await stream.receive_some()).startswith(b"POST /raft/snapshot "):
            if not delivered:
                await trio.sleep_forever()
            await eventually(elapsed(1))
            await stream.send_all(b"HTTP/1.1 204 No Content\r\n\r\n")

    async def main():
        async with HttpClient(0.5) as client, trio.open_nursery() as nursery:
            serve = partial(trio.serve_tcp, respond_late, 0, host="127.0.0.1")
            (listener,) = await nursery.start(serve)
            port = listener.socket.getsockname()[1]
            host, link = make_link(f"http://127.0.0.1:{port}", client)
            nursery.start_soon(link.run)
            link.send(InstallSnapshot(1, 2, 3, replace(bootstrap.EMPTY_SNAPSHOT, state=Store())))
            with trio.fail_after(TIMEOUT_S):
                await host.snapshot_finished.wait()
            assert host.delivered is delivered
            nursery.cancel_scope.cancel()

    trio.run(main)
