"""A recording as a run for the views: one beat for each request that is not folded.

    run = KubectlRun(read_recording(), code)
    run.next().beat.caption

If the code has a bug, the run ends at the first wrong response.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise
from typing import Literal

from learnetcd.errors import UserError
from learnetcd.tiny.raft import Log
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.frontends.kubectl.calls import Tracer
from learnetcd.tiny_stepper.frontends.kubectl.causes import Causes
from learnetcd.tiny_stepper.frontends.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.frontends.kubectl.live.privacy import PUBLIC_FLAGS
from learnetcd.tiny_stepper.frontends.kubectl.picture import draw_boards, with_fault, with_terms
from learnetcd.tiny_stepper.frontends.kubectl.reasons import RESOURCE_VERSION, reasons_for
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    Fold,
    describe,
    describe_folded,
    fold_after,
    heading_parts,
)
from learnetcd.tiny_stepper.frontends.kubectl.vocabulary import Vocabulary
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat, Frame, StageView
from learnetcd.view_model.run import Film

Offer = Literal["code", "why", "raft"]


class KubectlRun(Film):
    """The story's beats, and the code of each, which is recorded only when a view asks for it."""

    def __init__(self, recording: Recording, code: Implementation) -> None:
        self.recording = recording
        self.implementation = code
        self.difference = find_difference(recording, code) if code.edited else None
        every = self.difference.steps if self.difference else list(play(recording))
        self.steps: list[Step] = []
        """The released code's step for each beat."""
        self.call = 0
        """Which of the current step's calls `code` shows."""
        self._tracer = Tracer(recording, code)
        self._views: dict[int, list[CodeView]] = {}
        super().__init__("", self._tell(every))
        if not self.steps:
            raise UserError("This recording has no request from kubectl or a controller.")

    def _tell(self, steps: list[Step]) -> list[Beat]:
        """Fill `steps`, and return their beats."""
        return list(self._build_beats(list(self._choose(steps))))

    def _choose(self, steps: list[Step]) -> Iterator[str]:
        """Fill `steps`, and yield what was folded before each. What matters is never folded."""
        points = set()
        if difference := self.difference:
            points = {difference.found.number, difference.cause and difference.cause.number}
        folded: Counter[Fold] = Counter()
        previous = None
        causes = Causes()
        for step in steps:
            line = describe(step)
            fold = fold_after(previous, line)
            attributed = causes.attribute(step)
            if step.number in points or (step.command and not fold):
                self.steps.append(step if step.number in points else attributed)
                yield describe_folded(folded)
                folded.clear()
                previous = line
            elif step.command:
                folded[fold] += 1

    def _build_beats(self, folded: list[str]) -> Iterator[Beat]:
        animation, frame = blank_animation()
        boards = list(draw_boards(self.recording, [step.number for step in self.steps]))
        if difference := self.difference:
            ours, theirs = difference.expected.outcome, difference.found.outcome
            boards[-1] = with_fault(
                boards[-1], is_in_events=ours == replace(theirs, events=ours.events)
            )
        vocabulary = Vocabulary(knows_code=bool(self.implementation.edited))
        for number, step in enumerate(self.steps):
            line = describe(step)
            is_first = number == 0 or step.command is not self.steps[number - 1].command
            label = _label(step) if is_first else ""
            why = " ".join(reasons_for(step)).strip()
            if RESOURCE_VERSION not in why:  # a run with a bug may open at any request
                why += f"\n{RESOURCE_VERSION}"
            if folded[number]:
                why += f"\nFolded before this request: {folded[number]}."
            is_wrong = difference and step is difference.expected
            caption = f"{difference.request if difference and is_wrong else line.text}."
            animation.add("response", caption, frame, why=why.strip(), label=label, focus="")
            beat = replace(animation.beats[-1], aside=vocabulary.explain(step))
            boards[number] = with_terms(boards[number], vocabulary.known)
            yield with_boards(beat, boards[max(0, number - 1)], boards[number])

    @property
    def step(self) -> Step:
        """The current request."""
        return self.steps[self._number]

    @property
    def offers(self) -> set[Offer]:
        """What there is to open. Of a cached list, members would show only a puzzling read."""
        if describe(self.step).kind == "cached list":
            return {"code", "why"}
        return {"code", "why", "raft"}

    @property
    def is_at_difference(self) -> bool:
        """Whether the current request gets the wrong response."""
        return self.difference is not None and self.step is self.difference.expected

    @property
    def cause(self) -> int:
        """The number of the beat in which the guilty method goes wrong."""
        cause = self.difference and self.difference.cause
        numbers = [step.number for step in self.steps]
        return numbers.index(cause.number) if cause else len(numbers) - 1

    def start_of_last_command(self) -> int:
        """The number of that beat."""
        return [step.command is self.steps[-1].command for step in self.steps].index(True)

    def view(self) -> StageView:
        """The title is the current command."""
        command = self.step.command
        title = heading_parts(command)[0] if command else "kube-apiserver starts"
        return replace(super().view(), title=title)

    @property
    def subtitle(self) -> str:
        """What the current command is for, as a comment. Beside the title, it would be cut off."""
        return heading_parts(self.step.command)[1] if self.step.command else ""

    def seek(self, number: int) -> StageView:
        """Go to a beat, and to its first call."""
        self.call = 0
        return super().seek(number)

    def calls(self) -> list[CodeView]:
        """The calls of the current request. A guilty one comes first."""
        if self._number not in self._views:
            guilty = None
            if (
                (difference := self.difference)
                and difference.methods
                and self._number == self.cause
            ):
                guilty = difference.methods[0], difference.cause.call if difference.cause else 0
            self._views[self._number] = self._tracer.views(self.step, guilty)
        return self._views[self._number]

    def code(self, beat: Beat) -> CodeView:
        """The selected call of the current request."""
        return self.calls()[self.call] if self.calls() else NO_CODE


def blank_animation() -> tuple[Animation, Frame]:
    """A beat needs a frame even below a board, but a bare store has no members."""
    animation = Animation(["etcd"])
    return animation, animation.frame([animation.member("etcd", "leader", 1, "", Log(), 0)])


def _label(step: Step) -> str:
    """A command's verb, for the timeline."""
    if not step.command:
        return ""
    for previous, word in pairwise(step.command.line.split()):
        if word[0].isalpha() and previous not in PUBLIC_FLAGS:  # not `shop` in `-n shop get pods`
            return word
    return "kubectl" if step.command.line else "wait"
