"""Generated input for TLS, HTTP/2 and protobuf: no crash, no hang, and no internal error.

Each example is built from its seed, which a failure reports. `test_bad_input.py` covers HTTP/1.1.
"""

import socket
import ssl
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from random import Random

import pytest
from hpack import Decoder, Encoder

from learnetcd.etcd.api_v3 import http2_frames as frames
from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.api_v3.header_blocks import encode_headers
from learnetcd.etcd.api_v3.http2_frames import frame
from learnetcd.etcd.api_v3.services import GATEWAY, METHODS, Method
from learnetcd.etcd.server.secure.certificates import server_flags
from learnetcd.etcd.wire import varint
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from tests.etcd.server.canary import EXAMPLES, canary_server, exchange, must_survive, send_and_read
from tests.etcd.server.v3.test_unusual_requests import random_message
from tests.support.certificates import client_context, pki
from tests.support.processes import Process, free_ports
from tests.support.waiting import TIMEOUT_S

VERSION = b"GET /version HTTP/1.1\r\nHost: a\r\n\r\n"
START = frames.PREFACE + frame(frames.SETTINGS, 0, 0)


@pytest.fixture(scope="module")
def tls_ports() -> dict[str, int]:
    return dict(zip(("client", "peer"), free_ports(2), strict=True))


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory, tls_ports) -> Iterator[Process]:
    client, peer = free_ports(2)
    flags = [
        f"--listen-{kind}-urls=http://127.0.0.1:{port},https://127.0.0.1:{tls_ports[kind]}"
        for kind, port in (("client", client), ("peer", peer))
    ]
    data = tmp_path_factory.mktemp("bad_input") / "data"
    with canary_server(data, *flags, *server_flags(pki()), ports=(client, peer)) as started:
        yield started


@contextmanager
def seeded(seed: int) -> Iterator[Random]:
    try:
        yield Random(seed)
    except Exception as error:
        error.add_note(f"The seed was {seed}.")
        raise


def corrupt(data: bytes, random: Random) -> bytes:
    """Change, insert, repeat or remove a few bytes."""
    result = bytearray(data)
    for _ in range(random.randint(1, 3)):
        start = random.randint(0, len(result))
        end = start + random.choice((0, 1, 1, 2, 8, len(result)))
        result[start:end] = random.choice(
            [
                b"",
                random.randbytes(1),
                random.randbytes(1),
                b"\xff" * random.randint(1, 11),
                varint.write(random.getrandbits(random.randint(1, 64))),
                bytes(result[start:end]) * 2,
            ]
        )
    return bytes(result)


# --- TLS ----------------------------------------------------------------------------------------

TLS_VERSIONS = [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3]


class TlsClient:
    """A client whose encrypted bytes the test can change before they are sent."""

    def __init__(self, connected: socket.socket, version: ssl.TLSVersion) -> None:
        self.socket = connected
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        options = client_context("peer")
        options.maximum_version = version
        self.tls = options.wrap_bio(self.incoming, self.outgoing, server_hostname="127.0.0.1")

    def handshake(self, flights: int = 3) -> None:
        """Send at most this many flights of the handshake. The next one stays in `outgoing`."""
        while True:
            with suppress(ssl.SSLWantReadError):
                self.tls.do_handshake()
                return
            if self.outgoing.pending:
                if flights == 0:
                    return
                flights -= 1
                self.socket.sendall(self.outgoing.read())
            data = self.socket.recv(1 << 16)
            assert data, "the server rejected a valid handshake"
            self.incoming.write(data)

    def close_notify(self) -> None:
        with suppress(ssl.SSLWantReadError):
            self.tls.unwrap()

    def decrypt(self, data: bytes) -> bytes:
        self.incoming.write(data)
        plain = b""
        with suppress(ssl.SSLError):
            while record := self.tls.read():
                plain += record
        return plain


def connect(port: int) -> socket.socket:
    return socket.create_connection(("127.0.0.1", port), timeout=TIMEOUT_S)


@pytest.mark.parametrize("port", ["client", "peer"])
@pytest.mark.parametrize("version", TLS_VERSIONS, ids=lambda version: version.name)
@pytest.mark.parametrize("before", [b"", VERSION], ids=["alone", "after a request"])
def test_data_after_close_notify_is_ignored(server, tls_ports, port, version, before):
    """RFC 8446 §6.1."""
    with must_survive(server), connect(tls_ports[port]) as connected:
        client = TlsClient(connected, version)
        client.handshake()
        client.tls.write(before)
        client.close_notify()
        response = client.decrypt(send_and_read(connected, client.outgoing.read() + b"x"))
        assert response.startswith(b"HTTP/1.1 200 OK") == bool(before)


