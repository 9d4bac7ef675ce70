"""What a view needs from a run that has no session, such as a film or the tiny edition.

    run = Film("An election", beats)
    run.next().beat.caption

`Stage` has the same methods for looking and moving, so a view draws either in the same way.
"""

from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple, Protocol

from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.task_outline import TaskOutline
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.model import Beat, Layer, StageView, Stop

Verb = Literal[
    "step",
    "deliver",
    "drop",
    "hold",
    "put",
    "get",
    "time_out",
    "crash",
    "restart",
    "pause",
    "resume",
    "partition",
    "heal",
    "snapshot",
    "cancel",
]
Topic = Literal["store", "disk", "tasks"]


@dataclass(frozen=True, slots=True)
class Action:
    """Something that the user can do now. A view chooses its key by the verb."""

    verb: Verb
    text: str
    """As in a menu: `Crash S2`."""
    perform: Callable[[str], object]
    """It is called with the answer to `question`, and raises `UserError` if that is invalid."""
    member: int = 0
    message: str = ""
    """The ID of the member or of the message that it acts on, if any."""
    question: str = ""
    """What to ask the user first, such as `key=value`; empty for most actions."""
    default: str = ""
    is_command: bool = False
    """Whether the answer is an etcdctl command."""

    @property
    def id(self) -> str:
        """What tells it from the other actions that are possible now."""
        return f"{self.message} {self.text}".strip()

    @property
    def prompt(self) -> str:
        """The question as a view asks it."""
        return f"{self.text}: type {self.question}, or just Enter for {self.default}"


def perform_all(actions: Sequence[Action], answer: str = "") -> None:
    """Perform several actions, such as the crash of each member."""
    for action in actions:
        action.perform(answer)


class Bookmark(NamedTuple):
    """A place in a run, to which it can return even after an action has replaced its beats."""

    number: int
    moments: tuple[Any, ...] = ()
    """Whatever the run keeps for each beat."""


class Beats(Protocol):
    """A run that can be looked at and moved through, beat by beat."""

    def view(self) -> StageView:
        """The current beat and its context."""

    def beats(self, first: int = 0, last: int | None = None) -> tuple[Beat, ...]:
        """The known beats with the numbers `first` to `last`."""

    def beat_at(self, step: int) -> Beat:
        """The shortest beat that has a step, which explains a row of the diagram."""
        stops = self.view().stops
        number = min(bisect_left(stops, step, key=lambda stop: stop.step), len(stops) - 1)
        (beat,) = self.beats(number, number)
        return beat

    def marked_beats(self) -> list[int]:
        """The numbers of the beats that a scene has marked, ending with the decisive one."""
        return []

    def code(self, beat: Beat) -> CodeView:
        """The lines that ran in a beat."""

    def next(self) -> StageView:
        """Play one beat."""

    def back(self) -> StageView:
        """Go back one beat."""

    def seek(self, number: int) -> StageView:
        """Go to a beat, by its position in `StageView.stops`."""


class Run(Beats, Protocol):
    """A run that also says what can be done with it."""

    def actions(self) -> Sequence[Action]:
        """What is possible after the current beat. Each action replaces the beats ahead."""

    def details(self, topic: Topic, member: int) -> Sequence[str]:
        """The lines that describe a member's store, disk or tasks; none if they are unknown."""

    def task_outline(self) -> TaskOutline | None:
        """The tasks that ran in the current beat, if they are known."""
        return None

    def bookmark(self) -> Bookmark:
        """The current place."""
        return Bookmark(self.view().number)

    def return_to(self, bookmark: Bookmark) -> None:
        """Go to a place, with the beats that were ahead of it."""
        self.seek(bookmark.number)


def nearest_mark(view: StageView, direction: int) -> int | None:
    """The number of the next (1) or previous (-1) beat with a label, or else of the start."""
    numbers = range(view.number + direction, len(view.stops) if direction > 0 else 0, direction)
    reaches_start = direction < 0 and view.stops[0].step == 0 and view.number > 0
    start = 0 if reaches_start else None
    return next((number for number in numbers if view.stops[number].label), start)


class Film(Run):
    """A run without actions: its beats are fixed."""

    def __init__(self, title: str, beats: Sequence[Beat], number: int = 0) -> None:
        self._title = title
        self._beats = tuple(beats)
        self._number = number

    def view(self) -> StageView:
        """The current beat and its context."""
        layers: tuple[Layer, ...] = ("votes", "logs")
        if any(beat.after.clients for beat in self._beats):
            layers += ("client",)
        return StageView(
            title=self._title,
            layers=layers,
            beat=self._beats[self._number],
            number=self._number,
            stops=tuple(Stop(beat.last, beat.label, beat.kind) for beat in self._beats),
            can_go_back=self._number > 0,
            at_end=self._number == len(self._beats) - 1,
        )

    def beats(self, first: int = 0, last: int | None = None) -> tuple[Beat, ...]:
        """The beats with the numbers `first` to `last`."""
        if last is None:
            return self._beats[first:]
        return self._beats[first : last + 1]

    def code(self, beat: Beat) -> CodeView:
        """The lines that were recorded with a beat."""
        return beat.code or NO_CODE

    def next(self) -> StageView:
        """Play one beat, unless the film is over."""
        return self.seek(self._number + 1)

    def back(self) -> StageView:
        """Go back one beat."""
        return self.seek(self._number - 1)

    def seek(self, number: int) -> StageView:
        """Go to a beat, or to the nearest one."""
        self._number = max(0, min(number, len(self._beats) - 1))
        return self.view()

    def actions(self) -> Sequence[Action]:
        """A film cannot be changed."""
        return ()

    def details(self, topic: Topic, member: int) -> Sequence[str]:
        """A film has only its pictures and its code."""
        return ()
