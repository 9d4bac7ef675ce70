"""The database of a running member: freeing its space, and what a restart keeps."""

import shutil

import pytest

from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    CompactionResponse,
    PutRequest,
    PutResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from learnetcd.etcd.wire.rpcpb.maintenance import (
    DefragmentRequest,
    DefragmentResponse,
    StatusRequest,
    StatusResponse,
)
from tests.etcd.server.v3.json_calls import call
from tests.support.processes import OURS, Process
from tests.support.waiting import wait_until

MB = 1_000_000


@pytest.fixture
def start(tmp_path):
    started = []

    def start(*flags):
        started.append(Process(OURS, tmp_path / "data", *flags))
        return started[-1].wait_until_ready()

    yield start
    for server in started:
        server.kill()
    shutil.rmtree(tmp_path)


def status(url):
    return call(url, "maintenance/status", StatusRequest(), StatusResponse)


def fill(url):
    """Write 2 MB of old revisions into the database, and return the newest revision."""
    for value in [b"x" * (MB // 5)] * 10 + [b"small"]:
        put = call(url, "kv/put", PutRequest(b"k", value), PutResponse)
    wait_until(lambda: status(url).dbSizeInUse > 2 * MB, lambda: str(status(url)))
    return put.header.revision


def test_defragmentation_right_after_a_compaction_frees_the_space(start):
    url = start().url
    for _ in range(3):
        call(url, "kv/compaction", CompactionRequest(fill(url)), CompactionResponse)
        call(url, "maintenance/defragment", DefragmentRequest(), DefragmentResponse)
        assert 0 < status(url).dbSizeInUse <= status(url).dbSize < MB / 10


def test_a_physical_compaction_has_freed_its_pages_when_it_returns(start):
    server = start()
    request = CompactionRequest(fill(server.url), physical=True)
    call(server.url, "kv/compaction", request, CompactionResponse)
    after = status(server.url)
    assert 0 < after.dbSizeInUse < MB / 10 < 2 * MB < after.dbSize
    server.stop()
    assert 0 < status(start().url).dbSizeInUse < MB / 10


def test_the_minimum_ttl_follows_the_election_timeout_after_a_restart(start):
    for _ in range(2):
        server = start("--election-timeout=5000")
        assert call(server.url, "lease/grant", LeaseGrantRequest(1), LeaseGrantResponse).TTL == 8
        call(server.url, "maintenance/defragment", DefragmentRequest(), DefragmentResponse)
        server.stop()


def test_the_gateway_accepts_a_request_as_large_as_the_setting_allows(start):
    url = start("--max-request-bytes=10000000").url
    assert call(url, "kv/put", PutRequest(b"k", b"x" * 9 * MB), PutResponse).header.revision == 2
