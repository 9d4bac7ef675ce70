"""The view model as JSON, for the browser."""

from collections.abc import Iterator
from dataclasses import fields, is_dataclass
from itertools import pairwise, zip_longest
from typing import Any

from learnetcd.view_model.code import CodeView
from learnetcd.view_model.labels import Label
from learnetcd.view_model.labels.fitting import forms_by_label
from learnetcd.view_model.layout.member_map.plan import IMAGES, plan_image
from learnetcd.view_model.model import (
    Beat,
    Client,
    Frame,
    Member,
    Message,
    Meter,
    StageView,
    Tile,
    board,
)
from learnetcd.view_model.model.board import Board
from learnetcd.view_model.model.log_grid import LogGrid
from learnetcd.view_model.model.sentence import Sentence
from learnetcd.view_model.model.stores import StoreRow, Stores

MIN_BOARD_LABEL_WIDTH = 14
"""A board in the browser wraps its text, so it needs no narrower form of a label."""

_SOURCE_FIELDS: dict[type, tuple[str, ...]] = {
    Beat: ("occurrences", "named_members", "written_caption", "continues_round", "differences"),
    Frame: ("quorum", "keeps_votes", "max_timeout_ms", "voters"),
    Member: ("copies", "is_new", "reports_log", "alarms", "may_be_learner"),
    Tile: ("is_forgotten",),
    Message: ("entry_indexes", "purpose"),
    Meter: ("voters", "verdict", "coming"),
    Stores: ("key_count", "api"),
    board.BoardRow: ("holds", "shows_image"),
    board.CountdownRing: ("measures",),
    board.Tile: ("verb",),
    CodeView: ("traced_step", "whole_lines", "method"),
    StageView: ("single_steps", "lanes", "is_own"),
}
"""A browser gets what is built from these: the meters, the diagram's rows, and a status."""

_OPTIONAL_FIELDS = ("stores", "needs", "follows_requests", "aside", "lead_in")
"""A browser gets these only if they are set, so that the page of a scene does not grow."""

_JSON_PROPERTIES: dict[type, tuple[str, ...]] = {
    Member: ("status", "term_wordings", "timer_note"),
    Client: ("status",),
    StoreRow: ("notes",),
    Stores: ("headings",),
    Frame: (
        "shown_votes",
        "tags",
        "pending",
        "extra_votes",
        "message_texts",
        "timer_scale_ms",
        "follows_requests",
    ),
    Beat: ("sentence", "speed", "own_elements", "lead_in"),
}


def to_json(value: object) -> Any:  # noqa: ANN401 - JSON of any shape
    """Convert any value of this module to dicts and lists, with the same field names.

    To keep pages small, each frame of a beat's waypoints is a list of changes to the previous one,
    starting from `ready`: `[["members.1.role", "candidate"], ...]`. A beat or a board with long
    labels also has their shorter `forms`, and a member's map has its plans.
    """
    if isinstance(value, Beat):
        names = [name for name in _set_names(value) if name != "waypoints"]
        frames = [frame for point in value.waypoints for frame in (point.frame, point.ready)]
        changes = [list(_changes(*pair)) for pair in pairwise([value.ready, *frames])]
        converted = {name: to_json(getattr(value, name)) for name in names}
        return converted | {"waypoints": changes} | _forms(value)
    if is_dataclass(value):
        return {name: to_json(getattr(value, name)) for name in _set_names(value)} | _forms(value)
    if isinstance(value, tuple | list):
        return [to_json(item) for item in value]
    return str(value) if isinstance(value, Sentence | Label) else value


def _forms(value: object) -> dict[str, Any]:
    match value:
        case Board(is_map=True):
            return {"maps": {size: to_json(plan_image(value, size)) for size in IMAGES}}
        case Board():
            forms = forms_by_label(value.labels, MIN_BOARD_LABEL_WIDTH)
        case Beat(after=Frame(log_grid=LogGrid() as grid)):
            forms = forms_by_label(grid.labels)
        case Beat(board=None, before=before, after=after):
            statuses = {client.status for client in after.clients}
            flying = {flight.message.label for flight in value.flights}
            frames = [before, *(hop.after for hop in value.hops)]
            rows = [row for frame in frames if frame.stores for row in frame.stores.rows]
            cells = {cell for row in rows for cell in row.cells}
            forms = forms_by_label(before.labels | after.labels | statuses | flying | cells)
        case _:
            return {}
    return {"forms": forms} if forms else {}


def _set_names(value: object) -> list[str]:
    names = _json_names(value)
    return [name for name in names if name not in _OPTIONAL_FIELDS or getattr(value, name)]


def _json_names(value: object) -> list[str]:
    assert is_dataclass(value)
    omitted = _SOURCE_FIELDS.get(type(value), ())
    names = [field.name for field in fields(value) if field.name not in omitted]
    return [*names, *_JSON_PROPERTIES.get(type(value), ())]


def _changes(old: object, new: object, *path: str) -> Iterator[list[Any]]:
    """The paths at which two values differ, each with its new value."""
    if old == new:
        return
    if not old and path[-1] in _OPTIONAL_FIELDS:  # the browser has nothing to add an item to
        yield [".".join(path), to_json(new)]
    elif is_dataclass(old) and is_dataclass(new):
        for name in _json_names(new):
            if name != "pending":  # a waypoint has no messages, but the replies are still coming
                yield from _changes(getattr(old, name), getattr(new, name), *path, name)
    elif isinstance(old, tuple) and isinstance(new, tuple) and len(old) <= len(new):
        for index, items in enumerate(zip_longest(old, new)):
            yield from _changes(*items, *path, str(index))
    else:
        yield [".".join(path), to_json(new)]
