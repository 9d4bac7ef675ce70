"""The run of a `TinyCluster`, which a program and a notebook's player share."""

from dataclasses import replace

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.lazy_run import LazyRun
from learnetcd.view_model.run import Bookmark


class ProgramRun(LazyRun):
    """A run that hooks can interfere with."""

    skips_heartbeats = True
    """A hook that drops messages must see each one, so it turns this off."""

    def perform(self, command: Command, *, pauses: bool = False) -> None:
        """Execute a command after the current moment, in place of the moments ahead."""
        if command.verb == "next" and not self.skips_heartbeats:
            command = replace(command, verb="step")
        super().perform(command, pauses=pauses)

    def close(self) -> None:
        """End the members' thread now, rather than when the run is freed."""
        engine, self._engine = self._engine, None
        if engine:
            engine[0].close()

    def fork(self) -> ProgramRun:
        """Return a run with the same past, which it replays before its first step."""
        fork = ProgramRun(self.sources, self.seed, self.title)
        fork._recorder_class = self._recorder_class
        fork.return_to(Bookmark(self.number, tuple(self.moments[: self.number + 1])))
        return fork
