"""The dissector, which breaks a WAL record or a peer message into its fields, byte by byte.

    2f 00 00 00 00 00 00 81    length       47 bytes, and 1 of padding
    08 02                      type         entry
    10 e4 9b 83 f4 0d          crc          de80cde4
    1a 27                      data         39 bytes: the fields that follow
    08 00                      data.type    NORMAL
    10 02                      data.term    2
    ...

The bytes come from `learnetcd.etcd.storage.record` and `learnetcd.etcd.peer.streams`, and
`learnetcd.etcd.wire.protobuf.spans` locates the fields in the same pass that decodes them. A log
entry's data is decoded one level further, because although Raft treats it as opaque bytes, to a
user it is the client's request. A request that writes to an account contains a secret, so user
interfaces show neither its text nor its bytes.

Left out: the bytes of a snapshot in flight, which is as large as the store.
"""

from collections.abc import Iterator
from dataclasses import replace
from enum import Enum
from functools import lru_cache

from learnetcd.etcd.api_v2.trace_json import REDACTED
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.member.command import is_v2, is_v3, may_hold_password
from learnetcd.etcd.member.namespace import AUTH
from learnetcd.etcd.peer import messages
from learnetcd.etcd.peer.streams import AppendEncoder, MessageEncoder, StreamKind
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry
from learnetcd.etcd.raft.messages import AppendEntries, InstallSnapshot, Message
from learnetcd.etcd.storage import record
from learnetcd.etcd.storage.record import LENGTH_BYTES, RecordType
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire import etcdserverpb, proto3_spans, raftpb, walpb
from learnetcd.etcd.wire.proto3 import Message as V3Message
from learnetcd.etcd.wire.protobuf import MalformedMessageError, Protobuf, Span, spans
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.stepping.session.views import PieceView, WireView
from learnetcd.stepping.simulator.disks import file_disk
from learnetcd.stepping.simulator.disks.disk import Record
from learnetcd.util.text import printable

MEMBER_FIELDS = {"from_", "to", "vote", "node_id", "voters"}
"""Fields that hold the number of a member."""

VALUE_FIELDS = {"val", "prev_value"}
"""Fields of a client's request that hold values of keys."""

EMPTY_VALUES = (0, "", b"")
"""Values of empty fields; `False` matches too, since it equals 0."""

RECORD_DATA_TYPES: dict[RecordType, type[Protobuf]] = {
    RecordType.METADATA: etcdserverpb.Metadata,
    RecordType.ENTRY: raftpb.Entry,
    RecordType.STATE: raftpb.HardState,
    RecordType.SNAPSHOT: walpb.Snapshot,
}


# --- records ------------------------------------------------------------------------------------


def encode_record(wal_record: Record) -> tuple[RecordType, bytes]:
    """The type and the data of a record, in etcd's encoding."""
    encode = _encode_entry if isinstance(wal_record, Entry) else file_disk.encode_record
    return encode(wal_record)


# The same log is redrawn after every step, and most of it is unchanged.
_encode_entry = lru_cache(maxsize=4096)(file_disk.encode_record)


@lru_cache(maxsize=4096)
def pack_with_crc(kind: RecordType, data: bytes, previous_crc: int) -> tuple[bytes, int]:
    """Encode a record that continues the checksum `previous_crc`.

    Return it and the new checksum.
    """
    checksummed = record.make_record(kind, data, previous_crc)
    return record.pack_record(checksummed), checksummed.crc


def dissect_record(data: bytes) -> tuple[PieceView, ...]:
    """A record in a file: its length, its fields, its padding."""
    parsed = record.unpack_record(data, 0)
    assert parsed is not None, "a record has a length"
    body = parsed.record.encode()
    padding = data[LENGTH_BYTES + len(body) :]
    description = f"{len(body)} bytes"
    if padding:
        description += f", plus {len(padding)} of padding"
    pieces = [PieceView(data[:LENGTH_BYTES], "length", description)]
    for span in spans(walpb.Record, body):
        pieces += _dissect_field(span, body, RECORD_DATA_TYPES.get(parsed.type))
    pieces[1] = replace(pieces[1], text=parsed.type.name.lower())  # the type, by name
    if padding:
        pieces.append(PieceView(padding, "padding", "to a multiple of 8 bytes"))
    return tuple(pieces)


# --- messages -----------------------------------------------------------------------------------


