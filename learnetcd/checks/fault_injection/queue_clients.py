"""Queue clients, which append entries to a directory and remove them in order.

    post q1-5  ->  /trial/queues/3/00000000000000000417
    list       ->  ...0417=q1-5, ...0423=q2-9
    take       ->  delete ...0417 if it holds q1-5
    clear      ->  delete /trial/queues/3 and its contents

The store names each entry after its etcd index, so the names sort in order. If two clients take the
same entry, one of them is rejected.
"""

from dataclasses import dataclass

import trio

from learnetcd.checks.fault_injection.client_history import Json, leaves
from learnetcd.checks.fault_injection.clients import (
    RESPONSE_TIMEOUT_S,
    ROOT,
    TestClient,
    epoch,
)
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.net.http_client import HttpClient

QUEUES = f"{ROOT}/queues"
PAUSE_S = 0.15


@dataclass(slots=True)
class QueueClient(TestClient):
    """A client of a queue."""

    async def run(self, began: float) -> None:
        """Post, list and take, until the history is closed."""
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            while not self.history.is_closed:
                await self.run_round(client, f"{QUEUES}/{epoch(began)}")

    async def run_round(self, client: HttpClient, queue: str) -> None:
        """Post an entry, list the queue, usually take its first entry, and sometimes clear it."""
        await self.send(client, KeyRequest(Method.POST, queue, self.new_value()))
        await trio.sleep(self.rng.uniform(0.5, 1.5) * PAUSE_S)
        listing = KeyRequest(Method.GET, queue, read=ReadKind.QUORUM, recursive=True)
        response = await self.send(client, listing)
        if response is not None and "node" in response and self.rng.random() < 0.7:
            await self.take_first(client, response)
        if self.rng.random() < 0.05:
            await self.send(client, KeyRequest(Method.DELETE, queue, recursive=True))

    async def take_first(self, client: HttpClient, listing: Json) -> None:
        """Take the first entry of the list, unless another client has taken it meanwhile."""
        first = next(leaves(listing["node"]), None)
        if first is not None:
            request = KeyRequest(Method.DELETE, first["key"], prev_value=first["value"])
            await self.send(client, request)
