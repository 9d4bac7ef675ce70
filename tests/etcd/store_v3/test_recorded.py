"""400 random requests that a real etcd answered: the same answers, and the same HashKV."""

import json

from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from tests.etcd.store_v3.gateway_json import parse_message
from tests.etcd.store_v3.member import CALLS, FakeMember
from tests.support.paths import VECTORS

RECORDED = json.loads((VECTORS / "mvcc.json").read_text(encoding="utf-8"))


def test_store_matches_the_recorded_responses_and_hashes_of_etcd():
    member = FakeMember()
    for number, step in enumerate(RECORDED):
        kind, call = CALLS[step["call"]]
        try:
            response = call(member, parse_message(kind, step["request"]))
            expected = parse_message(type(response), step["answer"])
        except RpcError as error:
            response, expected = {"error": str(error), "code": error.status.code}, step["answer"]
        assert response == expected
        assert hash_kv(member.store.keys).hash == step["hash"]
        if number % 50 == 49:
            member.restart()  # what was saved in parts must be the whole
            assert hash_kv(member.store.keys).hash == step["hash"]
