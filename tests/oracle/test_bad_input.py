"""Bytes that are no good HTTP: does the real etcd say the same to them as we do?"""

import re
import select
import signal
from collections.abc import Iterator
from typing import NamedTuple

import pytest

from tests.support.processes import OURS, REAL, Process

HEAD = b"\r\nHost: a\r\n\r\n"
GOOD = b"GET /v2/keys/x HTTP/1.1" + HEAD


class Servers(NamedTuple):
    """The two servers."""

    etcd: Process
    ours: Process


class RawResult(NamedTuple):
    """The response to some bytes."""

    statuses: list[bytes]
    versions: set[bytes]
    last_body: bytes
    is_closed: bool  # the server has hung up


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Servers]:
    folder = tmp_path_factory.mktemp("both")
    etcd = Process(REAL, folder / "etcd")
    ours = Process(OURS, folder / "ours").wait_until_ready()
    etcd.wait_until_serving()
    etcd.put("/x", "1")
    ours.put("/x", "1")
    yield Servers(etcd, ours)
    etcd.kill()
    ours.stop(signal.SIGKILL)


def send_raw(server: Process, data: bytes) -> RawResult:
    received, is_closed = b"", False
    with server.connect() as client:
        client.sendall(data)
        while not is_closed:
            server.request("GET", "/x?quorum=true")  # waits for an earlier write
            server.wait_until_idle()
            if not select.select([client], [], [], 0)[0]:
                break
            try:
                chunk = client.recv(1 << 16)
            except ConnectionResetError:
                chunk = b""
            received, is_closed = received + chunk, not chunk
    statuses = re.findall(rb"(HTTP/1\.\d) (\d{3}) ", received)
    body = received.rpartition(b"\r\n\r\n")[2]
    # What is stored has its own index on each side.
    body = re.sub(rb'Index":\d+', b'Index":N', body)
    return RawResult(
        [status for _, status in statuses], {first for first, _ in statuses}, body, is_closed
    )


FIRST_LINES = [
    b"GARBAGE",
    b"GARB AGE",
    b"GARB AGE HTTP/1.1",
    b"GET /v2/keys/x",
    b"GET  /v2/keys/x HTTP/1.1",
    b"GET /v2/keys/x HTTP/1.1 ",
    b"GET /v2/keys/a b HTTP/1.1",
    b"GET /v2/keys/x HTTP/1.10",
    b"GET /v2/keys/x http/1.1",
    b"GET /v2/keys/\x00 HTTP/1.1",
    b"GET /v2/keys/x?\x00 HTTP/1.1",
    b"GET /v2/keys/\x7f HTTP/1.1",
    b"GET /v2/keys/\xff HTTP/1.1",
    b"GET /v2/keys/x%zz HTTP/1.1",
    b"GET v2/keys/x HTTP/1.1",
    b"G@T /v2/keys/x HTTP/1.1",
    b"get /v2/keys/x HTTP/1.1",
    b" GET /v2/keys/x HTTP/1.1",
    b"GET\t/v2/keys/x HTTP/1.1",
    b"GET /v2/keys/x HTTP/1.0",
    b"OPTIONS * HTTP/1.1",
    b"GET * HTTP/1.1",
    b"CONNECT /v2/keys/x HTTP/1.1",
    b"GET http://a/v2/keys/x HTTP/1.1",
    b"GET /v2/keys/../keys/x HTTP/1.1",
    b"GET /v2/keys/x?a;b HTTP/1.1",
]
HEADERS = [
    b"X",
    b"X: \xff",
    b"Host: b",
    b"Content-Length: -1",
    b"Content-Length: +1",
    b"Content-Length: 0x0",
    b"Content-Length: 0, 0",
    b"Content-Length: 0\r\nContent-Length: 1",
    b"Content-Length: 99999999999999999999999",
    b"Transfer-Encoding: gzip",
    b"Transfer-Encoding: chunked, identity",
    b"Transfer-Encoding: xchunked",
    b"Expect: tea",
    b"Connection: close",
]


@pytest.mark.parametrize("before", [b"", GOOD], ids=["first", "second"])
@pytest.mark.parametrize("line", FIRST_LINES, ids=repr)
def test_request_line_gets_the_same_response_as_from_etcd(
    servers: Servers, line: bytes, before: bytes
):
    theirs, ours = (send_raw(server, before + line + HEAD) for server in servers)
    assert ours[:3] == theirs[:3]


@pytest.mark.parametrize("before", [b"", GOOD], ids=["first", "second"])
@pytest.mark.parametrize("header", HEADERS, ids=repr)
def test_header_gets_the_same_response_as_from_etcd(servers: Servers, header: bytes, before: bytes):
    data = before + b"GET /v2/keys/x HTTP/1.1\r\nHost: a\r\n" + header + b"\r\n\r\n"
    theirs, ours = (send_raw(server, data) for server in servers)
    assert ours == theirs


@pytest.mark.parametrize(
    ("data", "theirs", "ours"),
    [
        (b"\r\n" + GOOD, [], [b"200"]),
        (GOOD + b"\r\n" + GOOD, [b"200", b"400"], [b"200", b"200"]),
        (b"GET /v2/keys/" + b"x" * 5000 + b" HTTP/1.1" + HEAD, [], [b"404"]),
        (b"GET /v2/keys/x HTTP/1.1\r\nHost: a\r\nX:\r\n y\r\n\r\n", [b"200"], [b"400"]),
        (b"GET /v2/keys/x HTTP/1.1\r\nHost: a\r\n: y\r\n\r\n", [b"200"], [b"400"]),
        (
            b"GET /v2/keys/x HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n",
            [b"200"],
            [b"400"],
        ),
        (
            b"PUT /v2/keys/y HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n"
            b"Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
            [b"201"],
            [b"400"],
        ),
    ],
    ids=["empty line", "empty line between", "long line", "folded", "no name", "twice", "both"],
)
def test_responses_differ_only_where_http_allows_a_choice(
    servers: Servers, data: bytes, theirs: list[bytes], ours: list[bytes]
):
    """RFC 9112 §2.2, §3, §5.2, §6.3: the server may choose."""
    assert send_raw(servers.etcd, data).statuses == theirs
    assert send_raw(servers.ours, data).statuses == ours
