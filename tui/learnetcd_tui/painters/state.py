"""What the screen shows at one instant."""

from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.model import Beat, Frame, Member, Meter, StageView
from learnetcd.view_model.model.tasks import GoalStatus, PredictionCard
from learnetcd.view_model.pictures import MEMORY, PictureCycle
from learnetcd.view_model.target import Target
from learnetcd_tui.painters.timing import hop_seconds


class KeyHint(NamedTuple):
    """A key in the footer."""

    name: str
    """Textual's name for it."""
    label: str
    text: str


@dataclass(frozen=True)
class StageState:
    """Everything on the screen, apart from the pane, a page and the prompt."""

    view: StageView
    history: History
    elapsed_s: float | None = None
    """The time since the beat started; None when its animation is over."""
    is_in_flight: bool = False
    """Whether the picture has yet to show what the beat's caption reports; see `flight`."""
    earlier_caption: str = ""
    """The caption that stays on the screen meanwhile."""
    earlier_tally: tuple[Meter, ...] = ()
    """The count that stays with that caption, if it reports a majority."""
    earlier_frame: Frame | None = None
    """In the user's own run, that caption's frame. Its tally and its request stay too."""
    can_play: bool = True
    is_playing: bool = False
    is_waiting: bool = False
    """Whether Play waits for a prompt, a dialog or a selection."""
    speed: float = 1.0
    racers: tuple[int, ...] = ()
    """The members whose election timers are in a race."""

    selected: Target | None = None
    """The member or message whose actions the footer lists, or a row of the diagram."""
    row_caption: str = ""
    """The caption of the selected row's step."""
    scrolled: int | None = None
    """By how many rows the wheel has scrolled the diagram back; None to follow the selection."""
    selected_member: int = 0
    """The member that the user has selected, which stays marked from beat to beat; 0 for none."""
    shows_why: bool = False
    """Whether the tab Why is open. A table of logs then shows its verdicts."""
    shows_code: bool = False
    prefers_pane: bool = False
    """Whether a pane below the picture takes half of its rows, and on a short screen all."""
    has_answer: bool = False
    """Whether Why answers a question, such as who can win, instead of explaining a row."""

    hides_future: bool = False
    """In a lesson or a lecture, and at a question, nothing may reveal how the run continues."""
    keeps_title: bool = False
    """The title stays even so, because it says whose code runs."""
    hides_answers: bool = False
    """There, no panel may add to the caption. A lecture vets only its title and its timeline."""
    marks: tuple[str, ...] = ()
    """For the title, besides the frame's own: `real members`, a watched value."""
    subtitle: str = ""
    """Rows below the title."""
    clock: str = ""
    """What the title shows in place of the time and the step."""
    goals: tuple[GoalStatus, ...] = ()
    pictures: PictureCycle | None = None
    """The pictures that the title names."""

    notice: str = ""
    """The result of the last key. It takes the place of the hint."""
    hint: str = ""
    """The next step of the tour, or another suggestion."""
    has_instruction: bool = False
    """Whether the hint says what to press next, so that the caption must suggest nothing else."""
    is_touring: bool = False
    aside: str = ""
    """Prose that belongs to the caption, such as the reason in a film."""
    card: PredictionCard | None = None
    keys: tuple[KeyHint, ...] = ()
    """The footer, with the most important keys first."""
    help_key: str = "/"
    """What precedes "help" in the title. It is F1 only at a prompt, as terminals may take it."""

    @property
    def is_racing(self) -> bool:
        """Whether the view is in the middle of a race of the timers, which may be frozen."""
        return bool(self.racers)

    @property
    def captioned_beat(self) -> Beat:
        """The beat with the words that its history adds, unless a race or a slide replaces it."""
        return self.history.in_context(self.view.beat)

    @property
    def captioned_frame(self) -> Frame:
        """The cluster that the words around the picture may describe."""
        return self.view.beat.before if self.is_in_flight else self.view.beat.after

    @property
    def is_moving(self) -> bool:
        """Whether the picture changes from one instant to the next."""
        return self.elapsed_s is not None or (self.is_racing and not self.is_waiting)

    @property
    def is_away(self) -> bool:
        """Whether another picture has the place of the run's main one."""
        return self.pictures is not None and self.view.picture != self.pictures.main

    @property
    def shows_boxes(self) -> bool:
        """Whether the picture is about the boxes of a request or a recovery."""
        if self.view.picture == MEMORY:
            return self.is_away
        return self.shows_map

    @property
    def shows_map(self) -> bool:
        """Whether the picture is Inside."""
        return self.view.beat.board is not None and self.view.beat.board.is_map

    @property
    def selected_message(self) -> str:
        """The ID of the selected message, or ""."""
        return self.selected.name if self.selected and self.selected.kind == "flight" else ""

    @property
    def selected_stage(self) -> str:
        """The ID of the tile of the selected stage of a request; empty for any other selection."""
        return self.selected.name if self.selected and self.selected.kind == "stage" else ""

    @property
    def selected_mark(self) -> str:
        """The ID of what is selected in the diagram, or ""."""
        if self.selected and self.selected.kind in ("flight", "row"):
            return self.selected.name
        return ""

    @cached_property
    def hops_played(self) -> float | None:
        """How far the animation is: 1.5 in the middle of the second hop, None after the last."""
        if self.elapsed_s is None:
            return None
        left_s = self.elapsed_s
        for number, seconds in enumerate(hop_seconds(self.view.beat)):
            if left_s < seconds:
                return number + left_s / seconds
            left_s -= seconds
        return None

    @cached_property
    def frame(self) -> Frame:
        """The members, logs and meters to draw."""
        played = self.hops_played
        if played is None:
            return self.view.beat.after
        return frame_during(self.view.beat, played)


def frame_during(beat: Beat, hops_played: float) -> Frame:
    """The cluster in the middle of a hop."""
    hop = beat.hops[int(hops_played)]
    pairs = zip(hop.before.members, hop.ready.members, strict=True)
    members = (_interpolate_timer(before, ready, hops_played % 1) for before, ready in pairs)
    return replace(hop.before, members=tuple(members))


def _interpolate_timer(before: Member, ready: Member, done: float) -> Member:
    if before.timer is None or ready.timer is None:
        return before
    timer = before.timer + (ready.timer - before.timer) * done
    return replace(before, timer=timer, timer_ms=round(timer * before.timeout_ms))
