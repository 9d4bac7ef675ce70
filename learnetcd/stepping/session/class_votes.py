"""Class votes in a run's narration: each question and its answers, at the step where they occurred.

    step 0    The class was asked: Who starts an election? A S1; B S2; C S3.
    step 1    S2 starts an election for term 1: ...
              The class answered: A 4, B 19, C 2. B is right: S2 is a candidate now, in term 1.

The members' narration knows nothing about classes, so these sentences and timeline marks are merged
in separately.
"""

from collections.abc import Iterator

from learnetcd.stepping.session.explain.subjects import Explanation, Subject
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.views import LandmarkView, Narration
from learnetcd.stepping.simulator.class_vote import ClassVote

EVENT_ID_BASE = 2000
"""The base of these sentences' event numbers. No step has this many other events."""


def vote_sentences(history: History) -> Iterator[tuple[Narration, ClassVote]]:
    """Yield a sentence for each question and answer in the part of the run replayed so far."""
    number = EVENT_ID_BASE
    for vote in history.shared_class_votes():
        for step, text in vote.timeline_sentences():
            number += 1
            if step <= history.timeline.played_to:
                sentence = Narration(
                    step=step,
                    at_ms=history.time_of(step),
                    member=0,
                    text=text,
                    citation="",
                    source="",
                    landmark=True,
                    event_id=(0, step, number),
                )
                yield sentence, vote


def explain_vote(history: History, subject: Subject) -> Explanation | None:
    """The vote counts per option for one of these sentences, or None for any other subject."""
    votes = {Subject.event(sentence.event_id): vote for sentence, vote in vote_sentences(history)}
    vote = votes.get(subject)
    if vote is None:
        return None
    lines = []
    for index, (option, count) in enumerate(zip(vote.options, vote.counts, strict=True)):
        symbol = "+" if index == vote.right else "-"
        if vote.right is None:  # a poll
            symbol = " "
        lines.append((symbol, f"{count} of the class: {option}", ""))
    if vote.why:
        lines.append((" ", vote.why, ""))
    return Explanation(vote.question, tuple(lines))


def merge_into_narration(
    narration: tuple[Narration, ...], history: History, first_step: int, last_step: int
) -> tuple[Narration, ...]:
    """Merge these sentences into the narration of a step range. Step 0's appear with step 1."""
    new = [
        sentence
        for sentence, _ in vote_sentences(history)
        if first_step <= max(1, sentence.step) and sentence.step <= last_step
    ]
    if not new:
        return narration
    return tuple(sorted((*narration, *new), key=lambda sentence: sentence.step))


def merge_into_landmarks(
    marks: tuple[LandmarkView, ...], history: History
) -> tuple[LandmarkView, ...]:
    """The marks of a timeline, with a mark for each of these sentences."""
    new = [
        LandmarkView(sentence.step, sentence.at_ms, "question", sentence.text)
        for sentence, _ in vote_sentences(history)
    ]
    if not new:
        return marks
    return tuple(sorted((*marks, *new), key=lambda mark: mark.step))
