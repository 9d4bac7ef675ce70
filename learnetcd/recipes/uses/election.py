"""Alice and Bob use etcd to elect a leader. Only one may give orders at a time."""

from contextlib import suppress

import trio

from learnetcd.client.v3 import Client
from learnetcd.recipes.election import leading
from learnetcd.recipes.lock import StaleTokenError
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, a leader never checks whether it still leads, and nobody checks tokens."""
TTL_S = 4
SECONDS = 8


class Worker:
    """Follows the leader's orders."""

    def __init__(self) -> None:
        self.tokens: list[int] = []
        self.ordered_at = -float("inf")

    async def order(self, token: int) -> None:
        """Obey, unless a later leader has given an order."""
        highest = max(self.tokens, default=0)
        if token < highest and not NAIVE:
            raise StaleTokenError(f"{token} < {highest}")
        if token not in self.tokens[-1:]:
            self.tokens.append(token)
        self.ordered_at = trio.current_time()

    def __str__(self) -> str:
        return f"Obeyed tokens: {', then '.join(map(str, self.tokens)) or 'none'}"


async def campaign(etcd: Client, worker: Worker, name: str) -> None:
    """Give orders whenever this program leads."""
    await trio.sleep(0.2 if name == "Bob" else 0)
    while True:
        async with leading(etcd, "/elections/web", name, TTL_S) as leader:
            token = leader.index  # the revision that created this program's key
            print(f"leads: token {token}")
            with suppress(StaleTokenError):
                while NAIVE or leader.is_valid:
                    await worker.order(token)
                    await trio.sleep(1)
            print("steps down")


PROGRAMS = {"Alice": campaign, "Bob": campaign}
OUTSIDE = Worker


def guarantee(worker: Worker) -> None:
    """No former leader is obeyed after its successor."""
    assert worker.tokens == sorted(worker.tokens), str(worker)


async def final_guarantee(etcd: Client, worker: Worker) -> None:
    """Someone leads if a candidate has no fault."""
    if not all(map(fault_of, PROGRAMS)):
        assert trio.current_time() - worker.ordered_at < 2, "Nobody gives orders"
