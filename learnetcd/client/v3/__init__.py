"""A client for etcd's v3 API, whose key space is separate from that of the v2 API.

    async with Client(["http://127.0.0.1:2379", "http://127.0.0.1:22379"]) as etcd:
        await etcd.put("/config/color", "green")
        found = await etcd.get("/config/", prefix=True)
        async for change in etcd.watch("/config/", prefix=True, after=found.revision):
            ...

The client sends JSON to the gRPC gateway, which learnetcd and etcd 3.4 or later serve at `/v3/`.

Modules, in reading order: `results` (results and errors), `requests` (the operations and conditions
in a transaction), `client`, `calls` (requests as JSON), `lease` (keys that expire when their owner
dies), `watch` (resumable watches), `files` (the v2 client's interface, for the recipes).
"""

from learnetcd.client.results import (
    ClientError,
    ClusterUnreachableError,
    HistoryCompactedError,
    NotEtcdError,
    PermissionDeniedError,
    RequestRejectedError,
)
from learnetcd.client.v3.client import Client
from learnetcd.client.v3.files import Files
from learnetcd.client.v3.lease import Lease
from learnetcd.client.v3.requests import Key, delete, get, put
from learnetcd.client.v3.results import Change, KeyValueResult, LeaseNotFoundError, Pair, TxnResult
from learnetcd.client.v3.watch import Watch
from learnetcd.errors import NoSpaceError, OutcomeUnknownError
from learnetcd.etcd.net.credentials import Credentials

__all__ = [
    "Change",
    "Client",
    "ClientError",
    "ClusterUnreachableError",
    "Credentials",
    "Files",
    "HistoryCompactedError",
    "Key",
    "KeyValueResult",
    "Lease",
    "LeaseNotFoundError",
    "NoSpaceError",
    "NotEtcdError",
    "OutcomeUnknownError",
    "Pair",
    "PermissionDeniedError",
    "RequestRejectedError",
    "TxnResult",
    "Watch",
    "delete",
    "get",
    "put",
]
