"""gRPC's health service answers as etcd's does."""

import pytest
from h2.events import DataReceived, StreamEnded

from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.server.v3.health import check_health, watch_health
from learnetcd.etcd.wire.rpcpb.health import HealthCheckRequest, HealthCheckResponse, ServingStatus
from tests.etcd.server.v3.grpc_clients import run

CHECK, WATCH = "/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/Watch"


@run
async def test_health_check_covers_the_server_but_no_named_service(server):
    server.service.handlers[CHECK] = check_health
    client = await server.connect()
    messages, _ = await client.read_response(await client.call(CHECK, HealthCheckRequest()))
    assert messages == [HealthCheckResponse(ServingStatus.SERVING).encode()]
    _, trailers = await client.read_response(
        await client.call(CHECK, HealthCheckRequest("etcdserverpb.KV"))
    )
    assert (trailers["grpc-status"], trailers["grpc-message"]) == ("5", "unknown service")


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
        await client.read_response(later)
        assert client.body(watch) == frame_message(HealthCheckResponse(status).encode())
        assert [event.stream_id for event in client.events if isinstance(event, StreamEnded)] == [
            later
        ]

    test()
