"""How a `TinyCluster` runs: it turns calls into commands, and waits by taking steps."""

import sys
from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from learnetcd.errors import RequestRejectedError, TimeLimitError, UserError
from learnetcd.events import Event
from learnetcd.hooks import arguments, notebook
from learnetcd.hooks.common.cluster import CommonCluster, Filter
from learnetcd.hooks.common.request import CommonRequest
from learnetcd.hooks.hooks import EventTypes, Hook
from learnetcd.tiny_stepper.frontends.api.alternatives import (
    parse_types,
)
from learnetcd.tiny_stepper.frontends.api.client import TinyClientMethods
from learnetcd.tiny_stepper.frontends.api.handles import TinyMember, bind
from learnetcd.tiny_stepper.frontends.api.hooks import TinyHooks
from learnetcd.tiny_stepper.frontends.api.requests import REQUEST_LIMIT_MS, TinyRequest
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.api.v2 import V2Api
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.obstacles import check_possible
from learnetcd.tiny_stepper.simulator.inbox import describe_stuck_loop
from learnetcd.util.text import join_with_and

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.programs import TinyClient, TinyProgram

MAX_STEPS = 1000
"""How many steps it takes while the clock stands still."""
POLL_MS = 2000


class TinyBase(TinyClientMethods, CommonCluster[TinyMember]):
    """What the handles, the network and the cluster itself build on."""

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
    def now_ms(self) -> int:
        """The time on the cluster's clock, which starts at 0. An fsync takes none."""
        return self._run.moment.beat.after.now_ms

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

    # -- requests ----------------------------------------------------------------------------------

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
        if self._run.sources.prefers_v3 and not self._hooks.is_calling:
            failure = "The watchers were not notified"
            self._settle(lambda: self._run.moment.next_gate != "response", failure)

    def _is_settled(self) -> bool:
        return self.leader is not None and self._run.moment.is_quiet

    # -- time --------------------------------------------------------------------------------------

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

    # -- events ------------------------------------------------------------------------------------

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

    # -- failures ----------------------------------------------------------------------------------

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
