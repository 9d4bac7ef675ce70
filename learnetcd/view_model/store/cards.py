"""A client's card: one line for what it last learned, and one for whether that is still true.

    has color=red             thinks it has the lock    wrote color=blue
    stale since revision 3    token 2                   ✓ acknowledged

A card has room for one topic. Each function in `TOPICS` describes one, or returns no lines if it
does not apply, and the first that applies gets the card. `beliefs` works out the facts.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from math import ceil
from operator import itemgetter

from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import build_card
from learnetcd.view_model.labels import Label, join_labels, key_label, lease_label, width_in_cells
from learnetcd.view_model.model.board import BoardRow, Card, CountdownRing, Text
from learnetcd.view_model.store import beliefs
from learnetcd.view_model.store.exchanges import Exchange
from learnetcd.view_model.store.run import StoreClient, StoreRun
from learnetcd.view_model.store.versions import (
    SCAN_LIMIT,
    Version,
    key_text,
    latest_version,
    range_text,
)

LINE_WIDTH = 26
MAX_KEYS = 4
"""How many of a client's keys are compared with the store."""
ACKNOWLEDGED = Text("✓ acknowledged", "good")
OUTCOMES = {"pending": "waiting…", "refused": "request rejected", "done": "got a response"}


def build_client_card(run: StoreRun, client: StoreClient) -> Card:
    """Draw a client's belief. The card is red if any line of it is."""
    if not client.exchanges:
        return Card((Text("no request yet", "muted"),))
    for topic in TOPICS:
        if lines := topic(run, client):
            break
    return build_card(*lines)


def lease_row(run: StoreRun) -> BoardRow | None:
    """Etcd's card, since it is etcd that counts a lease down. It has the most urgent lease."""
    candidates = []
    for client in run.clients:
        if lease := beliefs.assumed_lease_id(client):
            live = run.store.lease(lease)
            ring = run.countdown(lease, live.ttl_s) if live else countdown_ring(left_ms=0, ttl_s=1)
            is_recent = live or run.had_lease(lease)
            left_s = ring.fraction * live.ttl_s if live else 0
            candidates.append(((not is_recent, left_s), client, lease, ring))
    if not candidates:
        return None
    _, client, lease, ring = min(candidates, key=itemgetter(0))
    name = _code("lease ", key_label(lease_label(lease)))
    if len(run.clients) > 1 and client.is_named:
        name = Text(Label(key_label(client.name), "'s lease"))
    state = Text("time left" if run.store.lease(lease) else "ended")
    return BoardRow(f"lease {lease}", "etcd", Card((name, state), ring=ring))


def countdown_ring(left_ms: float, ttl_s: int) -> CountdownRing:
    """The time left on a lease."""
    fraction = max(0, left_ms) / (max(1, ttl_s) * 1000)
    return CountdownRing(min(1.0, fraction), duration_text(left_ms))


