"""A performance: one use's programs on a `TinyCluster`, which stop at each step of the story.

A step is a program's report, a fault, or what etcd does for the use without being asked. Raft's
messages, renewals and waiting make none. `show` is called in the middle of the programs' trio run,
which stands still until it returns.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal, NamedTuple

import trio

from learnetcd.client import AnyClient, v3
from learnetcd.recipes.demo.demo_runner import DemoRunner
from learnetcd.recipes.demo.demos import DEMOS, EXPIRY_S, DemoResult
from learnetcd.recipes.demo.reports import FAULT_ACTIONS, Action
from learnetcd.tiny.raft import Entry
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.drawing.frames.v3_labels import expired_in, requests_in
from learnetcd.tiny_stepper.frontends.api.cluster import TinyCluster
from learnetcd.tiny_stepper.frontends.api.programs import TinyProgram
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.uses import captions
from learnetcd.tiny_stepper.frontends.uses.board import draw_use
from learnetcd.tiny_stepper.frontends.uses.code import (
    WRITES,
    calling_line,
    reported_code,
    store_views,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.util.value_limits import MAX_CLOCK_MS
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.model.board import Board

PATIENCE_MS = 20_000
LEADERLESS_MS = 5000
"""How long it runs without a step, with and without a leader in etcd."""

type FaultVerb = Literal["kill", "pause", "cut", "resume", "heal"]


class UseFault(NamedTuple):
    """What the user does to a program or to a member. For a member, `resume` is a restart."""

    verb: FaultVerb
    target: str


@dataclass(frozen=True)
class UseStep:
    """What one press of Next shows."""

    caption: str
    reason: str
    board: Board
    now_ms: int
    members: str
    """The state of each of etcd's members."""
    calls: tuple[CodeView, ...]
    faults: tuple[UseFault, ...]
    """Those that are possible now. The program that the step is about comes first."""
    verdict: DemoResult | None


