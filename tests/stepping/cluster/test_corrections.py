"""A cluster that is created with a reader's defaults behaves like etcd."""

import pytest

from learnetcd import Cluster, RequestError, UserError
from learnetcd.stepping.session.session import Session
from learnetcd.util.input_limits import RECORDING
from learnetcd.views.controller.controller import Controller

EVERY_PROFILE = pytest.mark.parametrize("profile", ["paper", "etcd-3.5"])
EVERY_WAY_TO_ADD = pytest.mark.parametrize(
    "add",
    [
        Cluster.add_member,
        lambda cluster: cluster.etcdctl("member add new --peer-urls=http://127.0.0.1:2386"),
    ],
    ids=["python", "prompt"],
)


@EVERY_WAY_TO_ADD
def test_an_isolated_member_cannot_reach_a_new_one(add):
    cluster = Cluster(3)
    cluster.act("elect S1")
    cluster.isolate("S3")
    add(cluster)
    cluster.put("x", "1")
    cluster.leader.transfer_leadership("S4")
    cluster.run(seconds=1)
    assert cluster.leader == "S4"
    assert cluster["S3"].store == {}


@pytest.mark.parametrize("size", [1, 3])
def test_a_new_member_has_the_configured_delays(size):
    def put_ms(cluster):
        new = cluster.add_member()
        cluster.run(seconds=2)
        return new.put("x", "1", wait=False).wait().latency_ms

    configured = Cluster(size)
    configured.configure(latency_ms=100, fsync_ms=30)
    assert put_ms(configured) == put_ms(Cluster(size, latency_ms=100, fsync_ms=30))


def test_a_new_member_inherits_only_what_all_others_have():
    cluster = Cluster(3)
    cluster.act("elect S1")
    cluster.act("rule own-term off")
    cluster["S3"].configure(latency_ms=80, fsync_ms=50)
    cluster.cut("S2", "S3")
    cluster.add_member()
    world = cluster._runner.world
    assert world.cuts == {(2, 3), (3, 2)}
    assert [world.network.delay((4, peer)) for peer in (1, 3)] == [(10, 10), (80, 80)]
    assert world.machine(4).disk_ms == (2, 2)
    assert "own-term" in world.config(4).rules.broken


@EVERY_PROFILE
@pytest.mark.parametrize("survivor", ["S1", "S2"])
@pytest.mark.parametrize(
    "outage",
    [
        "stop S1 S2 S3",
        "crash S3; crash S2; crash S1",
        "crash S1; crash S2; crash S3; sleep 1; start S2; crash S2",
        "stop S3 S2 S1; mv S2.etcd away; mv away S2.etcd",
    ],
)
def test_a_forced_new_cluster_keeps_every_key(profile, survivor, outage):
    cluster = Cluster(3, profile=profile)
    cluster.act("elect S1")
    cluster.put("k1", "a")
    cluster.put("k2", "b")
    cluster.etcdctl(f"{outage}; start {survivor} --force-new-cluster")
    assert cluster.get("k", prefix=True) == {"k1": "a", "k2": "b"}


@EVERY_PROFILE
def test_a_forced_new_cluster_discards_an_uncommitted_write(profile):
    cluster = Cluster(3, profile=profile)
    cluster.put("x", "committed")
    leader = cluster.leader
    cluster.isolate(leader)
    leader.put("x", "uncommitted", wait=False)
    cluster.run(ms=50)
    cluster.etcdctl(f"crash S1; crash S2; crash S3; start {leader} --force-new-cluster")
    assert cluster.get("x") == "committed"


@EVERY_PROFILE
def test_the_old_members_exit_once_they_reach_a_forced_cluster(profile):
    cluster = Cluster(3, profile=profile)
    cluster.put("x", "1")
    cluster.etcdctl("partition 1|23; restart S1 --force-new-cluster; sleep 5")
    assert cluster["S2"].running
    cluster.heal()
    cluster.run(ms=100)
    assert [member.name for member in cluster.members if member.running] == ["S1"]
    assert not cluster["S2"].running


