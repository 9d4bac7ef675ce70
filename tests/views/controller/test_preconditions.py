"""Whatever the menu or the footer offers is accepted, and a key that they leave out is refused."""

import random

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.real.attached_replay import AttachedReplay
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage.frames.messages import packet_target
from learnetcd.view_model.target import Target
from learnetcd.views.controller.acts.commands import is_command
from learnetcd.views.controller.controller import ACTIONS, CLUSTER_ACTIONS, Controller
from learnetcd.views.controller.keys import KEYS, KEYS_BY_NAME
from learnetcd.views.controller.menu.common import ALL, LIST_ALL
from learnetcd.views.controller.menu.obstacles import action_of, key_obstacle
from learnetcd.views.controller.preconditions import PRECONDITIONS
from learnetcd.views.pages.menu import Menu
from learnetcd.views.pages.places import TINY_EDITION
from learnetcd_tui.app.application import Application
from tests.stepping.session.real.test_observed_cluster import etcd_after_failover
from tests.views.controller.test_menu import PROFILES, offered, run, with_leader

ANSWERS = {
    "put": "x=1",
    "ask_v3": "put x=1",
    "cut": "1>2",
    "lose_next": "1 votes",
    "until": "time 1 ms",
    "rule": "vote-memory",
    "profile": "etcd-3.3",
    "etcdctl": "version",
    "watch": "S1.term",
}
"""What is typed after a key that asks for text."""

OWN_TESTS = [
    "scene",
    "play",
    "logs",
    "new_cluster",
    "branch",
    "save",
    "load",
    "export",
    "glossary",
    "more",
    "fail_disk",
    "change_members",
    "choose_member",
    "why",
    "past",
]
"""These open a file or another run, or their text decides whether they are possible."""

FAULTS = ("crash", "pause", "disk", "isolate", "power", "hold", "lose", "remove", "learner", "v3")


def try_and_undo(controller, action, text):
    """Return why the action was refused, or ""."""
    session = controller.session
    selected, member, view = controller.selected, controller.member, session.view()
    controller.do(action, text)
    reason = controller.notice if controller.was_rejected else ""
    if session.view().branch != view.branch:
        session.switch(view.branch)
    if session.view().step != view.step:
        session.seek(view.step)
    controller.selected, controller.member = selected, member
    controller.predictions_enabled = False
    return reason


def check_keys(controller, keys):
    for key in keys:
        action = action_of(controller, key)
        if action in ACTIONS and action not in OWN_TESTS:
            obstacle = controller.obstacle(action)
            refusal = try_and_undo(controller, action, ANSWERS.get(action, ""))
            assert obstacle or not refusal, f"{key.label} is offered, but: {refusal}"
            if refusal:  # a precondition must not refuse what the action itself could do
                with pytest.raises(UserError):
                    ACTIONS[action](controller, ANSWERS.get(action, ""))
            else:
                assert not obstacle or PRECONDITIONS[action].is_useful, key.label


@pytest.mark.parametrize("seed", range(5))
def test_whatever_is_offered_in_a_random_run_is_accepted(seed):
    rng = random.Random(seed)
    setup = default_setup(1 + seed % 5, profile=PROFILES[seed % 3], seed=seed)
    controller = Controller(Session(new_cluster(setup)))
    if seed % 4:
        run(controller, "run until leader", "settle")
    for _ in range(5):
        view = controller.session.view()
        members = [Target("member", member=member.id) for member in view.members]
        controller.select(rng.choice([*members, *map(packet_target, view.packets[:2])]))
        check_keys(controller, rng.sample(KEYS, 20))
        commands = offered(controller)
        assert all(map(is_command, commands))
        for command in rng.sample(commands, min(6, len(commands))):
            assert try_and_undo(controller, "more", command) == "", command
        faults = [command for command in commands if command.startswith(FAULTS)]
        run(controller, rng.choice(faults or commands))
        for _ in range(rng.randrange(4)):
            controller.do("step")


@pytest.mark.parametrize("seed", range(3))
def test_no_key_in_the_footer_is_refused(seed):
    rng = random.Random(seed)
    app = Application(with_leader(1 + 2 * seed), animates=False)
    controller = app.controller
    for _ in range(12):
        controller.do("more", rng.choice(["pause", "disk S1 full", "put S1 x=1", "run 1 ms"]))
        app.player.select(Target("member", member=rng.choice(controller.session.view().members).id))
        keys = [KEYS_BY_NAME[hint.name] for hint in app.screen_state().keys]
        if faults := [key for key in keys if key.action in CLUSTER_ACTIONS]:
            key = app.player.prepare_key_defaults(rng.choice(faults))
            app.player.do(key.action, key.argument)
            assert not controller.was_rejected, controller.notice


def test_a_replay_of_attached_servers_accepts_exactly_the_keys_that_it_offers():
    controller = Controller(AttachedReplay(etcd_after_failover().history()))
    check_keys(controller, KEYS)
    labels = {key.label for key in KEYS if not key_obstacle(controller, key)}
    assert {".", ",", "home"} <= labels
    assert not labels & set("PKCzM")


def test_a_loss_is_offered_only_if_a_run_shows_it():
    controller = with_leader()
    run(controller, "crash S3", "put S1 x=1")
    assert "Y" in [item.command for item in Menu(controller).find(ALL)]
    assert try_and_undo(controller, "show_loss", "") == ""
    run(controller, "settle")
    assert "Y" not in [item.command for item in Menu(controller).find(ALL)]
    assert Menu(controller).find("Y")[0].text == try_and_undo(controller, "show_loss", "") != ""


def test_every_action_with_a_precondition_exists():
    assert PRECONDITIONS.keys() - ACTIONS.keys() == {"run", "faster", "slower"}  # the player's


@pytest.mark.parametrize("size", [1, 3, 7])
def test_the_menu_opens_with_the_common_actions_and_a_row_for_all(size):
    controller = with_leader(size)
    if size > 1:
        run(controller, "crash S2", "isolate S3")
    menu = Menu(controller, extra=[TINY_EDITION])
    *common, last = menu.find("")
    assert 15 <= len(common) <= 22
    assert TINY_EDITION in common[:12]
    assert {"P", "crash S1", "s"} <= {item.command for item in common}
    assert last is LIST_ALL
    assert {*common} < {*menu.find(last.command)}


def test_a_search_without_a_match_names_the_search_of_the_course():
    assert "learnetcd lesson search" in Menu(with_leader()).find("why does the db grow")[0].text
