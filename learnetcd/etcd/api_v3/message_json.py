"""Messages as JSON, for clients that don't speak gRPC.

    KeyValue(key=b"foo", mod_revision=7, lease=0)      {"key":"Zm9v","mod_revision":"7"}

JSON has no byte strings, so bytes are encoded in base64. Many languages parse JSON numbers with
only 53 bits of precision, so 64-bit integers are encoded as strings. Zero values are omitted.

Parsing is lenient: numbers may be quoted or not, enums may be given by name or number, both
`range_end` and `rangeEnd` are accepted, and unknown fields are ignored.

Differs: errors in a JSON request have our own messages, because etcd's refer to its Go types.

Source: the JSON mapping of Protocol Buffers; grpc-gateway runtime/marshal_jsonpb.go.
"""

import binascii
import json
import re
from base64 import b64decode, b64encode
from collections.abc import Iterator
from enum import IntEnum
from functools import cache
from typing import Any, NoReturn

from learnetcd.etcd.store_v2.event_json import encode_object, encode_string
from learnetcd.etcd.wire.proto3 import (
    BOOL,
    BYTES,
    CODECS,
    MAX_NESTING,
    STRING,
    UINT32,
    Message,
    Presence,
    Row,
)

# --- writing ------------------------------------------------------------------------------------


def to_json(message: Message) -> str:
    """Serialize a message as JSON.

    Messages can be nested 300 deep and Python's recursion limit is 1,000, so this uses only one
    call per level.
    """
    pairs = []
    for row in CODECS[type(message)].rows:
        value = getattr(message, row.name)
        if value is None:
            continue
        # In a union (protobuf's `oneof`), even a zero value shows which field is set.
        if not value and row.presence is not Presence.UNION:
            continue
        is_list = row.presence is Presence.REPEATED
        items = value if is_list else (value,)
        texts = []
        for item in items:
            if isinstance(item, Message):
                texts.append(to_json(item))
            else:
                texts.append(scalar_to_json(row, item))
        encoded = f"[{','.join(texts)}]" if is_list else texts[0]
        pairs.append((row.name, encoded))
    return encode_object(pairs)


def scalar_to_json(row: Row, value: Any) -> str:  # noqa: ANN401  # as many types as the rows have
    """Serialize a scalar value."""
    if row.type is BYTES:
        return f'"{b64encode(value).decode()}"'
    if row.type is STRING:
        return encode_string(value)
    if row.type is BOOL:
        return "true" if value else "false"
    if isinstance(value, IntEnum):
        return f'"{value.name}"'
    if row.type is UINT32 or isinstance(row.type, type):  # the latter is an unknown enum value
        return str(value)
    return f'"{value}"'  # a 64-bit integer


# --- reading ------------------------------------------------------------------------------------


class InvalidJsonError(ValueError):
    """The JSON is not a valid message of the expected type."""


TOO_DEEP = "the JSON is nested too deeply"
MAX_QUOTED_LENGTH = 60
"""The maximum length of an invalid value quoted in an error."""


def reject_constant(name: str) -> NoReturn:
    """Reject NaN and Infinity, which Python accepts but JSON does not."""
    raise ValueError(f"{name} is not JSON")


def parse_integer(digits: str) -> int:
    """Parse an integer, replacing Python's programmer-oriented error for very long ones."""
    if len(digits) > MAX_QUOTED_LENGTH:  # `read_number` checks the range of shorter ones
        raise InvalidJsonError(f"a number can have at most 20 digits, but one has {len(digits)}")
    return int(digits)


NOT_SPACE = re.compile(r"[^ \t\r\n]")
DECODER = json.JSONDecoder(parse_int=parse_integer, parse_constant=reject_constant)


def from_json[MessageT: Message](message: type[MessageT], body: bytes) -> MessageT:
    """Parse the first message in a body. An empty body is an empty message."""
    return next(all_from_json(message, body), message())


def all_from_json[MessageT: Message](message: type[MessageT], body: bytes) -> Iterator[MessageT]:
    """Parse each message in a body. A streaming request may contain several."""
    text = body.decode("utf-8", "replace")
    offset = 0
    while first_character := NOT_SPACE.search(text, offset):
        try:
            document, offset = DECODER.raw_decode(text, first_character.start())
            if document is None:
                document = {}
            yield read_message(message, document, message.__name__)
        except InvalidJsonError:
            raise
        except RecursionError:
            raise InvalidJsonError(TOO_DEEP) from None
        except ValueError as error:
            raise InvalidJsonError(f"the body is not JSON: {error}") from None