def duration_text(left_ms: float) -> str:
    """The time left, rounded up: `0.4 s`, `48 s`, `5 min`."""
    seconds = max(0, left_ms) / 1000
    for unit, size in (("d", 86_400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{ceil(seconds / size)} {unit}"
    if seconds < 1:
        return f"{ceil(seconds * 10) / 10:g} s"
    return f"{ceil(seconds)} s"


# --- topics ---------------------------------------------------------------------------------------


def _lock(run: StoreRun, client: StoreClient) -> list[Text]:
    if not (lock := beliefs.last_acquired_lock(run.store, client)):
        return []
    token = _code(f"token {lock.version.revision}")
    if not lock.is_held and beliefs.has_seen_rival(client, lock.version):
        return [Text("lost its place in line", "plain" if lock.knows_of_loss else "bad"), token]
    if not lock.is_held and lock.knows_of_loss:
        return [Text("lost the lock"), token]
    if not lock.is_held:
        return [Text("thinks it has the lock", "bad"), token]
    if lock.is_waiting:
        return [Text("waits in line", "active"), token]
    locks = (beliefs.last_acquired_lock(run.store, other) for other in run.clients)
    held = {
        other.version.key for other in locks if other and other.is_held and not other.is_waiting
    }
    if len(held) > 1:  # "the lock" on two cards would look like a broken lock
        return [_code("holds ", key_text(lock.version.key)), token]
    return [Text("holds the lock"), token]


def _lease(run: StoreRun, client: StoreClient) -> list[Text]:
    lease = beliefs.assumed_lease_id(client)
    if not lease or client.watch or client.exchanges[-1].seen:
        return []
    belief = _code("has lease ", key_label(lease_label(lease)))
    live = run.store.lease(lease)
    if live is None:
        return [belief, Text("but it has ended", "bad")]
    if live.key_count == 0:
        return [belief, Text("no keys", "muted")]
    if live.only_key is not None:
        return [belief, Text(Label("its key: ", key_text(live.only_key)))]
    return [belief, Text(count(live.key_count, "key"))]


def _missing_lease(run: StoreRun, client: StoreClient) -> list[Text]:
    """The client's latest write names a lease that does not exist."""
    finished = (exchange for exchange in client.exchanges if not exchange.is_open)
    writes = [exchange for exchange in finished if exchange.kind not in ("read", "watch")]
    if not writes or "lease not found" not in writes[-1].error:
        return []
    if not client.is_program:  # only a program goes on using it
        return []
    for lease in writes[-1].leases.attached:
        if not run.store.lease(lease):
            belief = _code("uses lease ", key_label(lease_label(lease)))
            return [belief, Text("but it does not exist", "bad")]
    return []


def _lost_update(run: StoreRun, client: StoreClient) -> list[Text]:
    if not (update := beliefs.find_lost_update(run.store, client)):
        return []
    missed = Text(f"never saw {run.store.unit} {update.lost.revision}", "bad")
    return [_code("had read ", update.read.label), missed]


def _watch(run: StoreRun, client: StoreClient) -> list[Text]:
    watch = client.watch
    if watch is None:
        return []
    versions = beliefs.knowledge(client.exchanges).values()
    known = [version for version in versions if watch.keys and version.key in watch.keys]
    if stale := _stale_versions(run, known):
        return stale
    if known:
        newest = _newest(known)
        belief, status = _known_versions(run, newest)
        others = [old for old in known if old not in newest and old.value is not None]
        if others and len(watch.seen) < SCAN_LIMIT:
            belief, status = _listing([version for version in known if version.value is not None])
    else:
        belief = _code(f"{_watch_verb(watch)} ", range_text(watch.keys))
        status = Text("no events yet", "muted")
    if known and watch.is_watching:
        lost = beliefs.find_rolled_back_revision(run, client)
        if lost:
            return [belief, Text(f"but {run.store.unit} {lost} is gone", "bad")]
    if watch.is_compacted:
        return [belief, Text("must read again", "bad")]
    if missed := beliefs.first_unreported_revision(run.store, watch):
        return [belief, Text(f"unaware of {run.store.unit} {missed}", "bad")]
    return [belief, status]


def _watch_verb(watch: Exchange) -> str:
    if watch.is_watching:
        return "watches"
    if watch.is_compacted:
        return "wants"
    return "watched"


def _read(run: StoreRun, client: StoreClient) -> list[Text]:
    last = client.exchanges[-1]
    if last.kind == "read" and last.requested_revision and last.is_done:
        as_of = Text(f"as of {run.store.unit} {last.requested_revision}", "muted")
        return [_code(_format_versions("read", last.seen) or "read no keys"), as_of]
    return [] if last.written else _known_versions(run, last.seen)


def _result(run: StoreRun, client: StoreClient) -> list[Text]:
    """The result of a successful request that read nothing."""
    last = client.exchanges[-1]
    if not last.is_done:
        return []
    if last.written:
        return _written_versions(run, last.written)
    if last.deleted is not None:
        return [_code(f"deleted {count(last.deleted, 'key')}"), ACKNOWLEDGED]
    if last.compacts_at is not None:
        return [_code(f"compacted at {last.compacts_at}"), ACKNOWLEDGED]
    if last.kind == "read":
        return [Text("found no keys")]
    return [_code(last.text), Text("✓ done")] if last.kind == "other" else []


def _comparison(run: StoreRun, client: StoreClient) -> list[Text]:
    """The belief behind a transaction that is pending or has failed."""
    txn = client.exchanges[-1].transaction
    known = beliefs.knowledge(client.exchanges)
    keys = [compare.keys.low for compare in txn.compares[:MAX_KEYS]] if txn else []
    return _known_versions(run, [known[key] for key in keys if key in known])


def _earlier_belief(run: StoreRun, client: StoreClient) -> list[Text]:
    """The last request has told the client nothing, so it believes what it did before."""
    known = _newest(list(beliefs.knowledge(client.exchanges).values()))
    if known and any(known[-1] in exchange.written for exchange in client.exchanges):
        return _written_versions(run, known)
    outcome = client.exchanges[-1].outcome
    return _known_versions(run, known) or [Text(OUTCOMES.get(outcome, "no response"))]


TOPICS: tuple[Callable[[StoreRun, StoreClient], list[Text]], ...] = (
    # These outlast a request.
    _lock,
    _lease,
    _missing_lease,
    _lost_update,
    _watch,
    # These describe the last request.
    _read,
    _result,
    _comparison,
    # This one always applies.
    _earlier_belief,
)


# --- lines ----------------------------------------------------------------------------------------


def _known_versions(run: StoreRun, known: Sequence[Version]) -> list[Text]:
    if not known:
        return []
    if stale := _stale_versions(run, known):
        return stale
    revisions = {version.revision for version in known if version.value is not None}
    if not revisions:
        origin = "up to date"
    elif len(revisions) == 1:
        origin = f"written at {run.store.unit} {max(revisions)}"
    else:
        origin = f"newest from {run.store.unit} {max(revisions)}"
    return [_code(_format_versions("has", known)), Text(origin, "muted")]


def _listing(versions: Sequence[Version]) -> list[Text]:
    """Some keys by their names in the directory that they share: `has oak, elm`, `in /web/`."""
    parent, slash, _ = versions[0].key.rpartition(b"/")
    directory = parent + slash
    if not all(version.key.startswith(directory) for version in versions):
        directory = b""
    within = [replace(version, key=version.key.removeprefix(directory)) for version in versions]
    place = Text(Label("in ", key_text(directory)) if directory else "up to date", "muted")
    for labels in (
        [version.label for version in within],
        [key_text(version.key) for version in within],
    ):
        text = Label("has ", join_labels(labels))
        if width_in_cells(text) <= LINE_WIDTH:
            return [_code(text), place]
    return [_code(f"has {count(len(versions), 'key')}"), place]


def _stale_versions(run: StoreRun, known: Sequence[Version]) -> list[Text]:
    """Describe the version that has been stale for the longest, if any is."""
    stale = [
        (beliefs.superseding_revision(run.store, version), version)
        for version in known[-MAX_KEYS:]
        if beliefs.is_superseded(run.store, version)
    ]
    if not stale:
        return []
    since, version = min(stale, key=lambda pair: pair[0])
    status = f"stale since {run.store.unit} {since}" if since else "but that is stale"
    return [_code("has ", version.label), Text(status, "bad")]


def _written_versions(run: StoreRun, written: Sequence[Version]) -> list[Text]:
    version = written[-1]
    if version.value is None:
        belief = _code("deleted ", key_text(version.key))
    else:
        belief = _code(_format_versions("wrote", written))
    if other := beliefs.find_overwriting_client(run, version):
        return [belief, Text(f"lost: {other.name} overwrote it", "bad")]
    now = latest_version(run.store, version.key)
    if now and now.is_expiry and now.revision > version.revision:
        return [belief, Text("but it has expired", "bad")]
    if beliefs.is_superseded(run.store, version):
        since = beliefs.superseding_revision(run.store, version)
        status = f"replaced at {run.store.unit} {since}" if since else "replaced later"
        return [belief, Text(status, "muted")]
    return [belief, ACKNOWLEDGED]


def _newest(versions: Sequence[Version]) -> list[Version]:
    return [version for version in versions if version.revision == versions[-1].revision]


def _format_versions(verb: str, versions: Sequence[Version]) -> str:
    """`has a=1, b=2`, or `has 5 keys` if they do not fit."""
    if not versions:
        return ""
    text = Label(f"{verb} ", join_labels(version.label for version in versions[:MAX_KEYS]))
    if len(versions) > MAX_KEYS or (len(versions) > 1 and width_in_cells(text) > LINE_WIDTH):
        return f"{verb} {len(versions)} keys"
    return text


def _code(*pieces: str) -> Text:
    return Text(Label(*pieces), style="code")
