"""A Python client for etcd that fails over to another member when one is unavailable.

    async with Client(["http://127.0.0.1:2379", "http://127.0.0.1:22379"]) as etcd:
        await etcd.set("/config/color", "green")
        async for change in etcd.watch("/config", after=await etcd.now()):
            ...

    Client(urls, credentials=Credentials(ca_file="ca.pem", username="alice", password="..."))

This client uses the v2 API, and works with both learnetcd and etcd. For the v3 API, see
`learnetcd.client.v3`.

Modules, in reading order: `results` (results and errors), `client` (the requests), `failover`
(retries and member selection), `http_transport` (sockets), `watch` (resumable watches),
`any_client` (the interface common to both APIs), `mirror` (a local copy of a directory),
`renewal` (keeping a lease or a key alive), `simulation` (repeatable runs).
"""

from learnetcd.client.any_client import AnyClient
from learnetcd.client.client import Client
from learnetcd.client.mirror import Mirror
from learnetcd.client.results import (
    Change,
    ClientError,
    ClusterUnreachableError,
    CompareFailedError,
    HistoryCompactedError,
    KeyExistsError,
    KeyNotFoundError,
    Node,
    NotEtcdError,
    PermissionDeniedError,
    RequestRejectedError,
)
from learnetcd.client.watch import Watch
from learnetcd.errors import OutcomeUnknownError
from learnetcd.etcd.net.credentials import Credentials

__all__ = [
    "AnyClient",
    "Change",
    "Client",
    "ClientError",
    "ClusterUnreachableError",
    "CompareFailedError",
    "Credentials",
    "HistoryCompactedError",
    "KeyExistsError",
    "KeyNotFoundError",
    "Mirror",
    "Node",
    "NotEtcdError",
    "OutcomeUnknownError",
    "PermissionDeniedError",
    "RequestRejectedError",
    "Watch",
]
