"""What a run consists of: the user's commands, and the moment after each."""

from collections.abc import Mapping
from dataclasses import field, replace
from functools import cached_property
from itertools import permutations
from typing import Any, Literal, NamedTuple

from learnetcd.events import Event
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.narration.beats.details import Details
from learnetcd.tiny_stepper.narration.captions.words import Statement
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request, Response
from learnetcd.tiny_stepper.simulator.faults import Faults, Link, both_ways
from learnetcd.tiny_stepper.simulator.jobs import CommandLine, EtcdctlJob
from learnetcd.tiny_stepper.simulator.loading.guard import Failure
from learnetcd.tiny_stepper.simulator.state import State, newest_roster
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import text_to_bytes
from learnetcd.view_model import model
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.task_outline import TaskOutline
from learnetcd.view_model.focus.author_notes import Labels
from learnetcd.view_model.focus.hidden import Hidden
from learnetcd.view_model.run import Verb

ProgramVerb = Literal[
    "next", "delete", "watch", "duplicate", "restore", "etcdctl", "release", "fail_disk", "timers"
]
"""The verbs that are no view's action."""


@fast_dataclass(frozen=True)
class Command:
    """What the user has done. A run is determined by its sources, its seed and its commands."""

    verb: Verb | ProgramVerb | Literal["start"]
    name: str = ""
    message: str = ""
    """The ID that the stage has for it."""
    request: int = 0
    """The ID of the request to cancel."""
    job: int = 0
    """The number of the etcdctl command to interrupt."""
    key: str = ""
    value: str | None = None
    is_local: bool = False
    groups: tuple[tuple[str, ...], ...] = ()
    links: frozenset[frozenset[str]] = frozenset()
    """The links that a partition cuts, besides those between its groups."""
    one_way_links: frozenset[Link] = frozenset()
    """Those that it cuts only from the first member to the second."""
    subject: str = ""
    """What a member holds or releases: a gate, or its link to a peer. Or its disk's fault."""
    timeouts_ms: tuple[tuple[str, int], ...] = ()
    """Members, each with its new election timeout."""
    until_ms: int | None = None
    """The time beyond which "next" must not run."""
    options: Mapping[str, str] = field(default_factory=dict)
    """A request's further parameters, such as `prevValue`."""
    line: CommandLine | None = None
    """What etcdctl is to run."""
    delayed_links: frozenset[tuple[str, str]] = frozenset()
    """The senders and receivers whose messages "next" leaves in flight."""
    prefers_gate: bool = False
    """Whether "next" lets an input or an fsync overtake the messages in flight."""
    client: str = CLIENT
    """Who sends a request."""
    copies: tuple[tuple[str, int], ...] | None = None
    """For each message that the step sends: its receiver, and how often it will arrive."""
    v3: str = ""
    """A v3 request as JSON. The verb then only says whether it writes, reads or watches."""

    def as_request(self, id_: int) -> Request:
        """The client's request that this command sends."""
        verb = self.verb
        assert verb in ("put", "get", "delete", "watch")
        request = Request(id_, self.name, verb, self.key, self.value, self.is_local, self.options)
        return replace(request, client=self.client, v3=self.v3)


def etcdctl_command(*words: str, name: str = "", subject: str = "") -> Command:
    """The command that runs v2's etcdctl at a member."""
    return Command("etcdctl", name, line=CommandLine(words, subject=subject))


def restoring(backup: str, moment: Moment) -> list[Command]:
    """The commands that stop all members, and start them as a new cluster from a backup."""
    names = newest_roster(moment.states)
    crashes = [Command("crash", name) for name, state in moment.states.items() if state.is_up]
    restarts = [Command("restart", name) for name in names]
    return [*crashes, Command("restore", value=backup, groups=(names,)), *restarts]


def cutting(cuts: frozenset[Link], name: str = "") -> Command:
    """The command after which exactly these links are cut."""
    one_way = frozenset((a, b) for a, b in cuts if (b, a) not in cuts)
    links = frozenset(map(frozenset, cuts - one_way))
    return Command("partition" if cuts else "heal", name, links=links, one_way_links=one_way)


