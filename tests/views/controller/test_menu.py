"""The menu offers only what is possible, under the words that people try."""

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.world_queries import value_at
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.lists import message_loss_rows
from learnetcd.views.controller.menu.cluster import NO_MAJORITY_ITEM, QUOTA_ITEM, TWO_CHANGES_ITEM
from learnetcd.views.controller.menu.common import ALL
from learnetcd.views.controller.menu.item import MenuItem
from learnetcd.views.controller.menu.search import find_items
from learnetcd.views.controller.menu.session_items import menu_items
from learnetcd.views.pages.menu import Menu
from learnetcd.views.pages.places import TINY_EDITION

PROFILES = ["paper", "etcd-3.3", "etcd-3.5"]


def with_leader(size=3, profile="paper"):
    session = Session(new_cluster(default_setup(size, profile=profile)))
    session.act("elect S1")
    session.act("settle")
    return Controller(session)


def run(controller, *commands):
    for command in commands:
        controller.do("more", command)
        assert not controller.was_rejected, (command, controller.notice)


def offered(controller):
    items = Menu(controller).find(ALL)
    return [
        item.command
        for item in items
        if type(item) is MenuItem and item.command and not item.key
        if item not in (QUOTA_ITEM, TWO_CHANGES_ITEM)
    ]


@pytest.mark.parametrize(
    ("query", "command"),
    [
        ("snapshot", "send snapshot S2"),
        ("learner", "learner S4"),
        ("transfer", "transfer S1 S2"),
        ("make S3 the leader", "transfer S1 S3"),
        ("transaction", "v3 txn"),
        ("compact", "v3 compact"),
        ("compact the log", "take snapshot"),
        ("turn on Pre-Vote", "prevote on"),
        ("kill", "crash S1"),
        ("kill a follower", "crash S2"),
        ("partition the leader", "isolate S1"),
        ("make S3's disk lie", "disk S3 lying"),
        ("remove node 3", "remove S3"),
        ("split vote", "V"),
        ("change the election timeout", "timeouts"),
        ("heartbeat interval", "timeouts"),
    ],
)
def test_the_first_result_is_the_action(query, command):
    assert find_items(query, menu_items(with_leader()))[0].command.startswith(command)


@pytest.mark.parametrize("query", ["revive", "resume", "heal", "release", "add 4"])
def test_an_impossible_action_is_not_offered(query):
    assert find_items(query, Menu(with_leader(4)).find(ALL)) == []


@pytest.mark.parametrize(("size", "profile"), [(3, "paper"), (5, "etcd-3.5")])
def test_a_requested_snapshot_brings_a_follower_up_to_date(size, profile):
    controller = with_leader(size, profile)
    session = controller.session
    config = session.history.timeline.world.config(1)
    run(controller, "put S1 x=1", "send snapshot S3")
    assert [one.link for one in session.view().packets if one.kind == "snapshot"] == [(1, 3)]
    run(controller, "run until S3 applied x=1")
    assert session.view().members[2].snapshot_index == 3
    assert session.history.timeline.world.config(1) == config
    assert (session.view().cuts, session.view().violated) == ((), ())
    assert Session.load(session.share_code()).digest() == session.digest()


def test_a_key_can_be_attached_to_a_lease_and_revoked_with_it():
    controller = with_leader()
    values = []
    for query in ("lease", "attach a key to the lease", "keep alive", "revoke the lease"):
        run(controller, find_items(query, menu_items(controller))[0].command, "run 100 ms")
        values.append(value_at(controller.session.history.timeline.world, 1, "x"))
    assert values == [None, "1", "1", None]


def test_a_lowered_quota_raises_the_alarm_once_the_database_is_full():
    controller = with_leader()
    run(controller, find_items("quota", menu_items(controller))[0].command, "fill S1 x")
    run(controller, f"v3 put S1 y={'1' * 2000}", "run 100 ms")
    assert "database space exceeded" in str(controller.session.view().clients[-1])
    assert Session.load(controller.session.share_code()).digest() == controller.session.digest()


def test_other_timeouts_start_a_cluster_of_the_same_kind_and_keep_the_run():
    controller = with_leader(5, "etcd-3.5")
    before = controller.session.digest()
    run(controller, "timeouts 150 50")
    view = controller.session.view()
    assert (len(view.members), view.profile) == (5, "etcd-3.5")
    assert all(150 <= member.timer.fires_in_ms <= 300 for member in view.members)
    run(controller, "run until leader")
    assert controller.session.view().now_ms < 1000
    assert Session.load(controller.session.share_code()).digest() == controller.session.digest()
    controller.do("undo")
    controller.do("undo")
    assert controller.session.digest() == before


