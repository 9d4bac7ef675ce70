"""The client: how a program uses a cluster. It goes on at another member when one fails.

    async with Client(["http://127.0.0.1:2379", "http://127.0.0.1:22379"]) as etcd:
        await etcd.set("/config/colour", "green")
        async for change in etcd.watch("/config", after=await etcd.now()):
            ...

    Client(["https://..."], shown=Credentials(ca_file="ca.pem", username="alice", password="..."))

It speaks etcd's v2 API, to learnetcd or to a real etcd. The package `learnetcd.client.v3` has a
client for the v3 API.

Pages, in reading order: `answer` (results and errors), `client` (the requests), `failover` (which
member is asked next, and when the client gives up), `http_transport` (sockets), `watch` (changes,
none missed), `any_client` (what both APIs can do), `mirror` (a local copy of a directory).
"""

from learnetcd.client.answer import (
    Change,
    Changed,
    ClientError,
    KeyMissing,
    KeyTaken,
    NobodyAnswered,
    Node,
    NotAllowed,
    NotAnEtcd,
    Refused,
    TooLate,
    Unknown,
)
from learnetcd.client.any_client import AnyClient
from learnetcd.client.client import Client
from learnetcd.client.mirror import Mirror
from learnetcd.client.watch import Watch
from learnetcd.server.secure.credentials import Credentials

__all__ = [
    "AnyClient",
    "Change",
    "Changed",
    "Client",
    "ClientError",
    "Credentials",
    "KeyMissing",
    "KeyTaken",
    "Mirror",
    "NobodyAnswered",
    "Node",
    "NotAllowed",
    "NotAnEtcd",
    "Refused",
    "TooLate",
    "Unknown",
    "Watch",
]
