"""Changes of members on a simulated network, at moments that random faults seldom hit."""

from contextlib import nullcontext, suppress
from functools import partial
from itertools import count
from unittest.mock import patch

import pytest
import trio

from learnetcd.checks.tiny import editions, harness
from learnetcd.checks.tiny.cluster import simulate
from learnetcd.checks.tiny.member_faults import ChangingCluster, RosterInvariants
from learnetcd.hooks.determinism import deterministic
from learnetcd.tiny.layers import backup, members, with_v3
from learnetcd.tiny.layers.membership import Roster
from learnetcd.tiny.raft import Message
from learnetcd.tiny.store import EtcdError, Event
from learnetcd.tiny.v3 import messages


def play(scenario, member_type=backup.Member):
    """Run a scenario on three members that have a leader."""

    async def main(cluster):
        cluster.observers += [RosterInvariants(cluster), cluster.note_roster]
        await cluster.start()
        await cluster.wait_until(cluster.leader)
        await trio.sleep(0.5)  # until it has heard from both followers
        return await scenario(cluster)

    edition = editions.installed()
    with harness.small_limits(edition, 1), deterministic("1"):
        return simulate(edition, 1, main, partial(ChangingCluster, member_type))


def leader_of(cluster):
    return cluster.members[cluster.leader()]


async def remove(cluster, name):
    await members.remove(leader_of(cluster), members.id_of(name))


@pytest.mark.parametrize("removes_leader", [False, True])
def test_two_members_that_shrink_to_one_survive_a_crash_at_any_moment(removes_leader):
    async def scenario(moment, cluster):
        await remove(cluster, leader_of(cluster).raft.peers[0])
        leader = leader_of(cluster)
        old, survivor = leader.raft.peers[0], leader.raft.name
        if removes_leader:
            old, survivor = survivor, old
        steps = count()

        def crash(step):
            is_change = step.name == survivor and step.verb in ("saves", "applies", "adopts")
            if is_change and next(steps) == moment:
                cluster.crash(survivor)

        cluster.observers.append(crash)
        with trio.move_on_after(3), suppress(EtcdError, members.RefusedError):
            await remove(cluster, old)
            cluster.switch_off(old)
        await trio.sleep(2)  # longer than a removed member's farewell
        cluster.observers.remove(crash)
        has_crashed = survivor not in cluster.members
        await cluster.start()
        await trio.sleep(3)
        assert isinstance(await cluster.request(survivor, "PUT", "/a", "1"), Event), moment
        return has_crashed

    last = next(moment for moment in count() if not play(partial(scenario, moment)))
    assert last > 5


def test_a_member_that_has_missed_a_join_follows_the_new_member():
    async def scenario(cluster):
        leader = leader_of(cluster)
        lagging = leader.raft.peers[0]
        base, _ = await members.prepare_change(leader)
        cluster.crash(lagging)
        await leader.commit("roster", base, leader.roster.urls | {"new": "new"}, {})
        await cluster.start("new")
        await trio.sleep(1)
        cluster.members["new"].raft.start_election()
        await cluster.wait_until(lambda: cluster.leader() == "new")
        await cluster.start(lagging)
        member = cluster.members[lagging]
        member.raft.tick = lambda: None  # it never campaigns, so the leader has to tell it
        assert await cluster.wait_until(lambda: member.raft.leader == "new")

    play(scenario)


def test_a_founders_restart_does_not_depose_a_leader_that_has_joined():
    async def scenario(cluster):
        name = await members.add(leader_of(cluster), "url")
        await trio.sleep(0.5)
        await cluster.start()
        await trio.sleep(2)
        cluster.members[name].raft.start_election()
        await trio.sleep(2)
        before = cluster.leader(), leader_of(cluster).raft.term
        cluster.crash("m1")
        await cluster.start()
        await trio.sleep(6)
        assert (name, leader_of(cluster).raft.term) == before
        assert cluster.members["m1"].raft.leader == name

    with patch.object(harness, "small_limits", lambda *_: nullcontext()):  # no snapshot yet
        play(scenario)


def test_with_a_member_down_only_that_one_can_be_removed_and_none_added():
    async def scenario(cluster):
        down, up = leader_of(cluster).raft.peers
        cluster.crash(down)
        with pytest.raises(members.RefusedError, match="unhealthy"):
            await members.add(leader_of(cluster), "new")
        with pytest.raises(members.RefusedError, match="unhealthy"):
            await remove(cluster, up)
        await remove(cluster, down)
        assert leader_of(cluster).raft.peers == [up]

    play(scenario)


def test_a_removed_members_word_confirms_no_leader():
    async def scenario(cluster):
        leader = leader_of(cluster)
        name, (old, rest) = leader.raft.name, leader.raft.peers
        cluster.observers.clear()  # the following rosters are in no log
        urls = dict.fromkeys([name, old, rest, "new"], "url")
        leader.adopt(Roster(50, urls))
        cluster.isolate(name)
        async with trio.open_nursery() as nursery:
            reads = []

            async def read():
                reads.append(await leader.reads.read_index())

            nursery.start_soon(read)
            await trio.sleep(0.1)
            (question,) = leader.peers.answers
            reply = messages.ConfirmLeaderReply(question)
            await leader.inbox.send(Message(old, name, leader.raft.term, reply))
            await trio.sleep(0.1)
            leader.adopt(Roster(51, {each: "url" for each in urls if each != old}))
            for _ in range(40):  # only the removed member is heard from
                await leader.inbox.send(Message(old, name, leader.raft.term, reply))
                await trio.sleep(0.1)
            nursery.cancel_scope.cancel()
        assert (reads, leader.raft.role == "leader") == ([], False)

    play(scenario, with_v3.Member)
