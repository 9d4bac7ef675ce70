"""Watchers that follow the events of all keys, even when their member dies.

    chain    watch from 7: event 7.   watch from 8: event 11.   watch from 12: ...
    stream   watch from now: event 11, event 12, event 13 ... until the connection ends

A chain can't miss an event, because each watch starts at the index after the last event. It may
continue on another member, which must have retained the same events. A stream is a contiguous part
of the same sequence, with no gaps between its first and last events.
"""

import json
from collections.abc import Sequence
from random import Random

import trio

from learnetcd.checks.fault_injection.client_history import ClientHistory, ObservedEvent
from learnetcd.checks.fault_injection.clients import ROOT
from learnetcd.checks.fault_injection.members import GuaranteeViolatedError
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.store_v2.errors import EVENT_INDEX_CLEARED

WAIT_S = 3.0
"""How long a chain waits for an event before switching to another member."""
PAUSE_S = 0.1


async def run_watch_chain(
    name: str, urls: Sequence[str], since: int, history: ClientHistory, rng: Random
) -> None:
    """Collect every event starting at the index `since`, until cancelled."""
    observed = history.watched.setdefault(name, [])
    async with HttpClient(WAIT_S) as client:
        while True:
            path = f"/v2/keys{ROOT}?wait=true&recursive=true&waitIndex={since}"
            try:
                response = await client.request(rng.choice(urls), "GET", path)
            except NoResponseError:
                await trio.sleep(PAUSE_S)
                continue
            if response.status >= 500 or not response.body.strip():
                await trio.sleep(PAUSE_S)  # a member that stops ends its watches without an event
                continue
            data = json.loads(response.body)
            if data.get("errorCode") == EVENT_INDEX_CLEARED:
                raise GuaranteeViolatedError(
                    f"{name} requested index {since}, which the member has discarded: "
                    f"{data['cause']}"
                )
            observed.append(history.record_event(data))
            since = observed[-1].index + 1


async def run_stream_watch(urls: Sequence[str], history: ClientHistory, rng: Random) -> None:
    """Collect events from a series of streams, until cancelled."""
    path = f"/v2/keys{ROOT}?wait=true&recursive=true&stream=true"
    async with HttpClient(WAIT_S) as client:
        while True:
            observed: list[ObservedEvent] = []
            history.streams.append(observed)
            try:
                async with client.stream(rng.choice(urls), path, {}) as (_, connection):
                    rest = b""
                    while chunk := await connection.read_chunk():
                        *events, rest = (rest + chunk).split(b"\n")
                        observed += [history.record_event(json.loads(event)) for event in events]
            except NoResponseError:
                pass
            await trio.sleep(PAUSE_S)
