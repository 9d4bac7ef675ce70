"""The playground's sliders change a real simulated run, and its graph measures that run."""

from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.playground.explanation import explain
from learnetcd.playground.load_test import LoadTestResult, run_load_test
from learnetcd.playground.sliders import (
    DEFAULTS,
    SLIDERS,
    Settings,
    move_slider,
    open_cluster,
    open_shared_cluster,
)
from learnetcd.session.session import Session
from learnetcd.stage import Stage
from learnetcd.widgets.playground_bridge import PlaygroundBridge


def measure(session: Session, *commands: str) -> tuple[LoadTestResult, str]:
    for command in commands:
        session.act(command)
    world = session.history.timeline.world
    result = run_load_test(world)
    return result, explain(world, result)


@pytest.mark.parametrize(
    ("settings", "cause"),
    [
        (DEFAULTS, "one round trip"),
        (Settings(latency_ms=50, members=5), "one round trip"),
        (Settings(fsync_ms=200), "faster than the disks"),
        (Settings(distance_ms=100), "leader is far"),
    ],
)
def test_a_commit_takes_a_round_trip_an_fsync_and_an_apply(settings: Settings, cause: str):
    result, sentence = measure(open_cluster(settings))
    expected_ms = 2 * (settings.latency_ms + settings.distance_ms) + settings.fsync_ms + 1
    assert result.latencies_ms == [expected_ms] * 40
    assert result.elections == ()
    assert cause in sentence


def test_a_distant_follower_hurts_only_when_the_majority_needs_it():
    session = open_cluster(Settings(distance_ms=100))
    result, sentence = measure(session, "transfer S1 S2", "run 2 s")
    assert (result.median_ms, "costs nothing" in sentence) == (13, True)
    result, sentence = measure(session, "crash S3")
    assert (result.median_ms, "needs the distant S1" in sentence) == (213, True)


def test_a_shorter_election_timeout_shortens_the_outage_after_a_crash():
    session = open_cluster()
    slow, sentence = measure(session, "crash S1")
    assert f"S{slow.leader} takes over" in sentence
    fast, _ = measure(move_slider(session, "election_ms", 300))
    assert [sum(election.is_won for election in run.elections) for run in (slow, fast)] == [1, 1]
    assert len(slow.latencies_ms) < len(fast.latencies_ms) < 40


@pytest.mark.parametrize(
    ("settings", "commands", "cause"),
    [
        (DEFAULTS, ("crash S1", "crash S2"), "No majority"),
        (Settings(members=1), ("crash S1",), "No majority"),
        (Settings(fsync_ms=2000), ("crash S1",), "a candidate gives up"),
        (Settings(loss_percent=70), (), "heartbeats are lost"),
    ],
)
def test_an_outage_is_explained_by_its_cause(settings: Settings, commands: tuple[str], cause: str):
    result, sentence = measure(open_cluster(settings), *commands)
    assert result.median_ms is None
    assert cause in sentence


def test_a_load_test_leaves_the_run_unchanged():
    session = open_cluster()
    before = session.history.timeline.world.digest()
    measure(session)
    assert session.history.timeline.world.digest() == before


@pytest.mark.parametrize("members", [1, 2, 5])
def test_a_share_code_holds_every_slider_and_gives_the_same_graph(members: int):
    bridge, expected = PlaygroundBridge(open_cluster()), DEFAULTS
    for slider in SLIDERS:
        value = members if slider.name == "members" else slider.values[-3]
        bridge.handle_message({"slider": slider.name, "value": value})
        expected = replace(expected, **{slider.name: value})
    shared = PlaygroundBridge(open_shared_cluster(bridge.controller.session.full().share_code()))
    assert Settings.of(shared.controller.session.full().history.timeline.world) == expected
    assert shared.panel() == bridge.panel()
    assert len(shared.stage.script()["stops"]) == 1


def test_a_slider_keeps_the_clusters_keys_and_gets_no_beats():
    bridge = PlaygroundBridge(open_cluster())
    session = bridge.controller.session.full()
    for command in ("v3 put S1 x=1", "settle"):
        session.act(command)
    bridge.display_state()
    bridge.handle_message({"slider": "fsync_ms", "value": 50})
    assert bridge.controller.session.full().holds("S2 applied v3 x=1")
    captions = [beat["caption"] for beat in bridge.stage.script()["beats"]]
    assert captions == ["Every fsync now takes 50 ms."]


def test_a_value_that_no_slider_has_is_rejected():
    with pytest.raises(UserError, match=r"Members must be one of 1, .* not 9"):
        move_slider(open_cluster(), "members", 9)


def test_the_title_states_no_size_that_a_membership_change_would_outdate():
    assert "member" not in Stage(open_cluster()).view().title
