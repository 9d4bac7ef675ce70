"""The one way for a test to wait: for a condition, and far longer than it should take.

    leader = wait_until(cluster.leader)                             # returns the true value
    wait_until(lambda: "ready" in server.log(), explain=server.log)
    await eventually(lambda: watcher.events)                        # in trio or asyncio

To show that something did not happen, complete a later request and then look.
"""

import asyncio
import inspect
import time
from collections.abc import Callable
from typing import Any

import trio

TIMEOUT_S = 180
"""The limit for what will surely happen. It is so long that only a bug reaches it."""

FIRST_INTERVAL_S, LAST_INTERVAL_S = 0.002, 0.05
MAX_EXPLANATION = 6000

Explanation = str | Callable[[], object]
Errors = type[BaseException] | tuple[type[BaseException], ...]


class WaitTimeoutError(AssertionError):
    """A condition did not become true in time."""


def wait_until[Value](
    condition: Callable[[], Value],
    explain: Explanation = "",
    *,
    ignoring: Errors = (),
    timeout_s: float = TIMEOUT_S,
) -> Value:
    """Call `condition` until it returns a true value, and return that value.

    An exception listed in `ignoring` counts as false. `explain` is added to the failure message.
    """
    attempts = _Attempts(condition, explain, timeout_s)
    while True:
        try:
            if outcome := condition():
                return outcome
        except ignoring as error:
            outcome = error
        time.sleep(attempts.next_interval(outcome))


async def eventually(
    condition: Callable[[], Any],
    explain: Explanation = "",
    *,
    ignoring: Errors = (),
    timeout_s: float = TIMEOUT_S,
) -> Any:
    """`wait_until` for trio and asyncio. The condition may be async."""
    sleep = trio.sleep if trio.lowlevel.in_trio_task() else asyncio.sleep
    attempts = _Attempts(condition, explain, timeout_s)
    while True:
        try:
            outcome = condition()
            if inspect.isawaitable(outcome):
                outcome = await outcome
            if outcome:
                return outcome
        except ignoring as error:
            outcome = error
        await sleep(attempts.next_interval(outcome))


def elapsed(seconds: float) -> Callable[[], bool]:
    """A condition that is true once so much time has passed: `wait_until(elapsed(ttl))`.

    Use it only to outlast a timer whose clock the test cannot set, such as one in the real etcd.
    What follows must also hold if much more time has passed.
    """
    end = time.monotonic() + seconds
    return lambda: time.monotonic() >= end


class _Attempts:
    """The intervals between attempts, which grow so that a long wait uses little CPU time."""

    def __init__(self, condition: Callable[[], object], explain: Explanation, timeout_s: float):
        self.condition, self.explain, self.timeout_s = condition, explain, timeout_s
        self.start = time.monotonic()

    def next_interval(self, outcome: object) -> float:
        """How long to sleep after a failed attempt. Raises if the time is up."""
        elapsed = time.monotonic() - self.start
        if elapsed >= self.timeout_s:
            name = getattr(self.condition, "__qualname__", self.condition)
            details = self.explain() if callable(self.explain) else self.explain
            summary = f"after {self.timeout_s} s, {name} gives {outcome!r}"
            raise WaitTimeoutError(f"{summary}\n{str(details)[-MAX_EXPLANATION:]}")
        return min(max(elapsed / 5, FIRST_INTERVAL_S), LAST_INTERVAL_S)
