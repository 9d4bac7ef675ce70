"""The tree's requests and responses in etcd's formats. A first reading can skip this module.

It adds directories and TTLs to the formats in `server.py`.
"""

import re
import time
from datetime import UTC, datetime
from math import ceil
from posixpath import normpath
from typing import Any
from urllib.parse import unquote

from .. import server
from ..server import Form, parse_bool
from ..store import EtcdError, Event, Node, Request
from .tree import Options, Tree, TreeNode, is_hidden

MAX_DEPTH = 500  # a listing is nested JSON, which has a limit
FLAGS = "dir", "recursive", "refresh"  # in the order of `Options`

Json = dict[str, Any]


def parse_request(method: str, path: str, form: Form) -> Request:
    """Let the core read a request, except for the root and the options, which it would reject."""
    key = normpath("/" + unquote(path.removeprefix("/v2/keys"), errors="strict").lstrip("/"))
    if key == "/":
        return Request(method, key, form.get("value", ""))
    if key.count("/") > MAX_DEPTH and (method in ("PUT", "POST") or parse_bool(form, "wait")):
        raise EtcdError(209, "Invalid field", f"a key may have at most {MAX_DEPTH} levels")
    rest = {name: text for name, text in form.items() if name not in (*FLAGS, "ttl")}
    return server.parse_request(method, path, rest)


def parse_options(method: str, form: Form) -> Options:
    """Read the tree's options, and turn a TTL into a deadline by this member's clock."""
    if parse_bool(form, "stream"):
        raise EtcdError(209, "Invalid field", 'the tiny edition does not support "stream"')
    ttl = form.get("ttl", "")
    if not re.fullmatch("[0-9]{0,10}", ttl):
        message = "The given TTL in POST form is not a number"
        raise EtcdError(202, message, 'invalid value for "ttl"')
    directory, recursive, refresh = (bool(parse_bool(form, name)) for name in FLAGS)
    if refresh and form.get("value"):
        raise EtcdError(211, "Value provided on refresh", "A value was provided on a refresh")
    if refresh and not ttl:
        raise EtcdError(212, "A TTL must be provided on refresh", "No TTL value set")
    deadline = time.time() + int(ttl) if ttl else None
    return Options(directory, recursive, refresh and method == "PUT", deadline)


def render_event(event: Event) -> Json:
    """Format an event as etcd does."""
    body = {"action": event.action, "node": render_node(event.node)}
    return body | {"prevNode": render_node(event.previous)} if event.previous else body


def render_node(node: Node) -> Json:
    """Format a key or a directory as etcd does. The root has neither a name nor indexes."""
    body = {} if node.key == "/" else server.render_node(node)
    if isinstance(node, TreeNode) and node.is_directory:
        body["dir"] = True
    if isinstance(node, TreeNode) and node.deadline is not None:
        body["expiration"] = f"{datetime.fromtimestamp(node.deadline, UTC):%Y-%m-%dT%H:%M:%S.%fZ}"
        if (seconds := ceil(node.deadline - time.time())) > 0:
            body["ttl"] = seconds
    return body


def render_listing(tree: Tree, key: str, depth: int) -> Json:
    """Format a node with its contents, down to some depth.

    Differs: etcd sorts a listing only on request.
    """
    body = render_node(tree.get(key))
    if depth > 0:
        for child in sorted(tree.children.get(key, ())):
            if not is_hidden(child, key):
                body.setdefault("nodes", []).append(render_listing(tree, child, depth - 1))
    return body
