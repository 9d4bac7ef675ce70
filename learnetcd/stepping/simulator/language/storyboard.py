"""A storyboard: how the author of a scene wants the stage to present its run.

    picture: store
    question: Ann and Bob both add a server to a list. Do both stay?

    Ann: v3 get S1 web
    settle
    " Ann reads the list.

The stage shows a run as a sequence of *beats*, each with one picture and one caption.

A `"` line ends a beat, which covers all commands since the previous `"` line, and gives it its
caption. The `#` notes among those commands explain the beat. A bare `"` leaves the commands before
it as computed beats, and `"!` marks the key beats, of which the last makes the scene's point. To
divide one command, `" until S2 leads: S2 wins.` ends a beat as soon as a condition holds.
Below a caption, `@ Ann: has an old list` labels a member or a row for that beat, and
`* S2, x=1` replaces the subjects that the stage has computed for it.

A storyboard is not part of the run. It applies only as far as a run makes the same decisions as the
scene, so a written caption disappears when the learner leaves the script.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field, replace

from learnetcd.etcd.tracing import discard
from learnetcd.stepping.simulator.decisions import Decision, Submit, Sync
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language.conditions import Condition
from learnetcd.stepping.simulator.language.scene_file import (
    CAPTION,
    LABEL,
    SUBJECTS,
    Scene,
    SceneLine,
)
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner, play_unchecked
from learnetcd.stepping.simulator.language.stage_lines import (
    Goal,
    parse_caption,
    parse_label,
    parse_subjects,
)
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.focus.author_notes import Labels


@fast_dataclass(frozen=True, slots=True)
class Caption:
    """A beat that the author has written."""

    first: int
    last: int
    """The steps that it covers."""
    text: str
    why: str = ""
    is_decisive: bool = False
    labels: Labels = ()
    subjects: tuple[str, ...] = ()
    kind: str = ""
    """For generated text, the kind of event that it is about. An author's words show that."""

    def covers(self, step: int) -> bool:
        """Whether a step is part of this beat."""
        return self.first <= step <= self.last


@fast_dataclass(frozen=True, slots=True)
class Storyboard:
    """The picture, captions and client names of a run."""

    picture: str = ""
    """Such as `store` or `disk S2`; empty if the stage chooses."""
    question: str = ""
    """The caption of the opening beat."""
    captions: tuple[Caption, ...] = ()
    client_names: Mapping[int, str] = field(default_factory=dict)
    """By request ID."""
    decisions: tuple[Decision, ...] = ()
    """The run that the captions and names describe."""
    warnings: tuple[str, ...] = ()
    """Why some of the scene's captions are missing."""
    goals: tuple[Goal, ...] = ()
    """What the stage invites the reader to try."""
    shows_terms: bool = True
    is_lecture: bool = False
    shows_stores: bool = True
    """Whether Raft's picture has the stores, and says what each request waits for."""

    def overrides_single_step(self, step: int) -> bool:
        """Whether a written caption replaces that of `.` here. A lecture may press that key."""
        return self.is_lecture and any(caption.last == step for caption in self.captions)

    def for_run(self, decisions: Iterable[Decision]) -> Storyboard:
        """Return the part that applies to a run, which ends where the run leaves the script."""
        shared: list[Decision] = []
        for expected, actual in zip(self.decisions, decisions, strict=False):  # lengths vary
            if expected != actual:
                break
            shared.append(actual)
        ids = [decision.request_id for decision in shared if isinstance(decision, Submit)]
        return replace(
            self,
            captions=tuple(caption for caption in self.captions if caption.last <= len(shared)),
            client_names={id_: self.client_names[id_] for id_ in ids if id_ in self.client_names},
            decisions=tuple(shared),
        )

    @property
    def marked_steps(self) -> list[int]:
        """The steps of the captions that are marked with `"!`, or else that of the last one."""
        marked = [caption for caption in self.captions if caption.is_decisive]
        return [caption.last for caption in marked or self.captions[-1:]]


