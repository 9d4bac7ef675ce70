"""Our side of HTTP/2, with the `h2` and `hpack` libraries as its client."""

from contextlib import suppress
from random import Random

import pytest
from h2 import events
from h2.connection import H2Connection
from h2.settings import SettingCodes
from hpack import Decoder, Encoder, NeverIndexedHeaderTuple
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.api_v3 import http2_frames as frames
from learnetcd.etcd.api_v3.header_blocks import MAX_HEADERS_SIZE, HeaderDecoder, encode_headers
from learnetcd.etcd.api_v3.headers import GRPC_HEADERS, trailers
from learnetcd.etcd.api_v3.http2 import CONNECTION_WINDOW, MAX_BLOCK_SIZE, Http2
from learnetcd.etcd.api_v3.http2_frames import ProtocolError, frame
from learnetcd.etcd.api_v3.http2_streams import DataReceived, StreamOpened, StreamReset
from learnetcd.etcd.wire.rpcpb.errors import DONE, KEY_NOT_PROVIDED, Code, Status

REQUEST = {":method": "POST", ":scheme": "http", ":path": "/", ":authority": "x"}
BLOCK = encode_headers(tuple(REQUEST.items()))


class ConnectionPair:
    """Both sides of a connection."""

    def __init__(self, piece=1 << 30):
        self.client, self.server, self.piece = H2Connection(), Http2(), piece
        self.client.initiate_connection()
        self.to_server()
        self.to_client()

    def to_server(self):
        data = self.client.data_to_send()
        pieces = [data[offset : offset + self.piece] for offset in range(0, len(data), self.piece)]
        return [event for piece in pieces for event in self.server.receive(piece)]

    def to_client(self):
        return self.client.receive_data(self.server.data_to_send())

    def call(self):
        stream_id = self.client.get_next_available_stream_id()
        self.client.send_headers(stream_id, REQUEST.items())
        assert self.to_server() == [StreamOpened(stream_id, REQUEST, False)]
        return stream_id

    def upload(self, stream_id, size):
        """Send a request as the windows allow, and return how many bytes the server got."""
        received = 0
        while room := min(size, self.client.local_flow_control_window(stream_id), 16_000):
            self.client.send_data(stream_id, bytes(room))
            size -= room
            for event in self.to_server():
                received += len(event.data)
                self.server.release(stream_id, event.size)
            self.to_client()
        return received

    def download(self, stream_id, size, status):
        """Send a response as the windows allow, and return the client's events."""
        client_events = []
        while size:
            sent = self.server.send_data(stream_id, bytes(size))
            client_events += self.to_client()
            if not sent:
                self.client.increment_flow_control_window(5000)
                self.client.increment_flow_control_window(5000, stream_id)
                self.to_server()
            size -= sent
        self.server.finish(stream_id, status)
        return client_events + self.to_client()


CALLS = st.tuples(
    st.integers(0, 200_000),
    st.integers(0, 200_000),
    st.sampled_from([DONE, KEY_NOT_PROVIDED]),
    st.sampled_from([0, 100, 4096]),
    st.sampled_from([0, 1000, 65_535, 1 << 20]),
)


@given(st.lists(CALLS, max_size=4), st.sampled_from([1000, 1 << 30]))
def test_calls_of_any_size_arrive_whole_while_the_settings_change(calls, piece):
    pair = ConnectionPair(piece)
    for request_size, response_size, status, table_size, window in calls:
        stream_id = pair.call()
        pair.client.update_settings(
            {SettingCodes.HEADER_TABLE_SIZE: table_size, SettingCodes.INITIAL_WINDOW_SIZE: window}
        )
        pair.to_server()
        pair.to_client()
        assert pair.upload(stream_id, request_size) == request_size
        pair.client.end_stream(stream_id)
        assert pair.to_server() == [DataReceived(stream_id, b"", 0, True)]

        client_events = pair.download(stream_id, response_size, status)
        data = [event.data for event in client_events if isinstance(event, events.DataReceived)]
        headers = [pair for event in client_events for pair in getattr(event, "headers", ())]
        assert sum(map(len, data)) == response_size
        assert [(a.decode(), b.decode()) for a, b in headers] == [*GRPC_HEADERS, *trailers(status)]
        assert isinstance(client_events[-1], events.StreamEnded)


def test_a_long_status_is_split_into_several_frames():
    pair, message = ConnectionPair(), "λ" * 4000
    received = pair.download(pair.call(), 0, Status(Code.INTERNAL, message))[0]
    assert dict(received.headers)[b"grpc-message"] == b"%CE%BB" * 4000


