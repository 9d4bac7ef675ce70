"""The two ports of a whole member: which part serves which path.

These take the place of `handle_client` and `handle_peer` in `server.py`. With --v3,
`learnetcd.tiny_grpc` sees a client's request first, and serves it if it is v3's.
"""

from collections.abc import Callable
from dataclasses import asdict
from urllib.parse import parse_qsl

import h11

from .cluster import backup, members
from .cluster.bootstrap import Report
from .cluster.transport import Envelope
from .cluster.urls import normalize_url
from .codec import decode
from .etcd import Etcd
from .server import MAX_MESSAGE_BYTES, MAX_REQUEST_BYTES, Connection, handle_health
from .v2 import keys

VERSION = {"etcdserver": "3.4.45", "etcdcluster": "3.4.0"}  # clients choose their paths by it
NEEDS_V3 = "this member serves only the v2 API. Restart it with --v3."


async def handle_client(member: Etcd, connection: Connection, request: h11.Request) -> None:
    """Route a client's request."""
    body = await connection.receive_body(MAX_REQUEST_BYTES)
    method = "GET" if request.method == b"HEAD" else request.method.decode()
    path, _, query = request.target.decode().partition("?")
    match method, path.removeprefix("/").rstrip("/").split("/"):
        case _, ["v2", "keys", *_]:
            fields = parse_qsl(f"{query}&{body.decode()}", keep_blank_values=True, errors="strict")
            await keys.handle(member.keys, connection, method, path, dict(fields))
        case _, ["v2", "members", *rest]:
            await members.handle(member, connection, request, rest, body)
        case "GET", ["v2", "machines"]:
            await members.handle_machines(member, connection)
        case "GET", ["v2", "stats", "self"]:
            await connection.respond(200, members.render_stats(member))
        case "GET", ["backup"]:
            await connection.respond(200, await backup.take(member))
        case "GET", ["health"]:
            await handle_health(member, connection)
        case "GET", ["version"]:
            await connection.respond(200, VERSION)
        case _, ["v3", *_]:
            await connection.respond(412, {"code": 9, "message": NEEDS_V3})  # FailedPrecondition
        case _:
            await connection.respond(404, {"message": "expected a path like /v2/keys/KEY"})


async def handle_peer(
    member: Etcd, report: Callable[[], Report], connection: Connection, request: h11.Request
) -> None:
    """Take a peer's message, or report the members to one that is starting."""
    body = await connection.receive_body(MAX_MESSAGE_BYTES)
    match request.method, request.target:
        case b"POST", b"/raft":
            message = decode(body)
            if not isinstance(message, Envelope):
                raise ValueError("expected a Raft message with its sender's cluster ID and URL")
            normalize_url(message.url)  # fail now, rather than when we reply
            await member.inbox.send(message)
            await connection.respond(200, {})
        case b"GET", b"/members":
            await connection.respond(200, asdict(report()))
        case _:
            raise ValueError("this is the peer port, which expects POST /raft; use the client port")