class Performance(TinyCluster):
    """The cluster of a use, which notices what its programs and its members do."""

    def __init__(
        self,
        use: str,
        sources: Sources,
        seed: int,
        show: Callable[[UseStep], UseFault | None],
        *,
        naive: bool,
    ) -> None:
        """`show` returns the user's fault, or None to go on."""
        self._attach(ProgramRun(sources, seed, is_never_drawn=True))
        self._use, self._is_naive, self._show_step = use, naive, show
        self._code = load(Path(sources.paths["v3.store"]).parents[1])
        self._furthest = State("")
        """The member that has applied the most, as it was before any crash."""
        self._isolated: set[str] = set()
        self._settle(lambda: self._run.moment.has_caught_up, "No leader was elected")
        self._leader = self._run.moment.leader
        self.program = _PerformedProgram(self)
        self._began_ms = self._shown_ms = self._disturbed_ms = self.now_ms
        self._shown = self._previous = self._store
        """The store at the latest step, and before the latest command."""
        self._lines: dict[int, CodeView] = {}
        """By a request's ID, the line that sent it, until a step has shown that."""
        self._warned: set[int] = set()

    def play(self) -> None:
        """Run the programs, up to the verdict, and then end the members."""
        try:
            self.program.run(self._main)
        finally:
            self._run.close()

    async def _main(self) -> None:
        demo = DEMOS[self._use]
        async with trio.open_nursery() as nursery:
            self._runner = DemoRunner(
                lambda name: _Connection(self, name),
                nursery,
                log=lambda _program, _text: None,
                kill_leader=trio.lowlevel.checkpoint,  # no use has that as its default fault
                fault=demo.default_fault,
                wait_for_recovery=self._wait_for_recovery,
            )
            nursery.start_soon(self._open)
            verdict = await demo.run(self._runner, self._is_naive)
            caption = f"The guarantee {captions.OUTCOMES[verdict.held]}. {verdict.observed}."
            self._show(caption, f"The goal was that {verdict.guarantee}.", verdict=verdict)
            nursery.cancel_scope.cancel()

    async def _open(self) -> None:
        """This task runs once the demo has named its programs, and before any of theirs."""
        versions = captions.NAIVE_VERSIONS if self._is_naive else captions.RECIPES
        self._show(captions.OPENINGS[self._use], versions[self._use])

    async def _wait_for_recovery(self) -> None:
        while (left_ms := self._disturbed_ms + 1000 * EXPIRY_S - self.now_ms) > 0:  # noqa: ASYNC110
            await trio.sleep(left_ms / 1000)

    # -- what makes a step ------------------------------------------------------------------------

    def show_report(self) -> None:
        """Show what a program has just done, or what has happened to it."""
        report, naive = self._runner.reports[-1], self._is_naive
        calls = []
        if report.action not in FAULT_ACTIONS:
            requests = self._calls_of(report.program) if report.action not in WRITES else []
            calls = requests or reported_code(self._runner.reports, naive=naive)
        self._show(*captions.describe_report(self._use, report, naive=naive), report.program, calls)

    def show_news(self) -> bool:
        """While all programs wait, show what none has reported. Return whether there was any."""
        moment, store = self._run.moment, self._store
        before, self._previous = self._previous, store
        leader = moment.lasting_leader if moment.reaches_majority(moment.leader or "S1") else ""
        if not leader:
            self._disturbed_ms = self.now_ms
        fading = [
            lease
            for lease, left_ms in self._left_ms().items()
            if left_ms < 500 * store.leases[lease].ttl_s and _has_keys(store, lease)
        ]
        gone = before.leases.keys() - store.leases.keys()
        if gone:  # a program may have revoked some
            gone &= {lease for entry in self._applied for lease in expired_in(entry.command)}
        if ended := sorted(lease for lease in gone if _has_keys(before, lease)):
            owners = list(dict.fromkeys(map(self._owner_of, ended)))
            calls = self._store_views(api.Revoke(ended[0]), store.revision)
            self._show(*captions.describe_expiry(self._use, owners), owners[0], calls)
        elif leader and leader != self._leader:
            self._leader = leader
            self._show(f"etcd's members elect {leader} as their leader.", captions.NEW_LEADER)
        elif not moment.is_quiet:
            return False
        elif changes := store.since(self._shown):
            author = self._author_of(changes[-1].revision)
            words = captions.describe_change(self._use, author, changes[-1], list(store.current))
            self._show(*words, author, self._calls_of(author))
        elif lease := next((lease for lease in fading if self._is_abandoned(lease)), 0):
            self._warned.add(lease)
            owner, left_s = self._owner_of(lease), self._left_ms()[lease] / 1000
            self._show(f"{owner}'s lease has only {left_s:.1f} s left.", captions.UNRENEWED, owner)
        elif self.now_ms - self._shown_ms > (PATIENCE_MS if leader else LEADERLESS_MS):
            self._show("the programs are still waiting.", "")
        else:
            return False
        return True

    def _is_abandoned(self, lease: int) -> bool:
        """A message's lease is never renewed, and that is no news."""
        owner = self._runner.programs.get(self._owner_of(lease))
        return lease not in self._warned and bool(owner and owner.faults) and self._use != "pubsub"

    def _perform(self, command: Command) -> None:
        self._run.perform(command)
        moment = self._run.moment
        running = [state for state in moment.states.values() if state.keyspace]
        self._furthest = max([*running, self._furthest], key=lambda state: state.applied_index)
        if command.v3 and (line := calling_line(command.client)):
            self._lines[len(moment.requests)] = line
        if moment.beat.kind == "stop" and self._program:
            name = self._run.names[moment.beat.focus[0] - 1]
            self._show(f"etcd's member {name} stops with an error.", str(moment.failures[name]))

    # -- showing a step, and the user's faults ----------------------------------------------------

    def _show(
        self,
        caption: str,
        reason: str,
        actor: str = "",
        calls: Sequence[CodeView] = (),
        verdict: DemoResult | None = None,
    ) -> None:
        if self.program.has_ended:
            return
        moment = self._run.moment
        running = (name for name, state in moment.states.items() if state.is_up)
        if not (verdict or moment.failures or any(map(moment.reaches_majority, running))):
            reason = captions.NO_MAJORITY
        waited_ms = self.now_ms - self._shown_ms
        if waited_ms >= 1000 and not verdict:
            caption = f"{waited_ms / 1000:.1f} s later, {caption}"
        self._shown, self._shown_ms = self._store, self.now_ms
        faults = sorted(self._possible_faults(), key=lambda fault: fault.target != actor)
        step = UseStep(
            caption,
            reason,
            draw_use(self._use, self._runner.state, self._store, self._left_ms()),
            self.now_ms - self._began_ms,
            ", ".join(map(self._describe_member, self._run.names)),
            tuple(calls),
            () if verdict else tuple(faults),
            verdict,
        )
        with self.program.suspended():
            fault = self._show_step(step)
        if fault:
            self._inject(fault)

    def _describe_member(self, name: str) -> str:
        moment = self._run.moment
        if not moment.states[name].is_up:
            return f"{name} is down"
        if name in self._isolated:
            return f"{name} is cut off"
        return f"{name} leads" if name == moment.leader else f"{name} runs"

    def _possible_faults(self) -> Iterator[UseFault]:
        for name, program in self._runner.programs.items():
            if Action.KILLED not in program.faults:
                yield UseFault("kill", name)
                yield UseFault("resume" if Action.PAUSED in program.faults else "pause", name)
                yield UseFault("heal" if Action.CUT_OFF in program.faults else "cut", name)
        for name, state in self._run.moment.states.items():
            yield UseFault("kill" if state.is_up else "resume", name)
            yield UseFault("heal" if name in self._isolated else "cut", name)

    def _inject(self, fault: UseFault) -> None:
        verb, name = fault
        if name in self._runner.programs:
            getattr(self._runner.programs[name], verb)()  # its connection shows the step
            return
        if verb == "kill":
            self[name].crash()
        elif verb == "resume":
            self[name].restart()
        else:
            self._isolated ^= {name}
            sides = tuple((member,) for member in sorted(self._isolated))
            self._perform(Command("partition" if sides else "heal", groups=sides))
        self._disturbed_ms = self.now_ms
        self._show(f"etcd's member {name} {captions.MEMBER_FAULTS[verb]}.", captions.MEMBERS)

    # -- facts ------------------------------------------------------------------------------------

    @property
    def _store(self) -> Keyspace:
        assert self._furthest.keyspace
        return self._furthest.keyspace

    @property
    def _applied(self) -> list[Entry]:
        state = self._furthest
        return [entry for entry in state.log.entries if entry.index <= state.applied_index]

    def _left_ms(self) -> dict[int, int]:
        """Only the leader's clock counts, and only while it has a majority."""
        moment = self._run.moment
        has_leader = moment.leader and moment.reaches_majority(moment.leader)
        clock = moment.states[moment.leader].keyspace if has_leader else None
        leases = sorted(clock.leases.keys() & self._store.leases.keys()) if clock else []
        return {lease: clock.left_ms(lease, self.now_ms) for lease in leases if clock}

    def _owner_of(self, lease: int) -> str:
        requests = self._run.moment.requests
        grants = (one for one in requests if one.response.v3 and one.response.v3.lease)
        return next((one.client for one in grants if one.response.v3.lease.id == lease), "Someone")

    def _author_of(self, revision: int) -> str:
        """The first write that has seen a revision has made it."""
        writes = (one for one in self._run.moment.requests if _is_write(one.message))
        return next((one.client for one in writes if one.response.index == revision), "A program")

    def _calls_of(self, program: str) -> list[CodeView]:
        """Since its previous step: a program's last write, and its last request after that."""
        requests = self._run.moment.requests
        lines = {id_: line for id_, line in self._lines.items() if line.member == program}
        sent = [requests[id_ - 1] for id_ in lines]
        writes = [one for one in sent if _is_write(one.message)][-1:]
        calls: list[CodeView] = []
        for request in dict.fromkeys([*writes, *sent[-1:]]):
            calls.append(lines[request.id])
            if request.response.v3:
                calls += self._store_views(request.message, request.response.index)
        for id_ in lines:
            del self._lines[id_]
        return calls

    def _store_views(self, request: object, revision: int) -> list[CodeView]:
        log = [one for entry in self._applied for one in requests_in(entry.command)]
        return store_views(self._code, self._run.sources.folds, log, request, revision)


