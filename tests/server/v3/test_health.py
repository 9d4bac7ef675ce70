"""gRPC's health service answers as etcd's does."""

import pytest
from h2.events import DataReceived, StreamEnded

from learnetcd.core.wire.rpcpb.health import HealthCheckRequest, HealthCheckResponse, ServingStatus
from learnetcd.etcd.v3.frames import framed
from learnetcd.server.v3.health import check_health, watch_health
from tests.server.v3.grpc_clients import run

CHECK, WATCH = "/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/Watch"


@run
async def test_check_knows_the_whole_server_and_no_single_service(server):
    server.service.handlers[CHECK] = check_health
    client = await server.connect()
    messages, _ = await client.answer(await client.call(CHECK, HealthCheckRequest()))
    assert messages == [HealthCheckResponse(ServingStatus.SERVING).encode()]
    _, last = await client.answer(await client.call(CHECK, HealthCheckRequest("etcdserverpb.KV")))
    assert (last["grpc-status"], last["grpc-message"]) == ("5", "unknown service")


@pytest.mark.parametrize(
    ("service", "status"), [("", ServingStatus.SERVING), ("x", ServingStatus.SERVICE_UNKNOWN)]
)
def test_watch_sends_one_status_and_stays_open(service, status):
    @run
    async def test(server):
        server.service.handlers |= {CHECK: check_health, WATCH: watch_health}
        client = await server.connect()
        watch = await client.call(WATCH, HealthCheckRequest(service))
        await client.until(DataReceived, watch)
        later = await client.call(CHECK, HealthCheckRequest())
        await client.answer(later)
        assert client.body(watch) == framed(HealthCheckResponse(status).encode())
        assert [one.stream_id for one in client.events if isinstance(one, StreamEnded)] == [later]

    test()
