"""Build the HTTP request for each key operation, and parse the response.

    set /k v --ttl 5           PUT /v2/keys/k                 ttl=5&value=v
    mk /k v                    PUT /v2/keys/k?prevExist=false         value=v
    mk --in-order /q v         POST /v2/keys/q                        value=v
    rm --with-index 7 /k       DELETE /v2/keys/k?prevIndex=7
    watch /k                   GET /v2/keys/k?recursive=false&wait=true&waitIndex=0

Conditions go in the query string; the value and its time to live (TTL) go in the body.

Source: etcd 3.4 client/keys.go.
"""

import json
import posixpath
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from learnetcd.etcd.api_v2.curl import encode_form
from learnetcd.etcd.etcdctl.client import KEYS, EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request, Response
from learnetcd.etcd.etcdctl.failures import NotEtcdServerError, RequestError


@dataclass(frozen=True, slots=True)
class Node:
    """A key or directory in a response."""

    key: str
    is_dir: bool
    value: str
    nodes: tuple[Node, ...] | None
    """A directory's children, or None if the response does not list them."""
    created_index: int
    modified_index: int
    expiration: str
    """The expiration time as formatted by the server, or "" if it never expires."""
    ttl: int
    """The seconds until it expires; 0 for never."""


@dataclass(frozen=True, slots=True)
class Result:
    """The result of a request."""

    action: str
    node: Node
    prev_node: Node | None
    """The node before the change."""
    etcd_index: int
    """The store's index at the time of the response."""


class StoreError(RequestError):
    """The store rejected a request."""

    def __init__(self, code: int, message: str, cause: str, index: int) -> None:
        super().__init__(f"{code}: {message} ({cause}) [{index}]")
        self.code = code
        self.index = index


# --- requests ----------------------------------------------------------------------------------


def get(key: str, *, sort: bool = False, quorum: bool = False, recursive: bool = False) -> Request:
    """Read a key, or list a directory."""
    switches = {"recursive": recursive, "sorted": sort, "quorum": quorum}
    query = {name: format_bool(value) for name, value in switches.items()}
    return Request("GET", path_of(key), query)


def put(
    key: str,
    value: str | None = None,
    *,
    ttl: int = 0,
    is_dir: bool = False,
    prev_exist: bool | None = None,
    prev_value: str = "",
    prev_index: int = 0,
) -> Request:
    """Write a key or, without a value, a directory, under the given conditions."""
    conditions = build_conditions(prev_value, prev_index)
    if prev_exist is not None:
        conditions["prevExist"] = format_bool(prev_exist)
    if is_dir:
        conditions["dir"] = "true"
    # An update leaves its own condition true. Any other could fail a retry after a success.
    is_repeatable = prev_exist or not conditions
    body = form_body(value, ttl)
    return Request("PUT", path_of(key), conditions, body, is_repeatable=is_repeatable)


def post(directory: str, value: str, *, ttl: int = 0) -> Request:
    """Create a key in a directory, named by its index."""
    return Request("POST", path_of(directory), body=form_body(value, ttl))


def delete(
    key: str,
    *,
    is_dir: bool = False,
    recursive: bool = False,
    prev_value: str = "",
    prev_index: int = 0,
) -> Request:
    """Remove a key or a directory."""
    conditions = build_conditions(prev_value, prev_index)
    if is_dir:
        conditions["dir"] = "true"
    if recursive:
        conditions["recursive"] = "true"
    return Request("DELETE", path_of(key), conditions)


def watch(key: str, *, wait_index: int = 0, recursive: bool = False) -> Request:
    """Wait for a key's next event, or for the first event at or after `wait_index`."""
    query = {"wait": "true", "waitIndex": str(wait_index), "recursive": format_bool(recursive)}
    return Request("GET", path_of(key), query, waits=True)


def path_of(key: str) -> str:
    """Return a key's API path, resolving `//` and `..` but preserving a trailing slash."""
    raw_path = f"{KEYS}/{key}"
    path = posixpath.normpath(raw_path)
    return f"{path}/" if raw_path.endswith("/") and path != "/" else path


def build_conditions(prev_value: str, prev_index: int) -> dict[str, str]:
    """Return the conditions of a request; "" and 0 mean no condition."""
    conditions = {}
    if prev_value:
        conditions["prevValue"] = prev_value
    if prev_index:
        conditions["prevIndex"] = str(to_uint64(prev_index))
    return conditions


def form_body(value: str | None, ttl: int) -> str:
    """Return the body of a write. A time to live of 0 or less means none."""
    fields = {} if value is None else {"value": value}
    if ttl > 0:
        fields["ttl"] = str(ttl)
    return encode_form(fields)


def to_uint64(number: int) -> int:
    """Convert a number to Go's uint64: -1 becomes the largest one."""
    return number % 2**64


def format_bool(value: bool) -> str:
    """Return a switch in the form of the API."""
    return "true" if value else "false"


# --- responses ----------------------------------------------------------------------------------


def send_request(client: EndpointClient, request: Request) -> Result:
    """Send a request and parse the response; raise `RequestError` if it fails or is rejected."""
    return parse_result(client.send_request(request))


def parse_result(response: Response) -> Result:
    """Parse a response; raise `StoreError` if the store rejected the request."""
    try:
        if not response.body:
            raise RequestError("client: response body is empty")
        message = json.loads(response.body.decode("utf-8", "replace"))
        if response.status >= 300:
            raise StoreError(
                message["errorCode"], message["message"], message["cause"], message["index"]
            )
        previous = message.get("prevNode")
        prev_node = None if previous is None else parse_node(previous)
        return Result(
            message["action"],
            parse_node(message["node"]),
            prev_node,
            int(response.headers.get("x-etcd-index", "0")),
        )
    except ValueError, LookupError, TypeError, AttributeError:
        raise NotEtcdServerError from None


def parse_node(message: Mapping[str, Any]) -> Node:  # Any: it is JSON
    """Convert the JSON of a node. Missing fields are empty."""
    nodes = message.get("nodes")
    children = None if nodes is None else tuple(parse_node(node) for node in nodes)
    return Node(
        message.get("key", ""),
        message.get("dir", False),
        message.get("value", ""),
        children,
        message.get("createdIndex", 0),
        message.get("modifiedIndex", 0),
        message.get("expiration", ""),
        message.get("ttl", 0),
    )
