"""Presence: a key that exists as long as its owner refreshes it.

    0 s    create /services/web/a, to live 6 s     the owner is sure of the key until 6 s
    2 s    refresh                                 sure until 8 s
    4 s    refresh: no answer                      still sure until 8 s
           the owner is paused for 10 s
    8.5 s  the leader expires the key              all watchers get an event
    14 s   the owner wakes up                      not sure any more; its next refresh fails

The cluster does not contact the owner: it only expires keys that were not refreshed. So a death
shows after the time to live, and up to half a second later.

The owner measures by its own clock, from the moment *before* it sent the request. While it is sure,
the key exists, provided that its clock and the cluster's run equally fast. While it is not sure,
the key may exist or not. The clock must go on while the machine is suspended, as the cluster's
does.

The cluster recognises the owner by the value of the key: two programs that write the same value
share one key. That is right for a service, whose value is its address, also after a restart. It is
wrong for a lock: two programs may have the same name, or a program may be restarted while its old
process is only paused. So the owner of a lock adds a random token to the value (`only_one`).

Source: etcd's Documentation/v2/api.md, "Refreshing key TTL".
"""

from __future__ import annotations

import secrets
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress

import trio

from learnetcd.client import (
    AnyClient,
    Changed,
    Client,
    ClientError,
    KeyMissing,
    KeyTaken,
    Node,
    Unknown,
)
from learnetcd.core.store.errors import COMPARE_FAILED, MESSAGES

BEATS = 3
"""How often a key is refreshed within its time to live. If a member does not answer, the next
refresh goes to another one, still in time."""
PAUSE_S = 0.2
"""The pause before a request is repeated."""


def only_one(name: str) -> str:
    """Return a value with this name that no other program has, not even one of the same name."""
    return f"{name} {secrets.token_hex(4)}"


class Presence:
    """A key with a time to live, and what its owner knows of it."""

    def __init__(self, client: AnyClient, key: str, value: str, ttl_s: int) -> None:
        """Describe a key, without creating it; two owners must not use the same value."""
        self.key = key
        self.value = value
        self.ttl_s = ttl_s
        self.index = 0
        """The index at which the key was created: higher for each new owner."""
        self._client = client
        self._sure_until = 0.0
        self._modified_index = 0

    @property
    def is_sure(self) -> bool:
        """Whether the owner knows that the key exists."""
        return now() < self._sure_until

    async def begin(self) -> None:
        """Create the key; `KeyTaken` if another owner has it."""
        while True:
            asked_at = now()
            if node := await self._created():
                self.index, self._sure_until = node.created_index, asked_at + self.ttl_s
                self._modified_index = node.modified_index
                if self.is_sure:  # else the response took so long that the key may have expired
                    return
            await trio.sleep(PAUSE_S)

    async def _created(self) -> Node | None:
        """Create the key, or find that it is ours already; None if no answer says so."""
        try:
            return (await self._client.create(self.key, self.value, ttl_s=self.ttl_s)).node
        except Unknown:
            return None  # if the write succeeded, the next attempt finds our own key
        except KeyTaken as taken:
            # Our own key may be about to expire, so refresh it before relying on it.
            try:
                return await self._refresh()
            except Changed:
                raise taken from None
            except (KeyMissing, Unknown):
                return None

    async def _refresh(self) -> Node:
        """Restart the TTL; `KeyMissing` or `Changed` if the key is no longer ours."""
        client, key = self._client, self.key
        if not isinstance(client, Client):  # on v3, a renewal never shortens a lease
            return (await client.refresh(key, self.ttl_s, previous=self.value)).node
        # On v2, the member that receives a refresh sets the deadline. If it froze just then, and
        # proposed the refresh later, the deadline would move back. The index prevents that.
        while True:
            if index := self._modified_index:
                with suppress(Changed):  # perhaps by a refresh whose response was lost
                    done = await client.refresh(key, self.ttl_s, previous=self.value, index=index)
                    self._modified_index = done.node.modified_index
                    return done.node
            found = await client.get(key, quorum=True)
            if found.node.value != self.value:
                cause = f"[{self.value} != {found.node.value}]"
                raise Changed(COMPARE_FAILED, MESSAGES[COMPARE_FAILED], cause, found.etcd_index)
            self._modified_index = found.node.modified_index

    async def keep(self) -> None:
        """Refresh the key until it is gone."""
        left_s = self._sure_until - now()
        next_at = trio.current_time() + min(self.ttl_s / BEATS, left_s / 2)
        while True:
            await trio.sleep_until(next_at)
            asked_at, next_at = now(), trio.current_time() + self.ttl_s / BEATS
            try:
                with trio.fail_at(next_at):
                    is_ours = await self._extend()
            except (ClientError, trio.TooSlowError):
                next_at = min(next_at, trio.current_time() + PAUSE_S)
                continue  # the key still has the rest of its time to live
            if not is_ours:
                self._sure_until = 0.0
                return
            self._sure_until = asked_at + self.ttl_s

    async def _extend(self) -> bool:
        """Restart the TTL; False if the key is gone."""
        try:
            await self._refresh()
        except (KeyMissing, Changed):
            return False
        return True

    async def end(self) -> None:
        """Remove the key if it is still ours. If no member answers, it will expire."""
        self._sure_until = 0.0
        with trio.move_on_after(self.ttl_s) as farewell, suppress(ClientError):
            farewell.shield = True
            await self._remove()

    async def _remove(self) -> None:
        await self._client.delete(self.key, previous=self.value)

    @asynccontextmanager
    async def beside(self, keep: Callable[[], Awaitable[None]]) -> AsyncIterator[None]:
        """Keep the key while the block runs, and remove it at the end."""
        try:
            async with in_background(keep):
                yield
        finally:
            await self.end()


CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
"""The clock that goes on while the machine is suspended: the first on Linux, the second on a
Mac."""


def now() -> float:
    """Return trio's time, plus the time for which the machine was suspended."""
    return trio.current_time() + time.clock_gettime(CLOCK) - time.monotonic()


@asynccontextmanager
async def in_background(work: Callable[[], Awaitable[None]]) -> AsyncIterator[None]:
    """Run some work while the block runs.

    An exception of the block leaves it as it is; a nursery alone would wrap it in a group, and the
    caller's `except KeyError` would miss it. If the work fails, the block ends with that exception.
    """
    raised: BaseException | None = None
    failure: BaseException | None = None
    try:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(work)
            try:
                yield
            except BaseException as error:
                raised = error
                raise
            nursery.cancel_scope.cancel()
    except BaseExceptionGroup as group:
        failure = raised
        if raised is None or isinstance(raised, trio.Cancelled):  # perhaps because the work failed
            _, failures = group.split(trio.Cancelled)
            failure = (failures or group).exceptions[0]
    if failure is not None:
        raise failure  # out here, where Python adds nothing to it
