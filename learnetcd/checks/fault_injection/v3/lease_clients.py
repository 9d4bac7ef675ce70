"""Lease clients, which keep a lease and its key alive for a while and then let it end.

    grant 2 s, put l1-7     keep alive     keep alive           (nothing more: gone after 2 s)
    |-----------2 s-----------|
                          |-----------2 s-----------|
                                       |-----------2 s-----------|  the key is deleted

This is how a service registers its address, and how a lock records its owner. A key must therefore
never disappear while its lease is being kept alive, even across leader changes.
"""

from dataclasses import dataclass

import trio

from learnetcd.checks.fault_injection.clients import RESPONSE_TIMEOUT_S
from learnetcd.checks.fault_injection.v3.clients import KEYS, V3Client
from learnetcd.checks.fault_injection.v3.history import LeaseRecord, Renewal
from learnetcd.client.v3.requests import get, put
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)

TTL_S = 2
MAX_RENEWALS = 4


@dataclass(slots=True)
class LeaseClient(V3Client):
    """A client that keeps a lease alive."""

    async def run(self) -> None:
        """Hold a series of leases, until the history is closed."""
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            while not self.history.is_closed:
                await self.hold(client, self.new_value())

    async def hold(self, client: HttpClient, key: str) -> None:
        """Put a key with a lease, renew it a few times, and read it until it should be gone."""
        server = self.rng.choice(self.urls)
        called = trio.current_time()
        request = LeaseGrantRequest(TTL_S)
        granted = await self.call(client, server, "lease/grant", request, LeaseGrantResponse)
        if granted is None:
            return
        grant = Renewal(called, trio.current_time(), term=0)  # a grant counts in any term
        record = LeaseRecord(granted.TTL, [grant])
        self.history.v3.leases[key] = record
        await self.execute(client, put(key, key, lease=granted.ID))
        # Another client may overwrite this key, in which case the lease must not delete it.
        await self.execute(client, put(self.rng.choice(KEYS), self.new_value(), lease=granted.ID))
        for _ in range(self.rng.randint(0, MAX_RENEWALS)):
            await trio.sleep(self.rng.uniform(0.2, 0.8) * TTL_S)
            await self.renew(client, granted.ID, record)
        if self.rng.random() < 0.2:
            await self.revoke(client, granted.ID, record)
        for _ in range(4):
            await trio.sleep(self.rng.uniform(0.1, 0.5) * TTL_S)
            await self.execute(client, get(key))

    async def renew(self, client: HttpClient, lease: int, record: LeaseRecord) -> None:
        """Reset the lease to its full TTL."""
        server = self.rng.choice(self.urls)
        called = trio.current_time()
        request = LeaseKeepAliveRequest(lease)
        response = await self.call(
            client, server, "lease/keepalive", request, LeaseKeepAliveResponse
        )
        if response is None:
            record.is_uncertain = True
        elif response.TTL <= 0:
            record.reported_missing_at.append(trio.current_time())
        elif response.header is not None:
            record.renewals.append(Renewal(called, trio.current_time(), response.header.raft_term))

    async def revoke(self, client: HttpClient, lease: int, record: LeaseRecord) -> None:
        """Revoke the lease, which deletes its key."""
        record.revoke_attempted = True
        server = self.rng.choice(self.urls)
        request = LeaseRevokeRequest(lease)
        response = await self.call(client, server, "lease/revoke", request, LeaseRevokeResponse)
        if response is not None and response.header is not None:
            record.revoked_at = response.header.revision
