"""The drafts of a simulated run. Unlike a player's beats, theirs have no animation or emphasis."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain, groupby, pairwise
from operator import attrgetter

from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.table_runs import table_of
from learnetcd.stepping.simulator import decisions, load
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.stepping.stage.assembly.building import build_still_beat
from learnetcd.stepping.stage.assembly.outline import Outline
from learnetcd.stepping.stage.assembly.passage import Passage
from learnetcd.stepping.stage.captions import opening_text
from learnetcd.stepping.stage.frames import annotate_client, client_from_record, frame_from_world
from learnetcd.stepping.stage.frames.marks import without_rule_marks
from learnetcd.stepping.stage.frames.stores import stores_in
from learnetcd.stepping.stage.pictures.log_table import with_row_names
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.steps.memory import Memory
from learnetcd.stepping.stage.steps.reports.span import occurrences_in
from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.causes import condense
from learnetcd.view_model.model import Beat, Frame, Tile, map_frames
from learnetcd.view_model.model.occurrences import Change, Content, Occurrence, Transit
from learnetcd.view_model.pictures import RAFT
from learnetcd.views.figures.any_run.captions import CONDITIONS, text_of
from learnetcd.views.figures.any_run.draft import SKIMMED, Draft
from learnetcd.views.figures.any_run.skimming import (
    REPLAYED,
    ROUTINE_DECISIONS,
    Section,
    requests_between,
    sections_of,
)
from learnetcd.views.figures.sequence.steps import Step

GIVING_UP = (decisions.Cancel, decisions.Expire)
SLOW_APPLY_MS = 50


class Replay:
    """A history whose timeline is at its end."""

    def __init__(self, history: History, opening: int) -> None:
        """The steps up to `opening` only set the scene."""
        self._history = history
        self._timeline = history.timeline
        self._table = table_of(history.timeline)
        self._outline = Outline(history, opening)
        self._frames: dict[int, Frame] = {}
        captions = history.storyboard.for_run(history.timeline.decisions()).captions
        self._written_until = max(
            (caption.last for caption in captions if caption.last > opening), default=0
        )

    def drafts(self, first_step: int) -> Iterator[Draft]:
        """At least one draft, from a step on."""
        for section in sections_of(self._timeline, first_step, self._written_until):
            if section.kind == REPLAYED:
                yield from self._replay(section.steps)
            else:
                yield from self._draft_without_replay(section)

    def _replay(self, steps: range) -> Iterator[Draft]:
        outline = self._outline
        starts = [next(group) for _, group in groupby(steps, self._lacks_beat)]
        for start, stop in pairwise([*(starts or [steps.start]), steps.stop]):
            outline.cover(range(start, stop))
            # An author's captions belong to the scene's own picture.
            picture = outline.default_picture if self._written_until else RAFT
            opening, *passages = outline.lazy_beats(picture)
            yield from map(self._draft, passages or [opening])

    def _lacks_beat(self, step: int) -> tuple[bool, bool]:
        """Whether a step sets a condition, and whether it is a write of a steady load."""
        if step <= self._written_until:
            return False, False
        decision = self._timeline.decision(step)
        return isinstance(decision, CONDITIONS), load.is_write(decision)

    def _draft(self, passage: Passage) -> Draft:
        context = passage.context
        reports = (occurrences_in(part.span, context.client_names) for part in passage.parts)
        items = sorted(chain(_slow_applies(context), *reports), key=attrgetter("step"))
        occurrences = tuple(condense(items))
        records = (new for step in context.steps for _, new in step.client_updates)
        clients = [annotate_client(client_from_record(record), context.world) for record in records]
        kind = next((step.cause.kind for step in context.steps if step.cause), "heartbeat")
        is_routine = all(
            isinstance(step.decision, ROUTINE_DECISIONS + GIVING_UP) for step in context.steps
        )
        is_always_drawn = passage.last <= self._written_until or not is_routine
        return Draft(
            kind, occurrences, clients, partial(self._build, passage, occurrences), is_always_drawn
        )

    def _build(self, passage: Passage, occurrences: Sequence[Occurrence]) -> Step:
        context = passage.context
        is_written = passage.last <= self._written_until
        if is_written or passage.board or not passage.parts:
            beat = passage.beat
            before = _with_latest_snapshots(beat.before, context.before)
            after = _with_latest_snapshots(beat.after, context.world)
        else:
            before = self._frame(context.before, passage.parts[0].memory)
            after = self._frame(context.world, passage.parts[-1].memory_after)
            cause = next((step for step in context.steps if step.cause), context.steps[0])
            beat = build_still_beat(after, text_of(passage))
            beat = replace(beat, waited_ms=cause.at_ms - before.now_ms)
        if passage.last == self._timeline.step and (after.clients or not self._table):
            # The keys that a table's entries write are not the user's.
            after = replace(after, stores=stores_in(after, context.world, context.furthest))
            after = _with_failures(after, context.world)
        beat = replace(
            beat,
            first=context.before.step + 1,
            before=before,
            after=after,
            occurrences=tuple(occurrences),
        )
        return Step(0, self._presented(beat), is_written=is_written)

    def _frame(self, world: World, memory: Memory) -> Frame:
        if world.step not in self._frames:
            frame = _with_latest_snapshots(memory.annotate_members(frame_from_world(world)), world)
            shows_terms = self._history.storyboard.shows_terms
            self._frames[world.step] = replace(frame, shows_terms=shows_terms)
        return self._frames[world.step]

    def _presented(self, beat: Beat) -> Beat:
        if self._history.origin.hides_rules:
            beat = map_frames(beat, without_rule_marks)
        return with_row_names(beat, self._table) if self._table and self._table.names else beat

    def _draft_without_replay(self, section: Section) -> Iterator[Draft]:
        """Idle time needs no draft, because the next one has a later time."""
        before = self._timeline.world_at(section.steps[0] - 1)
        after = self._timeline.world_at(section.steps[-1])
        occurrences: list[Occurrence] = []
        if section.kind == SKIMMED:
            occurrences += (put for put in self._puts(before, after) if put.step in section.steps)
            occurrences += _snapshots(before, after)
            occurrences.sort(key=attrgetter("step"))

        def build() -> Step:
            start, end = (self._frame(world, Memory()) for world in (before, after))
            beat = build_still_beat(end, opening_text(end))
            return Step(0, self._presented(replace(beat, first=section.steps[0], before=start)))

        if occurrences or section.kind != SKIMMED:
            yield Draft(section.kind, occurrences, (), build)

    def _puts(self, before: World, after: World) -> Iterator[Transit]:
        """The requests and responses, as far as their clients' records have them."""
        for record in requests_between(self._timeline, before, after):
            client = client_from_record(record)
            request = Transit(
                id=f"request-{client.id}",
                step=record.asked_in,
                at_ms=record.asked_at,
                phase="arrived",
                kind="request",
                sender=client.name,
                receiver=client.member,
                label=client.request,
            )
            yield request
            yield Transit(
                id=f"response-{client.id}",
                step=record.answered_in,
                at_ms=record.answered_at,
                phase="arrived",
                kind="response",
                sender=client.member,
                receiver=client.name,
                label=client.response,
                causes=(request.id,),
                content=Content(result=client.response),
            )


