"""The rows beside each caption of a folded run."""

from __future__ import annotations

from bisect import bisect_left
from collections import deque
from collections.abc import Collection, Iterator, Sequence
from itertools import groupby, pairwise
from operator import attrgetter

from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.diagram.model import UNDER_WAY, Arrow, DiagramRow, Mark, Note
from learnetcd.stepping.stage.diagram.packing import pack
from learnetcd.stepping.stage.diagram.rows import BeatSection, rows_by_beat
from learnetcd.stepping.stage.model import Frame
from learnetcd.stepping.stage.model.occurrences import Occurrence, Party, Transit
from learnetcd.views.figures.any_run.departures import late_messages
from learnetcd.views.figures.any_run.editing import CAUSES, has_request
from learnetcd.views.figures.any_run.folding import CAMPAIGNS, story_of
from learnetcd.views.figures.any_run.series import backlog_of, without_folded, without_series
from learnetcd.views.figures.whole_scene.bands import Band, is_about_a_count
from learnetcd.views.figures.whole_scene.mentions import Topic, mentions
from learnetcd.views.figures.whole_scene.sheet import Step
from learnetcd.views.figures.whole_scene.thinning import changes_in, sent_in

TOLD_MESSAGES = {"mismatch": "reject", "snapshot-sent": "snapshot"}
"""The kinds of beat whose caption is about a message that arrives in the next one."""
MIN_DRAWN_WAIT_MS = 150
"""Longer than the wait for a heartbeat, but short enough to show a slow disk."""


def build_bands(
    steps: Sequence[Step], order: Sequence[int], everyone: Frame
) -> tuple[list[Band], dict[str, int]]:
    """Select the rows of each step. `everyone` has each member that ever takes part.

    Also return the messages that begin above their rows, each with the step in which it left.
    """
    beats = [step.beat for step in steps]
    story = story_of(steps)
    sections = [_section(step, story, everyone) for step in steps]
    now = beats[-1].after
    current = None
    for step, section in zip(steps, sections, strict=True):
        if step.is_current:
            now = step.beat.after
            current = section
    # A write that is still traveling would otherwise seem not to have been sent.
    traveling = {message.id for message in now.messages if message.kind in ("entry", "reject")}
    story.update(one.id for one in sent_in(*beats) if one.id in traveling and has_request(one))
    all_rows = rows_by_beat(sections, order, now, current)
    wanted = [_select(rows, step, story) for step, rows in zip(steps, all_rows, strict=True)]
    backlog = backlog_of(steps)
    selected, footnotes = zip(*(without_series(rows, backlog) for rows in wanted), strict=True)
    late = late_messages(beats, [row.marks[0] for rows in selected for row in rows], now)
    clock = _Clock(steps, late)
    bands: list[Band] = []
    for step, section, rows, footnote in zip(steps, sections, selected, footnotes, strict=True):
        if step.beat.kind == "action" and bands:  # it has no row that could follow a wait
            acts_at_ms = step.beat.before.now_ms + step.beat.waited_ms
            bands[-1].rows.extend(clock.wait_until(acts_at_ms, step.beat.first))
        timed = list(clock.with_waits(rows, step, section.backdrop))
        if step.is_current or step is steps[-1]:
            timed += clock.wait_until(step.beat.after.now_ms, step.beat.last + 1)
        band = Band(step, list(_packed(timed, order, late)))
        shows_tallies = step.is_written and is_about_a_count(band)
        bands.append(band._replace(footnote=footnote, shows_tallies=shows_tallies))
    for previous, band in pairwise(bands):
        _move_leftovers(band, previous)
    return bands, {message.id: message.step for message in late}


def _section(step: Step, story: Collection[str], everyone: Frame) -> BeatSection:
    def singled_out(item: Occurrence) -> Occurrence:
        """The rows count routine messages together, where those of the story would vanish."""
        if isinstance(item, Transit) and item.is_routine and item.id in story:
            return item._replace(is_routine=False, repeats=1)
        return item

    before = step.beat.before
    occurrences = tuple(map(singled_out, step.beat.occurrences))
    return BeatSection(
        Backdrop.of(before).including(everyone), before.now_ms, occurrences, frozenset()
    )


