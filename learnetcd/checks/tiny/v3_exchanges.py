"""The exchanges of the v3 API: streams with several requests, slow clients, and timers."""

from collections.abc import Awaitable, Callable
from functools import partial
from itertools import groupby
from typing import Any
from unittest.mock import patch

import trio

from learnetcd.checks.tiny.cluster import NAMES, Cluster

SLOW_S = 1
LONG_S = 15


class Client:
    """A client of the leader, with one watch stream."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.api = cluster.edition.module("v3.api")
        self.name = cluster.leader()
        members: dict[str, Any] = cluster.members
        self.member = members[self.name]
        self.delay_s = 0
        """How long the client takes to receive a notice."""
        self.notices: list[Any] = []
        self._in_order = trio.StrictFIFOLock()
        self._requests, requests = trio.open_memory_channel[object](10)
        cluster.nursery.start_soon(self.member.streams.serve, requests, self._receive)

    async def _receive(self, notices: list[Any]) -> None:
        async with self._in_order:
            await trio.sleep(self.delay_s * len(notices))
            self.notices += notices

    async def put(self, *keys: str) -> None:
        """Write keys, one revision each."""
        for key in keys:
            await self.member.call(self.api.Put(key, "1"))

    async def send(self, request: object) -> None:
        """Send a request on the stream."""
        await self._requests.send(request)
        await trio.sleep(0.01)

    async def watch(self, key: str, **options: object) -> None:
        """Create a watcher."""
        await self.send(self.api.Watch(self.api.only(key), **options))

    async def received(self, after_s: float = 4 * SLOW_S) -> str:
        """What the stream has delivered, however it was batched or numbered."""
        await trio.sleep(after_s)
        ids = [notice.id for notice in self.notices if notice.kind == "created"]
        words = []
        for notice in self.notices:
            name = "the stream" if notice.id == -1 else f"the unknown ID {notice.id}"
            if notice.id in ids:
                name = f"watcher {ids.index(notice.id) + 1}"
            for event in notice.events:
                previous = f" (was @{event.previous.mod_revision})" if event.previous else ""
                words.append(f"{name} gets {event.kv.key}@{event.kv.mod_revision}{previous}")
            if notice.kind != "events":
                words.append(f"{name} is {notice.kind}")
            elif not notice.events:
                words.append(f"{name} is complete up to {notice.revision}")
        # The number of progress notices depends on their interval.
        groups = [(word, len(list(group))) for word, group in groupby(words)]
        return ", ".join(w if n == 1 or "complete" in w else f"{w} ({n} times)" for w, n in groups)


async def two_watchers(client: Client) -> str:
    """One stream watches a and b. Both keys are written."""
    await client.watch("a")
    await client.watch("b")
    await client.put("a", "b")
    return await client.received()


async def cancel(client: Client) -> str:
    """A client cancels its watcher of a, and watches b. Both keys are written."""
    await client.watch("a")
    for notice in client.notices[:1]:
        await client.send(client.api.Cancel(notice.id))
    await client.watch("b")
    await client.put("a", "b")
    return await client.received()


async def past(client: Client) -> str:
    """Two watchers start at a key's second write, and the second wants old values."""
    await client.put("a", "a")
    await client.watch("a", start_revision=3)
    await client.watch("a", start_revision=3, wants_previous=True)
    return await client.received()


async def compacted(client: Client) -> str:
    """A watcher starts before the compacted revision. Its key is then written."""
    await client.put("a", "a")
    await client.member.call(client.api.Compact(3))
    await client.watch("a", start_revision=2)
    await client.put("a")
    return await client.received()


async def slow(client: Client, *, asks: bool = False) -> str:
    """A key is written again while its watcher is still receiving the first event."""
    await client.watch("a")
    client.delay_s = SLOW_S
    await client.put("a", "a")
    if asks:
        await client.send(client.api.Progress())
    return await client.received(3.5 * SLOW_S)


async def slow_progress(client: Client) -> str:
    """A slow client asks for progress, and has yet to receive two events."""
    return await slow(client, asks=True)


async def idle(client: Client) -> str:
    """Two watchers of an unchanged key wait for 15 s, and the second wants progress notices."""
    await client.watch("a")
    await client.watch("a", wants_progress=True)
    await client.put("b")
    return await client.received(LONG_S)


async def ahead(client: Client) -> str:
    """A watcher from revision 3 asks for progress at revision 1, and again at revision 2."""
    await client.watch("a", start_revision=3)
    await client.send(client.api.Progress())
    await client.put("b")
    await client.send(client.api.Progress())
    return await client.received()


