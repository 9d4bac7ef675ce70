"""Messages as JSON, for clients that don't speak gRPC.

    KeyValue(key=b"foo", mod_revision=7, lease=0)      {"key":"Zm9v","mod_revision":"7"}

JSON has no bytes, so they are written in base64; its numbers have 53 bits in many languages, so
numbers of 64 bits are written as text. What is zero is left out.

Requests are read generously: numbers with quotes or without, enums by name or number, `range_end`
or `rangeEnd`, and unknown names are ignored.

Differs: mistakes are told in our own words; etcd's name the types of its Go source.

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
    """Write a message.

    Messages may lie 300 deep in one another, and Python allows 1,000 calls. So each level
    takes only one call here.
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
    """Write a value that is no message."""
    if row.type is BYTES:
        return f'"{b64encode(value).decode()}"'
    if row.type is STRING:
        return string(value)
    if row.type is BOOL:
        return "true" if value else "false"
    if isinstance(value, IntEnum):
        return f'"{value.name}"'
    # A number: of 64 bits, of 32 bits, or one that an enum has no name for.
    return f'"{value}"' if row.type is not UINT32 and not isinstance(row.type, type) else str(value)


# --- reading ------------------------------------------------------------------------------------


class BadJson(ValueError):
    """The text is not such a message; one sentence says why."""


TOO_DEEP = "the JSON lies too deep in itself"
LONGEST_SHOWN = 60
"""How much of a wrong value an error quotes."""


def no_constant(name: str) -> NoReturn:
    """Python reads more than JSON has."""
    raise ValueError(f"{name} is not JSON")


def integer(digits: str) -> int:
    """Read a number. Python would refuse a very long one with advice for programmers."""
    if len(digits) > LONGEST_SHOWN:
        raise BadJson(f"a number should have at most 20 digits, and one has {len(digits)}")
    return int(digits)


NOT_SPACE = re.compile(r"[^ \t\r\n]")
DECODER = json.JSONDecoder(parse_int=integer, parse_constant=no_constant)


def from_json(message: type[Some], body: bytes) -> Some:
    """Read the first message of a body. An empty body is one without fields."""
    return next(all_from_json(message, body), message())


def all_from_json(message: type[Some], body: bytes) -> Iterator[Some]:
    """Read one message after the other: a stream may have many in one body."""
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
    """Read an object, which lies in so many others."""
    if depth > MOST_NESTED:
        raise BadJson(TOO_DEEP)
    if not isinstance(given, dict):
        raise expected("an object", given, where)
    values: dict[str, Any] = {}
    member = ""  # of the union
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
            raise expected("a text", value, where)
        return read_bytes(value, where) if row.type is BYTES else whole(value)
    return read_number(row.type.name, value, where)


def whole(text: str) -> str:
    """Replace halves of characters, which JSON can write and UTF-8 can't."""
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def read_name(names: type[IntEnum], value: object, where: str) -> int:
    """Read a name of an enum, or any number."""
    if isinstance(value, int) and not isinstance(value, bool):
        return names(value) if value in set(names) else value
    if isinstance(value, str) and value in names.__members__:
        return names[value]
    raise expected(f"one of {', '.join(names.__members__)}", value, where)


def read_bytes(text: str, where: str) -> bytes:
    """Read base64, with its padding; it may be broken into lines."""
    try:
        return b64decode(re.sub(r"[\r\n]", "", text), validate=True)
    except (binascii.Error, ValueError):
        raise expected("base64 with its padding", text, where) from None


RANGES = {
    "int64": (-(1 << 63), (1 << 63) - 1),
    "uint64": (0, (1 << 64) - 1),
    "uint32": (0, (1 << 32) - 1),
}


def read_number(kind: str, value: object, where: str) -> int:
    """Read a whole number, with quotes or without."""
    if isinstance(value, str) and re.fullmatch(r"\s*-?(0|[1-9][0-9]{0,19})\s*", value, re.ASCII):
        value = int(value)
    least, most = RANGES[kind]
    if isinstance(value, int) and not isinstance(value, bool) and least <= value <= most:
        return value
    raise expected(f"a whole number from {least} to {most}", value, where)


def expected(what: str, found: object, where: str) -> BadJson:
    """Say what was found, and what there should be."""
    shown = json.dumps(found)
    return BadJson(
        f"{where} should be {what}, and is {shown[:60]}{'...' if len(shown) > 60 else ''}"
    )
