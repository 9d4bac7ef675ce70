"""`TinyCluster`: the tiny edition as Python objects, with the names that `Cluster` has."""

import sys
import warnings
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import replace
from inspect import isfunction
from pathlib import Path
from typing import TYPE_CHECKING, Any, Self

from learnetcd.errors import (
    RequestRejectedError,
    UserError,
    unknown_name_error,
)
from learnetcd.events import Event, InvariantViolated
from learnetcd.hooks import arguments, notebook
from learnetcd.hooks.common.cluster import Filter
from learnetcd.hooks.common.request import LIMIT_MS
from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.hooks.results import Output, WhyResult
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.frontends.api.alternatives import (
    CLUSTER_ATTRIBUTES,
    check_options,
    explains_options,
    missing_attribute_error,
)
from learnetcd.tiny_stepper.frontends.api.commands import TinyCommand
from learnetcd.tiny_stepper.frontends.api.explanations import explain_request, explain_role
from learnetcd.tiny_stepper.frontends.api.handles import TinyMember
from learnetcd.tiny_stepper.frontends.api.network import TinyNetwork
from learnetcd.tiny_stepper.frontends.api.requests import TinyRequest
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.api.settings import (
    parse_logs,
    read_saved,
    saved_sources,
    sources_for,
)
from learnetcd.tiny_stepper.narration.beats.moment import (
    Command,
    Moment,
    etcdctl_command,
    restoring,
)
from learnetcd.tiny_stepper.runs.run import title_of
from learnetcd.tiny_stepper.simulator.backups import check_backup
from learnetcd.tiny_stepper.simulator.client import CLIENT, Response
from learnetcd.tiny_stepper.simulator.loading.modules import peer_url
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.state import newest_roster
from learnetcd.util.signatures import signature
from learnetcd.util.text import user_path
from learnetcd.util.value_limits import MAX_CLOCK_MS
from learnetcd.view_model.pictures import DATA, MEMORY, RAFT, REQUESTS
from learnetcd.views.figures.canvas.figure import Figure

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.programs import TinyClient

MAX_PRINTED_ENTRIES = 6


class TinyCluster(TinyNetwork):
    """Members of the tiny edition, three by default, which run one step at a time.

        cluster = TinyCluster(seed=1)
        cluster.put("x", "1")
        cluster.leader.crash()
        assert cluster.get("x") == "1"

    In a notebook, it is displayed in the player, with the code that ran in each step.
    """

    _poster_at: Moment | None = None
    """In a scene: the moment at which its player shows the decisive beat, until it is started."""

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
        backups. With `v3`, methods such as `put` use that API, with `Cluster`'s options.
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

    @classmethod
    def _of_scene(cls, run: ProgramRun, *, has_poster: bool) -> Self:
        cluster = object.__new__(cls)
        cluster._attach(run)
        cluster._poster_at = run.moment if has_poster else None
        return cluster

    def save(self, path: str | Path) -> None:
        """Save the run so far, for `learnetcd tui --recording PATH` and `TinyCluster.load`."""
        from learnetcd.tiny_stepper.runs.saved_run import write_run  # lazy: few runs are saved

        try:
            write_run(self._run.fork(), user_path(str(path)))
        except OSError as error:
            raise UserError(f"Cannot write {path}: {error.strerror}.") from None

    @property
    def violations(self) -> list[InvariantViolated]:
        """The first violation of each invariant that this run has broken."""
        return self.trace(InvariantViolated)

    def is_linearizable(self, key: str | None = None) -> bool:
        """Whether a single store could have given all responses, or those for one key.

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
    def etcdctl(self, line: str, *, wait: bool = True) -> Any:  # noqa: ANN401 (as in `put`)
        """Run a command such as `mkdir /a`, and return its output or raise `RequestError`.

        A command that waits for Ctrl+C, like `lock db`, returns its output and keeps running.
        With `wait=False`, return a `TinyCommand` at once. It needs whole members.
        """
        from learnetcd.tiny_stepper.runs.prompt import actions, commands  # lazy: see there

        if not self._run.sources.is_whole:
            raise UserError("etcdctl() needs whole members. Use TinyCluster(layers=True).")
        text, moment = arguments.text("A command", line), self._run.moment
        state = moment.states.get(moment.leader)
        parsed = commands.parse_one(text, prefers_v2=not moment.uses_v3, state=state)
        self._forbid_hook()
        if actions.is_restore(parsed) and not wait:
            raise UserError("A restore has ended when it returns, so leave out wait=False.")
        name = "" if actions.is_restore(parsed) else self._choose_member().name
        for command in actions.commands_for(parsed, name, CLIENT, self._run.moment):
            self._perform(command)
        if not command.line:
            return Output("")
        started = TinyCommand(self, text, len(moment.jobs))
        return started._outcome() if wait else started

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
        self._operate("member", "add", name, peer_url(name))
        if start:
            self[name].restart()
        return self[name]

    @corrects_guesses
    def remove_member(self, member: TinyMember | str) -> None:
        """Remove a member, and shut it down. It remains in `members`. It needs whole members."""
        removed = self[member]
        if removed.name not in newest_roster(self._run.moment.states):
            raise RequestRejectedError(f"{removed} does not belong to the cluster.")
        self._operate("member", "remove", removed.name, subject=removed.name)
        if not removed.crashed:
            removed.crash()

    def backup(self) -> str:
        """Return a backup with all acknowledged writes, for `restore`. It needs whole members."""
        return self._operate("backup", "--backup-dir=backup").value or ""

    def restore(self, backup: str) -> None:
        """Stop all members, and start them as a new cluster that has only a backup's keys."""
        self._require_layers()
        check_backup(arguments.text("A backup", backup))
        for command in restoring(backup, self._run.moment):
            self._perform(command)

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
        """Display the player in a notebook, in the picture `raft`, `history`, `disk` or `store`.

        Outside a notebook, print the members and their logs.
        """
        pictures = [RAFT, REQUESTS, MEMORY]
        if self._run.sources.is_whole:
            pictures.append(DATA)
        if picture is not None and arguments.text("A picture", picture) not in pictures:
            raise unknown_name_error("picture", picture, pictures)
        if not hasattr(notebook.running_shell(), "kernel"):
            print(self)
            return
        from learnetcd.views.widgets.display import display_run  # lazy: only notebooks need it

        self._run.draw()
        shows_poster = picture is None and self._run.moment is self._poster_at
        display_run(self._run, self.__repr__, picture, shows_poster=shows_poster)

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

    def _operate(self, *words: str, subject: str = "") -> Response:
        self._require_layers()
        request = self._send(etcdctl_command(*words, subject=subject), wait=True)
        request._outcome(wait=True)  # raises if it fails
        return request._latest.response

    def _require_layers(self) -> None:
        if not self._run.sources.is_whole:
            raise UserError("Changes of members and backups need TinyCluster(layers=True).")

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
