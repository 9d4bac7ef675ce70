"""The picture Data: a v3 store's keys by revision, with its clients, watchers and leases.

It needs no member and no trio, so it also draws a bare store:

    >>> from learnetcd.tiny.v3.store import Store
    >>> from learnetcd.tiny.v3.watch import Watcher
    >>> store = Store()
    >>> watcher = Watcher(api.Watch(api.only("x")), store)
    >>> put = api.Put("x", "1")
    >>> exchange = Exchange("Alice", put, store.apply(put))
    >>> board = draw_store(Keyspace.of(store), [exchange], [Cursor.of(watcher)])
    >>> [row.label for row in board.rows]
    ['x', 'Alice', 'watcher']

`view_model.focus.boards.with_boards` makes a beat of two boards.
"""

from collections.abc import Iterator, Mapping, Sequence

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_clients import (
    Cursor,
    Exchange,
    Replica,
    change_label,
    compare_label,
    conditions_of,
    outcome_label,
)
from learnetcd.tiny_stepper.drawing.frames.v3_commands import command_label
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, Version
from learnetcd.tiny_stepper.drawing.frames.v3_labels import (
    key_name,
    keys_name,
    lease_name,
    text_of,
)
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import Axis, build_board
from learnetcd.view_model.labels import Label, option, value_label
from learnetcd.view_model.model.board import (
    MAX_NOTES,
    REVISION_AXIS,
    Board,
    BoardArrow,
    BoardRow,
    Card,
    ColumnBand,
    CountdownRing,
    Line,
    Marker,
    Part,
    Text,
    Tile,
    TileStyle,
    Tone,
)

MAX_REVISIONS = 7
MAX_FUTURE = 2
MAX_KEYS = 4
MAX_LEASES = 2


def draw_store(
    store: Keyspace,
    exchanges: Sequence[Exchange] = (),
    cursors: Sequence[Cursor] = (),
    *,
    left_ms: Mapping[int, int] | None = None,
    uncompacted: Keyspace | None = None,
    owner: str = "The",
    replicas: Sequence[Replica] = (),
) -> Board:
    """Draw a store, with a card for each exchange and a bar for each cursor.

    `left_ms` has the time of each lease whose clock is running. With `uncompacted`, a copy from
    before the latest compaction, the versions that it has dropped stay visible as outlines.
    """
    reached = [one.revision for one in cursors] + [one.revision for one in replicas]
    first = max(1, min(2, store.revision, *reached))
    # A wrong store may hold a version from beyond its own revision.
    last = max([store.revision, *(version.revision for version in store.history)])
    axis = Axis(first, last)
    if last - first >= MAX_REVISIONS:
        axis = Axis(last - MAX_REVISIONS + 2, last, is_cut=True)
    ahead = [cursor.start - last for cursor in cursors if _has_moved_back(cursor)]
    axis = axis._replace(future=min(max([0, *ahead]), MAX_FUTURE))
    now = axis.column(store.revision)
    parts: list[Part] = [ColumnBand("now", now, now, "tinted")]
    if store.compacted > 1 and axis.column(store.compacted) > 0:
        parts.append(
            ColumnBand("gone", 0, axis.column(store.compacted - 1), "hatched", "compacted")
        )
    dropped = set(uncompacted.history) - set(store.history) if uncompacted else set()
    dropped = {version for version in dropped if version.revision <= store.compacted}
    history = sorted(
        [*dropped, *store.history], key=lambda version: (version.revision, version.key)
    )
    requested = {_key_of(exchange.request) for exchange in exchanges}
    parts += _keys(history, dropped, axis, requested)
    for replica in replicas:
        parts += _replica(replica, axis)
    for number, exchange in enumerate(exchanges):
        parts += _client(f"client {number}", exchange, store)
    for number, cursor in enumerate(cursors):
        parts += _watcher(f"watcher {number}", cursor, history, dropped, axis, store.compacted)
    parts += _leases(store, left_ms or {})
    summary = f"{owner} store is at revision {store.revision}."
    return build_board(REVISION_AXIS, axis.labels, parts, summary)


def _tile_id(key: str, revision: int) -> str:
    return f"key {key} at {revision}"


def _key_of(request: object) -> str:
    match request:
        case api.Put(key) | api.Txn([api.Compare(key), *_]):
            return key
        case api.Range(keys) | api.Delete(keys):
            return keys.start
    return ""


