"""Predictions: the present asks, and the run judges."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session


def current_question(session: Session, known=()):
    question = session.prediction(known)
    return None if question is None else (question.question, question.options)


def test_without_a_leader_the_prediction_is_about_the_next_leader():
    session = Session.open("first-leader")
    assert current_question(session) == (
        "There is no leader. Which member will be the next leader?",
        ("S1", "S2", "S3", "none of them within 10 s"),
    )
    result = session.predict(session.prediction(), 1)
    assert (result.is_right, result.came_true) == (True, 1)
    assert result.sentence == "Correct: S2. S2 is the leader of term 1."
    assert session.view().members[1].role == "leader"


def test_a_wrong_prediction_shows_the_outcome_and_can_be_undone():
    session = Session.open("first-leader")
    question = session.prediction()
    result = session.predict(question, 0)
    assert result.sentence == "Incorrect: S2. S2 is the leader of term 1."
    assert result.explanation.lines[0][0] == "+"
    session.undo()
    assert session.view().step == 0
    assert current_question(session) == (question.question, question.options)


def test_a_leader_that_is_cut_off_may_lose_its_entry(elected: Session):
    elected.put(1, "x", "1")
    elected.run_until("quiet")
    assert elected.prediction() is None
    elected.cut("1|23")
    elected.put(1, "x", "A")
    question = elected.prediction()
    assert (
        question.question
        == "S1 is the leader, but cannot reach a quorum. Which member will be the next leader?"
    )
    assert question.options == ("S2", "S3", "none of them within 10 s")
    result = elected.predict(question, 2)
    assert not result.is_right
    elected.put(result.came_true + 2, "x", "B")
    entry = elected.prediction()
    assert entry.question == "S1 has entry 2, x=A. Will it be committed?"
    assert elected.predict(entry, 1).sentence.startswith("Correct: no, another entry replaces it. ")


def test_a_pending_request_gets_a_prediction_about_its_response(elected: Session):
    elected.crash(2)
    elected.crash(3)
    number = elected.put(1, "x", "1")
    question = elected.prediction([elected.prediction().key])
    assert question.question == f"c{number} sent put x=1 to S1. What will it get?"
    result = elected.predict(question, 2)
    assert result.is_right
    assert "timeout" in result.sentence


def test_an_undecidable_question_is_asked_only_once(elected: Session):
    elected.crash(1)
    elected.crash(2)
    question = elected.prediction()
    assert elected.predict(question, 1).sentence.startswith(
        "Correct: none of them within 10 s. S3 is not"
    )
    assert elected.prediction([question.key]) is None


def test_the_same_seed_asks_the_same_questions(make_random_session):
    for seed in range(8):
        first, other = make_random_session(seed, 20), make_random_session(seed, 20)
        assert current_question(first) == current_question(other)
        question = first.prediction()
        if question is not None:
            assert first.predict(question, 0) == other.predict(other.prediction(), 0)


def test_an_out_of_range_answer_is_rejected():
    session = Session.open()
    with pytest.raises(UserError, match="Choose one of the 4 answers"):
        session.predict(session.prediction(), 4)


def test_next_event_offers_a_question_when_nothing_is_pending(elected: Session):
    elected.run_until("quiet")
    question = elected.next_event()
    assert question.question == "What happens next?"
    assert elected.predict(question, 2).sentence.startswith("Correct: neither within 10 s. ")
    elected.put(1, "x", "1")
    assert elected.predict(elected.next_event(), 1).sentence.startswith(
        "Correct: a member commits an entry"
    )
    elected.advance(500)  # the others hear of it
    elected.crash(1)
    result = elected.predict(elected.next_event(), 1)
    assert result.sentence.startswith("Incorrect: a member starts an election in a new term. ")
    for member in (2, 3):
        elected.crash(member)
    assert elected.next_event() is None
