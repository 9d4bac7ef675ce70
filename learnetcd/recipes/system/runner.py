"""The runner: plays a system once, on any cluster, under a plan of faults.

    pause     all of a program's tasks stand still, and its clock goes on
    kill      they never run again; a restart begins the program afresh, with a new client
    cut       the program keeps running, but cannot reach etcd
    lose      etcd has executed a request, but its response does not arrive

A program that exits with an error is restarted, like any service. The run ends when a guarantee
fails, when all programs have returned, or when no fault has begun or ended for `SECONDS`.
"""

from collections.abc import Sequence
from contextlib import redirect_stdout
from contextvars import ContextVar
from dataclasses import replace
from math import inf
from types import FrameType
from typing import Any, Protocol

import trio

from learnetcd.client import ClientError
from learnetcd.errors import RequestRejectedError, UserError, unwrap_exception_group
from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import ENDINGS, Event, Fault, Place, Verb, Verdict
from learnetcd.recipes.system.mistakes import mistake, mistake_for
from learnetcd.recipes.system.outside import OutsideProxy
from learnetcd.recipes.system.process import Connection, Process, ProcessOutput, current_process
from learnetcd.recipes.system.verdicts import blamed_frames, describe, is_fatal, judge
from learnetcd.util.blame import EndlessLoop, error_text
from learnetcd.util.text import printable

