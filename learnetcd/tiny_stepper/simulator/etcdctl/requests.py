"""How the steps show etcdctl's HTTP requests.

One for keys or for a lease is a `Request` like any other client's. The others, such as the two of
v2's `member add`, together make one *operation*, which is named after the command.
"""

import json
from collections.abc import Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import parse_qsl

from learnetcd.errors import UserError
from learnetcd.etcd.api_v3.gateway import method_for_path
from learnetcd.etcd.api_v3.message_json import all_from_json
from learnetcd.etcd.etcdctl.client import KEYS
from learnetcd.etcd.etcdctl.exchange import Request as HttpRequest
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.lease import LeaseTimeToLiveRequest
from learnetcd.tiny.v3 import api, order
from learnetcd.tiny_grpc.translation import to_request
from learnetcd.tiny_stepper.simulator import backups
from learnetcd.tiny_stepper.simulator.client import TIMEOUT, Request, RequestVerb, Response
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import KEY_VERBS, Invocation
from learnetcd.util.text import count

V3_PATHS = (
    "/v3/kv/", "/v3/watch", "/v3/lease/grant", "/v3/lease/keepalive", "/v3/lease/revoke",
    "/v3/lease/timetolive",
)  # fmt: skip
V3_OPTIONS = ("keys-only", "count-only", "keys")
"""The flags that select a part of a response. The tiny store always returns all of it."""
V2_DEFAULTS = {"recursive": "false", "sorted": "false", "waitIndex": "0"}
"""The parameters that etcdctl sends although they change nothing."""
CHANGES: dict[str, tuple[RequestVerb, str]] = {
    "member add": ("put", "added"),
    "member update": ("put", "updated"),
    "member remove": ("delete", "removed"),
}
"""The operations that write, and what their success is called."""


def describe(http: HttpRequest, invocation: Invocation) -> Request:
    """Return the request, as yet without its ID and its member, or raise `UserError`."""
    operation = Request(0, "", "get", "", operation=invocation.verb.name, operation_path=http.path)
    if invocation.verb.name in backups.OPERATIONS:
        return replace(operation, key=invocation.backup_name)
    if http.path == KEYS or http.path.startswith(f"{KEYS}/"):
        return _v2_request(http, invocation.verb.name)
    if http.path.startswith(V3_PATHS):
        try:
            return _v3_request(http, invocation)
        except (RpcError, api.RequestError) as error:  # it is malformed, or not supported
            raise UserError(f"Error: {error}") from None
    if invocation.verb.name in KEY_VERBS:
        raise UserError("Expected a key below /, but `..` leads out of the keys.")
    key, url, *_ = *invocation.arguments, "", ""
    verb, _ = CHANGES.get(invocation.verb.name, ("get", ""))
    url = str(invocation.flags.get("peer-urls", url))
    return replace(operation, verb=verb, key=key, value=url or None)


def without_filters(http: HttpRequest) -> HttpRequest:
    """A tiny member refuses the filter of a lock's watch, so the lock would poll instead."""
    if http.path != "/v3/watch":
        return http
    document = json.loads(http.body or "")
    document["create_request"].pop("filters", None)
    return replace(http, body=json.dumps(document))


def _v2_request(http: HttpRequest, verb: str) -> Request:
    form = {**http.query, **dict(parse_qsl(http.body or "", keep_blank_values=True))}
    value, quorum, wait = (form.pop(name, None) for name in ("value", "quorum", "wait"))
    options = {name: text for name, text in form.items() if V2_DEFAULTS.get(name) != text}
    key = http.path.removeprefix(KEYS).strip("/")
    request = Request(0, "", "put", key, value, options=options, typed_verb=verb)
    match http.method:
        case "GET":
            return replace(request, verb="watch" if wait else "get", is_local=quorum == "false")
        case "DELETE":
            return replace(request, verb="delete")
    return replace(request, is_in_order=http.method == "POST")


def _v3_request(http: HttpRequest, invocation: Invocation) -> Request:
    method = method_for_path(http.path)
    assert method
    (message,) = all_from_json(method.request, (http.body or "").encode())
    options = {flag: "true" for flag in V3_OPTIONS if invocation.flags.get(flag)}
    translated: Any
    if isinstance(message, LeaseTimeToLiveRequest):
        translated = api.TimeLeft(message.ID)
    else:
        translated = to_request(api, message, order.Query)
    if isinstance(translated, order.Query):
        options["arranged"] = "true"
    translated = order.widen(translated)  # as the log and the store see it
    request = Request(0, "", "put", "", options=options, v3=api.encode(translated))
    match translated:
        case api.Range():
            return replace(request, verb="get", is_local=translated.serializable)
        case api.Watch():
            return replace(request, verb="watch")
    return request


def outcome_of(operation: str, responses: Sequence[tuple[int, bytes]], output: str) -> Response:
    """Sum up an operation, given each response's status and body, and what etcdctl has printed."""
    if operation == "cluster-health" and "cluster is " in output:
        return Response("ok", output.rpartition("cluster is ")[2].split()[0], status=200)
    try:
        for status, body in responses:
            if status >= 400:
                return _rejection(status, body)
        if operation == "member remove" and "Couldn't find" in output:
            return Response("failed", "no such ID")
        return Response("ok", _success(operation, responses[0][1]), status=200)
    except ValueError, LookupError, TypeError:
        return Response("unknown", "malformed response")


def _rejection(status: int, body: bytes) -> Response:
    """What a client learns from an error, of either API."""
    text = str(json.loads(body)["message"]).removeprefix("etcdserver: ")
    if text == api.TIMEOUT:
        return replace(TIMEOUT, text=text, status=status)
    return Response("failed", text, status=status)


def _success(operation: str, body: bytes) -> str:
    match operation:
        case "member list":
            return count(len(json.loads(body)["members"]), "member")
        case "lease list":
            return count(len(json.loads(body).get("leases", ())), "lease")
        case "backup" | "snapshot save":
            return "saved"
    _, text = CHANGES.get(operation, ("get", "OK"))
    return text
