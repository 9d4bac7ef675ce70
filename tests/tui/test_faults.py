"""Faults of disks, lost messages, changes of members and the three reads, by their keys."""

import pytest
from test_keys import new_app, press_keys
from test_narrate import narration_output

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd_tui.app import Application

SIZES = [(80, 24), (120, 40)]


def app_with_leader() -> Application:
    """An application in front of a cluster that S1 leads."""
    return Application(Controller(Session.open("ack-after-sync", api="scene")))


def text_of(screen: str) -> str:
    """The words on a screen, without the lines around them."""
    return " ".join(screen.replace("│", " ").split())


def pane(app: Application, screen: str, name: str) -> str:
    """The words in one pane."""
    rect = app.ui.focus_state.plan.rects[name]
    rows = screen.split("\n")[rect.y : rect.y + rect.height]
    return text_of("\n".join(row[rect.x : rect.x + rect.width] for row in rows))


@pytest.mark.parametrize("size", SIZES)
def test_the_highlighted_disk_fault_describes_its_consequences(size: tuple[int, int]):
    for fault in ("torn", "lying"):  # the longest descriptions
        text = text_of(press_keys(app_with_leader(), f'2 f "{fault[:3]}"', size))
        assert DISK_FAULTS[fault].format(me="S2") in text


@pytest.mark.parametrize("fault", [fault for fault in DISK_FAULTS if fault != "sound"])
def test_a_disk_fault_is_injected_by_key_and_described(fault: str):
    app = app_with_leader()
    text = text_of(press_keys(app, f'2 f "{fault}" enter'))
    assert DISK_FAULTS[fault].format(me="S2").split(". ")[0] in text
    assert app.controller.session.landmarks()[-1].kind == "disk"


def test_the_clock_of_a_member_has_a_slider():
    app = new_app()
    assert "S2's clock: slow ─────┼●──── fast, ×1.1" in press_keys(app, "2 >", (120, 40))
    app = new_app()
    assert "S2's clock: slow ●────┼───── fast, ×0.5" in press_keys(app, "2" + " <" * 9, (120, 40))
    assert app.controller.session.view().members[1].clock_rate == 500


@pytest.mark.parametrize(("members", "needed"), [(3, 3), (4, 2), (5, 3)])
def test_aligning_timers_reports_how_many_candidates_split_the_vote(members: int, needed: int):
    session = Session.open(members=members)
    message = session.align_timers()
    assert f"With {members} members running, that takes {needed} candidates." in message
    session.run_until("time 1500 ms")
    assert not any(member.role == "leader" for member in session.view().members)


def test_the_next_messages_are_lost_by_kind_or_by_link():
    app = new_app()
    assert "The next 3 RequestVote responses" in press_keys(app, "l enter")
    app = new_app()
    text = press_keys(app, 'l "2" space "appends" space "S1>S3" enter')
    assert "The next 2 AppendEntries messages from S1 to S3" in pane(app, text, "story")
    assert "is not a valid command" in press_keys(new_app(), 'l "nonsense" enter')


@pytest.mark.parametrize("size", SIZES)
def test_the_unsafe_membership_change_is_compared_with_the_safe_one(size: tuple[int, int]):
    app = app_with_leader()
    assert "two at once" in press_keys(app, "M", size)
    app = app_with_leader()
    text = text_of(press_keys(app, 'M "two" enter', size))
    assert "two-membership-changes and one at a time first differ at step" in text
    assert "violates one change at a time" in text
    assert "violates nothing" in text
    assert "≠" in text
    assert "main" in [branch.name for branch in app.controller.session.branches()]


def test_member_is_added_from_the_membership_menu():
    app = app_with_leader()
    press_keys(app, 'M "add" space "4" enter')
    assert len(app.controller.session.view().members) == 4


@pytest.mark.parametrize("size", SIZES)
def test_compare_reads_shows_the_three_results_of_v2_and_their_costs(size: tuple[int, int]):
    app = Application(Controller(Session.open("stale-read", api="v2")))
    before = app.controller.session.digest()
    text = pane(app, press_keys(app, "1 R x enter", size), "explain")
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
