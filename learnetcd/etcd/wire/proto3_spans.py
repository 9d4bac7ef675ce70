"""Spans of v3 API messages: which bytes belong to which field.

    0a 01 78     key      x
    12 01 31     value    1

`protobuf.spans` does the same for etcd's proto2 messages. Like the proto3 decoder, this module
tolerates unknown fields, which it labels with their field number.
"""

from collections.abc import Iterator
from enum import IntEnum

from learnetcd.etcd.wire.proto3 import BOOL, CODECS, INT64, Message, read_varint, skip_field
from learnetcd.etcd.wire.protobuf import LENGTH_DELIMITED, VARINT, Span


def spans(message: type[Message], data: bytes, start: int = 0, path: str = "") -> Iterator[Span]:
    """Yield a span for each field, including nested ones. `start` is the offset of `data`."""
    rows = {row.number: row for row in CODECS[message].rows}
    at = 0
    while at < len(data):
        key_at = at
        offset = start + key_at
        key, at = read_varint(data, at)
        field_number = key >> 3
        wire_type = key & 7
        row = rows.get(field_number)
        field_name = f"field {field_number}" if row is None else row.name
        name = path + field_name
        if row is None or wire_type not in (VARINT, LENGTH_DELIMITED):
            at = skip_field(data, key, at)
            yield Span(name, offset, at - key_at, data[key_at:at])
            continue
        number, at = read_varint(data, at)
        if wire_type == VARINT:
            yield Span(name, offset, at - key_at, varint_to_value(row.type, number))
            continue
        end = at + number  # for this wire type, the number is a length
        content = data[at:end]
        if isinstance(row.type, type) and issubclass(row.type, Message):
            yield Span(name, offset, at - key_at, None)
            yield from spans(row.type, content, start + at, f"{name}.")
        else:
            yield Span(name, offset, end - key_at, content)
        at = end


def varint_to_value(kind: object, number: int) -> object:
    """Convert a decoded varint to a value of the field's type."""
    if isinstance(kind, type) and issubclass(kind, IntEnum):
        members = {int(member): member for member in kind}
        return members.get(number, number)
    if kind is BOOL:
        return bool(number)
    if kind is INT64 and number >= 1 << 63:
        return number - (1 << 64)  # two's complement
    return number
