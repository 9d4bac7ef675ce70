"""Where an answer ends, however it comes."""

from itertools import pairwise

import httptools
import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.net.response_reader import ResponseReader

HEAD = b"HTTP/1.1 200 OK\r\nX-Etcd-Index:  7 \r\nEmpty:\r\n"
RESPONSES = [
    (HEAD + b"Content-Length: 5\r\n\r\nvalue", 5, True),
    (HEAD + b"Transfer-Encoding: chunked\r\n\r\n2\r\nva\r\n3\r\nlue\r\n0\r\n\r\n", None, True),
    (HEAD + b"Connection: close\r\ncontent-length: 5\r\n\r\nvalue", 5, False),
]


@given(st.sampled_from(RESPONSES), st.lists(st.integers(1, 150)))
def test_parsing_is_independent_of_chunk_boundaries(response, cuts):
    data, length, keeps_alive = response
    reader = ResponseReader("GET")
    offsets = sorted({0, len(data), *(cut for cut in cuts if cut < len(data))})
    body = b""
    for begin, end in pairwise(offsets):
        assert not reader.is_complete
        reader.feed(data[begin:end])
        body += reader.take_body()
    assert reader.is_complete
    assert (reader.status, body, reader.length) == (200, b"value", length)
    assert reader.headers[:2] == (("x-etcd-index", "7"), ("empty", ""))
    assert reader.keeps_alive is keeps_alive


def test_head_response_ends_after_its_headers():
    reader = ResponseReader("HEAD")
    reader.feed(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n")
    assert (reader.is_complete, reader.length, reader.take_body()) == (True, 5, b"")


@pytest.mark.parametrize(
    ("framing", "is_complete"),
    [(b"", True), (b"Content-Length: 9\r\n", False), (b"Transfer-Encoding: chunked\r\n", False)],
)
def test_response_without_a_length_ends_with_its_connection(framing, is_complete):
    """RFC 9112 §6.3."""
    reader = ResponseReader("GET")
    reader.feed(HEAD + framing + b"\r\n" + (b"5\r\nvalue" if b"chunked" in framing else b"value"))
    assert not reader.is_complete
    assert reader.end() is is_complete
    assert reader.take_body() == b"value"
    assert not (is_complete and reader.keeps_alive)


def test_non_response_input_raises_a_parser_error():
    with pytest.raises(httptools.HttpParserError):
        ResponseReader("GET").feed(b"GET / HTTP/1.1\r\n\r\n")
