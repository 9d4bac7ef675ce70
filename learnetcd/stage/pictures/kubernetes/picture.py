"""The whole picture: objects, cards, and the arrows of the calls in one beat."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from itertools import islice

from learnetcd.core.kubernetes.keys import PREFIX
from learnetcd.core.kubernetes.objects import format_object_name
from learnetcd.core.mvcc.key_range import end_of_prefix
from learnetcd.core.mvcc.key_space import KeySpace
from learnetcd.simulator.kubernetes.objects import API_VERSIONS
from learnetcd.simulator.kubernetes.watch_cache import WATCH_CACHE, WatchCache, watch_cache
from learnetcd.simulator.language.scene_commands import YOU
from learnetcd.simulator.world import World
from learnetcd.stage.board import Arrow, Board, Line, Marker, Row, Tile, Tone
from learnetcd.stage.pictures.keys.versions import most_up_to_date_member
from learnetcd.stage.pictures.kubernetes import cards, texts
from learnetcd.stage.pictures.kubernetes.calls import (
    DIRECT,
    KUBECTL,
    Call,
    etcd_request_from_record,
    recent_calls,
)
from learnetcd.stage.pictures.kubernetes.objects import (
    ObjectGrid,
    is_system_object,
    newest_key_store,
    tile_id,
)
from learnetcd.stage.pictures.picture import BeatContext, Picture
from learnetcd.stage.pictures.store import STORE

MAX_CARDS = 3
MAX_ARROWS = 3


def draw(situation: BeatContext) -> Board:
    """Draw the objects, and the programs that used them most recently."""
    world, keys = situation.world, _keys(situation)
    calls = recent_calls(situation, keys)
    current = [call for call in calls if call.is_in_beat(situation)]
    caches = _caches(world)
    cursors = [cache.resource_version for cache in caches.values()]
    objects = ObjectGrid(situation, keys, current, cursors)
    overwritten = cards.lost_updates(calls)
    tiles = tuple(objects.tiles(overwritten))

    errors = ["", *(call.error for call in calls if call.intent.program == WATCH_CACHE)]
    cache_rows = [
        cards.cache_row(kind, cache, keys, world, errors[-1]) for kind, cache in caches.items()
    ]
    fixed = [*cache_rows, *filter(None, [cards.etcd_row(world)])]
    # A real cluster needs room for its other keys and for the progress of the commit.
    room = 1 if world.setup.beginnings else MAX_CARDS - len(fixed)
    actors = [
        Row(_row_id(call), texts.short_text(call.actor), card)
        for call in _latest_calls(calls, current, room)
        for card in [cards.build_call_card(call, keys, situation, overwritten)]
    ]
    counts_pods = "Pod" in caches or any(call.intent.verb == "reconcile" for call in calls)
    object_rows = objects.rows(counts_pods=counts_pods or bool(world.setup.beginnings))
    rows = (*object_rows, *actors, *fixed)

    lines = list(objects.lines())
    for row, cache in zip(cache_rows, caches.values(), strict=True):
        tone = row.card.tone if row.card else "good"
        last = objects.column(cache.resource_version)
        lines.append(Line(f"cursor {row.id}", row.id, -1, last, tone, is_cursor=True))
    ids = {part.id for part in tiles} | {part.id for part in rows}
    arrows = [*_call_arrows(current, objects), *_event_arrows(situation, caches)]
    return Board(
        "resourceVersion",
        tuple(map(str, objects.revisions)),
        rows,
        tiles,
        tuple(lines),
        tuple(objects.bands()),
        tuple(
            Marker(f"overwritten {tile.id}", tile.row, tile.first, "cross", "lost", "bad")
            for tile in tiles
            if tile.id in overwritten
        ),
        tuple(arrow for arrow in arrows if {arrow.source, arrow.target} <= ids),
        _description(rows, tiles, objects),
    )


def describe(situation: BeatContext) -> str:
    """Report the last request that was answered in a beat."""
    keys = _keys(situation)
    for call in reversed(recent_calls(situation, keys)):
        for access in reversed(call.accesses):
            if access.record.answered_in <= situation.before.step:
                continue
            actor, name = texts.short_text(call.actor), texts.label(access.key)
            if call.intent == DIRECT:
                if name and len(access.found or ()) == 1:
                    return f"{actor} reads the key of {name} from etcd, without the apiserver."
                return STORE.describe(situation)
            if call.actor == call.intent.program and call.actor != KUBECTL:
                actor = (
                    f"The {actor}" if call.intent.verb == "reconcile" else f"The {actor.lower()}"
                )
            if access.write and access.write_revision:
                verb, version = access.write.verb, access.write_revision
                return f"{actor} {verb}s {name}, at resourceVersion {version}."
            if access.write:
                return f"{actor} tries to {access.write.verb} {name}, and gets {access.error}."
            if access.found is not None and not name:
                kind = call.intent.kind if call.intent.verb == "list" else "object"
                found = call.listed if call.intent.verb == "list" else len(access.found)
                return f"{actor} lists the {kind}s, and finds {found or 'none'}."
            if access.found:
                return f"{actor} reads {name}, at resourceVersion {access.found[0].mod_revision}."
            if access.found is not None:
                return f"{actor} looks for {name}, which does not exist."
    return ""


def progress(world: World, member: int) -> Hashable:
    """Summarize the responses that the apiserver has received."""
    records = world.clients.latest(20)
    return tuple(record.request_id for record in records if record.answer is not None)


def has_objects(world: World) -> bool:
    """Whether the store has Kubernetes objects, or an apiserver has just tried to write one."""
    keys = newest_key_store(world) or KeySpace()
    records = islice(keys.newest.items(PREFIX, end_of_prefix(PREFIX)), 20)
    accesses = map(etcd_request_from_record, world.clients.latest(20))
    return any(format_object_name(key, record.kv.value) for key, record in records) or any(
        access and access.write for access in accesses
    )


def _keys(situation: BeatContext) -> KeySpace:
    member = most_up_to_date_member(situation)
    return member.v3.store.keys if member else KeySpace()


def _caches(world: World) -> dict[str, WatchCache]:
    """The watch cache that was connected last. The real apiserver runs without one."""
    if world.setup.beginnings:
        return {}
    caches = [(kind, cache) for kind in API_VERSIONS if (cache := watch_cache(world, kind))]
    return dict(sorted(caches, key=lambda pair: pair[1].watch_id)[-1:])


def _latest_calls(calls: Sequence[Call], current: Sequence[Call], room: int) -> list[Call]:
    """The last call of each of the most recent actors, in the order of their first appearance."""
    latest = {
        call.actor: call
        for call in calls
        if call.intent.program != WATCH_CACHE
        if call in current
        or call.intent.kind
        or (call.intent == DIRECT and call.accesses[0].record.outcome != "ended")
        or not all(is_system_object(access.key) for access in call.accesses)
    }
    yours, unnamed = latest.get(YOU), latest.get(KUBECTL)
    is_superseded = yours and unnamed and unnamed.last_step < yours.last_step
    if is_superseded and any(call.actor == YOU and call.intent != DIRECT for call in calls):
        del latest[KUBECTL]  # the user has taken over kubectl, which needs only one card
    shown = sorted(latest.values(), key=lambda call: call.last_step)[-room:]
    return [call for call in latest.values() if call in shown]


def _row_id(call: Call) -> str:
    return f"actor {call.actor}"


def _call_arrows(calls: Sequence[Call], objects: ObjectGrid) -> Iterator[Arrow]:
    """The last writes in this beat, or else what the last call read."""
    writes = [
        (call, access, access.write.verb if call.intent.verb == "reconcile" else call.intent.verb)
        for call in calls
        for access in call.accesses
        if access.write and (access.write_revision or access is objects.attempt)
    ]
    for call, access, verb in writes[-MAX_ARROWS:]:
        target = tile_id(access.key, access.write_revision or objects.keys.revision + 1)
        tone: Tone = "bad" if access.error else "active"
        yield Arrow(f"write {access.record.request_id}", _row_id(call), target, verb, tone)
    if writes or not calls or not calls[-1].accesses:
        return
    call = calls[-1]
    is_list = call.intent.verb in ("list", "watch")
    row = cards.CACHE_ROW if call.intent.program == WATCH_CACHE else _row_id(call)
    for kv in (call.accesses[0].found or ())[-MAX_ARROWS:]:
        tile = tile_id(kv.key, kv.mod_revision)
        if call.error and not is_list:
            yield Arrow(f"rejected {tile}", row, tile, "rejected", "bad")
        else:
            yield Arrow(f"read {tile}", tile, row, "list" if is_list else "read")


def _event_arrows(situation: BeatContext, caches: dict[str, WatchCache]) -> Iterator[Arrow]:
    """The last event that reached a watch cache in this beat."""
    for kind, cache in caches.items():
        before = watch_cache(situation.before, kind)
        if before and before.watch_id == cache.watch_id and before.kvs != cache.kvs:
            revision = cache.resource_version
            changed = [key for key, kv in cache.kvs.items() if kv.mod_revision == revision]
            for key in changed or sorted(before.kvs.keys() - cache.kvs.keys())[-1:]:
                yield Arrow(f"event {revision}", tile_id(key, revision), cards.CACHE_ROW, "event")


def _description(rows: Sequence[Row], tiles: Sequence[Tile], objects: ObjectGrid) -> str:
    sentences = [f"etcd is at revision {objects.keys.revision}."]
    for row in rows:
        parts = [
            f"{tile.text} at resourceVersion {objects.revisions[tile.first]}"
            for tile in tiles
            if tile.row == row.id
        ]
        parts += [line.text for line in (*(row.card.lines if row.card else ()), *row.notes)]
        sentences.append(f"{row.label}: {', '.join(parts)}.")
    return " ".join(sentences)


KUBERNETES = Picture("kubernetes", "Show Kubernetes", draw, describe, progress)
