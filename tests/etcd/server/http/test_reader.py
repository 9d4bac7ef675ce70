"""What the reader makes of a client's bytes, and what it refuses to make anything of."""

import ssl
from contextlib import suppress
from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.api_v2.http import MAX_FORM_BYTES
from learnetcd.etcd.server.http.reader import (
    MAX_HEAD_BYTES,
    HttpReader,
    InvalidHttpError,
    ReceivedRequest,
)

PUT = (
    b"PUT /v2/keys/x?ttl=5 HTTP/1.1\r\nHost: h\r\nContent-Length: 7\r\n\r\nvalue=1"
    b"GET /v2/keys/%41?wait=true HTTP/1.1\r\nHost: h\r\n\r\n"
    b"PUT /y HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n"
    b"5\r\nvalue\r\n2;note=1\r\n=1\r\n0\r\nTrailer: x\r\n\r\n"
    b"DELETE /z HTTP/1.0\n\n"
)


def read(*chunks: bytes) -> list[ReceivedRequest]:
    reader, found = HttpReader(), []
    for chunk in chunks:
        reader.feed(chunk)
        while (received := reader.next()) is not None:
            found.append(received)
    return found


def read_one(data: bytes) -> ReceivedRequest:
    (received,) = read(data)
    return received


def test_a_body_without_a_limit_may_have_any_size():
    head = b"POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n"
    reader = HttpReader(None)
    reader.feed(head + b"%x\r\nthe first of many" % (5 << 30))
    assert reader.next() is None


def rejection_body(data: bytes) -> str:
    with pytest.raises(InvalidHttpError) as caught:
        read(data)
    response = caught.value.response
    return "" if response is None else response.body.decode()


def with_header(*lines: str, version: str = "1.1", rest: str = "") -> bytes:
    head = "\r\n".join([f"PUT /x HTTP/{version}", "Host: h", *lines])
    return f"{head}\r\n\r\n{rest}".encode("latin-1")


def test_pipelined_requests_are_parsed_separately():
    requests = [received.request for received in read(PUT)]
    assert [
        (request.method, request.path, request.query, request.body) for request in requests
    ] == [
        ("PUT", "/v2/keys/x", "ttl=5", b"value=1"),
        ("GET", "/v2/keys/%41", "wait=true", b""),
        ("PUT", "/y", "", b"value=1"),
        ("DELETE", "/z", "", b""),
    ]


@given(st.lists(st.integers(1, len(PUT) - 1), max_size=20))
def test_parsing_is_independent_of_chunk_boundaries(cuts):
    offsets = [0, *sorted(cuts), len(PUT)]
    chunks = [PUT[a:b] for a, b in pairwise(offsets)]
    assert read(*chunks) == read(PUT)


def test_byte_by_byte_input_parses_identically():
    assert read(*(PUT[i : i + 1] for i in range(len(PUT)))) == read(PUT)


@given(st.binary(max_size=200))
def test_arbitrary_bytes_are_parsed_or_rejected(noise):
    for before in (b"", b"GET / HTTP/1.1\r\n", with_header("Transfer-Encoding: chunked")):
        with suppress(InvalidHttpError):
            read(before + noise)


def test_repeated_header_is_joined_into_one_list():
    """RFC 9110 §5.3."""
    assert read_one(with_header("Accept: a", "ACCEPT: b")).request.headers["accept"] == "a, b"


def test_first_value_of_a_repeated_singleton_header_wins():
    received = read_one(with_header("Content-Type: a/b", "Content-Type: c/d"))
    assert received.request.headers["content-type"] == "a/b"


def test_whitespace_around_a_header_value_is_stripped():
    assert read_one(with_header("Accept: \t a b \t")).request.headers["accept"] == "a b"


def test_reader_accepts_unknown_methods_and_non_ascii_paths():
    request = read_one(b"BREW /\xc3\xa4 HTTP/1.1\r\nHost: h\r\n\r\n").request
    assert (request.method, request.path) == ("BREW", "/\xc3\xa4")


@pytest.mark.parametrize(
    ("version", "connection_header", "keep_alive"),
    [
        ("1.1", "", True),
        ("1.1", "close", False),
        ("1.1", "Close, x", False),
        ("1.0", "", False),
        ("1.0", "Keep-Alive", True),
        ("1.1", "keep-alive\r\nConnection: close", False),
        ("1.0", "x\r\nConnection: keep-alive", True),
        ("1.0", "keep-alive, close", False),
        ("1.1", "x-close", True),
    ],
)
def test_keep_alive_follows_the_version_and_connection_header(
    version, connection_header, keep_alive
):
    received = read_one(with_header(f"Connection: {connection_header}", version=version))
    assert received.keep_alive is keep_alive


@pytest.mark.parametrize(
    "line",
    [
        "GARBAGE",
        "GET /a b HTTP/1.1",
        "GET /a HTTP/9.9",
        "GET /a",
        " GET / HTTP/1.1",
        "\x00",
        "PRI * HTTP/2.0",
    ],
)
def test_bad_request_line_gets_400_only_after_a_valid_request(line):
    head = f"{line}\r\nHost: h\r\n\r\n".encode()
    assert rejection_body(head) == ""
    assert rejection_body(PUT + head) == "400 Bad Request"


