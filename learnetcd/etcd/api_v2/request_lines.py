"""Formatting a request as raw HTTP, a curl command or an etcdctl command.

    KeyRequest(PUT, "/msg", "hello", ttl=5)

    PUT /v2/keys/msg HTTP/1.1                              as bytes
    Host: 127.0.0.1:2379
    Content-Type: application/x-www-form-urlencoded
    Content-Length: 17

    ttl=5&value=hello

    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d 'ttl=5&value=hello'
    etcdctl --endpoints http://127.0.0.1:2379 --no-sync set --ttl 5 /msg hello

This module generates the requests that `keys` parses. Like etcdctl, it puts the value and TTL in
the body and the conditions in the query string.

Not every request has all three forms: etcdctl has no refresh command, and the v2 HTTP API has no
ReadIndex read, which only our simulator offers.

Source: etcd 3.4 client/keys.go, etcdctl/ctlv2/command.
"""

import shlex
from collections.abc import Mapping

from learnetcd.etcd.api_v2 import curl
from learnetcd.etcd.api_v2.curl import FORM, encode_form, escape_path
from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind, Request, WatchRequest

# --- our requests -------------------------------------------------------------------------------


def http_request(request: Request) -> HttpRequest | None:
    """Return the equivalent HTTP request, or None if there is none."""
    match request:
        case WatchRequest():
            parameters = _query_switches(
                wait=True, recursive=request.recursive, stream=request.stream
            )
            if request.since_index:
                parameters["waitIndex"] = str(request.since_index)
            return _build_request("GET", request.path, parameters)
        case KeyRequest(read=ReadKind.INDEX):
            return None
        case KeyRequest(method=Method.PUT | Method.POST):
            return _build_request(
                request.method.value,
                request.path,
                _condition_params(request),
                _form_fields(request),
            )
        case KeyRequest():
            quorum = _query_switches(quorum=request.read is ReadKind.QUORUM)
            return _build_request(
                request.method.value, request.path, _condition_params(request) | quorum
            )
        case _:
            return None


def _build_request(
    method: str, key: str, query: Mapping[str, str], form: Mapping[str, str] | None = None
) -> HttpRequest:
    path = escape_path("/v2/keys/" + key.lstrip("/"))
    if form is None:
        return HttpRequest(method, path, encode_form(query), headers={}, body=b"")
    body = encode_form(form).encode()
    return HttpRequest(method, path, encode_form(query), {"content-type": FORM}, body)


def _query_switches(**switches: bool) -> dict[str, str]:
    return {name: "true" for name, is_set in switches.items() if is_set}


def _condition_params(request: KeyRequest) -> dict[str, str]:
    """The conditions and options, for the query."""
    parameters = _query_switches(
        dir=request.is_dir, recursive=request.recursive, refresh=request.refresh
    )
    if request.prev_exist is not None:
        parameters["prevExist"] = "true" if request.prev_exist else "false"
    if request.prev_value:
        parameters["prevValue"] = request.prev_value
    if request.prev_index:
        parameters["prevIndex"] = str(request.prev_index)
    return parameters


def _form_fields(request: KeyRequest) -> dict[str, str]:
    """The value and its time to live, for the body."""
    fields = {}
    if not request.is_dir and not request.refresh:
        fields["value"] = request.value
    if request.ttl is not None:
        fields["ttl"] = str(request.ttl)
    return fields


def as_bytes(request: HttpRequest, host: str) -> bytes:
    """Serialize a request in wire format."""
    lines = [f"{request.method} {request_target(request)} HTTP/1.1", f"Host: {host}"]
    if request.headers:  # `http_request` sets a header only if there is a form
        lines.append(f"Content-Type: {request.headers['content-type']}")
        lines.append(f"Content-Length: {len(request.body)}")
    return "\r\n".join([*lines, "", ""]).encode("latin-1") + request.body


def request_target(request: HttpRequest) -> str:
    """Return the path, followed by the query string if there is one."""
    return f"{request.path}?{request.query}" if request.query else request.path


def curl_command(request: HttpRequest, url: str) -> str:
    """Build the curl command. `url` is the member's client URL."""
    body = request.body.decode() if request.headers else None
    return curl.format_command(request.method, url + request_target(request), body)


# --- etcdctl ------------------------------------------------------------------------------------


def etcdctl_command(request: Request, url: str, *flags: str) -> str:
    """Build the etcdctl command for a request, or return "" if there is none.

    Without `--no-sync`, etcdctl would fetch the member list and then contact any member.
    """
    args = _subcommand(request)
    if not args or not all(map(curl.is_shell_safe, args)):
        return ""
    endpoint_flags = ["--endpoints", url, "--no-sync"]
    return shlex.join(["etcdctl", *endpoint_flags, *flags, *args])


def _subcommand(request: Request) -> list[str]:
    """Return etcdctl's subcommand with its arguments, or an empty list if there is none."""
    match request:
        case WatchRequest(since_index=since):
            # `since_index` is the first index to report; `--after-index` is the one before it.
            after = ["--after-index", str(since - 1)] if since > 1 else []
            switches = _flag_switches(recursive=request.recursive, forever=request.stream)
            return ["watch", *switches, *after, request.key]
        case KeyRequest(refresh=True) | KeyRequest(read=ReadKind.INDEX):
            return []
        case KeyRequest(method=Method.GET):
            quorum = _flag_switches(quorum=request.read is ReadKind.QUORUM)
            if request.recursive:
                return ["ls", "--recursive", *quorum, request.key]
            return ["get", *quorum, request.key]
        case KeyRequest(method=Method.DELETE):
            switches = _flag_switches(dir=request.is_dir, recursive=request.recursive)
            return ["rm", *switches, *_compare_flags(request, "with"), request.key]
        case KeyRequest(method=Method.POST):
            return [
                "mk",
                "--in-order",
                *_ttl_flags(request),
                *_positional_args(request.key, request.value),
            ]
        case KeyRequest(is_dir=True):
            verb = {None: "setdir", True: "updatedir", False: "mkdir"}[request.prev_exist]
            return [verb, *_ttl_flags(request), request.key]
        case KeyRequest():
            verb = {None: "set", True: "update", False: "mk"}[request.prev_exist]
            flags = [*_ttl_flags(request), *_compare_flags(request, "swap-with")]
            return [verb, *flags, *_positional_args(request.key, request.value)]
        case _:
            return []


def _flag_switches(**switches: bool) -> list[str]:
    return [f"--{name}" for name, is_set in switches.items() if is_set]


def _ttl_flags(request: KeyRequest) -> list[str]:
    return [] if request.ttl is None else ["--ttl", str(request.ttl)]


def _compare_flags(request: KeyRequest, prefix: str) -> list[str]:
    by_value = [f"--{prefix}-value", request.prev_value] if request.prev_value else []
    by_index = [f"--{prefix}-index", str(request.prev_index)] if request.prev_index else []
    return by_value + by_index


def _positional_args(key: str, value: str) -> list[str]:
    """Key and value. A `--` keeps a value that looks like a flag from being read as one."""
    return ["--", key, value] if value.startswith("-") else [key, value]
