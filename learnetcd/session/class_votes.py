"""Class votes in a run's narration: each question and its answers, at the step where they occurred.

    step 0    The class was asked: Who starts an election? A S1; B S2; C S3.
    step 1    S2 starts an election for term 1: ...
              The class answered: A 4, B 19, C 2. B is right: S2 is a candidate now, in term 1.

The members' narration knows nothing about classes, so these sentences and timeline marks are merged
in separately.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.session.explain.subjects import Explanation, Subject
from learnetcd.session.run_tree import History
from learnetcd.session.views import LandmarkView, Narration
from learnetcd.simulator.class_vote import ClassVote

FIRST = 2000
"""The base of these sentences' event numbers. No step has this many other events."""


def told(history: History) -> Iterator[tuple[Narration, ClassVote]]:
    """Yield a sentence for each question and answer in the part of the run replayed so far."""
    number = FIRST
    for vote in history.votes_here():
        for step, text in vote.told():
            number += 1
            if step <= history.timeline.played_to:
                at_ms, event_id = history.time_of(step), (0, step, number)
                yield Narration(step, at_ms, 0, text, "", "", True, event_id), vote


def why(history: History, subject: Subject) -> Explanation | None:
    """The vote counts per option for one of these sentences, or None for any other subject."""
    vote = next(
        (vote for one, vote in told(history) if Subject.event(one.event_id) == subject), None
    )
    if vote is None:
        return None
    lines = [
        ("+" if place == vote.right else "-", f"{count} of the class: {option}", "")
        for place, (option, count) in enumerate(zip(vote.options, vote.counts, strict=True))
    ]
    return Explanation(vote.question, (*lines, (" ", vote.why, "")) if vote.why else tuple(lines))


def in_story(
    story: tuple[Narration, ...], history: History, first_step: int, last_step: int
) -> tuple[Narration, ...]:
    """Merge these sentences into the narration of a step range. Step 0's appear with step 1."""
    new = [
        one for one, _ in told(history) if first_step <= max(1, one.step) and one.step <= last_step
    ]
    return tuple(sorted((*story, *new), key=lambda one: one.step)) if new else story


def on_timeline(marks: tuple[LandmarkView, ...], history: History) -> tuple[LandmarkView, ...]:
    """The marks of a timeline, with a mark for each of these sentences."""
    new = [LandmarkView(one.step, one.at_ms, "question", one.text) for one, _ in told(history)]
    return tuple(sorted((*marks, *new), key=lambda one: one.step)) if new else marks
