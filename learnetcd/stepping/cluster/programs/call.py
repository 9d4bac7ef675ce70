"""One HTTP request of a simulated client: its way to a member, its response, and any events."""

from collections.abc import Callable
from typing import TYPE_CHECKING, cast

import trio

from learnetcd.etcd.api_v2.api import Api
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3.state import leaderless_limit_ms
from learnetcd.etcd.net.http_client import NoResponseError, NotConnectedError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.errors import NO_LEADER, RpcError
from learnetcd.stepping.cluster.client import submit
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.gateway import CLUSTER_ID, GatewayCall

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.programs.transport import SimulatedTransport


class Call:
    """A request to one member. For a watch, it is also the response's `Body`."""

    def __init__(self, transport: SimulatedTransport, member: int, request: HttpRequest) -> None:
        self.member = member
        self._transport = transport
        self._runner = transport.runner
        self._program = transport.program
        self._request = request
        self._requires_leader = "grpc-metadata-hasleader" in request.headers
        self._leaderless_since_ms: int | None = None
        self._request_id = 0
        self._encode_event: Callable[[Event], bytes | None] | None = None
        self._events_read = 0
        self._has_sent_eof = False
        self._chunk = b""
        """The part of the body that is on its way. It is kept here in case a read is cancelled."""
        self._chunk_arrives_at = 0.0

    @property
    def _record(self) -> ClientRecord:
        return self._runner.world.clients[self._request_id]

    def _can_receive(self) -> bool:
        return self._transport.state.can_receive(self.member)

    # -- the request and its response -------------------------------------------------------------

    async def send(self, deadline: float) -> HttpResponse:
        """Return the response, or raise `NoResponseError` by the deadline."""
        transport = self._transport
        await trio.sleep_until(min(transport.arrival_time(), deadline))
        await transport.wait_for(lambda: transport.state.can_send(self.member), deadline)
        result = await self._route(deadline)
        if isinstance(result, Submission):
            response = await self._submit(result, deadline)
        else:
            await transport.wait_for(self._can_receive, deadline)
            response = result
        await trio.sleep_until(transport.arrival_time())
        await transport.wait_until_running()
        self._chunk = response.body
        headers = tuple((name.lower(), value) for name, value in response.headers)
        return HttpResponse(response.status, headers, response.body)

    async def _route(self, deadline: float) -> HttpResponse | Submission:
        """Do the work of the member's HTTP server, which responds to some requests by itself."""
        request = self._request
        world = self._runner.world
        if request.path.startswith("/v3/"):
            call = GatewayCall(request.path, request.body)
            if self._lacks_required_leader():
                return call.respond(RpcError(NO_LEADER))
            return call.submission()
        await self._transport.wait_for(lambda: not world.is_silent(self.member), deadline)
        if not world.alive(self.member):
            raise NotConnectedError("connection refused")
        server = ServerInfo(member_name(self.member), CLUSTER_ID, is_simulated=True)
        result = Api(world.member(self.member), server).handle(request)
        assert isinstance(result, HttpResponse | Submission), "no simulated client has a password"
        return result

    async def _submit(self, submission: Submission, deadline: float) -> HttpResponse:
        transport = self._transport
        self._encode_event = submission.notice
        with self._program.ending_on_failure():
            self._request_id = submit(self._runner, self.member, submission.request, transport.name)
        await transport.wait_for(lambda: self._record.answer is not None, deadline)
        try:
            response = submission.respond(calls.response_to(self._runner.world, self._request_id))
        except calls.NoResponseError as error:
            await transport.wait_for(self._can_receive, deadline)
            if isinstance(error, calls.NotConnectedError):
                raise NotConnectedError("connection refused") from None
            raise NoResponseError("the member closed the connection") from None
        assert isinstance(response, HttpResponse), "no simulated client has a password"
        return response

    def send_eof(self) -> None:
        """Ask the member to end a watch, which it does once both directions work."""
        self._has_sent_eof = True

    def close(self) -> None:
        """Give up on the response, or stop watching."""
        world = self._runner.world
        if not self._program.has_ended and world.clients.is_open(self._request_id):
            with self._program.ending_on_failure():
                self._runner.execute(calls.cancel(world, self._request_id))

    # -- a watch's events -------------------------------------------------------------------------

    async def read_chunk(self) -> bytes:
        """Wait for the next events. Return b"" at the end of the stream."""
        if self._program is not self._transport.program:
            return b""  # the cluster may have been rewound since, so the watch has to reconnect
        if not self._chunk and self._encode_event:
            await self._program.wait_until(self._has_news)
            for event in self._record.notices[self._events_read :]:
                self._chunk += self._encode_event(cast("Event", event)) or b""  # of v2 or v3
                self._events_read += 1
            self._chunk_arrives_at = self._transport.arrival_time()
        await trio.sleep_until(self._chunk_arrives_at)
        await self._transport.wait_until_running()
        chunk = self._chunk
        self._chunk = b""
        return chunk

    def _has_news(self) -> bool:
        record = self._record
        if len(record.notices) > self._events_read:
            return True
        has_ended = not record.watches or self._has_lost_leader() or self._has_read_eof()
        return has_ended and self._can_receive()

    def _has_read_eof(self) -> bool:
        if not self._has_sent_eof or self._runner.world.is_silent(self.member):
            return False
        return self._transport.state.can_send(self.member)

    def _has_lost_leader(self) -> bool:
        """Whether the member has had no leader for so long that it ends the stream."""
        world = self._runner.world
        if not self._lacks_required_leader():
            self._leaderless_since_ms = None
            return False
        if self._leaderless_since_ms is None:
            self._leaderless_since_ms = world.now
        limit_ms = leaderless_limit_ms(world.member(self.member))
        return world.now - self._leaderless_since_ms >= limit_ms

    def _lacks_required_leader(self) -> bool:
        world = self._runner.world
        if (
            not self._requires_leader
            or not world.alive(self.member)
            or world.is_silent(self.member)
        ):
            return False
        return not world.member(self.member).raft.leader