def wire_view(message: Message) -> WireView:
    """A message as it travels between real members."""
    sender, receiver = message.sender, message.receiver
    if isinstance(message, InstallSnapshot):
        return WireView(
            f"POST /raft/snapshot, from {member_name(sender)} to {member_name(receiver)}: the "
            "message, followed by the whole database.",
            (),
        )
    body = messages.encode(message)
    if isinstance(message, AppendEntries):
        kind = StreamKind.APPEND
        frame = AppendEncoder().encode(message)
    else:
        kind = StreamKind.MESSAGE
        frame = MessageEncoder().encode(message)
    head = frame[: len(frame) - len(body)]
    pieces = [PieceView(head[-LENGTH_BYTES:], "length", f"{len(body)} bytes follow")]
    if kind is StreamKind.APPEND:
        pieces.insert(0, PieceView(head[:1], "frame", "an AppendEntries in its full encoding"))
    for span in spans(raftpb.Message, body):
        pieces += _dissect_field(span, body)
    path = f"GET /raft/stream/{kind.value}/{format_id(receiver)}"
    route = f"on the stream that {member_name(receiver)} opened to {member_name(sender)}: {path}"
    return WireView(route, tuple(pieces))


# --- fields -------------------------------------------------------------------------------------


def _dissect_field(
    span: Span, data: bytes, nested_type: type[Protobuf] | None = None
) -> Iterator[PieceView]:
    """Yield a field, or for a nested message, its header followed by its fields."""
    raw = data[span.offset : span.offset + span.length]
    inner = span.value if isinstance(span.value, bytes) else b""
    name = _field_name(span.name)
    is_secret = may_hold_password(inner)
    # A `data` field does not declare what it holds, so its type is inferred from its bytes.
    if nested_type is None and name.endswith("data") and not is_secret:
        if is_v3(inner):
            yield _header_piece(raw, inner, name)
            yield from dissect_v3_message(InternalRaftRequest, inner, f"{name}.")
            return
        nested_type = _payload_type(inner)
    if nested_type is not None and inner:
        yield _header_piece(raw, inner, name)
        yield from _dissect_nested_message(nested_type, inner, name)
        return
    is_empty = span.value in EMPTY_VALUES and not isinstance(span.value, Enum)
    text = REDACTED if is_secret else _value_text(span)
    yield PieceView(raw, name, text, is_empty)


def _header_piece(raw: bytes, inner: bytes, name: str) -> PieceView:
    """The tag and length that precede the nested message `inner` in the field `raw`."""
    header = raw[: len(raw) - len(inner)]
    return PieceView(header, name, f"{len(inner)} bytes: the fields that follow")


def _dissect_nested_message(message: type[Protobuf], data: bytes, name: str) -> Iterator[PieceView]:
    """Yield the fields of the message in the field `name`, with any secret values redacted."""
    try:
        fields = spans(message, data)
    except MalformedMessageError as error:  # from another release of etcd: show the plain bytes
        yield PieceView(data, name, str(error))
        return
    is_secret = any(field.name == "path" and is_auth_path(field.value) for field in fields)
    for field in fields:
        is_hidden = is_secret and field.name in VALUE_FIELDS and bool(field.value)
        for piece in _dissect_field(field, data):
            text = REDACTED if is_hidden else piece.text
            yield replace(piece, name=f"{name}.{piece.name}", text=text)


def dissect_v3_message(
    message: type[V3Message], data: bytes, path: str = ""
) -> Iterator[PieceView]:
    """The fields of a message of the v3 API."""
    for span in proto3_spans.spans(message, data):
        raw = data[span.offset : span.offset + span.length]
        yield PieceView(raw, path + span.name, _value_text(span))


def is_auth_path(path: object) -> bool:
    """Whether a request writes to the keys that hold password hashes."""
    return isinstance(path, str) and path.startswith(f"{AUTH}/")


def _payload_type(data: bytes) -> type[Protobuf] | None:
    """The message type of an entry's data: a client's request, a change of members, or None."""
    if is_v2(data):
        return etcdserverpb.Request
    for change in (raftpb.ConfChange, raftpb.ConfChangeV2):
        try:
            spans(change, data)  # decoded only to see whether the bytes are of this type
        except MalformedMessageError:
            continue
        return change
    return None


def _field_name(name: str) -> str:
    """The field's name in etcd; `from` is a Python keyword, so ours is called `from_`."""
    return name.replace("from_", "from")


def _value_text(span: Span) -> str:
    """The value of a field in words."""
    value = span.value
    last_part = span.name.split(".")[-1]
    field, _, _ = last_part.partition("[")  # without an index, as in `voters[0]`
    match value:
        case None:
            return "the fields that follow"
        case bool():
            return "yes" if value else "no"
        case Enum():
            return value.name
        case int() if field == "crc":
            return f"{value:08x}, over all records so far"
        case int() if field in MEMBER_FIELDS:
            return member_name(value) if value != NO_MEMBER else "0: no member"
        case int():
            return str(value)
        case bytes():
            return printable(value.decode("utf-8", "backslashreplace"))
        case _:
            return printable(str(value)) or '""'