def _select(rows: Sequence[DiagramRow], step: Step, story: Collection[str]) -> list[DiagramRow]:
    marked = [row for row in rows if row.marks]
    if step.fold:
        marked = without_folded(marked, step.fold)
    if step.is_current or (step.is_written and _is_about_routine(step)):
        return marked
    missed = _missed_heartbeats([row.marks[0] for row in marked], step.beat.before)
    selected = [row for row in marked if row.marks[0].id in story or row.marks[0].id in missed]
    return marked if step.is_written and not selected else selected


def _is_about_routine(step: Step) -> bool:
    return mentions(Topic.NO_OP, step.beat) or mentions(Topic.REJECTION, step.beat)


def _missed_heartbeats(marks: Sequence[Mark], before: Frame) -> set[str]:
    """For each follower that times out, the longest series of heartbeats that it has missed."""
    followers = {member.id for member in before.members if member.role == "follower"}
    longest: dict[tuple[Party, Party], Arrow] = {}
    missed: set[str] = set()
    for mark in marks:
        match mark:
            case Arrow(kind="heartbeat", ending="lost") if mark.repeats > 1:
                link = (mark.sender, mark.receiver)
                longest[link] = max(longest.get(link, mark), mark, key=attrgetter("repeats"))
            case Note(party=int(member)) if mark.kind in CAMPAIGNS and member in followers:
                followers.remove(member)
                missed.update(one.id for one in longest.values() if one.receiver == member)
    return missed


def _move_leftovers(band: Band, previous: Band) -> None:
    """A beat can begin with the last messages and fsyncs of the step before it."""
    if band.step.is_current or band.step.is_written or previous.step.is_current:
        return
    told = TOLD_MESSAGES.get(previous.step.beat.kind)
    if told and band.step.beat.kind != "lost":
        kinds = (told, "took-snapshot")  # the others' snapshots can come in between
        while band.rows and any(
            isinstance(mark, Arrow | Note) and mark.kind in kinds for mark in band.rows[0].marks
        ):
            previous.rows.append(band.rows.pop(0))
    if band.step.beat.kind in CAUSES - {"drop"}:
        sent = {message.id for message in sent_in(previous.step.beat) if not message.is_routine}
        saved = {change.id for change in changes_in(band.step.beat) if change.kind == "saved"}
        acks = {message.id for message in sent_in(band.step.beat) if message.kind == "ack"}
        leftovers = sent | saved | acks
        while band.rows and any(mark.id in leftovers for mark in band.rows[0].marks):
            previous.rows.append(band.rows.pop(0))


def _packed(
    rows: Sequence[DiagramRow], order: Sequence[int], late: Sequence[Transit]
) -> Iterator[DiagramRow]:
    """Marks cannot share a row if a late arrow has to begin between them."""
    for _, group in groupby(rows, lambda row: bisect_left(late, row.step, key=attrgetter("step"))):
        for row in pack(group, order, fans=True):
            yield from _split(row)


def _split(row: DiagramRow) -> list[DiagramRow]:
    """A lost arrow on top of a delivered one would look like a lost message that arrives."""
    arrows = [mark for mark in row.marks if isinstance(mark, Arrow)]
    endings = ("arrives", "lost", *UNDER_WAY)
    groups = (tuple(one for one in arrows if one.ending == ending) for ending in endings)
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
        yield from self._depart_before(step)
        yield from self._wait(at_ms, step)

    def _depart_before(self, step: int) -> Iterator[DiagramRow]:
        """A message that leaves in the middle of a wait divides it."""
        while self._departures and self._departures[0].step < step:
            sent = self._departures.popleft()
            if sent.at_ms - self._now_ms >= MIN_DRAWN_WAIT_MS:
                yield from self._wait(sent.at_ms, sent.step)

    def _wait(self, at_ms: int, step: int) -> Iterator[DiagramRow]:
        if at_ms - self._now_ms >= MIN_DRAWN_WAIT_MS:
            yield DiagramRow(self._backdrop, step, waited_ms=at_ms - self._now_ms)
        self._now_ms = max(self._now_ms, at_ms)
