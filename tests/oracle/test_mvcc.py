"""Our v3 store beside a real member: the same answers to random requests, and the same HashKV."""

import json
import signal
from contextlib import closing
from dataclasses import replace
from http.client import HTTPConnection

import pytest

from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from tests.etcd.store_v3.gateway_json import parse_message, to_gateway_json
from tests.etcd.store_v3.member import CALLS, FakeMember
from tests.etcd.store_v3.random_requests import RequestGenerator
from tests.oracle.test_v3 import etcdctl_v3
from tests.support.processes import REAL, Process
from tests.support.waiting import TIMEOUT_S


@pytest.mark.parametrize("seed", range(3))
def test_our_store_matches_etcd_on_random_requests(tmp_path, seed):
    server = Process(REAL, tmp_path / "data")
    try:
        server.wait_until_serving()
        with closing(HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S)) as connection:
            compare(connection, RequestGenerator(seed))
    finally:
        server.stop(signal.SIGTERM)


def compare(connection, requests):
    member = FakeMember()
    for number in range(500):
        path, request = requests.next(member.store.revision)
        connection.request("POST", f"/v3/{path}", json.dumps(to_gateway_json(request)))
        etcd_response = json.load(connection.getresponse())
        try:
            ours = CALLS[path][1](member, request)
            theirs = without_ids(parse_message(type(ours), etcd_response))
        except RpcError as error:
            ours, theirs = str(error), etcd_response.get("error")
        assert ours == theirs, (number, request)
        if number % 100 == 99:
            [line] = etcdctl_v3(connection.port, "endpoint", "hashkv").splitlines()
            assert line.split(", ")[1] == str(hash_kv(member.store.keys).hash)


def without_ids(response):
    header = replace(response.header, cluster_id=0, member_id=0, raft_term=0)
    return replace(response, header=header)
