"""A client's card: one line for what it last learned, and one for whether that is still true."""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.wire.rpcpb.kv import CompactionRequest, DeleteRangeResponse, TxnRequest
from learnetcd.stage.board import Card, Text
from learnetcd.stage.pictures.keys import beliefs
from learnetcd.stage.pictures.keys.clients import Client, Run
from learnetcd.stage.pictures.keys.exchanges import Exchange, range_text
from learnetcd.stage.pictures.keys.timers import lease_countdown, ttl_countdown
from learnetcd.stage.pictures.keys.versions import (
    Version,
    key_text,
    latest_version,
)
from learnetcd.text import count, format_lease_id, shorten

LINE_WIDTH = 26


def build_client_card(run: Run, client: Client) -> Card:
    """Draw a client's belief. The card is red if any line of it is."""
    if not client.exchanges:
        return Card()
    lines = _lock_lines(run, client) or _lease_lines(run, client) or _key_lines(run, client)
    return Card(
        tuple(replace(line, text=shorten(line.text, LINE_WIDTH)) for line in lines),
        "bad" if any(line.tone == "bad" for line in lines) else "plain",
        lease_countdown(run, client) or ttl_countdown(run, client),
    )


def _monospace_text(text: str) -> Text:
    return Text(text, style="code")


def _lock_lines(run: Run, client: Client) -> list[Text]:
    lock = beliefs.last_acquired_lock(run.store, client)
    if lock is None:
        return []
    token = _monospace_text(f"token {lock.version.revision}")
    if not lock.is_held:
        return [Text("lost the lock" if lock.knows_of_loss else "thinks it has lock", "bad"), token]
    if lock.is_waiting:
        return [Text("waits in line", "active"), token]
    return [Text("holds the lock", "good"), token]


def _lease_lines(run: Run, client: Client) -> list[Text]:
    lease = beliefs.assumed_lease_id(client)
    if not lease or client.watch or client.exchanges[-1].seen:
        return []
    name, leases = f"lease {shorten(format_lease_id(lease), 6)}", run.store.member.v3.store.leases
    if lease not in leases:
        return [_monospace_text(f"has {name}"), Text("but it has ended", "bad")]
    keys = leases.key_count(lease)
    attached = f"tied to {key_text(leases.keys_of(lease)[0])}" if keys == 1 else count(keys, "key")
    return [
        _monospace_text(f"has {name}"),
        Text(attached, "good") if keys else Text("no keys", "muted"),
    ]


def _key_lines(run: Run, client: Client) -> list[Text]:
    store, last = run.store, client.exchanges[-1]
    if update := beliefs.find_lost_update(store, client):
        missed = Text(f"never saw {store.unit} {update.lost.revision}", "bad")
        return [_monospace_text(f"had read {update.read}"), missed]
    if client.watch:
        return _watcher_lines(run, client, client.watch)
    if last.kind == "read" and last.requested_revision and last.is_done:
        at = Text(f"as of {store.unit} {last.requested_revision}", "muted")
        return [_monospace_text(_format_versions("read", list(last.seen)) or "read no keys"), at]
    if last.seen and not last.written:
        return _known_version_lines(run, list(last.seen))
    if last.is_done and (lines := _result_lines(run, last)):
        return lines
    # The request has told it nothing, so the client still believes what it did before.
    knowledge = beliefs.knowledge(client.exchanges)
    compares = last.message.compare[:4] if isinstance(last.message, TxnRequest) else ()
    if compared := [knowledge[compare.key] for compare in compares if compare.key in knowledge]:
        return _known_version_lines(run, compared)
    if last.record.outcome == "refused" and not (last.kind == "read" and knowledge):
        return [Text("request rejected", "bad")]
    known = _newest_versions(list(knowledge.values()))
    if known and not any(known[-1] in exchange.seen for exchange in client.exchanges):
        return _write_lines(run, known)
    return _known_version_lines(run, known)


def _newest_versions(versions: list[Version]) -> list[Version]:
    return [version for version in versions if version.revision == versions[-1].revision]


def _known_version_lines(run: Run, known: list[Version]) -> list[Text]:
    store = run.store
    if stale := [
        (since, v) for v in known[-4:] if (since := beliefs.superseding_revision(store, v))
    ]:
        since, version = min(stale, key=lambda pair: pair[0])
        return [_monospace_text(f"has {version}"), Text(f"stale since {store.unit} {since}", "bad")]
    if not known:
        return []
    revision = max(version.revision for version in known)
    return [
        _monospace_text(_format_versions("has", known)),
        Text(f"from {store.unit} {revision}", "muted"),
    ]


def _watcher_lines(run: Run, client: Client, watch: Exchange) -> list[Text]:
    versions = beliefs.knowledge(client.exchanges).values()
    known = [version for version in versions if watch.keys and version.key in watch.keys]
    stale = [version for version in known[-4:] if beliefs.superseding_revision(run.store, version)]
    lines = _known_version_lines(run, stale or _newest_versions(known))
    if stale:
        return lines
    if lines and (lost := beliefs.find_rolled_back_revision(run, client)) and watch.record.watches:
        return [lines[0], Text(f"but {run.store.unit} {lost} is gone", "bad")]
    verb = "watches" if watch.record.watches else "wants" if watch.is_compacted else "watched"
    lines = lines or [
        _monospace_text(f"{verb} {range_text(watch.keys)}"),
        Text("no events yet", "muted"),
    ]
    if watch.is_compacted:
        return [lines[0], Text("must read again", "bad")]
    if revision := beliefs.first_unreported_revision(run.store, watch):
        return [lines[0], Text(f"unaware of {run.store.unit} {revision}", "bad")]
    return lines


def _result_lines(run: Run, exchange: Exchange) -> list[Text]:
    """The result of a successful request that read nothing."""
    done = Text("✓ acknowledged", "good")
    if exchange.written:
        return _write_lines(run, list(exchange.written))
    if isinstance(exchange.response, DeleteRangeResponse):
        return [_monospace_text(f"deleted {count(exchange.response.deleted, 'key')}"), done]
    if isinstance(exchange.message, CompactionRequest):
        return [_monospace_text(f"compacted at {exchange.message.revision}"), done]
    if exchange.kind == "read":
        return [Text("found no keys", "muted")]
    return [_monospace_text(exchange.text), done] if exchange.kind == "other" else []


def _write_lines(run: Run, written: list[Version]) -> list[Text]:
    version = written[-1]
    is_delete = version.value is None
    what = _monospace_text(
        f"deleted {key_text(version.key)}" if is_delete else _format_versions("wrote", written)
    )
    if other := beliefs.find_overwriting_client(run, version):
        return [what, Text(f"lost: {other.name} overwrote it", "bad")]
    now = latest_version(run.store, version.key)
    if now and now.is_expiry and now.revision > version.revision:
        return [what, Text("but it has expired", "bad")]
    if since := beliefs.superseding_revision(run.store, version):
        return [what, Text(f"replaced at {run.store.unit} {since}", "muted")]
    return [what, Text("✓ acknowledged", "good")]


def _format_versions(verb: str, versions: list[Version]) -> str:
    """`has a=1, b=2`, or `has 5 keys` if they do not fit."""
    text = f"{verb} {', '.join(map(str, versions[:4]))}" if versions else ""
    return f"{verb} {len(versions)} keys" if versions[1:] and len(text) > LINE_WIDTH else text
