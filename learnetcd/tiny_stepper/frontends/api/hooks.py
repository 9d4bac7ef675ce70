"""The hooks of a `TinyCluster`: those for events, and the tiny edition's own trace hook."""

from collections import deque
from collections.abc import Callable, Iterable
from typing import Any

from learnetcd.events import Event, MessageDelivered, MessageDropped, MessageSent
from learnetcd.hooks import notebook
from learnetcd.hooks.hooks import ALL_EVENTS, Hook, Hooks
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.simulator.world import Hook as Tracer
from learnetcd.util.debuggers import honoring_breakpoints

MESSAGE_EVENTS = {MessageSent, MessageDelivered, MessageDropped}


class TinyHooks(Hooks):
    """The hooks for events run between two steps, and the trace hooks in the middle of one."""

    def __init__(self, run: ProgramRun) -> None:
        super().__init__()
        self.is_calling = False
        self._run = run
        self._queue: deque[Event] = deque()
        self._tracers: list[tuple[notebook.Cell | None, Tracer]] = []

    def add(self, hook: Hook) -> None:
        """Add a hook for events."""
        super().add(hook)
        self._choose_step_size()

    def remove(self, *hooks: Hook) -> None:
        """Remove these hooks, if they are still there."""
        super().remove(*hooks)
        self._choose_step_size()

    def add_tracer(self, hook: Tracer) -> None:
        """Add a trace hook, in place of those from an earlier run of the same cell."""
        self._run.draw()  # it may change a member, which a later replay would not repeat
        cell = notebook.running_cell()
        kept = self._tracers
        if cell and cell.id:
            kept = [
                (other, earlier)
                for other, earlier in kept
                if other == cell or not other or other.id != cell.id
            ]
        self._set_tracers([*kept, (cell, hook)])

    def remove_function(self, function: Callable[..., Any] | None) -> None:
        """Remove a hook of either kind, or all of them."""
        added = [hook for hook in self if not hook.is_internal]
        self.remove(*(hook for hook in added if function in (None, hook.function)))
        self._set_tracers(
            [(cell, hook) for cell, hook in self._tracers if function not in (None, hook)]
        )

    def announce(self, events: Iterable[Event]) -> None:
        """Call the hooks. The events that a hook causes wait for the earlier ones."""
        self._queue.extend(events)
        if self.is_calling:
            return
        self.is_calling = True
        try:
            while self._queue:
                event = self._queue.popleft()
                for hook in self:
                    with honoring_breakpoints():
                        self.call(hook, event)
        finally:
            self.is_calling = False
            self._queue.clear()

    def _choose_step_size(self) -> None:
        """Skip idle heartbeats, unless a hook has named an event of messages."""
        named = (hook.types for hook in self if hook.types != ALL_EVENTS)
        self._run.skips_heartbeats = not any(types & MESSAGE_EVENTS for types in named)

    def _set_tracers(self, tracers: list[tuple[notebook.Cell | None, Tracer]]) -> None:
        self._tracers = tracers
        self._run.hooks = [hook for _, hook in tracers]
