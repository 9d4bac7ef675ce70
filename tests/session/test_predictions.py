"""Predictions: the present asks, and the run judges."""

import pytest

from learnetcd.errors import UserError
from learnetcd.session.session import Session


def asked(session: Session, known=()):
    question = session.prediction(known)
    return None if question is None else (question.question, question.options)


def test_without_a_leader_the_next_one_is_asked_for_and_the_run_decides():
    session = Session.open("first-leader")
    assert asked(session) == (
        "There is no leader. Which member will be the next leader?",
        ("S1", "S2", "S3", "none of them within 10 s"),
    )
    judged = session.predict(session.prediction(), 1)
    assert (judged.is_right, judged.came_true) == (True, 1)
    assert judged.sentence == "Correct: S2. S2 is the leader of term 1."
    assert session.view().members[1].role == "leader"


def test_a_wrong_answer_is_told_what_came_true_and_can_be_taken_back():
    session = Session.open("first-leader")
    question = session.prediction()
    judged = session.predict(question, 0)
    assert judged.sentence == "Incorrect: S2. S2 is the leader of term 1."
    assert judged.explanation.lines[0][0] == "+"
    session.undo()
    assert session.view().step == 0
    assert asked(session) == (question.question, question.options)


def test_a_leader_that_is_cut_off_may_lose_its_entry(led: Session):
    led.put(1, "x", "1")
    led.run_until("quiet")
    assert led.prediction() is None
    led.cut("1|23")
    led.put(1, "x", "A")
    question = led.prediction()
    assert (
        question.question
        == "S1 is the leader, but cannot reach a quorum. Which member will be the next leader?"
    )
    assert question.options == ("S2", "S3", "none of them within 10 s")
    judged = led.predict(question, 2)
    assert not judged.is_right
    led.put(judged.came_true + 2, "x", "B")
    entry = led.prediction()
    assert entry.question == "S1 has entry 2, x=A. Will it be committed?"
    assert led.predict(entry, 1).sentence.startswith("Correct: no, another entry replaces it. ")


def test_what_a_client_gets_is_asked_until_it_is_answered(led: Session):
    led.crash(2)
    led.crash(3)
    number = led.put(1, "x", "1")
    question = led.prediction([led.prediction().key])
    assert question.question == f"c{number} sent put x=1 to S1. What will it get?"
    judged = led.predict(question, 2)
    assert judged.is_right
    assert "timeout" in judged.sentence


def test_a_question_that_can_not_be_decided_is_asked_once(led: Session):
    led.crash(1)
    led.crash(2)
    question = led.prediction()
    assert led.predict(question, 1).sentence.startswith(
        "Correct: none of them within 10 s. S3 is not"
    )
    assert led.prediction([question.key]) is None


def test_the_same_seed_asks_the_same_questions(play):
    for seed in range(8):
        one, other = play(seed, 20), play(seed, 20)
        assert asked(one) == asked(other)
        question = one.prediction()
        if question is not None:
            assert one.predict(question, 0) == other.predict(other.prediction(), 0)


def test_there_are_only_as_many_answers_as_options():
    session = Session.open()
    with pytest.raises(UserError, match="Choose one of the 4 answers"):
        session.predict(session.prediction(), 4)


def test_what_comes_next_can_be_asked_where_nothing_is_open(led: Session):
    led.run_until("quiet")
    question = led.next_event()
    assert question.question == "What happens next?"
    assert led.predict(question, 2).sentence.startswith("Correct: neither within 10 s. ")
    led.put(1, "x", "1")
    assert led.predict(led.next_event(), 1).sentence.startswith(
        "Correct: a member commits an entry"
    )
    led.advance(500)  # the others hear of it
    led.crash(1)
    judged = led.predict(led.next_event(), 1)
    assert judged.sentence.startswith("Incorrect: a member starts an election in a new term. ")
    for member in (2, 3):
        led.crash(member)
    assert led.next_event() is None
