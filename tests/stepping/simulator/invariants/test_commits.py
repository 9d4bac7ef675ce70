"""G4, G5, G6, L1, L9: what must hold of commits, and that the judge sees when it does not."""

from learnetcd.etcd.member.effects import SyncWal, WriteWal
from learnetcd.etcd.member.inputs import ApplyDue, MessageReceived
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.etcd.raft.messages import AppendEntries, Heartbeat, InstallSnapshot, RequestVoteReply
from learnetcd.etcd.raft.roles import Leader


def commit_two_values(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.put(1, "b")
    cluster.settle()
    cluster.heartbeat(1)
    cluster.settle()


def write(cluster, member, *entries):
    cluster.raft(member).log.append(entries)
    cluster.observe(member, effects=(WriteWal(entries, None), SyncWal(99)))


def test_healthy_commits_break_nothing(cluster):
    commit_two_values(cluster)
    cluster.crash(1)
    cluster.elect(2)
    cluster.put(2, "c")
    cluster.settle()
    cluster.start(1)
    cluster.heartbeat(2)
    cluster.settle()
    cluster.heartbeat(2)
    cluster.settle()
    assert [cluster.raft(member).log.applied_index for member in (1, 2, 3)] == [3, 3, 3]
    assert cluster.violated == []
    for invariant in ("G4", "G5", "G6", "L1", "L9"):
        assert cluster.checker.check_count(invariant) > 0


def test_another_entry_at_a_committed_index_breaks_g4(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle(1, 2)
    write(cluster, 3, Entry(1, 2, b"other"))
    cluster.raft(3).log.commit_index = 1
    cluster.observe(3)
    assert (
        cluster.violation_message("G4")
        == "it committed entry 1 of term 2, but entry 1 of term 1 was already committed"
    )


def test_a_commit_index_beyond_the_log_breaks_g4(cluster):
    cluster.raft(3).log.commit_index = 4
    cluster.observe(3)
    assert cluster.violation_message("G4") == "it committed entry 4, past the end of its log"


def test_applying_what_is_not_committed_breaks_g4(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.raft(1).log.applied_index = 1
    cluster.observe(1, ApplyDue(cluster.at, 1))
    assert cluster.violation_message("G4") == "it applied entry 1, but its commit index is 0"


def test_applying_again_breaks_g4(cluster):
    commit_two_values(cluster)
    cluster.raft(2).log.applied_index = 1
    cluster.observe(2)
    assert cluster.violation_message("G4") == "its applied index fell from 2 to 1"


def test_applying_past_the_apply_limit_breaks_g4(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.put(1, "b")
    while cluster.raft(1).log.commit_index < 2:
        for member in (1, 2):
            cluster.sync(member)
        cluster.deliver_all()
    cluster.raft(1).log.applied_index = 2
    cluster.observe(1, ApplyDue(cluster.at, 1))
    assert cluster.violation_message("G4") == "it applied entry 2, past its limit of 1"


def test_a_snapshot_of_uncommitted_entries_breaks_g4(cluster):
    cluster.elect(1)
    snapshot = Snapshot(5, 1, Configuration((1, 2, 3)), cluster.members[1].store)
    cluster.feed(2, MessageReceived(cluster.at, InstallSnapshot(1, 2, 1, snapshot)))
    assert (
        cluster.violation_message("G4")
        == "its snapshot is at index 5, but the highest committed index is 0"
    )


def test_a_snapshot_of_another_history_breaks_g4(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle(1, 2)
    snapshot = Snapshot(1, 7, Configuration((1, 2, 3)), cluster.members[1].store)
    cluster.feed(3, MessageReceived(cluster.at, InstallSnapshot(1, 3, 1, snapshot)))
    assert (
        cluster.violation_message("G4")
        == "it committed entry 1 of term 7, but entry 1 of term 1 was already committed"
    )


def test_a_leader_without_a_committed_entry_breaks_g5(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle(1, 2)
    raft = cluster.raft(3)
    raft.term, raft.role = 2, Leader({}, 0)
    cluster.observe(3)
    assert cluster.violation_message("G5") == (
        "it was elected in term 2 without the committed entry 1 of term 1: "
        "its log ends at index 0, in term 0"
    )


def test_late_leader_of_an_older_term_may_lack_entries_committed_in_a_newer_term(cluster):
    cluster.campaign(3)
    cluster.sync(3)
    cluster.deliver_all(1, 3)
    cluster.sync(1)
    (late,) = [m for m in cluster.in_flight if isinstance(m, RequestVoteReply)]
    cluster.in_flight.clear()
    cluster.campaign(2)
    cluster.elect(2, 1, 2)
    cluster.put(2, "a")
    cluster.settle(1, 2)
    assert cluster.raft(2).term == 2
    assert cluster.raft(2).log.commit_index == 1
    cluster.feed(3, MessageReceived(cluster.at, late))
    assert isinstance(cluster.raft(3).role, Leader)
    assert cluster.raft(3).term == 1
    assert cluster.violated == []
    assert cluster.checker.check_count("G5") == 2


def test_voting_for_any_log_breaks_g5(cluster):
    cluster.disable_rule("up-to-date")
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle(1, 2)
    cluster.elect(3, 2, 3)
    assert "G5" in cluster.violated


def test_a_commit_that_only_one_disk_holds_breaks_g6(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.sync(1)
    cluster.raft(1).log.commit_index = 1
    cluster.observe(1)
    assert (
        cluster.violation_message("G6")
        == "it committed entry 1 of term 1, but only S1 had it on disk (2 needed)"
    )


def test_a_commit_that_one_half_of_a_joint_configuration_lacks_breaks_g6(make_cluster):
    cluster = make_cluster(members=(1, 2, 3, 4))
    cluster.elect(1)
    cluster.put(1, "a")
    raft = cluster.raft(1)
    raft.configuration = Configuration((1, 2), outgoing=(1, 3, 4))
    for member in (1, 2):
        cluster.sync(member)
        cluster.deliver_all()
    cluster.sync(2)
    assert cluster.checker.disks[2].last_index == 1
    assert raft.log.commit_index == 0  # our own code knows both halves
    raft.log.commit_index = 1
    cluster.observe(1)
    assert (
        cluster.violation_message("G6")
        == "it committed entry 1 of term 1, but only S1 had it on disk (2 needed)"
    )


def test_a_learners_copy_does_not_count(make_cluster):
    cluster = make_cluster(members=(1, 2, 3))
    cluster.elect(1)
    cluster.put(1, "a")
    raft = cluster.raft(1)
    raft.configuration = Configuration((1, 3), learners=(2,))
    cluster.sync(1)
    cluster.deliver_all()
    cluster.sync(2)
    raft.log.commit_index = 1
    cluster.observe(1)
    assert "only S1 had it on disk" in cluster.violation_message("G6")


def test_counting_the_leaders_copy_before_its_sync_breaks_g6(cluster):
    cluster.disable_rule("sync-before-counting")
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.deliver_all()
    cluster.sync(2)
    cluster.deliver_all()
    assert (
        cluster.violation_message("G6")
        == "it committed entry 1 of term 1, but only S2 had it on disk (2 needed)"
    )
    assert cluster.violated == ["L6", "G6"]


def test_committing_an_entry_of_an_older_term_breaks_l1(cluster):
    """The broken rule, and the beginning of Figure 8."""
    cluster.disable_rule("own-term")
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle(1)
    cluster.elect(2, 2, 3)
    cluster.crash(1)
    cluster.start(1)
    cluster.elect(1)  # in vain: S2 and S3 have voted in term 2
    cluster.elect(1)
    assert (
        cluster.violation_message("L1")
        == "it committed entry 1 of term 1 by counting replicas in term 3"
    )


def test_a_follower_that_commits_past_the_entries_of_the_message_breaks_l9(cluster):
    cluster.elect(1)
    write(cluster, 2, Entry(1, 1, b"a"), Entry(2, 1, b"b"), Entry(3, 1, b"stale"))
    append = AppendEntries(1, 2, 1, 1, 1, (Entry(2, 1, b"b"),), 3)
    cluster.raft(2).log.commit_index = 3
    cluster.observe(2, MessageReceived(cluster.at, append))
    assert cluster.violation_message("L9") == "it committed entry 3, but has verified only up to 2"


def test_a_follower_that_commits_by_a_heartbeat_what_it_never_acknowledged_breaks_l9(cluster):
    cluster.elect(1)
    write(cluster, 2, Entry(1, 1, b"a"))
    cluster.raft(2).log.commit_index = 1
    cluster.observe(2, MessageReceived(cluster.at, Heartbeat(1, 2, 1, 1)))
    assert cluster.violation_message("L9") == "it committed entry 1, but has verified only up to 0"


def test_acknowledgements_to_an_earlier_leader_verify_nothing(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    while not any(m.sender == 2 and m.receiver == 1 for m in cluster.in_flight):
        for member in (1, 2):
            cluster.sync(member)
        if not any(m.sender == 2 and m.receiver == 1 for m in cluster.in_flight):
            cluster.deliver_all()
    raft = cluster.raft(2)
    raft.term, raft.log.commit_index = 2, 1
    cluster.observe(2, MessageReceived(cluster.at, Heartbeat(3, 2, 2, 1)))
    assert cluster.violation_message("L9") == "it committed entry 1, but has verified only up to 0"
