"""What the user's own run says beside its captions, as the browser's player receives it."""

from dataclasses import replace

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage.reasons.restarts import BACKEND_COMMITS, SAVED_BOTH, SAVED_KEYS
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.facts.restarts import SAVED_COMMIT
from learnetcd.views.controller import key_defaults
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.remarks import ATTACH_KEY
from learnetcd.views.controller.run_controller import RunController
from learnetcd.views.pages.menu import Menu
from tests.views.controller.test_box_walk import boxes, press_next


def after(*commands, profile="paper"):
    controller = Controller(Session(new_cluster(replace(default_setup(3), profile=profile))))
    controller.boxes.is_enabled = True
    for command in ("elect S2", "settle", *commands):
        controller.session.act(command)
    return controller


def shown(controller):
    return controller.boxes.view_with_aside().beat


@pytest.mark.parametrize(
    ("profile", "api", "last", "remark"),
    [
        ("paper", "v3", "settle", SAVED_BOTH),
        ("paper", "v2", "settle", SAVED_COMMIT),
        ("paper", "v3", "backend commit S1", SAVED_COMMIT),
        ("etcd-3.5", "v3", "settle", SAVED_KEYS),
        ("etcd-3.5", "v2", "settle", ""),
        ("etcd-3.5", "v3", "backend commit S1", ""),
    ],
)
def test_a_restart_names_exactly_its_differences_from_etcd(profile, api, last, remark):
    controller = after(
        f"{api} put S2 x=1", "settle", last, "crash S1", "restart S1", profile=profile
    )
    key_defaults.show_picture(controller, "raft")
    assert controller.boxes.remark == remark
    assert len(remark) <= 78
    beat = shown(controller)
    assert beat.aside == remark
    key_defaults.show_picture(controller, "disk")
    press_next(controller)
    in_memory = " ".join(shown(controller).aside for _ in boxes(controller))
    assert (SAVED_COMMIT in in_memory) == (SAVED_COMMIT in beat.why) == (profile == "paper")
    lacks_database = remark in (SAVED_BOTH, SAVED_KEYS)
    assert (SAVED_KEYS in in_memory) == (BACKEND_COMMITS in beat.why) == lacks_database


def test_the_tiny_edition_says_that_etcd_saves_a_commit_index():
    controller = RunController(open_run())
    for key in "NNNNKU":
        assert not controller.remark
        controller.press(KEYS_BY_NAME[key])
    assert controller.remark == SAVED_COMMIT


def test_each_new_lease_suggests_an_action_that_attaches_a_key_to_it():
    controller = after()
    for _ in range(2):
        controller.do("more", Menu(controller).find("ttl")[0].command)
        key_defaults.show_picture(controller, "raft")
        assert not controller.boxes.remark
        controller.session.act("run 60 ms")
        assert shown(controller).aside == ATTACH_KEY
        command = Menu(controller).find("attach")[0].command
        (grant,) = controller.session.history.timeline.world.clients.latest(1)
        assert command.endswith(f"lease:{grant.answer.response.ID}")
        controller.do("more", command)
        assert not controller.boxes.remark


@pytest.mark.parametrize(("faults", "proceeds"), [((), True), (("crash S1",), False)])
def test_a_forwarded_read_proceeds_only_if_its_client_waits(faults, proceeds):
    beats = after("v3 get S1 x", *faults, "run 100 ms").stage.beats()
    (caption,) = (beat.caption for beat in beats if beat.topic == "read-index")
    assert ("can proceed" in caption) == proceeds
    assert ("stopped waiting" in caption) != proceeds
