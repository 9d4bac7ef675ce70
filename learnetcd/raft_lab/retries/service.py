"""Three of a student's servers on our Raft, and their clients. Raft advances in whole rounds.

    append c1 x a [delayed]    c1 sends a new append, which reaches the leader unless it is delayed
    retry c1 [delayed]         c1 times out, and sends its append again
    arrive 4                   the request that event 4 sent reaches the leader, late or again
    copy m2                    the leader's entries reach m2, but are not committed
    commit [m3] [lost]         the leader commits its log [without m3] [and its responses are lost]
    elect m2, restart m2, compact m2
    wait                       ten years pass on the clocks that the student's code reads
    traffic [c1]               all servers apply many other appends, by new clients [or c1]

An event that is impossible does nothing, so any list of events is a valid run. For speed, `traffic`
bypasses the log, so a script must not combine it with a restart or a snapshot.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from copy import deepcopy
from dataclasses import dataclass, field
from dis import get_instructions
from inspect import getattr_static, isfunction
from random import Random
from typing import Any, NamedTuple

from learnetcd.raft_lab.guard import Program
from learnetcd.raft_lab.member import INTERFACE
from learnetcd.raft_lab.retries.clock import Clock
from learnetcd.raft_lab.rules import EXACTLY_ONCE, LINEARIZABILITY, PropertyError
from learnetcd.tiny import raft

MEMBERS = ("m1", "m2", "m3")
KEYS = ("x", "y")
TEN_YEARS_S = 10 * 365 * 24 * 3600
TRAFFIC_APPENDS = 1_100
"""Enough to overflow a table of 1,000 or 1,024 rows."""


class Event(NamedTuple):
    """A line of the table above. Its ID stays the same when other events are removed."""

    id: int
    words: list[str]


@dataclass(eq=False)
class Append:
    """What a client wants to happen once, however many requests that takes."""

    client: str
    key: str
    value: str
    requests: list[Any] = field(default_factory=list)
    result: str | None = None
    """The key's value after its first entry, once that is committed."""
    is_done: bool = False

    def __str__(self) -> str:
        return f"append({self.key!r}, {self.value!r})"


class Call(NamedTuple):
    """A call of a server's `receive` or `apply` with a request, or of `restore` with its data."""

    method: str
    argument: Any
    append: Append | None = None
    covers: tuple[Append | None, ...] = ()
    """The appends in a snapshot."""


@dataclass
class Step:
    """One beat of the film. A quiet one is shown only if it fails."""

    kind: str
    member: str
    caption: str
    is_quiet: bool = False
    why: str = ""
    append: Append | None = None
    """The append that this step concerns, which the film shows."""
    response: str | None = None
    is_lost: bool = False
    messages: list[raft.Message] = field(default_factory=list)


@dataclass
class Member:
    """Our Raft, and the student's server with the calls that it has had since it started."""

    raft: raft.Raft
    server: Any = None
    applied_index: int = 0
    calls: list[Call] = field(default_factory=list)
    values: dict[str, str] = field(default_factory=dict)