def test_any_tls_records_do_no_harm(server, tls_ports):
    outcomes = Counter[bool]()
    for seed in range(EXAMPLES // 2):
        with (
            seeded(seed) as random,
            must_survive(server),
            connect(tls_ports[random.choice(("client", "peer"))]) as connected,
        ):
            client = TlsClient(connected, random.choice(TLS_VERSIONS))
            flights = random.choice((0, 1, 3, 3, 3))
            client.handshake(flights)
            chunks = [client.outgoing.read()]
            if flights == 3:
                for _ in range(random.randrange(4)):
                    client.tls.write(random.choice((VERSION, VERSION[:9], START, bytes(20_000))))
                    chunks.append(client.outgoing.read())
                if random.random() < 0.5:
                    client.close_notify()
                    chunks.append(client.outgoing.read())
            index = random.randint(0, len(chunks))
            record = bytes((random.randint(20, 24), 3, 3, 0, size := random.choice((0, 1, 2, 30))))
            chunks[index : index + random.randrange(2)] = [
                random.choice(
                    [
                        corrupt(b"".join(chunks[index : index + 1]), random),
                        (record + random.randbytes(size)) * random.choice((1, 100)),
                        random.choice(chunks),
                    ]
                )
            ]
            chunks = random.choice((chunks, [b"".join(chunks)]))
            outcomes[bool(client.decrypt(send_and_read(connected, *chunks)))] += 1
    assert outcomes[True] > 0, "no example reached HTTP"
    assert outcomes[False] > 0


# --- protobuf -----------------------------------------------------------------------------------


def any_message(method: Method, random: Random) -> bytes:
    """A valid request, a corrupt one, or one with fields of any number and wire type."""
    data = random_message(method.request, random).encode()
    match random.randrange(4):
        case 0:
            return corrupt(data, random)
        case 1:
            key = varint.write(random.randrange(20) << 3 | random.randrange(8))
            return data + (key + random.randbytes(random.randrange(3))) * random.choice((1, 500))
        case 2:
            key = varint.write(random.randint(1, 4) << 3 | 2)
            for _ in range(random.choice((1, 2, 400))):
                data = key + varint.write(len(data)) + data
    return data


def test_any_message_is_rejected_or_survives_a_round_trip():
    rejected, count = 0, 10 * EXAMPLES
    for seed in range(count):
        with seeded(seed) as random:
            method = random.choice(list(METHODS.values()))
            try:
                message = method.request.decode(any_message(method, random))
            except MalformedMessageError:
                rejected += 1
            else:
                assert method.request.decode(message.encode()) == message
    assert count / 10 < rejected < count / 2


# --- HTTP/2 -------------------------------------------------------------------------------------

CALLS = [
    method for path, method in GATEWAY.items() if not path.startswith(("auth/", "cluster/member/"))
]
"""A change of members or accounts would give all later calls the same response."""
TARGETS = [
    *("/version", "/health", "/v2/keys/fuzz?value=1", "/v2/keys/fuzz?wait=true&stream=true"),
    *("/v2/keys/fuzz", "/v3/kv/range", "/v3/watch", "//v2/../x", "*", "", "/\xff%"),
]
HEADERS = [
    *(("content-length", "3"), ("content-length", "-1"), ("expect", "100-continue")),
    *(("grpc-timeout", "1n"), ("grpc-timeout", "soon"), ("grpc-encoding", "gzip"), ("", "")),
    *(("origin", "a\r\nb"), ("authorization", "Basic \xff"), ("token", "x" * 5000), (":x", "y")),
    *(("x-learnetcd-explain", "1"), ("content-type", "application/x-www-form-urlencoded")),
]
NUMBERS = [0, 1, 2, 100, 1 << 14, 1 << 20, (1 << 31) - 1, (1 << 32) - 1]
LAST_STREAM = 1001


def request_headers(method: str, path: str) -> list[tuple[str, str]]:
    return [(":method", method), (":scheme", "http"), (":authority", "a"), (":path", path)]


def any_request(stream_id: int, encoder: Encoder, random: Random) -> list[bytes]:
    """The frames of a gRPC call or of a plain request, which may be left open."""
    if random.random() < 0.5:
        method = random.choice(CALLS)
        headers = [*request_headers("POST", method.path), ("content-type", "application/grpc")]
        body = b"".join(
            frame_message(any_message(method, random)) for _ in range(random.randint(1, 2))
        )
    else:
        verb = random.choice(("GET", "GET", "PUT", "POST", "POST", "HEAD", "CONNECT", "OPTIONS"))
        headers = request_headers(verb, random.choice(TARGETS))
        body = random.choice((b"", b"a=1", b'{"key":"YQ=="}', b'{"create_request":{"key":"YQ=="}}'))
    headers += random.sample(HEADERS, random.choice((0, 0, 1, 2)))
    block = encoder.encode(headers, huffman=random.random() < 0.5)
    body = corrupt(body, random) if random.random() < 0.1 else body
    block_cut, body_cut = random.randint(0, len(block)), random.randint(0, len(body))
    return [
        frame(frames.HEADERS, 0, stream_id, block[:block_cut])
        + frame(frames.CONTINUATION, frames.END_HEADERS, stream_id, block[block_cut:]),
        frame(frames.DATA, 0, stream_id, body[:body_cut]),
        frame(frames.DATA, frames.END_STREAM * (random.random() < 0.8), stream_id, body[body_cut:]),
    ]


def any_frame(stream_id: int, random: Random) -> bytes:
    number = random.choice(NUMBERS)
    noise = random.randbytes(random.choice((0, 1, 4, 5, 8)))
    return random.choice(
        [
            frame(frames.RST_STREAM, 0, stream_id, number.to_bytes(4)),
            frame(frames.WINDOW_UPDATE, 0, random.choice((0, stream_id)), number.to_bytes(4)),
            frame(frames.SETTINGS, 0, 0, frames.SETTING.pack(random.choice((1, 4, 4, 6)), number)),
            frame(frames.DATA, random.choice((0, 1, 8)), stream_id, noise),
            frame(frames.HEADERS, frames.END_HEADERS | frames.END_STREAM, stream_id),
            frame(frames.PING, random.randrange(2), 0, bytes(8)),
            frame(random.randrange(11), random.randrange(64), random.choice((0, stream_id)), noise),
        ]
    )


def any_frames(random: Random) -> list[bytes]:
    """Several requests, interleaved with each other and with frames that may be invalid."""
    encoder, result, unfinished = Encoder(), [], []
    for stream_id in range(1, 2 * random.randint(1, 5), 2):
        first, *rest = any_request(stream_id, encoder, random)
        result += [first, *unfinished]
        cut = random.randint(0, len(rest))
        result, unfinished = result + rest[:cut], rest[cut:]
        if random.random() < 0.4:
            result.append(any_frame(random.randrange(1, stream_id + 1, 2), random))
    return result + unfinished


def read_frames(connected: socket.socket) -> Iterator[tuple[int, int, bytes]]:
    """Yield the type, stream ID and payload of each frame, until the connection ends."""
    with connected.makefile("rb") as reader, suppress(ConnectionResetError):
        while header := reader.read(frames.FRAME_HEADER_SIZE):
            length_and_kind, _, stream_id = frames.FRAME_HEADER.unpack(header)
            yield length_and_kind & 0xFF, stream_id, reader.read(length_and_kind >> 8)


def test_connection_works_or_sends_goaway_after_arbitrary_frames(server):
    outcomes = Counter[str]()
    for seed in range(EXAMPLES):
        with seeded(seed) as random, must_survive(server), server.connect() as connected:
            chunks, decoder = [START, *any_frames(random)], Decoder()
            # The last frames arrive once the handlers of the earlier ones are running.
            cut = random.randint(1, len(chunks))
            received = read_frames(connected)
            chunks.append(last_request("/version"))
            with suppress(ConnectionError):
                connected.sendall(b"".join(chunks[:cut]))
                server.get("/")
                connected.sendall(b"".join(chunks[cut:]))
            for kind, stream_id, payload in received:
                if kind == frames.GOAWAY:
                    outcomes["connection error"] += 1
                    break
                if kind == frames.HEADERS and len(payload) < frames.MAX_PAYLOAD:  # a whole block
                    headers = dict(decoder.decode(payload))
                    outcomes[f"gRPC {headers.get('grpc-status')}"] += 1
                    if stream_id == LAST_STREAM:
                        assert headers[":status"] == "200"
                        outcomes["works"] += 1
                        break
            else:
                pytest.fail(f"With seed {seed}, the connection ended without a GOAWAY frame.")
            received.close()
    assert server.error_lines() == []
    assert outcomes["works"] > EXAMPLES / 3
    assert min(outcomes["connection error"], outcomes["gRPC 0"], outcomes["gRPC 13"]) > 0


def last_request(path: str) -> bytes:
    block = encode_headers(tuple(request_headers("GET", path)))
    return frame(frames.HEADERS, frames.END_HEADERS | frames.END_STREAM, LAST_STREAM, block)


def test_corrupt_http_2_does_no_harm(server):
    for seed in range(EXAMPLES):
        with seeded(seed) as random:
            exchange(server, START + corrupt(b"".join(any_frames(random)), random))
    assert server.error_lines() == []
