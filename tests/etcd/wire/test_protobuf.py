"""The codec: one form for each message, every byte accounted for."""

from contextlib import suppress
from dataclasses import fields

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.wire import etcdserverpb, raftpb, snappb, varint, walpb
from learnetcd.etcd.wire.protobuf import OPTIONAL, REPEATED, MalformedMessageError, spans

MESSAGES = [
    raftpb.Entry,
    raftpb.HardState,
    raftpb.ConfState,
    raftpb.SnapshotMetadata,
    raftpb.Snapshot,
    raftpb.ConfChange,
    raftpb.ConfChangeSingle,
    raftpb.ConfChangeV2,
    raftpb.Message,
    walpb.Record,
    walpb.Snapshot,
    snappb.Snapshot,
    etcdserverpb.Metadata,
    etcdserverpb.Request,
]

VALUES = {
    "uint64": st.integers(0, 2**64 - 1) | st.integers(0, 300),
    "uint32": st.integers(0, 2**32 - 1),
    "int64": st.integers(-(2**63), 2**63 - 1),
    "bool": st.booleans(),
    "bytes": st.binary(max_size=200),
    "string": st.binary(max_size=50).map(lambda data: data.decode("utf-8", "surrogateescape")),
    "EntryType": st.sampled_from(raftpb.EntryType),
    "ConfChangeType": st.sampled_from(raftpb.ConfChangeType),
    "ConfChangeTransition": st.sampled_from(raftpb.ConfChangeTransition),
    "MessageType": st.sampled_from(raftpb.MessageType),
}


def values_of(field):
    kind = field.kind
    strategy = messages_of(kind.nested) if kind.nested else VALUES[kind.name]
    if field.presence is REPEATED:
        return st.lists(strategy, max_size=3).map(tuple)
    return st.none() | strategy if field.presence is OPTIONAL else strategy


def messages_of(message):
    return st.builds(message, **{field.name: values_of(field) for field in message.TABLE})


def is_same_encoding(message, data):
    """Whether `data` has the bytes of the message's fields, less the zeros that 3.7 omits."""

    def field_bytes(encoded):
        return [
            (span.name, encoded[span.offset : span.offset + span.length])
            for span in spans(type(message), encoded)
            if span.value is not None
            if span.value or not span.name.endswith(("type", "id", "auto_leave"))
        ]

    return field_bytes(message.encode()) == field_bytes(data)


ANY_MESSAGE = st.sampled_from(MESSAGES).flatmap(messages_of)


@pytest.mark.parametrize("message", MESSAGES, ids=lambda message: message.__qualname__)
def test_field_table_matches_the_message_attributes_in_order(message):
    rows = [field.name for field in message.TABLE]
    assert rows == [attribute.name for attribute in fields(message)]
    # A row that may be missing begins as None, any other not.
    for field in message.TABLE:
        default = getattr(message(), field.name)
        assert (default is None) == (field.presence is OPTIONAL)


@given(ANY_MESSAGE)
def test_encode_then_decode_round_trips(message):
    assert type(message).decode(message.encode()) == message


@given(st.sampled_from(MESSAGES), st.binary(max_size=60))
def test_decode_then_encode_round_trips(message, data):
    try:
        decoded = message.decode(data)
    except MalformedMessageError:
        return
    assert is_same_encoding(decoded, data)


@given(ANY_MESSAGE, st.data())
def test_mutated_bytes_that_decode_round_trip(message, data):
    """Nearer to real bytes than chance alone gets."""
    changed = bytearray(message.encode())
    if not changed:
        return
    position = data.draw(st.integers(0, len(changed) - 1))
    changed[position] = data.draw(st.integers(0, 255))
    try:
        decoded = type(message).decode(bytes(changed))
    except MalformedMessageError:
        return
    assert is_same_encoding(decoded, bytes(changed))


@given(ANY_MESSAGE, st.data())
def test_fast_decoder_agrees_with_the_general_decoder(message, data):
    """Changed or not: a straight-line reader gives the same values, or leaves it alone."""
    kind, read = type(message), type(message).TABLE.fast_read
    if read is None:
        return
    encoded = bytearray(message.encode())
    assert kind(*read(bytes(encoded), len(encoded))) == message
    encoded[data.draw(st.integers(0, len(encoded) - 1))] = data.draw(st.integers(0, 255))
    try:
        spans(kind, bytes(encoded))  # goes the one way
    except MalformedMessageError:
        with suppress(IndexError, ValueError):
            assert read(bytes(encoded), len(encoded)) is None


def test_wal_message_types_have_a_fast_decoder():
    for message in (walpb.Record, raftpb.Entry, raftpb.HardState, etcdserverpb.Request):
        assert message.TABLE.fast_read is not None


@given(ANY_MESSAGE)
def test_spans_cover_every_byte_once(message):
    position = 0
    for span in spans(type(message), message.encode()):
        assert span.offset == position
        assert span.length > 0
        position += span.length
    assert position == len(message.encode())


