"""All that a view receives at one time: the current beat, and its place in the run.

view.beat.caption, view.number, len(view.stops)     # "S2 becomes the leader.", 3, 9
"""

from dataclasses import dataclass
from typing import Literal

from learnetcd.view_model.model.beat import Beat
from learnetcd.view_model.model.kinds import BeatKind

Layer = Literal["timers", "votes", "logs", "client", "disks"]


@dataclass(frozen=True, slots=True)
class Stop:
    """One beat on the scrubber, which is the slider that moves through a run."""

    step: int
    """The last step of the beat."""
    label: str
    kind: BeatKind = "start"


@dataclass(frozen=True, slots=True)
class PictureSwitch:
    """The button that shows the same run and step in another picture (`Stage.show`)."""

    picture: str
    label: str
    choices: tuple[str, ...] = ()
    """All pictures of the run, if it has more than this one and the current one."""


@dataclass(frozen=True, slots=True)
class StageView:
    """The content of a view: the beat that led to the current step, and its context."""

    title: str
    layers: tuple[Layer, ...]
    beat: Beat
    number: int
    """The position of the beat in `stops`; 0 is the opening."""
    stops: tuple[Stop, ...]
    """All known beats. Those after `number` reveal the future: hide them during a question."""
    can_go_back: bool
    at_end: bool
    """No recorded beat lies ahead. `Stage.next` still works: the cluster keeps running."""
    picture: str = "raft"
    switch: PictureSwitch | None = None
    has_left_scene: bool = False
    """The run has departed from the scene's script, so the remaining captions are not shown."""
    rules: str = ""
    """Whose rules the members follow: `Raft paper` or `etcd 3.5`; empty if that is unknown."""
    single_steps: frozenset[int] = frozenset()
    """The steps that the user took one message at a time. The diagram never folds an arrival."""
    is_single_step: bool = False
    """Whether `beat` is such a step, and not one of the beats in `stops`."""
    lanes: tuple[int, ...] = ()
    """The members from left to right, if their IDs do not give the order."""
    is_own: bool = False
    """Whether this is the user's own run, in which no author says what each beat continues."""
    has_board_caption: bool = False
    """Whether the caption has been kept from a picture with a board, such as Inside."""