def _with_latest_snapshots(frame: Frame, world: World) -> Frame:
    """A frame only has the index up to which a log is compacted, but a snapshot can cover more."""
    latest = {
        member.id: member.snapshot_index
        for member in running_members(world)
        if member.snapshot_index
    }
    members = (
        replace(member, snapshot_index=latest[member.id]) if member.id in latest else member
        for member in frame.members
    )
    return replace(frame, members=tuple(members))


def _with_failures(frame: Frame, world: World) -> Frame:
    """A failed transaction is committed too, and would seem to contradict the store."""
    logs = GroundTruth(world).logs

    def marked(tile: Tile, member: int) -> Tile:
        if Label(tile.text).verb != "txn":
            return tile
        record = world.clients.get(entry_request_id(logs[member].entry(tile.index)))
        has_failed = record is not None and client_from_record(record).state == "failed"
        return replace(tile, text=Label("failed ", tile.text)) if has_failed else tile

    members = (
        replace(member, log=tuple(marked(tile, member.id) for tile in member.log))
        for member in frame.members
    )
    return replace(frame, members=tuple(members))


def _slow_applies(context: BeatContext) -> Iterator[Change]:
    """An apply gets a note only if it lags, because reads and responses then wait for it."""
    world = context.world
    for step in context.steps:
        for member, event in step.events:
            if (
                isinstance(event, EntryApplied)
                and max(world.machine(member).apply_ms) >= SLOW_APPLY_MS
            ):
                log = GroundTruth(world).logs[member]
                index = event.index
                is_kept = log.first_index <= index <= log.last_index
                label = entry_label(log.entry(index)) if is_kept else f"entry {index}"
                id_ = f"applied-{step.number}-{index}"
                indexes = range(index, index + 1)
                yield Change(
                    id_,
                    step.number,
                    step.at_ms,
                    "applied",
                    member,
                    label,
                    indexes,
                    entries=(label,),
                )


def _snapshots(before: World, after: World) -> Iterator[Change]:
    for member in running_members(after):
        index = member.snapshot_index
        if index != before.member(member.id).snapshot_index:
            id_ = f"snapshot-{member.id}-{index}"
            yield Change(id_, after.step, after.now, "took-snapshot", member.id, str(index))
