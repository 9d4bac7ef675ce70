"""The path of a request while the cluster changes. tests/truth has the steady situations."""

from random import Random

import pytest

from learnetcd import Cluster, OutcomeUnknownError, RequestRejectedError, events
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.server import routing


def cluster_with_lease(ttl_s=60, **settings):
    cluster = Cluster(3, **settings)
    lease = cluster.grant_lease(ttl_s)
    cluster.put("x", "1", lease=lease)
    cluster.run(ms=100)
    return cluster, lease


@pytest.mark.parametrize("has_server", [True, False])
def test_a_renewal_waits_for_the_next_leaders_first_commit(has_server, monkeypatch):
    monkeypatch.setattr(routing, "has_server", lambda *_: has_server)  # a live run has none
    cluster, lease = cluster_with_lease()
    cluster.leader.crash()
    assert cluster.keep_alive(lease) == 60
    assert cluster.followers[0].keep_alive(lease) == 60


@pytest.mark.parametrize("fault", ["crash", "pause"])
def test_a_renewal_is_forwarded_again_if_the_leader_fails_after_receiving_it(fault):
    cluster, lease = cluster_with_lease()
    follower = cluster.followers[0]
    renewal = follower.keep_alive(lease, wait=False)
    received = cluster.run_until(events.RequestReceived)
    assert received.member == cluster.leader
    getattr(cluster.leader, fault)()
    assert renewal.result() == 60
    assert renewal.member == follower


def test_the_response_to_a_forwarded_renewal_does_not_cross_a_cut_link():
    cluster, lease = cluster_with_lease()
    renewal = cluster.followers[0].keep_alive(lease, wait=False)
    cluster.run_until(events.RequestReceived)
    cluster.isolate(renewal.member)
    assert renewal.wait().status == "unknown"


def test_an_isolated_leader_does_not_renew_a_lease():
    cluster, lease = cluster_with_lease(ttl_s=3)
    old = cluster.leader
    cluster.isolate(old)
    with pytest.raises(OutcomeUnknownError):
        old.keep_alive(lease)


def test_a_paused_member_handles_the_requests_that_still_wait_when_it_resumes():
    cluster, _ = cluster_with_lease()
    member = cluster.followers[0]
    member.pause()
    member.put("canceled", "1", wait=False).cancel()
    write = member.put("x", "2", wait=False)
    cluster.run(ms=300)
    assert not write.done
    member.resume()
    write.result()
    assert member.store == {"x": "2"}


def test_a_new_member_serves_according_to_the_role_that_it_has_yet_to_learn():
    cluster = Cluster(3)
    assert cluster.add_member().put("x", "1") == 2
    learner = cluster.add_member(learner=True)
    with pytest.raises(RequestRejectedError, match="learner"):
        learner.watch("x")
    cluster.promote(learner)
    assert learner.put("x", "3") == 3


def test_a_removed_member_exits_once_it_reaches_a_peer_and_disrupts_nobody():
    cluster, _ = cluster_with_lease()
    leader = cluster.leader
    removed = cluster.followers[0]
    cluster.isolate(removed)
    cluster.act(f"change {leader} -{removed}").result()
    cluster.run(seconds=5)
    assert removed.running
    cluster.heal()
    with pytest.raises(RequestRejectedError):
        removed.put("x", "2")
    cluster.run(seconds=3)
    assert removed.crashed
    assert (cluster.leader, leader.term) == (leader, 1)


def test_the_machine_of_a_removed_member_can_be_added_again():
    session = Session(new_cluster())
    session.act("elect S1")
    for change in (session.remove_member, session.add_member):
        change(3)
        session.act("run 1 s")
    cluster = Cluster._of(session)
    assert cluster["S3"].put("x", "1") == 2
    assert not cluster.violations


def test_a_read_in_a_scene_without_a_no_op_gets_one():
    cluster = Cluster.from_scene("cut-leader")
    cluster.heal()
    cluster.put("y", "1")
    cluster.leader.crash()
    assert cluster.get("y") == "1"


def act_at_random(cluster, lease, random):
    member = random.choice(cluster.members)
    match random.choice(["renew", "renew", "put", "cancel", "crash", "pause", "isolate", "heal"]):
        case "renew":
            cluster.why(member.keep_alive(lease, wait=False))
        case "put":
            cluster.why(member.put("y", "1", wait=False))
        case _ if member.crashed:
            member.restart()
        case _ if member.paused:
            member.resume()
        case "cancel":
            member.keep_alive(lease, wait=False).cancel()
        case "crash":
            member.crash()
        case "pause":
            member.pause()
        case "isolate":
            cluster.isolate(member)
        case "heal":
            cluster.heal()


@pytest.mark.parametrize("seed", range(4))
def test_under_random_faults_every_request_ends_and_the_run_replays(seed, tmp_path):
    random = Random(seed)
    cluster, lease = cluster_with_lease(seed=seed, profile=random.choice(["paper", "etcd-3.5"]))
    for _ in range(40):
        act_at_random(cluster, lease, random)
        cluster.run(ms=random.choice([0, 5, 15, 1000]))
    for member in cluster:
        if member.paused:
            member.resume()
    cluster.run(seconds=6)
    for request in cluster.requests:
        assert request.done
        assert "not leader" not in str(request.error)
    assert not cluster.violations
    cluster.save(tmp_path / "run")
    assert repr(Cluster.load(tmp_path / "run").requests) == repr(cluster.requests)


ACCOUNTS = """v3 user S1 add root; v3 user S1 grant-role root root; v3 user S1 add ann
v3 auth S1 enable; settle"""


@pytest.mark.parametrize(
    ("engine", "user", "status"), [(2, "root", "ok"), (2, "ann", "rejected"), (1, "ann", "ok")]
)
def test_only_root_may_compact_as_on_a_real_server(tmp_path, engine, user, status):
    scene = tmp_path / "mine.txt"
    scene.write_text(f"claim: x.\nsetup: engine {engine}\nstart: elect S1\n\nstep\n", "utf-8")
    cluster = Cluster.from_scene(scene)
    cluster.act(f"{ACCOUNTS}; v3 compact S2 1 as:{user}; settle".replace("; ", "\n"))
    assert cluster.requests[-1].status == status


def test_a_request_that_waited_through_a_pause_is_not_submitted_again_after_a_backend_commit():
    cluster = Cluster(3, profile="etcd-3.5")
    commands = """elect S1; settle; cut 2|13; put S2 x=1; pause S2; resume S2
backend commit S2 slow 100; run 200 ms"""
    cluster.act(commands.replace("; ", "\n"))
    assert not cluster.violations
