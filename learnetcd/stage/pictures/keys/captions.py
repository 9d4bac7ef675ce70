"""Computed captions for the store picture: one sentence about the main news of a beat."""

from __future__ import annotations

from learnetcd.core.tracing.v3 import LeaseEnded
from learnetcd.core.wire.rpcpb.kv import CompactionRequest, DeleteRangeResponse, TxnResponse
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
)
from learnetcd.simulator.world_queries import leader_of_latest_term
from learnetcd.stage.labels import lease_label
from learnetcd.stage.pictures.keys import beliefs
from learnetcd.stage.pictures.keys.clients import UNNAMED, Client, Run
from learnetcd.stage.pictures.keys.exchanges import Exchange, range_text
from learnetcd.stage.pictures.keys.versions import Version, key_text, revision_of
from learnetcd.text import count

RAFT_NEWS = frozenset({"crash", "restart", "partition", "heal", "elected", "violation"})
"""Raft's captions describe these best."""

ROUTINE = frozenset({"ack", "stored", "sync", "follow", "commit-learned"})
"""These mean nothing to a reader who is looking at the store."""


def build_caption(run: Run) -> str:
    """Describe a beat, or return "" if nothing happened to the store or its clients."""
    situation = run.situation
    if not situation.steps:
        return _opening_caption(run)
    kinds = {step.cause.kind for step in situation.steps if step.cause}
    if "violation" in kinds:
        return ""
    new = [exchange for exchange in run.exchanges if run.is_new(exchange)]
    owners = {e.record.request_id: client for client in run.clients for e in client.exchanges}
    sentences = [_describe_watch(run, client) for client in run.clients]
    if new and not (kinds & RAFT_NEWS and new[-1].record.outcome == "pending"):
        last = new[-1]
        client = owners.get(last.record.request_id) or Client(UNNAMED, (last,), is_named=False)
        sentences.insert(0, _describe_request(run, client, last))
    sentences.insert(1 if new else 0, _describe_store_change(run))
    if kinds <= ROUTINE and leader_of_latest_term(situation.world):
        sentences.append("Time passes, and no key changes.")
    return next(filter(None, sentences), "")


def _opening_caption(run: Run) -> str:
    store = run.store
    if not store.key_count:
        return "The store has no keys yet."
    return f"The store is at {store.unit} {store.revision}."


def _client_name(client: Client) -> str:
    return "A client" if client.name == UNNAMED and not client.is_named else client.name


def _format_versions(versions: list[Version] | tuple[Version, ...]) -> str:
    return (
        " and ".join(map(str, versions)) if 0 < len(versions) < 3 else count(len(versions), "key")
    )


def _describe_request(run: Run, client: Client, exchange: Exchange) -> str:
    who, record, unit = _client_name(client), exchange.record, run.store.unit
    action = "run a transaction" if exchange.kind == "transaction" else exchange.text
    if record.outcome == "pending":
        return f"{who} asks S{record.member} to {action}."
    if record.outcome == "unknown":
        return f"{who} gets no response, and cannot know whether the request took effect."
    if exchange.is_compacted and exchange.message is None:
        return f"{who} needs event {exchange.requested_revision}, but the store has dropped it."
    if exchange.is_compacted and exchange.kind != "other":
        return (
            f"{who} needs revision {exchange.requested_revision}, but compaction has discarded it."
        )
    if exchange.error or (record.outcome == "refused" and not exchange.seen):
        return f"{who}'s request is rejected{': ' if exchange.error else ''}{exchange.error}."
    if exchange.kind == "watch":
        start = f" from {unit} {exchange.requested_revision}" if exchange.requested_revision else ""
        events = f", and receives {count(len(exchange.seen), 'event')}" if exchange.seen else ""
        return f"{who} starts watching {range_text(exchange.keys)}{start}{events}."
    if exchange.kind == "read":
        return _describe_read(run, who, exchange)
    if update := beliefs.find_lost_update(run.store, client):
        return f"{who} overwrites {update.lost} without having seen it, so that update is lost."
    return _describe_result(who, exchange, unit)


