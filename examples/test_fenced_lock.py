"""Hypothesis searches for the faults that break a lock, and shrinks them to the simplest ones.

    pytest -s examples/test_fenced_lock.py

Ann and Bob each add 1 to a counter while they hold a lock. That is not enough: a holder can lose
its lock without noticing. The write is safe only if it is *fenced*, so that the store rejects it
once the lock is gone.
"""

from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import trio
from hypothesis import find, given, settings
from hypothesis import strategies as st

from learnetcd import Cluster, RequestError
from learnetcd.client.v3 import Client, Key, put
from learnetcd.recipes.lock import locked

TTL_S = 2
WORK_S = 1


@dataclass(frozen=True)
class Fault:
    """Something that happens to a client for a while, some time after the previous fault."""

    kind: str
    client: str
    after_ms: int
    lasts_s: int


FAULT = st.builds(
    Fault,
    kind=st.sampled_from(["pause", "isolate"]),
    client=st.sampled_from(["Ann", "Bob"]),
    after_ms=st.sampled_from(range(0, 1500, 250)),
    lasts_s=st.integers(1, 6),
)
SCHEDULES = st.lists(FAULT, max_size=3)
SEARCH = settings(max_examples=30, deadline=None, derandomize=True)


async def increment(etcd: Client, name: str, *, fenced: bool) -> bool:
    """Add 1 to the counter, and return whether it did. This also runs against a real etcd."""
    async with locked(etcd, "lock", name, TTL_S) as lock:
        old = await etcd.get("n")
        await trio.sleep(WORK_S)
        new = str(int(old.value or 0) + 1)
        if not fenced:
            await etcd.put("n", new)
            return True
        still_held = Key(lock.key).create_revision == lock.index
        return bool(await etcd.txn(when=[still_held], then=[put("n", new)]))


async def scenario(cluster: Cluster, faults: list[Fault], fenced: bool) -> int:
    """Let both clients increment during the faults, and count those that report success."""
    clients = {name: cluster.client(name) for name in ("Ann", "Bob")}
    successes = []

    async def work(name: str) -> None:
        with suppress(RequestError):
            if await increment(clients[name], name, fenced=fenced):
                successes.append(name)

    async with trio.open_nursery() as nursery:
        for name in clients:
            nursery.start_soon(work, name)
        for fault in faults:
            await trio.sleep(fault.after_ms / 1000)
            victim = clients[fault.client]
            if fault.kind == "pause":
                victim.pause()
                await trio.sleep(fault.lasts_s)
                victim.resume()
            else:
                cluster.isolate(victim)
                await trio.sleep(fault.lasts_s)
                cluster.heal(victim)
    return len(successes)


def loses_an_update(cluster: Cluster, faults: list[Fault], *, fenced: bool) -> bool:
    """Whether the counter ends up below the number of successful increments."""
    cluster.put("n", "0")
    successes = cluster.run_program(scenario, cluster, faults, fenced)
    return int(cluster.get("n") or 0) < successes


def test_an_unfenced_lock_loses_an_update(tmp_path: Path) -> None:
    """`find` fails if no schedule breaks the lock. One member is enough, since etcd never fails."""
    simplest = find(
        SCHEDULES, lambda faults: loses_an_update(Cluster(1), faults, fenced=False), settings=SEARCH
    )
    assert len(simplest) == 1
    assert not loses_an_update(Cluster(1), simplest, fenced=True)

    cluster = Cluster(1)
    assert loses_an_update(cluster, simplest, fenced=False)
    path = tmp_path / "unfenced.recording"
    cluster.save(path)
    print(f"\n{simplest[0]} loses an update. Watch it: learnetcd tui --recording {path}")


@SEARCH
@given(SCHEDULES)
def test_a_fenced_lock_loses_no_update(faults: list[Fault]) -> None:
    """A holder that has lost the lock is rejected, and knows it."""
    assert not loses_an_update(Cluster(1), faults, fenced=True)
