"""`TinyCluster`: the tiny edition as Python objects, with the names that `Cluster` has."""

import sys
import warnings
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import replace
from inspect import isfunction
from itertools import permutations
from pathlib import Path
from typing import TYPE_CHECKING, Any, Self

from learnetcd.errors import RequestRejectedError, TimeLimitError, UserError, unknown_name_error
from learnetcd.events import Event, InvariantViolated
from learnetcd.hooks import arguments, notebook
from learnetcd.hooks.common.cluster import CommonCluster, Filter
from learnetcd.hooks.common.request import LIMIT_MS, CommonRequest
from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.hooks.hooks import EventTypes, Hook
from learnetcd.hooks.results import Output, WhyResult
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.frontends.api.alternatives import (
    CLUSTER_ATTRIBUTES,
    check_options,
    explains_options,
    missing_attribute_error,
    parse_types,
)
from learnetcd.tiny_stepper.frontends.api.client import TinyClientMethods
from learnetcd.tiny_stepper.frontends.api.explanations import explain_request, explain_role
from learnetcd.tiny_stepper.frontends.api.handles import TinyMember, TinyMessage, bind
from learnetcd.tiny_stepper.frontends.api.hooks import TinyHooks
from learnetcd.tiny_stepper.frontends.api.requests import REQUEST_LIMIT_MS, TinyRequest
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.api.settings import (
    parse_logs,
    read_saved,
    saved_sources,
    sources_for,
)
from learnetcd.tiny_stepper.frontends.api.v2 import V2Api
from learnetcd.tiny_stepper.narration.beats.moment import Command, cutting, operate
from learnetcd.tiny_stepper.narration.events.recorded import SentMessage
from learnetcd.tiny_stepper.runs.obstacles import check_possible
from learnetcd.tiny_stepper.runs.run import title_of
from learnetcd.tiny_stepper.simulator.client import Response
from learnetcd.tiny_stepper.simulator.faults import both_ways
from learnetcd.tiny_stepper.simulator.inbox import describe_stuck_loop
from learnetcd.tiny_stepper.simulator.loading.modules import peer_url
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.operations import check_backup
from learnetcd.tiny_stepper.simulator.state import newest_roster
from learnetcd.util.signatures import signature
from learnetcd.util.text import join_with_and, user_path
from learnetcd.util.value_limits import MAX_CLOCK_MS
from learnetcd.view_model.pictures import DATA, RAFT
from learnetcd.views.figures.canvas.figure import Figure

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.programs import TinyClient, TinyProgram

MAX_STEPS = 1000
"""How many steps it takes while the clock stands still."""
POLL_MS = 2000
MAX_PRINTED_ENTRIES = 6

type LinkEnd = Any
"""A member or a client, or the name of either."""


