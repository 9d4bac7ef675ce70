"""Print a result in one of three formats.

    simple        hello

    extended      Key: /msg
                  Created-Index: 7
                  Modified-Index: 7
                  TTL: 0
                  Index: 9

                  hello

    json          {"action":"get","node":{"key":"/msg","value":"hello","nodes":null,...

`Index` is the store's index at the time of the response; here, 7 and 9 mean that two writes to
other keys followed. The JSON is not exactly what the server sent. Like etcdctl, `ctl` parses and
reserializes it, adding `nodes` and `prevNode` if they are missing.

Source: etcd 3.4 etcdctl/ctlv2/command/format.go, ls_command.go.
"""

import json
from collections.abc import Iterator
from typing import Any

from learnetcd.etcd.etcdctl.failures import print_error
from learnetcd.etcd.etcdctl.host import print_line
from learnetcd.etcd.etcdctl.keys import Node, Result


def show(result: Result, output_format: str) -> None:
    """Print a result in this format."""
    match output_format:
        case "simple":
            print_line(format_simple(result))
        case "extended":
            print_line("\n".join(format_extended(result)))
        case "json":
            print_line(as_json(result))
        case _:
            print_error(f"Unsupported output format: {output_format}\n")


def format_simple(result: Result) -> str:
    """Return the value; for a deleted key, its old value."""
    if result.action != "delete":
        return result.node.value
    old_value = result.prev_node.value if result.prev_node else ""
    return f"PrevNode.Value: {old_value}"


def format_extended(result: Result) -> Iterator[str]:
    """Return all fields, a line each, then an empty line and the value."""
    node = result.node
    yield f"Key: {node.key}"
    yield f"Created-Index: {node.created_index}"
    yield f"Modified-Index: {node.modified_index}"
    if result.prev_node is not None:
        yield f"PrevNode.Value: {result.prev_node.value}"
    yield f"TTL: {node.ttl}"
    yield f"Index: {result.etcd_index}"
    if result.action != "delete":
        yield ""
        yield node.value


def format_listing(node: Node, *, mark_directories: bool) -> Iterator[str]:
    """Return the names below a directory, depth first; for a key, its own name."""
    if not node.is_dir:
        yield node.key
    mark = "/" if mark_directories else ""
    yield from list_descendant_names(node, mark)


def list_descendant_names(node: Node, mark: str) -> Iterator[str]:
    """Return the names below a node, with a mark after each directory."""
    for child in node.nodes or ():
        suffix = mark if child.is_dir else ""
        yield child.key + suffix
        yield from list_descendant_names(child, mark)


# --- JSON as Go writes it -----------------------------------------------------------------------

# Go escapes characters that could end a script in HTML, and JavaScript's two extra line separators.
_ESCAPED = {ord(character): f"\\u{ord(character):04x}" for character in "<>&\u2028\u2029"}


def as_json(result: Result) -> str:
    """Return a result as one line of JSON."""
    previous = None if result.prev_node is None else fields_of(result.prev_node)
    fields = {"action": result.action, "node": fields_of(result.node), "prevNode": previous}
    return format_go_json(fields)


def format_go_json(value: object) -> str:
    """Return a value as one line of JSON, escaped as Go does."""
    return json.dumps(value, ensure_ascii=False, separators=(",", ":")).translate(_ESCAPED)


def fields_of(node: Node) -> dict[str, Any]:  # Any: it will be JSON
    """Return the fields of a node in Go's order, without those that Go omits when empty."""
    fields: dict[str, Any] = {"key": node.key}
    if node.is_dir:
        fields["dir"] = True
    fields["value"] = node.value
    fields["nodes"] = None if node.nodes is None else [fields_of(child) for child in node.nodes]
    fields["createdIndex"] = node.created_index
    fields["modifiedIndex"] = node.modified_index
    if node.expiration:
        fields["expiration"] = node.expiration
    if node.ttl:
        fields["ttl"] = node.ttl
    return fields
