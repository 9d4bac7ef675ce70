"""Writes that did not go as a program's client believes. They stay marked on the client's row."""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.stepping.simulator.clients import Clients
from learnetcd.view_model.store import beliefs
from learnetcd.view_model.store.run import StoreClient
from learnetcd.view_model.store.versions import (
    Versions,
)


def surprising_writes(requests: Clients, store: Versions, client: StoreClient) -> dict[int, str]:
    """A label for each such write, by its revision."""
    if not client.is_program:
        return {}
    labels = dict.fromkeys(unacknowledged_writes(requests, store, client), "wrote, not told")
    for position, exchange in enumerate(client.exchanges, start=1):
        if not exchange.written:
            continue
        then = replace(client, exchanges=client.exchanges[:position])
        if _writes_without_lock(requests, store, then):
            labels[exchange.revision] = "wrote, no lock"
        elif beliefs.find_lost_update(store, then):
            labels[exchange.revision] = "lost update"
    return labels


def unacknowledged_writes(requests: Clients, store: Versions, client: StoreClient) -> Iterator[int]:
    """The revisions that a client has created without receiving a response."""
    unanswered = {
        exchange.id
        for exchange in client.exchanges
        if exchange.outcome == "unknown" or requests.is_blocked(exchange.id)
    }
    for revision, request_id in requests.writers.items():
        if request_id in unanswered and revision <= store.revision:
            yield revision


def _writes_without_lock(requests: Clients, store: Versions, client: StoreClient) -> bool:
    """Whether a client sent its last write in the belief that it held a lock that was gone."""
    write = client.exchanges[-1]
    earlier = [
        exchange
        for exchange in client.exchanges
        if 0 < requests[exchange.id].answered_in < requests[write.id].asked_in
    ]
    lock = beliefs.last_acquired_lock(store, replace(client, exchanges=tuple(earlier)))
    if lock is None or lock.knows_of_loss:
        return False
    latest = beliefs.last_acquired_lock(store, client)
    if latest and latest.version in write.written:
        return False  # this write acquires a lock
    return any(
        version.value is None and lock.version.revision < version.revision < write.revision
        for version in store.history(lock.version.key)
    )
