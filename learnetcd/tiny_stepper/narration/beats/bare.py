"""A recorder for a run that nobody watches, such as a scenario of `check tiny`.

The members do exactly the same. Their lines are not recorded, and nothing is drawn or captioned,
which is most of a step's cost. To be shown, the run is played again.
"""

from learnetcd.tiny_stepper.narration.beats import frames
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment
from learnetcd.tiny_stepper.narration.beats.recorder import Recorder
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.view_model import model


class BareRecorder(Recorder):
    """Its beats have only their kind, the time, the messages in flight and any violation."""

    async def execute(self, command: Command) -> Moment:
        """Execute a command that is possible now."""
        world = self.world
        world.records_calls = False
        step = await self._dispatch(command)
        frame = model.Frame(
            step=0,
            now_ms=world.now_ms,
            members=(),
            links=(),
            groups=(),
            messages=frames.messages(self.animation, world),
            clients=(),
            meters=(),
            first_index=0,
            last_index=0,
            violation=world.safety.violation,
        )
        beat = model.Beat(
            first=0,
            last=0,
            kind=step.effect or step.cause,
            caption="",
            why="",
            citation="",
            label="",
            focus=(IDS[step.name],) if step.name else (),
            waited_ms=0,
            before=frame,
            ready=frame,
            after=frame,
            flights=(),
        )
        return self._moment(command, step, beat)

    def report(self, step: Step, *, is_skipped: bool = False) -> None:
        """Keep no journal."""
