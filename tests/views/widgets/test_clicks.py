"""The commands of the browser's menus have the same effects in both editions."""

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.views.widgets.run_bridge import RunBridge
from learnetcd.views.widgets.stage_bridge import StageBridge

NEXT = {"do": "next"}
UNDO = {"do": "undo"}


def full_bridge():
    return StageBridge.for_session(Session(new_cluster(default_setup())))


@pytest.fixture(params=["full", "tiny"])
def bridge(request):
    return full_bridge() if request.param == "full" else RunBridge(open_run())


def on(member, action, words=""):
    return {"do": action, "target": f"member {member}", "words": words}


def beat_after(bridge, *commands):
    for command in commands:
        bridge.execute(command)
    script = bridge.script()
    return script["beats"][script["number"] - script["first"]]


def frame_after(bridge, *commands):
    return beat_after(bridge, *commands)["after"]


def test_isolating_a_member_adds_to_a_partition(bridge):
    assert sorted(frame_after(bridge, {"do": "cut", "words": "1 3|2"})["groups"]) == [[1, 3], [2]]
    assert sorted(frame_after(bridge, on(1, "isolate"))["groups"]) == [[1], [2], [3]]
    assert frame_after(bridge, {"do": "heal"})["groups"] == []


def test_a_link_is_cut_and_healed_alone(bridge):
    toggle = {"do": "toggle", "target": "link 1 3"}
    links = frame_after(bridge, toggle)["links"]
    assert [(link["a"], link["b"]) for link in links if not link["a_to_b"]] == [(1, 3)]
    assert all(link["a_to_b"] for link in frame_after(bridge, toggle)["links"])


def test_an_empty_write_asks_for_a_key_and_a_value(bridge):
    assert frame_after(bridge, on(1, "put", ""))["clients"] == []
    assert "x=1" in bridge.script()["notice"]


def test_members_that_time_out_together_vote_for_themselves(bridge):
    frame = frame_after(bridge, {"do": "time_out_together", "words": "1 2 3"}, NEXT)
    assert [(one["term"], one["voted_for"]) for one in frame["members"]] == [(1, 1), (1, 2), (1, 3)]


def test_a_local_read_needs_no_leader(bridge):
    frames = [frame_after(bridge, on(2, "get", "x serializable")), frame_after(bridge, NEXT)]
    client = [client for frame in frames for client in frame["clients"]][-1]
    assert client["member"] == 2
    assert client["state"] != "waiting"


@pytest.mark.parametrize("key", ["night watch", "我的\u3000键"])
def test_a_key_with_spaces_can_be_read_back(bridge, key):
    def step_until(command, kind, matches):
        frames = (frame_after(bridge, each) for each in [command, *[NEXT] * 60])
        return next(one for frame in frames for one in frame[kind] if matches(one))

    def respond(verb, words):
        def is_done(client):
            return verb in client["request"].split() and client["state"] == "ok"

        return step_until(on(leader["id"], verb, words), "clients", is_done)["response"]

    leader = step_until(NEXT, "members", lambda member: member["role"] == "leader")
    respond("put", f"{key}=hello")
    assert "hello" in respond("get", f"{key} serializable")


def test_undo_takes_back_each_action_with_the_steps_after_it(bridge):
    bridge.execute(NEXT)
    actions = [on(3, "crash"), on(1, "put", "x=1"), on(2, "isolate"), on(3, "restart")]
    earlier = []
    for action in actions:
        earlier.append((frame_after(bridge), bridge.script()["stops"]))
        frame_after(bridge, action, NEXT)
    for expected in reversed(earlier):
        assert (frame_after(bridge, UNDO), bridge.script()["stops"]) == expected
    assert not bridge.script()["can_undo"]


def test_a_crash_that_z_has_undone_is_not_played_again(bridge):
    frame_after(bridge, NEXT, on(3, "crash"), {"do": "key", "words": "z"})
    script = bridge.script()
    assert all(beat["after"]["members"][2]["up"] for beat in script["beats"])
    assert not script["can_undo"]


def test_a_new_cluster_has_the_chosen_size_and_timeouts():
    bridge = full_bridge()
    frame = frame_after(bridge, {"do": "new_cluster", "words": "4 members 1000-1000"})
    assert [member["timer_ms"] for member in frame["members"]] == [1000] * 4
    assert len(frame_after(bridge, UNDO)["members"]) == 3


def test_a_scene_without_the_no_op_says_what_would_commit_its_entry():
    bridge = StageBridge.for_session(Session.open("first-leader", api="scene"))
    beat_after(bridge, *[NEXT] * 6, on(2, "put", "x=1"), NEXT, on(2, "crash"))
    beat = beat_after(bridge, *[NEXT] * 12)
    assert "A no-op or a new write would commit it" in beat["caption"]
    frame = frame_after(bridge, on(1, "put", "x=2"), *[NEXT] * 6)
    assert [tile["state"] for tile in frame["members"][0]["log"]] == ["committed"] * 2
