"""The storyboard of a lecture's run: its picture, its captions and the names of its clients.

A lecture opens a scene, but then runs its own commands, and it may rewind. So each part has a
storyboard of its own, which extends the previous one. The scene's picture, names and captions
apply wherever the lecture runs like the scene and has none of its own.

`Storyboard.for_run` finds out how far that is: it cuts a storyboard off at the first decision in
which a run differs from it.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import takewhile

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import discard
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Decision, Submit, Sync
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.conditions import Condition
from learnetcd.stepping.simulator.language.storyboard import Caption, Storyboard
from learnetcd_lectures.parts import ActionPart, ScenePart


class StoryboardWriter:
    """Extends the storyboard while a lecture's scene is rehearsed."""

    def __init__(self, run: Session, part: ScenePart) -> None:
        """Start at the opening of a scene."""
        self._run = run
        self._scene_storyboard = run.history.storyboard
        self._decisions = self._played_decisions()
        self._client_names = dict(self._scene_storyboard.for_run(self._decisions).client_names)
        self.storyboard = Storyboard(
            part.picture or self._scene_storyboard.picture,
            part.caption or self._scene_storyboard.question,
            client_names=dict(self._client_names),
            decisions=self._decisions,
            is_lecture=True,
            shows_stores=part.shows_stores,
        )

    def first_step_where(self, condition: Condition) -> int:
        """The first step of the open part at which a condition holds, plus any syncs after it."""
        start = len(self.storyboard.for_run(self._decisions).decisions)
        world = self._run.history.timeline.world_at(start).fork(tracer=discard)
        for decision in self._decisions[start:]:
            world.decide(decision)
            if condition.holds(world):
                remaining = self._decisions[world.step :]
                syncs = takewhile(lambda later: isinstance(later, Sync), remaining)
                return world.step + len(list(syncs))
        raise UserError("the caption's condition does not become true during the lines above it.")

    def seek(self, step: int) -> None:
        """Move within a line that a caption divides."""
        self._run.seek(step)
        self._decisions = self._played_decisions()

    def add_line(self, line: ActionPart) -> None:
        """Note who sent the requests of a line that has just been played."""
        before = self._decisions
        self._decisions = self._played_decisions()
        shared = Storyboard(decisions=before).for_run(self._decisions).decisions
        new_decisions = self._decisions[len(shared) :]  # the line may have rewound the run first
        client = "" if line.is_keys else scene_commands.parse(line.line).client
        in_scene = self._scene_storyboard.for_run(self._decisions).client_names
        for decision in new_decisions:
            if isinstance(decision, Submit):
                request_id = decision.request_id
                self._client_names[request_id] = client or in_scene.get(request_id, "")

    def add_part(self, part: ActionPart) -> None:
        """Caption the steps of a finished part, with its own caption or else with the scene's."""
        kept = self.storyboard.for_run(self._decisions)
        first = len(kept.decisions) + 1
        last = len(self._decisions)
        in_scene = self._scene_storyboard.for_run(self._decisions).captions
        if not part.caption:
            captions = [caption for caption in in_scene if caption.first >= first]
        elif first <= last:
            labels = next((caption.labels for caption in in_scene if caption.last == last), ())
            captions = [Caption(first, last, part.caption, part.why, labels=labels)]
        else:
            raise UserError(
                "the caption below this line has nothing to describe, because the cluster does not "
                "advance. Remove it, or make it a `#` note."
            )
        self.storyboard = replace(
            kept,
            captions=(*kept.captions, *captions),
            client_names={id_: name for id_, name in self._client_names.items() if name},
            decisions=self._decisions,
        )

    def _played_decisions(self) -> tuple[Decision, ...]:
        timeline = self._run.history.timeline
        return tuple(map(timeline.decision, range(1, timeline.step + 1)))


def assign_final_storyboards(storyboards: Sequence[Storyboard]) -> list[Storyboard]:
    """Give each part of a scene the last storyboard before the run is next rewound.

    The captions then also appear when the lecturer presses the lecture's keys manually.
    """
    extended = list(storyboards)
    for index in reversed(range(len(extended) - 1)):
        decisions = storyboards[index].decisions
        if storyboards[index + 1].decisions[: len(decisions)] == decisions:
            extended[index] = extended[index + 1]
    return extended
