"""Alice and Bob share a storage, and use a lock in etcd to write in turn."""

import trio

from learnetcd.client.v3 import Client
from learnetcd.recipes.lock import StaleTokenError, locked
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, the storage accepts a write with any fencing token."""
TTL_S = 4
SECONDS = 8


class Storage:
    """What the lock protects."""

    def __init__(self) -> None:
        self.tokens: list[int] = []
        self.attempts: set[str] = set()

    async def write(self, name: str, token: int) -> None:
        """Accept a write, unless a later holder has written."""
        self.attempts.add(name)
        highest = max(self.tokens, default=0)
        if token < highest and not NAIVE:
            raise StaleTokenError(f"{token} < {highest}")
        self.tokens.append(token)

    def __str__(self) -> str:
        return f"Accepted tokens: {', then '.join(map(str, self.tokens)) or 'none'}"


async def take_turn(etcd: Client, storage: Storage, name: str) -> None:
    """Write once, while holding the lock."""
    await trio.sleep(0.2 if name == "Bob" else 0)
    async with locked(etcd, "/locks/db", name, TTL_S) as lock:
        token = lock.index  # the revision that created this program's key
        print(f"holds the lock: token {token}")
        await trio.sleep(1)
        try:
            await storage.write(name, token)
        except StaleTokenError:
            return


PROGRAMS = {"Alice": take_turn, "Bob": take_turn}
OUTSIDE = Storage


def guarantee(storage: Storage) -> None:
    """Nobody overwrites a later holder's data."""
    assert storage.tokens == sorted(storage.tokens), str(storage)


async def final_guarantee(etcd: Client, storage: Storage) -> None:
    """Each program without a fault gets its turn."""
    for name in PROGRAMS:
        assert name in storage.attempts or fault_of(name), f"{name} never held the lock"
