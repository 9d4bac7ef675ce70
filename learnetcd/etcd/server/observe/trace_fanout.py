"""Trace fan-out: the trace of a running member, for any number of listeners.

    no listener         member.tracer is `discard`, as at its start         costs nothing
    one or more         inputs are counted, and each event goes to all listeners
    the last one left   `discard` again

A server can therefore be traced at any time, and pays for tracing only while someone is listening.
"""

from collections.abc import Callable

from learnetcd.etcd.api_v2.trace_json import TracedEvent
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.tracing import TraceEvent, discard

Listener = Callable[[TracedEvent], None]
"""Called with each event. It must not block."""


class TraceFanout:
    """All listeners of one member."""

    def __init__(self, driver: MemberDriver) -> None:
        self._driver = driver
        self._observer = driver.observer
        """The driver's original observer, which still gets every input."""
        self._listeners: list[Listener] = []
        self._cause: Input
        """The input that the member is processing."""
        self._input_count = 0
        self._event_count = 0
        """The number of events of the last input, so far."""

    def add(self, listener: Listener) -> None:
        """Add a listener, from the next input on."""
        self._listeners.append(listener)
        if len(self._listeners) == 1:
            self._driver.observer = self._begin_input
            self._driver.member.set_tracer(self._on_event)

    def remove(self, listener: Listener) -> None:
        """Remove a listener, if it is still there."""
        if listener not in self._listeners:
            return
        self._listeners.remove(listener)
        if not self._listeners:
            self._driver.observer = self._observer
            self._driver.member.set_tracer(discard)

    def _begin_input(self, input: Input) -> None:
        self._observer(input)
        self._cause = input
        self._event_count = 0
        self._input_count += 1

    def _on_event(self, member: int, event: TraceEvent) -> None:
        self._event_count += 1
        traced = TracedEvent(member, self._input_count, self._event_count, self._cause, event)
        for listener in tuple(self._listeners):
            try:
                listener(traced)
            except Exception as error:  # a bug of ours: it must not hurt the member
                self.remove(listener)
                server_log.error("removed a trace listener after an error", reason=repr(error))
