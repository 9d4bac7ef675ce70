"""Snapshots: a member's own, and those that come from the leader."""

from learnetcd.etcd.member.effects import SaveSnapshot, SyncWal, WriteWal
from learnetcd.etcd.member.inputs import SnapshotSaved
from learnetcd.etcd.member.request import MembershipRequest, Outcome, ReadKind
from learnetcd.etcd.raft import (
    Change,
    ChangeKind,
    ConfigChange,
    Configuration,
    Snapshot,
    StoredState,
)
from learnetcd.etcd.raft.messages import InstallSnapshot


def write(cluster, member: int, count: int) -> None:
    for number in range(count):
        cluster.put(member, f"/k{number % 3}", str(number))
        cluster.settle()


# --- its own ------------------------------------------------------------------------------------


def test_member_takes_a_snapshot_after_snapshot_entries_is_exceeded(make_cluster):
    """Etcd with --snapshot-count 5 takes them at 6, 12, 18, ..."""
    cluster = make_cluster((1,), snapshot_entries=5, keep_entries=2)
    cluster.elect(1)
    write(cluster, 1, 20)
    taken = [
        effect.snapshot.index
        for _, effects in cluster.history[1]
        for effect in effects
        if isinstance(effect, SaveSnapshot)
    ]
    assert taken == [6, 12, 18]


def test_log_is_compacted_only_when_the_snapshot_is_durable(make_cluster):
    cluster = make_cluster((1,), snapshot_entries=5, keep_entries=2)
    cluster.elect(1)
    write(cluster, 1, 4)
    cluster.put(1, "/x", "1")
    cluster.sync(1)
    cluster.apply(1)
    log = cluster.members[1].raft.log
    assert cluster.members[1].own_snapshot is not None
    assert log.first_index == 1
    cluster.save_snapshot(1)
    assert cluster.members[1].own_snapshot is None
    assert log.first_index == 6 - 2 + 1  # two entries are kept for slow followers
    assert log.snapshot.index == 6


def test_snapshot_is_unaffected_by_later_writes(make_cluster):
    cluster = make_cluster((1,), snapshot_entries=5, keep_entries=0)
    cluster.elect(1)
    write(cluster, 1, 5)
    snapshot = cluster.members[1].raft.log.snapshot
    digest = snapshot.state.digest()
    assert digest == cluster.members[1].store.digest()
    write(cluster, 1, 3)
    assert snapshot.state.digest() == digest != cluster.members[1].store.digest()


def test_one_snapshot_is_saved_at_a_time(make_cluster):
    cluster = make_cluster((1,), snapshot_entries=5, keep_entries=0)
    cluster.elect(1)
    for number in range(20):
        cluster.put(1, "/x", str(number))
        cluster.sync(1)
        cluster.apply(1)
    assert [snapshot.index for snapshot in cluster.snapshots[1]] == [6]
    cluster.save_snapshot(1)
    write(cluster, 1, 1)
    assert cluster.members[1].raft.log.snapshot.index == 22


def test_snapshot_holds_the_configuration_at_its_index(make_cluster):
    cluster = make_cluster(snapshot_entries=3, keep_entries=0)
    cluster.elect(1)
    add = ConfigChange((Change(ChangeKind.ADD_LEARNER, 4),))
    cluster.submit(1, MembershipRequest(add))
    cluster.settle()
    write(cluster, 1, 2)
    snapshot = cluster.leader.raft.log.snapshot
    assert snapshot.index == 4
    assert snapshot.configuration.learners == (4,)


def test_unexpected_snapshot_saved_input_has_no_effect(make_cluster):
    cluster = make_cluster((1,))
    cluster.elect(1)
    assert cluster.step(1, SnapshotSaved(cluster.now, 7)) == []


# --- from the leader ----------------------------------------------------------------------------


def cluster_with_lagging_follower(make_cluster, writes: int = 10):
    """S3 was away, the log that it needs is gone: S1 sends its snapshot at 12."""
    cluster = make_cluster(snapshot_entries=5, keep_entries=1)
    cluster.elect(1)
    write(cluster, 1, 2)
    cluster.heartbeat()
    cluster.isolated = {3}
    write(cluster, 1, writes)
    cluster.isolated = set()
    assert cluster.leader.raft.log.first_index > cluster.members[3].raft.log.last_index + 1
    return cluster


def deliver_snapshot(cluster) -> None:
    cluster.slow_disks = {3}
    for _ in range(20):
        cluster.heartbeat()
        if any(isinstance(r, SaveSnapshot) and not r.own for r in cluster.disks[3].records):
            return
    raise AssertionError("no snapshot arrived")


