"""The etcdctl lines that the HTTP pane shows send the same bytes when a shell runs them."""

import os
import subprocess

import pytest

from learnetcd.etcd.api_v3.request_lines import etcdctl_command
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from tests.support.processes import OURS, Process

VALUES = [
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
    server.stop()


def output_of(message, url):
    line = etcdctl_command(message, url, "--command-timeout=60s")
    return subprocess.check_output(line.encode(), shell=True, env={"PATH": os.environ["PATH"]})


@pytest.mark.parametrize("value", VALUES)
def test_a_transaction_writes_and_compares_any_bytes(url, value):
    put = RequestOp(request_put=PutRequest(value, value))
    assert output_of(TxnRequest(success=(put,)), url) == b"SUCCESS\n\nOK\n"
    same = Compare(target=CompareTarget.VALUE, key=value, value=value)
    get = RequestOp(request_range=RangeRequest(value))
    assert output_of(TxnRequest((same,), (get,)), url) == b"SUCCESS\n\n%b\n%b\n" % (value, value)


@pytest.mark.parametrize("value", VALUES[2:])
def test_a_put_writes_any_text(url, value):
    assert output_of(PutRequest(value, value + b"2"), url) == b"OK\n"
    assert output_of(RangeRequest(value), url) == b"%b\n%b2\n" % (value, value)


@pytest.mark.parametrize("value", [b"a\0", b"\xff"])
def test_no_command_is_generated_for_a_binary_argument(value):
    assert etcdctl_command(PutRequest(b"k", value), "http://127.0.0.1:2379") == ""
    assert etcdctl_command(RangeRequest(value), "http://127.0.0.1:2379") == ""