@pytest.mark.parametrize(
    "faults", [("crash S1", "crash S2"), ("pause S1",), ("isolate S1", "add S4")]
)
def test_the_menu_says_why_membership_cannot_change(faults):
    controller = with_leader()
    assert NO_MAJORITY_ITEM not in menu_items(controller)
    run(controller, *faults, "run 10 ms")
    assert find_items("add a learner", menu_items(controller)) == [NO_MAJORITY_ITEM]


def test_two_of_five_members_can_be_cut_off_without_typing():
    controller = with_leader(5)
    assert "partition 12|345" in offered(controller)
    run(controller, "partition 12|345")
    assert sorted(controller.stage.view().beat.after.groups) == [(1, 2), (3, 4, 5)]


def test_changing_one_link_leaves_the_others_alone():
    controller = with_leader()
    run(controller, "disconnect 2>3", "isolate S1", "connect S1 S2")
    assert controller.session.view().cuts == ((1, 3), (2, 3), (3, 1))


@pytest.mark.parametrize(
    "command",
    [
        "promote 2",
        "promote 4",
        "isolate",
        "connect 1 1",
        "prevote x",
        "send snapshot 1",
        "take",
        "timeouts",
        "timeouts 150",
        "timeouts 150 150",
        "timeouts 150 0",
        "timeouts 50001 100",
        "quota 0",
        "quota 2GB",
        f"quota {2**64}",
    ],
)
def test_a_bad_command_changes_nothing(command):
    controller = with_leader()
    digest = controller.session.digest()
    controller.do("more", command)
    assert controller.was_rejected
    assert controller.session.digest() == digest


def test_a_learner_is_called_one_before_it_has_received_the_log():
    controller = with_leader()
    run(controller, "learner S4", "isolate S4", "run 100 ms")
    assert find_items("crash S4", menu_items(controller))[0].text == "crash the learner S4"
    assert controller.stage.view().beat.after.members[3].role == "learner"
    run(controller, "promote S4")
    assert "etcd would refuse" in controller.notice


def first_row(controller, typed):
    return Menu(controller, extra=[TINY_EDITION]).find(typed)[0]


@pytest.mark.parametrize(
    ("fault", "typed", "command"),
    [
        ("run 1 ms", "reboot S2", "reboot S2"),
        ("run 1 ms", "restart the leader", "reboot S1"),
        ("run 1 ms", "power outage", "power off"),
        ("run 1 ms", "put color red", "v3 put S1 color=red"),
        ("crash S2", "restart", "restart S2"),
        ("power off", "restart all", "power on"),
        ("pause S2", "wake", "resume S2"),
        ("pause S2", "read S2", "G"),
        ("skew S2 500", "fix the clock", "skew S2 1000"),
        ("delay S1>S2 50 80", "repair the link", "delay S1>S2 10 10"),
    ],
)
def test_everyday_words_find_an_action_that_one_undo_takes_back(fault, typed, command):
    controller = with_leader()
    run(controller, fault)
    item = first_row(controller, typed)
    assert (item.command, item.obstacle) == (command, "")
    if not item.key:
        digest = controller.session.digest()
        run(controller, command)
        controller.do("undo")
        assert controller.session.digest() == digest


@pytest.mark.parametrize(
    ("typed", "next_step"),
    [
        ("crash S2", "Restart it"),
        ("write S2", "Restart it"),
        ("resume S3", "Pause it"),
        ("promote S3", "Add one"),
        ("split vote", "Crash it"),
        ("redo", "undo"),
    ],
)
def test_the_first_row_names_the_next_step_instead_of_offering_a_refusal(typed, next_step):
    controller = with_leader()
    run(controller, "crash S2")
    item = first_row(controller, typed)
    assert item.text == item.obstacle
    assert next_step in item.text


def test_the_example_of_lost_heartbeats_names_the_leader():
    controller = with_leader()
    run(controller, "elect S3", "settle")
    assert "5 heartbeats S3>S2" in [row.name for row in message_loss_rows(controller)]


def test_a_new_run_names_the_old_branch_and_a_new_size_keeps_the_profile():
    controller = with_leader()
    branch = controller.session.view().branch
    controller.stage.show("logs")
    controller.do("profile", "etcd-3.5")
    assert f'"{branch}"' in controller.notice
    assert controller.stage.view().picture == "raft"
    controller.do("new_cluster", "5")
    assert controller.session.view().profile == "etcd-3.5"