@EVERY_WAY_TO_ADD
def test_a_new_member_belongs_to_the_forced_cluster_that_added_it(add):
    cluster = Cluster(3)
    cluster.put("x", "1")
    cluster.etcdctl("stop S1 S2 S3; start S2 --force-new-cluster; sleep 3")
    add(cluster)
    cluster.etcdctl("start S1 --force-new-cluster")
    cluster["S2"].put("x", "2")
    assert cluster["S4"].get("x") == "2"


@EVERY_PROFILE
def test_a_copy_of_a_database_has_its_keys(profile):
    cluster = Cluster(3, profile=profile)
    cluster.put("x", "1")
    cluster.etcdctl("crash S1; crash S2; crash S3; cp S1.etcd/member/snap/db copy.db")
    cluster.etcdctl("snapshot restore copy.db --skip-hash-check --data-dir new")
    cluster.etcdctl("start S1 --data-dir new")
    assert cluster.get("x") == "1"


@EVERY_PROFILE
def test_a_stalled_disk_deposes_the_leader_only_in_etcd(profile):
    cluster = Cluster(3, profile=profile)
    cluster.put("x", "1")
    old = cluster.leader
    old.configure(fsync_ms=4000)
    cluster.put("x", "2", wait=False)
    cluster.run(ms=3900)
    assert (cluster.leader == old) == (profile == "paper")


@pytest.mark.parametrize(
    ("settings", "is_rejected"),
    [
        ({}, False),
        ({"profile": "etcd-3.5"}, True),
        ({"profile": "etcd-3.5", "strict_reconfig_check": False}, False),
    ],
)
def test_only_etcd_rejects_a_new_member_while_one_is_down(settings, is_rejected):
    cluster = Cluster(3, **settings)
    cluster.put("x", "1")
    cluster["S1"].crash()  # an incident's only endpoint
    cluster.wait_for_leader()
    line = "member add S4 --peer-urls=http://127.0.0.1:2386"
    if is_rejected:
        with pytest.raises(RequestError, match="unhealthy cluster"):
            cluster.etcdctl(line)
    else:
        cluster.etcdctl(line)
        assert cluster["S4"].running


@EVERY_PROFILE
def test_another_member_leads_after_the_leader_is_removed(profile):
    cluster = Cluster(3, profile=profile)
    cluster.put("x", "1")
    old = cluster.leader
    cluster.act(f"change {old} -{old}")
    cluster.run(seconds=5)
    cluster.put("x", "2")
    assert cluster.leader != old


def test_a_loaded_run_keeps_renewing_its_lock(tmp_path):
    cluster = Cluster(3)
    cluster.etcdctl("lock l --ttl 5")
    cluster.save(tmp_path / "run.recording")
    for copy in (Cluster.load(tmp_path / "run.recording"), cluster.fork()):
        copy.run(seconds=8)
        assert copy.get("l", prefix=True) == cluster.get("l", prefix=True) != {}
    assert Controller(Session.load(tmp_path / "run.recording")).session.history.jobs


def test_a_huge_file_is_rejected_with_the_limit(tmp_path):
    path = tmp_path / "huge.recording"
    with path.open("wb") as file:
        file.truncate(RECORDING.maximum + 1)  # sparse, so it takes no space
    with pytest.raises(UserError, match="limit of 1,200 MB"):
        Cluster.load(path)


def test_an_etcd_profile_has_one_learner_and_promotes_it_only_in_sync():
    cluster = Cluster(3, profile="etcd-3.5")
    learner = cluster.add_member(learner=True, start=False)
    with pytest.raises(RequestError, match="only one learner"):
        cluster.add_member(learner=True)
    with pytest.raises(RequestError, match="in sync with leader"):
        cluster.promote(learner)
    learner.restart()
    cluster.promote(learner)
    assert cluster.add_member(learner=True).name == "S5"
