"""Pieces: a large response, encoded a little at a time.

    RangeResponse(header, 100,000 pairs)      header | pairs 1 to 50 | pairs 51 to 100 | ...

Encoding 100 MB takes seconds, and even one copy of it takes longer than a heartbeat interval. These
generators do a bounded amount of work between two yields, and never build the whole. Joined, their
pieces are exactly `message.encode()` or `to_json(message)`.

The work of encoding a value is estimated by its *weight*, which is roughly its size in bytes.

Source: the Protocol Buffers encoding guide: the fields of a message are simply concatenated.
"""

from collections.abc import Iterator
from functools import cache
from typing import Any

from learnetcd.etcd.api_v3.message_json import scalar_to_json, to_json
from learnetcd.etcd.wire import varint
from learnetcd.etcd.wire.proto3 import CODECS, Message, Presence, Row, is_packed, wire_type
from learnetcd.etcd.wire.protobuf import LENGTH_DELIMITED

PIECE_WEIGHT = 1 << 16
"""The weight at which a piece is complete."""
ITEM_WEIGHT = 256
"""The weight of a value is its length, plus this much for the time that each item takes."""


def is_large(message: Message) -> bool:
    """Whether a message is worth encoding in pieces."""
    return weight(message, PIECE_WEIGHT) > PIECE_WEIGHT


def encode_into(pieces: list[bytes], message: Message) -> Iterator[None]:
    """Append the bytes of a message to a list, and pause after each piece.

    A nested message begins with its length, so nothing can be sent before the list is complete.
    """
    for row, values in fields_of(message):
        # A packed list of numbers has a single length prefix, so it stays in one piece.
        groups = [values] if is_packed(row) else group_values(values)
        for group in groups:
            if isinstance(group, Message):
                yield from _encode_nested(pieces, row, group)
            else:
                value = group if row.presence is Presence.REPEATED else group[0]
                partial_message = type(message)(**{row.name: value})
                pieces.append(partial_message.encode())
                yield


def _encode_nested(pieces: list[bytes], row: Row, message: Message) -> Iterator[None]:
    """Like `encode_into`, but precede the message with its field's tag and its length."""
    prefix_index = len(pieces)
    pieces.append(b"")  # a placeholder until the length is known
    yield from encode_into(pieces, message)
    tag = row.number << 3 | LENGTH_DELIMITED
    length = sum(map(len, pieces[prefix_index:]))
    pieces[prefix_index] = varint.write(tag) + varint.write(length)


def iter_json_chunks(message: Message) -> Iterator[bytes]:
    """The JSON of a message, in pieces that are worth a write to a socket."""
    piece = bytearray()
    for text in iter_json_fragments(message):
        piece += text.encode()
        if len(piece) >= PIECE_WEIGHT // 4:
            yield bytes(piece)
            piece.clear()
    if piece:
        yield bytes(piece)


def iter_json_fragments(message: Message) -> Iterator[str]:
    """The JSON of a message, in strings of any length."""
    yield "{"
    for position, (row, values) in enumerate(fields_of(message)):
        is_list = row.presence is Presence.REPEATED
        opening, closing = ("[", "]") if is_list else ("", "")
        comma = "," if position else ""
        yield f'{comma}"{row.name}":{opening}'
        for number, group in enumerate(group_values(values)):
            yield "," if number else ""
            if isinstance(group, Message):
                yield from iter_json_fragments(group)
            else:
                yield _group_to_json(row, group)
        yield closing
    yield "}"


def _group_to_json(row: Row, group: tuple[Any, ...]) -> str:
    texts = []
    for item in group:
        if isinstance(item, Message):
            texts.append(to_json(item))
        else:
            texts.append(scalar_to_json(row, item))
    return ",".join(texts)


def fields_of(message: Message) -> Iterator[tuple[Row, tuple[Any, ...]]]:
    """The fields that are set, each with its one or more values."""
    for row in CODECS[type(message)].rows:
        value = getattr(message, row.name)
        # A zero value counts as unset, except in a union (protobuf's `oneof`).
        if value or (value is not None and row.presence is Presence.UNION):
            values = value if row.presence is Presence.REPEATED else (value,)
            yield row, values


def group_values(values: tuple[Any, ...]) -> Iterator[tuple[Any, ...] | Message]:
    """Group values into tuples that weigh about one piece. A large message comes by itself."""
    start = 0
    total = 0
    for index, value in enumerate(values):
        value_weight = weight(value, PIECE_WEIGHT)
        total += value_weight
        if value_weight > PIECE_WEIGHT and isinstance(value, Message):
            if start < index:
                yield values[start:index]
            yield value
            start = index + 1
            total = 0
        elif total > PIECE_WEIGHT or index == len(values) - 1:
            yield values[start : index + 1]
            start = index + 1
            total = 0


def weight(value: object, limit: int) -> int:
    """What it costs to encode a value. Counting stops as soon as the weight exceeds `limit`."""
    if not isinstance(value, Message):
        return ITEM_WEIGHT + len(value) if isinstance(value, bytes | str) else ITEM_WEIGHT
    total = ITEM_WEIGHT
    kind: type = type(value)
    for name in variable_length_fields(kind):
        inner = getattr(value, name)
        if isinstance(inner, bytes | str):
            total += len(inner)
        elif inner is not None:
            items = inner if isinstance(inner, tuple) else (inner,)
            for item in items:
                if total > limit:
                    return total
                total += weight(item, limit - total)
    return total


@cache
def variable_length_fields(kind: type[Message]) -> tuple[str, ...]:
    """The names of the fields that can be long."""
    return tuple(row.name for row in CODECS[kind].rows if wire_type(row) == LENGTH_DELIMITED)
