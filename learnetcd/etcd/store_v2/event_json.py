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

import json
import re
from collections.abc import Iterable

from learnetcd.etcd.store_v2 import timestamp
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node

_SPECIAL = re.compile(r'[\x00-\x1f"\\<>&\u2028\u2029\ud800-\udfff]')
"""The characters to escape: those in the table above, quotes and backslashes."""
_CHUNK_LENGTH = 1 << 18
"""Long strings are encoded in chunks of this many characters, so that other threads can run."""
_SHORT_ESCAPES = {'"': '\\"', "\\": "\\\\", "\n": "\\n", "\r": "\\r", "\t": "\\t"}


# -- values -----------------------------------------------------------------------------------


def encode_string(text: str) -> str:
    """Encode a string."""
    if len(text) <= _CHUNK_LENGTH:
        return f'"{_SPECIAL.sub(_escape, text)}"'
    starts = range(0, len(text), _CHUNK_LENGTH)
    chunks = (text[start : start + _CHUNK_LENGTH] for start in starts)
    escaped = "".join([_SPECIAL.sub(_escape, chunk) for chunk in chunks])
    return f'"{escaped}"'


def _escape(match: re.Match[str]) -> str:
    character = match[0]
    if 0xD800 <= ord(character) <= 0xDFFF:  # a lone surrogate
        return "\\ufffd"
    return _SHORT_ESCAPES.get(character) or f"\\u{ord(character):04x}"


def encode_object(pairs: Iterable[tuple[str, str]]) -> str:
    """Encode an object whose values are already JSON."""
    return "{" + ",".join(f'"{name}":{value}' for name, value in pairs) + "}"


def encode_value(value: object) -> str:
    """Encode a value that consists of dictionaries, sequences, strings, numbers and None."""
    if isinstance(value, str):
        return encode_string(value)
    if isinstance(value, dict):
        return encode_object((name, encode_value(item)) for name, item in value.items())
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(encode_value(item) for item in value) + "]"
    return format_float(value) if isinstance(value, float) else json.dumps(value)


def format_float(value: float) -> str:
    """Format a float like Go's JSON encoder: `0.00008`, but `8e-7` below 1e-6."""
    if value < 0:
        return "-" + format_float(-value)
    if 0 < value < 1e-6:
        return repr(value).replace("e-0", "e-")
    mantissa, _, exponent = repr(value).partition("e")
    if not exponent:
        return mantissa.removesuffix(".0")
    # Python uses an exponent sooner than Go does, so write out the zeros.
    digits = mantissa.replace(".", "")
    power = int(exponent)
    if power < 0:
        return "0." + "0" * (-power - 1) + digits
    return digits.ljust(power + 1, "0")


# -- what clients see -------------------------------------------------------------------------


def encode_node(node: Node) -> str:
    """Encode a node."""
    parts: list[str] = []  # avoids building pairs for `encode_object`: this runs for every response
    if node.key:
        parts.append(f'"key":{encode_string(node.key)}')
    if node.value is not None:
        parts.append(f'"value":{encode_string(node.value)}')
    if node.is_dir:
        parts.append('"dir":true')
    if node.expires_ns is not None:
        parts.append(f'"expiration":"{timestamp.format_ns(node.expires_ns)}"')
    if node.ttl:
        parts.append(f'"ttl":{node.ttl}')
    if node.nodes:
        children = ",".join([encode_node(child) for child in node.nodes])
        parts.append(f'"nodes":[{children}]')
    if node.modified_index:
        parts.append(f'"modifiedIndex":{node.modified_index}')
    if node.created_index:
        parts.append(f'"createdIndex":{node.created_index}')
    return "{" + ",".join(parts) + "}"


def encode_event(event: Event) -> str:
    """Encode an event. The refresh flag is omitted; only snapshots include it."""
    previous = event.prev_node
    before = "" if previous is None else f',"prevNode":{encode_node(previous)}'
    return f'{{"action":"{event.action}","node":{encode_node(event.node)}{before}}}'


def encode_error(error: EtcdError) -> str:
    """Encode an error."""
    pairs = [
        ("errorCode", str(error.code)),
        ("message", encode_string(error.message)),
        ("cause", encode_string(error.cause)),
        ("index", str(error.index)),
    ]
    return encode_object(pairs)
