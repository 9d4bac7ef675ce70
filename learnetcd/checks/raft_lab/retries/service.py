"""Run a script of events on three of a student's servers, and on their clients.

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

`network` runs our Raft under the servers, and `oracle` judges what they do. Each event is reported
as `Step`s, from which `film` draws a failure.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from copy import deepcopy
from typing import Any, NamedTuple

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.member import INTERFACE
from learnetcd.checks.raft_lab.retries import sharing
from learnetcd.checks.raft_lab.retries.clock import Clock
from learnetcd.checks.raft_lab.retries.model import KEYS, MEMBERS, Append, Call, Member, Step
from learnetcd.checks.raft_lab.retries.network import ANY_KIND, Network, new_raft
from learnetcd.checks.raft_lab.retries.oracle import Oracle, check_request, check_response
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.tiny import raft
from learnetcd.view_model.model.kinds import BeatKind

NOBODY = ""
"""In place of a name, for a step on no member or a call that only the tests make."""
TEN_YEARS_S = 10 * 365 * 24 * 3600
TRAFFIC_APPENDS = 1_100
"""Enough to overflow a table of 1,000 or 1,024 rows."""


class Event(NamedTuple):
    """A line of the table above. Its ID stays the same when other events are removed."""

    id: int
    words: list[str]


class Service:
    """Runs events, and raises `PropertyError` at the first wrong value or response."""

    def __init__(self, program: Program) -> None:
        self.program = program
        self.actor = NOBODY
        """The member or client whose code is running, which the film names."""
        self.step = Step("start", NOBODY, caption="")
        """The latest step. After a violation, `evidence` starts from it."""
        self.on_step: Callable[[Step], None] = lambda _: None
        self.members = {name: Member(new_raft(name, [])) for name in MEMBERS}
        self.clients: dict[str, Any] = {}
        self.appends: list[Append] = []
        self.sent: dict[str, Call] = {}
        """The requests, by the ID of the event that sent each. That is its command in the log."""
        self.network = Network(self.members)
        self._oracle = Oracle()
        self.committed = self._oracle.committed
        self.expected = self._oracle.expected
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
        self.network.elect("m1", ANY_KIND)
        self._apply_all(is_lost=False)

    def run(self, event: Event) -> None:
        """Let an event take place."""
        match event.words:
            case ["append", name, key, value, *_] if self._pending_append(name) is None:
                self.appends.append(Append(name, key, value))
                self._send(event, self.appends[-1])
            case ["retry", name, *_] if append := self._pending_append(name):
                self._send(event, append)
            case ["arrive", request_id] if self.leader and request_id in self.sent:
                self._receive_late(request_id)
            case ["copy", name] if self.leader and name != self.leader:
                self._copy(name)
            case ["commit", *options] if self.leader:
                self._commit(without=options)
            case ["elect", name] if name != self.leader and self.network.can_win(name):
                self._elect(name)
            case ["restart", name]:
                self._restart(name)
            case ["compact", name]:
                self._compact(name)
            case ["wait"]:
                with self._step("wait", NOBODY, "Ten years pass."):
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
        servers = [member.server for member in self.members.values()]
        return sharing.shared_tables(self.program, servers)

    # -- events of the cluster -----------------------------------------------------------------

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
            self.network.replicate(self.leader, group, ANY_KIND)

    def _copy(self, follower: str) -> None:
        leader = self.leader
        caption = f"{leader} replicates to {follower}, but the acknowledgment is lost."
        with self._step("stored", leader, caption):
            self.network.replicate(leader, (leader, follower), raft.AppendEntries)

    def _elect(self, name: str) -> None:
        with self._step("elected", name, f"{name} becomes the leader."):
            self.network.elect(name, raft.RequestVote, raft.RequestVoteReply)

    def _compact(self, name: str) -> None:
        member = self.members[name]
        index = member.applied_index
        log = member.raft.log
        if index > log.snapshot.index:
            with self._step("compact", name, f"{name} takes a snapshot at index {index}.") as step:
                data = self._call(name, member.server, "snapshot")
                step.why = f"snapshot() returned {data!r}."
                if not isinstance(data, str):
                    raise PropertyError(INTERFACE, f"`snapshot` returned {data!r}, not a string.")
                member.raft.compact(raft.Snapshot(index, log.term_at(index), data))

    # -- events of the clients -----------------------------------------------------------------

    def _pending_append(self, client: str) -> Append | None:
        """Return the append for which a client awaits a response. It has one at a time."""
        for append in self.appends:
            if append.client == client and not append.is_done:
                return append
        return None

    def _client(self, name: str) -> object:
        """Return the student's client with this name, creating it on first use."""
        if name not in self.clients:
            self.clients[name] = self._call(name, self.program.module, "Client", name)
        return self.clients[name]

    def _send(self, event: Event, append: Append) -> None:
        """Let a client build a request, which reaches the leader unless it is delayed."""
        method, name, *arguments = event.words
        request_id = str(event.id)
        verb = "times out and retries" if append.requests else "sends"
        caption = f"{name} {verb} {append}"
        is_delayed = "delayed" in arguments or not self.leader
        if is_delayed:
            caption += ", which is delayed"
        with self._step("request", NOBODY, f"{caption}.") as step:
            step.append = append
            request = self._build_request(method, append)
            append.requests.append(self.program.call(deepcopy, request))
            self.sent[request_id] = Call("apply", append.requests[-1], append)
            step.is_quiet = not is_delayed  # its arrival is shown instead
            step.why = f"{method} returned {request!r}."
        if not is_delayed:
            self._receive(request_id, f"{caption} to {self.leader}.")

    def _build_request(self, method: str, append: Append) -> object:
        """Call a client's `append` or `retry`, and check the request that it returns."""
        operands = [append.key, append.value] if method == "append" else []
        request = self._call(append.client, self._client(append.client), method, *operands)
        check_request(append, method, request)
        return request

    def _apply_traffic(self, names: list[str], caption: str) -> None:
        self.had_traffic = True
        with self._step("traffic", NOBODY, caption):
            around_call = self.program.around_call
            self.program.around_call = nullcontext  # a film shows none of these calls
            try:
                for number, name in enumerate(names):
                    request = self._call(name, self._client(name), "append", f"key{number}", "a")
                    for member in self.members.values():
                        self._call(NOBODY, member.server, "apply", deepcopy(request))
            finally:
                self.program.around_call = around_call

    def _receive_late(self, request_id: str) -> None:
        append = self.sent[request_id].append
        assert append, "every request belongs to an append"
        caption = f"A delayed copy of {append.client}'s {append} reaches {self.leader}."
        self._receive(request_id, caption)

    def _receive(self, request_id: str, caption: str) -> None:
        """Pass a request to the leader's server, and propose it unless that responds at once."""
        name = self.leader
        member = self.members[name]
        call = self.sent[request_id]._replace(method="receive")
        with self._step("request", name, caption) as step:
            step.append = call.append
            response = self._serve(step, call)
            if response is None:
                member.raft.propose(request_id)
                step.caption += f" It becomes entry {member.raft.log.last.index}."
            self._oracle.check_values(name, member)
            if response is not None:
                _respond(step, call, response, is_lost=False)

    # -- applying committed entries ------------------------------------------------------------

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
        with self._step("snapshot", name, caption) as step:
            self.members[name].applied_index = snapshot.index
            covers = tuple(call.append for call in self.committed[: snapshot.index] if call)
            self._serve(step, Call("restore", snapshot.data, covers=covers))
            self._oracle.check_values(name, self.members[name])

    def _apply(self, name: str, entry: raft.Entry, is_lost: bool) -> None:
        call = self.sent.get(entry.command)
        member = self.members[name]
        if entry.index > len(self.committed):
            self._oracle.record_commit(call)
        member.applied_index = entry.index
        if not call or not call.append:
            return  # a new leader's no-op
        action = f"{name} applies entry {entry.index}"
        with self._step("apply", name, f"{action}.") as step:
            response = self._serve(step, call)
            key = call.append.key
            step.caption = f"{action}: {key} is {member.values[key]!r}."
            self._oracle.check_values(name, member)
            # Only the leader that received the request has a connection to the client.
            if name == self.leader and entry.term == member.raft.term:
                _respond(step, call, response, is_lost)
            step.is_quiet = name != self.leader

    # -- calling the student's code ------------------------------------------------------------

    def _serve(self, step: Step, call: Call) -> object:
        """Make a call on the server of a step's member, and record it and the resulting values."""
        member = self.members[step.member]
        member.calls.append(call)
        step.why = f"{call.method}({call.argument!r}) was called."  # in case it never returns
        result = self._call(step.member, member.server, call.method, deepcopy(call.argument))
        step.why = f"{call.method}({call.argument!r}) returned {result!r}."
        member.values = {key: self._call(NOBODY, member.server, "get", key) for key in KEYS}
        return result

    def _call(self, actor: str, owner: object, method: str, *arguments: object) -> Any:  # noqa: ANN401
        self.actor = actor
        # The lookup is guarded too, so that a missing method is reported as the student's mistake.
        return self.program.call(lambda: getattr(owner, method)(*arguments))

    @contextmanager
    def _step(self, kind: BeatKind, member: str, caption: str) -> Iterator[Step]:
        """Yield a new step to fill in, and then pass it to `on_step`, even if it has failed."""
        self.step = Step(kind, member, caption)
        try:
            yield self.step
        finally:
            self.on_step(self.step)


def _respond(step: Step, call: Call, response: object, is_lost: bool) -> None:
    """Send a response to a client, which listens only for the one to its latest request."""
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
    check_response(append, response)
