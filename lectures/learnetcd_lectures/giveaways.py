"""Giveaways: questions that a class can answer without thinking about the protocol.

`spoilers` withholds the stage's comments, but not its facts, such as the election timers. If those
or the options' wording reveal the answer, only the author can help, and gets a warning.
"""

import re
from collections.abc import Iterator

from learnetcd.stepping.session.views import ClusterView
from learnetcd_lectures.parts import AnswerPart

# How much longer than the longest wrong option the correct one may be.
LENGTH_FACTOR = 1.25
EXTRA_CHARACTERS = 10


def find_giveaways(answer: AnswerPart, vote: ClusterView, reveal: ClusterView) -> Iterator[str]:
    """Yield a warning for each way in which a question gives away its answer.

    `vote` is the cluster while the class votes, and `reveal` is the cluster at the answer.
    """
    if is_conspicuous(answer):
        yield "the correct option is much longer than the others. Shorten it."
    first_id = _first_to_time_out(vote)
    # The number of members may have changed since the vote.
    for before, after in zip(vote.members, reveal.members, strict=False):
        has_campaigned = after.term > before.term and after.vote == after.id
        if before.id == first_id and has_campaigned and _is_only_in_answer(before.name, answer):
            yield f"the picture shows that {before.name}'s timer runs out first. Ask what follows."


def is_conspicuous(answer: AnswerPart) -> bool:
    """Whether the correct option stands out by its length."""
    assert answer.right is not None, "a prediction has an answer"
    lengths = [len(option) for option in answer.question.options]
    correct_length = lengths.pop(answer.right)
    return correct_length > EXTRA_CHARACTERS + LENGTH_FACTOR * max(lengths)


def _first_to_time_out(view: ClusterView) -> int | None:
    """The ID of the member whose election timer fires first, if any is running."""
    remaining_ms = {
        member.id: member.timer.fires_in_ms
        for member in view.members
        if member.timer and member.role != "leader"
    }
    return min(remaining_ms, key=lambda member_id: remaining_ms[member_id], default=None)


def _is_only_in_answer(word: str, answer: AnswerPart) -> bool:
    """Whether the correct option contains a word, and no other option does."""
    options = enumerate(answer.question.options)
    with_word = [index for index, option in options if word in re.findall(r"\w+", option)]
    return with_word == [answer.right]
