"""The parts in which a member recovers. Memory draws each as one arrow.

load       snapshot -> store    These two are one step of the simulator.
read       WAL -> log
elect                           The run decides the order of the others. A WAL that holds a
commit     leader -> log        commit index is applied before any leader is heard.
apply      log -> store
fetch      leader -> log
transfer   leader -> log        If the leader has discarded the entries. A follower that
install    snapshot -> store    never crashed can need these two as well.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

from learnetcd.etcd.tracing import TraceEvent, elections, replication, storage
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.inside import RAFT, SNAPSHOT, STORE, WAL

PARTS = {
    "load": STORE,
    "read": WAL,
    "elect": RAFT,
    "commit": RAFT,
    "fetch": RAFT,
    "transfer": SNAPSHOT,
    "skip": STORE,
    "apply": STORE,
    "install": SNAPSHOT,
}
"""The part of the member that each box is about. A beat with several reports the last listed."""

FIRST_BOXES = ("load", "transfer")


class Recovery(NamedTuple):
    """Where a member stood when it restarted."""

    step: int
    last_index: int
    """The last entry in its log."""
    goal: int
    """The last entry that it had, or had missed. Once it has applied that, it has recovered."""


def latest_recovery(context: BeatContext) -> Recovery | None:
    """That of the pictured member, if it is running and has restarted in a recent beat."""
    member = contents.shown_member(context)
    starts = _count_starts(context.world, member)
    if not context.world.alive(member):
        return None
    for old, new in pairwise((*context.earlier, context.before, context.world)):
        if 0 < _count_starts(old, member) < _count_starts(new, member) == starts:
            last = new.member(member).raft.log.last_index
            return Recovery(new.step, last, max(last, GroundTruth(new).commit_index))
    return None


def is_recovering(context: BeatContext) -> bool:
    """Whether the pictured member has restarted, and had not recovered when the beat began."""
    if (recovery := latest_recovery(context)) is None:
        return False
    if context.before.step < recovery.step:
        return True
    return context.before.member(contents.shown_member(context)).applied_index < recovery.goal


def _count_starts(world: World, member: int) -> int:
    return world.machine(member).incarnation if member in world.member_ids else 0


def boxes_of(context: BeatContext) -> list[TracedStage]:
    """The boxes that the pictured member has completed in a beat, in order."""
    member = contents.shown_member(context)
    if not context.world.alive(member):
        return []
    has_restarted = is_recovering(context)
    boxes: list[TracedStage] = []
    for step in context.steps:
        for box in _boxes_of_step(step, member):
            if box.name == "load":
                boxes = []  # any earlier ones were before the crash
            if has_restarted or box.part == SNAPSHOT:
                boxes.append(box)
    return boxes


def shown_boxes(context: BeatContext) -> list[TracedStage]:
    """The lit box, or else all that the beat has, with the most important one last."""
    boxes = boxes_of(context)
    if context.box:
        return [box for box in boxes if box.name == context.box][-1:]
    latest: dict[str, TracedStage] = {}
    for box in boxes:
        if box.name == "transfer":
            latest = {}  # the snapshot replaces the entries that they moved
        start = min(box.indexes.start, latest.get(box.name, box).indexes.start)
        latest[box.name] = replace(box, indexes=range(start, box.indexes.stop))
    return [latest[name] for name in PARTS if name in latest]


def _boxes_of_step(step: Step, member: int) -> Iterator[TracedStage]:
    def box(name: str, event: TraceEvent, first: int, last: int, by: int = member) -> TracedStage:
        at = step.number
        stage = TracedStage(name, PARTS[name], "", by, at, event, f"{name} {at}", at)
        return replace(stage, indexes=range(first, last + 1))

    events = [event for id_, event in step.events if id_ == member]
    for id_, event in step.events:
        match event:
            case elections.BecameLeader():
                yield box("elect", event, 1, 0, by=id_)
            case _ if id_ != member:
                pass
            case storage.MemberStarted():
                yield box("load", event, 1, event.snapshot_index)
                yield box("read", event, event.snapshot_index + 1, event.last_index)
            case replication.EntriesAccepted() if _has_new_entries([event]):
                yield box("fetch", event, event.first, event.last)
            case replication.CommitLearned() | replication.EntryCommitted():
                if not _has_new_entries(events):  # one message, one box
                    yield box("commit", event, event.first, event.last)
            case replication.SnapshotAccepted():
                yield box("transfer", event, 1, event.index)
            case storage.StoreRestored():
                yield box("install", event, 1, event.index)
    handled = [event for event in events if isinstance(event, storage.EntryApplied)]
    # A no-op among the skipped entries counts as applied, although it changes nothing.
    skipped = max((event.index for event in handled if event.is_skipped), default=0)
    if applied := [event for event in handled if event.index > skipped]:
        yield box("apply", applied[-1], applied[0].index, applied[-1].index)
    elif handled:
        yield box("skip", handled[-1], handled[0].index, handled[-1].index)


def _has_new_entries(events: Sequence[TraceEvent]) -> bool:
    accepted = (event for event in events if isinstance(event, replication.EntriesAccepted))
    return any(event.first <= event.last and not event.already_there for event in accepted)
