"""An incident in a browser: symptoms first, and the cause only on request."""

import json

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import INCIDENTS, load_scene
from learnetcd.stepping.stage import Stage
from learnetcd.views.widgets.player_widget import Player
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_book import scene_pages

NAME = "on-call-slow-writes"
SCENE = load_scene(NAME)


def press(bridge, action, words=""):
    bridge.handle_message({"stage": {"do": action, "words": words}})
    return bridge.display_state()["stage"]["incident"]


@pytest.fixture
def bridge():
    return StageBridge.for_session(Session.open(NAME))


def test_nothing_names_the_cause_until_the_reader_asks():
    cluster = Player.of(StageBridge.for_session(Session.open(NAME)))
    sent = json.dumps([cluster.shown, cluster._repr_mimebundle_()[0], cluster.still()])
    assert SCENE.incident.alert_title in repr(cluster)
    assert "fsync" not in sent
    incident = press(cluster.bridge, "reveal")
    assert [text for _, _, text in incident["notes"]] == [SCENE.claim]
    assert incident["film"]["beats"][0]["caption"] == SCENE.claim
    tiles = incident["film"]["beats"][0]["board"]["tiles"]
    assert [(tile["id"], tile["text"]) for tile in tiles if tile["tone"] == "bad"] == [
        ("each fsync 1", "300 ms")
    ]
    cluster.close()


def test_the_pages_of_the_site_show_each_alert_and_no_cause():
    pages = scene_pages.incident_pages()
    for name in INCIDENTS:
        scene = load_scene(name)
        assert f"scenes/{name}.html" in pages["on-call.md"]
        assert scene.incident.alert_title in pages[f"scenes/{name}.md"]
        assert not any(scene.claim in text for text in pages.values())


def test_hints_come_one_at_a_time_and_end_with_a_repair(bridge):
    for count in (1, 2, 3):
        notes = press(bridge, "hint")["notes"]
        assert tuple(text for _, _, text in notes) == SCENE.incident.hints[:count]
    incident = press(bridge, "hint")
    assert SCENE.incident.repair[-1] in incident["notes"][-1][2]
    assert not incident["hint_label"]


def test_the_film_labels_a_command_with_its_verb_and_its_member():
    bridge = StageBridge.for_session(Session.open("on-call-rolling-restart"))
    press(bridge, "run", "ETCDCTL_API=3 etcdctl --endpoints localhost:2379 snapshot save a.db")
    press(bridge, "run", "sudo systemctl restart etcd@S2.service")
    press(bridge, "run", "stop S3")
    press(bridge, "run", "etcd --data-dir S3.etcd --name S3 &")
    assert "keeps running" not in json.dumps(bridge.display_state())
    labels = [stop["label"] for stop in press(bridge, "reveal")["film"]["stops"]]
    assert labels[1:4] == ["✓ snapshot save", "✓ restart S2", "✓ start S3"]


def test_a_repair_ends_with_its_film_and_can_be_shared_and_undone(bridge):
    press(bridge, "run", "stop S3")
    assert not press(bridge, "run", "start S3")["notes"]
    assert press(bridge, "run", "etcdctl move-leader 2")["is_solved"]
    incident = press(bridge, "reveal")
    labels = [stop["label"] for stop in incident["film"]["stops"]]
    assert labels == ["alert", "✗ stop S3", "✓ start S3", "✓ move-leader", "to do", "resolved"]
    assert incident["notes"][-1][2] == SCENE.incident.prevention

    shared = StageBridge.for_session(Session.load(bridge.controller.session.share_code()))
    undone = press(shared, "undo")
    assert (undone["is_solved"], undone["can_undo"], undone["film"]) == (False, True, None)
    assert not press(shared, "start_over")["can_undo"]


def test_the_routine_writes_of_a_load_get_no_beats():
    session = Session.open(api="v3")
    for line in ("elect S1", "load 4 orders/", "run 1 s", "put S1 x=1", "run 1 s"):
        session.act(line)
    kinds = [stop.kind for stop in Stage(session).view().stops]
    assert kinds.count("request") == 1
    assert "commit" in kinds[kinds.index("request") :]
    assert kinds.count("response") <= 1
    assert len(kinds) < 20
