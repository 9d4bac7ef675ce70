"""What the browser sends during Play, and what it gets back."""

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.tiny_cluster.run import open_run
from learnetcd.views.controller import idle_time
from learnetcd.views.controller.controller import Controller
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


def racing():
    """A bridge whose leader is isolated, and a time in the middle of the race."""
    bridge = full_bridge()
    play_until(bridge, "is_idle")
    bridge.execute({"do": "isolate", "target": "member 2"})
    times_ms = play_until(bridge, "race")["race"]["times_ms"]
    return bridge, (times_ms[0] + times_ms[-1]) // 2


def test_healing_at_the_time_shown_prevents_the_election_and_is_one_undo():
    bridge, shown_ms = racing()
    bridge.execute({"do": "heal", "shown_ms": shown_ms})
    assert bridge.stage.view().beat.before.now_ms == shown_ms
    members = play_until(bridge, "is_idle")["after"]["members"]
    assert {member["term"] for member in members} == {1}
    bridge.execute({"do": "undo"})
    frame = bridge.stage.view().beat.after
    assert (frame.now_ms, len(frame.groups)) == (shown_ms, 2)


def test_a_page_describes_the_time_shown_and_leaves_the_race_alone():
    bridge, shown_ms = racing()
    beats = bridge.script()["beats"]
    bridge.execute({"do": "tab", "words": "diagram", "shown_ms": shown_ms})
    script = bridge.script()
    assert script["beats"] == beats
    assert script["pane"]["step"] < beats[-1]["first"]
    bridge.execute({"do": "tab", "words": "diagram"})
    assert bridge.script()["pane"]["step"] == beats[-1]["last"]
    assert bridge.script()["pane"]["diagram"] != script["pane"]["diagram"]


@pytest.mark.parametrize("is_tiny", [False, True])
def test_idle_play_pauses_and_is_folded(is_tiny, monkeypatch):
    bridge = RunBridge(open_run()) if is_tiny else full_bridge()
    play_until(bridge, "is_idle")
    monkeypatch.setattr(idle_time, "MAX_TINY_IDLE_S" if is_tiny else "MAX_IDLE_S", 10)
    notices = set()
    for _ in range(10):
        bridge.execute(PLAY)
        notices.add(bridge.notice if is_tiny else bridge.controller.notice)
    assert notices == {"", idle_time.IDLE_NOTICE}
    assert ["is_folded" in stop for stop in bridge.script()["stops"][-3:]] == [True, True, False]
