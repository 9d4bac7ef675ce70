"""The guard between a member and its tracer, which keeps a faulty tracer from affecting a run.

A tracer belongs to the TUI, a lesson or a test. If it raises an exception, the member must continue
as if nothing had happened, because otherwise observing a run would change it. The guard therefore
logs the exception, and disables the tracer. (trio handles its instruments in the same way.)
"""

import logging

from learnetcd.etcd.tracing.event import TraceEvent, Tracer, discard
from learnetcd.util.text import member_name

logger = logging.getLogger("learnetcd.hooks")


class GuardedTracer:
    """A tracer that never raises."""

    __slots__ = ("failure", "tracer")

    def __init__(self, tracer: Tracer) -> None:
        """Forward trace events to `tracer` until it raises an exception."""
        self.tracer = tracer
        self.failure: Exception | None = None
        """The exception that the tracer raised, if any."""

    def __call__(self, member: int, event: TraceEvent) -> None:
        try:
            self.tracer(member, event)
        except Exception as failure:
            self.failure = failure
            self.tracer = discard
            logger.exception("The tracer of %s failed, and was disabled.", member_name(member))
