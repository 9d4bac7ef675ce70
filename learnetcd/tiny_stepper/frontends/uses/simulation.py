"""One run of a system on a `TinyCluster`, which also tells the runner what happens in etcd.

A search makes hundreds of runs, so nothing is drawn, heartbeats are rare, and one member stands in
for three unless a fault hits etcd itself.
"""

import random
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from traceback import walk_stack
from types import FrameType

import trio

from learnetcd import recipes
from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.errors import unwrap_exception_group
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.hooks.programs.transport import check_name
from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import LEADER, Event, Fault, Place, Verb, Verdict
from learnetcd.recipes.system.process import current_process
from learnetcd.recipes.system.runner import CHECKER, STAGGER_S, Runner
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.frontends.api.cluster import TinyCluster
from learnetcd.tiny_stepper.frontends.api.gateway import TinyCall
from learnetcd.tiny_stepper.frontends.api.programs import TinyProgram
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.api.settings import sources_for
from learnetcd.tiny_stepper.frontends.uses import events
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.value_limits import MAX_CLOCK_MS

HEARTBEAT_MS = 500
ELECTION_TIMEOUT_MS = (1500, 3000)
LATENCY_S = 0.01
HANDOVER_S = 3
"""The time that another program gets to take over, once a lease has run out."""
MAX_ITERATIONS = 20_000
"""Of a system's own loops, while no time passes."""
HELPER = re.compile(
    rf"{re.escape(str(Path(recipes.__file__).parents[1]))}.(recipes.\w+|client.(mirror|renewal))\.py"
)
MEMBER_OF = "'s member"
"""As a fault's target, after a program's name: the member that it tries first."""


def simulated_sources(folder: Path | None, size: int) -> Sources:
    """The tiny edition, or a copy of it, with slow timers."""
    return sources_for(
        folder,
        size=size,
        v3=True,
        heartbeat_ms=HEARTBEAT_MS,
        election_timeout_ms=ELECTION_TIMEOUT_MS,
    )


class _EndError(Exception):
    """Stops the cluster, so that the programs' cleanup is no part of the run."""