async def time_left(client: Client) -> str:
    """Key a has a lease of 60 s, and b has none. After 10 s, a client asks about the lease."""
    lease = (await client.member.call(client.api.Grant(60))).lease
    await client.member.call(client.api.Put("a", "1", lease.id))
    await client.put("b")
    await trio.sleep(10)
    lease, seconds, keys = await client.member.time_to_live(lease.id)
    return f"about {round(seconds, -1)} of {lease.ttl} s are left, for the keys {keys}"


async def short_lease(client: Client) -> str:
    """A client asks for a lease of 1 s, which an election could outlast."""
    lease = (await client.member.call(client.api.Grant(1))).lease
    return "it gets a longer one" if lease.ttl > 1 else f"it gets {lease.ttl} s"


async def isolated(client: Client) -> str:
    """The leader is cut off for 15 s. A client then writes at it."""
    client.cluster.isolate(client.name)
    await trio.sleep(LONG_S)
    role = f"it is {'still' if client.member.raft.role == 'leader' else 'no longer'} the leader"
    try:
        await client.put("a")
    except client.api.RequestError as error:
        return f"{role}, and responds “{error}”"
    return f"{role}, and acknowledges the write"


async def majority(client: Client) -> str:
    """A follower is down for 15 s."""
    term = client.member.raft.term
    client.cluster.crash(next(name for name in NAMES if name != client.name))
    await trio.sleep(LONG_S)
    return "the leader stays" if client.member.raft.term == term else "there is a new election"


async def v2_request(client: Client) -> str:
    """A member with v3 data gets a write of the v2 API."""
    store = client.cluster.edition.store
    try:
        return f"“{(await client.member.submit(store.Request('PUT', '/a', '1'))).action}”"
    except store.EtcdError as error:
        return f"error {error.code}"


async def query(client: Client, **options: object) -> str:
    """Send a query alone, and in each branch of a transaction."""
    api = client.api
    await client.put("b", "c", "a", "b")
    request = client.cluster.edition.module("v3.order").Query(api.Keys(), **options)
    never = [api.Compare("a", "version", "=", 0)]
    words = []
    for each in request, api.Txn([], [request]), api.Txn(never, [], [request]):
        for page in (await client.member.call(each)).results:
            more = " and more" if getattr(page, "more", False) else ""
            words.append(f"{' '.join(kv.key for kv in page.kvs)}{more} (count {page.count})")
    return ", ".join(dict.fromkeys(words))


async def compact(client: Client, unit: str, amount: int) -> str:
    """See how much of the history is left after a short while, and after a long one."""
    compactor = client.cluster.edition.module("v3.compactor")
    keep = compactor.keep_seconds if unit == "seconds" else compactor.keep_revisions
    words = []
    with patch.object(compactor, "REVISION_SECONDS", 10):  # five minutes take long to simulate
        client.cluster.nursery.start_soon(keep, client.member, amount)
        await client.put("a", "a", "a")
        for seconds in 5, 10:
            await trio.sleep(seconds)
            words.append(f"the history begins at {max(client.member.v3.compact_revision, 1)}")
    return ", and later ".join(words)


async def _observe(script: Callable[[Client], Awaitable[str]], cluster: Cluster) -> str:
    await cluster.start()
    if not await cluster.wait_until(cluster.leader):
        return "no leader is elected"
    client = Client(cluster)
    with trio.move_on_after(8 * LONG_S):
        return await script(client) or "nothing arrives"
    return "no response"


SCRIPTS = (
    two_watchers,
    cancel,
    past,
    compacted,
    slow,
    slow_progress,
    idle,
    ahead,
    time_left,
    short_lease,
    isolated,
    majority,
    v2_request,
)
EXCHANGES = {str(script.__doc__): partial(_observe, script) for script in SCRIPTS}
COMPACTIONS = {
    f"The compactor must keep {amount} {unit}, and a client writes three times.": partial(
        _observe, partial(compact, unit=unit, amount=amount)
    )
    for unit, amount in (("seconds", 10), ("revisions", 2))
}
OPTIONS: tuple[dict[str, Any], ...] = (
    {"sort_target": "CREATE", "limit": 1},
    {"sort_target": "CREATE", "sort_order": "DESCEND", "limit": 1, "max_create_revision": 3},
    {"sort_target": "MOD", "min_create_revision": 3, "limit": 2},
    {"sort_target": "MOD", "min_mod_revision": 4},
    {"max_mod_revision": 4},
    {"sort_target": "VERSION", "revision": 3},
)
QUERIES = {
    f"A client puts b, c, a and b, and reads with {each}.": partial(
        _observe, partial(query, **each)
    )
    for each in OPTIONS
}
