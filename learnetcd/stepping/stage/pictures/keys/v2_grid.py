"""The grid of a v2 store, which has only the current values, and a buffer of recent events."""

from collections.abc import Iterator

from learnetcd.stepping.stage.pictures.keys.clients import SimulatedRun
from learnetcd.stepping.stage.pictures.keys.timers import ttl_notes
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import Axis
from learnetcd.view_model.labels import width_in_cells
from learnetcd.view_model.model.board import BoardRow, Part, Text, Tile
from learnetcd.view_model.store.grid import (
    MAX_COLUMNS,
    choose_keys,
    draw_discarded,
    draw_key,
    recent_axis,
)
from learnetcd.view_model.store.versions import SCAN_LIMIT, changes_since

WIDE_COLUMNS = 4
"""How many columns there are if a v2 event is longer than `SHORT_EVENT_WIDTH`."""
SHORT_EVENT_WIDTH = 12


def draw_v2(run: SimulatedRun, room: int) -> tuple[Axis, list[Part]]:
    """Draw the values in one column, unless the events matter: they are what a watcher follows."""
    is_watched = any(exchange.kind == "watch" for exchange in run.exchanges)
    if not is_watched and run.store.member.store.history.capacity >= MAX_COLUMNS:
        axis = Axis(run.store.revision, run.store.revision)
        return axis, [*_draw_values(run, axis, room)]
    axis = recent_axis(run, first_write=1)
    events = changes_since(run.store, axis.first)
    if any(width_in_cells(event.label) > SHORT_EVENT_WIDTH for event in events):
        axis = recent_axis(run, first_write=1, columns=WIDE_COLUMNS)
    return axis, [*_draw_values(run, axis, room - 1), *_draw_events(run, axis)]


def _draw_values(run: SimulatedRun, axis: Axis, room: int) -> Iterator[Part]:
    """Draw each key's current value, noting the old one if this beat has replaced it."""
    keys, hidden = choose_keys(run, changes_since(run.store, axis.last - MAX_COLUMNS), room)
    for key in sorted(keys):
        current, *older = run.store.history(key)
        was = ""
        if older and current.revision > run.revision_before and older[0].value is not None:
            was = older[0].value_text
        notes = ttl_notes(run.context, run.store.member, current)
        yield from draw_key(run, axis, [current], was, notes)
    if hidden:
        # Counting stops after `SCAN_LIMIT` nodes, some of which may be directories.
        is_counted = run.store.key_count < SCAN_LIMIT // 2
        text = count(hidden, "more key") if is_counted else "many more keys"
        yield BoardRow("more", "…", notes=(Text(text, "muted"),))


def _draw_events(run: SimulatedRun, axis: Axis) -> Iterator[Part]:
    yield BoardRow("events", "events")
    for event in changes_since(run.store, axis.first):
        column = axis.column(event.revision)
        yield Tile(event.event_id, "events", column, column, event.label, "plain")
    yield from draw_discarded(run, axis, "events dropped")
