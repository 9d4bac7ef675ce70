"""Locks and elections admit one holder at a time, on each API, while members fail."""

from random import Random

import pytest
import trio

from learnetcd import Member
from learnetcd.client import Client, ClientError, v3
from learnetcd.recipes import election, lock
from tests.client.simulation import new_transport, run_on_cluster, urls_of

CLIENTS = {
    "v2": Client,
    "files": lambda urls, transport: v3.Files(v3.Client(urls, transport)),
    "v3": v3.Client,
}


def connect(cluster, api="v3", transport=None):
    return CLIENTS[api](urls_of(cluster), transport or new_transport(cluster))


@pytest.mark.parametrize(
    ("recipe", "value"),
    [(lock.locked, "lock"), (election.leading, "leader")],
    ids=["lock", "elect"],
)
def test_v3_lock_uses_etcds_key_layout_and_the_oldest_key_wins(recipe, value):
    async def program(cluster, nursery):
        etcd, turns = connect(cluster), []
        await etcd.put("db/ffff", "")  # as `etcdctl lock db` writes it

        async def take_a_turn(name):
            async with recipe(connect(cluster), "db", name) as held:
                (first, *_) = await etcd.get("db/", prefix=True, order_by="create_revision")
                assert (first.key, first.value) == (f"db/{first.lease:x}", name)
                assert (held.key, held.index) == (first.key, first.create_revision)
                assert held.is_valid
                turns.append(name)
            assert not held.is_valid

        async with trio.open_nursery() as waiters:
            for name in "abc":
                waiters.start_soon(take_a_turn, f"{value} {name}")
                await trio.sleep(10)  # longer than the TTL
            assert turns == []
            await etcd.delete("db/ffff")
        assert turns == [f"{value} {name}" for name in "abc"]
        assert len(await etcd.get("db/", prefix=True)) == 0

    run_on_cluster(program)


@pytest.mark.parametrize("recipe", [lock.locked, election.leading])
def test_all_v3_clients_exclude_each_other_and_their_tokens_rise(recipe):
    async def program(cluster, nursery):
        etcd, inside, tokens = connect(cluster), [], []

        async def take_a_turn(api):
            async with recipe(connect(cluster, api), "db", api) as held:
                assert not any(other.is_valid for other in inside)
                inside.append(held)
                tokens.append(held.token)
                # What ETCD_LOCK_REV would be for a holder in this place.
                tokens.append((await etcd.put("other", "")).revision)
                await trio.sleep(1)

        async with trio.open_nursery() as holders:
            for api in ("files", "v3", "files", "v3"):
                holders.start_soon(take_a_turn, api)
        assert len(tokens) == 8
        assert tokens == sorted(set(tokens))

    run_on_cluster(program)


def test_a_waiter_leaves_when_cancelled_and_rejoins_when_its_lease_expires():
    async def program(cluster, nursery):
        etcd = connect(cluster)
        await etcd.put("db/0", "")

        async def wait():
            async with lock.locked(connect(cluster), "db", "b"):
                raise AssertionError("the lock is never free")

        async with trio.open_nursery() as waiter:
            waiter.start_soon(wait)
            await trio.sleep(1)
            _, before = await etcd.get("db/", prefix=True)
            await etcd.lease(before.lease, 6).revoke()
            await trio.sleep(5)
            _, after = await etcd.get("db/", prefix=True)
            assert after.lease != before.lease
            waiter.cancel_scope.cancel()
        assert len(await etcd.get("db/", prefix=True)) == 1

    run_on_cluster(program)


@pytest.mark.parametrize("api", CLIENTS)
def test_a_response_that_comes_after_the_ttl_does_not_grant_the_lock(api):
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        real = transport.request

        async def late_once(url, method, path, *rest):
            response = await real(url, method, path, *rest)
            if "/v2/" in path or path.endswith("/txn"):
                transport.request = real
                await trio.sleep(7)
            return response

        transport.request = late_once
        async with lock.locked(connect(cluster, api, transport), "db", "a") as held:
            assert held.is_valid

    run_on_cluster(program)


def test_a_v2_refresh_that_a_frozen_member_proposes_late_does_not_shorten_the_lock():
    async def program(cluster, nursery):
        transport, refreshes = new_transport(cluster), []
        real = transport.request

        async def remember(url, method, path, headers, body):
            if b"refresh" in path.encode() + body:
                refreshes.append((url, method, path, headers, body))
            return await real(url, method, path, headers, body)

        transport.request = remember
        async with lock.locked(connect(cluster, "v2", transport), "db", "a") as held:
            await trio.sleep(6.2)
            # The first refresh, with what is left of the deadline that it got 4 s ago.
            url, method, path, headers, body = refreshes[0]
            late = path.replace("ttl=6", "ttl=1"), headers, body.replace(b"ttl=6", b"ttl=1")
            await real(url, method, *late)
            await trio.sleep(1.7)
            assert held.is_valid
            assert (await connect(cluster, "v2").get(held.key)).node.value == held.value

    run_on_cluster(program)


@pytest.mark.parametrize("api", CLIENTS)
@pytest.mark.parametrize("seed", range(2))
def test_lock_holders_never_overlap_while_members_pause_and_restart(api, seed):
    async def program(cluster, nursery):
        rng, inside, turns = Random(seed), [], []

        async def take_turns(number):
            client = connect(cluster, api, new_transport(cluster, number))
            while True:
                try:
                    async with lock.locked(client, "db", f"c{number}") as held:
                        assert not any(other.is_valid for other in inside)
                        inside.append(held)
                        turns.append(held.token)
                        await trio.sleep(3)
                except ClientError:
                    pass
                await trio.sleep(0.1)

        for number in (1, 2, 3):
            nursery.start_soon(take_turns, number)
        for fault, repair in [(Member.pause, Member.resume), (Member.crash, Member.restart)] * 2:
            await trio.sleep(rng.uniform(3, 6))
            member = cluster.leader or cluster["S1"]
            fault(member)
            await trio.sleep(rng.uniform(2, 8))
            repair(member)
        assert len(turns) >= 4
        assert turns == sorted(set(turns))

    run_on_cluster(program, seed=seed)
