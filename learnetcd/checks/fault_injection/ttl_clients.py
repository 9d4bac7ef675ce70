"""TTL clients, whose keys exist only as long as they keep refreshing them.

    set h1-7 for 2 s      refresh      refresh           (nothing more: it is gone after 2 s)
    |-----------2 s-----------|
                          |-----------2 s-----------|
                                       |-----------2 s-----------|  expire

This is how services register themselves. A service that stops refreshing must lose its key, and one
that keeps refreshing must never lose it, even across leader changes. These clients either refresh
on time or deliberately stop, and then read their key.
"""

from dataclasses import dataclass

import trio

from learnetcd.checks.fault_injection.clients import RESPONSE_TIMEOUT_S, ROOT, TestClient
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.net.http_client import HttpClient

HOLDS = f"{ROOT}/holds"
TTL_S = 2
MAX_REFRESHES = 4


@dataclass(slots=True)
class TtlClient(TestClient):
    """A client that keeps a key alive."""

    async def run(self) -> None:
        """Keep a series of keys alive, until the history is closed."""
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            while not self.history.is_closed:
                value = self.new_value()
                await self.hold(client, f"{HOLDS}/{value}", value)

    async def hold(self, client: HttpClient, path: str, value: str) -> None:
        """Set a key, refresh it a few times, and read it until it should have expired."""
        await self.send(client, KeyRequest(Method.PUT, path, value, ttl=TTL_S))
        for _ in range(self.rng.randint(0, MAX_REFRESHES)):
            await trio.sleep(self.rng.uniform(0.2, 0.8) * TTL_S)
            refresh = KeyRequest(Method.PUT, path, ttl=TTL_S, prev_exist=True, refresh=True)
            await self.send(client, refresh)
        for _ in range(4):
            await trio.sleep(self.rng.uniform(0.1, 0.5) * TTL_S)
            await self.send(client, KeyRequest(Method.GET, path, read=ReadKind.QUORUM))
