"""Where a demo's programs run: a cluster of which they know only how to connect."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from types import FrameType

from learnetcd.recipes.system.history import Event, Verb, Verdict
from learnetcd.recipes.system.process import Connection


@dataclass
class DemoSite:
    """A `Site` whose only fault of its own is the loss of its leader."""

    connect: Callable[[str], Connection]
    log: Callable[[Event], None]
    kill_leader: Callable[[], None]
    on_verdict: Callable[[], None] = lambda: None

    def disturb(self, verb: Verb, target: str) -> Event:
        """Kill the leader."""
        self.kill_leader()
        return Event("fault", "", "the cluster's leader is killed")

    def observe(self, event: Event, frames: Sequence[FrameType]) -> None:
        """Log an event of the story."""
        if not (event.is_routine or event.kind == "start"):
            self.log(event)

    def is_available(self) -> bool:
        """Only a request can tell."""
        return True

    def finish(self, verdict: Verdict | None, frames: Sequence[FrameType]) -> None:
        """Report the end."""
        self.on_verdict()
