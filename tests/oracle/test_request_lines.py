"""The etcdctl lines that the HTTP pane shows send the same bytes when a shell runs them."""

import os
import subprocess

import pytest

from learnetcd.core.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.v3.request_lines import etcdctl_of
from tests.processes import OURS, Process

WORDS = [
    b"a\0\xba",
    b"\xff",
    b'say "hi"',
    b"a\\n",
    b"two\nlines",
    b"-x",
    b"%s'",
    "é\u2028".encode(),
]


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    server = Process(OURS, tmp_path_factory.mktemp("lines") / "data").wait_until_ready()
    yield server.url
    server.end()


def output_of(message, url):
    line = etcdctl_of(message, url, "--command-timeout=60s")
    return subprocess.check_output(line.encode(), shell=True, env={"PATH": os.environ["PATH"]})


@pytest.mark.parametrize("word", WORDS)
def test_a_transaction_writes_and_compares_any_bytes(url, word):
    put = RequestOp(request_put=PutRequest(word, word))
    assert output_of(TxnRequest(success=(put,)), url) == b"SUCCESS\n\nOK\n"
    same = Compare(target=CompareTarget.VALUE, key=word, value=word)
    get = RequestOp(request_range=RangeRequest(word))
    assert output_of(TxnRequest((same,), (get,)), url) == b"SUCCESS\n\n%b\n%b\n" % (word, word)


@pytest.mark.parametrize("word", WORDS[2:])
def test_a_put_writes_any_text(url, word):
    assert output_of(PutRequest(word, word + b"2"), url) == b"OK\n"
    assert output_of(RangeRequest(word), url) == b"%b\n%b2\n" % (word, word)


@pytest.mark.parametrize("word", [b"a\0", b"\xff"])
def test_there_is_no_line_for_an_argument_that_is_not_text(word):
    assert etcdctl_of(PutRequest(b"k", word), "http://127.0.0.1:2379") == ""
    assert etcdctl_of(RangeRequest(word), "http://127.0.0.1:2379") == ""
