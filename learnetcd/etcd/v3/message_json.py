"""Messages as JSON, for clients that don't speak gRPC.

    KeyValue(key=b"foo", mod_revision=7, lease=0)      {"key":"Zm9v","mod_revision":"7"}

JSON has no byte strings, so bytes are encoded in base64. Many languages parse JSON numbers with
only 53 bits of precision, so 64-bit integers are encoded as strings. Zero values are omitted.

Parsing is lenient: numbers may be quoted or not, enums may be given by name or number, both
`range_end` and `rangeEnd` are accepted, and unknown fields are ignored.

Differs: errors in a JSON request have our own messages, because etcd's refer to its Go types.

Source: the JSON mapping of Protocol Buffers; grpc-gateway runtime/marshal_jsonpb.go.
"""

from __future__ import annotations

import binascii
import json
import re
from base64 import b64decode, b64encode
from collections.abc import Iterator
from enum import IntEnum
from functools import cache
from typing import Any, NoReturn, TypeVar

from learnetcd.core.store.event_json import fields, string
from learnetcd.core.wire.proto3 import (
    BOOL,
    BYTES,
    CODECS,
    MOST_NESTED,
    STRING,
    UINT32,
    Message,
    Presence,
    Row,
)

Some = TypeVar("Some", bound=Message)

# --- writing ------------------------------------------------------------------------------------


def to_json(message: Message) -> str:
    """Serialize a message as JSON.

    Messages can be nested 300 deep and Python's recursion limit is 1,000, so this uses only one
    call per level.
    """
    named = []
    for row in CODECS[type(message)].rows:
        value = getattr(message, row.name)
        if value is None or not (value or row.presence is Presence.UNION):
            continue
        is_list = row.presence is Presence.REPEATED
        texts = []
        for one in value if is_list else (value,):
            texts.append(to_json(one) if isinstance(one, Message) else scalar_to_json(row, one))
        named.append((row.name, f"[{','.join(texts)}]" if is_list else texts[0]))
    return fields(named)


def scalar_to_json(row: Row, value: Any) -> str:  # noqa: ANN401  # as many types as the rows have
    """Serialize a scalar value."""
    if row.type is BYTES:
        return f'"{b64encode(value).decode()}"'
    if row.type is STRING:
        return string(value)
    if row.type is BOOL:
        return "true" if value else "false"
    if isinstance(value, IntEnum):
        return f'"{value.name}"'
    # A 64-bit integer, a 32-bit integer, or an unknown enum value.
    return f'"{value}"' if row.type is not UINT32 and not isinstance(row.type, type) else str(value)


# --- reading ------------------------------------------------------------------------------------


class BadJson(ValueError):
    """The JSON is not a valid message of the expected type."""


TOO_DEEP = "the JSON is nested too deeply"
LONGEST_SHOWN = 60
"""The maximum length of an invalid value quoted in an error."""


def no_constant(name: str) -> NoReturn:
    """Reject NaN and Infinity, which Python accepts but JSON does not."""
    raise ValueError(f"{name} is not JSON")


def integer(digits: str) -> int:
    """Parse an integer, replacing Python's programmer-oriented error for very long ones."""
    if len(digits) > LONGEST_SHOWN:
        raise BadJson(f"a number can have at most 20 digits, but one has {len(digits)}")
    return int(digits)


NOT_SPACE = re.compile(r"[^ \t\r\n]")
DECODER = json.JSONDecoder(parse_int=integer, parse_constant=no_constant)


def from_json(message: type[Some], body: bytes) -> Some:
    """Parse the first message in a body. An empty body is an empty message."""
    return next(all_from_json(message, body), message())


def all_from_json(message: type[Some], body: bytes) -> Iterator[Some]:
    """Parse each message in a body. A streaming request may contain several."""
    text, at = body.decode("utf-8", "replace"), 0
    while found := NOT_SPACE.search(text, at):
        at = found.start()
        try:
            value, at = DECODER.raw_decode(text, at)
            yield read_message(message, {} if value is None else value, message.__name__)
        except BadJson:
            raise
        except RecursionError:
            raise BadJson(TOO_DEEP) from None
        except ValueError as error:
            raise BadJson(f"the body is not JSON: {error}") from None


def read_message(message: type[Some], given: object, where: str, depth: int = 0) -> Some:
    """Convert a JSON object at the given nesting depth to a message."""
    if depth > MOST_NESTED:
        raise BadJson(TOO_DEEP)
    if not isinstance(given, dict):
        raise expected("an object", given, where)
    values: dict[str, Any] = {}
    member = ""  # the union field that is set
    for row in CODECS[message].rows:
        value = given.get(camel_case(row.name), given.get(row.name))
        if value is None:
            continue
        if row.presence is Presence.UNION:
            values.pop(member, None)
            member = row.name
        if row.presence is not Presence.REPEATED:
            values[row.name] = read_one(row, value, row.name, depth)
        elif isinstance(value, list):
            values[row.name] = tuple(read_one(row, one, row.name, depth) for one in value)
        else:
            raise expected("a list", value, row.name)
    return message(**values)


@cache
def camel_case(name: str) -> str:
    """Write `range_end` as `rangeEnd`."""
    first, *others = name.split("_")
    return first + "".join(other[:1].upper() + other[1:] for other in others)


def read_one(row: Row, value: object, where: str, depth: int) -> Any:  # noqa: ANN401  # any type
    """Read one value."""
    if isinstance(row.type, type):
        if issubclass(row.type, IntEnum):
            return read_name(row.type, value, where)
        return read_message(row.type, value, where, depth + 1)
    if row.type is BOOL:
        if not isinstance(value, bool):
            raise expected("true or false", value, where)
        return value
    if row.type in (BYTES, STRING):
        if not isinstance(value, str):
            raise expected("a string", value, where)
        return read_bytes(value, where) if row.type is BYTES else whole(value)
    return read_number(row.type.name, value, where)


def whole(text: str) -> str:
    """Replace lone surrogates, which JSON can express but UTF-8 cannot encode."""
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def read_name(names: type[IntEnum], value: object, where: str) -> int:
    """Parse an enum value, given by name or as any integer."""
    if isinstance(value, int) and not isinstance(value, bool):
        return names(value) if value in set(names) else value
    if isinstance(value, str) and value in names.__members__:
        return names[value]
    raise expected(f"one of {', '.join(names.__members__)}", value, where)


def read_bytes(text: str, where: str) -> bytes:
    """Decode padded base64, ignoring line breaks."""
    try:
        return b64decode(re.sub(r"[\r\n]", "", text), validate=True)
    except (binascii.Error, ValueError):
        raise expected("padded base64", text, where) from None


RANGES = {
    "int64": (-(1 << 63), (1 << 63) - 1),
    "uint64": (0, (1 << 64) - 1),
    "uint32": (0, (1 << 32) - 1),
}


def read_number(kind: str, value: object, where: str) -> int:
    """Parse an integer, which may be quoted."""
    if isinstance(value, str) and re.fullmatch(r"\s*-?(0|[1-9][0-9]{0,19})\s*", value, re.ASCII):
        value = int(value)
    least, most = RANGES[kind]
    if isinstance(value, int) and not isinstance(value, bool) and least <= value <= most:
        return value
    raise expected(f"an integer from {least} to {most}", value, where)


def expected(what: str, found: object, where: str) -> BadJson:
    """Build an error that states what was expected and what was found."""
    shown = json.dumps(found)
    return BadJson(f"{where} must be {what}, not {shown[:60]}{'...' if len(shown) > 60 else ''}")
