"""Renewal: keeping something with a time to live (TTL) alive, and knowing for how long it lasts.

    0 s    created with a 6 s TTL      valid until 6 s
    2 s    renewed                     valid until 8 s
    4 s    no response                 still valid until 8 s; try another member

The TTL counts from just *before* a request is sent, so it never ends earlier than its owner
expects. Leases, and the keys of the recipes, are all renewed by this loop.

Source: etcd 3.4 clientv3/lease.go.
"""

import time
from collections.abc import Awaitable, Callable
from math import inf

import trio

from learnetcd.client.results import ClientError
from learnetcd.client.simulation import is_simulated
from learnetcd.util.platforms import uptime_s

RENEWALS_PER_TTL = 3
"""The number of renewals per TTL. If a member does not respond, there is still time to send the
next renewal to another member."""
RETRY_DELAY_S = 0.2
"""The delay before retrying a request."""

CLOCK_RESOLUTION_S = 0.001
"""`now` combines three readings, so it is no more exact than this."""


class Renewal:
    """What the owner of a lease or a key knows about its lifetime."""

    def __init__(self, ttl_s: int) -> None:
        self.ttl_s = ttl_s
        self.valid_until = -inf
        self.has_ended = False
        """Whether it is known to be gone, or its owner has given it up."""

    def begin(self, requested_at: float) -> None:
        """Start the first TTL, at the value of `now()` before the request that created it."""
        self.valid_until = requested_at + self.ttl_s
        self.has_ended = False

    @property
    def seconds_left(self) -> float:
        """How much longer it is certain to exist."""
        return 0 if self.has_ended else max(0, self.valid_until - now())

    async def run(self, renew: Callable[[], Awaitable[int]], *, gives_up: bool = False) -> None:
        """Renew now and then regularly, until it ends or, with `gives_up`, until it may have.

        `renew` returns the new TTL, or 0 if there is nothing left to renew.
        """
        while not self.has_ended:
            limit_s = self.seconds_left if gives_up else inf
            if limit_s < CLOCK_RESOLUTION_S:
                return
            next_at = await self._attempt(renew, limit_s)
            await trio.sleep_until(next_at)

    async def _attempt(self, renew: Callable[[], Awaitable[int]], limit_s: float) -> float:
        """Try to renew once, and return when to do so again, on trio's clock."""
        requested_at = now()
        began = trio.current_time()
        deadline = began + min(limit_s, self.ttl_s / RENEWALS_PER_TTL)
        try:
            with trio.fail_at(deadline):
                ttl_s = await renew()
        except ClientError, trio.TooSlowError:
            return min(deadline, trio.current_time() + RETRY_DELAY_S)
        if ttl_s <= 0:
            self.has_ended = True
            return began
        self.ttl_s = ttl_s
        self.valid_until = requested_at + ttl_s
        return began + ttl_s / RENEWALS_PER_TTL


def now() -> float:
    """Return trio's time, plus the time for which the machine was suspended."""
    if is_simulated():
        return trio.current_time()
    return trio.current_time() + uptime_s() - time.monotonic()
