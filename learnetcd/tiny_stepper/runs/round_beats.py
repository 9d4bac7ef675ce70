"""A run in one picture, with a beat for each press of Next, as the TUI shows it."""

from dataclasses import replace

from learnetcd.tiny_stepper.narration.beats.data import INVITATION
from learnetcd.tiny_stepper.runs.pictures import (
    ends_press,
    in_picture,
    latest_caption,
    press_so_far,
)
from learnetcd.tiny_stepper.runs.rounds import MAX_STEPS, Round
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.model import Beat, StageView, Stop
from learnetcd.view_model.pictures import RAFT
from learnetcd.view_model.run import Beats


class RoundBeats(Beats):
    """A run as it is now. By default, it has the picture and the member of its scene."""

    def __init__(self, run: TinyRun, picture: str = "", member: str = "") -> None:
        self._run = run
        self._steps = run.view()
        moments = run.moments
        written = latest_caption(moments)
        self.picture = picture or (written.picture if written else RAFT)
        self._member = member or (written.member if written else "")
        ends = {step for step in range(len(moments)) if ends_press(moments, step, self.picture)}
        self._ends = sorted(ends | {run.number, len(moments) - 1})
        """The last step of each beat. A program may stop in the middle of a request."""

    @property
    def round(self) -> Round:
        """The steps of the current beat."""
        return self._round(self._ends.index(self._run.number))

    def view(self) -> StageView:
        """The current beat and its context."""
        number = self._ends.index(self._run.number)
        stops = tuple(map(self._stop, range(len(self._ends))))
        view = replace(self._steps, beat=self._beat(number), number=number, stops=stops)
        is_own = not self._run.moment.is_scripted
        return replace(view, picture=self.picture, can_go_back=number > 0, is_own=is_own)

    def beats(self, first: int = 0, last: int | None = None) -> tuple[Beat, ...]:
        """The known beats with the numbers `first` to `last`."""
        numbers = range(len(self._ends))[first : None if last is None else last + 1]
        return tuple(map(self._beat, numbers))

    def marked_beats(self) -> list[int]:
        """The numbers of the beats that a scene has marked, ending with the decisive one."""
        captions = (self._run.moments[end].written for end in self._ends)
        return [number for number, written in enumerate(captions) if written and written.is_key]

    def code(self, beat: Beat) -> CodeView:
        """The lines that ran in a beat."""
        return self._run.code(beat)

    def next(self) -> StageView:
        """Play to the end of the next press."""
        run = self._run
        if run.number < self._ends[-1]:
            run.move_to(self._ends[self._ends.index(run.number) + 1] - 1)
        for _ in range(MAX_STEPS):  # elections may fail forever
            run.next()
            if ends_press(run.moments, run.number, self.picture):
                break
        return self._now().view()

    def back(self) -> StageView:
        """Go to the end of the previous press."""
        return self.seek(self._ends.index(self._run.number) - 1)

    def seek(self, number: int) -> StageView:
        """Go to a beat, or to the nearest one."""
        self._run.seek(self._ends[max(0, min(number, len(self._ends) - 1))])
        return self._now().view()

    def _now(self) -> RoundBeats:
        return RoundBeats(self._run, self.picture, self._member)

    def _start(self, number: int) -> int:
        return self._ends[number - 1] + 1 if number else 0

    def _round(self, number: int) -> Round:
        moments = self._run.moments
        return press_so_far(moments, self._ends[number], self.picture, self._start(number))

    def _beat(self, number: int) -> Beat:
        moments = self._run.moments[: self._ends[number] + 1]
        beat = in_picture(self._round(number).beat, moments, self.picture, self._member)
        if beat.aside == INVITATION:  # only the TUI has that prompt
            return replace(beat, aside="")
        return beat

    def _stop(self, number: int) -> Stop:
        """A beat has the label of its last step that has one."""
        stops = self._steps.stops[self._start(number) : self._ends[number] + 1]
        label = next((stop.label for stop in reversed(stops) if stop.label), "")
        return replace(stops[-1], label=label)