class Simulation(TinyCluster):
    """A `Site` for one run."""

    def __init__(self, system: System, plan: Sequence[Fault], sources: Sources, seed: int) -> None:
        for name in system.programs:
            check_name(name, CHECKER)
        self._attach(ProgramRun(sources, seed, is_never_drawn=True))
        self.runner = Runner(system, self, plan)
        self.lines: set[Place] = set()
        """Those of the system's own code that have run."""
        self.owners: dict[int, str] = {}
        """The program that has asked for each lease."""
        self.request: Request | None = None
        """The one whose response is being reported."""
        self.expired = 0
        """The lease whose expiry was last reported."""
        self.furthest = State("")
        """The member that has applied the most, as it was before any crash."""
        self.longest_ttl_s = 0
        self.has_stopped = False
        """Whether a bug in a copy has stopped a member."""
        self._isolated: set[str] = set()
        self._revoked: set[int] = set()
        self._guard = LoopGuard(system.texts, MAX_ITERATIONS)
        self._guard.on_line = lambda path, line: self.lines.add(Place(path, line))
        self._settle(lambda: self._run.moment.has_caught_up, "No leader was elected")
        self._leader = self._run.moment.leader
        self._previous = self.store
        # Followers come first, because that is where a client can be led astray.
        self._homes = sorted(self._run.names, key=lambda name: name == self._leader)

    def play(self) -> Verdict:
        """Run the programs, and then end the members."""
        try:
            with self._guard, suppress(_EndError):
                _Program(self, self._look_around).run(self._run_repeatably)
        except BaseExceptionGroup as errors:  # Ctrl+C, say
            raise unwrap_exception_group(errors) from None
        finally:
            self._run.close()
        if isinstance(self.runner.outcome, Exception):
            raise self.runner.outcome
        assert self.runner.outcome
        return self.runner.outcome

    async def _run_repeatably(self) -> None:
        """Programs use `random` for jitter. In here, no other thread's run can draw from it."""
        state = random.getstate()
        random.seed(self._run.seed)
        try:
            await self.runner.run()
        finally:
            random.setstate(state)

    @property
    def store(self) -> Keyspace:
        """What etcd has applied."""
        assert self.furthest.keyspace
        return self.furthest.keyspace

    def note_grant(self, lease: api.Lease, owner: str) -> None:
        """The run must outlast a lease, or nobody could take over from its owner."""
        self.owners[lease.id] = owner
        self.longest_ttl_s = max(self.longest_ttl_s, lease.ttl)
        self.runner.outlast(lease.ttl + HANDOVER_S)

    def leases_with_keys(self, store: Keyspace) -> set[int]:
        """The other leases make no difference to anyone."""
        return {version.lease for version in store.current.values()} & self.owners.keys()

    def describe_members(self) -> dict[str, str]:
        """What each member does."""
        moment = self._run.moment
        states = dict.fromkeys(moment.states, "runs") | {moment.leader: "leads"}
        states |= dict.fromkeys(self._isolated, "is cut off")
        return {
            name: states[name] if one.is_up else "is down" for name, one in moment.states.items()
        }

    # -- for the runner ---------------------------------------------------------------------------

    def connect(self, name: str) -> _Connection:
        """Create a program's client."""
        return _Connection(self, name, self._home_of(name))

    def _home_of(self, name: str) -> str:
        programs = self.runner.system.programs
        if name not in programs:  # the final guarantee
            return self._run.moment.leader or self._leader
        return self._homes[programs.index(name) % len(self._homes)]

    def disturb(self, verb: Verb, target: str) -> Event | None:
        """Cause a fault in etcd itself."""
        moment = self._run.moment
        name = moment.leader if target == LEADER else target
        if target.endswith(MEMBER_OF):
            name = self._home_of(target.removesuffix(MEMBER_OF))
        if name not in moment.states:  # there is no leader, or an edit has removed a program
            return None
        is_up = moment.states[name].is_up
        if verb == "compact":
            # A busy cluster has other clients, so the compaction goes beyond the latest change.
            for request in api.Put("~other", ""), api.Compact(self.store.revision + 1):
                self._perform(v3_command(request, name, "another client"))
                self._settle(lambda: self._run.moment.is_quiet, "etcd did not compact")
            return events.compaction_event(self.store.revision)
        if verb == "kill" and is_up:
            self[name].crash()
        elif verb == "resume" and not is_up:
            self[name].restart()
        elif verb == ("heal" if name in self._isolated else "cut"):
            self._isolated ^= {name}
            sides = tuple((member,) for member in sorted(self._isolated))
            self._perform(Command("partition" if sides else "heal", groups=sides))
        else:
            return None
        return events.member_event(verb, name)

    def observe(self, event: Event, frames: Sequence[FrameType]) -> None:
        """A search needs only the runner's events."""

    def is_available(self) -> bool:
        """Whether a majority of the members can work together."""
        moment = self._run.moment
        return any(
            one.is_up and moment.reaches_majority(name) for name, one in moment.states.items()
        )

    def finish(self, verdict: Verdict | None, frames: Sequence[FrameType]) -> None:
        """Stop the cluster."""
        assert self._program
        self._program.end(_EndError())

    # -- what etcd does by itself -----------------------------------------------------------------

    def _perform(self, command: Command) -> None:
        self._run.perform(command)
        moment = self._run.moment
        running = [state for state in moment.states.values() if state.keyspace]
        self.furthest = max([*running, self.furthest], key=lambda state: state.applied_index)
        if command.v3 and isinstance(request := moment.requests[-1].message, api.Revoke):
            self._revoked.add(request.id)
        if moment.beat.kind == "stop":
            name = self._run.names[moment.beat.focus[0] - 1]
            failure = f"etcd's member {name} stops: {moment.failures[name]}".removesuffix(".")
            self.has_stopped = True  # which is no fault of the programs
            self.runner.end(Verdict(None, self.runner.system.promise(), failure))

    def _look_around(self) -> bool:
        """Report what no program has caused. Return whether there was any."""
        self._guard.renew()
        before, self._previous = self._previous, self.store
        count = len(self.runner.events)
        if gone := before.leases.keys() - self.store.leases.keys() - self._revoked:
            for lease in sorted(gone & self.leases_with_keys(before)):
                self.expired = lease
                keys = [one.key for one in before.current.values() if one.lease == lease]
                self.runner.emit(events.expiry_event(self.owners[lease], keys))
        moment = self._run.moment
        if moment.leader != self._leader and moment.lasting_leader:
            self._leader = moment.leader
            self.runner.emit(events.election_event(self._leader))
        return len(self.runner.events) > count


