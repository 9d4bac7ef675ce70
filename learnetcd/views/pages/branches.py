"""What was different between two branches: where they part, and how each one ends."""

from dataclasses import dataclass

from learnetcd.stepping.session.comparison import common_prefix_length
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.assembly.passage import Passage
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.stepping.stage.frames.clients import (
    annotate_client,
    client_from_record,
    client_records,
)
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.steps.memory import BeatPart, Memory
from learnetcd.stepping.stage.steps.spans import recorded_span
from learnetcd.view_model.model import Client, Frame

MAX_CAPTIONS = 2
LOOKAHEAD_STEPS = 400


@dataclass(frozen=True, slots=True)
class BranchOutcome:
    """One branch after the fork."""

    name: str
    captions: tuple[str, ...]
    """The first things that happen."""
    end: Frame
    clients: tuple[Client, ...]
    """The latest requests with their responses, oldest first."""


@dataclass(frozen=True, slots=True)
class Difference:
    """Two branches side by side."""

    fork: str
    """A sentence on where they part."""
    outcomes: tuple[BranchOutcome, BranchOutcome]


def compare_branches(session: Session, left: str, right: str) -> Difference:
    """Compare two branches. The session does not move."""
    first = session.copy_branch(left)
    second = session.copy_branch(right)
    shared = 0
    fork = "These runs start from different clusters."
    if first.setup == second.setup:
        shared = common_prefix_length(first.decisions(), second.decisions())
        seconds = first.world_at(shared).now / 1000
        fork = f"The branches are the same until step {shared} ({seconds:.2f} s). Then:"
    return Difference(fork, (_outcome(left, first, shared), _outcome(right, second, shared)))


def _outcome(name: str, timeline: Timeline, shared: int) -> BranchOutcome:
    end = timeline.world
    clients = (annotate_client(client_from_record(record), end) for record in client_records(end))
    captions = _first_captions(timeline, timeline.world_at(shared))
    return BranchOutcome(name, captions, frame_from_world(end), tuple(clients))


def _first_captions(timeline: Timeline, world: World) -> tuple[str, ...]:
    if world.step == timeline.length:
        return ("This branch ends here.",)
    last = min(timeline.length, world.step + LOOKAHEAD_STEPS)
    captions: list[str] = []
    while world.step < last and len(captions) < MAX_CAPTIONS:
        span = recorded_span(world, timeline.decisions_between(world.step, last), shows_disks=False)
        if span.causes:
            context = BeatContext(
                span.after, world, span.steps, earlier=(), client_names={}, member=0
            )
            parts = [BeatPart(span, Memory())]
            passage = Passage(parts, context, None, None, None, gives_advice=False)
            captions.append(passage.text.caption)
        world = span.after
    return tuple(captions) or ("The cluster runs on undisturbed.",)