def read_message[MessageT: Message](
    message: type[MessageT], document: object, field_name: str, depth: int = 0
) -> MessageT:
    """Convert a JSON object at the given nesting depth to a message."""
    if depth > MAX_NESTING:
        raise InvalidJsonError(TOO_DEEP)
    if not isinstance(document, dict):
        raise mismatch_error("an object", document, field_name)
    values: dict[str, Any] = {}
    union_field = ""
    for row in CODECS[message].rows:
        value = document.get(camel_case(row.name), document.get(row.name))
        if value is None:
            continue
        if row.presence is Presence.UNION:
            values.pop(union_field, None)  # only one field of a union can be set; the last one wins
            union_field = row.name
        if row.presence is not Presence.REPEATED:
            values[row.name] = read_value(row, value, row.name, depth)
        elif isinstance(value, list):
            values[row.name] = tuple(read_value(row, item, row.name, depth) for item in value)
        else:
            raise mismatch_error("a list", value, row.name)
    return message(**values)


@cache
def camel_case(name: str) -> str:
    """Write `range_end` as `rangeEnd`."""
    first, *others = name.split("_")
    return first + "".join(other[:1].upper() + other[1:] for other in others)


def read_value(row: Row, value: object, field_name: str, depth: int) -> Any:  # noqa: ANN401  # any type
    """Convert a JSON value to the type of the field that `row` describes."""
    if isinstance(row.type, type):
        if issubclass(row.type, IntEnum):
            return read_enum(row.type, value, field_name)
        return read_message(row.type, value, field_name, depth + 1)
    if row.type is BOOL:
        if not isinstance(value, bool):
            raise mismatch_error("true or false", value, field_name)
        return value
    if row.type in (BYTES, STRING):
        if not isinstance(value, str):
            raise mismatch_error("a string", value, field_name)
        return read_bytes(value, field_name) if row.type is BYTES else replace_surrogates(value)
    return read_number(row.type.name, value, field_name)


def replace_surrogates(text: str) -> str:
    """Replace lone surrogates, which JSON can express but UTF-8 cannot encode."""
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def read_enum(names: type[IntEnum], value: object, field_name: str) -> int:
    """Parse an enum value, given by name or as any integer."""
    if isinstance(value, int) and not isinstance(value, bool):
        return names(value) if value in set(names) else value
    if isinstance(value, str) and value in names.__members__:
        return names[value]
    raise mismatch_error(f"one of {', '.join(names.__members__)}", value, field_name)


def read_bytes(text: str, field_name: str) -> bytes:
    """Decode padded base64, ignoring line breaks."""
    try:
        return b64decode(re.sub(r"[\r\n]", "", text), validate=True)
    except binascii.Error, ValueError:
        raise mismatch_error("padded base64", text, field_name) from None


_INTEGER = re.compile(r"\s*-?(0|[1-9][0-9]{0,19})\s*", re.ASCII)
"""An integer without leading zeros. Twenty digits are enough for 64 bits."""

RANGES = {
    "int64": (-(1 << 63), (1 << 63) - 1),
    "uint64": (0, (1 << 64) - 1),
    "uint32": (0, (1 << 32) - 1),
}


def read_number(kind: str, value: object, field_name: str) -> int:
    """Parse an integer, which may be quoted."""
    if isinstance(value, str) and _INTEGER.fullmatch(value):
        value = int(value)
    minimum, maximum = RANGES[kind]
    if isinstance(value, int) and not isinstance(value, bool) and minimum <= value <= maximum:
        return value
    raise mismatch_error(f"an integer from {minimum} to {maximum}", value, field_name)


def mismatch_error(expected: str, found: object, field_name: str) -> InvalidJsonError:
    """Build an error that states what was expected and what was found."""
    text = json.dumps(found)
    if len(text) > MAX_QUOTED_LENGTH:
        text = text[:MAX_QUOTED_LENGTH] + "..."
    return InvalidJsonError(f"{field_name} must be {expected}, not {text}")
