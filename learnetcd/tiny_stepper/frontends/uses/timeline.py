"""The picture of a system's run: a lane for each program, with time from left to right.

           time →   0.0 s     0.5 s    4.0 s     5.0 s     8.5 s
    Alice's lease  [     lease       ][expired]
             etcd  [ rev 2 ]
                       ▲
            Alice  [token 2]─[paused]                    [write 2]
              Bob  ───────────────────[token 3]─[write 3]    │
                                                    ▼        ▼
          Storage                               [ done ] [rejected]

Only a few columns fit, so the steps that matter least to the story make way for later ones.
An ellipsis on the axis marks their place.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby
from typing import NamedTuple

from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import Event, Verdict, missed_writes
from learnetcd.tiny_stepper.frontends.uses.captions import OUTCOMES
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.labels import abbreviation, join_labels
from learnetcd.view_model.model.board import (
    TIME_AXIS,
    Board,
    BoardArrow,
    BoardRow,
    Line,
    Part,
    Text,
    Tile,
    TileStyle,
    Tone,
)

MAX_COLUMNS = 7
INSTANT_S = 0.1
ETCD = " etcd"
OUTSIDE = " outside"
"""The IDs of two rows. No program's name begins with a space."""
VERDICT_TONES: dict[bool | None, Tone] = {True: "good", False: "bad", None: "muted"}
IMPORTANCE = {"expiry": 4, "fault": 4, "exit": 3, "result": 2, "print": 2, "notice": 0}
ESSENTIAL = 3
MAX_WRITES = 2


class Sight(NamedTuple):
    """An event, and how things stand after it."""

    event: Event
    conditions: Mapping[str, str]
    """Each program's fault, `finished`, or ""."""
    leases: Mapping[int, str]
    """The owner of each lease that has keys."""


type Column = list[Sight]


def draw_timeline(system: System, sights: Sequence[Sight], verdict: Verdict | None) -> Board:
    """Draw the steps so far."""
    all_columns = _merge(sights)
    chosen = _choose(all_columns)
    columns = [all_columns[at] for at in chosen]
    times = [f"{column[0].event.time_s:.1f} s" for column in columns]
    labels = [time if time not in times[:at] else "" for at, time in enumerate(times)]
    for at, number in enumerate(chosen):
        if number > 0 and number - 1 not in chosen:
            labels[at] = f"…{labels[at]}"
    marks = [part for at, column in enumerate(columns) for part in _marks(system, column, at)]
    parts: list[Part] = []
    for name in system.programs:
        bars = list(_bars(name, columns))
        if bars or any(isinstance(one, Tile) and one.row == f"{name} lease" for one in marks):
            parts += [BoardRow(f"{name} lease", f"{name}'s lease"), *bars]
    parts.append(BoardRow(ETCD, "etcd"))
    for name in system.programs:
        parts += [BoardRow(name, name), *_lifelines(name, columns)]
    notes: tuple[Text, ...] = ()
    if verdict:
        notes = (Text(f"the guarantee {OUTCOMES[verdict.held]}", VERDICT_TONES[verdict.held]),)
    parts.append(BoardRow(OUTSIDE, system.outside, notes=notes))
    return build_board(TIME_AXIS, labels, [*parts, *marks])


def _merge(sights: Sequence[Sight]) -> list[Column]:
    """What a program prints shares a column with what has just led to it."""
    columns: list[Column] = []
    for sight in sights:
        event = sight.event
        previous = columns[-1][-1].event if columns else None
        is_cause = previous and (
            previous.kind in ("start", "expiry")
            or (
                event.kind == "print"
                and previous.kind in ("response", "notice")
                and previous.actor == event.actor
            )
        )
        if previous and is_cause and event.time_s - previous.time_s < INSTANT_S:
            columns[-1].append(sight)
        else:
            columns.append([sight])
    return columns


