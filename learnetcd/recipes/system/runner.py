"""The runner: plays a system once, on any cluster, under a plan of faults.

    pause     all of a program's tasks stand still, and its clock goes on
    kill      they never run again; a restart begins the program afresh, with a new client
    cut       the program keeps running, but cannot reach etcd
    lose      etcd has executed a request, but its response does not arrive

A program that exits with an error is restarted, like any service. The run ends when a guarantee
fails, when all programs have returned, or when no fault has begun or ended for `SECONDS`.
"""

from collections.abc import Awaitable, Callable, Sequence
from contextlib import redirect_stdout
from contextvars import ContextVar
from dataclasses import replace
from functools import partial
from inspect import iscoroutinefunction
from math import inf
from traceback import walk_tb
from types import FrameType
from typing import Any, Protocol

import trio

from learnetcd.client import ClientError
from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import ENDINGS, Event, Fault, Place, Verb, Verdict
from learnetcd.recipes.system.mistakes import mistake, mistake_for, place_of, quote
from learnetcd.recipes.system.process import Connection, Process, ProcessOutput, current_process
from learnetcd.util.blame import EndlessLoop, error_text
from learnetcd.util.text import printable

STAGGER_S = 0.001
RESTART_S = 0.5
MAX_VALUE_LENGTH = 50
MAX_EVENTS = 2000
CHECKER = "the guarantee"
BUGS = (TypeError, NameError, AttributeError, LookupError, ValueError, ArithmeticError)
"""No restart would cure these."""
CONDITIONS: dict[Verb, str] = {"kill": "dead", "pause": "paused", "cut": "cut off"}
"""The most severe comes first."""
WORDS: dict[Verb, tuple[str, str]] = {
    "kill": ("is killed", "killed"),
    "pause": ("is paused", "paused"),
    "cut": ("is cut off from etcd", "cut off"),
    "resume": ("resumes, unaware of the pause", "resumes"),
    "heal": ("can reach etcd again", "online"),
    "lose": ("never receives that response", "no reply"),
}

current_runner: ContextVar[Runner] = ContextVar("current_runner")


class Site(Protocol):
    """The cluster on which a system runs."""

    def connect(self, name: str) -> Connection:
        """Create a program's client."""

    def disturb(self, verb: Verb, target: str) -> Event | None:
        """Cause a fault in etcd itself, if that is possible now."""

    def observe(self, event: Event, frames: Sequence[FrameType]) -> None:
        """Show or record an event. The frames are those of the system's own code."""

    def is_available(self) -> bool:
        """Whether a majority of the members works together, as far as is known."""

    def finish(self, verdict: Verdict | None, frames: Sequence[FrameType]) -> None:
        """Note the end of the run, before the programs are cancelled."""


def fault_of(name: str) -> str:
    """For a guarantee or the outside: a program is `dead`, `paused` or `cut off`, or else ""."""
    return current_runner.get().fault_of(name)