def build_storyboard(scene: Scene, setup: Setup) -> Storyboard:
    """Play a scene in a setup, to find the steps of its captions and the IDs of its requests."""
    commands = (*scene.start, *scene.commands)
    has_names = any(command.client for command in commands) and not scene.incident
    if not has_names and all(line.symbol != CAPTION for line in scene.body):
        return Storyboard(
            scene.picture,
            scene.question,
            goals=scene.goals,
            shows_terms=scene.shows_terms,
            shows_stores=scene.shows_stores,
        )
    # The `start` commands become body lines, so that they can name clients too.
    opening = [
        SceneLine(number=0, symbol="", text=command.text, command=command)
        for command in scene.start
    ]
    # A bare caption keeps them out of the first written beat.
    opening.append(SceneLine(number=0, symbol=CAPTION, text=""))
    expanded = replace(scene, setup=setup, start=(), body=(*opening, *scene.body))
    builder = _StoryboardBuilder(setup)
    run = play_unchecked(expanded, builder.add)
    return Storyboard(
        scene.picture,
        scene.question,
        tuple(builder.captions),
        builder.client_names,
        tuple(run.decisions),
        tuple(builder.warnings),
        scene.goals,
        scene.shows_terms,
        shows_stores=scene.shows_stores,
    )


class _StoryboardBuilder:
    """Collects captions and names while a scene plays."""

    def __init__(self, setup: Setup) -> None:
        self.warnings: list[str] = []
        self.captions: list[Caption] = []
        self.client_names: dict[int, str] = {}
        self._notes: list[str] = []
        self._line_start = self._beat_start = 0
        self._is_caption_shown = False
        self._replay = World(setup, tracer=discard, judge=InvariantChecker())
        """Follows behind the run, to find where conditions become true."""

    def add(self, runner: SceneRunner, line: SceneLine | None, error: str) -> None:
        """Record a line that has just been played. This is a `SceneObserver`."""
        step = len(runner.decisions)
        if line is None:
            return
        if line.command and line.command.client:
            for decision in runner.decisions[self._line_start :]:
                if isinstance(decision, Submit):
                    self.client_names[decision.request_id] = line.command.client
        elif line.symbol == "#":
            self._notes.append(line.text)
        elif line.symbol == CAPTION:
            known = len(self.captions)
            self._end_beat(line, runner.decisions)
            self._is_caption_shown = len(self.captions) > known
        elif line.symbol == LABEL and self._is_caption_shown:
            labels = (*self.captions[-1].labels, parse_label(line.text))
            self.captions[-1] = replace(self.captions[-1], labels=labels)
        elif line.symbol == SUBJECTS and self._is_caption_shown:
            self.captions[-1] = replace(self.captions[-1], subjects=parse_subjects(line.text))
        self._line_start = step

    def _end_beat(self, line: SceneLine, decisions: Sequence[Decision]) -> None:
        text, is_decisive, until = parse_caption(line.text)
        last = self._replay_until(until, decisions) if until else len(decisions)
        if last is None:
            self._warn(line, "its condition does not become true during the commands above it")
            return
        if text and last == self._beat_start:
            self._warn(line, "nothing has happened since the previous caption")
        elif text:
            why = " ".join(self._notes)
            self.captions.append(Caption(self._beat_start + 1, last, text, why, is_decisive))
        self._beat_start = last
        self._notes = []

    def _replay_until(self, condition: Condition, decisions: Sequence[Decision]) -> int | None:
        """Replay until a condition holds in this beat, and return the beat's last step.

        That includes any syncs that follow. Return None if the condition never holds.
        """
        for decision in decisions[self._replay.step :]:
            self._replay.decide(decision)
            step = self._replay.step
            if step > self._beat_start and condition.holds(self._replay):
                while step < len(decisions) and isinstance(decisions[step], Sync):
                    step += 1
                return step
        # Rewind, because the next caption has to search the same steps.
        self._replay = World(self._replay.setup, tracer=discard, judge=InvariantChecker())
        return None

    def _warn(self, line: SceneLine, reason: str) -> None:
        self.warnings.append(f"The caption in line {line.number} is not shown: {reason}.")
