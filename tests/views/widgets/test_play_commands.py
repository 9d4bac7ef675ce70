"""What the browser sends during Play, and what it gets back."""

import pytest

from learnetcd import Cluster, TinyCluster, events
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.views.controller import idle_time
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.display import tiny_player
from learnetcd.views.widgets.run_bridge import RunBridge
from learnetcd.views.widgets.stage_bridge import StageBridge

PLAY = {"do": "next", "is_played": True}


def play_until(bridge, field):
    """Play up to a beat that has a field, and return that beat."""
    for _ in range(40):
        bridge.execute(PLAY)
        beat = bridge.script()["beats"][-1]
        if field in beat:
            return beat
    raise AssertionError(f"no beat has {field}")


def full_bridge():
    return StageBridge(Controller(Session(new_cluster())))


@pytest.fixture(params=["full", "tiny"])
def bridge(request):
    return full_bridge() if request.param == "full" else RunBridge(open_run())


def start_race(bridge):
    """Isolate the leader, and return a time in the middle of the race."""
    members = play_until(bridge, "is_idle")["after"]["members"]
    (leader,) = (member["id"] for member in members if member["role"] == "leader")
    bridge.execute({"do": "isolate", "target": f"member {leader}"})
    times_ms = play_until(bridge, "race")["race"]["times_ms"]
    return (times_ms[0] + times_ms[-1]) // 2


def test_healing_at_the_time_shown_prevents_the_election_and_is_one_undo(bridge):
    shown_ms = start_race(bridge)
    bridge.execute({"do": "heal", "shown_ms": shown_ms})
    assert bridge.beat.before.now_ms == shown_ms
    members = play_until(bridge, "is_idle")["after"]["members"]
    assert {member["term"] for member in members} == {1}
    bridge.execute({"do": "undo"})
    frame = bridge.beat.after
    assert (frame.now_ms, len(frame.groups)) == (shown_ms, 2)


def test_a_page_describes_the_time_shown_and_leaves_the_race_alone(bridge):
    shown_ms = start_race(bridge)
    beats = bridge.script()["beats"]
    bridge.execute({"do": "tab", "words": "diagram", "shown_ms": shown_ms})
    script = bridge.script()
    assert script["beats"] == beats
    assert script["pane"]["step"] < beats[-1]["first"]
    bridge.execute({"do": "tab", "words": "diagram"})
    assert bridge.script()["pane"]["step"] == beats[-1]["last"]
    assert bridge.script()["pane"]["diagram"] != script["pane"]["diagram"]


def test_idle_play_pauses_and_is_folded(bridge, monkeypatch):
    play_until(bridge, "is_idle")
    monkeypatch.setattr(idle_time, "MAX_TINY_IDLE_S", 10)
    monkeypatch.setattr(idle_time, "MAX_IDLE_S", 10)
    notices = set()
    for _ in range(10):
        bridge.execute(PLAY)
        notices.add(bridge.script()["notice"])
    assert notices == {"", idle_time.IDLE_NOTICE}
    assert ["is_folded" in stop for stop in bridge.script()["stops"][-3:]] == [True, True, False]


@pytest.fixture(params=[Cluster, TinyCluster])
def linked(request):
    """A program's cluster, whose leader has just crashed, and its player."""
    cluster = request.param(3)
    cluster.put("x", "1")
    cluster.leader.crash()
    is_tiny = isinstance(cluster, TinyCluster)
    player = tiny_player(cluster._run, cluster.__repr__) if is_tiny else cluster._display_()
    yield cluster, player
    player.close()


def send(player, **message):
    player._handle_message(player, message, [])
    player.redraw()  # as IPython does


def pause_in_race(player):
    """Return the time at which the browser has paused."""
    while "race" not in (beat := player.shown["stage"]["beats"][-1]):
        send(player, stage=PLAY)
    shown_ms = beat["race"]["times_ms"][0] + 555
    send(player, paused_ms=shown_ms)
    assert player.shown["stage"]["beats"][-1] == beat
    return shown_ms


def test_a_cell_acts_at_the_time_of_a_paused_race(linked):
    cluster, player = linked
    shown_ms = pause_in_race(player)
    timeout_ms = player.shown["stage"]["beats"][-1]["race"]["times_ms"][-1]
    assert (cluster.now_ms, len(cluster.followers)) == (shown_ms, 2)
    timers_ms = [member.timer_ms for member in player.bridge.beat.after.members if member.up]
    assert min(timers_ms) == pytest.approx(timeout_ms - shown_ms, abs=1)
    cluster.followers[0].crash()
    player.redraw()
    send(player, paused_ms=None)
    beat = player.bridge.beat
    assert (beat.kind, beat.before.now_ms, beat.after.now_ms) == ("crash", shown_ms, shown_ms)
    assert {member.term for member in beat.after.members} == {1}


@pytest.mark.parametrize("message", [{"paused_ms": None}, {"stage": {"do": "tab", "words": ""}}])
def test_a_paused_race_leaves_no_trace_if_no_cell_acts(linked, message):
    cluster, player = linked
    pause_in_race(player)
    stops = player.shown["stage"]["stops"]
    send(player, **message)
    assert (player.bridge.beat.kind, player.bridge.script()["stops"]) == ("timeout", stops)
    if isinstance(cluster, Cluster):
        assert len(player.bridge.session.branches()) == 1
    assert cluster.wait_for_leader().term == 2


def test_undo_does_not_take_back_what_a_cell_has_done_since(linked):
    cluster, player = linked
    send(player, stage={"do": "cut", "words": "1|23"})
    assert player.shown["stage"]["can_undo"]
    cluster.run(ms=10)
    player.redraw()
    assert not player.shown["stage"]["can_undo"]


def test_a_click_shows_what_a_hook_prints_or_raises(linked):
    cluster, player = linked
    cluster.on(events.LinkCut, lambda event: print("cut from", event.peer))
    cluster.on(events.LinkHealed, lambda event: 1 / 0)
    send(player, stage={"do": "toggle", "target": "link 1 3"})
    assert player.shown["printed"] == "cut from S3\ncut from S1"
    send(player, stage={"do": "heal"})
    assert "ZeroDivisionError" in player.shown["stage"]["notice"]