class Runner:
    """One run of a system."""

    def __init__(self, system: System, site: Site, plan: Sequence[Fault] = ()) -> None:
        self.system = system
        self.seconds = system.seconds
        self.events: list[Event] = []
        self.processes: dict[str, Process] = {}
        self.faults: dict[str, set[Verb]] = {name: set() for name in system.programs}
        """Those that affect each program now."""
        self.is_over = False
        self._site = site
        self._names = system.execute()
        self._plan = list(plan)
        self._users_targets: set[str] = set()
        self._told: set[str] = set()
        """What has happened since the latest fault. If it happens again, that is routine."""
        self._all_processes: list[Process] = []
        self._waiting = trio.CancelScope()
        self.outcome: Verdict | UserError | None = None
        self._blamed: list[FrameType] = []

    @property
    def time_s(self) -> float:
        """The time since the programs started."""
        return trio.current_time() - self._began

    async def run(self) -> Verdict:
        """Return the verdict, or raise `UserError` for a mistake in the system's code."""
        try:
            self._outside = self._names["OUTSIDE"]()
        except Exception as error:  # a user's code may raise anything
            raise mistake_for(error, self.system.texts) from None
        output: Any = ProcessOutput(self._note_print)
        with current_runner.set(self), redirect_stdout(output):
            async with trio.open_nursery() as self._nursery:
                try:
                    await self._play()
                finally:
                    self.is_over = True
                    self._nursery.cancel_scope.cancel()
                    for process in self._all_processes:
                        process.thaw()
        assert self.outcome
        if isinstance(self.outcome, UserError):
            raise self.outcome
        return self.outcome

    async def _play(self) -> None:
        self._began = trio.current_time()
        self._waiting.deadline = self._began + self.seconds
        for name in self.system.programs:
            self._start(name)
        self.emit(Event("start", "", "The programs start"))
        with self._waiting:
            await trio.sleep_forever()
        self.is_over = True
        for process in self._all_processes:
            process.freeze()
        if violation := self._violation():
            self._blame(violation, self.system.promise("guarantee"))
        if not self.outcome and "final_guarantee" in self.system.guarantees:
            await self._check_finally()
        self.end(Verdict(True, self.system.promise(), self._summary()))
        verdict = self.outcome if isinstance(self.outcome, Verdict) else None
        self._site.finish(verdict, self._blamed)

    def end(self, outcome: Verdict | UserError) -> None:
        """End the run. The first outcome counts."""
        self.outcome = self.outcome or outcome
        self.is_over = True
        self._waiting.cancel()

    # -- programs ---------------------------------------------------------------------------------

    def _start(self, name: str) -> None:
        process = self.processes[name] = Process(name, self._site.connect(name))
        self._all_processes.append(process)
        if "cut" in self.faults[name]:
            process.connection.disturb("cut")
        with current_runner.set(self), current_process.set(process):
            self._nursery.start_soon(self._supervise, process)

    async def _supervise(self, process: Process) -> None:
        name = process.name
        process.task = trio.lowlevel.current_task()
        outside = _Outside(self._outside, partial(self._call, process))
        # Simultaneous requests would be served in an order that depends on the cluster.
        await trio.sleep(STAGGER_S * self.system.programs.index(name))
        while not self.is_over:
            try:
                await self._names["PROGRAMS"][name](process.connection.client, outside, name)
            except* (Exception, SystemExit, EndlessLoop) as errors:
                error = unwrap_exception_group(errors)
                if isinstance(error, (*BUGS, AssertionError, EndlessLoop, UserError)):
                    self._blame(error, f"{name} runs without a bug")
                text = f"{name} exits with {error_text(error)}, and is restarted"
                event = Event("exit", name, text, "restarts", has_failed=True)
                self.emit(event, [one for one in _frames(error) if self._is_own(one)][:1])
            else:
                process.has_returned = True
                self.emit(Event("exit", name, f"{name} has finished", is_routine=True))
                if all(one.has_returned for one in self.processes.values()):
                    self._waiting.cancel()
                return
            await trio.sleep(RESTART_S)

    async def _call(
        self,
        process: Process,
        method: Callable[..., Awaitable[Any]],
        *args: object,
        **named: object,
    ) -> object:
        """Call the outside on a program's behalf."""
        name = process.name
        arguments = [*map(repr, args), *(f"{key}={value!r}" for key, value in named.items())]
        call = f"{self.system.outside}.{method.__name__}({_cut(', '.join(arguments))})"
        brief = [str(value) for value in (*args, *named.values()) if value != name]
        label = " ".join([method.__name__, *brief])
        await trio.lowlevel.checkpoint_if_cancelled()
        self.emit(Event("call", name, f"{name} is about to call {call}", is_routine=True))
        await process.proceed()
        event = Event("result", name, f"{name} calls {call}", label, "done")
        coroutine: Any = method(*args, **named)
        frame = coroutine.cr_frame
        try:
            result = await coroutine
        except Exception as error:
            text = f"{event.text}, which raises {error_text(error)}"
            await self._report(replace(event, text=text, outcome="rejected"), frame, error)
            raise
        if result is not None:
            text = f"{event.text}, which returns {_cut(repr(result))}"
            event = replace(event, text=text, outcome=str(result))
        await self._report(event, frame, None)
        return result

    async def _report(self, event: Event, frame: FrameType, error: Exception | None) -> None:
        """Report a call's result, and check the guarantee."""
        is_assertion = isinstance(error, AssertionError)
        violation = error if is_assertion else self._violation()
        if violation:
            self._told.clear()
        self.emit(replace(event, has_failed=error is not None), [frame])
        if violation:
            promise = f"{self.system.outside}'s assertions hold"
            self._blame(violation, promise if is_assertion else self.system.promise("guarantee"))
        await self.processes[event.actor].proceed()

    def _note_print(self, process: Process, line: str) -> None:
        name = process.name
        line = line.removeprefix(name).lstrip(": ").removesuffix(".")
        text = f"{name} {line}" if line[:1].islower() else f"{name} prints {line!r}"
        if "kill" not in self.faults[name]:
            self.emit(Event("print", name, text, line.rpartition(": ")[2]))

    def emit(self, event: Event, callees: Sequence[FrameType] = ()) -> None:
        """Record an event, and cause the faults that have waited for it."""
        if self.is_over:
            return
        if event.kind in ("fault", "expiry", "election"):
            self._told.clear()
        texts = self.system.texts
        process = self.processes.get(event.actor)
        frame = process.frame(texts) if process and event.kind != "expiry" else None
        frames = [one for one in (frame, *callees) if one and self._is_own(one)]
        event = replace(
            event,
            text=printable(event.text),
            label=printable(event.label),
            outcome=printable(event.outcome),
            is_routine=event.is_routine or event.text in self._told,
            time_s=self.time_s,
            place=Place(frames[0].f_code.co_filename, frames[0].f_lineno) if frames else None,
        )
        self.events.append(event)
        self._told.add(event.text)
        if len(self.events) > MAX_EVENTS:
            problem = f"the run has over {MAX_EVENTS:,} events. Sleep longer in this loop."
            self.end(mistake(event.place, texts, problem))
        with current_process.set(None):  # what follows is none of the program's doing
            self._site.observe(event, frames)
        for fault in [one for one in self._plan if event.text.startswith(one.after)]:
            count = sum(earlier.text.startswith(fault.after) for earlier in self.events)
            if count >= fault.occurrence and fault in self._plan:
                self._plan.remove(fault)
                self._schedule(fault, event)

    # -- faults -----------------------------------------------------------------------------------

    def _schedule(self, fault: Fault, cause: Event | None = None) -> None:
        async def strike_later() -> None:
            await trio.sleep(fault.delay_s)
            self._strike(fault, None)

        ends_at = trio.current_time() + fault.delay_s + self.seconds
        self._waiting.deadline = max(self._waiting.deadline, ends_at)
        if fault.delay_s:
            with current_process.set(None):
                self._nursery.start_soon(strike_later)
        else:
            self._strike(fault, cause)

    def _strike(self, fault: Fault, cause: Event | None) -> None:
        if self.is_over or (fault.target in self._users_targets and not fault.is_users):
            return
        if fault.is_users:
            self._users_targets.add(fault.target)
        if fault.target in self.processes:
            event = self._disturb(fault.verb, self.processes[fault.target])
        else:
            event = self._site.disturb(fault.verb, fault.target)
        if event is None:
            return
        if cause and cause.actor == event.actor and " is about to " in cause.text:
            action = cause.text.partition(" is about to ")[2]
            event = replace(event, text=f"{event.text} when about to {action}")
        if fault.lasts_s < inf:
            self._schedule(Fault(ENDINGS[fault.verb], event.actor, "", delay_s=fault.lasts_s))
        self.emit(replace(event, fault=fault))

    def fault_of(self, name: str) -> str:
        """A program's most severe fault, or ""."""
        return next((word for verb, word in CONDITIONS.items() if verb in self.faults[name]), "")

    def possible_verbs(self, name: str) -> list[Verb]:
        """What can happen to a program now."""
        faults = self.faults[name]
        if self.processes[name].has_returned:
            return []
        if "kill" in faults:
            return ["resume"]
        return ["kill", *(ENDINGS[verb] if verb in faults else verb for verb in _TEMPORARY)]

    def _disturb(self, verb: Verb, process: Process) -> Event | None:
        name, faults = process.name, self.faults[process.name]
        if verb not in (*self.possible_verbs(name), "lose"):
            return None
        text, label = WORDS[verb]
        if verb == "resume" and "kill" in faults:
            faults -= {"kill", "pause"}
            self._start(name)
            return Event("fault", name, f"{name} is restarted", "restarts")
        if verb in ("kill", "pause"):
            process.freeze()
        elif verb == "resume":
            process.thaw()
        process.connection.disturb(verb)
        faults -= {begun for begun, ending in ENDINGS.items() if ending == verb}
        faults |= {verb} & ENDINGS.keys()
        return Event(
            "fault", name, f"{name} {text}", label, has_failed=verb not in ENDINGS.values()
        )

    # -- guarantees -------------------------------------------------------------------------------

    def _violation(self) -> BaseException | None:
        try:
            if "guarantee" in self.system.guarantees and not self.outcome:
                self._names["guarantee"](self._outside)
        except (Exception, EndlessLoop) as error:  # a user's code may raise anything
            return error
        return None

    async def _check_finally(self) -> None:
        promise = self.system.promise("final_guarantee")
        try:
            if self._site.is_available():
                client = self._site.connect(CHECKER).client
                await self._names["final_guarantee"](client, self._outside)
                return
        except ClientError:
            pass
        except (Exception, EndlessLoop) as error:  # a user's code may raise anything
            self._blame(error, promise, is_final=True)
        self.end(Verdict(None, promise, "etcd is not available"))

    def _blame(self, error: BaseException, promise: str, *, is_final: bool = False) -> None:
        """A failed assertion breaks a guarantee, and so does a bug that only a fault reveals."""
        if self.outcome or (self.is_over and current_process.get()):
            return
        texts = self.system.texts
        place = place_of(error, texts)
        if isinstance(error, AssertionError):
            failed = f"`{quote(place, texts)}` fails" if place else "An assertion fails"
            observed = str(error).partition("\n")[0].removesuffix(".") or failed
        elif isinstance(error, BUGS) and any(event.fault for event in self.events):
            observed = f"It fails with {error_text(error)}"
        else:
            self.end(mistake_for(error, texts))
            return
        self._blamed = [frame for frame in _frames(error) if self._is_own(frame)][:1]
        self.end(Verdict(False, promise, printable(observed), place, is_final))

    def _is_own(self, frame: FrameType) -> bool:
        return frame.f_code.co_filename in self.system.texts

    def _summary(self) -> str:
        """The outside's own words, if it has a `__str__`."""
        if str(self._outside) == object.__repr__(self._outside):
            return "No assertion has failed"
        return printable(str(self._outside))


_TEMPORARY: tuple[Verb, ...] = ("pause", "cut")


def _cut(text: str) -> str:
    return text if len(text) <= MAX_VALUE_LENGTH else f"{text[: MAX_VALUE_LENGTH - 1]}…"


def _frames(error: BaseException) -> list[FrameType]:
    """The calls that an exception has left, innermost first."""
    return [frame for frame, _ in walk_tb(error.__traceback__)][::-1]


class _Outside:
    """The outside as a program sees it: only its async methods."""

    def __init__(self, outside: object, call: Callable[..., Awaitable[object]]) -> None:
        self.__outside = outside
        self.__call = call

    def __getattr__(self, name: str) -> object:
        method = getattr(self.__outside, name)
        if not iscoroutinefunction(method):
            raise UserError(
                f"a program reaches {type(self.__outside).__name__} only by awaiting one of its "
                f"`async def` methods, so that a fault can come first. `{name}` is not one."
            )
        return partial(self.__call, method)
