r"""Event JSON: events and errors, encoded as etcd encodes them.

    {"action":"set","node":{"key":"/x","value":"a\u003cb","modifiedIndex":5,"createdIndex":5}}

Responses and snapshots use the same JSON, which matches etcd's byte for byte. Fields are in the
same order, there is no whitespace, empty fields are omitted (no `"dir":false`, no `"ttl":0`), and
strings are escaped as in Go, which also escapes characters that could end a script in a web page:

    <  >  &                  \u003c  \u003e  \u0026
    U+2028, U+2029           \u2028  \u2029            line terminators in JavaScript
    invalid UTF-8            \ufffd                    one per byte; we hold it as a lone surrogate
    other control characters \u0000 ... except \n \r \t

Source: etcd 2.3 store/node_extern.go, store/event.go, error/error.go; Go's encoding/json.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from learnetcd.core.store import timestamp
from learnetcd.core.store.errors import EtcdError
from learnetcd.core.store.event import Event
from learnetcd.core.store.node import Node

_SPECIAL = re.compile(r'[\x00-\x1f"\\<>&\u2028\u2029\ud800-\udfff]')
_AT_ONCE = 1 << 18
"""Long strings are encoded in chunks of this many characters, so that other threads can run."""
_SHORT = {'"': '\\"', "\\": "\\\\", "\n": "\\n", "\r": "\\r", "\t": "\\t"}


# -- values -----------------------------------------------------------------------------------


def string(text: str) -> str:
    """Encode a string."""
    if len(text) > _AT_ONCE:
        parts = (text[begin : begin + _AT_ONCE] for begin in range(0, len(text), _AT_ONCE))
        return f'"{"".join([_SPECIAL.sub(_escaped, part) for part in parts])}"'
    return f'"{_SPECIAL.sub(_escaped, text)}"'


def _escaped(match: re.Match[str]) -> str:
    character = match[0]
    if 0xD800 <= ord(character) <= 0xDFFF:
        return "\\ufffd"
    return _SHORT.get(character) or f"\\u{ord(character):04x}"


def fields(named: Iterable[tuple[str, str]]) -> str:
    """Encode an object whose values are already JSON."""
    return "{" + ",".join(f'"{name}":{value}' for name, value in named) + "}"


# -- what clients see -------------------------------------------------------------------------


def node(shown: Node) -> str:
    """Encode a node."""
    parts: list[str] = []  # avoids building pairs for `fields`: this runs for every response
    if shown.key:
        parts.append(f'"key":{string(shown.key)}')
    if shown.value is not None:
        parts.append(f'"value":{string(shown.value)}')
    if shown.is_dir:
        parts.append('"dir":true')
    if shown.expires_ns is not None:
        parts.append(f'"expiration":"{timestamp.written(shown.expires_ns)}"')
    if shown.ttl:
        parts.append(f'"ttl":{shown.ttl}')
    if shown.nodes:
        parts.append(f'"nodes":[{",".join([node(one) for one in shown.nodes])}]')
    if shown.modified_index:
        parts.append(f'"modifiedIndex":{shown.modified_index}')
    if shown.created_index:
        parts.append(f'"createdIndex":{shown.created_index}')
    return f"{{{','.join(parts)}}}"


def event(shown: Event) -> str:
    """Encode an event. The refresh flag is omitted; only snapshots include it."""
    previous = shown.prev_node
    before = "" if previous is None else f',"prevNode":{node(previous)}'
    return f'{{"action":"{shown.action}","node":{node(shown.node)}{before}}}'


def error(refusal: EtcdError) -> str:
    """Encode an error."""
    named = [
        ("errorCode", str(refusal.code)),
        ("message", string(refusal.message)),
        ("cause", string(refusal.cause)),
        ("index", str(refusal.index)),
    ]
    return fields(named)
