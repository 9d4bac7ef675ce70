"""Each key does its act at the real session: lines with keys in, state lines out.

The same lines as `--narrate` reads; no screen is needed for them. `test_keys` presses some on one.
"""

from collections.abc import Callable
from pathlib import Path

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import ClusterView, PacketView
from learnetcd.stepping.simulator.language.library import scene_text
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.narrate import execute_line


class KeyDriver:
    """A class that listens, one line after the other."""

    def __init__(self, *lines: str, scene: str | None = None) -> None:
        self.controller = Controller(Session.open(scene, api="scene"))
        self.output: list[str] = []
        self.do(*lines)

    def do(self, *lines: str) -> KeyDriver:
        for line in lines:
            execute_line(self.controller, line, self.output.append)
        return self

    @property
    def view(self) -> ClusterView:
        return self.controller.session.view()

    @property
    def states(self) -> list[str]:
        return list(self.controller.session.state_lines())

    @property
    def notice(self) -> str:
        return self.controller.notice


# --- going on, going back ------------------------------------------------------------------------


def test_three_keys_lead_to_the_first_leader():
    assert " L t1 " in " ".join(KeyDriver("n", "n", "n").states)


@pytest.mark.parametrize("key", [".", "e", "m", "n", "enter", "space"])
def test_undo_reverts_every_kind_of_step(key: str):
    assert KeyDriver(key, "space", "z", "z").view.step == 0
    assert KeyDriver(key, "space").view.step > 0


def test_stepping_back_and_forward_retraces_the_same_steps():
    assert KeyDriver(".", ".", ",", ",").view.step == 0
    assert KeyDriver(". . . , , . .").states == KeyDriver(". . .").states


@pytest.mark.parametrize("action", ["K", "T", "P x=1"])
@pytest.mark.parametrize("detour", ["z ,", "z z", "z y z ,", "n z z ,", "K z z z"])
def test_an_undone_action_never_happens_later(action: str, detour: str):
    driver = KeyDriver("n n n 1", action, "2", detour)
    untouched = KeyDriver("n n n")
    for one in (driver, untouched):
        one.controller.session.run_until("time 3 s")
    assert driver.states == untouched.states


def test_undone_actions_can_be_redone():
    assert KeyDriver("n n n 1 K 2 K z z z y y y").states == KeyDriver("n n n 1 K 2 K").states


def test_undoing_a_step_starts_no_branch():
    assert len(KeyDriver("n n n z z").controller.session.branches()) == 1


def test_redo_brings_back_what_undo_took():
    assert KeyDriver("n n z y").states == KeyDriver("n n").states


def test_keys_jump_to_the_ends_and_landmarks_of_the_timeline():
    driver = KeyDriver("n", "n", "home")
    assert driver.view.step == 0
    assert driver.do("end").view.step == driver.view.length > 0
    assert 0 < driver.do("home", "]").view.step < driver.view.length
    assert driver.do("[", "[").view.step == 0


def test_run_until_takes_a_typed_condition():
    driver = KeyDriver("u leader")
    assert " L t1 " in " ".join(driver.states)
    assert "true at" in driver.notice


def test_an_invalid_condition_is_reported():
    assert "nonsense" in KeyDriver("u nonsense").notice


# --- breaking and mending ------------------------------------------------------------------------


def test_a_member_is_killed_and_started_again():
    assert " - " in KeyDriver("2 K").states[1]
    assert " F " in KeyDriver("2 K U").states[1]


def test_a_forced_timeout_starts_an_election():
    assert KeyDriver("3 T").states[2] == "S3 C t1 v3 c0 []"


def test_a_cut_is_typed_and_healed():
    driver = KeyDriver("C 1|23")
    assert driver.view.walls == "1|23"
    assert driver.do("H").view.cuts == ()
    assert driver.do("C 1>3").view.cuts == ((1, 3),)


def test_an_invalid_partition_suggests_the_syntax():
    assert "1|23" in KeyDriver("C 1|9").notice


@pytest.mark.parametrize(
    ("keys", "condition"),
    [
        ("X", lambda packets: len(packets) == 1),
        ("L", lambda packets: [p.held for p in packets].count(True) == 1),
        ("L L", lambda packets: not any(p.held for p in packets)),
        ("D", lambda packets: [p.copy for p in packets].count(True) == 1),
    ],
)
def test_a_message_can_be_dropped_held_released_and_duplicated(
    keys: str, condition: Callable[[tuple[PacketView, ...]], bool]
):
    driver = KeyDriver("1 T")
    assert len(driver.view.packets) == 2
    assert condition(driver.do(keys).view.packets)


def test_message_keys_report_when_no_message_is_in_flight():
    assert KeyDriver("X").notice.startswith("No message is in flight. Step forward")