class Service:
    """Runs events, and raises `PropertyError` at the first wrong value or response."""

    def __init__(self, program: Program) -> None:
        self.program = program
        self.actor = ""
        self.step = Step("start", "", "")
        self.on_step: Callable[[Step], None] = lambda _: None
        self.members = {name: Member(new_raft(name, [])) for name in MEMBERS}
        self.clients: dict[str, Any] = {}
        self.appends: list[Append] = []
        self.sent: dict[str, Call] = {}
        """By the ID of the event that sent it, which is also its command in the log."""
        self.committed: list[Call | None] = []
        self.expected = [dict.fromkeys(KEYS, "")]
        """The correct values after each index."""
        self.tables_at_start: dict[str, str] = {}
        self.clock = Clock()
        self.had_traffic = False

    @property
    def leader(self) -> str:
        """The leader's name, or ""."""
        for name, member in self.members.items():
            if member.raft.role == "leader":
                return name
        return ""

    def start(self) -> None:
        """Start with m1 as the leader, and with nothing left over from an earlier run."""
        self.clock.install(self.program.module)
        self.program.reset()
        for name in MEMBERS:
            self._boot(name, [])
        self.tables_at_start = self.shared_tables()
        self.members["m1"].raft.start_election()
        self._exchange(MEMBERS, raft.Body)
        self._apply_all(is_lost=False)

    def run(self, event: Event) -> None:
        """Let an event take place."""
        match event.words:
            case ["append" | "retry", *_]:
                self._send(event)
            case ["arrive", id_] if self.leader and id_ in self.sent:
                self._receive(id_, "A delayed copy of {client}'s {append} reaches {leader}.")
            case ["copy", name] if self.leader not in ("", name):
                caption = f"{self.leader} replicates to {name}, but the acknowledgment is lost."
                with self._step("stored", self.leader, caption):
                    self._replicate((self.leader, name), raft.AppendEntries)
            case ["commit", *options] if self.leader:
                self._commit(without=options)
            case ["elect", name] if name != self.leader:
                self._elect(name)
            case ["restart", name]:
                self._restart(name)
            case ["compact", name]:
                self._compact(name, self.members[name])
            case ["wait"]:
                with self._step("wait", "", "Ten years pass."):
                    self.clock.offset_s += TEN_YEARS_S
            case ["traffic"]:
                names = [f"other{number}" for number in range(TRAFFIC_APPENDS)]
                self._apply_traffic(names, f"{len(names):,} other clients append to other keys.")
            case ["traffic", name] if self._pending_append(name) is None:
                names = [name] * TRAFFIC_APPENDS
                self._apply_traffic(names, f"{name} appends to {len(names):,} other keys.")
        self._apply_all(is_lost="lost" in event.words)

    def shared_tables(self) -> dict[str, str]:
        """The `repr` of each class attribute, default argument or global that the servers share."""
        module = self.program.module
        servers = [member.server for member in self.members.values()]
        attributes = vars(module.Server) | getattr(servers[0], "__dict__", {})
        shared = {
            f"Server.{name}": value
            for name, value in attributes.items()
            if not name.startswith("__")
            and all(getattr_static(server, name, None) is value for server in servers)
        }
        for method in filter(isfunction, attributes.values()):
            for instruction in get_instructions(method):
                if instruction.opname == "LOAD_GLOBAL":
                    shared[instruction.argval] = vars(module).get(instruction.argval)
        return {
            name: self.program.call(repr, value)
            for name, value in shared.items()
            if isinstance(value, dict | set | list)
        }

    def _boot(self, name: str, saved: list[raft.Record]) -> None:
        server = self._call(name, self.program.module, "Server")
        self.members[name] = Member(new_raft(name, saved), server)

    def _restart(self, name: str) -> None:
        with self._step("restart", name, f"{name} crashes, and restarts with a new Server."):
            old = self.members[name].raft
            state = raft.HardState(old.term, old.voted_for)
            self._boot(name, [old.log.snapshot, state, *old.log.entries])

    def _commit(self, without: list[str]) -> None:
        group = tuple(name for name in MEMBERS if name not in without or name == self.leader)
        absent = "".join(f", without {name}" for name in MEMBERS if name not in group)
        with self._step("commit", self.leader, f"{self.leader} commits its log{absent}."):
            self._replicate(group, raft.Body)

    def _pending_append(self, client: str) -> Append | None:
        for append in self.appends:
            if append.client == client and not append.is_done:
                return append
        return None

    def _client(self, name: str) -> object:
        """Return the student's client with this name, creating it on first use."""
        if name not in self.clients:
            self.clients[name] = self._call(name, self.program.module, "Client", name)
        return self.clients[name]

    def _send(self, event: Event) -> None:
        kind, name, *arguments = event.words
        append = self._pending_append(name)
        if kind == "append":
            if append is not None:
                return  # a client has one append at a time
            append = Append(name, key=arguments[0], value=arguments[1])
            self.appends.append(append)
        elif append is None:
            return  # there is nothing to retry
        verb = "times out and retries" if append.requests else "sends"
        caption = f"{name} {verb} {append}"
        is_delayed = "delayed" in arguments or not self.leader
        if is_delayed:
            caption += ", which is delayed"
        with self._step("request", "", f"{caption}.") as step:
            step.append = append
            request = self._build_request(kind, append)
            append.requests.append(self.program.call(deepcopy, request))
            self.sent[str(event.id)] = Call("apply", append.requests[-1], append)
            step.is_quiet = not is_delayed
            step.why = f"{kind} returned {request!r}."
        if not is_delayed:
            self._receive(str(event.id), caption + " to {leader}.")

    def _build_request(self, method: str, append: Append) -> object:
        """Call a client's `append` or `retry`, and check the request that it returns."""
        operands = [append.key, append.value] if method == "append" else []
        request = self._call(append.client, self._client(append.client), method, *operands)
        fields = getattr(request, "key", None), getattr(request, "value", None)
        if fields != (append.key, append.value):
            expected = f"a Request with the key {append.key!r} and the value {append.value!r}"
            raise PropertyError(INTERFACE, f"`{method}` returned {request!r}, not {expected}.")
        return request

    def _apply_traffic(self, names: list[str], caption: str) -> None:
        self.had_traffic = True
        with self._step("traffic", "", caption):
            around_call = self.program.around_call
            self.program.around_call = nullcontext  # a film shows none of these calls
            try:
                for number, name in enumerate(names):
                    request = self._call(name, self._client(name), "append", f"key{number}", "a")
                    for member in self.members.values():
                        self._call("", member.server, "apply", deepcopy(request))
            finally:
                self.program.around_call = around_call

    def _receive(self, id_: str, caption: str) -> None:
        name = self.leader
        call = self.sent[id_]._replace(method="receive")
        assert call.append
        caption = caption.format(client=call.append.client, append=call.append, leader=name)
        with self._step("request", name, caption) as step:
            step.append = call.append
            response = self._serve(name, call)
            if response is None:
                self.members[name].raft.propose(id_)
                step.caption += f" It becomes entry {self.members[name].raft.log.last.index}."
            self._check_values(name)
            if response is not None:
                self._respond(call, response, is_lost=False)

    def _elect(self, name: str) -> None:
        if any(self._log_end(peer) <= self._log_end(name) for peer in MEMBERS if peer != name):
            with self._step("elected", name, f"{name} becomes the leader.") as step:
                self.members[name].raft.start_election()
                step.messages = self._exchange(MEMBERS, raft.RequestVote, raft.RequestVoteReply)

    def _log_end(self, name: str) -> tuple[int, int]:
        last = self.members[name].raft.log.last
        return last.term, last.index

    def _compact(self, name: str, member: Member) -> None:
        index = member.applied_index
        log = member.raft.log
        if index > log.snapshot.index:
            with self._step("compact", name, f"{name} takes a snapshot at index {index}.") as step:
                data = self._call(name, member.server, "snapshot")
                step.why = f"snapshot() returned {data!r}."
                if not isinstance(data, str):
                    raise PropertyError(INTERFACE, f"`snapshot` returned {data!r}, not a string.")
                member.raft.compact(raft.Snapshot(index, log.term_at(index), data))

    def _replicate(self, group: tuple[str, ...], kind: type[raft.Body]) -> None:
        self._exchange(())  # whatever was queued earlier is lost
        self.members[self.leader].raft.tick()
        self.step.messages = self._exchange(group, kind)

    def _exchange(self, group: tuple[str, ...], *kinds: type[raft.Body]) -> list[raft.Message]:
        """Deliver some kinds of message within a group, until no more are sent."""
        delivered = []
        while queued := self._drain_outboxes():
            for message in queued:
                is_within_group = message.sender in group and message.receiver in group
                if is_within_group and isinstance(message.body, kinds):
                    self.members[message.receiver].raft.step(message)
                    delivered.append(message)
        return delivered

    def _drain_outboxes(self) -> list[raft.Message]:
        messages = []
        for member in self.members.values():
            messages += member.raft.outbox
            member.raft.outbox = []
        return messages

    def _apply_all(self, is_lost: bool) -> None:
        """Bring every server up to its commit index, starting with the leader."""
        for name in sorted(MEMBERS, key=lambda name: name != self.leader):
            member = self.members[name]
            if member.applied_index < member.raft.log.snapshot.index:
                self._restore(name, member.raft.log.snapshot)
            for entry in member.raft.log.after(member.applied_index):
                if entry.index <= member.raft.commit_index:
                    self._apply(name, entry, is_lost)

    def _restore(self, name: str, snapshot: raft.Snapshot) -> None:
        caption = f"{name} restores the snapshot of index {snapshot.index}."
        with self._step("snapshot", name, caption):
            self.members[name].applied_index = snapshot.index
            covers = tuple(call.append for call in self.committed[: snapshot.index] if call)
            self._serve(name, Call("restore", snapshot.data, covers=covers))
            self._check_values(name)

    def _apply(self, name: str, entry: raft.Entry, is_lost: bool) -> None:
        call = self.sent.get(entry.command)
        member = self.members[name]
        if entry.index > len(self.committed):
            self._record_commit(call)
        member.applied_index = entry.index
        if not call or not call.append:
            return  # a new leader's no-op
        action = f"{name} applies entry {entry.index}"
        with self._step("apply", name, f"{action}.") as step:
            response = self._serve(name, call)
            key = call.append.key
            step.caption = f"{action}: {key} is {member.values[key]!r}."
            self._check_values(name)
            if name == self.leader and entry.term == member.raft.term:  # it has the connection
                self._respond(call, response, is_lost)
            step.is_quiet = name != self.leader

    def _record_commit(self, call: Call | None) -> None:
        """Compute the correct values after an entry. Only an append's first entry changes them."""
        values = dict(self.expected[-1])
        append = call.append if call else None
        if append and append.result is None:
            values[append.key] += append.value
            append.result = values[append.key]
        self.committed.append(call)
        self.expected.append(values)

    def _serve(self, name: str, call: Call) -> object:
        member = self.members[name]
        member.calls.append(call)
        self.step.why = f"{call.method}({call.argument!r}) was called."
        result = self._call(name, member.server, call.method, deepcopy(call.argument))
        self.step.why = f"{call.method}({call.argument!r}) returned {result!r}."
        member.values = {key: self._call("", member.server, "get", key) for key in KEYS}
        return result

    def _check_values(self, name: str) -> None:
        member = self.members[name]
        for key, value in self.expected[member.applied_index].items():
            if member.values[key] != value:
                detail = f"on {name}, {key} is {member.values[key]!r}, but should be {value!r}."
                raise PropertyError(EXACTLY_ONCE, detail)

    def _respond(self, call: Call, response: object, is_lost: bool) -> None:
        """A client listens only for the response to its latest request."""
        step = self.step
        append = call.append
        if not append or append.is_done or call.argument is not append.requests[-1]:
            return
        step.append = append
        step.response = repr(response)
        step.is_lost = is_lost
        if is_lost:
            step.caption += " The response is lost."
            return
        step.caption += f" {append.client} gets {response!r}."
        append.is_done = True
        if response != append.result or append.result is None:
            truth = "is not committed" if append.result is None else f"produced {append.result!r}"
            detail = f"{append.client} gets {response!r}, but its append {truth}."
            raise PropertyError(LINEARIZABILITY, detail)

    def _call(self, actor: str, owner: object, method: str, *arguments: object) -> Any:  # noqa: ANN401
        self.actor = actor
        return self.program.call(lambda: getattr(owner, method)(*arguments))

    @contextmanager
    def _step(self, kind: str, member: str, caption: str) -> Iterator[Step]:
        self.step = Step(kind, member, caption)
        try:
            yield self.step
        finally:
            self.on_step(self.step)


def new_raft(name: str, saved: list[raft.Record]) -> raft.Raft:
    """Our Raft for one member. Its timer is never used."""
    return raft.Raft(name, [peer for peer in MEMBERS if peer != name], saved, Random(0))
