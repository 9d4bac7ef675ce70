"""What `elect` and `settle` say when they do not do what their user may expect."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session


def after(commands, profile="paper"):
    session = Session.open(profile=profile, api="v3")
    for command in commands.split("; "):
        session.act(command)
    return session


@pytest.mark.parametrize(
    ("commands", "profile", "reason"),
    [
        ("elect S1; cut 12|3; put S1 x=1; run 50 ms; heal", "paper", "behind that of S1 and S2"),
        ("crash S1; crash S2", "paper", "needs 2 of 3 votes, but can reach only 1"),
        ("elect S1", "etcd-3.5", "members that hear from S1 ignore candidates"),
    ],
)
def test_a_failed_election_gives_its_reason_and_changes_nothing(commands, profile, reason):
    session = after(commands, profile)
    before = session.state_lines()
    with pytest.raises(UserError, match=reason):
        session.act("elect S3")
    assert session.state_lines() == before


@pytest.mark.parametrize(
    ("commands", "remaining"),
    [
        ("elect S1; cut 1|23; elect S2; heal", "S1 and S2 each believe"),
        ("elect S1; get S1 x linearizable", "c1 has no response"),
        ("elect S1; crash S3; put S1 x=1; run 50 ms; restart S3", "S3 has not caught up"),
        ("elect S1; crash S1", "no leader"),
        ("elect S1; watch S1 y; put S1 x=1", ""),
    ],
)
def test_settle_says_what_remains(commands, remaining):
    prompt = Prompt(after(commands))
    prompt.enter("settle")
    hints = "".join(line.text for line in prompt.lines() if line.kind == "hint")
    assert remaining in hints
    assert bool(hints) == bool(remaining)