STAGGER_S = 0.001
RESTART_S = 0.5
MAX_EVENTS = 2000
CHECKER = "the guarantee"
NEVER_EXPECTED = (AssertionError, NameError, AttributeError, TypeError)
"""Unlike a `KeyError`, say, these are no response of the outside."""
FINAL_LIMIT_S = 60
"""How long a final guarantee may wait."""
CONDITIONS: dict[Verb, str] = {"kill": "dead", "pause": "paused", "cut": "cut off"}
"""The most severe comes first."""
_TEMPORARY: tuple[Verb, ...] = ("pause", "cut")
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
            self.outside = self._names["OUTSIDE"]()
        except Exception as error:  # a user's code may raise anything
            raise mistake_for(error, self.system.texts) from None
        output: Any = ProcessOutput(self._note_print)
        with current_runner.set(self), redirect_stdout(output):
            async with trio.open_nursery() as self.nursery:
                try:
                    await self._play()
                finally:
                    self.is_over = True
                    self.nursery.cancel_scope.cancel()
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
        self.end(Verdict(True, self.system.promise(), describe(self.outside)))
        verdict = self.outcome if isinstance(self.outcome, Verdict) else None
        self._site.finish(verdict, self._blamed)

    def end(self, outcome: Verdict | UserError) -> None:
        """End the run. The first outcome counts."""
        self.outcome = self.outcome or outcome
        self.is_over = True
        self._waiting.cancel()

    def outlast(self, seconds: float) -> None:
        """Go on for at least this long, from the start and after each fault."""
        self.seconds = max(self.seconds, seconds)
        self._waiting.deadline = max(self._waiting.deadline, self._began + seconds)

    # -- programs ---------------------------------------------------------------------------------

    def _start(self, name: str) -> None:
        process = self.processes[name] = Process(name, self._site.connect(name))
        self._all_processes.append(process)
        if "cut" in self.faults[name]:
            process.connection.disturb("cut")
        with current_runner.set(self), current_process.set(process):
            self.nursery.start_soon(self._supervise, process)

    async def _supervise(self, process: Process) -> None:
        name = process.name
        process.task = trio.lowlevel.current_task()
        outside = OutsideProxy(self, process)
        # Simultaneous requests would be served in an order that depends on the cluster.
        await trio.sleep(STAGGER_S * self.system.programs.index(name))
        while not self.is_over:
            try:
                await self._names["PROGRAMS"][name](process.connection.client, outside, name)
            except* (Exception, SystemExit, EndlessLoop) as errors:
                await process.proceed()
                self._note_failure(name, unwrap_exception_group(errors))
            else:
                await process.proceed()
                self._note_return(process)
                return
            await trio.sleep(RESTART_S)

    def _note_failure(self, name: str, error: BaseException) -> None:
        if is_fatal(error, self.system.texts):
            self._blame(error, f"{name} runs without a bug")
        text = f"{name} exits with {error_text(error)}, and is restarted"
        event = Event("exit", name, text, "restarts", has_failed=True)
        self.emit(event, blamed_frames(error, self.system.texts))

    def _note_return(self, process: Process) -> None:
        process.has_returned = True
        self.faults[process.name].clear()  # a cut is no excuse for a program that has given up
        self.emit(Event("exit", process.name, f"{process.name} has finished", is_routine=True))
        if all(one.has_returned for one in self.processes.values()):
            self._waiting.cancel()

    def _note_print(self, process: Process, line: str) -> None:
        if process.is_frozen:
            process.held_lines.append(line)
            return
        name = process.name
        line = line.removeprefix(name).lstrip(": ").removesuffix(".")
        text = f"{name} {line}" if line[:1].islower() else f"{name} prints {line!r}"
        self.emit(Event("print", name, text, line.rpartition(": ")[2]))

    def emit(self, event: Event, calls: Sequence[FrameType | None] = ()) -> None:
        """Record an event, at these calls or its program's line. Cause the faults that wait."""
        if self.is_over:
            return
        if event.kind in ("fault", "expiry", "election"):
            self._told.clear()
        texts = self.system.texts
        process = self.processes.get(event.actor)
        if process and not calls and event.kind != "expiry":
            calls = [process.frame(texts)]
        frames = [one for one in calls if one and one.f_code.co_filename in texts]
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
                self.nursery.start_soon(strike_later)
        else:
            self._strike(fault, cause)

    def _strike(self, fault: Fault, cause: Event | None) -> None:
        gives_way = fault.target in self._users_targets and not (fault.is_users or fault.insists)
        if self.is_over or gives_way:
            return
        if fault.is_users:
            self._users_targets.add(fault.target)
        if fault.target in self.processes:
            event = self._disturb(fault.verb, self.processes[fault.target])
        else:
            event = self._site.disturb(fault.verb, fault.target)
        if event is None:
            return
        if cause and cause.actor == event.actor and cause.intent:
            event = replace(event, text=f"{event.text} when about to {cause.intent}")
        if fault.lasts_s < inf:
            ending = Fault(ENDINGS[fault.verb], event.actor, "", insists=fault.insists)
            self._schedule(ending._replace(delay_s=fault.lasts_s))
        self.emit(replace(event, fault=fault))
        process = self.processes.get(fault.target)
        while process and process.held_lines and not process.is_frozen:
            self._note_print(process, process.held_lines.pop(0))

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
        is_healing = verb == "heal" and "cut" in faults  # a cut also ends while its program is dead
        if not (verb in self.possible_verbs(name) or verb == "lose" or is_healing):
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

    def report_call(
        self, event: Event, calls: Sequence[FrameType | None], error: Exception | None = None
    ) -> None:
        """Record what a call of the outside has done, and check the guarantee."""
        failure: BaseException | None
        # A program might catch the outside's own failure, and thus hide it.
        if isinstance(error, NEVER_EXPECTED) and is_fatal(error, self.system.texts):
            failure, promise = error, f"{self.system.outside} runs without a failure"
        else:
            failure, promise = self._violation(), ""
        if failure:
            self._told.clear()
        self.emit(event, calls)
        if failure:
            self._blame(failure, promise or self.system.promise("guarantee"))

    def _violation(self) -> BaseException | None:
        try:
            if "guarantee" in self.system.guarantees and not self.outcome:
                with current_process.set(None):  # what it prints is not a program's
                    self._names["guarantee"](self.outside)
        except (Exception, EndlessLoop) as error:  # a user's code may raise anything
            return error
        return None

    async def _check_finally(self) -> None:
        promise = self.system.promise("final_guarantee")
        unchecked = Verdict(None, promise, "etcd is not available")
        if not self._site.is_available():
            self.end(unchecked)
            return
        client = self._site.connect(CHECKER).client
        with trio.move_on_after(FINAL_LIMIT_S) as limit:
            try:
                await self._names["final_guarantee"](client, self.outside)
            except* (Exception, EndlessLoop) as errors:  # a user's code may raise anything
                error = unwrap_exception_group(errors)
                if isinstance(error, ClientError) and not isinstance(error, RequestRejectedError):
                    self.end(unchecked)
                self._blame(error, promise, is_final=True)
        if limit.cancelled_caught:
            code = self.system.guarantees["final_guarantee"].__code__
            problem = f"this still waits after {FINAL_LIMIT_S} s, but the programs have stopped."
            self.end(
                mistake(Place(code.co_filename, code.co_firstlineno), self.system.texts, problem)
            )

    def _blame(self, error: BaseException, promise: str, *, is_final: bool = False) -> None:
        if self.outcome or (self.is_over and current_process.get()):
            return
        texts = self.system.texts
        follows_fault = any(event.fault for event in self.events)
        self._blamed = blamed_frames(error, texts)
        self.end(judge(error, promise, texts, follows_fault=follows_fault, is_final=is_final))
