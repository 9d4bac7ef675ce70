"""The model of an incident, on one that a teacher could have written."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.incidents.incident import incident_view

TEXT = """\
title: A frozen member
claim: {frozen} is paused.
vary: frozen other = S2 S3 | S3 S2
alert: A member is silent | It accepts connections, but does not respond.
setup: api v3; profile etcd-3.5
start: elect S1; load 4 orders/; run 1 s; pause {frozen}
goal: Writes succeed ? writes take under 100 ms
goal: A member can fail ? can survive a failure
hint: Check each member's health.
harms: That cost the quorum. ? not can commit
prevention: Alert on each member.

# Only one line is needed.
$ resume {frozen}
"""


@pytest.fixture
def session(tmp_path):
    (tmp_path / "frozen.txt").write_text(TEXT)
    return Session.open(str(tmp_path / "frozen.txt"))


def reached(session):
    return [goal.is_reached for goal in incident_view(session).goals]


def test_an_ordinary_scene_is_not_an_incident():
    assert incident_view(Session.open("one-write")) is None


def test_goals_follow_the_present_state(session):
    prompt = Prompt(session)
    assert reached(session) == [True, False]
    prompt.run("resume S2")
    assert incident_view(session).is_solved
    prompt.run("crash S2; crash S3")
    assert reached(session) == [False, False]
    assert Stage(session).goals() == incident_view(session).goals
    session.undo()
    assert incident_view(session).is_solved


def test_the_review_says_what_came_of_each_command(session):
    Prompt(session).run("etcdctl member list\npause S3\n\nresume S2; resume S3; sleep 5")
    review = incident_view(session).review
    assert [(command.line.split()[0], command.effect) for command in review] == [
        ("etcdctl", "none"),
        ("pause", "harmed"),
        ("resume", "helped"),
    ]
    assert review[1].sentence == "That cost the quorum."


def test_the_review_forgets_a_command_that_was_undone(session):
    prompt = Prompt(session)
    prompt.run("pause S3")
    assert incident_view(session).review[0].effect == "harmed"
    session.undo()
    prompt.run("resume S2")
    assert [command.effect for command in incident_view(session).review] == ["helped"]


def test_a_harm_counts_even_if_the_same_line_ends_it(session):
    Prompt(session).run("pause S3; sleep 2; resume S3; sleep 5")
    assert incident_view(session).review[0].effect == "harmed"


def test_a_fault_that_is_typed_under_the_picture_is_reviewed(session):
    Prompt(session).enter("crash S3")
    assert [command.effect for command in incident_view(session).review] == ["harmed"]


def test_the_seed_chooses_a_variant():
    repairs = [parse("frozen", TEXT, seed).incident.repair for seed in (1, 2, 3)]
    assert repairs == [("resume S2",), ("resume S3",), ("resume S2",)]


def test_a_share_code_opens_as_the_same_incident():
    session = Session.open("on-call-slow-writes", seed=2)
    Prompt(session).run("etcdctl --endpoints=S3 move-leader 1")
    assert incident_view(Session.load(session.share_code())) == incident_view(session)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (TEXT.replace("| S3 S2", "| S3"), "line 3: Expected names and a value for each"),
        (TEXT.replace("start:", "why: Early. ? leader\nstart:"), "line 6: .*below a 'goal'"),
        (TEXT.replace("alert:", "# ").replace("harms:", "never:"), "Only an incident"),
        (TEXT.replace("goal:", "helps:"), "An incident needs a line such as 'goal:"),
        (TEXT.replace("not can commit", "not can kommit"), "line 10: .*Did you mean 'can commit'"),
    ],
)
def test_a_mistake_in_an_incident_is_reported_with_its_line(text, message):
    with pytest.raises(UserError, match=message):
        parse("frozen", text)