def _choose(columns: Sequence[Column]) -> list[int]:
    """The numbers of the columns to show."""
    calls = [(column[-1].event.actor, column[-1].event.label) for column in columns]
    latest = columns[-1][-1].event
    relevance = _relevance(columns)

    def rank(at: int) -> tuple[bool, int, int, int]:
        event = columns[at][-1].event
        importance = max(IMPORTANCE.get(sight.event.kind, 1) for sight in columns[at])
        if at == len(columns) - 1:
            importance = 6
        elif event.kind == "result" and calls[at] in calls[:at]:
            importance = 1
        elif event.kind == "result" and event.label == latest.label:  # the latest call repeats it
            importance = 5
        elif event.fault and not event.has_failed:  # the lane shows that it has ended
            importance = 0
        return importance >= ESSENTIAL, relevance.get(at, 0), importance, at

    return sorted(sorted(range(len(columns)), key=rank)[-MAX_COLUMNS:])


def _relevance(columns: Sequence[Column]) -> dict[int, int]:
    """First come the writes that a fault's victim may have missed, and then what it does next."""
    numbers = [at for at, column in enumerate(columns) for _ in column]
    events = [sight.event for column in columns for sight in column]
    faults = [at for at, event in enumerate(events) if event.fault]
    if not faults or any(event.kind == "expiry" for event in events):
        return {}  # after an expiry, the story is just as much about the successor
    victims = {events[at].actor for at in faults}
    own = [at for at in range(faults[0], len(events)) if events[at].actor in victims]
    # The last write before the fault may still have been on its way to the victim.
    earlier = [at for at, event in enumerate(events[: faults[0]]) if event.is_write]
    writes = [*earlier[-1:], *missed_writes(events)][-MAX_WRITES:]
    return {numbers[at]: 1 for at in own} | {numbers[at]: 2 for at in writes}


def _label(event: Event) -> str:
    """In a narrow column, `set_route /routes/api` becomes `set api`."""
    if event.kind not in ("response", "notice", "result"):
        return event.label
    verb, *words = event.label.split(" ")
    short = (abbreviation(word, word.rpartition("/")[2] or word) for word in words)
    return join_labels([abbreviation(verb, verb.partition("_")[0] or verb), *short], " ")


def _marks(system: System, column: Column, at: int) -> Iterator[Part]:
    """The tiles of a column, and its arrow."""
    for sight in column:
        event = sight.event
        id_ = f"{event.actor} at {column[0].event.time_s:.3f} {column[0].event.text}"
        tone: Tone = "bad" if event.has_failed and not event.outcome else "plain"
        tile = Tile(id_, event.actor, at, at, _label(event), tone)
        if event.kind == "expiry":
            yield replace(tile, id=f"lease of {id_}", row=f"{event.actor} lease", tone="bad")
        elif event.actor in system.programs:
            yield tile  # what it prints replaces the name of its request
        elif event.kind != "start":
            yield replace(tile, row=ETCD)
        if event.outcome:
            row = OUTSIDE if event.kind == "result" else ETCD
            tone = "active" if event.has_failed else "good"
            yield Tile(f"outcome of {id_}", row, at, at, event.outcome, tone)
            yield BoardArrow(f"arrow of {id_}", id_, f"outcome of {id_}", starts_vertically=True)


def _bars(name: str, columns: Sequence[Column]) -> Iterator[Part]:
    def leases(at: int) -> set[int]:
        if any(one.event.kind == "expiry" and one.event.actor == name for one in columns[at]):
            return set()
        return {id_ for id_, owner in columns[at][-1].leases.items() if owner == name}

    for ids, span in groupby(range(len(columns)), leases):
        if ids and (places := list(span)):
            is_current = places[-1] == len(columns) - 1
            style: TileStyle = "filled" if is_current else "outline"
            id_ = f"leases {sorted(ids)}"
            yield Tile(id_, f"{name} lease", places[0], places[-1], "lease", "good", style)


def _lifelines(name: str, columns: Sequence[Column]) -> Iterator[Part]:
    """A pause is a gap, and a cut is a line in the color of a fault."""
    conditions = [column[-1].conditions[name] for column in columns]
    for condition, span in groupby(range(len(columns)), conditions.__getitem__):
        places = list(span)
        first, last = places[0], places[-1]
        if conditions[last + 1 : last + 2] in (["paused"], ["dead"]):  # up to the fault's tile
            last += 1
        if condition in ("", "cut off"):
            tone: Tone = "bad" if condition else "muted"
            yield Line(f"life of {name} from {first}", name, first, last, tone)
