"""The rows beside each caption of a folded run."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from operator import attrgetter

from learnetcd.stepping.stage import Beat
from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.diagram.delays import reasons_for_delay
from learnetcd.stepping.stage.diagram.model import UNDER_WAY, Arrow, DiagramRow, Mark, Note
from learnetcd.stepping.stage.diagram.packing import pack
from learnetcd.stepping.stage.diagram.rows import MIN_WAIT_MS, BeatSection, rows_by_beat
from learnetcd.stepping.stage.model import Frame
from learnetcd.stepping.stage.occurrences import Occurrence, Party, Transit
from learnetcd.util.text import count, join_with_and
from learnetcd.views.figures.any_run.editing import CAUSES, has_request
from learnetcd.views.figures.any_run.folding import CAMPAIGNS, story_of
from learnetcd.views.figures.whole_scene.bands import Band, is_about_a_count
from learnetcd.views.figures.whole_scene.mentions import Topic, mentions
from learnetcd.views.figures.whole_scene.sheet import Step
from learnetcd.views.figures.whole_scene.thinning import changes_in, sent_in

MIN_DRAWN_WAIT_MS = 150
"""Longer than the wait for a heartbeat, but short enough to show a slow disk."""


def build_bands(steps: Sequence[Step], order: Sequence[int], everyone: Frame) -> list[Band]:
    """Select the rows of each step. `everyone` has each member that ever takes part."""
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
    traveling = {message.id for message in now.messages if message.kind == "entry"}
    story.update(one.id for one in sent_in(*beats) if one.id in traveling and has_request(one))
    clock = _Clock(steps, sections[0].backdrop)
    bands = []
    for step, rows in zip(steps, rows_by_beat(sections, order, now, current), strict=True):
        timed = list(clock.with_waits(_select(rows, step, story), step.beat))
        if step.is_current or step is steps[-1]:
            timed += clock.wait_until(step.beat.after.now_ms, step.beat)
        band = Band(step, [part for row in pack(timed, order, fans=True) for part in _split(row)])
        shows_tallies = step.is_written and is_about_a_count(band)
        bands.append(band._replace(footnote=_footnote(band), shows_tallies=shows_tallies))
    for previous, band in pairwise(bands):
        _move_leftovers(band, previous)
    return bands


def late_arrows(bands: Sequence[Band]) -> dict[str, int]:
    """The messages that a level arrow would misplace, each with the step in which it left."""
    beats = [band.step.beat for band in bands]
    arrows = (mark for band in bands for mark in band.marks if isinstance(mark, Arrow))
    drawn = {arrow.id for arrow in arrows if arrow.repeats == 1}
    items = (item for beat in beats for item in beat.occurrences)
    visible = (item for item in items if item.id in drawn or not isinstance(item, Transit))
    late = reasons_for_delay(visible, Backdrop.of(beats[0].before))
    # A level arrow would cross the slanted ones of its own broadcast.
    broadcast = attrgetter("sender", "step", "kind")
    sent = [message for message in sent_in(*beats) if message.id in drawn]
    late_broadcasts = {broadcast(message) for message in sent if message.id in late}
    return {message.id: message.step for message in sent if broadcast(message) in late_broadcasts}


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
    """A cause's beat can begin with the last messages and fsyncs of the step before it."""
    if band.step.is_current or band.step.is_written or previous.step.is_current:
        return
    if band.step.beat.kind in CAUSES - {"drop"}:
        sent = {message.id for message in sent_in(previous.step.beat) if not message.is_routine}
        saved = {change.id for change in changes_in(band.step.beat) if change.kind == "saved"}
        acks = {message.id for message in sent_in(band.step.beat) if message.kind == "ack"}
        leftovers = sent | saved | acks
        while band.rows and any(mark.id in leftovers for mark in band.rows[0].marks):
            previous.rows.append(band.rows.pop(0))


def _split(row: DiagramRow) -> list[DiagramRow]:
    """A lost arrow on top of a delivered one would look like a lost message that arrives."""
    arrows = [mark for mark in row.marks if isinstance(mark, Arrow)]
    endings = ("arrives", "lost", *UNDER_WAY)
    groups = (tuple(one for one in arrows if one.ending == ending) for ending in endings)
    return [row._replace(marks=alike) for alike in groups if alike] or [row]


def _footnote(band: Band) -> str:
    drawn = {note.id for note in band.notes}
    beat = band.step.beat
    omitted = [
        one.party for one in changes_in(beat) if one.kind in CAMPAIGNS and one.id not in drawn
    ]
    if not omitted:
        return ""
    candidates = join_with_and(member.name for member in beat.after.members if member.id in omitted)
    return f"(left out: {count(len(omitted), 'failed election')} of {candidates})"


class _Clock:
    """Measures the waits between the rows that are drawn."""

    def __init__(self, steps: Sequence[Step], backdrop: Backdrop) -> None:
        self._now_ms = steps[0].beat.before.now_ms
        self._items = [item for step in steps for item in step.beat.occurrences]
        self._ends_ms = {item.id: item.at_ms for item in self._items}
        self._backdrop = backdrop

    def with_waits(self, rows: Sequence[DiagramRow], beat: Beat) -> Iterator[DiagramRow]:
        for row in rows:
            (mark,) = row.marks
            has_no_time = isinstance(mark, Arrow) and (mark.repeats > 1 or mark.ending in UNDER_WAY)
            if not has_no_time:
                yield from self.wait_until(self._ends_ms[mark.id], beat)
            self._backdrop = row.backdrop
            yield row

    def wait_until(self, at_ms: int, beat: Beat) -> Iterator[DiagramRow]:
        waited_ms = at_ms - self._now_ms
        if waited_ms >= MIN_DRAWN_WAIT_MS:
            # A message that leaves late in the wait begins below it.
            late = (item.step for item in self._items if item.at_ms > at_ms - waited_ms / 2)
            if (
                beat.waited_ms >= MIN_WAIT_MS
                and abs(beat.waited_ms - waited_ms) < MIN_DRAWN_WAIT_MS
            ):
                waited_ms = beat.waited_ms  # its caption may state this
            yield DiagramRow(self._backdrop, next(late, beat.last), waited_ms=waited_ms)
        self._now_ms = max(self._now_ms, at_ms)
