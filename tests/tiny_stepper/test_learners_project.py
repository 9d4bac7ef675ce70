"""The project `learners`: our program fails it, a solution passes, and each mistake is named."""

from functools import partial

import pytest
import trio

from learnetcd.checks.tiny import editions
from learnetcd.checks.tiny.changing_cluster import URLS, ChangingCluster
from learnetcd.checks.tiny.cluster import simulate
from learnetcd.checks.tiny.learners import find_mistake
from learnetcd.cli import main
from learnetcd.etcd.wire.rpcpb import cluster as rpc
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.tiny_grpc.cluster import Cluster, Ids
from tests.tiny_stepper.projects import LEARNERS, copy_of

EVERYONE = "self.peers + self.learners"
WRONG = {
    "commits a write": [
        ("raft", "*map(self.match_index.get, self.peers)", "*self.match_index.values()")
    ],
    "started an election": [("raft", " and self.name not in self.learners", "")],
    "a learner's vote": [
        (
            "raft",
            "self.peers:\n            self.send(peer, R",
            f"{EVERYONE}:\n            self.send(peer, R",
        )
    ],
    "linearizable read": [("v3/reads", "ask(raft.peers,", "ask(raft.peers + raft.learners,")],
    "waits for a learner": [("cluster/membership", " if each not in learners]", "]")],
    "never run": [("cluster/members", "< member.raft.commit_index", "< 0")],
    "has forgotten": [("cluster/roster", ", *self.learners])", "])")],
}


@pytest.mark.parametrize(("design", "code"), [([], 1), (LEARNERS, 0)])
def test_only_a_solution_passes(design, code, tmp_path):
    folder = copy_of(tmp_path, design)
    assert main(["check", "tiny", str(folder), "--scenario", "learners"]) == code


@pytest.mark.parametrize("words", WRONG)
def test_a_wrong_design_fails_for_its_own_reason(words, tmp_path):
    assert words in find_mistake(editions.load(copy_of(tmp_path, LEARNERS + WRONG[words])))


def test_etcdctls_requests_reach_a_solution(tmp_path):
    edition = editions.load(copy_of(tmp_path, LEARNERS))

    async def story(cluster):
        await cluster.start()
        await trio.sleep(5)
        leader = cluster.members[cluster.leader()]
        service = Cluster(leader, edition.module("cluster.members"), edition.store.EtcdError, Ids())
        call = partial(service.respond, header=ResponseHeader())
        added = (await call(rpc.MemberAddRequest((URLS[3],), isLearner=True))).member
        assert added.isLearner
        with pytest.raises(errors.RpcError) as refusal:
            await call(rpc.MemberPromoteRequest(added.ID))
        assert refusal.value.status == errors.LEARNER_NOT_READY
        await cluster.start()
        await trio.sleep(5)
        listed = (await call(rpc.MemberPromoteRequest(added.ID))).members
        assert [member.isLearner for member in listed] == [False] * 4

    simulate(edition, 1, story, ChangingCluster)
