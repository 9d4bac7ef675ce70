"""L7, L10: one change at a time, and one configuration at one place in the log."""

from learnetcd.etcd.member.effects import SyncWal, WriteWal
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.etcd.raft.entry import Entry

ADD_4 = ConfigChange((Change(ChangeKind.ADD_VOTER, 4),))
ADD_5 = ConfigChange((Change(ChangeKind.ADD_VOTER, 5),))


def test_healthy_changes_break_nothing(make_cluster):
    cluster = make_cluster("etcd-3.3", snapshot_entries=4, keep_entries=0)
    cluster.elect(1)
    cluster.add_empty_member(4)
    cluster.change(1, ChangeKind.ADD_LEARNER, 4)
    cluster.settle()
    cluster.change(1, ChangeKind.ADD_VOTER, 4)
    cluster.settle()
    cluster.crash(2)
    cluster.change(1, ChangeKind.REMOVE, 2)
    for value in "abcde":
        cluster.put(1, value)
        cluster.settle()
    cluster.crash(1)
    cluster.start(1)
    for _ in range(3):
        cluster.heartbeat(3)
        cluster.settle()
    configurations = [cluster.raft(member).configuration for member in (1, 3, 4)]
    assert configurations == [Configuration((1, 3, 4))] * 3
    assert cluster.raft(3).log.snapshot_index > 0
    assert cluster.violated == []
    assert cluster.checker.check_count("L7") == 3
    assert cluster.checker.check_count("L10") > 0


def test_starting_two_changes_breaks_l7(cluster):
    cluster.elect(1)
    cluster.disable_rule("one-change")
    cluster.change(1, ChangeKind.ADD_VOTER, 4)
    cluster.change(1, ChangeKind.ADD_VOTER, 5)
    assert cluster.violation_message("L7") == (
        "it appended a membership change at index 2 before applying the one at index 1"
    )


def test_a_pending_change_from_the_previous_leader_counts_for_l7(cluster):
    """S24: the second leader has a change in its log that it did not make."""
    cluster.elect(1)
    cluster.change(1, ChangeKind.ADD_VOTER, 4)
    cluster.deliver_all()
    cluster.in_flight.clear()
    cluster.sync(2)
    cluster.in_flight.clear()
    cluster.elect(2, 2, 3)
    cluster.disable_rule("one-change")
    cluster.change(2, ChangeKind.REMOVE, 1)
    assert cluster.violation_message("L7").endswith("before applying the one at index 1")


def test_a_follower_may_hold_two_changes(cluster):
    entries = (Entry(1, 1, ADD_4), Entry(2, 1, ADD_5))
    cluster.raft(2).log.append(entries)
    cluster.observe(2, effects=(WriteWal(entries, None), SyncWal(1)))
    assert cluster.violated == []


def test_a_change_that_was_removed_with_the_tail_is_forgotten(cluster):
    entries = (Entry(1, 0, ADD_4),)
    cluster.raft(1).log.append(entries)
    cluster.observe(1, effects=(WriteWal(entries, None), SyncWal(90)))
    cluster.raft(1).log.append((Entry(1, 1),))
    cluster.observe(1, effects=(WriteWal((Entry(1, 1),), None), SyncWal(91)))
    cluster.sync(1)
    cluster.elect(1)
    cluster.change(1, ChangeKind.ADD_VOTER, 4)
    assert "L7" not in cluster.violated
    assert cluster.checker.check_count("L7") == 1


def test_a_configuration_that_differs_from_the_log_breaks_l10(cluster):
    cluster.elect(1)
    cluster.raft(2).configuration = Configuration((1, 2))
    cluster.observe(2)
    assert (
        cluster.violation_message("L10")
        == "its configuration at index 0 is voters=(1 2), not voters=(1 2 3)"
    )


def test_a_change_that_takes_effect_before_it_is_applied_breaks_l10(cluster):
    cluster.elect(1)
    cluster.change(1, ChangeKind.ADD_VOTER, 4)
    cluster.raft(1).configuration = Configuration((1, 2, 3, 4))
    cluster.observe(1)
    assert "not voters=(1 2 3)" in cluster.violation_message("L10")


def test_a_new_member_without_a_configuration_breaks_l10(cluster):
    """It would apply "add S4", be its own only voter, and elect itself."""
    cluster.elect(1)
    cluster.add_empty_member(4)
    assert cluster.violated == []
    cluster.crash(4)
    cluster.checker.disks.pop(4)
    cluster.disks[4].records.clear()
    cluster.disks[4].synced = 0
    cluster.start(4)
    assert (
        cluster.violation_message("L10")
        == "its configuration at index 0 is voters=(), not voters=(1 2 3)"
    )