class _PerformedProgram(TinyProgram):
    """It looks for news before each of the cluster's steps."""

    def __init__(self, performance: Performance) -> None:
        super().__init__(performance, MAX_CLOCK_MS)
        self._performance = performance

    def step(self, until_ms: int) -> bool:
        """After news, the user's fault may have woken a program, which must go first."""
        return self._performance.show_news() or super().step(min(until_ms, self.now_ms + 1000))


class _Connection:
    """A program's `Connection`. A fault is shown once it has taken effect."""

    def __init__(self, performance: Performance, name: str) -> None:
        self._performance = performance
        # If all used the leader, a watcher would hear of a write before its author does.
        members = sorted(performance, key=lambda member: member != performance.leader)
        member = members[len(performance._clients) % len(members)]
        self._etcd = performance.client(name, member, latency_ms=0)
        self.client: AnyClient = v3.Files(self._etcd)

    def pause(self) -> None:
        self._etcd.pause()
        self._performance.show_report()

    def resume(self) -> None:
        self._etcd.resume()
        self._performance.show_report()

    def cut(self) -> None:
        self._performance.isolate(self._etcd)
        self._performance.show_report()

    def heal(self) -> None:
        self._performance.heal(self._etcd)
        self._performance.show_report()

    def crash(self) -> None:
        self._etcd.crash()
        self._performance.show_report()

    def record(self, text: str) -> None:
        self._performance.show_report()


def _has_keys(store: Keyspace, lease: int) -> bool:
    return any(version.lease == lease for version in store.current.values())


def _is_write(request: object) -> bool:
    if isinstance(request, api.Txn):
        return any(map(_is_write, [*request.success, *request.failure]))
    return isinstance(request, api.Put | api.Delete | api.Revoke)
