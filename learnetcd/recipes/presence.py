"""Presence: a key that exists as long as its owner refreshes it.

    0 s    create /services/web/a with a 6 s TTL   the owner is sure of the key until 6 s
    2 s    refresh                                 sure until 8 s
    4 s    refresh: no response                    still sure until 8 s
           the owner is paused for 10 s
    8.5 s  the leader expires the key              all watchers get an event
    14 s   the owner wakes up                      no longer sure; its next refresh fails

The cluster never contacts the owner; it simply expires keys that have not been refreshed. A dead
owner is therefore detected once the TTL has elapsed, plus up to half a second.

The owner measures the TTL on its own clock, starting just *before* it sends the request. Within
that window it can be sure that the key exists, provided that its clock runs at the same rate as the
cluster's. Outside it, the key may or may not exist. The owner's clock must keep running while its
machine is suspended, because the cluster's clock does.

Ownership is determined by the key's value, so two programs that write the same value share the key.
That suits a service, whose value is its address and stays the same across restarts. It is unsafe
for a lock, because two programs may have the same name, or a program may be restarted while its old
process is merely paused. A lock owner therefore adds a random token to the value (`unique_name`).

Source: etcd's Documentation/v2/api.md, "Refreshing key TTL".
"""

import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress

import trio

from learnetcd.client import (
    AnyClient,
    Client,
    ClientError,
    ClusterUnreachableError,
    CompareFailedError,
    KeyExistsError,
    KeyNotFoundError,
    Node,
    OutcomeUnknownError,
)
from learnetcd.client.renewal import RENEWALS_PER_TTL, RETRY_DELAY_S, Renewal, now
from learnetcd.client.simulation import random_source
from learnetcd.errors import UserError
from learnetcd.etcd.store_v2.errors import COMPARE_FAILED, MESSAGES
from learnetcd.recipes.background import in_background

__all__ = ["CLOCK", "REFRESHES_PER_TTL", "Presence", "in_background", "unique_name"]

REFRESHES_PER_TTL = RENEWALS_PER_TTL
"""The number of refreshes per TTL."""
CLOCK = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))
"""For programs that import it: the ID of the clock that measures a TTL, or None on Windows."""


def unique_name(name: str) -> str:
    """Add a random suffix to a name, so that programs with the same name get different values."""
    return f"{name} {random_source().randbytes(4).hex()}"


def check_ttl(key: str, ttl_s: int) -> None:
    """Reject a TTL with which the owner could never be sure of its key."""
    if ttl_s <= 0:
        raise UserError(f"Expected a TTL of at least 1 s for {key}, found {ttl_s}.")


class Presence:
    """A key with a TTL, and its owner's knowledge of whether it still exists."""

    def __init__(self, client: AnyClient, key: str, value: str, ttl_s: int) -> None:
        """Prepare a key without creating it yet. Each owner must use a different value."""
        check_ttl(key, ttl_s)
        self.key = key
        self.value = value
        self.ttl_s = ttl_s
        self.index = 0
        """The key's creation index or revision."""
        self.token = 0
        """The fencing token, which increases with each new owner."""
        self._client = client
        self._renewal = Renewal(ttl_s)
        self._modified_index = 0

    @property
    def is_valid(self) -> bool:
        """Whether the owner knows that the key exists."""
        return self.seconds_left > 0

    @property
    def seconds_left(self) -> float:
        """For how much longer the owner knows that."""
        return self._renewal.seconds_left

    async def create(self) -> None:
        """Create the key. Raise `KeyExistsError` if it belongs to another owner."""
        may_exist = False
        while True:
            requested_at = now()
            try:
                node = await self._try_create()
            except ClusterUnreachableError as error:
                if may_exist:
                    raise OutcomeUnknownError(f"{self.key} may exist for now: {error}") from error
                raise
            may_exist = True
            if node is not None:
                self.index = self.token = node.created_index
                self._renewal.begin(requested_at)
                self._modified_index = node.modified_index
                if self.is_valid:  # otherwise, it may have expired while we awaited the response
                    return
            await trio.sleep(RETRY_DELAY_S)

    async def _try_create(self) -> Node | None:
        """Create the key with a time to live (TTL), which on v3 is a lease.

        Refresh it if we already own it. Return None if unconfirmed.
        """
        try:
            created = await self._client.create(self.key, self.value, ttl_s=self.ttl_s)
            return created.node
        except OutcomeUnknownError:
            return None  # if the write succeeded, the next attempt finds our own key
        except KeyExistsError as taken:
            # Our own key may be about to expire, so refresh it before relying on it.
            try:
                return await self._refresh()
            except CompareFailedError:
                raise taken from None
            except KeyNotFoundError, OutcomeUnknownError:
                return None

    async def _refresh(self) -> Node:
        """Reset the TTL.

        Raise `KeyNotFoundError` or `CompareFailedError` if we no longer own the key.
        """
        if isinstance(self._client, Client):
            return await self._refresh_on_v2(self._client)
        return (await self._client.refresh(self.key, self.ttl_s, previous=self.value)).node

    async def _refresh_on_v2(self, client: Client) -> Node:
        # On v2, the member that receives a refresh sets the deadline. If it froze just then, and
        # proposed the refresh later, the deadline would move back. The index prevents that.
        key = self.key
        while True:
            if index := self._modified_index:
                with suppress(CompareFailedError):  # perhaps by a refresh whose response was lost
                    change = await client.refresh(key, self.ttl_s, previous=self.value, index=index)
                    self._modified_index = change.node.modified_index
                    return change.node
            current = await client.get(key, quorum=True)
            if current.node.value != self.value:
                cause = f"[{self.value} != {current.node.value}]"
                raise CompareFailedError(
                    COMPARE_FAILED, MESSAGES[COMPARE_FAILED], cause, current.etcd_index
                )
            self._modified_index = current.node.modified_index

    async def keep_alive(self) -> None:
        """Refresh the key until it is gone."""
        # A slow creation may have used up much of the TTL, so the first refresh may come early.
        await trio.sleep(min(self.ttl_s / REFRESHES_PER_TTL, self._renewal.seconds_left / 2))
        await self._renewal.run(self._extend_ttl)

    async def _extend_ttl(self) -> int:
        """Reset the TTL and return it, or return 0 if the key is gone."""
        try:
            await self._refresh()
        except KeyNotFoundError, CompareFailedError:
            return 0
        return self.ttl_s

    async def release(self) -> None:
        """Delete the key if we still own it. If no member responds, leave it to expire."""
        self._renewal.has_ended = True
        with trio.move_on_after(self.ttl_s) as cleanup_scope, suppress(ClientError):
            cleanup_scope.shield = True
            await self._remove()

    async def _remove(self) -> None:
        await self._client.delete(self.key, previous=self.value)

    @asynccontextmanager
    async def maintained_by(self, keep_alive: Callable[[], Awaitable[None]]) -> AsyncIterator[None]:
        """Keep the key alive for the duration of the block, then delete it."""
        try:
            async with in_background(keep_alive):
                yield
        finally:
            await self.release()
