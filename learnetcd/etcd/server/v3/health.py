"""gRPC's health service, which load balancers and client libraries poll or watch.

    Check ""        SERVING                  Watch ""        SERVING, and the stream stays open
    Check "other"   error NOT_FOUND          Watch "other"   SERVICE_UNKNOWN, and it stays open

The empty name means the whole server, and is the only one that etcd registers. It only says that
the process is up; `/health` says whether the member can commit a request.

Source: gRPC's health checking protocol; etcd 3.4 etcdserver/api/v3rpc/grpc.go.
"""

import trio

from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status
from learnetcd.etcd.wire.rpcpb.health import HealthCheckRequest, HealthCheckResponse, ServingStatus


async def check_health(call: Call) -> Message:
    """Report the status once."""
    request = await call.request_of(HealthCheckRequest)
    if request.service:
        raise RpcError(Status(Code.NOT_FOUND, "unknown service"))
    return HealthCheckResponse(ServingStatus.SERVING)


async def watch_health(call: Call) -> None:
    """Report the status, which never changes, and wait until the client leaves."""
    request = await call.request_of(HealthCheckRequest)
    status = ServingStatus.SERVICE_UNKNOWN if request.service else ServingStatus.SERVING
    await call.send(HealthCheckResponse(status))
    await trio.sleep_forever()
