"""What one member of the full edition did in one step: its state before and after, and between."""

from dataclasses import dataclass

from learnetcd.etcd.member.effects import Effect, SendMessage
from learnetcd.etcd.member.inputs import Input, MessageReceived
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.code.view import TracedStep

READS_BY_LOG = "sends such a read through the log"
CHECK_QUORUM = "check on a leader's majority"


class CannotRepeatError(Exception):
    """The tiny edition cannot stand in for a step.

    The text follows "the tiny one". It says what that does differently, and fits on one line.
    """


def lacks(feature: str = "") -> CannotRepeatError:
    """The error for something that only the full edition has."""
    return CannotRepeatError(f"has no {feature}" if feature else "leaves this step out")


def differs(what: str) -> CannotRepeatError:
    """The error for a step that the editions end differently."""
    return CannotRepeatError(f"manages its {what} in a simpler way")


@dataclass(frozen=True)
class RealStep:
    """One member's part in a step. Its states share data with the run, so only read them."""

    name: str
    before: Member
    """For a member that starts in this step, the same as `after`."""
    after: Member
    inputs: list[Input]
    sent: list[Message]
    events: list[TraceEvent]
    event: TraceEvent | None
    """The one that the caption reports, if any."""
    box: str
    world_before: World
    world: World
    shown: World
    """The world in the picture, which may be some steps later."""

    @staticmethod
    def replay(timeline: Timeline, traced: TracedStep, shown_step: int) -> RealStep:
        """Replay a step on a copy of the world, without tracing its lines."""
        member = traced.member
        inputs: list[Input] = []
        sent: list[Message] = []
        events: list[TraceEvent] = []

        def on_event(emitter: int, event: TraceEvent) -> None:
            if emitter == member:
                events.append(event)

        def on_input(_world: World, receiver: int, item: Input, effects: list[Effect]) -> None:
            if receiver == member:
                inputs.append(item)
                sent.extend(effect.message for effect in effects if isinstance(effect, SendMessage))

        earlier = timeline.world_at(traced.step - 1)
        world = earlier.fork(tracer=on_event)
        world.observer = on_input
        world.decide(timeline.decision(traced.step))
        if not world.alive(member):
            raise CannotRepeatError("would keep running here")
        was_running = member in earlier.member_ids and earlier.alive(member)
        return RealStep(
            name=member_name(member),
            before=(earlier if was_running else world).member(member),
            after=world.member(member),
            inputs=inputs,
            sent=sent,
            events=events,
            event=traced.event,
            box=traced.box,
            world_before=earlier,
            world=world,
            shown=timeline.world_at(shown_step) if shown_step > traced.step else world,
        )

    @property
    def message(self) -> Message | None:
        """The message that the member has received, if any."""
        received = (item.message for item in self.inputs if isinstance(item, MessageReceived))
        return next(received, None)

    @property
    def promised(self) -> list[Message]:
        """The messages of this step that may leave only after an fsync."""
        earlier = _promises(self.before)
        later = _promises(self.after)
        # A reply can equal one that is already waiting, so count them.
        return [message for message in later if later.count(message) > earlier.count(message)]

    @property
    def waiting(self) -> list[Message]:
        """The member's messages that wait for its disk in the picture."""
        member = self.after.id
        return _promises(self.shown.member(member)) if self.shown.alive(member) else []

    def has(self, kind: type[TraceEvent]) -> bool:
        """Whether the member has emitted such an event."""
        return bool(self.all(kind))

    def all[Event: TraceEvent](self, kind: type[Event]) -> list[Event]:
        """The member's events of one kind."""
        return [event for event in self.events if isinstance(event, kind)]


def _promises(member: Member) -> list[Message]:
    raft = member.raft
    return [*(message for batch in raft.batches for message in batch.promises), *raft.promises]