class TinyCluster(TinyClientMethods, CommonCluster[TinyMember]):
    """Members of the tiny edition, three by default, which run one step at a time.

        cluster = TinyCluster(seed=1)
        cluster.put("x", "1")
        cluster.leader.crash()
        assert cluster.get("x") == "1"

    In a notebook, it is displayed in the player, with the code that ran in each step.
    """

    @explains_options
    def __init__(
        self,
        folder: str | Path | int | None = None,
        *,
        size: int = 3,
        seed: int = 1,
        raft: type | None = None,
        member: type | None = None,
        snapshot_count: int | None = None,
        election_timeout_ms: tuple[int, int] | None = None,
        heartbeat_ms: int | None = None,
        latency_ms: int | tuple[int, int] = 0,
        v3: bool = False,
        layers: bool = False,
        edit: tuple[str, str] | None = None,
        max_entries: int | None = None,
    ) -> None:
        """Start the tiny edition, or a copy of its folder. `TinyCluster(5)` means `size=5`.

        The classes `raft` and `member` replace its `Raft` and its `Member`. With `snapshot_count`,
        a member takes a snapshot after that many entries instead of 1000. An election timeout is
        from n to 2n heartbeat intervals. The same seed and the same calls give the same run.

        `edit=("can_vote and ", "")` replaces some code, in this run only. With `max_entries`, a
        message carries at most that many entries instead of 64.

        With `layers` or `v3`, the members are whole: they have both stores, changes of members, and
        backups. With `v3`, methods such as `put` use that API, and have all that `Cluster`'s have.
        """
        if isinstance(folder, int):  # as in `Cluster(5)`
            size = folder
            folder = None
        sources = sources_for(
            folder,
            size=size,
            raft=raft,
            member=member,
            snapshot_count=snapshot_count,
            election_timeout_ms=election_timeout_ms,
            heartbeat_ms=heartbeat_ms,
            latency_ms=latency_ms,
            v3=v3,
            layers=layers,
            edit=edit,
            max_entries=max_entries,
        )
        self._start(folder, sources, seed)

    @classmethod
    def from_logs(
        cls,
        logs: str | Iterable[Iterable[int]],
        folder: str | Path | None = None,
        *,
        seed: int = 1,
        **settings: Any,  # noqa: ANN401 (as in `__init__`)
    ) -> Self:
        """Start followers whose disks have these logs: for each member, the terms of its entries.

        Raises `ImpossibleLogsError` with the rule that they break, or `NoHistoryFoundError`.
        """
        check_options(cls.__init__, settings)
        if "size" in settings:
            raise UserError("Each row of the table is a member, so leave out size.")
        given, down = parse_logs(logs)
        sources = sources_for(folder, size=len(given.rows), **settings)
        cluster = object.__new__(cls)
        cluster._start(folder, replace(sources, logs=given if given.term else None), seed)
        for name in down:
            cluster[name].crash()
        return cluster

    @classmethod
    def load(
        cls,
        path: str | Path,
        folder: str | Path | None = None,
        *,
        raft: type | None = None,
        member: type | None = None,
        edit: tuple[str, str] | None = None,
    ) -> Self:
        """Open a saved run at its end. A file brings no code, so pass any of yours again."""
        saved = read_saved(path, edit)
        sources = saved_sources(saved, folder, raft=raft, member=member, edit=edit)
        cluster = object.__new__(cls)
        cluster._start(folder, sources, saved.settings.get("seed", 1))
        if warning := saved.play(cluster._run):
            warnings.warn(warning, stacklevel=2)
        return cluster

    def save(self, path: str | Path) -> None:
        """Save the run so far, for `learnetcd tui --recording PATH` and `TinyCluster.load`."""
        from learnetcd.tiny_stepper.runs.saved_run import write_run  # lazy: few runs are saved

        try:
            write_run(self._run.fork(), user_path(str(path)))
        except OSError as error:
            raise UserError(f"Cannot write {path}: {error.strerror}.") from None

    @property
    def members(self) -> list[TinyMember]:
        """S1, S2 and so on."""
        return [TinyMember(self, name) for name in self._run.names]

    @property
    def leader(self) -> TinyMember | None:
        """The running leader with the highest term, or None. A paused member is not running."""
        name = self._run.moment.leader
        return self[name] if name else None

    @property
    def requests(self) -> list[TinyRequest]:
        """All requests so far, in the order in which they were sent."""
        return [TinyRequest(self, request.id) for request in self._run.moment.requests]

    @property
    def messages(self) -> list[TinyMessage]:
        """The messages in flight, in order of arrival, except for idle heartbeats."""
        moment = self._run.moment
        ids = (message.id for message in moment.beat.after.messages)
        return [TinyMessage(self, SentMessage(id_, moment.wire[id_][0])) for id_ in ids]

    @property
    def now_ms(self) -> int:
        """The time on the cluster's clock, which starts at 0. An fsync takes none."""
        return self._run.moment.beat.after.now_ms

    @property
    def violations(self) -> list[InvariantViolated]:
        """The first violation of each invariant that this run has broken."""
        return self.trace(InvariantViolated)

    def is_linearizable(self, key: str | None = None) -> bool:
        """Whether a single store could have given all responses, or all that involve a key.

        Serializable reads count too. A write that was applied twice, because the network duplicated
        it, counts as two. Watches, reads of past revisions and rejected requests are left out. If
        the history cannot be judged, raise `UserError`.
        """
        from learnetcd.tiny_stepper.frontends.api import history  # lazy: it loads the search

        if key is not None:
            key = arguments.text("A key", key)
        return history.is_linearizable(self._run.moments[: self._run.number + 1], key)

    def on(
        self, hook: object = Event, *more: object, where: Filter | None = None, once: bool = False
    ) -> Any:  # noqa: ANN401 (as in `Cluster.on`)
        """Call a function for events, as `Cluster.on` does: `on(events.BecameLeader, print)`.

        A function alone is the tiny edition's trace hook, `hook(member, verb, subject)`.
        Running a notebook's cell again replaces the hooks that it added before.
        """
        given: tuple[Any, ...] = (hook, *more)
        if _is_tracer(hook) and not (more or where or once):
            self._hooks.add_tracer(given[0])
            return hook
        return super().on(*given, where=where, once=once)

    @corrects_guesses
    def etcdctl(self, line: str) -> str:
        """Run a v2 command such as `mkdir /a`, and return its output or raise `RequestError`.

        It needs whole members.
        """
        from learnetcd.tiny_stepper.runs.prompt.commands import parse_one  # lazy: see there

        command, _ = parse_one(arguments.text("A command", line), prefers_v2=True)
        if not (self._run.sources.is_whole and isinstance(command, Command)):
            raise UserError(
                "etcdctl() takes v2's commands, on a TinyCluster(layers=True). "
                "For v3, use methods such as put()."
            )
        if command.verb == "watch":
            raise UserError("`watch` would wait forever. Use cluster.watch(key).")
        request = self._send(command, wait=True)
        self._settle(lambda: request.done, f"`{request.command}` got no response")
        response = request._latest.response
        if request.status == "unknown" and request.error:
            raise request.error
        if response.has_failed:
            raise RequestRejectedError(response.output)
        return Output(response.output)

    def client(
        self, name: str, member: TinyMember | str | None = None, latency_ms: arguments.Duration = 1
    ) -> "TinyClient":
        """Return a `learnetcd.client.v3.Client` for `run_program`, which tries `member` first.

        It also has `pause()`, `resume()` and `crash()`, and `isolate`, `cut` and `heal` accept it.
        `back` does not undo these faults. It needs whole members.
        """
        from learnetcd.tiny_stepper.frontends.api.programs import (
            TinyClient,  # lazy: etcd's messages
        )

        if not self._run.sources.is_whole:
            raise UserError("A client needs the v3 API. Use TinyCluster(v3=True).")
        first = self[member or "S1"]
        members = [first, *(other for other in self if other != first)]
        client = self._clients[name] = TinyClient(self, name, members, latency_ms)
        return client

    def run_program[*Arguments, Value](
        self,
        function: Callable[[*Arguments], Awaitable[Value]],
        *args: *Arguments,
        limit_ms: int = LIMIT_MS,
    ) -> Value:
        """Like `trio.run`, but on the cluster's clock: the cluster runs while the program waits.

        After `limit_ms`, cancel the program and raise `TimeLimitError`.
        """
        from learnetcd.tiny_stepper.frontends.api.programs import TinyProgram  # lazy, as above

        self._forbid_hook()
        if not callable(function):
            raise UserError(f"Expected an async function, found {function!r}.")
        program = TinyProgram(self, arguments.whole_number("limit_ms", limit_ms))
        return program.run(lambda: function(*args))

    def step(self) -> str:
        """Run until something other than an idle heartbeat happens, and return its caption."""
        self._run.draw()
        number = self._run.number + 1  # a hook may add further steps
        self._perform(Command("next"))
        return self._run.moments[number].beat.caption

    def wait_for_leader(self, *, limit_ms: int = LIMIT_MS) -> TinyMember:
        """Run until there is a leader that is not about to be replaced, and return it."""
        failure = "No leader was elected"
        return self[self._run_until(lambda: self._run.moment.lasting_leader, limit_ms, failure)]

    def back(self, steps: int = 1, *, to: Event | None = None) -> None:
        """Undo some steps, or all those after the step of an event. No hook is called."""
        self._forbid_hook()
        if to is None:
            self._run.move_to(self._run.number - arguments.whole_number("steps", steps))
        else:
            self._run.move_to(self._step_of(to))

    def fork(self) -> Self:
        """Return an independent copy, without the hooks. It replays the run before it goes on."""
        fork = object.__new__(type(self))
        fork._attach(self._run.fork())
        return fork

    @corrects_guesses
    def partition(self, *groups: Iterable[TinyMember | str] | TinyMember | str) -> None:
        """Split the network into groups. Omitted members form another group."""
        sides = []
        for group in groups:
            members = (
                [group] if isinstance(group, str) or not isinstance(group, Iterable) else group
            )
            sides.append(tuple(self[member].name for member in members))
        names = [name for side in sides for name in side]
        if not names or len(names) != len(set(names)):
            raise UserError(
                'Expected groups without a common member, such as ["S1"], ["S2", "S3"].'
            )
        self._perform(Command("partition", groups=tuple(sides)))

    @corrects_guesses
    def isolate(self, member: LinkEnd) -> None:
        """Cut a member or a client off from the members, in addition to an earlier partition."""
        if client := self._client_of(member):
            client.cuts.update(*(both_ways(client.name, name) for name in self._run.names))
            return
        self._perform(cutting(self._run.moment.isolating(self[member].name)))

    @corrects_guesses
    def cut(self, sender: LinkEnd, receiver: LinkEnd, *, one_way: bool = False) -> None:
        """Cut a member's link to another member or a client, in addition to earlier cuts."""
        if client := self._client_of(sender):
            link = client.name, self[receiver].name
        elif client := self._client_of(receiver):
            link = self[sender].name, client.name
        else:
            link = self[sender].name, self[receiver].name
        if len(set(link)) == 1:
            raise UserError(f"A link needs two members, but both are {sender}.")
        cuts = {link} if one_way else both_ways(*link)
        if client:
            client.cuts.update(cuts)
        else:
            self._perform(cutting(self._run.moment.faults.cuts | cuts))

    @corrects_guesses
    def heal(self, *members: LinkEnd) -> None:
        """Restore all links, those of one member or client, or those among several."""
        clients = [client for end in members if (client := self._client_of(end))]
        names = {self[end].name for end in members if not self._client_of(end)}
        if clients or len(names) < 2:
            for client in clients or self._clients.values():
                for name in names or self._run.names:
                    client.cuts -= both_ways(client.name, name)
        if clients and len(names) < 2:
            return
        names = names or set(self._run.names)
        heals = names.intersection if len(names) == 1 else names.issuperset
        cuts = self._run.moment.faults.cuts
        self._perform(cutting(frozenset(link for link in cuts if not heals(link))))

    def hold(self, sender: TinyMember | str, receiver: TinyMember | str) -> None:
        """Hold every message from one member to another, also those that it has yet to send."""
        self._perform(Command("hold", self[sender].name, subject=self[receiver].name))

    def release(self, sender: TinyMember | str, receiver: TinyMember | str) -> None:
        """Undo `hold`."""
        self._perform(Command("release", self[sender].name, subject=self[receiver].name))

    def deliver(self, sender: TinyMember | str, receiver: TinyMember | str) -> None:
        """Deliver the oldest message on a link, even a held one, with a `sync` before and after."""
        link = self[sender], self[receiver]
        self.sync()
        for message in self.messages:
            if (message.sender, message.receiver) == link:
                message.deliver()
                self.sync()
                return
        raise UserError(f"No message from {sender} to {receiver} is in flight.")

    def sync(self) -> None:
        """Let the members finish their inputs and fsyncs. No message moves, and no time passes."""
        links = frozenset(permutations(self._run.names, 2))
        for _ in range(MAX_STEPS):
            if not self._run.moment.busy - self._run.moment.blocked:
                return
            self._perform(Command("next", until_ms=self.now_ms, delayed_links=links))
        raise TimeLimitError(f"The members took {MAX_STEPS} steps without a pause.")

    def set_timers(self, **timeouts_ms: int) -> None:
        """Restart election timers, as if their members had drawn these: `S1=1200, S2=1800`.

        A timer counts heartbeat intervals, so a timeout is rounded up to a whole number of those.
        """
        timeouts = (
            (self[name].name, arguments.whole_number(name, timeout_ms, low=1, high=MAX_CLOCK_MS))
            for name, timeout_ms in timeouts_ms.items()
        )
        self._perform(Command("timers", timeouts_ms=tuple(timeouts)))

    @explains_options
    @corrects_guesses
    def add_member(self, *, start: bool = True) -> TinyMember:
        """Add a member, and return it once the leader has applied the change.

        With `start=False`, it is down until you call its `restart`, like one with a mistyped URL.
        All members must be up. It needs whole members.
        """
        name = f"S{len(self.members) + 1}"
        self._operate("member add", name, peer_url(name))
        if start:
            self[name].restart()
        return self[name]

    @corrects_guesses
    def remove_member(self, member: TinyMember | str) -> None:
        """Remove a member, and shut it down. It remains in `members`. It needs whole members."""
        removed = self[member]
        if removed.name not in newest_roster(self._run.moment.states):
            raise RequestRejectedError(f"{removed} does not belong to the cluster.")
        self._operate("member remove", removed.name, removed.name)
        if not removed.crashed:
            removed.crash()

    def backup(self) -> str:
        """Return a backup with all acknowledged writes, for `restore`. It needs whole members."""
        return self._operate("backup").value or ""

    def restore(self, backup: str) -> None:
        """Stop all members, and start them as a new cluster that has only a backup's keys."""
        self._require_layers()
        check_backup(arguments.text("A backup", backup))
        names = newest_roster(self._run.moment.states)
        for member in self:
            if not member.crashed:
                member.crash()
        self._perform(Command("restore", value=backup, groups=(names,)))
        for name in names:
            self[name].restart()

    @corrects_guesses
    def why(self, subject: TinyMember | str | TinyRequest) -> WhyResult:
        """Explain a member's role, or what a request waits for, in the words of the TUI's Why."""
        self._run.draw()
        moments = self._run.moments[: self._run.number + 1]
        if isinstance(subject, TinyMember | str):
            return explain_role(self[subject].name, moments)
        if isinstance(subject, TinyRequest):
            return explain_request(subject._position_in(self), moments)
        raise UserError(
            "why() explains a member, or a request that put(..., wait=False) has returned. "
            f"Found {subject!r}."
        )

    def show(self, picture: str | None = None) -> None:
        """Display the player in a notebook, with the picture `raft` or, for v3's keys, `store`.

        Outside a notebook, print the members and their logs.
        """
        pictures = (RAFT, DATA) if self._run.sources.is_whole else (RAFT,)
        if picture is not None and arguments.text("A picture", picture) not in pictures:
            raise unknown_name_error("picture", picture, pictures)
        if not hasattr(notebook.running_shell(), "kernel"):
            print(self)
            return
        from learnetcd.views.widgets.display import display_run  # lazy: only notebooks need it

        self._run.draw()
        display_run(self._run, self.__repr__, picture)

    def draw(self, picture: str = "now", *, since: Event | None = None) -> Figure:
        """Draw the cluster `now`, or its run in `space-time`, from the start or since an event."""
        from learnetcd.views.figures import drawing  # lazy: most runs are never drawn

        first_step = self._step_of(since)
        return drawing.draw_beats(self._run, arguments.text("A picture", picture), first_step)

    def _start(self, folder: str | Path | None, sources: Sources, seed: int) -> None:
        seed = arguments.whole_number("seed", seed)
        self._attach(ProgramRun(sources, seed, title_of(folder, sources)))
        if self._run.moment.note:
            print(self._run.moment.note, file=sys.stderr)
        self._report_failures()

    def _attach(self, run: ProgramRun) -> None:
        self._run = run
        self._hooks = TinyHooks(run)
        self._program: TinyProgram | None = None
        self._clients: dict[str, TinyClient] = {}
        if run.sources.prefers_v3:
            from learnetcd.tiny_stepper.frontends.api.v3 import V3Api  # lazy: etcd's messages

            self._api = V3Api()
        else:
            self._api = V2Api()
        run.after_step = lambda: self._hooks.announce(self._events(self._hooks.wanted, run.number))
        notebook.shorten_errors()

    # -- requests ---------------------------------------------------------------------------------

    def _send(self, command: Command, *, wait: bool) -> TinyRequest:
        if wait:
            self._forbid_hook()
        member = self[command.name] if command.name else self._choose_member()
        if member.crashed:
            raise RequestRejectedError(f"The request was not sent, because {member} is down.")
        request_id = len(self._run.moment.requests) + 1
        self._perform(replace(command, name=member.name))
        request = TinyRequest(self, request_id)
        if self._run.moment.next_gate == "proposal" and not (wait or self._hooks.is_calling):
            self._perform(Command("next"))  # as in `Cluster`, the member takes it at once
        return request

    def _client_of(self, end: LinkEnd) -> TinyClient | None:
        return self._clients.get(str(end))

    def _operate(self, operation: str, key: str = "", value: str | None = None) -> Response:
        self._require_layers()
        request = self._send(operate(operation, "", key, value), wait=True)
        request._outcome(wait=True)  # raises if it fails
        return request._latest.response

    def _require_layers(self) -> None:
        if not self._run.sources.is_whole:
            raise UserError("Changes of members and backups need TinyCluster(layers=True).")

    def _choose_member(self) -> TinyMember:
        """The leader. Without one, wait for the election or, in a hook, pick any member."""
        if self.leader is None and not self._hooks.is_calling:
            self._settle(self._is_settled, "No leader was elected")
        running = (member for member in self if member.running)
        return self.leader or next(running, self.members[0])

    def _counterpart(self, request: CommonRequest[Any]) -> TinyRequest:
        if not isinstance(request, TinyRequest):
            raise UserError(f"The request `{request.command}` was sent to another cluster.")
        counterpart = TinyRequest(self, request._position_in(self) + 1)
        counterpart._result_of = request._result_of
        return counterpart

    def _notify_watchers(self) -> None:
        """In `Cluster`, a store's change and what is sent to its clients are a single step."""
        if self._run.moment.uses_v3 and not self._hooks.is_calling:
            failure = "The watchers were not notified"
            self._settle(lambda: self._run.moment.next_gate != "response", failure)

    def _is_settled(self) -> bool:
        return self.leader is not None and self._run.moment.is_quiet

    # -- time -------------------------------------------------------------------------------------

    def _run_for(self, ms: int) -> None:
        self._run_to(self.now_ms + ms, lambda: None)

    def _settle(self, predicate: Callable[[], bool], failure: str) -> None:
        """Take the steps that must precede an action."""
        self._run_until(predicate, REQUEST_LIMIT_MS, failure)

    def _run_until_event(
        self, types: EventTypes, where: Filter | None, limit_ms: int, failure: str
    ) -> Event:
        events: list[Event] = []
        collector = Hook(events.append, types, where, once=True, is_internal=True)
        self._hooks.add(collector)
        try:
            event = self._run_until(lambda: next(iter(events), None), limit_ms, failure)
        finally:
            self._hooks.remove(collector)
        if event.component == "store":
            self._notify_watchers()
        return event

    def _run_until[Value](
        self, predicate: Callable[[], Value | None], limit_ms: int, failure: str
    ) -> Value:
        limit_ms = arguments.whole_number("limit_ms", limit_ms)

        def check() -> Value | None:
            value = predicate()
            if not value and all(member.crashed for member in self):
                note = self._failure_note()
                raise TimeLimitError(f"{failure}, because no member is running.{note}")
            return value

        if value := self._run_to(self.now_ms + limit_ms, check):
            return value
        raise TimeLimitError(f"{failure} within {limit_ms / 1000:g} s.{self._failure_note()}")

    def _run_to[Value](
        self, deadline_ms: int, condition: Callable[[], Value | None]
    ) -> Value | None:
        steps = 0
        while not (value := condition()):
            started_ms = self.now_ms
            if started_ms >= deadline_ms and self._run.moment.is_quiet:
                break
            # Return now and then, because the condition may be about the time.
            until_ms = min(deadline_ms, started_ms + POLL_MS)
            self._perform(Command("next", until_ms=until_ms))
            steps = steps + 1 if self.now_ms == started_ms else 0
            if steps == MAX_STEPS:
                raise TimeLimitError(f"The members took {MAX_STEPS} steps without a pause.")
        return value

    def _perform(self, command: Command) -> None:
        if command.verb == "next":
            self._forbid_hook()
        check_possible(command, self._run.moment)
        self._run.perform(command)
        self._report_failures()

    # -- events -----------------------------------------------------------------------------------

    def _parse_event_types(self, given: Iterable[object]) -> EventTypes:
        return parse_types(given, is_whole=self._run.sources.is_whole)

    def _add_hook(self, hook: Hook) -> None:
        self._hooks.add(hook)

    def _remove_hooks(self, function: Callable[..., object] | None) -> None:
        self._hooks.remove_function(function)

    def _forbid_hook(self) -> None:
        if self._hooks.is_calling:
            raise UserError(
                "A hook cannot run or rewind the cluster. Send a request with wait=False."
            )

    def _past_events(self, types: EventTypes, since: Event | None) -> list[Event]:
        return self._events(types, self._step_of(since))

    def _step_of(self, event: Event | None) -> int:
        """The step of an event in the past. None stands for the start."""
        if event is None:
            return 0
        if event not in self._events(frozenset([type(event)]), 0):
            raise UserError(f"Expected an event from this cluster's trace(), found {event!r}.")
        return event.step

    def _events(self, types: EventTypes, first: int) -> list[Event]:
        """The events from a step up to the current one."""
        moments = self._run.moments[first : self._run.number + 1]
        return [
            bind(event, self, moment.beat.after.now_ms, number)
            for number, moment in enumerate(moments, start=first)
            for event in moment.events
            if type(event) in types
        ]

    # -- showing ----------------------------------------------------------------------------------

    def _failure_note(self) -> str:
        for name, failure in self._run.moment.failures.items():
            return f" {name} has stopped: {failure}"
        if paused := sorted(self._run.moment.faults.paused):
            return f" {join_with_and(paused)} {'is' if len(paused) == 1 else 'are'} paused."
        stuck = describe_stuck_loop(self._run.moment.states.values(), self.now_ms)
        return f" {stuck}".rstrip()

    def _report_failures(self) -> None:
        """A member's error is not raised, because the others keep running."""
        moment = self._run.moment
        if moment.failures and moment.beat.kind == "stop":
            beat = self._run.view().beat
            print(beat.caption, beat.why, sep="\n", file=sys.stderr)

    def __repr__(self) -> str:
        moment = self._run.moment
        lines = []
        for state in moment.states.values():
            entries = state.log.entries[-MAX_PRINTED_ENTRIES:]
            log = ", ".join(command_text(entry.command) for entry in entries)
            if len(entries) < state.log.last_index:
                log = f"…, {log}".removesuffix(", ")
            line = f"{state.name}  {state.role:9}  term {state.term}  [{log}]"
            lines.append(f"{line}  paused" if state.name in moment.faults.paused else line)
        lines += [f"{name} has stopped: {failure}" for name, failure in moment.failures.items()]
        return "\n".join([*lines, moment.beat.after.violation]).rstrip()

    def _ipython_display_(self) -> None:
        self.show()

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise missing_attribute_error(self, name, CLUSTER_ATTRIBUTES)


def _is_tracer(given: object) -> bool:
    """Whether this is a function, and not one that takes only an event."""
    if not isfunction(given):
        return callable(given) and not isinstance(given, type)
    parameters = list(signature(given).parameters.values())
    return len(parameters) != 1 or parameters[0].kind == parameters[0].VAR_POSITIONAL