def _keys(
    history: Sequence[Version], dropped: set[Version], axis: Axis, requested: set[str]
) -> Iterator[Part]:
    """A row for each key that a client has asked for, and for those that have changed last."""
    histories: dict[str, list[Version]] = {}
    for version in history:
        versions = histories.pop(version.key, [])
        versions.append(version)
        histories[version.key] = versions
    keys = sorted(histories, key=lambda key: key in requested)[-MAX_KEYS:]
    for key in sorted(keys):
        yield from _key(histories[key], dropped, axis)
    if hidden := len(histories) - len(keys):
        yield BoardRow("more", "…", notes=(Text(count(hidden, "more key"), "muted"),))
    elif not keys:
        yield BoardRow("empty", "", notes=(Text("no keys yet", "muted"),))


def _key(versions: Sequence[Version], dropped: set[Version], axis: Axis) -> Iterator[Part]:
    current = versions[-1]
    row = f"key {current.key}"
    notes = (Text(lease_name(current.lease), "active"),) if current.lease else ()
    yield BoardRow(row, key_name(current.key), notes=notes, is_code=True)
    by_column = {axis.column(version.revision): version for version in versions}
    ends = [*list(by_column)[1:], axis.column(axis.last)]
    for (column, version), end in zip(by_column.items(), ends, strict=True):
        id_ = _tile_id(version.key, version.revision)
        text = "deleted" if version.value is None else value_label(text_of(version.value))
        if version in dropped:
            yield Tile(id_, row, column, column, text, "muted", "dashed")
        elif version.value is None:
            yield Tile(id_, row, column, column, text, "muted")
        else:
            style: TileStyle = "filled" if version is current else "outline"
            yield Tile(id_, row, column, column, text, "good", style)
            if end > column:
                yield Line(f"life of {id_}", row, column, end)


def _replica(replica: Replica, axis: Axis) -> Iterator[Part]:
    """A bar up to the revision that a member has reached."""
    row = f"store of {replica.name}"
    yield BoardRow(row, f"{replica.name}, cut off" if replica.is_cut_off else replica.name)
    last = axis.column(replica.revision)
    yield Tile(f"{row} at {replica.revision}", row, 0, last, f"at {replica.revision}", "plain")


def _client(row: str, exchange: Exchange, store: Keyspace) -> Iterator[Part]:
    """A request, with the version that it has read, or with what its conditions have met."""
    request, response = exchange.request, exchange.response
    status = Text("waiting…", "active")
    if response:
        status = Text(outcome_label(request, response, exchange.options))
        if not response.succeeded:
            status = Text(status.text, style="refusal")
    elif exchange.error:
        status = Text(exchange.error.removeprefix("mvcc: required "), "bad")
    notes = [Text(exchange.remark, "bad")] if exchange.remark else []
    evidence = []
    if isinstance(request, api.Txn):
        conditions = conditions_of(store, request, response) if response else []
        for condition in sorted(conditions, key=lambda condition: condition.holds):
            verdict = "true" if condition.holds else "false"
            text = Label("if ", compare_label(condition.compare), f": {verdict}")
            tone: Tone = "good" if condition.holds else "plain"
            notes += Text(text, tone), Text(condition.finding, tone)
            if condition.met:
                evidence.append(_tile_id(condition.met.key, condition.met.revision))
        if not conditions:
            notes += (Text(Label("if ", compare_label(compare))) for compare in request.compares)
    lines = Text(command_label(request, exchange.options), style="code"), status
    card = Card(lines, status.tone)
    yield BoardRow(
        row, exchange.client, card, notes=tuple(notes[:MAX_NOTES]), evidence=tuple(evidence)
    )
    if response and isinstance(request, api.Range) and request.keys == api.only(request.keys.start):
        for kv in (kv for result in response.results for kv in result.kvs):
            yield BoardArrow(f"{row} read", _tile_id(kv.key, kv.mod_revision), row, "read")


