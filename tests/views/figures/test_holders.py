"""The picture of a lock shows who has it, who only believes it, and which writes count."""

import pytest

from learnetcd.errors import UserError
from learnetcd.old_names.figures.lock_holders import draw_lock_holders
from learnetcd.stepping.session.session import Session

COMMANDS = """
v3 lease S1 grant 2 id:1; v3 txn S1 if version(lock)=0 then put lock=oak lease:1; run 3 s;
v3 put S1 lock=elm; settle; v3 put S1 prices=elm; settle; {}; settle
"""


def run(last_command: str) -> Session:
    session = Session.open(members=1)
    session.act("elect S1")
    for command in COMMANDS.format(last_command).replace("\n", " ").split(";"):
        session.act(command.strip())
    session.seek(0)
    return session


def test_a_stale_holder_is_drawn_until_its_last_write():
    figure = draw_lock_holders({"It writes": run("v3 put S1 prices=oak")}, "lock")
    _, _, lock, oak, elm, *_ = figure.text.splitlines()
    assert lock.split() == ["lock", "oak━━━", "elm" + "━" * 15]
    assert oak.split() == ["oak", "━" * 6 + "╌" * 18 + "●", "prices"]
    assert elm.split() == ["elm", "━" * 6 + "●" + "━" * 11, "prices"]
    assert ">prices=oak</text>" in figure.svg


def test_a_write_that_changed_nothing_is_drawn_as_rejected():
    late = "v3 txn S1 if value(lock)=oak then put prices=oak"
    assert "╌✕" in draw_lock_holders({"It asks first": run(late)}, "lock").text


def test_a_run_without_the_lock_makes_no_picture():
    with pytest.raises(UserError, match="0 holders"):
        draw_lock_holders({"Nothing happens": Session.open()}, "lock")