def finishing(moment: Moment) -> Command:
    """The command that takes a step only if no message has to move, and no time has to pass."""
    links = frozenset(permutations(moment.states, 2))
    return Command("next", until_ms=moment.beat.after.now_ms, delayed_links=links)


def v3_command(request: object, name: str = "", client: str = CLIENT) -> Command:
    """The command that sends a v3 request, or creates a watcher."""
    command = Command("put", name, client=client, v3=api.encode(request))
    match request:
        case api.Range():
            return replace(command, verb="get", is_local=request.serializable)
        case api.Watch():
            return replace(command, verb="watch")
    return command


def as_v3(command: Command) -> Command:
    """The v3 counterpart of a plain put or get. Any other command stays as it is."""
    if command.verb not in ("put", "get") or command.options or command.v3:
        return command
    key, value = (
        text_to_bytes(text).decode("latin-1") for text in (command.key, command.value or "")
    )
    read = api.Range(api.only(key), serializable=command.is_local)
    return replace(command, v3=api.encode(api.Put(key, value) if command.verb == "put" else read))


class Written(NamedTuple):
    """An author's caption, which makes one round of several."""

    caption: str
    why: str
    """What replaces the reason of its main step, if anything."""
    picture: str
    member: str
    """The member whose inside or store the picture shows, if any."""
    is_key: bool
    labels: Labels = ()
    about: str = ""
    """The function whose step gives it its code and its reason, if that is not the last event."""
    hides: tuple[Hidden, ...] = ()
    clients: tuple[str, ...] = ()
    """The sender of each of the scene's requests, so that a picture has all rows from the start."""
    note: str = ""
    """The line below the caption."""
    starts: tuple[int, ...] = ()
    """The first step of each of those rounds."""


