"""Rows: turns the story of each step into the rows beside its caption.

The rows are those of the terminal's diagram, each with one mark. The *story* is the set of the IDs
of the occurrences that matter (see `story`), and a mark has the ID of its occurrence.

    a step                       keeps
    that a player is showing     all rows
    that an author has written   all, if it is about a no-op or a rejection, or would be empty
    any other                    those of the story, and lost heartbeats that explain a timeout
"""

from collections.abc import Collection, Sequence
from operator import attrgetter

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow, DiagramRow, Mark, Note
from learnetcd.view_model.layout.diagram.rows import BeatSection, rows_by_beat
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.occurrences import Occurrence, Party, Transit
from learnetcd.views.figures.any_run.passes.joining import has_request
from learnetcd.views.figures.any_run.passes.story import CAMPAIGNS
from learnetcd.views.figures.sequence.mentions import Topic, mentions
from learnetcd.views.figures.sequence.steps import (
    Band,
    Fold,
    Step,
    sent_in,
)


def select_rows(
    steps: Sequence[Step], story: Collection[str], everyone: Frame, order: Sequence[int]
) -> list[Band]:
    """Give each step the rows of the story. `everyone` has each member that ever takes part."""
    sections = [_section(step, story, everyone) for step in steps]
    pairs = zip(steps, sections, strict=True)
    current = next((section for step, section in pairs if step.is_current), None)
    present = present_frame(steps)
    wanted = {*story, *_traveling_writes(steps, present)}
    all_rows = rows_by_beat(sections, order, present, current)
    return [
        Band(step, _select(rows, step, wanted)) for step, rows in zip(steps, all_rows, strict=True)
    ]


def present_frame(steps: Sequence[Step]) -> Frame:
    """The moment that a figure shows: its end, or the step at which its player is."""
    return next((step for step in steps if step.is_current), steps[-1]).beat.after


def _traveling_writes(steps: Sequence[Step], present: Frame) -> set[str]:
    """The IDs of the writes and rejections that are in flight at the present moment.

    They have had no effect yet, so the story may lack them, and they would seem not to be sent.
    """
    traveling = {message.id for message in present.messages if message.kind in ("entry", "reject")}
    departures = sent_in(*(step.beat for step in steps))
    return {sent.id for sent in departures if sent.id in traveling and has_request(sent)}


def _section(step: Step, story: Collection[str], everyone: Frame) -> BeatSection:
    """A step as the input of `rows_by_beat`."""
    before = step.beat.before
    occurrences = tuple(_singled_out(item, story) for item in step.beat.occurrences)
    backdrop = Backdrop.of(before).including(everyone)
    return BeatSection(backdrop, before.now_ms, occurrences, held=frozenset())


def _singled_out(item: Occurrence, story: Collection[str]) -> Occurrence:
    """Give a routine message of the story its own row, or it would be counted with the others."""
    if isinstance(item, Transit) and item.is_routine and item.id in story:
        return item._replace(is_routine=False, repeats=1)
    return item


def _select(rows: Sequence[DiagramRow], step: Step, wanted: Collection[str]) -> list[DiagramRow]:
    """The rows that one step keeps. Those without a mark go, since `waits` adds its own."""
    marked = [row for row in rows if row.marks]
    if step.fold:
        marked = _without_folded(marked, step.fold)
    if step.is_current or (step.is_written and _mentions_housekeeping(step)):
        return marked
    missed = _missed_heartbeats([row.marks[0] for row in marked], step.beat.before)
    selected = [row for row in marked if row.marks[0].id in wanted or row.marks[0].id in missed]
    return marked if step.is_written and not selected else selected


def _mentions_housekeeping(step: Step) -> bool:
    """Whether a caption is about no-ops or rejections, many of which the story leaves out."""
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
                missed.update(arrow.id for arrow in longest.values() if arrow.receiver == member)
    return missed


def _without_folded(rows: Sequence[DiagramRow], fold: Fold) -> list[DiagramRow]:
    """Drop the rows that a fold's summary stands for.

    Two kinds remain, because later rows may depend on them: the messages that are still under way,
    and each member's last snapshot, which may yet be sent.
    """
    snapshots = {}
    later = []
    for row in rows:
        match row.marks[0]:
            case mark if mark.step > fold.last_step:
                later.append(row)
            case Note(kind="took-snapshot", party=member):
                snapshots[member] = row
            case Arrow() as arrow if arrow.ending in UNDER_WAY:
                later.append(row)
    return [*snapshots.values(), *later]
