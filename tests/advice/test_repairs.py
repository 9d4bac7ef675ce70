"""The repairs that chapter 19 and the page of error messages describe in their prose."""

import re

import pytest

from tests.advice.printed import blocks, span
from tests.advice.tls_cluster import HEALTH, REPLACING, RESTORING
from tests.support.waiting import wait_until

RECOVERING = "Recovering lost members"
UNDOING = "Undoing a deletion"


def at(number, command):
    return f"ETCDCTL_ENDPOINTS=$S{number} {command}"


def add_member(cluster, number):
    """Add a learner with an empty directory, start it with the printed settings, and promote it."""
    add = span("errors", RECOVERING, "etcdctl member add")
    peer_url = f"https://$IP{number}:2380"
    output = cluster.operator.repeat(at(1, f"{add} s{number} --learner --peer-urls {peer_url}"))
    peers = re.search('ETCD_INITIAL_CLUSTER="(.*)"', output)[1]
    cluster.members[number].run("mv $NAME.etcd $NAME.old")
    cluster.members[number].start(
        f"bash member.sh --initial-cluster {peers} --initial-cluster-state existing"
    )
    member_id = re.search(r"Member +(\w+) added", output)[1]
    cluster.operator.repeat(at(1, f"etcdctl member promote {member_id}"))


def test_a_lost_member_is_removed_before_its_replacement_is_added(cluster):
    lost = cluster.status(3)["header"]["member_id"]
    cluster.stop(3)
    assert not cluster.operator.succeeds(at(1, "etcdctl member add s4 --peer-urls https://s4:2380"))
    assert "unhealthy cluster" in cluster.operator.output()
    remove = span("errors", RECOVERING, "etcdctl member remove")
    cluster.operator.repeat(at(1, f"{remove} {lost:x}"))
    add_member(cluster, 3)
    cluster.wait_until_healthy()
    assert cluster.value("greeting", 3) == "hello"
    assert cluster.status(3)["header"]["member_id"] != lost


def test_a_survivor_starts_a_new_cluster_and_must_not_keep_the_flag(cluster):
    force = f"bash member.sh {span('errors', RECOVERING, '--force-new-cluster')}"
    cluster.turn_on_authentication()
    cluster.stop(2, 3)
    assert '"revision":2' in cluster.operator.run(
        at(1, span("errors", RECOVERING, "etcdctl endpoint status"))
    )
    cluster.stop(1)
    cluster.members[1].start(force)
    assert cluster.value("greeting") == "hello"
    announce, join = blocks("errors", RECOVERING)
    member_id = re.search(r"Member +(\w+) added", cluster.operator.run(announce))[1]
    cluster.members[2].start(join)
    cluster.wait_until_ready(2)
    cluster.operator.run(at(1, f"etcdctl member promote {member_id}"))
    announce, join, promote = blocks(19, REPLACING)
    cluster.operator.run(re.sub(".*member remove.*", "", announce))
    cluster.members[3].start(join)
    cluster.wait_until_ready(3)
    cluster.finish(promote)

    cluster.stop(2, 3, 1)
    cluster.members[1].start(force)
    assert cluster.operator.repeat(HEALTH).count("is healthy") == 1


def test_a_stopped_members_database_can_be_restored_and_undoes_a_later_deletion(cluster):
    restore, check = map(cluster.for_version, blocks(19, RESTORING))
    cluster.stop(1)
    cluster.operator.repeat("etcdctl --endpoints $S2 del greeting")
    cluster.stop(2, 3)
    cluster.operator.run(f"cp s1.etcd/{span('errors', UNDOING, 'member/snap/db')} backup.db")
    skip = span("errors", UNDOING, "--skip-hash-check")
    for member in cluster.members.values():
        member.run(restore.replace("restore backup.db", f"restore backup.db {skip}"))
    cluster.start(1, 2, 3)
    cluster.wait_until_healthy()
    assert cluster.finish(check).startswith("greeting\nhello\n")


def test_a_restore_with_the_old_token_keeps_the_cluster_id(cluster):
    restore, _ = map(cluster.for_version, blocks(19, RESTORING))
    before = cluster.status(1)["header"]["cluster_id"]
    cluster.back_up()
    cluster.stop(1, 2, 3)
    for member in cluster.members.values():
        member.run(restore.replace("token second", "token first"))
    cluster.start(1, 2, 3)
    assert cluster.status(1)["header"]["cluster_id"] == before


@pytest.mark.parametrize("version", ["3.5"])
def test_a_restore_with_a_bump_cancels_the_watch_of_an_old_revision(cluster):
    (restore,) = blocks(19, "Revisions after a restore")
    cluster.back_up()
    cluster.operator.run(restore)
    # The other two members are made up, so this one has to do without them.
    cluster.members[1].interrupt()
    cluster.members[1].start("etcd --data-dir S1.new --force-new-cluster")
    plain = "env -i $(which etcdctl)"
    assert "hello" in cluster.operator.repeat(f"{plain} get greeting")
    assert not cluster.operator.succeeds(f"{plain} watch greeting --rev=5")
    assert "has been compacted" in cluster.operator.output()


