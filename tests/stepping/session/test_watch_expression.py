"""Watch expressions: what they see, and what they refuse."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session


@pytest.mark.parametrize(
    ("expression", "value"),
    [
        ("S1.term", "1"),
        ("leader", "S1"),
        ("leader == S1 and S2.leader == S1", "True"),
        ("S1.term > 3 and not leader", "False"),
        ("members.role", "['leader', 'follower', 'follower']"),
        ("count(members.role, 'follower')", "2"),
        ("max(members.term) - S3.term", "0"),
        ("S1['x'] != S2['x']", "True"),
        ("S2['x'] is None", "True"),
        ("0 < S1.commit_index <= S1.last_index", "True"),
        ("S1.role in ('leader', 'candidate')", "True"),
        ("-S1.term + 2 * 3 % 4", "1"),
        ("violated", "[]"),
    ],
)
def test_an_expression_evaluates_against_the_current_state(
    elected: Session, expression: str, value: str
):
    elected.put(1, "x", "1")
    elected.run_until("S1 applied x=1")
    assert elected.evaluate(expression) == value


def test_a_member_that_is_down_has_its_term_and_no_leader(elected: Session):
    elected.crash(2)
    assert elected.evaluate("S2.alive or S2.leader or S2.commit_index") == "False"
    assert elected.evaluate("S2.term") == "1"


def test_run_until_accepts_an_expression(elected: Session):
    elected.crash(1)
    reached = elected.run_until("S2.term > 1 and leader and leader != S1")
    assert reached.came_true
    assert elected.view().members[0].role == "down"
    assert "leader" in {member.role for member in elected.view().members}


def test_an_expression_without_a_value_does_not_hold(elected: Session):
    assert elected.run_until("1 / S1.commit_index > 0", 500).came_true is False


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("S1.term >", "is not a Python expression. Try S1.term > 3"),
        ("S1.term = 3", "Use == to compare"),
        ("S9.term > 1", "'S9'"),
        ("S1.trem > 1", "'trem'"),
        ("S1.term.real > 1", "'real'"),
        ("1 / 0 > 1", "here: division by zero"),
        ("leader.term.term > 1", "1 is not a member, so it has no term"),
        ("len > 1", "len is a function, as in len(members.term)"),
        ("leader() == 1", "leader is not a function"),
        ("'x' * 10000000000 > 1", "'x' is not a number"),
        ("'%1000000000d' % 1 > 1", "is not a number"),
        ("9 ** 9 ** 9 > 1", "can't contain '9 ** 9 ** 9'"),
        ("__import__('os') == 1", "'__import__'"),
        ("(lambda: 1)() == 1", "can't contain"),
        ("[one for one in members] == 1", "can't contain"),
        ("S1.__class__ == 1", "'__class__'"),
        ("f'{S1}' == 1", "can't contain"),
        ("(" * 150 + "1" + ")" * 40, "limit of 100 levels"),
        ("1 + " * 100 + "1", "limit of 200 characters"),
    ],
)
def test_an_invalid_expression_is_rejected_with_an_explanation(
    elected: Session, expression: str, expected: str
):
    with pytest.raises(UserError) as raised:
        elected.evaluate(expression)
    assert expected in str(raised.value)


def test_a_misspelled_condition_is_reported_as_a_condition_error(elected: Session):
    with pytest.raises(UserError, match="is not a valid condition"):
        elected.run_until("S2 leds")
    with pytest.raises(UserError, match="'trem'"):
        elected.run_until("S2.trem > 1")


def test_evaluating_changes_nothing(elected: Session):
    before = elected.digest()
    elected.evaluate("S1['x']")
    elected.evaluate("max(members.term)")
    assert elected.digest() == before
