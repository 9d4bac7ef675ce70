"""Times to live: keys go when the leader says what time it is, everywhere at the same index."""

from itertools import pairwise

from learnetcd.etcd.member.command import Expiry, decode_command
from learnetcd.etcd.member.inputs import TimerFired, WallClockRead
from learnetcd.etcd.member.request import KeyRequest, Method, WatchRequest

SECOND = 1_000_000_000


def put_key(cluster, **options):
    request_id = cluster.submit(1, KeyRequest(Method.PUT, "/x", "1", **options))
    cluster.settle()
    cluster.heartbeat()
    return request_id


def expiry_cutoffs(member):
    """The times in a member's log."""
    log = member.raft.log
    entries = log.entries(log.first_index, log.last_index)
    commands = [decode_command(entry.payload) for entry in entries if entry.payload]
    return [command.cutoff_ns for command in commands if isinstance(command, Expiry)]


def run_until(cluster, until_ms):
    """Let the timers fire for a while, the one that is due first each time."""
    while True:
        id = min(cluster.members, key=lambda id: cluster.members[id].deadline())
        if cluster.members[id].deadline() > until_ms:
            return
        cluster.fire_timer(id)
        cluster.settle()


def test_key_with_ttl_expires_at_the_same_index_on_all_members(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    start_ms = cluster.now
    request_id = put_key(cluster, ttl=2)
    node = cluster.responses[request_id].event.node
    assert (node.ttl, node.expires_ns) == (
        2,
        (1_500_000_000_000 + start_ms) * 1_000_000 + 2 * SECOND,
    )
    run_until(cluster, start_ms + 1900)
    assert all(member.node_at("/x") for member in cluster.members.values())
    run_until(cluster, start_ms + 2800)
    for member in cluster.members.values():
        assert member.node_at("/x") is None
        (last,) = [event for event in member.store.history if event.action == "expire"]
        assert (last.node.key, last.node.modified_index) == ("/1/x", 2)
    assert len({member.store.digest() for member in cluster.members.values()}) == 1


def test_leader_proposes_an_expiry_every_500_ms_while_a_key_has_a_ttl(make_cluster):
    cluster = make_cluster()
    leader = cluster.elect(1)
    run_until(cluster, cluster.now + 2000)
    assert expiry_cutoffs(leader) == []
    put_key(cluster, ttl=2)
    run_until(cluster, cluster.now + 5000)
    times = expiry_cutoffs(leader)
    assert [later - earlier for earlier, later in pairwise(times)] == (
        [SECOND // 2] * (len(times) - 1)
    )
    assert 4 <= len(times) <= 6
    assert leader.expiry_at is None


def test_no_member_expires_a_key_by_its_own_clock(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    put_key(cluster, ttl=1)
    for id in (2, 3):
        cluster.step(id, WallClockRead(cluster.now, 2_000_000_000_000))
        cluster.step(id, TimerFired(cluster.now))
        cluster.settle()
    assert all(member.node_at("/x") for member in cluster.members.values())


def test_key_expires_only_after_a_new_leader_is_elected(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    put_key(cluster, ttl=1)
    cluster.crash(1)
    cluster.now += 5000
    assert cluster.members[2].node_at("/x"), "without a leader no member says what time it is"
    cluster.elect(2)
    run_until(cluster, cluster.now + 1000)
    assert cluster.members[2].node_at("/x") is None
    assert cluster.members[3].node_at("/x") is None


def test_wall_clock_advances_with_the_member_clock_between_readings(make_cluster):
    cluster = make_cluster((1,))
    member = cluster.members[1]
    cluster.now = 100
    cluster.step(1, TimerFired(cluster.now))
    assert member.wall_ns == 1_500_000_000_100_000_000
    cluster.step(1, WallClockRead(cluster.now, 1_600_000_000_000))
    assert member.wall_ns == 1_600_000_000_000_000_000


def test_refresh_extends_the_ttl_keeps_the_value_and_notifies_no_watcher(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    put_key(cluster, ttl=2)
    cluster.submit(1, WatchRequest("/x", stream=True))
    request_id = cluster.submit(
        1, KeyRequest(Method.PUT, "/x", prev_exist=True, ttl=9, refresh=True)
    )
    cluster.settle()
    cluster.heartbeat()
    assert cluster.value(request_id) == "1"
    assert cluster.responses[request_id].event.node.ttl == 9
    assert not cluster.notices
    run_until(cluster, cluster.now + 3000)
    assert cluster.members[1].node_at("/x").value == "1"
    assert not cluster.notices
    run_until(cluster, cluster.now + 8000)
    # Twice, as a stream in etcd hears of the removal of its own key.
    assert [notice.event.action for notice in cluster.notices] == ["expire"] * 2


def test_watcher_is_notified_when_a_key_expires(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    put_key(cluster, ttl=1)
    watcher = cluster.submit(3, WatchRequest("/", recursive=True))
    run_until(cluster, cluster.now + 2000)
    (notice,) = cluster.notices
    assert (notice.request_id, notice.done) == (watcher, True)
    assert (notice.event.action, notice.event.node.key) == ("expire", "/x")
    assert notice.event.prev_node.value == "1"


def test_key_with_zero_ttl_expires_immediately(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    start_ms = cluster.now
    put_key(cluster, ttl=0)
    run_until(cluster, start_ms + 700)
    assert cluster.members[2].node_at("/x") is None


def test_ttl_deadlines_survive_a_crash_of_all_members(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    put_key(cluster, ttl=1)
    for id in (1, 2, 3):
        cluster.crash(id)
    for id in (1, 2, 3):
        cluster.start(id)
    cluster.elect(3)
    cluster.heartbeat()
    run_until(cluster, cluster.now + 2500)
    assert cluster.members[1].store.etcd_index == 2
    assert all(member.node_at("/x") is None for member in cluster.members.values())


def test_a_key_that_was_restored_from_a_snapshot_still_expires(make_cluster):
    cluster = make_cluster((1,), snapshot_entries=2, keep_entries=1)
    cluster.elect(1)
    put_key(cluster, ttl=30)
    for number in range(5):
        cluster.put(1, "/other", str(number))
        cluster.settle()
    cluster.crash(1)
    cluster.start(1)
    assert cluster.members[1].node_at("/x"), "it comes from the snapshot, not from the log"
    cluster.settle()
    cluster.elect(1)
    run_until(cluster, cluster.now + 31_000)
    assert cluster.members[1].node_at("/x") is None