def test_entries_after_an_in_flight_snapshot_are_not_compacted(make_cluster):
    """Otherwise the next snapshot would have to follow, and the next, for ever."""
    cluster = cluster_with_lagging_follower(make_cluster)
    while not (cluster.messages and isinstance(cluster.messages[0], InstallSnapshot)):
        if cluster.messages:
            cluster.deliver()
        else:
            cluster.fire_timer(1)
    in_flight = cluster.messages.popleft()
    needed_next = in_flight.snapshot.index + 1
    write(cluster, 1, 20)
    assert cluster.leader.snapshot_index > needed_next + 10
    assert cluster.leader.raft.log.first_index <= needed_next
    cluster.messages.append(in_flight)
    cluster.heartbeat(3)
    assert cluster.members[3].store.digest() == cluster.leader.store.digest()
    records = cluster.disks[3].records
    assert sum(isinstance(record, SaveSnapshot) and not record.own for record in records) == 1
    write(cluster, 1, 6)
    assert cluster.leader.raft.log.first_index > needed_next


def test_the_store_is_replaced_when_the_snapshot_is_durable_and_not_before(make_cluster):
    cluster = cluster_with_lagging_follower(make_cluster)
    old = cluster.members[3].store.digest()
    deliver_snapshot(cluster)
    assert cluster.members[3].store.digest() == old
    assert cluster.members[3].applied_index == 3
    cluster.slow_disks = set()
    cluster.settle()
    cluster.heartbeat(3)
    assert cluster.members[3].store.digest() == cluster.leader.store.digest()
    assert cluster.members[3].applied_index == cluster.leader.applied_index


def test_the_snapshot_is_written_before_the_hard_state_that_refers_to_it(make_cluster):
    """Etcd issue 10219: a crash between the two must not leave a commit index beyond the log."""
    cluster = cluster_with_lagging_follower(make_cluster)
    deliver_snapshot(cluster)
    effects = next(
        effects
        for _, effects in cluster.history[3]
        if any(isinstance(effect, SaveSnapshot) and not effect.own for effect in effects)
    )
    kinds = [type(effect) for effect in effects]
    assert kinds.index(SaveSnapshot) < kinds.index(WriteWal) < kinds.index(SyncWal)


def test_crash_before_the_snapshot_is_durable_recovers_the_old_store(make_cluster):
    cluster = cluster_with_lagging_follower(make_cluster)
    deliver_snapshot(cluster)
    durable_index = 3
    cluster.crash(3)
    cluster.start(3)
    cluster.slow_disks = set()
    assert cluster.disks[3].recover().snapshot.index == 0
    assert cluster.members[3].raft.log.last_index == durable_index
    assert cluster.members[3].store.etcd_index == 0
    cluster.settle()
    cluster.heartbeat(5)
    assert cluster.members[3].store.digest() == cluster.leader.store.digest()


def test_crash_after_the_snapshot_is_durable_recovers_the_new_store(make_cluster):
    cluster = cluster_with_lagging_follower(make_cluster)
    deliver_snapshot(cluster)
    cluster.disks[3].synced = len(cluster.disks[3].records)  # and the power fails before WalSynced
    cluster.crash(3)
    cluster.start(3)
    cluster.slow_disks = set()
    snapshot = cluster.disks[3].recover().snapshot
    assert cluster.members[3].applied_index == snapshot.index > 3
    assert cluster.members[3].store.digest() == snapshot.state.digest()
    cluster.settle()
    cluster.heartbeat(5)
    assert cluster.members[3].store.digest() == cluster.leader.store.digest()


def test_snapshot_is_acknowledged_only_when_it_is_durable(make_cluster):
    cluster = cluster_with_lagging_follower(make_cluster)
    deliver_snapshot(cluster)
    assert cluster.leader.raft.role.progress[3].match_index == 3
    cluster.slow_disks = set()
    cluster.settle()
    assert cluster.leader.raft.role.progress[3].match_index >= 12


def test_entries_that_waited_to_be_applied_are_not_applied_after_the_snapshot(make_cluster):
    """Otherwise a change of members that the snapshot already holds would act twice."""
    cluster = make_cluster(snapshot_entries=5, keep_entries=1)
    cluster.elect(1)
    cluster.slow_stores = {3}
    changes = (Change(ChangeKind.ADD_LEARNER, 4), Change(ChangeKind.ADD_LEARNER, 5))
    cluster.submit(1, MembershipRequest(ConfigChange(changes)))
    cluster.settle()
    cluster.heartbeat()
    follower = cluster.members[3]
    assert len(follower.apply_queue) >= 2
    queued_through = cluster.applies[3]
    cluster.isolated = {3}
    write(cluster, 1, 12)
    cluster.isolated = set()
    deliver_snapshot(cluster)
    assert len(follower.apply_queue) == 0
    cluster.apply(3, queued_through)  # the driver was told of them, and comes late
    assert follower.applied_index == 1
    cluster.slow_disks, cluster.slow_stores = set(), set()
    cluster.settle()
    cluster.heartbeat(5)
    assert follower.raft.configuration == cluster.leader.raft.configuration
    assert follower.store.digest() == cluster.leader.store.digest()
    assert follower.applied_index == cluster.leader.applied_index


