"""Replay of an attached session: steps back and forth through the servers' recent events.

Because nothing is simulated, branches and faults are unavailable. For those, start the server with
`learnetcd serve --record FILE`, which records its inputs in a file that opens as a full session.
"""

from collections.abc import Sequence
from typing import NoReturn

from learnetcd.errors import UserError
from learnetcd.stepping.session.free_run import RunOutcome
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.real.read_only import ReadOnlySession, status_line
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.session.views import Choice, ClusterView
from learnetcd.stepping.simulator.decisions import Decision

SENTENCE_MS = 100
"""The playback time per event."""

NEXT_EVENT = "the next event"


class AttachedReplay(ReadOnlySession):
    """Steps through the events of an attached session."""

    welcome_message = "These are the servers' recent events. ← steps back, and v returns."
    read_only_reason = (
        "This replay has only events and status reports, so you can only step through it. For "
        "explanations, start the server with `serve --record FILE` and open that file."
    )

    def __init__(self, events: RemoteEvents, *, shows_values: bool = False) -> None:
        """Start at the last event."""
        super().__init__(events, shows_values=shows_values)
        self._first = events.first
        if events.first > 1:
            self.hint = f"The first {events.first - 1:,} events are no longer kept."
        self._last = events.length
        self._step = self._last
        self._passed_ms = 0

    def past(self) -> NoReturn:
        """Raise `UserError`: this session is already a replay."""
        raise UserError("You are already viewing the past. Press , to step back.")

    # -- inspecting -------------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The servers after this event."""
        return self.view_at(self._step)

    @locked
    def state_lines(self) -> tuple[str, ...]:
        """A line for each server."""
        return tuple(map(status_line, self.view().members))

    @locked
    def choices(self) -> tuple[Choice, ...]:
        """Return the only choice, which is to continue."""
        text = NEXT_EVENT if self._step < self._last else "the last event: v returns to the present"
        return (Choice(text, NEXT_EVENT, 0),)

    # -- stepping ---------------------------------------------------------------------------------

    @locked
    def seek(self, step: int) -> None:
        """Go to an event, or to the oldest retained event if that one was discarded."""
        if step > self._last:
            raise UserError(f"There is no event {step}: the last one is {self._last}.")
        self._step = max(self._first, step)

    @locked
    def forward(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Advance to the next event or landmark."""
        later = [step for step in self._stops(grain) if step > self._step]
        self.seek(min(later, default=self._last))

    @locked
    def next_change(self) -> RunOutcome:
        """Advance to the next landmark and return its sentence."""
        self.forward(StepSize.CHANGE)
        sentences = self.events.between(self._step, self._step)
        text = sentences[0].text if sentences else ""
        return RunOutcome(True, text)

    @locked
    def back(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Go back to the previous event or landmark."""
        earlier = [step for step in self._stops(grain) if step < self._step]
        self.seek(max(earlier, default=self._first))

    def _stops(self, step_size: StepSize) -> Sequence[int]:
        """Return the steps at which this step size stops."""
        if step_size is StepSize.CHANGE:
            return [mark.step for mark in self.landmarks()]
        return range(self._first, self._last + 1)

    @locked
    def choose(self, choice: Choice | Decision) -> None:
        """Advance to the next event."""
        self.forward()

    @locked
    def advance(self, ms: int) -> None:
        """Play back for `ms` milliseconds."""
        self._passed_ms += ms
        sentences, self._passed_ms = divmod(self._passed_ms, SENTENCE_MS)
        self.seek(min(self._step + sentences, self._last))

    def hold_gate(self, member: int, gate: str) -> NoReturn:
        """Raise `UserError`: a replay has no gates."""
        raise UserError(self.read_only_reason)

    def open_gate(self, member: int, gate: str) -> NoReturn:
        """Raise `UserError`: a replay has no gates."""
        raise UserError(self.read_only_reason)
