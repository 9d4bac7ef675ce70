"""A link: the connections to one other member, in both directions.

    connection             opened by   written by   carries
    message stream         the peer    us           all but appends and snapshots
    append stream          the peer    us           appends
    POST /raft             us          us           messages that have no stream, four at a time
    POST /raft/snapshot    us          us           snapshots, one at a time
    message stream         us          the peer     all but appends and snapshots
    append stream          us          the peer     appends

Sending never blocks. A message goes to a stream or a queue; if there is no room, it is dropped and
the member is notified. Raft retransmits whatever matters, so a slow peer never delays messages to
the others.

A stream that is silent for five seconds is considered dead, even if the operating system still has
the connection open. Each stream therefore sends its own heartbeat three times per timeout.

Source: etcd 3.4 etcdserver/api/rafthttp/peer.go, stream.go, pipeline.go, snapshot_sender.go.

Read next: `etcd.server.http.poller`.
"""

from contextlib import suppress
from functools import partial
from itertools import chain
from typing import Protocol

import trio

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.meters import PeerCounts
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.net.http_client import (
    ClientConnection,
    HandshakeError,
    HttpClient,
    NoResponseError,
    StreamedBody,
    TooManyOpenFilesError,
)
from learnetcd.etcd.peer import delivery, messages
from learnetcd.etcd.peer.handshake import CLUSTER, LocalIdentity
from learnetcd.etcd.peer.streams import (
    AppendDecoder,
    AppendEncoder,
    Decoder,
    MessageDecoder,
    MessageEncoder,
    StreamKind,
)
from learnetcd.etcd.raft.messages import AppendEntries, InstallSnapshot, Message
from learnetcd.etcd.server import server_log
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.wire.protobuf import MalformedMessageError

CONCURRENT_POSTS = 4
MAX_WAITING_POSTS = 64
MAX_UNSENT_WRITES = 4096

SILENCE_S = 5
"""A stream that is silent for this long is considered dead."""
HEARTBEAT_S = SILENCE_S / 3
REDIAL_S = 0.1
FIRST_PROBE_S = 1
PROBE_S = 5
STALL_TIMEOUT_S = 60
"""A snapshot transfer has no overall time limit, but must not stall for this long. Several
megabytes may still be in flight after the last write, so its response takes longer than a
message's.
"""

REMOVED = (403, 410)
"""The statuses that peers return to a member that has been removed from the cluster."""


class OutgoingStream(Protocol):
    """A stream that a peer has opened, to which we write our messages."""

    @property
    def unsent(self) -> int:
        """The number of writes that the peer has not yet accepted."""

    def write(self, data: bytes) -> None:
        """Send data, buffering it until the peer can accept it."""

    def close(self) -> None:
        """End the stream."""


class Host(Protocol):
    """The member on this side, as its links see it."""

    def on_message(self, message: Message) -> None:
        """A message has arrived."""

    def report_unreachable(self, member_id: int) -> None:
        """A message could not be delivered."""

    def report_snapshot(self, member_id: int, delivered: bool) -> None:
        """A snapshot was delivered, or could not be."""

    async def database(self) -> ReadTransaction:
        """The database with the v3 store as it is now."""
        ...

    def on_removed(self) -> None:
        """The other member says that we were removed from the cluster."""


