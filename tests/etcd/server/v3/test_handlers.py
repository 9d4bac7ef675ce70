"""gRPC calls about keys, from the socket to a real member and back."""

from functools import partial

import pytest
import trio
from h2.events import ResponseReceived, SettingsAcknowledged
from h2.settings import SettingCodes

from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.member.inputs import RequestCancelled
from learnetcd.etcd.server.v3.grpc_connection import GrpcConnection
from learnetcd.etcd.server.v3.handlers import V3Api
from learnetcd.etcd.server.v3.service import Service
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.wire.rpcpb.errors import STOPPED, Code
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, PutResponse, RangeRequest, RangeResponse
from tests.etcd.server.test_member_driver import DrivenMember, knows_a_leader
from tests.etcd.server.v3.grpc_clients import PUT, RANGE, GrpcInProcess
from tests.support.waiting import eventually


class MemberInProcess(GrpcInProcess):
    def __init__(self, nursery, **settings):
        super().__init__(nursery)
        self.member = DrivenMember(MemoryFiles(), **settings)
        self.driver = self.member.driver
        api = V3Api(self.driver, None, ServerInfo("infra0", 1), self.http.slow_workers, 600)
        self.service = Service(api.handlers, self.driver.meters)
        self.http.connect_http2 = partial(GrpcConnection, self.service)

    def waiting(self):
        return len(self.driver.member.waiting)


def run(test, **settings):
    async def main():
        async with trio.open_nursery() as nursery:
            server, begun = MemberInProcess(nursery, **settings), trio.Event()
            nursery.start_soon(server.driver.run, begun)
            await begun.wait()
            await server.driver.wait_until(knows_a_leader)
            try:
                await test(server, await server.connect())
            finally:
                nursery.cancel_scope.cancel()
                server.close()

    trio.run(main)


async def send(client, path, request, **headers):
    """Send a request as Go's client does: its only DATA frame ends the stream."""
    stream_id = await client.call(path, ends=False, **headers)
    data = request if isinstance(request, bytes) else request.encode()
    client.h2.send_data(stream_id, frame_message(data), end_stream=True)
    await client.flush()
    return stream_id


async def call(client, path, request, **headers):
    messages, trailers = await client.read_response(await send(client, path, request, **headers))
    return messages, Code(int(trailers["grpc-status"]))


def test_a_put_is_read_back_and_counted():
    async def test(server, client):
        put = PutRequest(b"a", b"1")
        (written,), _ = await call(client, PUT, put)
        (read,), _ = await call(client, RANGE, RangeRequest(b"a"))
        assert PutResponse.decode(written).header.revision == 2
        assert RangeResponse.decode(read).kvs[0].value == b"1"
        counts = server.service.counts[PUT]
        assert (counts.started, counts.received, counts.sent) == (1, 1, 1)
        assert (counts.received_bytes, counts.sent_bytes) == (len(put.encode()), len(written))
        assert counts.handled == {Code.OK: 1}

    run(test)


@pytest.mark.parametrize(
    ("request_", "code"),
    [
        (PutRequest(), Code.INVALID_ARGUMENT),
        (PutRequest(b"a", lease=9), Code.NOT_FOUND),
        (b"\x0a\x09a", Code.INTERNAL),
        (PutRequest(b"a", b"x" * 200), Code.RESOURCE_EXHAUSTED),
    ],
    ids=["no key", "no lease", "malformed", "too large"],
)
def test_a_bad_request_gets_its_error(request_, code):
    async def test(server, _):
        server.service.max_message_bytes = 100
        assert await call(await server.connect(), PUT, request_) == ([], code)
        assert server.service.counts[PUT].handled == {code: 1}
        assert server.driver.meters.failed_proposals == 0

    run(test)


def test_each_call_ends_at_its_own_deadline():
    async def test(server, client):
        server.member.gates.synced.hold()
        patient = await send(client, PUT, PutRequest(b"a"), grpc_timeout="9M")
        silent = await client.call(PUT, ends=False, grpc_timeout="50m")
        for timeout in ("30m", "1n"):
            _, code = await call(client, PUT, PutRequest(b"b"), grpc_timeout=timeout)
            assert code is Code.DEADLINE_EXCEEDED
        assert (await client.read_response(silent))[1]["grpc-status"] == "4"
        assert server.waiting() == 1
        server.member.gates.synced.release()
        assert (await client.read_response(patient))[1]["grpc-status"] == "0"

    run(test, request_timeout_ms=600_000)


def test_a_request_that_times_out_in_the_member_is_unavailable():
    async def test(server, client):
        server.member.gates.synced.hold()
        assert await call(client, PUT, PutRequest(b"a")) == ([], Code.UNAVAILABLE)
        assert server.driver.meters.failed_proposals == 1

    run(test, request_timeout_ms=50)


@pytest.mark.parametrize("how", ["reset", "disconnect", "shutdown"])
def test_the_member_forgets_an_abandoned_request(how):
    async def test(server, client):
        server.member.gates.synced.hold()
        stream_id = await send(client, PUT, PutRequest(b"a"))
        await eventually(server.waiting)
        if how == "reset":
            client.h2.reset_stream(stream_id)
            await client.flush()
        elif how == "disconnect":
            await client.stream.aclose()
        else:
            (connection,) = server.http.connections
            connection.give_up()
            assert (await client.read_response(stream_id))[1]["grpc-message"] == STOPPED.message
        await eventually(lambda: server.service.counts[PUT].handled)
        assert RequestCancelled in server.member.input_types()
        assert (server.waiting(), server.driver.meters.failed_proposals) == (0, 1)

    run(test, request_timeout_ms=600_000)


def test_a_response_waits_for_the_window():
    async def test(server, client):
        await call(client, PUT, PutRequest(b"a", b"x" * 1000))
        client.events.clear()
        client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 0})
        await client.flush()
        await client.until(SettingsAcknowledged)
        stream_id = await send(client, RANGE, RangeRequest(b"a"))
        await client.until(ResponseReceived, stream_id)
        assert client.body(stream_id) == b""
        client.h2.increment_flow_control_window(2000, stream_id)
        await client.flush()
        (read,), _ = await client.read_response(stream_id)
        assert RangeResponse.decode(read).kvs[0].value == b"x" * 1000
        counts = server.service.counts[RANGE]
        assert (counts.started, counts.sent, counts.handled) == (1, 1, {Code.OK: 1})

    run(test)


@pytest.mark.parametrize("step_work", [3, 2000], ids=["in a thread", "in one step"])
def test_a_large_read_is_complete(step_work):
    async def test(server, client):
        for number in range(10):
            await call(client, PUT, PutRequest(b"k%d" % number, b"x" * 10_000))
        (read,), _ = await call(client, RANGE, RangeRequest(b"k", b"l"))
        assert [len(kv.value) for kv in RangeResponse.decode(read).kvs] == [10_000] * 10

    run(test, step_work=step_work)


def test_authentication_applies_to_a_call_that_began_before_it_was_enabled():
    async def test(server, client):
        stream_id = await client.call(RANGE, ends=False)
        await eventually(lambda: server.service.counts[RANGE].started)
        server.driver.member.v3.store.accounts.enabled = True
        client.h2.send_data(stream_id, frame_message(RangeRequest(b"a").encode()), end_stream=True)
        await client.flush()
        messages, trailers = await client.read_response(stream_id)
        assert (messages, trailers["grpc-message"]) == ([], "etcdserver: user name is empty")

    run(test)
