"""The lectures that come with learnetcd: each key, each expected state, each answer."""

import pytest

from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lectures.lecture import Answered, Done
from learnetcd_lectures.rehearsal import press
from tests.lectures.giving import begun, rehearsed

ANSWERS = {
    "election": ["S2", "the yes of S1", "S1"],
    "majority": ["no, it can still be lost", "b and d together"],
    "one-write": ["when one more member has it", "undecided: it may still be written"],
    "split-vote": ["it has no leader", "S2 says no", "two leaders in one term"],
    "two-leaders": ["no", "the one at S1 gets 1", "it vanishes"],
}
"""What the runs must decide: the lectures do not say it."""


def test_each_lecture_has_its_answers_here():
    assert set(lecture_names()) == set(ANSWERS)


@pytest.mark.parametrize("name", ANSWERS)
def test_a_lecture_is_played_to_its_end_by_the_lecturers_own_keys(name: str):
    lecture = begun(name)
    for place, coming in enumerate(lecture.parts[1:], 1):
        if isinstance(coming, Done):
            press(lecture.controller, coming.line)
            lecture.look()
        if lecture.place < place:  # it changed nothing in the cluster, or has no keys
            lecture.go_on()
        assert (lecture.place, lecture.is_in_place) == (place, True), coming
    answered = [part for part in rehearsed(name).parts if isinstance(part, Answered)]
    assert [part.question.options[part.right] for part in answered] == ANSWERS[name]