def _watcher(
    row: str,
    cursor: Cursor,
    history: Sequence[Version],
    dropped: set[Version],
    axis: Axis,
    compacted: int,
) -> Iterator[Part]:
    """A bar up to a watcher's position, and each change that it lacks: a cross if that is gone."""
    start = option(f"rev={cursor.start}" if cursor.start else "", " --{}")
    command = Text(Label("watch ", keys_name(cursor.keys), start), style="code")
    if _has_moved_back(cursor):
        yield from _moved_watcher(row, cursor, command, axis)
        return
    is_overtaken = cursor.revision + 1 < compacted
    problem = cursor.problem or ("overtaken by a compaction" if is_overtaken else "")
    status = Text(problem, "bad") if problem else Text(f"up to revision {cursor.revision}")
    lacking = [one for one in history if one.revision > cursor.revision and one.key in cursor.keys]
    notes = []
    if problem:
        for version in lacking:
            if version in dropped:
                notes.append(Text(Label("missed ", change_label(version)), "bad"))
            else:
                state = "still stored: " if is_overtaken else "not sent: "
                notes.append(Text(Label(state, change_label(version))))
        gone = {axis.column(version.revision) for version in lacking if version in dropped}
        for column in sorted({axis.column(version.revision) for version in lacking}):
            if column in gone:
                yield Marker(f"{row} lacks {column}", row, column, "cross", tone="bad")
            else:
                yield Marker(f"{row} lacks {column}", row, column, "dot")
        if len(notes) > MAX_NOTES:
            notes[MAX_NOTES - 1 :] = [Text(f"and {len(notes) - MAX_NOTES + 1} more", "bad")]
    if skipped := _skipped(cursor, dropped):
        status = Text(Label("missed ", change_label(skipped[-1])), "bad")
        for column in sorted({axis.column(version.revision) for version in skipped}):
            yield Marker(f"{row} lacks {column}", row, column, "cross", tone="bad")
    sent = [*cursor.with_latest, cursor.latest] if cursor.latest and not problem else []
    if early := [str(version.revision) for version in sent if version.revision < cursor.start]:
        status = Text(f"got {', '.join(early)}: before its start", "bad")
    yield BoardRow(row, cursor.name, Card((command, status)), notes=tuple(notes))
    column = axis.column(cursor.revision)
    since = cursor.start or _implied_start(cursor, history)
    if not early and (cursor.start or since <= cursor.revision):
        first = axis.column(since) if axis.first < since <= cursor.revision else -1
        yield Line(
            f"{row} cursor", row, first, column, "bad" if problem else "active", is_cursor=True
        )
    for number, version in enumerate(reversed(sent)):
        id_ = f"{row} event {number}" if number else f"{row} event"
        tone: Tone = "bad" if version.revision < cursor.start else "active"
        yield BoardArrow(id_, _tile_id(version.key, version.revision), row, tone=tone)


def _implied_start(cursor: Cursor, history: Sequence[Version]) -> int:
    """A watch from now on starts after the changes to its keys that it was never sent."""
    if cursor.received is None:
        return 0
    passed = (one for one in history if one.key in cursor.keys and one.revision <= cursor.revision)
    return max((one.revision + 1 for one in passed if one not in cursor.received), default=0)


def _has_moved_back(cursor: Cursor) -> bool:
    return cursor.revision + 1 < cursor.start


def _moved_watcher(row: str, cursor: Cursor, command: Text, axis: Axis) -> Iterator[Part]:
    """An arrow from the revision that a watcher has asked for to the one that it will get."""
    status = Text(f"moved back to revision {cursor.revision + 1}", "bad")
    yield BoardRow(row, cursor.name, Card((command, status)))
    axis = axis._replace(last=axis.last + axis.future)
    asked = axis.column(cursor.start)
    actual = axis.column(cursor.revision + 1)
    yield Tile(f"{row} asked", row, asked, asked, "asked", "muted", "dashed")
    yield Tile(f"{row} next", row, actual, actual, "next", "bad")
    yield BoardArrow(f"{row} moved", f"{row} asked", f"{row} next", tone="bad")


def _skipped(cursor: Cursor, dropped: set[Version]) -> list[Version]:
    """The compacted changes that a watcher has passed without getting them."""
    if cursor.received is None or not cursor.start:
        return []
    passed = (one for one in dropped if cursor.start <= one.revision <= cursor.revision)
    return sorted(one for one in passed if one.key in cursor.keys and one not in cursor.received)


def _leases(store: Keyspace, left_ms: Mapping[int, int]) -> Iterator[Part]:
    """The leases that end first, each with its clock."""
    for id_ in sorted(store.leases, key=lambda id_: left_ms.get(id_, 0))[:MAX_LEASES]:
        ttl_s = store.leases[id_].ttl_s
        ring = CountdownRing(1.0, "no clock", measures="stopped-time")
        if id_ in left_ms:
            fraction = min(1, left_ms[id_] / max(1, 1000 * ttl_s))
            ring = CountdownRing(fraction, f"{left_ms[id_] / 1000:.1f} s")
        keys = sum(version.lease == id_ for version in store.current.values())
        card = Card((Text(f"TTL {ttl_s} s, {count(keys, 'key')}"),), ring=ring)
        yield BoardRow(f"lease {id_}", lease_name(id_), card)
