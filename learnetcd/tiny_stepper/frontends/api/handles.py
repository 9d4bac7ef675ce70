"""The members, messages and events that a `TinyCluster` hands to a program."""

from dataclasses import fields, replace
from typing import TYPE_CHECKING, Any, Self, cast

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.events import Event
from learnetcd.hooks import arguments
from learnetcd.hooks.common.member import (
    CommonMember,
    ElectionState,
    Indexes,
    Progress,
    Role,
)
from learnetcd.hooks.entry import Entry
from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.tiny_stepper.frontends.api.alternatives import (
    MEMBER_ATTRIBUTES,
    MESSAGE_ATTRIBUTES,
    missing_attribute_error,
)
from learnetcd.tiny_stepper.frontends.api.client import TinyClientMethods
from learnetcd.tiny_stepper.frontends.api.requests import TinyRequest
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.narration.events.entries import decode_entry
from learnetcd.tiny_stepper.narration.events.recorded import MemberName, RequestId, SentMessage
from learnetcd.tiny_stepper.simulator.faults import GATES
from learnetcd.tiny_stepper.simulator.rosters import REMOVED
from learnetcd.tiny_stepper.simulator.state import State, StoreKeys

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.base import TinyBase


class TinyMember(TinyClientMethods, CommonMember):
    """One member of a `TinyCluster`, as it is at the cluster's current step."""

    def __init__(self, cluster: TinyBase, name: str) -> None:
        self._cluster = cluster
        self._name = name
        self._api = cluster._api

    @property
    def name(self) -> str:
        """`S1`, `S2` and so on."""
        return self._name

    @property
    def role(self) -> Role:
        """`leader`, `follower`, `candidate`, `down`, or a role that your copy has added."""
        return cast("Role", self._state.role)

    @property
    def paused(self) -> bool:
        """Whether its process is frozen."""
        return self.name in self._cluster._run.moment.faults.paused

    @corrects_guesses
    def crash(self) -> None:
        """Cut its power. It loses its memory, and everything that it has not synced."""
        if self.crashed:
            raise UserError(f"{self} is already down.")
        self._cluster._perform(Command("crash", self.name))

    @corrects_guesses
    def restart(self) -> None:
        """Start a member that is down, from its disk."""
        if not self.crashed:
            raise UserError(f"{self} is running. Crash it first.")
        if self._state.has_left:
            raise UserError(f"{self} has been removed. Use add_member() for a new one.")
        self._cluster._perform(Command("restart", self.name))

    @corrects_guesses
    def pause(self) -> None:
        """Freeze its process. Messages and requests wait for it, and its clock keeps running."""
        self._cluster._perform(Command("pause", self._state.name))

    @corrects_guesses
    def resume(self) -> None:
        """Let a paused member continue."""
        self._cluster._perform(Command("resume", self._state.name))

    def campaign(self) -> None:
        """Make its election timer run out. Any fsync that it waits for completes first."""
        cluster = self._cluster
        if not self.paused:
            if self.name in cluster._run.moment.blocked:
                raise UserError(f"{self} waits for a held fsync. Call release('synced') first.")
            cluster._settle(
                lambda: self.name not in cluster._run.moment.busy, f"{self} stayed busy"
            )
        if self._state.role in ("down", "leader", REMOVED):
            raise UserError(f"Only a follower or a candidate can time out, but {self} is not one.")
        cluster._perform(Command("time_out", self.name))

    def fail_disk(self, fault: str) -> None:
        """Make its disk `lying` until a crash, `torn` in its next write, or `sound` again."""
        subject = arguments.text("A fault", fault)
        self._cluster._perform(Command("fail_disk", self._state.name, subject=subject))

    def hold(self, gate: str) -> None:
        """Make one kind of input wait: `synced` for its fsyncs, or `delivered` for messages."""
        self._cluster._perform(Command("hold", self._state.name, subject=_known_gate(gate)))

    def release(self, gate: str) -> None:
        """Undo `hold`."""
        self._cluster._perform(Command("release", self._state.name, subject=_known_gate(gate)))

    @property
    def _state(self) -> State:
        states = self._cluster._run.moment.states
        if self.name not in states:
            raise UserError(f"back() has undone the addition of {self.name}. Add it again.")
        return states[self.name]

    @property
    def _ids(self) -> dict[str, int]:
        return {name: id_ for id_, name in enumerate(self._cluster._run.names, start=1)}

    def _send(self, command: Command, *, wait: bool) -> TinyRequest:
        return self._cluster._send(replace(command, name=self.name), wait=wait)

    def _peer(self, member_id: int) -> Self:
        return type(self)(self._cluster, self._cluster._run.names[member_id - 1])

    def _election(self) -> ElectionState:
        state = self._state
        ids = self._ids
        voters = [ids[name] for name in state.roster or ids] if state.is_up else []
        return ElectionState(
            state.term, ids.get(state.voted_for, 0), ids.get(state.leader, 0), voters
        )

    def _indexes(self) -> Indexes:
        state = self._state
        log = state.log
        durable_index = min(log.last_index, state.durable.last_index)
        if conflict := log.first_conflict(state.durable):  # the disk has entries of an old leader
            durable_index = conflict - 1
        revision = self._keys.changes
        return Indexes(
            last=log.last_index,
            durable=durable_index,
            snapshot=log.snapshot.index,
            commit=state.commit_index,
            applied=state.applied_index,
            revision=revision if isinstance(revision, int) else 0,
        )

    def _entries(self, first: int, last: int) -> list[Entry]:
        entries = self._state.log.entries
        return [decode_entry(entry) for entry in entries if first <= entry.index <= last]

    def _progress(self) -> dict[int, Progress]:
        state = self._state
        if not self.is_leader:
            return {}
        next_indexes = {self.name: self.last_index + 1, **(state.next_index or {})}
        match_indexes = {self.name: self.durable_index, **(state.match_index or {})}
        return {
            id_: Progress(next_indexes[name], match_indexes[name])
            for name, id_ in self._ids.items()
            if name in next_indexes and name in match_indexes  # a copy may keep them elsewhere
        }

    def _copy_store(self) -> dict[str, str]:
        return dict(self._keys.values)

    @property
    def _keys(self) -> StoreKeys:
        """Those that `put` and `get` see."""
        return self._state.keys_of(v3=self._cluster._run.sources.prefers_v3)

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise missing_attribute_error(self, name, MEMBER_ATTRIBUTES)


