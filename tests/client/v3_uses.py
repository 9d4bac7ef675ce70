"""What a program does with its v3 keys, at any cluster."""

import pytest
import trio

from learnetcd.client import Refused, TooLate
from learnetcd.client.v3 import Client, Key, LeaseMissing, delete, get, put


async def every_verb(etcd: Client) -> None:
    was_put = await etcd.put("/x", "ä 1&2")
    found = await etcd.get("/x")
    assert found.value == "ä 1&2"
    assert found.pair is not None
    assert found.pair.mod_revision == found.pair.create_revision == was_put.revision
    assert (await etcd.put("/x", b"\xff", previous=True)).value == "ä 1&2"
    assert (await etcd.get("/x")).value == "\udcff"
    assert (await etcd.get("/x", revision=was_put.revision)).value == "ä 1&2"
    assert (await etcd.get("/nothing")).pair is None
    for number in (3, 1, 2):
        await etcd.put(f"/n/{number}", str(number))
    first = await etcd.get("/n/", prefix=True, limit=2)
    assert ([pair.value for pair in first], first.count) == (["1", "2"], 3)
    rest = await etcd.get("/n/", prefix=True, after=first.pairs[-1].key)
    assert [pair.value for pair in rest] == ["3"]
    latest = await etcd.get("/n/", prefix=True, order_by="mod_revision", descending=True)
    assert [pair.value for pair in latest] == ["2", "1", "3"]
    assert len(await etcd.get("", prefix=True, serializable=True)) == 4
    removed = await etcd.delete("/n/", prefix=True, previous=True)
    assert (removed.count, len(removed)) == (3, 3)
    assert (await etcd.delete("/n/", prefix=True)).count == 0


async def a_transaction(etcd: Client) -> None:
    is_free = Key("/lock").version == 0
    done = await etcd.txn(when=[is_free], then=[put("/lock", "me")], otherwise=[get("/lock")])
    assert done
    done = await etcd.txn(when=[is_free], then=[put("/lock", "you")], otherwise=[get("/lock")])
    assert (done.succeeded, done.answers[0].value) == (False, "me")
    for condition, holds in (
        (Key("/lock").value == "me", True),
        (Key("/lock").value != "me", False),
        (Key("/lock").value > "m", True),
        (Key("/lock").mod_revision < done.revision, False),
        (Key("/lock", prefix=True).create_revision < done.revision + 1, True),
        (Key("/lock").lease == 0, True),
    ):
        assert bool(await etcd.txn(when=[condition])) == holds, condition
    done = await etcd.txn(then=[put("/a", "1"), get("/a"), delete("/lock")])
    assert [answer.count for answer in done.answers] == [0, 1, 1]
    with pytest.raises(Refused, match="rejected the request: duplicate key given in txn request"):
        await etcd.txn(then=[put("/a", "1"), delete("/a")])


async def a_lease(etcd: Client) -> None:
    lease = await etcd.grant(2)
    await etcd.put("/here", "me", lease=lease)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(lease.keep)
        await trio.sleep(2 * lease.ttl_s + 1)
        assert (await etcd.get("/here")).value == "me"
        nursery.cancel_scope.cancel()
    for _ in range(2):
        await lease.end()
    assert not await etcd.get("/here")
    for ask in (lease.renew, lease.keep, lambda: etcd.put("/here", "me", lease=lease)):
        with pytest.raises(LeaseMissing, match="the lease does not exist"):
            await ask()


async def a_watch(etcd: Client) -> None:
    begin = (await etcd.put("/w/1", "a")).revision
    await etcd.txn(then=[put("/w/2", "b"), put("/w/3", "c"), put("/other", "d")])
    await etcd.delete("/w/1")
    changes = etcd.watch("/w/", prefix=True, after=begin - 1, previous=True)
    seen = [await anext(changes) for _ in range(4)]
    assert [change.pair.value for change in seen] == ["a", "b", "c", ""]
    assert [change.is_removal for change in seen] == [False, False, False, True]
    assert seen[3].previous is not None
    assert seen[3].previous.value == "a"
    with trio.move_on_after(0.1) as limit:
        await anext(changes)
    assert limit.cancelled_caught
    await etcd.put("/w/4", "e")
    assert (await anext(changes)).pair.key == "/w/4"
    await etcd.compact(begin + 1)
    with pytest.raises(TooLate, match=f"before revision {begin + 1} has been compacted"):
        await anext(etcd.watch("/w/", prefix=True, after=begin - 1))
    with pytest.raises(TooLate, match="has been compacted"):
        await etcd.get("/w/", revision=begin)


USES = [every_verb, a_transaction, a_lease, a_watch]