@fast_dataclass(frozen=True)
class Moment:
    """The run after a command. It shares nothing with the world, which may move on or end."""

    command: Command
    beat: model.Beat
    states: Mapping[str, State]
    details: Mapping[str, Details]
    busy: frozenset[str]
    """The members whose loops wait at a gate."""
    failures: Mapping[str, Failure]
    is_quiet: bool
    """Nothing but heartbeats is under way, apart from what is blocked."""
    note: str
    """Which of the student's code does not run, if any."""
    landmarks: tuple[object, ...]
    """What identifies its step in a run of other code, best first."""
    events: tuple[Event, ...]
    """With the stand-ins of `events.recorded`."""
    faults: Faults
    outline: TaskOutline | None
    requests: tuple[Request, ...] = ()
    """Each request so far. One that still waits is a copy, because it will change."""
    jobs: tuple[EtcdctlJob, ...] = ()
    """Each etcdctl command so far."""
    syncing: frozenset[str] = frozenset()
    """The members that wait for an fsync."""
    blocked: frozenset[str] = frozenset()
    """The busy members, and the IDs of the messages, that wait for a resume or a release."""
    next_message: str = ""
    """The ID of the message that the next step would deliver, if it would deliver one."""
    next_gate: str = ""
    """The kind of gate that the next step would open, if it would open one."""
    round_start: int = 0
    """The number of the first moment of its round."""
    ends_round: bool = True
    is_scripted: bool = False
    """Whether it is one of a scene's steps."""
    written: Written | None = None
    """In a scene, the caption of the round that it ends."""
    edited_code: CodeView | None = None
    """A call in its step of a function that the user has edited."""
    statement: Statement | None = None
    """What a round says about its step, if not its caption."""
    meters: tuple[model.Meter, ...] = ()
    """All counts, of which its beat has only those that concern its caption."""
    wire: Mapping[str, tuple[Any, bytes]] = field(default_factory=dict)
    """Each message in flight with its bytes, even a routine one, by its ID."""
    uses_v3: bool = False
    """Whether v3's store is the one that a view shows, and that the user's next put goes to."""

    @cached_property
    def stop(self) -> model.Stop:
        """Its place on the scrubber."""
        return model.Stop(self.beat.last, self.beat.label, self.beat.kind)

    @property
    def responses(self) -> list[Response]:
        """One for each request so far."""
        return [request.response for request in self.requests]

    @property
    def is_working(self) -> bool:
        """Whether a member can take an input or finish an fsync."""
        return bool(self.busy - self.blocked)

    def oldest_message(self, sender: str, receiver: str) -> str:
        """The ID of the first message in flight from one member to another, or ""."""
        link = self.id_of(sender), self.id_of(receiver)
        messages = self.beat.after.messages
        return next((one.id for one in messages if (one.sender, one.receiver) == link), "")

    def is_serving(self, position: int) -> bool:
        """Whether one of `jobs` has yet to end or to wait, or a watcher is about to be notified."""
        return self.jobs[position].is_busy or self.next_gate == "response"

    def state_of(self, name: str) -> State:
        """A member's state, even if it is added only later."""
        return self.states.get(name) or State(name, is_new=True)

    def id_of(self, name: str) -> int:
        """A member's ID on the stage."""
        return list(self.states).index(name) + 1

    @property
    def leader(self) -> str:
        """The running leader with the highest term, or ""."""
        states = (state for state in self.states.values() if self.is_running(state.name))
        leaders = [state for state in states if state.role == "leader"]
        return max(leaders, key=lambda state: (state.cluster, state.term)).name if leaders else ""

    @property
    def lasting_leader(self) -> str:
        """The leader, unless a peer is in a later term, or a majority can elect another."""
        if not self.leader:
            return ""
        leader = self.states[self.leader]
        cuts = self.faults.cuts
        for name in filter(self.is_running, newest_roster(self.states)):
            if self.states[name].cluster != leader.cluster:
                continue
            is_ahead = self.states[name].term > leader.term
            if is_ahead and (name, leader.name) not in cuts:
                return ""
            if (is_ahead or (leader.name, name) in cuts) and self.reaches_majority(name):
                return ""
        return self.leader

    @property
    def has_caught_up(self) -> bool:
        """Whether all is quiet, and each member that the leader reaches has applied as much."""
        if not (self.is_quiet and self.lasting_leader):
            return False
        roster = newest_roster(self.states)
        side = (self.states[name] for name in self.side_of(self.leader) if name in roster)
        return len({state.applied_index for state in side if self.is_running(state.name)}) == 1

    def is_running(self, name: str) -> bool:
        """Whether a member is neither down nor paused."""
        return self.states[name].is_up and name not in self.faults.paused

    def reaches_majority(self, name: str) -> bool:
        """Whether most of a member's own roster is running, and on its side of any partition."""
        roster = self.states[name].roster or self.states
        reached = [peer for peer in self.side_of(name) if self.is_running(peer)]
        return 2 * len(set(reached).intersection(roster)) > len(roster)

    def is_held(self, message_id: str) -> bool:
        """Whether a message is in flight, and waits to be released."""
        return any(one.id == message_id and one.held for one in self.beat.after.messages)

    def can_deliver(self, message_id: str) -> bool:
        """Whether a message could arrive now. A held one stays in flight even if it could not."""
        message, _ = self.wire[message_id]
        is_cut = (message.sender, message.receiver) in self.faults.cuts
        return self.is_running(message.receiver) and not is_cut

    def can_take_snapshot(self, name: str) -> bool:
        """Whether a member is free, and has applied an entry since its last snapshot."""
        state = self.states[name]
        is_free = self.is_running(name) and name not in self.busy
        return is_free and state.applied_index > state.log.snapshot.index

    def isolating(self, name: str) -> frozenset[Link]:
        """The links that are cut now, and all those of a member."""
        links = (both_ways(name, peer) for peer in self.states if peer != name)
        return self.faults.cuts.union(*links)

    def side_of(self, name: str) -> tuple[str, ...]:
        """A member, and those from which no partition separates it."""
        return tuple(other for other in self.states if not self.faults.separates(name, other))
