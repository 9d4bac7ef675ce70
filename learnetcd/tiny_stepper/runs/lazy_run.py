"""A run that is drawn only when somebody looks at it, which most programs never do.

Until then, its moments have the members' states, the requests and the events, but only bare beats.
`draw` executes the same commands in a new world that records them. That is safe only for the
released code, which is deterministic and has no effect outside the simulation.
"""

from learnetcd.tiny_stepper.narration.beats.bare import BareRecorder
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.beats.recorder import Recorder
from learnetcd.tiny_stepper.runs.rewind import execute_again, rebuild
from learnetcd.tiny_stepper.runs.run import TITLE, TinyRun, in_context
from learnetcd.tiny_stepper.simulator.host import Host
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.util.progress import checkpoint
from learnetcd.view_model.model import Beat, StageView


class LazyRun(TinyRun):
    """`view` and `beats` draw it. Call `draw` before you read a moment's words or add a hook."""

    def __init__(
        self, sources: Sources, seed: int, title: str = TITLE, *, is_never_drawn: bool = False
    ) -> None:
        is_bare = sources.is_released or is_never_drawn
        super().__init__(sources, seed, title, BareRecorder if is_bare else Recorder)

    def draw(self) -> None:
        """Give every moment its pictures, words and code, also from now on."""
        if self._recorder_class is Recorder:
            return
        host = Host(self.sources, self.seed)
        recorder = rebuild(host, [], Recorder)
        recorder.expects_routine = self._expects_routine
        drawn: list[Moment] = []
        for moment in self.moments:
            checkpoint("Drawing", len(drawn), len(self.moments))
            again = execute_again(host, recorder, moment.command)
            drawn.append(in_context(again, drawn))
        if recorder.has_missed_lines:
            self._expects_routine = False
            self.draw()
            return
        self.moments[:] = drawn
        self._recorder_class = Recorder
        self._engine = host, recorder

    def view(self) -> StageView:
        """The current beat and its context."""
        self.draw()
        return super().view()

    def beats(self, first: int = 0, last: int | None = None) -> tuple[Beat, ...]:
        """The known beats with the numbers `first` to `last`."""
        self.draw()
        return super().beats(first, last)
