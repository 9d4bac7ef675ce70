"""A write to a member that knows no leader yet waits for one, as at a real server."""

import pytest

from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.share import make_share_code


@pytest.mark.parametrize("command", ["put S1 x=1", "v3 put S1 x=1"])
@pytest.mark.parametrize("leader_exists", [False, True])
@pytest.mark.parametrize(
    "options", [{}, {"members": 5, "profile": "etcd-3.5"}, {"scene": "first-leader"}], ids=str
)
def test_the_first_write_succeeds(options, leader_exists: bool, command: str):
    session = Session.open(**options)
    if leader_exists:
        session.act("time out S2")
        session.act("run until S2 leads")
    session.act(command)
    assert "does not know of a leader" in str(session.narration(1, session.view().step))
    assert session.run_until("c1 done").came_true
    assert Session.load(session.share_code()).digest() == session.digest()


def test_an_old_share_code_without_the_setting_still_drops_the_write():
    session = Session.load(make_share_code(Setup(engine=1), []))
    session.put(1, "x", "1")
    session.forward(StepSize.CHANGE)
    assert session.run_until("c1 unknown").came_true
