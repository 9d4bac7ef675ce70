"""Run until: typed conditions, and what is said about them."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import conditions, scene_file, scene_runner


@pytest.mark.parametrize(
    ("text", "holds"),
    [
        ("leader", True),
        ("S1 leads", True),
        ("S1 is leader", True),
        ("S1 is the leader", True),
        ("S2 leads", False),
        ("S2 is follower", True),
        ("S2 follower", True),
        ("S2 is candidate", False),
        ("S2 is down", False),
        ("election", False),
        ("term 1", True),
        ("term 2", False),
        ("S2 term 1", True),
        ("all term 1", True),
        ("all term 2", False),
        ("committed 1", True),
        ("S1 committed 1", True),
        ("S3 committed 2", False),
        ("stored 2", True),
        ("all stored 2", False),
        ("forgot 1", False),
        ("applied 1", True),
        ("S3 applied 1", True),
        ("S3 applied x=1", True),
        ("S3 applied x=2", False),
        ("S3 applied y=1", False),
        ("answered c1", True),
        ("answered 1", True),
        ("answered c2", False),
        ("answered c99", False),
        ("c1 done", True),
        ("c1 pending", False),
        ("c2 pending", True),
        ("c3 done", True),
        ("c3 done x=1", True),
        ("c3 done x=12", False),
        ("c3 done x", False),
        ("c4 refused 100", True),
        ("c5 watching", True),
        ("c5 ended", False),
        ("c99 done", False),
        ("quiet", False),
        ("conflict", False),
        ("violation", False),
        ("time 10 ms", True),
        ("time 99.5 s", False),
        ("not quiet and leader", True),
        ("quiet or leader", True),
        ("quiet or leader and election", False),
        ("(quiet or leader) and not (election or conflict)", True),
        ("not not leader", True),
        ("  LEADER  ", True),
    ],
)
def test_each_condition_evaluates_correctly(elected: Session, text: str, holds: bool):
    elected.put(1, "x", "1")
    elected.run_until("all applied 1 and quiet")
    elected.put(1, "y", "2")
    elected.get(1, "x")
    elected.get(1, "nothing")
    elected.watch(1, "x")
    assert conditions.parse(text, (1, 2, 3)).holds(elected._world) is holds


@pytest.mark.parametrize(
    ("text", "holds"),
    [
        ("S1 leads", True),
        ("S2 leads", False),
        ("S1.term > 0", True),
        ("can_commit", True),
        ("can_elect and not can commit", False),
        ("S1 leads and S1.term == S2.term", True),
        ("S2 leads OR (S1.term + 1) * 2 == 4", True),
        ("not (S2 leads or (S1.term > 1))", True),
        ("count(members.role, 'follower') == 2 and not election", True),
        ("S1 leads and S1['x'] != 'a) and (b'", True),
        ("S1 leads and S2.role not in ('leader', 'down')", True),
        ("S1.role == “leader” and S1.term ≥ 1", True),
        ("S1 leads and S1.term > 1  # not yet", False),
    ],
)
def test_a_condition_means_the_same_everywhere(elected: Session, text: str, holds: bool):
    assert elected.holds(text) is holds
    assert elected.evaluate(text) == str(holds)
    assert elected.run_until(text, limit_ms=1).came_true is holds
    true = text if holds else f"not ({text.partition('#')[0]})"
    lines = f"claim: It holds.\nstart: elect S1\n\nrun until {true}\n? {true}\n"
    negated = f"not ({true.partition('#')[0]})"
    result = scene_runner.play(scene_file.parse("mine", f"{lines}? {negated}"))
    assert [mismatch.line.text for mismatch in result.mismatches] == [negated]


def test_a_condition_without_a_value_is_false(elected: Session):
    elected.crash(1)
    assert not elected.holds("not election and leader.term > 0")
    assert not conditions.parse("S9.term == 0").holds(elected._world)


def test_every_condition_example_parses():
    for form in conditions.FORMS:
        assert conditions.parse(form.example, (1, 2, 3)).text == form.example
        assert form.meaning
    assert len(Session.conditions()) == len(conditions.FORMS)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", "Expected a condition"),
        ("leder", "Did you mean 'leader'"),
        ("leader and", "Expected a condition"),
        ("and leader", "Expected a condition"),
        ("(leader", "Missing"),
        ("leader)", "Check the parentheses"),
        ("S2 is king", "For example"),
        ("committed five", "'committed five' is not a valid condition"),
        ("S9 leads", "There is no member S9. The members are S1, S2, S3."),
        ("not", "Expected a condition"),
        ("S1 or S2 leads", "'S1' is not a valid condition"),
        ("500", "'500' is not a valid condition"),
        ("quiet and S1.trem > 1", "'trem'"),
        ("not " * 110 + "quiet", "limit of 100 levels"),
    ],
)
def test_an_invalid_condition_is_explained(elected: Session, text: str, expected: str):
    with pytest.raises(UserError) as raised:
        elected.run_until(text)
    assert expected in str(raised.value)


def test_run_until_reports_whether_the_condition_became_true(elected: Session):
    elected.put(2, "x", "1")
    reached = elected.run_until("S3 applied x=1")
    assert reached.came_true
    assert reached.sentence.startswith("S3 applied x=1: true at ")
    reached = elected.run_until("S3 leads", limit_ms=500)
    assert not reached.came_true
    assert "the time limit was reached" in reached.sentence


def test_run_until_stops_at_the_first_moment_at_which_it_holds(elected: Session):
    elected.crash(1)
    elected.run_until("S2 leads or S3 leads")
    step = elected.view().step
    elected.seek(step - 1)
    assert not conditions.parse("leader").holds(elected._world)


def test_the_conflict_condition_holds_while_two_logs_differ():
    session = Session.open("cut-leader")
    session.cut("1|23")
    session.put(1, "x", "A")
    session.run_until("S2 leads or S3 leads")
    leader = 2 if session.view().members[1].role == "leader" else 3
    session.put(leader, "x", "B")
    assert session.run_until("conflict").came_true
    session.heal()
    assert session.run_until("not conflict").came_true


def test_the_violation_condition_holds_after_a_violation():
    session = Session.open("lost-vote")
    session.set_rule("vote-memory", False)
    for command in ("T1", "", "", "K2", "U2", "T3"):
        if not command:
            session.forward()
        else:
            {"T": session.time_out, "K": session.crash, "U": session.restart}[command[0]](
                int(command[1])
            )
    session.forward()
    session.forward()
    assert conditions.parse("violation").holds(session._world)
    assert "election safety" in session.view().violated
    found = {invariant.name: invariant for invariant in session.invariants()}["election safety"]
    assert found.violation
    assert found.violated_at == session.view().step


def test_can_elect_and_can_commit_follow_the_available_majority(elected: Session):
    def both() -> str:
        return elected.evaluate("can_commit, can_elect")

    assert both() == "[True, True]"
    elected.crash(1)
    assert both() == "[False, True]"
    elected.run_until("can commit")
    assert both() == "[True, True]"
    elected.pause(3)
    assert both() == "[False, False]"
    elected.resume(3)
    elected.act("cut 2>3")
    assert both() == "[False, False]"


def test_can_elect_is_false_if_only_a_stale_member_reaches_a_majority():
    session = Session.open(members=5)
    for command in ("elect S1", "cut 123|45", "put S1 x=1", "settle", "crash S1", "heal"):
        session.act(command)
    assert session.evaluate("can_elect") == "True"
    # Only S4 has links to the others, and S4 lacks x=1.
    session.act("cut 2>3 2>5 3>5")
    assert session.evaluate("can_elect") == "False"
