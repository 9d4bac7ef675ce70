"""The lock holders: clients that take turns at one lock, and must never hold it at the same time.

    k1   |--holds--|                        |--holds--|
    k2               |--holds--|
    k3                           |--holds--|

Some use the lock recipe, which waits on the client side. The others call the Lock service, abandon
the call after a moment, and repeat it at another member with the same lease.

A client counts as a holder only while it is sure of its lease. All clients run in one process, so
their times can be compared.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

import trio

from learnetcd.checks.fault_injection.clients import RECONNECT_PAUSE_S, TestClient
from learnetcd.checks.fault_injection.members import TIMEOUT_S
from learnetcd.checks.fault_injection.v3.history import LockHold
from learnetcd.client import ClusterUnreachableError, OutcomeUnknownError, v3
from learnetcd.client.v3.calls import JSON_HEADERS
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.wire.rpcpb.lock import LockRequest
from learnetcd.recipes.lock import locked
from learnetcd.recipes.presence import Presence
from learnetcd.recipes.session import Session

LOCK = "lock"
TTL_S = 3
MAX_HOLD_S = 0.8
LOCK_CALL_TIMEOUT_S = 0.5
"""How long a call of the Lock service may take on average before it is abandoned."""
CHECK_S = 0.02


@dataclass(slots=True)
class LockHolder(TestClient):
    """A client that takes the lock by the recipe."""

    async def run(self) -> None:
        """Take the lock again and again, until the history is closed."""
        while not self.history.is_closed:
            async with v3.Client(self.rng.sample(self.urls, len(self.urls))) as etcd:
                with (
                    trio.move_on_after(TIMEOUT_S),
                    suppress(OutcomeUnknownError, ClusterUnreachableError),
                ):
                    await self.acquire_and_hold(etcd)

    async def acquire_and_hold(self, etcd: v3.Client) -> None:
        """Wait for the lock, hold it, and release it."""
        async with locked(etcd, LOCK, self.name, TTL_S) as held:
            await self.hold(held)

    async def hold(self, held: Presence) -> None:
        """Record for how long this client believes that it holds the lock."""
        began = trio.current_time()
        hold = LockHold(self.name, began, began)
        end = began + self.rng.uniform(0, MAX_HOLD_S)
        while (moment := trio.current_time()) <= end and held.is_valid:
            hold.until = moment
            await trio.sleep(CHECK_S)
        if hold.until > began:
            self.history.v3.holds.append(hold)


@dataclass(slots=True)
class ServiceLockHolder(LockHolder):
    """A client that takes the lock by the Lock service."""

    async def acquire_and_hold(self, etcd: v3.Client) -> None:
        """Call one member after the other until one grants the lock, then hold and release it."""
        waiter = await Session.open(etcd, LOCK, "", TTL_S)
        body = to_json(LockRequest(LOCK.encode(), waiter.lease.id)).encode()
        async with waiter.maintained_by(waiter.keep_alive), HttpClient(TIMEOUT_S) as client:
            while waiter.is_valid and not self.history.is_closed:
                if await self.try_lock(client, body):
                    await self.hold(waiter)
                    return

    async def try_lock(self, client: HttpClient, body: bytes) -> bool:
        """Call the Lock service of a random member, and abandon the call if it takes long."""
        with trio.move_on_after(self.rng.uniform(0.5, 1.5) * LOCK_CALL_TIMEOUT_S):
            with suppress(NoResponseError):
                url = self.rng.choice(self.urls)
                response = await client.request(url, "POST", "/v3/lock/lock", JSON_HEADERS, body)
                if response.status == 200:
                    return True
            await trio.sleep(RECONNECT_PAUSE_S)
        return False


def check_mutual_exclusion(holds: Sequence[LockHold]) -> Iterator[str]:
    """No client may get the lock while another one is sure that it holds it."""
    holder = None
    for hold in sorted(holds, key=lambda period: period.began):
        if holder is not None and hold.began < holder.until:
            yield (
                f"two clients held the lock: {holder.client} from {holder.began:.2f} to "
                f"{holder.until:.2f}, and {hold.client} from {hold.began:.2f}"
            )
        if holder is None or hold.until > holder.until:
            holder = hold
