"""What a program does with its v3 keys, at any cluster."""

import pytest
import trio

from learnetcd.client import HistoryCompactedError, RequestRejectedError
from learnetcd.client.v3 import Client, Key, LeaseNotFoundError, delete, get, put


async def check_every_v3_operation(etcd: Client) -> None:
    put_result = await etcd.put("/x", "ä 1&2")
    found = await etcd.get("/x")
    assert found.value == "ä 1&2"
    assert found.pair is not None
    assert found.pair.mod_revision == found.pair.create_revision == put_result.revision
    assert (await etcd.put("/x", b"\xff", previous=True)).value == "ä 1&2"
    assert (await etcd.get("/x")).value == "\udcff"
    assert (await etcd.get("/x", revision=put_result.revision)).value == "ä 1&2"
    assert (await etcd.get("/nothing")).pair is None
    for number in (3, 1, 2):
        await etcd.put(f"/n/{number}", str(number))
    first = await etcd.get("/n/", prefix=True, limit=2)
    assert ([pair.value for pair in first], first.count) == (["1", "2"], 3)
    rest = await etcd.get("/n/", prefix=True, after=first.pairs[-1].key)
    assert [pair.value for pair in rest] == ["3"]
    latest = await etcd.get("/n/", prefix=True, order_by="mod_revision", descending=True)
    assert [pair.value for pair in latest] == ["2", "1", "3"]
    await etcd.put("/n/3", "0")
    for order in ("create_revision", "value"):
        assert (await etcd.get("/n/", prefix=True, order_by=order, limit=1)).pair.key == "/n/3"
    assert len(await etcd.get("", prefix=True, serializable=True)) == 4
    removed = await etcd.delete("/n/", prefix=True, previous=True)
    assert (removed.count, len(removed)) == (3, 3)
    assert (await etcd.delete("/n/", prefix=True)).count == 0
    await etcd.put("/x\0", "the next key")
    for key, after, expected in (("/x", "/a", ["/x"]), ("/x", "/x", []), ("/a", "/x", [])):
        assert [pair.key for pair in await etcd.get(key, after=after)] == expected
    assert await etcd.delete("/x\0")
    assert not await etcd.delete("/x\0")


async def check_transaction(etcd: Client) -> None:
    is_free = Key("/lock").version == 0
    result = await etcd.txn(when=[is_free], then=[put("/lock", "me")], otherwise=[get("/lock")])
    assert result
    result = await etcd.txn(when=[is_free], then=[put("/lock", "you")], otherwise=[get("/lock")])
    assert (result.succeeded, result.results[0].value) == (False, "me")
    for condition, holds in (
        (Key("/lock").value == "me", True),
        (Key("/lock").value != "me", False),
        (Key("/lock").value > "m", True),
        (Key("/lock").mod_revision < result.revision, False),
        (Key("/lock", prefix=True).create_revision < result.revision + 1, True),
        (Key("/lock").lease == 0, True),
    ):
        assert bool(await etcd.txn(when=[condition])) == holds, condition
    result = await etcd.txn(then=[put("/a", "1"), get("/a"), delete("/lock")])
    assert [response.count for response in result.results] == [0, 1, 1]
    with pytest.raises(
        RequestRejectedError, match="rejected the request: duplicate key given in txn request"
    ):
        await etcd.txn(then=[put("/a", "1"), delete("/a")])


async def check_lease(etcd: Client) -> None:
    lease = await etcd.grant(600)
    await etcd.put("/here", "me", lease=lease)
    await lease.renew()
    assert await etcd.txn(when=[Key("/here").lease == lease])
    assert not await etcd.txn(when=[Key("/here").lease != lease])
    assert (await etcd.get("/here")).value == "me"
    for _ in range(2):
        await lease.revoke()
    assert not await etcd.get("/here")
    for request in (lease.renew, lambda: etcd.put("/here", "me", lease=lease)):
        with pytest.raises(LeaseNotFoundError, match="the lease does not exist"):
            await request()


async def check_watch(etcd: Client) -> None:
    start_revision = (await etcd.put("/w/1", "a")).revision
    await etcd.txn(then=[put("/w/2", "b"), put("/w/3", "c"), put("/other", "d")])
    await etcd.delete("/w/1")
    changes = etcd.watch("/w/", prefix=True, after=start_revision - 1, previous=True)
    received = [await anext(changes) for _ in range(4)]
    assert [change.pair.value for change in received] == ["a", "b", "c", ""]
    assert [change.is_removal for change in received] == [False, False, False, True]
    assert received[3].previous is not None
    assert received[3].previous.value == "a"
    with trio.move_on_after(0.1) as limit:
        await anext(changes)
    assert limit.cancelled_caught
    await etcd.put("/w/4", "e")
    assert (await anext(changes)).pair.key == "/w/4"
    await etcd.compact(start_revision + 1)
    with pytest.raises(
        HistoryCompactedError, match=f"before revision {start_revision + 1} has been compacted"
    ):
        await anext(etcd.watch("/w/", prefix=True, after=start_revision - 1))
    with pytest.raises(HistoryCompactedError, match="has been compacted"):
        await etcd.get("/w/", revision=start_revision)


SCENARIOS = [check_every_v3_operation, check_transaction, check_lease, check_watch]
