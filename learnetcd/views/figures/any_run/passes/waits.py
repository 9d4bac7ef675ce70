"""Waits: puts the chosen rows in their final places.

    before   vote? │ vote? │ votes │ votes │ ✓ vote
    after    1.2 s later │ vote? vote? │ votes votes │ ✓ vote

A row is added wherever enough time passes between two that are drawn, and marks that can share a
row then do. Finally, rows that belong to the previous caption move up to it.
"""

from bisect import bisect_left
from collections import deque
from collections.abc import Collection, Iterator, Sequence
from itertools import groupby, pairwise
from operator import attrgetter

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow, DiagramRow, Note
from learnetcd.view_model.layout.diagram.packing import pack
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.views.figures.any_run.passes.joining import CAUSES
from learnetcd.views.figures.sequence.steps import Band, Step, changes_in, is_about_a_count, sent_in

MIN_DRAWN_WAIT_MS = 150
"""Longer than the wait for a heartbeat, but short enough to show a slow disk."""
ANNOUNCED_MESSAGES = {"mismatch": "reject", "snapshot-sent": "snapshot"}
"""The kinds of beat whose caption is about a message that arrives in the next one."""


def space_rows(
    bands: Sequence[Band], late: Sequence[Transit], everyone: Frame, order: Sequence[int]
) -> list[Band]:
    """Add the waits, and pack the rows. `late` has the departures of the slanted arrows."""
    clock = _Clock([band.step for band in bands], late)
    spaced: list[Band] = []
    for band in bands:
        step = band.step
        beat = step.beat
        if beat.kind == "action" and spaced:  # it has no row that could follow a wait
            acts_at_ms = beat.before.now_ms + beat.waited_ms
            spaced[-1].rows.extend(clock.wait_until(acts_at_ms, beat.first))
        rows = list(clock.with_waits(band.rows, step, Backdrop.of(beat.before).including(everyone)))
        if step.is_current or band is bands[-1]:
            rows += clock.wait_until(beat.after.now_ms, beat.last + 1)
        packed = band._replace(rows=list(_packed(rows, order, late)))
        spaced.append(packed._replace(shows_tallies=step.is_written and is_about_a_count(packed)))
    for previous, band in pairwise(spaced):
        _move_leftovers(band, previous)
    return spaced


def _move_leftovers(band: Band, previous: Band) -> None:
    """Move up the rows at the top of a band that complete the previous caption's story."""
    if band.step.is_current or band.step.is_written or previous.step.is_current:
        return
    beat = band.step.beat
    announced = ANNOUNCED_MESSAGES.get(previous.step.beat.kind)
    if announced and beat.kind != "lost":
        kinds = (announced, "took-snapshot")  # the others' snapshots can come in between
        marks = (mark for mark in band.marks if isinstance(mark, Arrow | Note))
        _move_up(band, previous, {mark.id for mark in marks if mark.kind in kinds})
    if beat.kind in CAUSES - {"drop"}:
        _move_up(band, previous, _late_effects(band.step, previous.step))


def _late_effects(step: Step, previous: Step) -> set[str]:
    """The IDs of the messages and fsyncs that a step's own cause cannot have led to at once."""
    sent = {message.id for message in sent_in(previous.beat) if not message.is_routine}
    saved = {change.id for change in changes_in(step.beat) if change.kind == "saved"}
    acks = {message.id for message in sent_in(step.beat) if message.kind == "ack"}
    return sent | saved | acks


def _move_up(band: Band, previous: Band, ids: Collection[str]) -> None:
    """Move rows from the top of a band to the previous one, as long as they have one of `ids`."""
    while band.rows and any(mark.id in ids for mark in band.rows[0].marks):
        previous.rows.append(band.rows.pop(0))


def _packed(
    rows: Sequence[DiagramRow], order: Sequence[int], late: Sequence[Transit]
) -> Iterator[DiagramRow]:
    """Put marks on shared rows, unless a late arrow has to begin between them."""
    for _, group in groupby(rows, lambda row: bisect_left(late, row.step, key=attrgetter("step"))):
        for row in pack(group, order, fans=True):
            yield from _split(row)


def _split(row: DiagramRow) -> list[DiagramRow]:
    """Give each ending its own row, or a lost arrow on a delivered one would seem to arrive."""
    arrows = [mark for mark in row.marks if isinstance(mark, Arrow)]
    endings = ("arrives", "lost", *UNDER_WAY)
    groups = (tuple(arrow for arrow in arrows if arrow.ending == ending) for ending in endings)
    return [row._replace(marks=alike) for alike in groups if alike] or [row]


class _Clock:
    """Measures the waits between the rows that are drawn, and the starts of the late arrows."""

    def __init__(self, steps: Sequence[Step], departures: Sequence[Transit]) -> None:
        self._now_ms = steps[0].beat.before.now_ms
        self._ends_ms = {item.id: item.at_ms for step in steps for item in step.beat.occurrences}
        self._departures = deque(departures)
        self._backdrop = Backdrop.of(steps[0].beat.before)

    def with_waits(
        self, rows: Sequence[DiagramRow], step: Step, backdrop: Backdrop
    ) -> Iterator[DiagramRow]:
        """Yield a step's rows, each after a row for the wait before it, if that is long enough."""
        self._backdrop = backdrop
        if step.fold:  # its summary says how long it takes
            yield from self.wait_until(step.beat.before.now_ms, step.beat.first)
            yield DiagramRow(backdrop, step.beat.first)
            self._now_ms = step.fold.ends_at_ms
        for row in rows:
            (mark,) = row.marks
            has_no_time = isinstance(mark, Arrow) and (mark.repeats > 1 or mark.ending in UNDER_WAY)
            if not has_no_time:
                yield from self.wait_until(self._ends_ms[mark.id], mark.step)
            self._backdrop = row.backdrop
            yield row
        yield from self._depart_before(step.beat.last + 1)

    def wait_until(self, at_ms: int, step: int) -> Iterator[DiagramRow]:
        """Advance to a time and a step of the simulator, and yield the rows for the wait."""
        yield from self._depart_before(step)
        yield from self._wait(at_ms, step)

    def _depart_before(self, step: int) -> Iterator[DiagramRow]:
        """Yield the waits up to the late departures before a step, each of which divides a wait."""
        while self._departures and self._departures[0].step < step:
            sent = self._departures.popleft()
            if sent.at_ms - self._now_ms >= MIN_DRAWN_WAIT_MS:
                yield from self._wait(sent.at_ms, sent.step)

    def _wait(self, at_ms: int, step: int) -> Iterator[DiagramRow]:
        if at_ms - self._now_ms >= MIN_DRAWN_WAIT_MS:
            yield DiagramRow(self._backdrop, step, waited_ms=at_ms - self._now_ms)
        self._now_ms = max(self._now_ms, at_ms)