def test_writes_resume_only_after_compacting_defragmenting_and_disarming(cluster):
    operator, heading = cluster.operator, "Free pages"
    cluster.stop(1, 2, 3)
    for member in cluster.members.values():
        member.start("bash member.sh --quota-backend-bytes 1000000")
    cluster.wait_until_healthy()
    put = at(1, "etcdctl put big $(printf %0100000d 0)")
    wait_until(lambda: not operator.succeeds(put) and "space exceeded" in operator.output())
    assert operator.succeeds(HEALTH) == (cluster.version == "3.4")

    status = operator.run(at(1, span(19, heading, "etcdctl endpoint status --write-out")))
    revision = re.search(r'"revision":(\d+)', status)[1]
    operator.run(at(1, span(19, heading, "etcdctl compaction").replace("REVISION", revision)))
    for number in cluster.members:
        operator.run(at(number, span(19, heading, "etcdctl defrag")))
        operator.run(at(number, span(19, heading, "etcdctl endpoint status")))
        assert cluster.status(number)["dbSize"] < 500_000
    assert not operator.succeeds(put)
    operator.run(at(1, span(19, heading, "etcdctl alarm disarm")))
    operator.run(put)
    cluster.finish()


def test_only_the_leader_can_be_asked_to_hand_over(cluster):
    follower, _, leader = cluster.leader_last()
    follower_id = f"{cluster.status(follower)['header']['member_id']:x}"
    move = span(19, "00:40: Slow writes", "etcdctl move-leader").replace("ID", follower_id)
    assert not cluster.operator.succeeds(f"{move} --endpoints $S{follower}")
    assert span(19, "00:40: Slow writes", "no leader") in cluster.operator.output()
    cluster.operator.run(f"{move} --endpoints $S{leader}")
    assert cluster.leader_last()[-1] == follower


def test_the_corruption_checks_find_a_member_whose_value_differs(cluster):
    periodic = span(19, "Corruption checks", "--experimental-corrupt").replace("1h", "1s")
    initial = span("errors", "Damaged files", "--experimental-initial")
    cluster.stop(3)
    cluster.members[3].start("bash member.sh --snapshot-count 1")
    cluster.operator.repeat(at(3, "etcdctl put another key"))
    wait_until(lambda: [*cluster.folder.glob("s3.etcd/member/snap/*.snap")])
    cluster.stop(3)
    cluster.operator.run("perl -pi -e s/hello/jello/g s3.etcd/member/snap/db")
    assert not cluster.members[3].succeeds(f"bash member.sh {initial}")
    assert "found data inconsistency with peers" in cluster.members[3].output()

    cluster.stop(1, 2)
    for member in cluster.members.values():
        member.start(f"bash member.sh {periodic}")
    wait_until(lambda: "CORRUPT" in cluster.operator.repeat(at(1, "etcdctl alarm list")))
    assert not cluster.operator.succeeds(at(1, "etcdctl put x 1"))
    assert span(19, "Corruption checks", "corrupt cluster") in cluster.operator.output()
    assert cluster.value("greeting", 3) == "jello"
    hashes = [cluster.operator.run(at(n, "etcdctl endpoint hashkv")).split()[1] for n in (1, 2, 3)]
    assert hashes[0] == hashes[1] != hashes[2]

    damaged = cluster.status(3)["header"]["member_id"]
    cluster.stop(3)
    cluster.operator.repeat(at(1, f"etcdctl member remove {damaged:x}"))
    add_member(cluster, 3)
    cluster.operator.run(at(1, "etcdctl alarm disarm"))
    cluster.finish()
    assert cluster.value("greeting", 3) == "hello"


def test_a_member_starts_with_the_printed_timings_but_not_with_a_short_timeout_alone(cluster):
    cluster.stop(1, 2, 3)
    assert not cluster.members[3].succeeds("bash member.sh --election-timeout=150")
    refusal = span("errors", "Startup errors with sound files", "should be")
    assert refusal.replace("…", "5") in cluster.members[3].output()
    for interval in (30, 200):
        flags = span(19, "01:10: An unstable leader", f"--heartbeat-interval={interval}")
        # All get the flags, as in the chapter. Without PreVote, a lagging member with a much
        # shorter timeout than its peers keeps resetting their timers, and nobody is elected.
        for member in cluster.members.values():
            member.start(f"bash member.sh {flags}")
        cluster.wait_until_ready(1, 2, 3)
        cluster.stop(1, 2, 3)


def test_peers_that_accept_no_connections_work_until_the_third_member_stops(cluster):
    """Chapter 13's one-way connections. No peer dials the address on which s2 and s3 listen."""
    cluster.make_leader(1)  # no other leader could reach both of its followers
    for number in (2, 3):
        cluster.stop(number)
        listen = f"--listen-peer-urls https://127.0.0.2{number}:2380"
        cluster.members[number].start(f"bash member.sh {listen}")
        cluster.wait_until_ready(number)
    cluster.wait_until_healthy()
    cluster.operator.repeat(at(2, "etcdctl put greeting again"))
    assert cluster.value("greeting", 3) == "again"
    cluster.finish()
    cluster.stop(1)
    assert not cluster.operator.succeeds(at(2, "etcdctl put x 1"))