def test_non_http_input_is_rejected_at_its_first_line():
    """A client that speaks TLS to a plain port says hello, and waits."""
    hello = ssl.MemoryBIO()
    client = ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), hello, server_hostname="h")
    with pytest.raises(ssl.SSLWantReadError):
        client.do_handshake()
    assert rejection_body(hello.read()) == ""
    assert rejection_body(PUT + b"GARBAGE\r\n") == "400 Bad Request"
    assert read(b"GET / HTTP/1.1\r\nHost: h\r\n") == []


@pytest.mark.parametrize(
    ("start", "expected"),
    [
        (b"\x16\x03\x01", ""),
        (PUT + b"\x16\x03\x01", "400 Bad Request"),
        (b"GET / HTTP/1.1\r\nno colon here\r\n", "400 Bad Request"),
        (b"GET / HTTP/1.1\r\nHost: h\r\nN\x00me: x\r\n", "400 Bad Request: invalid header name"),
    ],
)
def test_bad_line_is_rejected_before_the_headers_end(start: bytes, expected: str):
    assert rejection_body(start) == expected
    with pytest.raises(InvalidHttpError):
        read(*(start[i : i + 1] for i in range(len(start))))


@pytest.mark.parametrize(
    "header",
    [
        "no colon here",
        "Name : value",
        ": value",
        "N\x00me: value",
        "Name: val\x00ue",
        "Name: a\r\n folded",
        "Content-Length: abc",
        "Content-Length: -1",
        "Content-Length: +1",
        "Content-Length: 1, 1",
        "Content-Length: ",
        "Content-Length: \u00b2",
        "Content-Length: 99999999999999999999",
    ],
)
def test_an_unreadable_header_is_a_bad_request(header):
    assert rejection_body(with_header(header)).startswith("400 Bad Request")


def test_error_names_the_invalid_part_of_a_header():
    assert rejection_body(with_header("Na me: x")) == "400 Bad Request: invalid header name"
    assert rejection_body(with_header("Name: \x01")) == "400 Bad Request: invalid header value"


@pytest.mark.parametrize("line", ["G(T / HTTP/1.1", "GET /\x01 HTTP/1.1", " / HTTP/1.1"])
def test_plausible_but_invalid_request_line_gets_400(line):
    assert rejection_body(f"{line}\r\nHost: h\r\n\r\n".encode()) == "400 Bad Request"


@pytest.mark.parametrize(
    "headers",
    [
        ("Content-Length: 3", "Transfer-Encoding: chunked"),
        ("Transfer-Encoding: chunked", "Content-Length: 3"),
        ("Content-Length: 3", "Content-Length: 4"),
        ("Content-Length: 3", "Content-Length: 3"),
        ("Transfer-Encoding: chunked", "Transfer-Encoding: chunked"),
    ],
)
def test_request_with_two_length_headers_is_rejected(headers):
    assert rejection_body(with_header(*headers)) == "400 Bad Request"


def test_chunked_encoding_is_rejected_in_http_1_0():
    assert (
        rejection_body(with_header("Transfer-Encoding: chunked", version="1.0"))
        == "400 Bad Request"
    )


@pytest.mark.parametrize("encoding", ["identity", "gzip, chunked", "chunked, identity", "xchunked"])
def test_unknown_transfer_encoding_is_rejected(encoding):
    body = rejection_body(with_header(f"Transfer-Encoding: {encoding}"))
    assert body == "Unsupported transfer encoding"


@pytest.mark.parametrize(
    "rest",
    ["x\r\nabc", "-1\r\n", "1\r\nabc\r\n", "\r\n", "0x1\r\na\r\n", "1 1\r\na\r\n", "1" * 5000],
)
def test_an_unreadable_chunk_is_a_bad_request(rest):
    assert rejection_body(with_header("Transfer-Encoding: chunked", rest=rest)) == "400 Bad Request"


def test_exactly_one_host_header_is_required():
    missing = b"GET / HTTP/1.1\r\n\r\n"
    assert rejection_body(missing) == "400 Bad Request: missing required Host header"
    assert rejection_body(with_header("host: h")) == "400 Bad Request"


def test_expectation_other_than_100_continue_is_rejected():
    with pytest.raises(InvalidHttpError) as caught:
        read(with_header("Expect: tea"))
    assert caught.value.response is not None
    assert caught.value.response.status == 417


def test_oversized_headers_are_rejected():
    flood = b"GET / HTTP/1.1\r\n" + b"Name: value\r\n" * (MAX_HEAD_BYTES // 13)
    assert rejection_body(flood) == "431 Request Header Fields Too Large"


@pytest.mark.parametrize("header", ["Content-Length: 99999999999", "Transfer-Encoding: chunked"])
def test_oversized_body_is_truncated_at_the_limit(header):
    chunk = f"{MAX_FORM_BYTES + 1:x}\r\n".encode() if "chunked" in header else b""
    reader = HttpReader()
    reader.feed(with_header(header) + chunk + bytes(MAX_FORM_BYTES + 1))
    received = reader.next()
    assert received is not None
    assert len(received.request.body) == MAX_FORM_BYTES + 1
    assert not received.keep_alive