class Link:
    """The connections to one other member."""

    def __init__(
        self,
        member_id: int,
        urls: tuple[str, ...],
        local: LocalIdentity,
        host: Host,
        client: HttpClient,
    ) -> None:
        self.member_id = member_id
        self.urls = urls
        """Its peer URLs; the first is tried first."""
        self.counts = PeerCounts()
        self._local = local
        self._host = host
        self._client = client
        self.connected_since: float | None = None
        """When the link last became healthy, on trio's clock; None after a failure."""
        self._message_writer: tuple[OutgoingStream, MessageEncoder] | None = None
        self._append_writer: tuple[OutgoingStream, AppendEncoder] | None = None
        """The two streams that we write to, each with its encoder; None while it is not open."""
        self._to_post, self._posts = trio.open_memory_channel[Message](MAX_WAITING_POSTS)
        self._to_install, self._installs = trio.open_memory_channel[InstallSnapshot](1)
        self.scope = trio.CancelScope()
        """Cancelled when the member is removed."""

    async def run(self) -> None:
        """Keep the connections open, until cancelled."""
        with self.scope:
            async with trio.open_nursery() as nursery:
                for _ in range(CONCURRENT_POSTS):
                    nursery.start_soon(self._post_queued_messages)
                nursery.start_soon(self._send_queued_snapshots)
                nursery.start_soon(self._keep_alive)
                nursery.start_soon(self._keep_probing)
                for kind in StreamKind:
                    nursery.start_soon(self._keep_reading, kind)

    # -- sending ----------------------------------------------------------------------------------

    def send(self, message: Message) -> None:
        """Send a message over the best available connection. It may be lost."""
        if isinstance(message, InstallSnapshot):
            self._queue_snapshot(message)
        elif isinstance(message, AppendEntries) and self._append_writer is not None:
            sink, append_encoder = self._append_writer
            self._write(sink, append_encoder.encode(message))
        elif self._message_writer is not None:
            sink, encoder = self._message_writer
            self._write(sink, encoder.encode(message))
        else:
            self._queue_post(message)

    def _write(self, sink: OutgoingStream, data: bytes) -> None:
        # The encoder already counts this data as sent, so it cannot be dropped. Close a lagging
        # stream instead.
        if sink.unsent > MAX_UNSENT_WRITES:
            sink.close()
            self._host.report_unreachable(self.member_id)
        else:
            self.counts.sent_bytes += len(data)
            sink.write(data)

    # -- streams that the peer has opened ---------------------------------------------------------

    def attach(self, kind: StreamKind, sink: OutgoingStream) -> None:
        """Write to this new stream from now on, and close the old one."""
        self._close(kind)
        if kind is StreamKind.MESSAGE:
            self._message_writer = sink, MessageEncoder()
        else:
            self._append_writer = sink, AppendEncoder()

    def detach(self, sink: OutgoingStream) -> None:
        """A stream has ended."""
        if self._message_writer is not None and self._message_writer[0] is sink:
            self._message_writer = None
        if self._append_writer is not None and self._append_writer[0] is sink:
            self._append_writer = None

    def _close(self, kind: StreamKind) -> None:
        writer = self._message_writer if kind is StreamKind.MESSAGE else self._append_writer
        if writer is not None:
            sink, _ = writer
            sink.close()

    def close(self) -> None:
        """Close the link, because the peer was removed."""
        self.scope.cancel()
        for kind in StreamKind:
            self._close(kind)

    async def _keep_alive(self) -> None:
        while True:
            await trio.sleep(HEARTBEAT_S)
            for writer in (self._message_writer, self._append_writer):
                if writer is not None:
                    sink, encoder = writer
                    self._write(sink, encoder.heartbeat)

    # -- requests of ours -------------------------------------------------------------------------

    async def _keep_probing(self) -> None:
        """Measure the round-trip time for `/metrics`, while the link works."""
        while True:
            delay_s = PROBE_S if self.counts.round_trip.count else FIRST_PROBE_S
            await trio.sleep(delay_s)
            if self.connected_since is not None:
                began = trio.current_time()
                with suppress(NoResponseError):
                    await self._client.request(self.urls[0], "GET", "/raft/probing")
                    self.counts.round_trip.observe(trio.current_time() - began)

    def _queue_post(self, message: Message) -> None:
        try:
            self._to_post.send_nowait(message)
        except trio.WouldBlock:
            self._host.report_unreachable(self.member_id)

    async def _post_queued_messages(self) -> None:
        async for message in self._posts:
            if not await self._post("/raft", "application/protobuf", messages.encode(message)):
                self._host.report_unreachable(self.member_id)

    def _queue_snapshot(self, install: InstallSnapshot) -> None:
        try:
            self._to_install.send_nowait(install)
        except trio.WouldBlock:
            self._host.report_snapshot(self.member_id, delivered=False)

    async def _send_queued_snapshots(self) -> None:
        async for install in self._installs:
            delivered = await self._send_snapshot(install)
            self._host.report_snapshot(self.member_id, delivered)

    async def _send_snapshot(self, install: InstallSnapshot) -> bool:
        """Send a snapshot, and stream the database with the v3 store after it."""
        with await self._host.database() as reading:
            # In threads: the v2 store may be large, and the database is read from the disk.
            message = await trio.to_thread.run_sync(delivery.encode_body, install, ())
            chunks = chain([message], reading.copy())
            next_chunk = partial(trio.to_thread.run_sync, lambda: next(chunks, b""))
            body = StreamedBody(len(message) + reading.size, next_chunk)
            return await self._post(
                "/raft/snapshot", "application/octet-stream", body, STALL_TIMEOUT_S
            )

    async def _post(
        self,
        path: str,
        content_type: str,
        body: bytes | StreamedBody,
        stall_timeout_s: float = SILENCE_S,
    ) -> bool:
        """Post to the peer, note the health of the link, and return whether the peer accepted."""
        headers = {"Content-Type": content_type, **self._local.headers()}
        try:
            response = await self._client.request(
                self.urls[0], "POST", path, headers, body, stall_timeout_s
            )
        except NoResponseError:
            self._mark_failed()
            return False
        if response.status in REMOVED:
            self._host.on_removed()
        if response.status != 204:
            self._log_rejection(response, response.body)
            return False
        self.counts.sent_bytes += len(body)
        self._mark_connected()
        return True

    def _log_rejection(self, response: HttpResponse, reason: bytes) -> None:
        server_log.warn_rarely(
            "a peer rejected the connection",
            member=format_id(self.member_id),
            url=self.urls[0],
            status=response.status,
            reason=reason.decode(errors="replace").strip(),
            our_cluster=format_id(self._local.cluster_id),
            its_cluster=dict(response.headers).get(CLUSTER.lower(), "unknown"),
        )

    def _log_failure(self, error: HandshakeError | TooManyOpenFilesError) -> None:
        """Log a failure that needs an operator, unlike a peer that is merely down."""
        server_log.warn_rarely(
            "failed to connect to a peer",
            member=format_id(self.member_id),
            url=self.urls[0],
            reason=str(error),
        )

    def _mark_connected(self) -> None:
        if self.connected_since is None:
            self.connected_since = trio.current_time()

    def _mark_failed(self) -> None:
        if self.connected_since is not None:
            self.counts.disconnections += 1
        self.connected_since = None
        self.urls = (*self.urls[1:], self.urls[0])  # try the next one first

    # -- streams that we open ---------------------------------------------------------------------

    async def _keep_reading(self, kind: StreamKind) -> None:
        """Open a stream and read it until it ends, reconnecting forever."""
        path = f"/raft/stream/{kind.value}/{format_id(self._local.member_id)}"
        headers = self._local.headers(self.member_id)
        while True:
            try:
                async with self._client.stream(self.urls[0], path, headers) as (head, connection):
                    if head.status in REMOVED:
                        self._host.on_removed()
                    if head.status == 200:
                        self._mark_connected()
                        await self._read(kind, connection)
                    else:
                        with trio.move_on_after(SILENCE_S):
                            self._log_rejection(head, await connection.read_body())
            except (HandshakeError, TooManyOpenFilesError) as error:
                self._log_failure(error)
            except NoResponseError, MalformedMessageError:
                pass  # reconnect: a new stream starts at a message boundary
            self._mark_failed()
            await trio.sleep(REDIAL_S)

    async def _read(self, kind: StreamKind, connection: ClientConnection) -> None:
        decoder = self._decoder(kind)
        while True:
            with trio.move_on_after(SILENCE_S) as silence:
                chunk = await connection.read_chunk()
            if silence.cancelled_caught or not chunk:
                return
            self.counts.received_bytes += len(chunk)
            for message in decoder.feed(chunk):
                if message is not None:  # None is the stream's own heartbeat
                    self._host.on_message(message)

    def _decoder(self, kind: StreamKind) -> Decoder:
        if kind is StreamKind.MESSAGE:
            return MessageDecoder()
        return AppendDecoder(sender=self.member_id, receiver=self._local.member_id)
