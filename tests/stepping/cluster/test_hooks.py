"""Hooks observe, stop and interfere, however the run is advanced."""

import pytest

from learnetcd import Cluster, UserError, events
from learnetcd.stepping.cluster import runner
from learnetcd.views.controller.controller import Controller


def view_of(cluster):
    return Controller(cluster._runner.session)


def press_next(cluster):
    view = view_of(cluster)
    for _ in range(8):
        view.do("next_beat")


CALLS = {
    "run": lambda cluster: cluster.run(ms=3000),
    "put": lambda cluster: cluster.put("x", "1"),
    "step": lambda cluster: [cluster.step() for _ in range(30)],
    "act run": lambda cluster: cluster.act("run 3 s"),
    "act elect": lambda cluster: cluster.act("elect S1"),
    "etcdctl": lambda cluster: cluster.etcdctl("put x 1"),
}


@pytest.mark.parametrize("advance", [*CALLS.values(), press_next], ids=[*CALLS, "stage"])
def test_a_crash_before_the_fsync_loses_the_vote_and_replays_without_the_hook(advance, tmp_path):
    cluster = Cluster(3)
    cluster.on(events.VoteGranted, lambda event: event.member.crash(), once=True)
    advance(cluster)
    (crashed,) = cluster.trace(events.MemberCrashed)
    assert (crashed.member.voted_for, crashed.member.term) == (None, 0)
    assert cluster.leader is not None
    cluster.save(tmp_path / "run")
    assert Cluster.load(tmp_path / "run").trace() == cluster.trace()


@pytest.mark.parametrize("advance", CALLS.values(), ids=CALLS)
def test_an_exception_stops_at_its_step_and_leaves_the_cluster_usable(advance):
    cluster, seen = Cluster(3), []
    cluster.on(events.BecameLeader, lambda event: 1 / 0)
    cluster.on(seen.append)
    with pytest.raises(ZeroDivisionError):
        advance(cluster)
    assert seen == cluster.trace()
    assert seen[-1].step == cluster.trace(events.BecameLeader)[0].step
    cluster.put("y", "2")
    assert cluster.etcdctl("get y --print-value-only").endswith("2")


def test_a_view_shows_the_exception_of_a_hook():
    cluster = Cluster(3)
    cluster.on(events.ElectionStarted, lambda event: 1 / 0)
    view = view_of(cluster)
    view.do("next_beat")
    assert "ZeroDivisionError" in view.notice
    assert cluster.trace(events.ElectionStarted)


@pytest.mark.parametrize("advance", [*CALLS.values(), Cluster.back], ids=[*CALLS, "back"])
def test_a_hook_cannot_run_the_cluster(advance):
    cluster = Cluster(3)
    cluster.on(events.BecameLeader, lambda event: advance(cluster))
    with pytest.raises(UserError, match="A hook cannot"):
        cluster.wait_for_leader()
    assert cluster.requests == []


def test_hooks_see_the_events_of_their_own_actions_in_order():
    cluster, seen = Cluster(3), []
    cluster.on(events.BecameLeader, lambda event: cluster.put("x", "1", wait=False))
    cluster.on(seen.append)
    assert cluster.run_until(events.RequestCompleted).request.result() == 2
    assert seen == cluster.trace()


def test_rewinding_replaying_and_forks_call_no_hook():
    cluster, seen = Cluster(3), []
    cluster.on(events.BecameLeader, seen.append)
    cluster.fork().put("x", "1")
    cluster.put("x", "1")
    cluster.back(to=cluster.trace()[0])
    press_next(cluster)
    assert seen == cluster.trace(events.BecameLeader)


def test_off_removes_a_bound_method_but_not_the_wait_of_run_until():
    cluster, seen = Cluster(3), []
    cluster.on(seen.append)
    cluster.off(seen.append)
    cluster.on(lambda event: cluster.off())
    assert cluster.run_until(events.BecameLeader).member == cluster.leader
    assert seen == []


@pytest.mark.parametrize("serializable", [True, False])
def test_a_hook_that_feeds_itself_does_not_run_forever(monkeypatch, serializable):
    monkeypatch.setattr(runner, "MAX_STEPS_AT_ONE_TIME", 100)
    cluster = Cluster(3, latency_ms=0)

    @cluster.on(events.BecameLeader, events.RequestCompleted)
    def read_again(event):
        cluster.get("x", serializable=serializable, wait=False)

    with pytest.raises(UserError, match="no time passes"):
        cluster.run(ms=5000)


@pytest.mark.parametrize("text", ["WalSynced at S3", "walsynced s3", "events.WalSynced S3"])
def test_a_view_runs_until_the_same_event_also_over_recorded_steps(text):
    cluster = Cluster(3)
    expected = cluster.fork().run_until(events.WalSynced, where=lambda event: event.member == "S3")
    view = view_of(cluster)
    for _ in range(2):
        view.do("until", text)
        assert view.session.view().step == expected.step
        assert expected.sentence in view.notice
        view.do("first")


@pytest.mark.parametrize(
    ("text", "hint"), [("VoteRefused", "VoteRejected"), ("WalSynced S9", "S3")]
)
def test_a_view_suggests_the_nearest_event_or_member(text, hint):
    cluster = Cluster(3)
    view = view_of(cluster)
    view.do("until", text)
    assert hint in view.notice
    assert cluster.now_ms == 0
