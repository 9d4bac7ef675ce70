"""Faults of disks, lost messages, changes of members and the three reads, by their keys."""

import pytest
from terminal_user import screen_after, use
from test_narrate import narration_output

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application

SMALL = (80, 24)


def open_app(scene: str | None = None, api: str = "scene") -> Application:
    return Application(Controller(Session.open(scene, api=api)), animates=False)


def text_of(screen: str) -> str:
    """The words on a screen, without the lines around them."""
    return " ".join(screen.replace("│", " ").split())


def test_a_disk_fault_is_described_before_and_after_it_is_injected():
    app = open_app("ack-after-sync")

    async def scenario(user):
        for fault in sorted(DISK_FAULTS.keys() - {"sound"}):
            description = DISK_FAULTS[fault].format(me="S2")
            await user.type("2f", fault[:3])
            if fault in ("torn", "lying"):  # the longest descriptions
                assert description in text_of(user.screen)
            await user.type(fault[3:], "enter")
            assert description.split(". ")[0] in text_of(user.screen)
            assert app.controller.session.landmarks()[-1].kind == "disk"
            await user.type("z")

    use(app, scenario, SMALL)


def test_the_clock_of_a_member_has_a_slider():
    app = open_app()

    async def scenario(user):
        await user.type("2>")
        assert "S2's clock: slow ─────┼●──── fast, ×1.1" in user.screen
        await user.type("<" * 9)
        assert "S2's clock: slow ●────┼───── fast, ×0.5" in user.screen

    use(app, scenario, SMALL)
    assert app.controller.session.view().members[1].clock_rate == 500


@pytest.mark.parametrize(("members", "needed"), [(3, 3), (4, 2), (5, 3)])
def test_aligning_timers_reports_how_many_candidates_split_the_vote(members: int, needed: int):
    session = Session.open(members=members)
    message = session.align_timers()
    assert f"With {members} members running, that takes {needed} candidates." in message
    session.run_until("time 1500 ms")
    assert not any(member.role == "leader" for member in session.view().members)


def test_the_next_messages_are_lost_by_kind_or_by_link():
    async def scenario(user):
        await user.type("l", "enter")
        assert "The next 3 RequestVote responses" in user.screen
        await user.type("l2 appends S1>S3", "enter")
        assert "The next 2 AppendEntries messages from S1 to S3" in user.screen
        await user.type("lnonsense", "enter")
        assert "is not a valid command" in user.screen

    use(open_app(), scenario)


def test_a_member_is_added_and_two_changes_at_once_are_compared_with_one_at_a_time():
    app = open_app("ack-after-sync")

    async def scenario(user):
        await user.type("M")
        assert "two at once" in user.screen
        await user.type("add 4", "enter")
        assert len(app.controller.session.view().members) == 4
        await user.type("Mtwo", "enter")
        return text_of(user.screen)

    text = use(app, scenario, SMALL)
    assert "The branches are the same until step" in text
    assert "✗ S1 and S2 committed different" in text
    assert "violates nothing" in text
    assert "main" in [branch.name for branch in app.controller.session.branches()]


def test_compare_reads_shows_the_three_results_of_v2_and_their_costs():
    app = open_app("stale-read", api="v2")
    before = app.controller.session.digest()
    rows = screen_after(app, "1Rx", "enter", size=SMALL).splitlines()
    text = text_of("\n".join(row[:-2] for row in rows))  # without the scroll bar
    assert "local: 1, after 0 ms, which is stale: misses c2's put x=2. Cost: nothing." in text
    assert "quorum: no response within 5 s. Cost: 2 messages, 1 log entry, 1 disk write." in text
    assert "index: no response within 5 s. Cost: 2 messages." in text
    assert app.controller.session.digest() == before


def test_compare_reads_works_in_narration_mode():
    output = narration_output("u leader", "2", "P x=1", "u answered 1", "R x")
    assert any(line.startswith("+ linearizable: x=1 at revision 2, after") for line in output)
    assert any(
        line.startswith("two-membership-changes: violates ")
        for line in narration_output("M two at once")
    )