def test_the_window_of_the_connection_is_renewed():
    pair = ConnectionPair()
    assert pair.upload(pair.call(), CONNECTION_WINDOW + 1) == CONNECTION_WINDOW + 1


def test_widened_stream_window_is_not_replenished_to_its_larger_size():
    pair = ConnectionPair()
    stream_id = pair.call()
    pair.server.widen_window(stream_id, 1 << 20)
    pair.to_client()
    assert pair.client.local_flow_control_window(stream_id) == 1 << 20
    pair.upload(stream_id, 1 << 21)
    assert pair.client.local_flow_control_window(stream_id) < 1 << 16


def test_padding_priorities_long_headers_and_trailers_are_understood():
    pair = ConnectionPair(piece=37)
    headers = REQUEST | {"token": "x" * 20_000}
    pair.client.send_headers(1, headers.items())
    pair.client.prioritize(1, weight=7)
    pair.client.send_data(1, b"abc", pad_length=10)
    pair.client.send_headers(1, [("last", "words")], end_stream=True, priority_weight=5)
    assert pair.to_server() == [
        StreamOpened(1, headers, False),
        DataReceived(1, b"abc", 14, False),
        DataReceived(1, b"", 0, True),
    ]


def test_a_call_that_the_client_has_reset_gets_no_trailers():
    pair = ConnectionPair()
    pair.client.reset_stream(pair.call())
    assert pair.to_server() == [StreamReset(1)]
    pair.server.finish(1, DONE)
    assert pair.server.data_to_send() == b""


def test_frames_arriving_after_a_call_has_finished_are_discarded():
    pair = ConnectionPair()
    pair.server.finish(pair.call(), KEY_NOT_PROVIDED)
    pair.client.send_data(1, b"late")
    pair.client.send_headers(1, [("last", "words")], end_stream=True)
    pair.client.reset_stream(1)
    assert pair.to_server() == []
    assert pair.call() == 3


def test_data_after_the_end_of_a_request_ends_only_that_call():
    pair = ConnectionPair()
    pair.client.end_stream(pair.call())
    pair.to_server()
    assert list(pair.server.receive(frame(frames.DATA, 0, 1, b"x"))) == [StreamReset(1)]
    assert [event.error_code for event in pair.to_client()] == [frames.STREAM_CLOSED]


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (frame(frames.DATA, 0, 1, bytes(frames.MAX_PAYLOAD)) * 4, frames.FLOW_CONTROL_ERROR),
        (frame(frames.WINDOW_UPDATE, 0, 1, b"\x7f\xff\xff\xff"), frames.FLOW_CONTROL_ERROR),
        (frame(frames.WINDOW_UPDATE, 0, 1, bytes(4)), frames.PROTOCOL_ERROR),
    ],
    ids=["exceeded", "overflowed", "not grown"],
)
def test_an_error_in_the_window_of_a_stream_ends_only_that_call(data, code):
    pair = ConnectionPair()
    pair.call()
    assert list(pair.server.receive(data))[-1] == StreamReset(1)
    assert [event.error_code for event in pair.to_client()] == [code]
    assert pair.call() == 3


