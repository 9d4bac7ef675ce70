"""Watchers that follow all v3 keys or a single one, even when their member dies.

    all     a put at 41, b put at 41, l1-7 deleted at 42 ...
    a       a put at 41, a deleted at 45 ...                     a part of the same history

They use learnetcd's own client, which fails over to another member. Occasionally they close their
watch and start a new one from where it left off.
"""

from collections.abc import Sequence
from random import Random

import trio

from learnetcd.checks.fault_injection.members import GuaranteeViolatedError
from learnetcd.checks.fault_injection.v3.history import V3History
from learnetcd.client.results import ClientError
from learnetcd.client.v3.client import Client

EVERYTHING = ""
MAX_WATCH_S = 20.0
"""The maximum duration of a watch."""


async def watch_prefix(prefix: str, urls: Sequence[str], history: V3History, rng: Random) -> None:
    """Collect every event for the keys with this prefix, until cancelled."""
    events = history.watched.setdefault(prefix, [])
    after = 1  # the revision of an empty store
    while True:
        async with Client(rng.sample(urls, len(urls))) as client:
            watch = client.watch(prefix, prefix=True, after=after)
            try:
                with trio.move_on_after(rng.uniform(0, MAX_WATCH_S)):
                    async for change in watch:
                        events.append(change)
                        history.record_event(change)
            except ClientError as error:
                raise GuaranteeViolatedError(
                    f"the watcher of {prefix!r} got an error: {error}"
                ) from error
            after = watch.after
