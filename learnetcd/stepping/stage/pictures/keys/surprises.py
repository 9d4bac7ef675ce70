"""Writes that did not go as a program's client believes. They stay marked on the client's row."""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.stepping.stage.pictures.keys import beliefs
from learnetcd.stepping.stage.pictures.keys.clients import StoreClient, StoreRun


def surprising_writes(run: StoreRun, client: StoreClient) -> dict[int, str]:
    """A label for each such write, by its revision."""
    if client.name not in run.context.world.clients.states:
        return {}
    labels = dict.fromkeys(unacknowledged_writes(run, client), "wrote, not told")
    for position, exchange in enumerate(client.exchanges, start=1):
        if not exchange.written:
            continue
        then = replace(client, exchanges=client.exchanges[:position])
        if _writes_without_lock(run, then):
            labels[exchange.revision] = "wrote, no lock"
        elif beliefs.find_lost_update(run.store, then):
            labels[exchange.revision] = "lost update"
    return labels


def unacknowledged_writes(run: StoreRun, client: StoreClient) -> Iterator[int]:
    """The revisions that a client has created without receiving a response."""
    requests = run.context.world.clients
    records = (exchange.record for exchange in client.exchanges)
    unanswered = {
        record.request_id
        for record in records
        if record.outcome == "unknown" or requests.is_blocked(record.request_id)
    }
    for revision, request_id in requests.writers.items():
        if request_id in unanswered and revision <= run.store.revision:
            yield revision


def _writes_without_lock(run: StoreRun, client: StoreClient) -> bool:
    """Whether a client sent its last write in the belief that it held a lock that was gone."""
    write = client.exchanges[-1]
    earlier = [
        exchange
        for exchange in client.exchanges
        if 0 < exchange.record.answered_in < write.record.asked_in
    ]
    lock = beliefs.last_acquired_lock(run.store, replace(client, exchanges=tuple(earlier)))
    if lock is None or lock.knows_of_loss:
        return False
    latest = beliefs.last_acquired_lock(run.store, client)
    if latest and latest.version in write.written:
        return False  # this write acquires a lock
    return any(
        version.value is None and lock.version.revision < version.revision < write.revision
        for version in run.store.history(lock.version.key)
    )
