"""Observing an etcd through the JSON gateway of its v3 API.

    /v3/maintenance/status       the member's ID
    /v3/cluster/member/list      the names of the members
    /v3/kv/range                 the first keys, as this member has them
    /v3/watch                    each change, as soon as this member applies it

Source: etcd 3.6 api/etcdserverpb/rpc.proto.
"""

from __future__ import annotations

import json
from typing import Any

from learnetcd.etcd.api_v2.trace_json import truncate
from learnetcd.etcd.api_v3.message_json import read_message
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_event
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import ClientConnection, HttpClient, NoResponseError
from learnetcd.etcd.wire.rpcpb.values import Event

STATUS = "/v3/maintenance/status"
MEMBERS = "/v3/cluster/member/list"
RANGE = "/v3/kv/range"
MAX_KEYS = 60
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}
"""A zero byte in base64, which is both the lowest key and "no upper limit"."""
UNAUTHENTICATED = 401
UNAVAILABLE = 503
NO_CLIENT_AUTH = (
    "its JSON gateway cannot reach its gRPC server, probably because etcd's --cert-file lacks the "
    "clientAuth usage (of the files from `learnetcd certs`, peer.pem has it)"
)
"""The gateway is a gRPC client of its own member, and presents the server's certificate."""
MAX_VALUE_BYTES = 1 << 20
"""If the first keys have larger values than this, fewer keys are fetched."""

Json = dict[str, Any]


class V3Observer:
    """A read-only client of one member's gateway."""

    def __init__(self, client: HttpClient, url: str, credentials: Credentials) -> None:
        """`client` must not send a v2 password, which the gateway would mistake for a token."""
        self._client = client
        self._url = url
        self._credentials = credentials
        self._headers: dict[str, str] = {}
        self._limit = MAX_KEYS
        self._has_worked = False

    async def log_in(self) -> None:
        """Get a token, if a user was given and authentication is enabled."""
        name, password = self._credentials.username, self._credentials.password
        if not name:
            return
        self._headers = {}
        try:
            response = await self.call(
                "/v3/auth/authenticate", {"name": name, "password": password}
            )
        except GatewayError as error:
            if "authentication is not enabled" not in str(error):
                raise
        else:
            self._headers = {"Authorization": str(response.get("token", ""))}

    async def call(self, path: str, request: Json) -> Json:
        """Make a call, raising `NoResponseError` if it fails."""
        body = json.dumps(request).encode()
        response = await self._client.request(self._url, "POST", path, self._headers, body)
        if response.status == UNAUTHENTICATED and self._headers:  # the token has expired
            await self.log_in()
            response = await self._client.request(self._url, "POST", path, self._headers, body)
        if response.status == UNAVAILABLE and b"etcdserver:" not in response.body:
            if self._url.startswith("https:") and not self._has_worked:
                raise GatewayError(NO_CLIENT_AUTH)
            raise NoResponseError("its gRPC server is unavailable")
        if response.status != 200:
            raise GatewayError(explain_rejection(path, response.status, response.body))
        self._has_worked = True
        return dict(json.loads(response.body))

    async def members(self) -> Json | None:
        """Fetch the member list, or return None if this is a learner, which does not serve it."""
        try:
            return await self.call(MEMBERS, {})
        except GatewayError as error:
            if "learner" not in str(error):
                raise
            return None

    async def keys(self) -> Json:
        """Fetch the first keys. The read is serializable, so it works without a quorum."""
        response = await self.call(RANGE, {**ALL_KEYS, "limit": self._limit, "serializable": True})
        sizes = [len(dict(kv).get("value", "")) for kv in response.get("kvs", [])]
        if sum(sizes) > MAX_VALUE_BYTES:
            # Next time, ask only for as many keys as would have fit.
            self._limit = max(len(sizes) * MAX_VALUE_BYTES // sum(sizes), 1)
        return response

    async def watch(self) -> ClientConnection:
        """Watch all keys. The caller reads a response per line, and closes the connection."""
        body = json.dumps({"create_request": {**ALL_KEYS, "fragment": True}}).encode()
        _, connection = await self._client.start_request(
            self._url, "POST", "/v3/watch", self._headers, body
        )
        return connection


class GatewayError(NoResponseError):
    """The server responded with an error."""


def explain_rejection(path: str, status: int, body: bytes) -> str:
    """Say why a call failed, and what the user can do about it."""
    if b"CommonName" in body:
        return (
            "with authentication enabled, its JSON gateway rejects a client certificate that has a "
            "common name; use one without, and --username"
        )
    try:
        message = str(json.loads(body)["message"])
    except (ValueError, LookupError, TypeError):
        return (
            f"it does not serve the v3 JSON gateway ({status} at {path}); check that this is "
            "etcd's client port, and that enable-grpc-gateway is true"
        )
    if "user name is empty" in message or "permission denied" in message:
        return f"{message}; use --username with a user who may read all keys"
    return f"it rejected {path}: {message}"


def parse_watch_events(line: Json) -> list[Json]:
    """Return the events in a watch response, raising `NoResponseError` if the watch has ended."""
    result = dict(line.get("result") or {})
    if not result or result.get("canceled"):
        reason = result.get("cancel_reason") or line.get("error") or "its history was compacted"
        raise NoResponseError(f"it ended the watch: {reason}")
    return [dict(event) for event in result.get("events", [])]


def summarize(event: Json) -> Json:
    """Describe an event. An attachment keeps thousands of events, so it cannot keep the values."""
    parsed = read_message(Event, event, "event")
    revision = parsed.kv.mod_revision if parsed.kv else 0
    return {"change": truncate(describe_event(parsed)), "revision": revision}
