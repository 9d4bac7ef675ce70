"""The streams between two real members, byte by byte, and ours."""

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.peer import delivery, messages
from learnetcd.etcd.peer.messages import encode_uint64
from learnetcd.etcd.peer.streams import (
    MAX_FRAME_BYTES,
    AppendDecoder,
    AppendEncoder,
    MessageDecoder,
    MessageEncoder,
)
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import AppendEntries, Heartbeat
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from tests.support.paths import VECTORS

STREAMS = VECTORS / "streams"
MESSAGE_STREAMS = ["message-0", "message-1", "message-2"]
APPEND_STREAMS = ["msgapp-0", "msgapp-1"]


def recorded(name):
    body = (STREAMS / f"{name}.body").read_bytes()
    return body, json.loads((STREAMS / f"{name}.json").read_text(encoding="utf-8"))


def decoder_of(description):
    ends = int(description["sender"], 16), int(description["dialer"], 16)
    return MessageDecoder() if description["kind"] == "message" else AppendDecoder(*ends)


@pytest.mark.parametrize("name", MESSAGE_STREAMS + APPEND_STREAMS)
def test_a_stream_of_etcd_is_read_item_by_item(name):
    body, description = recorded(name)
    read = list(decoder_of(description).feed(body))
    assert len(read) == len(description["items"])
    for message, expected in zip(read, description["items"], strict=True):
        if expected.get("link_heartbeat"):
            assert message is None
            continue
        wire = messages.to_wire(message)
        expected = expected["message"]
        assert wire.type.name.replace("_", "") == expected["type"].removeprefix("Msg").upper()
        assert (wire.term, wire.log_term, wire.index, wire.commit) == (
            expected["term"], expected["logTerm"], expected["index"], expected["commit"],
        )  # fmt: skip
        assert [(entry.index, entry.term) for entry in wire.entries] == [
            (entry["index"], entry["term"]) for entry in expected["entries"]
        ]


@pytest.mark.parametrize("name", MESSAGE_STREAMS + APPEND_STREAMS)
def test_a_stream_is_written_as_etcd_wrote_it(name):
    body, description = recorded(name)
    encoder = MessageEncoder() if description["kind"] == "message" else AppendEncoder()
    written = [
        encoder.heartbeat if message is None else encoder.encode(message)
        for message in decoder_of(description).feed(body)
    ]
    assert b"".join(written) == body


@pytest.mark.parametrize("name", MESSAGE_STREAMS + APPEND_STREAMS)
@given(sizes=st.lists(st.integers(1, 90), min_size=1))
def test_stream_decoding_does_not_depend_on_chunk_boundaries(name, sizes):
    body, description = recorded(name)
    decoder, read, offset, turn = decoder_of(description), [], 0, 0
    while offset < len(body):
        size = sizes[turn % len(sizes)]
        read += decoder.feed(body[offset : offset + size])
        offset, turn = offset + size, turn + 1
    assert read == list(decoder_of(description).feed(body))


def test_a_new_commit_index_alone_takes_17_bytes():
    encoder = AppendEncoder()
    first = AppendEntries(1, 2, 3, 0, 0, (Entry(1, 3, b"x"),), 0)
    assert encoder.encode(first)[0] == 2, "the first append of a connection is in full"
    assert len(encoder.encode(AppendEntries(1, 2, 3, 1, 3, (), 1))) == 17


def test_non_consecutive_append_is_encoded_in_full():
    encoder = AppendEncoder()
    first = AppendEntries(1, 2, 3, 0, 0, (Entry(1, 3, b"x"), Entry(2, 3, b"y")), 0)
    encoder.encode(first)
    assert encoder.encode(AppendEntries(1, 2, 3, 1, 3, (Entry(2, 3, b"y"),), 0))[0] == 2
    assert encoder.encode(AppendEntries(1, 2, 4, 2, 3, (), 0))[0] == 2, "a new term"


@pytest.mark.parametrize(
    ("bytes_", "expected_message"),
    [
        (b"\x07", "unknown frame type 7"),
        (b"\x02" + encode_uint64(MAX_FRAME_BYTES + 1), "invalid length of 536870913 bytes"),
        (
            b"\x02" + MessageEncoder().encode(Heartbeat(1, 2, 3, 0)),
            "expected an AppendEntries, found Heartbeat",
        ),
        (
            b"\x01" + encode_uint64(1) + encode_uint64(6) + bytes.fromhex("080010031805"),
            "expected entry 1, found entry 5@3",
        ),
    ],
)
def test_malformed_append_stream_is_rejected(bytes_, expected_message):
    with pytest.raises(MalformedMessageError, match=expected_message):
        list(AppendDecoder(1, 2).feed(bytes_))


def decode_chunked(data):
    body, offset = b"", 0
    while size := int(data[offset : data.index(b"\r\n", offset)], 16):
        offset = data.index(b"\r\n", offset) + 2
        body, offset = body + data[offset : offset + size], offset + size + 2
    return body


def test_a_snapshot_of_etcd_is_unpacked_and_packed_again():
    request = (STREAMS / "snapshot-post.request").read_bytes()
    body = decode_chunked(request[request.index(b"\r\n\r\n") + 4 :])
    description = json.loads((STREAMS / "snapshot-post.json").read_text(encoding="utf-8"))
    install = delivery.decode_body(body)
    database = body[8 + int.from_bytes(body[:8], "big") :]
    assert database[16:20] == bytes.fromhex("edda0ced"), "the mark of a bbolt file"
    assert delivery.encode_body(install, [database]) == body
    assert install.snapshot.index == find(description, "index")
    assert install.snapshot.term == find(description, "term")


def find(tree, name):
    """The first value of that name in what was decoded, at the snapshot's metadata."""
    metadata = tree.get("metadata") or tree["message"]["snapshot"]
    return metadata.get("metadata", metadata)[name]


@pytest.mark.parametrize("body", [b"", b"\0" * 7, (100).to_bytes(8, "big") + b"short"])
def test_truncated_snapshot_body_is_rejected(body):
    with pytest.raises(MalformedMessageError, match=r"but the body has \d+"):
        delivery.decode_body(body)
