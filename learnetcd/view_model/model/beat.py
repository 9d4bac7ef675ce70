"""A beat: one cause and its effect, which is what one press of Next shows.

It has the frames before and after it, the messages that travel in between, and one caption. It
plays in *hops*, each of which ends with a state that the run really had.

    before --(timers drain, flights travel)--> waypoint --> ... --> after

A beat is immutable and contains only numbers, strings and tuples, so `to_json` can send it to a
browser. The words of its picture are in it too, so that all views say the same.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from itertools import groupby
from math import sqrt
from typing import Literal, NamedTuple

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import Board
from learnetcd.view_model.model.frame import CLIENT, Frame, Message, Sides
from learnetcd.view_model.model.kinds import BeatKind, Topic
from learnetcd.view_model.model.log_grid import LogGrid
from learnetcd.view_model.model.occurrences import Occurrence
from learnetcd.view_model.model.sentence import Noun, Sentence

MAX_CAPTION_WORDS = 16

UNHURRIED_HOPS = 2
"""A beat with more hops plays each of them faster."""

Fate = Literal["arrives", "lost", "travels"]


@fast_dataclass(frozen=True, slots=True)
class Flight:
    """The movement of one message during a beat."""

    message: Message
    departs: float
    arrives: float
    """When it starts and stops moving, as fractions of the beat's hops."""
    start: float
    end: float
    """Where it starts and stops: 0 is the sender, 1 the receiver."""
    fate: Fate
    """With "travels" it is still in flight in the frame after the beat."""
    step: int = 0
    """The step in which it arrived or was lost, which orders the flights of one hop."""

    def moves_in(self, hops: int) -> list[int]:
        """The hops in which it moves. If others lie between them, it waits halfway."""
        return sorted({round(self.departs * hops), round(self.arrives * hops) - 1})


@fast_dataclass(frozen=True, slots=True)
class Waypoint:
    """The cluster between two hops. Its frames have no messages: the flights show those."""

    frame: Frame
    ready: Frame
    """Like `frame`, with the timers as they are when the next thing happens."""


class Hop(NamedTuple):
    """The timers drain from `before` to `ready` while messages fly. Then all becomes `after`."""

    before: Frame
    ready: Frame
    after: Frame


@fast_dataclass(frozen=True, slots=True)
class Beat:
    """One cause and its effect. In the opening beat, nothing moves and `first > last`."""

    first: int
    last: int
    """The steps that it covers."""
    kind: BeatKind
    caption: str
    """One sentence of at most `MAX_CAPTION_WORDS` words. `9.8 s later:` may precede it, and another
    may follow about a store or a lost request."""
    why: str
    """The reason, in one to three sentences."""
    citation: str
    label: str
    """A few words for the scrubber, such as `S2 leads`; empty for most beats."""
    focus: tuple[int, ...]
    """The members that the caption is about."""
    waited_ms: int
    """The cluster time between `before` and `ready`."""
    before: Frame
    ready: Frame
    """Like `before`, with the timers as they are when the first thing happens."""
    after: Frame
    flights: tuple[Flight, ...]
    board: Board | None = None
    """The picture after the beat, unless it is Raft's. The frames then only feed a small badge."""
    board_before: Board | None = None
    """The picture after the previous beat."""
    code: CodeView | None = None
    """The code that ran, if it was recorded in advance. Views then show it next to the picture."""
    subjects: tuple[str, ...] = ()
    """The elements that the caption is about (see `sentence`). They stand out from the rest."""
    topic: Topic = ""
    """What the computed caption reports: the kind, or else something like "two-leaders"."""
    waypoints: tuple[Waypoint, ...] = ()
    """The states that the animation passes through between `ready` and `after`."""
    verdicts: LogGrid | None = None
    """At a table of logs, the grid to draw while the reason is shown."""
    occurrences: tuple[Occurrence, ...] = ()
    """What happened in it, from which the sequence diagram is built."""
    subject_index: int = 0
    """The index of the entry that the caption and the tally are about; 0 if there is none."""
    caption_step: int = 0
    """The step with which a written caption appears; 0 if that is the last."""
    aside: str = ""
    """The line below the caption. It depends on earlier beats, so `diagram.stories` adds it."""
    named_members: tuple[int, ...] = ()
    """The members that the caption names. Unlike `focus`, they need not have done anything."""
    written_caption: str = ""
    """The caption if an author wrote it. Code may search these words, but never generated ones."""
    continues_round: bool = False
    """Whether it shares the diagram's rows with the previous beat, once both are past."""
    differences: tuple[str, ...] = ()
    """What etcd does differently from the code that ran, the most relevant first."""

    @property
    def hops(self) -> list[Hop]:
        """The stretches from one state to the next."""
        starts = [Waypoint(self.before, self.ready), *self.waypoints]
        ends = [*(waypoint.frame for waypoint in self.waypoints), self.after]
        return [Hop(start.frame, start.ready, end) for start, end in zip(starts, ends, strict=True)]

    @property
    def own_elements(self) -> tuple[str, ...]:
        """The messages that it sends, delivers or loses, and a client that only sends a request.

        Without `subjects`, these stand out among the messages.
        """
        sent = [flight.message for flight in self.flights if flight.start == 0]
        ids = [message.id for message in (*sent, *self.after.lost, *self.after.arrived)]
        elements = [f"message-{id_}" for id_ in ids]
        if all(message.receiver != CLIENT for message in sent):
            clients = (client for client in self.after.clients if f"request-{client.id}" in ids)
            elements += (f"client-{client.id}" for client in clients)
        return tuple(elements)

    @property
    def lead_in(self) -> str:
        """What stands in for the caption while a request is on its way."""
        request = self.after.client
        if self.kind != "request" or not self.after.follows_requests or request is None:
            return ""
        if all(flight.message.id != f"request-{request.id}" for flight in self.flights):
            return ""  # the beat is about a write of the cluster's own, such as a lease's expiry
        label = Label(request.request).without_options
        return f"The request {label} is on its way to {self.after.name(request.member)}."

    @property
    def speed(self) -> float:
        """How many times faster than usual it plays, because it has many hops."""
        return round(max(1, sqrt((len(self.waypoints) + 1) / UNHURRIED_HOPS)), 2)

    @property
    def sentence(self) -> tuple[str | Noun, ...]:
        """The caption in parts."""
        return Sentence(self.caption).parts


def partitions_in(beats: Iterable[Beat]) -> tuple[Sides, ...]:
    """The successive partitions with which some beats end."""
    return tuple(sides for sides, _ in groupby(beat.after.groups for beat in beats) if sides)


def map_frames(beat: Beat, change: Callable[[Frame], Frame]) -> Beat:
    """Make the same change to every frame of a beat."""
    waypoints = (Waypoint(change(point.frame), change(point.ready)) for point in beat.waypoints)
    before = change(beat.before)
    return replace(
        beat,
        before=before,
        ready=before if beat.ready is beat.before else change(beat.ready),
        waypoints=tuple(waypoints),
        after=change(beat.after),
    )