def test_extra_actions_are_typed_by_name():
    assert KeyDriver("2", "Z pause").view.members[1].paused
    assert not KeyDriver("2", "Z pause", "Z resume").view.members[1].paused
    assert KeyDriver("2", "Z skew 900").view.members[1].clock_rate == 900
    timer = KeyDriver("2", "Z timer 3").view.members[1].timer
    assert timer is not None
    assert timer.fires_in_ticks == 3
    assert KeyDriver("Z skew S3 900").view.members[2].clock_rate == 900
    assert KeyDriver("1 T", "Z drop S1>S2").view.packets[0].link == (1, 3)
    assert not KeyDriver("Z crash S1 keep 0").view.members[0].alive
    assert "Did you mean 'pause'?" in KeyDriver("Z puase").notice
    assert "must be a number" in KeyDriver("Z skew fast").notice


def test_transfer_add_and_remove_actions_work():
    assert KeyDriver("u S2 leads", "2", "Z transfer 1", "u S1 leads").notice.startswith(
        "S1 leads: true"
    )
    assert len(KeyDriver("u leader", "Z add 4").view.members) == 4
    assert KeyDriver("u leader", "Z remove 3").view.clients


# --- asking --------------------------------------------------------------------------------------


def test_a_client_puts_and_gets():
    driver = KeyDriver("u leader", "n", "n", "2", "P x=1", "n", "n")
    assert any("[x=1@1]" in line for line in driver.states)
    assert driver.do("G x").view.clients[-1].text.startswith("get x")
    assert driver.do("G x --consistency=s").view.clients[-1].text != driver.view.clients[-2].text
    assert "There is no read mode" in driver.do("G x soon").notice


def test_why_lists_met_and_unmet_conditions():
    driver = KeyDriver("n", "2", "?")
    assert any(line.startswith(("+ ", "- ")) for line in driver.output)


def test_the_why_explanation_updates_with_the_run():
    controller = KeyDriver("2", "?").controller
    before = controller.explanation
    for _ in range(3):
        controller.do("next_change")
    assert controller.explanation != before


def test_selecting_an_unknown_member_is_reported():
    assert KeyDriver("7").notice == "There is no member 7. The members are S1, S2, S3."


# --- lists and files -----------------------------------------------------------------------------


def test_a_scene_begins_with_its_claim():
    driver = KeyDriver("S cut-leader")
    assert driver.view.scene == "cut-leader"
    assert driver.notice.startswith("A leader in a minority partition")


def test_a_rule_is_switched_off_and_on_again():
    driver = KeyDriver("O vote-memory")
    assert driver.view.broken_rules == ("vote-memory",)
    assert driver.do("O vote-memory").view.broken_rules == ()
    assert "Did you mean" in driver.do("O vote-memry").notice


def test_another_profile_begins_the_same_scene_again():
    assert KeyDriver("n", "F etcd-3.3").view.profile == "etcd-3.3"


def test_an_action_in_the_past_starts_a_branch_and_keeps_the_old_one():
    driver = KeyDriver("n", "n", "home", "1", "T")
    assert len(driver.controller.session.branches()) == 2
    assert driver.do("B main").view.branch == "main"


def test_playing_a_script_leaves_its_steps_ahead():
    driver = KeyDriver("r", scene="first-leader")
    assert driver.view.length > driver.view.step
    assert " L t2 " in " ".join(driver.do("end").states)
    assert "no script" in KeyDriver("r").notice


def test_a_scene_in_a_file_has_a_script_too(tmp_path: Path):
    file = tmp_path / "mine.txt"
    file.write_text(scene_text("first-leader"))
    driver = KeyDriver("r", scene=str(file))
    assert driver.view.length > driver.view.step


def test_a_saved_run_is_opened_again(tmp_path: Path):
    saved = KeyDriver("n", "n", f"w {tmp_path}/my.recording")
    assert not saved.controller.session.unsaved
    assert KeyDriver(f"o {tmp_path}/my.recording").states == saved.states
    assert "Cannot read" in KeyDriver(f"o {tmp_path}/nothing").notice
    assert "Cannot write" in KeyDriver(f"w {tmp_path}/no/folder").notice
    assert "File name too long" in KeyDriver(f"w {'long' * 100}").notice


def test_save_overwrites_an_existing_file_only_when_forced(tmp_path: Path):
    file = tmp_path / "notes"
    file.write_text("mine")
    controller = Controller(Session.open())
    controller.do("save", str(file))
    assert "already exists" in controller.notice
    assert file.read_text() == "mine"
    controller.do("save", f"{file}!")
    assert controller.notice == f"Saved: {file}"
    controller.do("step")
    controller.do("save", str(file))  # it is ours now
    assert controller.notice == f"Saved: {file}"
    assert Controller(Session.load(file)).session.digest() == controller.session.digest()