@given(ANY_MESSAGE, st.data())
def test_truncated_message_is_rejected(message, data):
    """Unless all that is missing is what may be missing: then it is another whole message."""
    encoded = message.encode()
    truncated = encoded[: data.draw(st.integers(0, len(encoded)))]
    try:
        decoded = type(message).decode(truncated)
    except MalformedMessageError:
        return
    assert is_same_encoding(decoded, truncated)


def test_spans_name_what_lies_inside_other_messages():
    message = raftpb.Message(entries=(raftpb.Entry(), raftpb.Entry(term=300, data=b"hi")))
    by_name = {span.name: span for span in spans(raftpb.Message, message.encode())}
    assert list(by_name)[6:13] == [
        "entries[0]", "entries[0].type", "entries[0].term", "entries[0].index",
        "entries[1]", "entries[1].type", "entries[1].term",
    ]  # fmt: skip
    assert by_name["entries[1].term"].value == 300
    assert by_name["entries[1].term"].length == 3
    assert by_name["entries[1].data"].value == b"hi"
    assert by_name["entries[1]"].length == 2, (
        "its key and its length; the fields are spans themselves"
    )


@pytest.mark.parametrize(
    ("bad_bytes", "offset", "reason"),
    [
        ("08 02 10 00", 4, "commit is missing"),
        ("08 02 10 00 18 04 20 00", 6, "there is no field 4 of wire type 0"),
        ("08 02 12 00 18 04", 2, "there is no field 2 of wire type 2"),
        ("10 00 08 02 18 04", 2, "term is out of order or repeated"),
        ("08 02 08 02 10 00 18 04", 2, "term is out of order or repeated"),
        ("08 82 00 10 00 18 04", 1, "a varint is longer than it needs to be"),
        ("08 02 10 ff ff ff ff ff ff ff ff ff 02 18 04", 3, "a varint does not fit into 64 bits"),
        ("08 02 10 ff ff ff ff ff ff ff ff ff ff 01", 3, "a varint is longer than ten bytes"),
        ("08 02 10 00 18 84", 5, "the data ends inside a varint"),
        ("08 02 10 00 18", 5, "the data ends inside a varint"),
    ],
)
def test_decode_error_reports_offset_and_reason(bad_bytes, offset, reason):
    with pytest.raises(MalformedMessageError) as raised:
        raftpb.HardState.decode(bytes.fromhex(bad_bytes))
    assert (raised.value.offset, raised.value.reason) == (offset, reason)


@pytest.mark.parametrize(
    ("message", "bad_bytes", "expected_message"),
    [
        (raftpb.Entry, "08 07 10 01 18 01", "Entry, byte 1: type: 7 is not a valid EntryType"),
        (
            raftpb.Entry,
            "08 00 10 01 18 01 22 05 68",
            "Entry, byte 7: data has 5 bytes, but 1 are left",
        ),
        (raftpb.ConfState, "28 02", "ConfState, byte 1: auto_leave: 2 is neither true (1)"),
        (walpb.Record, "08 02 10 80 80 80 80 10", "Record, byte 3: crc: 4294967296 does not"),
    ],
)
def test_invalid_field_values_are_rejected(message, bad_bytes, expected_message):
    with pytest.raises(MalformedMessageError) as raised:
        message.decode(bytes.fromhex(bad_bytes))
    assert str(raised.value).startswith(expected_message)


def test_error_in_a_nested_message_reports_the_absolute_offset():
    data = (
        raftpb.Message(entries=(raftpb.Entry(),))
        .encode()
        .replace(b"\x3a\x06\x08\x00", b"\x3a\x06\x08\x09")
    )
    with pytest.raises(MalformedMessageError) as raised:
        raftpb.Message.decode(data)
    assert (raised.value.message, raised.value.offset) == ("Entry", 15)


def test_missing_and_empty_fields_encode_differently():
    assert raftpb.Entry(term=2, index=5).encode().hex(" ") == "08 00 10 02 18 05"
    assert raftpb.Entry(term=2, index=5, data=b"").encode().hex(" ") == "08 00 10 02 18 05 22 00"


def test_empty_snapshot_field_is_always_encoded():
    assert "4a 0a 12 08 0a 02 28 00 10 00 18 00" in raftpb.Message().encode().hex(" ")


def test_a_negative_number_takes_ten_bytes():
    data = walpb.Record(type=-1).encode()
    assert data.hex(" ") == "08 ff ff ff ff ff ff ff ff ff 01 10 00"
    assert walpb.Record.decode(data).type == -1


@given(st.integers(0, 2**64 - 1))
def test_varints_round_trip(number):
    data = varint.write(number)
    assert varint.read(b"?" + data + b"?", 1, 1 + len(data)) == (number, 1 + len(data))


# --- in pieces ----------------------------------------------------------------------------------


@given(ANY_MESSAGE)
def test_encoded_pieces_concatenate_to_the_full_encoding(message):
    assert b"".join(message.encode_chunks()) == message.encode()


def test_a_long_value_is_a_piece_of_its_own_and_not_copied():
    data = bytes(1000)
    message = raftpb.Message(snapshot=raftpb.Snapshot(data))
    assert [piece for piece in message.encode_chunks() if len(piece) > 10] == [data]
    assert any(piece is data for piece in message.encode_chunks())