def test_calls_that_are_not_being_read_leave_the_window_of_the_connection_open():
    pair = ConnectionPair()
    for _ in range(CONNECTION_WINDOW // 64_000 + 1):
        stream_id = pair.call()
        for _ in range(4):
            pair.client.send_data(stream_id, bytes(16_000))
        pair.to_server()
        pair.to_client()
    assert pair.upload(pair.call(), 1 << 20) == 1 << 20


def setting(name, value):
    return frame(frames.SETTINGS, 0, 0, frames.SETTING.pack(name, value))


def headers_on_stream_3(block, flags=frames.END_HEADERS):
    return frame(frames.HEADERS, flags, 3, block)


VIOLATIONS = {
    frames.PROTOCOL_ERROR: [
        frame(frames.DATA, 0, 0),
        frame(frames.DATA, 0, 3),
        frame(frames.DATA, frames.PADDED, 1, b"\5abc"),
        frame(frames.DATA, frames.PADDED, 1),
        frame(frames.HEADERS, frames.END_HEADERS, 2, BLOCK),
        frame(frames.HEADERS, frames.END_HEADERS, 1, BLOCK),
        frame(frames.CONTINUATION, frames.END_HEADERS, 1),
        headers_on_stream_3(BLOCK, flags=0) + frame(frames.PING, 0, 0, bytes(8)),
        frame(frames.PUSH_PROMISE, 0, 1, bytes(4)),
        frame(frames.RST_STREAM, 0, 3, bytes(4)),
        frame(frames.PING, 0, 1, bytes(8)),
        frame(frames.WINDOW_UPDATE, 0, 0, bytes(4)),
        setting(frames.ENABLE_PUSH, 2),
        setting(frames.MAX_FRAME_SIZE, 100),
    ],
    frames.FRAME_SIZE_ERROR: [
        frame(frames.DATA, 0, 1, bytes(frames.MAX_PAYLOAD + 1))[:9],
        frame(frames.PING, 0, 0, bytes(7)),
        frame(frames.SETTINGS, 0, 0, bytes(5)),
    ],
    frames.FLOW_CONTROL_ERROR: [
        frame(frames.WINDOW_UPDATE, 0, 0, b"\x7f\xff\xff\xff"),
        setting(frames.INITIAL_WINDOW_SIZE, 1 << 31),
    ],
    frames.COMPRESSION_ERROR: [
        headers_on_stream_3(block)
        for block in (b"\x80", b"\xfe", b"\0\5a", b"\xff" * 9, b"\x3f\xff\x7f", b"\1\x81\xff")
    ],
    frames.ENHANCE_YOUR_CALM: [
        headers_on_stream_3(b"\1\x7f\xff\xff\xff\x7f", flags=0)  # the start of a very long value
        + frame(frames.CONTINUATION, 0, 3, bytes(16_000)) * (MAX_BLOCK_SIZE // 16_000),
    ],
}


@pytest.mark.parametrize(
    ("code", "number"),
    [(code, number) for code, inputs in VIOLATIONS.items() for number in range(len(inputs))],
)
def test_a_violation_gets_the_error_code_of_the_standard(code, number):
    pair = ConnectionPair()
    pair.call()
    with pytest.raises(ProtocolError) as raised:
        list(pair.server.receive(VIOLATIONS[code][number]))
    assert raised.value.code == code


@pytest.mark.parametrize(
    "start", [b"GET / HTTP/1.1\r\n", frames.PREFACE + headers_on_stream_3(BLOCK)]
)
def test_a_connection_must_begin_with_the_preface_and_settings(start):
    with pytest.raises(ProtocolError):
        list(Http2().receive(start))


def test_corrupt_bytes_cause_nothing_but_a_protocol_error():
    client, rng, rejected = H2Connection(), Random(0), 0
    client.initiate_connection()
    for stream_id in (1, 3):
        client.send_headers(stream_id, REQUEST.items(), priority_weight=1)
        client.send_data(stream_id, b"abc", pad_length=1)
        client.increment_flow_control_window(1, stream_id)
        client.ping(bytes(8))
    client.reset_stream(1)
    valid = client.data_to_send()
    for _ in range(3000):
        data = bytearray(valid)
        for offset in rng.sample(range(len(frames.PREFACE), len(data)), 2):
            data[offset] = rng.choice((rng.randrange(10), rng.randrange(256)))
        rejected += 1
        with suppress(ProtocolError):
            list(Http2().receive(bytes(data)))
            rejected -= 1
    assert 0 < rejected < 3000


@pytest.mark.parametrize("kinds", [2, 20, 500])
def test_headers_are_decoded_while_the_table_changes(kinds):
    rng, encoder, decoder = Random(kinds), Encoder(), HeaderDecoder()
    for _ in range(500):
        if rng.random() < 0.02:
            encoder.header_table_size = rng.choice((0, 100, 4096))
        names = rng.sample([":path", "te", "token", "grpc-timeout"], rng.randrange(4))
        headers = {name: "ab" * rng.randrange(kinds) for name in names}
        pairs = [rng.choice((pair, NeverIndexedHeaderTuple(*pair))) for pair in headers.items()]
        block = encoder.encode(pairs, huffman=rng.random() < 0.5)
        assert decode(decoder, block, rng.choice((1, 2, 7, 1 << 14))) == (headers, False)


def decode(decoder, block, piece_size=frames.MAX_PAYLOAD):
    for offset in range(0, len(block), piece_size):
        decoder.feed(block[offset : offset + piece_size])
    return decoder.finish()


def test_the_table_stays_correct_when_oversized_headers_are_dropped():
    encoder, decoder = Encoder(), HeaderDecoder()
    before, after = {"a": "1"}, {"b": "2"}
    block = encoder.encode(before | {"large": "x" * 2 * MAX_HEADERS_SIZE} | after, huffman=False)
    assert decode(decoder, block) == (before | after, True)
    assert decode(decoder, encoder.encode(after | before)) == (before | after, False)
    assert decode(decoder, b"\x82" * 30_000) == ({":method": "GET"}, True)


@pytest.mark.parametrize("length", [0, 126, 127, 128, 254, 255, 256, 16_510, 16_511, 20_000])
def test_a_header_of_any_length_is_encoded(length):
    assert Decoder().decode(encode_headers((("a", "b" * length),))) == [("a", "b" * length)]
