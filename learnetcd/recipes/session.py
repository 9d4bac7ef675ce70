"""A session: a v3 lease that its owner keeps alive, and the one key that is attached to it.

If the owner dies, the lease expires and etcd deletes the key. Like any `Presence`, a session also
tells its owner for how long the key is sure to exist.

Source: etcd 3.4 clientv3/concurrency/session.go.
"""

from typing import Self

from learnetcd.client import v3
from learnetcd.client.renewal import now
from learnetcd.recipes.presence import Presence, check_ttl


class Session(Presence):
    """A key that is named after its lease. The lease is kept alive even before the key exists."""

    def __init__(self, etcd: v3.Client, name: str, value: str, lease: v3.Lease) -> None:
        """Prepare a key under `name`, without creating it yet."""
        super().__init__(v3.Files(etcd), f"{name}/{lease.id:x}", value, lease.ttl_s)
        self.lease = lease
        self._etcd = etcd

    @classmethod
    async def open(cls, etcd: v3.Client, name: str, value: str, ttl_s: int) -> Self:
        """Get a new lease."""
        check_ttl(name, ttl_s)
        requested_at = now()
        lease = await etcd.grant(ttl_s)
        session = cls(etcd, name, value, lease)
        session._renewal.begin(requested_at)
        return session

    @property
    def has_ended(self) -> bool:
        """Whether a renewal has found that the lease or the key is gone."""
        return self._renewal.has_ended

    async def create(self) -> None:
        """Attach the key to the lease. Raise `LeaseNotFoundError` if that has expired."""
        result = await self._etcd.txn(
            when=[v3.Key(self.key).version == 0],
            then=[v3.put(self.key, self.value, lease=self.lease)],
            otherwise=[v3.get(self.key)],
        )
        if result.succeeded:
            self.index = result.revision
        else:  # an earlier attempt has created it
            self.index = result.results[0].pairs[0].create_revision

    async def _extend_ttl(self) -> int:
        try:
            ttl_s = await self.lease.renew()
        except v3.LeaseNotFoundError:
            return 0
        if self.index:  # the lease lives on if an operator deletes the key to break the lock
            pair = (await self._etcd.get(self.key)).pair
            if pair is None or pair.create_revision != self.index:
                return 0
        return ttl_s

    async def _remove(self) -> None:
        await self.lease.revoke()