def test_request_applied_through_a_snapshot_gets_no_response(make_cluster):
    """It was applied, but not here: the result of that entry is in no snapshot."""
    cluster = make_cluster(snapshot_entries=5, keep_entries=1, request_timeout_ms=100_000)
    cluster.elect(1)
    cluster.slow_stores = {3}
    request = cluster.put(3, "/mine", "1")
    cluster.settle()
    cluster.heartbeat()
    cluster.isolated = {3}
    write(cluster, 1, 12)
    cluster.isolated = set()
    deliver_snapshot(cluster)
    cluster.slow_disks, cluster.slow_stores = set(), set()
    cluster.settle()
    cluster.heartbeat(3)
    assert cluster.value(cluster.get(3, "/mine")) == "1"
    assert request not in cluster.responses
    assert request in cluster.members[3].waiting


def test_new_member_gets_a_snapshot_that_includes_it(make_cluster):
    """The last snapshot on disk is of a time when S4 was no member: it would refuse that one."""
    cluster = make_cluster(snapshot_entries=5, keep_entries=0)
    cluster.elect(1)
    write(cluster, 1, 9)
    assert cluster.leader.raft.log.snapshot_index == 6
    cluster.add(4, StoredState(Snapshot(0, 0, Configuration((1, 2, 3), learners=(4,)))))
    add = ConfigChange((Change(ChangeKind.ADD_LEARNER, 4),))
    cluster.submit(1, MembershipRequest(add))
    cluster.settle()
    cluster.heartbeat(2)
    assert cluster.members[4].store.digest() == cluster.leader.store.digest()
    assert cluster.members[4].raft.configuration.learners == (4,)
    assert cluster.leader.raft.log.snapshot_index == 6  # forgetting still waits for the disk


def test_member_added_during_a_snapshot_save_catches_up(make_cluster):
    cluster = make_cluster(snapshot_entries=5, keep_entries=0)
    cluster.elect(1)
    cluster.slow_disks = {1}
    for number in range(5):
        cluster.put(1, "/x", str(number))
    cluster.settle()
    while cluster.syncs[1]:
        cluster.sync(1)
        cluster.settle()
    assert cluster.leader.own_snapshot.index == 6
    cluster.add(4, StoredState(Snapshot(0, 0, Configuration((1, 2, 3), learners=(4,)))))
    cluster.isolated = {4}
    cluster.submit(1, MembershipRequest(ConfigChange((Change(ChangeKind.ADD_LEARNER, 4),))))
    while cluster.syncs[1] or cluster.messages:
        cluster.settle()
        if cluster.syncs[1]:
            cluster.sync(1)
    cluster.settle()
    cluster.isolated, cluster.slow_disks = set(), set()
    cluster.settle()
    assert cluster.leader.raft.log.first_index == 7
    cluster.heartbeat(3)
    assert cluster.members[4].store.digest() == cluster.leader.store.digest()


def test_pending_read_is_served_from_an_installed_snapshot(make_cluster):
    cluster = cluster_with_lagging_follower(make_cluster, writes=9)
    request = cluster.get(3, "/k0", ReadKind.INDEX)
    deliver_snapshot(cluster)
    assert cluster.members[3].fresh_reads == {request: 12}
    assert request not in cluster.responses
    # No entry is left to be applied: it is the snapshot that has what was asked for.
    cluster.sync(3)
    assert cluster.responses[request].outcome is Outcome.DONE
    assert cluster.value(request) == cluster.value(cluster.get(1, "/k0"))


def test_store_restored_from_a_snapshot_does_not_modify_the_snapshot(make_cluster):
    """In the simulator sender and receiver hold the very same snapshot."""
    cluster = cluster_with_lagging_follower(make_cluster)
    deliver_snapshot(cluster)
    cluster.slow_disks = set()
    cluster.settle()
    snapshot = next(
        input.message.snapshot
        for input, _ in cluster.history[3]
        if hasattr(input, "message") and isinstance(input.message, InstallSnapshot)
    )
    digest = snapshot.state.digest()
    write(cluster, 1, 3)
    cluster.heartbeat(3)
    assert snapshot.state.digest() == digest
    assert cluster.members[3].store.digest() == cluster.leader.store.digest() != digest


def test_a_member_restarts_from_its_own_snapshot_and_the_log_after_it(make_cluster):
    cluster = make_cluster((1,), snapshot_entries=5, keep_entries=1)
    cluster.elect(1)
    write(cluster, 1, 9)
    digest = cluster.members[1].store.digest()
    cluster.crash(1)
    cluster.start(1)
    assert cluster.members[1].applied_index == 6
    assert cluster.applies[1] == 9  # the disk knows that much to be committed; 10 it does not
    cluster.settle()
    cluster.elect(1)  # its first entry commits the older one along with it: Raft §5.4.2
    assert cluster.members[1].store.digest() == digest