def _describe_read(run: Run, who: str, read: Exchange) -> str:
    found = [version for version in read.seen if version.value is not None]
    total = getattr(read.response, "count", len(found))
    what = count(total, "key") if total > 2 or not found else _format_versions(found)
    news = f"{who} reads {what}" if total else f"{who} looks for {range_text(read.keys)} in vain"
    if read.requested_revision:
        return f"{news}, as of revision {read.requested_revision}."
    if any(beliefs.superseding_revision(run.store, version) for version in read.seen[:4]):
        return f"{news} on S{read.record.member}, but that is out of date."
    return f"{news}."


def _describe_result(who: str, exchange: Exchange, unit: str) -> str:
    at, written = f"at {unit} {exchange.revision}", exchange.written
    match exchange.response, exchange.message:
        case TxnResponse(succeeded=False), _:
            return f"{who}'s comparison fails, so the transaction takes its else branch."
        case TxnResponse(), _:
            puts = [version for version in written if version.value is not None]
            effect = f" and writes {_format_versions(puts)} {at}" if puts else ""
            return f"{who}'s transaction succeeds{effect}."
        case DeleteRangeResponse(deleted=deleted), _ if not written:
            return f"{who} deletes {count(deleted, 'key')}{f' {at}' if deleted else ''}."
        case LeaseGrantResponse(ID=lease, TTL=ttl), _:
            return f"{who} gets lease {lease_label(lease)}, which lasts {count(ttl, 'second')}."
        case LeaseKeepAliveResponse(ID=lease, TTL=ttl), _:
            if ttl <= 0:
                return f"{who} cannot renew lease {lease_label(lease)}, because it has ended."
            return f"{who} renews lease {lease_label(lease)} for {count(ttl, 'second')}."
        case _, LeaseRevokeRequest(ID=lease):
            return f"{who} revokes lease {lease_label(lease)}, which deletes its keys."
        case _, CompactionRequest(revision=revision):
            return (
                f"{who} compacts the store, which discards the history before revision {revision}."
            )
    if not written:
        return f"{who}'s request to {exchange.text} succeeds."
    if written[0].value is None:
        return f"{who} deletes {key_text(written[0].key)} {at}."
    lease_text = f", attached to lease {lease_label(written[0].lease)}" if written[0].lease else ""
    return f"{who} writes {written[0]} {at}{lease_text}."


def _describe_store_change(run: Run) -> str:
    """A change that no response has reported in this beat, such as an expiry."""
    store, before = run.store, run.situation.before
    known = max((revision_of(before.member(m), store) for m in before.alive_ids), default=None)
    if known is None:
        return ""
    for step in run.situation.steps:
        for member, event in step.events:
            if isinstance(event, LeaseEnded) and (
                event.revision > known if event.keys else member == store.member.id
            ):
                ends = f"Lease {lease_label(event.lease)} ends"
                if not event.keys:
                    return f"{ends}, but no key is attached to it."
                keys = count(len(event.keys), "key") if event.keys[1:] else key_text(event.keys[0])
                return f"{ends}, so the store deletes {keys}."
    changes = store.changes_at(store.revision) if store.revision > known else []
    if not changes:
        return ""
    if changes[0].is_expiry:
        return f"The key {key_text(changes[0].key)} expires, because its time to live has run out."
    return f"The store now has {_format_versions(changes)}, at {store.unit} {store.revision}."


def _describe_watch(run: Run, client: Client) -> str:
    watch, who = client.watch, _client_name(client)
    if watch is None:
        return ""
    if events := run.new_events(watch):
        if events[1:]:
            return f"{who} receives {len(events)} events, in order."
        if events[0].value is None:
            return f"{who} is notified that {key_text(events[0].key)} is gone."
        return f"{who} is notified of {events[0]}."
    record = watch.record
    if record.watches or record.request_id not in run.situation.before.clients.watching:
        return ""
    if watch.is_compacted:
        return f"{who}'s watch is canceled, because compaction has discarded its next events."
    if run.situation.world.alive(record.member):
        return f"{who} stops watching."
    return f"S{record.member} crashes, which disconnects {who}."