def _known_gate(gate: str) -> str:
    if arguments.text("The kind of input", gate) not in GATES:
        raise unknown_name_error("gate", gate, GATES)
    return gate


class TinyMessage:
    """A message between two members of a `TinyCluster`."""

    def __init__(self, cluster: TinyBase, sent: SentMessage) -> None:
        self._cluster = cluster
        self._sent = sent

    @property
    def kind(self) -> str:
        """The name of its body's class, such as `AppendEntries`."""
        return type(self.body).__name__.removeprefix("v3.")

    @property
    def sender(self) -> TinyMember:
        """The member that sent it."""
        return self._cluster[self._sent.envelope.sender]

    @property
    def receiver(self) -> TinyMember:
        """The member to which it is addressed."""
        return self._cluster[self._sent.envelope.receiver]

    @property
    def term(self) -> int:
        """The term that it carries."""
        return int(self._sent.envelope.term)

    @property
    def body(self) -> Any:  # noqa: ANN401 (a student's class)
        """The message as Raft sees it, with fields such as `granted` or `previous_index`."""
        return self._sent.envelope.body

    @property
    def entries(self) -> list[Entry]:
        """The entries of an AppendEntries message. Other kinds have none."""
        return [decode_entry(entry) for entry in getattr(self.body, "entries", ())]

    @property
    def in_flight(self) -> bool:
        """Whether it has neither arrived nor been lost. After `back`, its ID may be another's."""
        envelope, _ = self._cluster._run.moment.wire.get(self._sent.id, (None, b""))
        return repr(envelope) == repr(self._sent.envelope)  # a replay has classes of its own

    @property
    def held(self) -> bool:
        """Whether it is waiting for `release`."""
        return self.in_flight and self._cluster._run.moment.is_held(self._sent.id)

    def deliver(self) -> None:
        """Deliver the message now, ahead of all others, even if it is held."""
        self._require_in_flight()
        self._cluster._forbid_hook()
        self._cluster._perform(Command("deliver", message=self._sent.id))

    def hold(self) -> None:
        """Keep the message in flight, while later ones overtake it."""
        if self._sent.is_lost_at_once:
            return
        self._require_in_flight()
        self._cluster._perform(Command("hold", message=self._sent.id))

    def release(self) -> None:
        """Let a held message travel on."""
        self._require_in_flight()
        self._cluster._perform(Command("release", message=self._sent.id))

    def drop(self) -> None:
        """Lose the message. One that could never arrive is lost already."""
        if self._sent.is_lost_at_once:
            return
        self._require_in_flight()
        self._cluster._perform(Command("drop", message=self._sent.id))

    def duplicate(self) -> TinyMessage:
        """Put a copy in flight, and return it. No member sends it, so it has no `MessageSent`."""
        if self._sent.is_lost_at_once:
            return self  # its copy would be lost too
        self._require_in_flight()
        run = self._cluster._run
        number = run.number + 1  # a hook may add further steps
        self._cluster._perform(Command("duplicate", message=self._sent.id))
        *_, copy_id = run.moments[number].wire
        return TinyMessage(self._cluster, SentMessage(copy_id, self._sent.envelope))

    def _require_in_flight(self) -> None:
        if not self.in_flight:
            raise UserError("That message is no longer in flight.")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, TinyMessage) and self._sent[:2] == other._sent[:2]

    def __hash__(self) -> int:
        return hash(self._sent.id)

    def __str__(self) -> str:
        return f"{self.kind} from {self.sender} to {self.receiver}"

    def __repr__(self) -> str:
        return f"{self.sender} → {self.receiver}: {self.body}"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise missing_attribute_error(self, name, MESSAGE_ATTRIBUTES)


def bind(event: Event, cluster: TinyBase, time_ms: int, step: int) -> Event:
    """Copy a recorded event, with a cluster's objects in place of its stand-ins."""

    def handle(value: object) -> Any:  # noqa: ANN401 (the value of any field)
        match value:
            case MemberName():
                return cluster[value]
            case RequestId():
                return TinyRequest(cluster, value)
            case SentMessage():
                return TinyMessage(cluster, value)
            case (MemberName(), *_):
                return tuple(map(handle, value))
        return value

    values = {field.name: handle(getattr(event, field.name)) for field in fields(event)}
    values.update(time_ms=time_ms, step=step)
    return type(event)(**values)
