"""Leases: keys that expire when the program that wrote them dies.

    lease = await etcd.grant(6)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(lease.keep_alive)                            renews every 2 s
        await etcd.put("/services/web/a", "10.0.0.1:80", lease=lease)
        ...                                                             the program dies
                                                                        6 s later the key is gone

Any number of keys can be attached to a lease, and they all expire together. Only the leader tracks
the remaining time. Because a new leader resets every lease to its full time to live (TTL), a lease
can outlast its TTL but never expires early.

Source: etcd 3.4 clientv3/lease.go.
"""

from contextlib import suppress
from dataclasses import dataclass, field

from learnetcd.client.renewal import Renewal, now
from learnetcd.client.v3.calls import Caller
from learnetcd.client.v3.results import LeaseNotFoundError, error_for_status
from learnetcd.etcd.wire.rpcpb.errors import LEASE_NOT_FOUND
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)


@dataclass(frozen=True, slots=True)
class Lease:
    """A lease in a cluster. Use `Client.grant` to create one."""

    id: int
    ttl_s: int
    """How long the lease lasts after each `renew`."""
    _caller: Caller = field(repr=False)

    async def keep_alive(self) -> None:
        """Renew the lease now, and then regularly until cancelled.

        Raise `LeaseNotFoundError` if it ends, or if no renewal is confirmed for a whole TTL. Its
        keys may then be gone, even though no member can be reached to say so.
        """
        renewal = Renewal(self.ttl_s)
        renewal.begin(now())
        await renewal.run(self._request_renewal, gives_up=True)
        if renewal.has_ended:
            raise error_for_status(LEASE_NOT_FOUND)
        message = f"the lease may have expired: no renewal was confirmed for {renewal.ttl_s} s"
        raise LeaseNotFoundError(message, LEASE_NOT_FOUND)

    async def renew(self) -> int:
        """Reset the lease to its full TTL and return that.

        Raise `LeaseNotFoundError` if it is gone.
        """
        ttl_s = await self._request_renewal()
        if ttl_s <= 0:
            raise error_for_status(LEASE_NOT_FOUND)
        return ttl_s

    async def _request_renewal(self) -> int:
        response = await self._caller.call(
            "lease/keepalive",
            LeaseKeepAliveRequest(self.id),
            LeaseKeepAliveResponse,
            idempotent=True,
        )
        return response.TTL

    async def revoke(self) -> None:
        """Revoke the lease, which deletes its keys."""
        request = LeaseRevokeRequest(self.id)
        with suppress(LeaseNotFoundError):  # an earlier attempt may have succeeded
            await self._caller.call("lease/revoke", request, LeaseRevokeResponse, idempotent=True)