class _Program(TinyProgram):
    """Looks around before each of the cluster's steps."""

    def __init__(self, cluster: Simulation, look_around: Callable[[], bool]) -> None:
        super().__init__(cluster, MAX_CLOCK_MS)
        self._look_around = look_around

    def step(self, until_ms: int) -> bool:
        """News may have caused a fault that wakes a program, which must then go first."""
        return self._look_around() or super().step(until_ms)


class _Connection:
    """A program's client. The runner itself stops the tasks of one that is paused or killed."""

    def __init__(self, simulation: Simulation, name: str, member: str) -> None:
        self.simulation = simulation
        self.client = simulation.client(name, member, latency_ms=0)
        self.client._transport.new_call = partial(_Call, self)  # type: ignore[method-assign]
        self.number = list(simulation._clients).index(name)
        self.cuts = 0
        self.loses_response = False

    def disturb(self, verb: str) -> None:
        """Cut or heal its links, or lose the response that is being reported."""
        if verb == "cut":
            self.cuts += 1
            self.simulation.isolate(self.client)
        elif verb == "heal":
            self.client.cuts.clear()
        self.loses_response = verb == "lose"


class _Call(TinyCall):
    """A request that reports itself, and its response."""

    def __init__(self, connection: _Connection, member: int, request: HttpRequest) -> None:
        super().__init__(connection.client._transport, member, request)
        self._connection = connection
        self._earlier_cuts = connection.cuts
        self._sending = trio.CancelScope()

    async def send(self, deadline: float) -> HttpResponse:
        """A fault can strike just before the request, and just after etcd has executed it."""
        process, connection = current_process.get(), self._connection
        simulation = connection.simulation
        if process is None or self._http.path == "/version":
            return await super().send(deadline)
        helpers = _helpers()
        simulation.runner.emit(events.request_event(process.name, self._http.path))
        await process.proceed()
        # What was on its way out when a pause began leaves before anything can cancel it.
        self._sending.shield = self._is_reachable()
        try:
            with self._sending:
                response = await super().send(trio.current_time() + RESPONSE_TIMEOUT_S)
        except NoResponseError:
            simulation.runner.emit(events.silence_event(process.name, self._http.path))
            raise
        connection.loses_response = False
        if self._id:
            request = simulation.request = self._request
            # A recipe's other leases only clean up, as they do for old messages.
            is_owned = not helpers or helpers & {"presence", "session"}
            if isinstance(request.message, api.Grant) and request.response.v3 and is_owned:
                simulation.note_grant(request.response.v3.lease, process.name)
            simulation.runner.emit(events.response_event(request, is_direct=not helpers))
            simulation.request = None
        is_lost = connection.loses_response
        await trio.sleep(LATENCY_S)
        if is_lost:
            raise NoResponseError("the connection was lost")
        return response

    def _perform(self, command: Command) -> None:
        self._sending.shield = False
        super()._perform(command)

    async def read_chunk(self) -> bytes:
        """A cut breaks a watch's connection, so that the watch has to resume."""
        earlier = self._notices_read
        chunk = await super().read_chunk()
        with trio.CancelScope(shield=True):  # or the chunk would be lost
            await trio.sleep(2 * LATENCY_S + STAGGER_S * self._connection.number)
        if self._connection.cuts > self._earlier_cuts:
            raise NoResponseError("the connection was lost")
        if (process := current_process.get()) and not _helpers():
            for notice in self._request.notices[earlier : self._notices_read]:
                for event in events.notice_events(process.name, notice):
                    await process.proceed()
                    self._connection.simulation.runner.emit(event)
        return chunk


def _helpers() -> set[str]:
    """The modules of the recipes, and the client's loops, for which the running task sends."""
    paths = (frame.f_code.co_filename for frame, _ in walk_stack(None))
    return {Path(path).stem for path in paths if HELPER.fullmatch(path)}
