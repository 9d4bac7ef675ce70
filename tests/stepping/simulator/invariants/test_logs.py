"""G3, L4, L6: what must hold of logs, and that the judge sees when it does not."""

from dataclasses import replace

import pytest

import learnetcd
from learnetcd.etcd.member.effects import SaveSnapshot, SyncWal, WriteWal
from learnetcd.etcd.member.inputs import MessageReceived, WalSynced
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.raft.messages import AppendEntries
from learnetcd.etcd.raft.progress import Inflight, Progress
from learnetcd.etcd.raft.roles import Leader


def write(cluster, member, *entries, batch=99):
    """Put entries into a member's log behind its back, as far as the judge can see."""
    cluster.raft(member).log.append(entries)
    cluster.observe(member, effects=(WriteWal(entries, None), SyncWal(batch)))


def commit_three_values(cluster):
    cluster.elect(1)
    for value in "abc":
        cluster.put(1, value)
    cluster.settle()


def test_healthy_logs_break_nothing(cluster):
    commit_three_values(cluster)
    cluster.put(1, "lost")  # S1 alone has it
    cluster.settle(1)
    cluster.elect(2, 2, 3)
    cluster.put(2, "kept")
    cluster.settle(2, 3)
    cluster.heartbeat(2)
    cluster.settle()
    assert cluster.raft(1).log.last_term == 2
    assert cluster.violated == []
    assert all(cluster.checker.check_count(invariant) > 0 for invariant in ("G3", "L4", "L6"))


def test_the_same_index_and_term_with_different_contents_breaks_g3(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle(1)
    write(cluster, 2, Entry(1, 1, b"another"))
    assert (
        cluster.violation_message("G3")
        == "its entry 1 of term 1 has different contents in another log"
    )


def test_the_same_entry_after_different_prefixes_breaks_g3(cluster):
    write(cluster, 1, Entry(1, 1), Entry(2, 3))
    write(cluster, 2, Entry(1, 2), Entry(2, 3))
    assert cluster.violation_message("G3") == (
        "its entry 2 of term 3 follows an entry from term 2, "
        "but in another log it follows one from term 1"
    )


def test_a_stale_tail_after_a_new_entry_breaks_g3(cluster):
    """The new entry is written in the middle, and what stood behind it is left there."""
    write(cluster, 2, Entry(1, 1), Entry(2, 1), Entry(3, 1))
    log = cluster.raft(2).log
    tail = log.entries(3, 3)
    log.append((Entry(2, 2),))
    log.append(tail)
    cluster.observe(2, effects=(WriteWal((Entry(2, 2),), None), SyncWal(100)))
    assert "3 of term 1 follows an entry from term 2" in cluster.violation_message("G3")


def test_differing_entries_of_different_terms_violate_no_invariant(cluster):
    write(cluster, 1, Entry(1, 1, b"a"), Entry(2, 1, b"b"))
    write(cluster, 2, Entry(1, 2, b"c"))
    write(cluster, 3, Entry(1, 1, b"a"))
    assert cluster.violated == []


def test_a_log_recovered_with_a_stale_tail_breaks_g3(cluster):
    """A disk that kept entries behind a snapshot of another log would give them back like this."""
    write(cluster, 2, Entry(1, 1), Entry(2, 1), Entry(3, 1))
    cluster.crash(2)
    configuration = Configuration((1, 2, 3))
    cluster.disks[2].records = [
        Snapshot(2, 2, configuration, cluster.members[1].store),
        Entry(3, 1),
    ]
    cluster.disks[2].synced = 2
    cluster.start(2)
    assert "3 of term 1 follows an entry from term 2" in cluster.violation_message("G3")


def test_removing_entries_without_a_conflict_breaks_l4(cluster):
    """A late append carries entry 1; entry 2 came since, and is durable."""
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.put(1, "b")
    appends = [message for message in cluster.in_flight if message.receiver == 2]
    for append in appends:
        cluster.feed(2, MessageReceived(cluster.at, append))
    cluster.sync(2)
    assert cluster.checker.disks[2].last_index == 2
    cluster.disable_rule("truncate-on-conflict")
    cluster.feed(2, MessageReceived(cluster.at, appends[0]))
    cluster.sync(2)
    assert cluster.violation_message("L4") == (
        "rewriting the existing entry 1@1 removed entry 2 from the disk"
    )


def test_removing_conflicting_entries_is_allowed(cluster):
    write(cluster, 2, Entry(1, 1), Entry(2, 1), Entry(3, 1))
    cluster.observe(2, WalSynced(cluster.at, 99))
    write(cluster, 2, Entry(2, 2), batch=100)
    cluster.observe(2, WalSynced(cluster.at, 100))
    assert cluster.violated == []


def test_a_gap_on_the_disk_breaks_l4(cluster):
    cluster.observe(2, effects=(WriteWal((Entry(5, 1),), None), SyncWal(1)))
    cluster.observe(2, WalSynced(cluster.at, 1))
    assert "entry 5 was written outside" in cluster.violation_message("L4")


def test_a_snapshot_that_removes_a_matching_suffix_breaks_l4(cluster):
    write(cluster, 2, Entry(1, 1), Entry(2, 1), Entry(3, 1))
    snapshot = Snapshot(2, 1, Configuration((1, 2, 3)))
    cluster.observe(2, effects=(SaveSnapshot(snapshot, own=False), SyncWal(100)))
    cluster.observe(2, WalSynced(cluster.at, 100))
    assert cluster.violation_message("L4") == (
        "a snapshot of the same log at 2@1 removed entry 3 from the disk"
    )


def test_a_snapshot_older_than_what_is_applied_breaks_l4(cluster):
    commit_three_values(cluster)
    snapshot = Snapshot(2, 1, Configuration((1, 2, 3)))
    cluster.observe(2, effects=(SaveSnapshot(snapshot, own=False), SyncWal(100)))
    assert (
        cluster.violation_message("L4")
        == "it installed a snapshot at index 2, but had already applied entry 3"
    )


def test_a_restart_without_a_durable_entry_breaks_l4(cluster):
    commit_three_values(cluster)
    cluster.crash(2)
    disk = cluster.disks[2]
    disk.records = [
        replace(r, commit_index=0) if isinstance(r, HardState) else r
        for r in disk.records
        if not (isinstance(r, Entry) and r.index == 3)
    ]
    disk.synced = len(disk.records)
    cluster.start(2)
    assert (
        cluster.violation_message("L4")
        == "entry 3 of term 1 was durable, but is missing after the restart"
    )


def test_unsynced_records_that_survive_may_replace_a_durable_entry(cluster):
    write(cluster, 2, Entry(1, 1), Entry(2, 1))
    cluster.observe(2, WalSynced(cluster.at, 99))
    write(cluster, 2, Entry(2, 2), batch=100)
    cluster.crash(2)
    cluster.disks[2].records = [cluster.disks[1].records[0], Entry(1, 1), Entry(2, 2)]
    cluster.disks[2].synced = 3
    cluster.start(2)
    assert cluster.violated == []


def test_a_leader_whose_log_shrinks_breaks_l6(cluster):
    commit_three_values(cluster)
    cluster.raft(1).log._entries.truncate(3)
    cluster.observe(1)
    assert cluster.violation_message("L6") == "it cut its log from 3 to 2 as leader"


def test_a_leader_that_writes_over_its_own_entries_breaks_l6(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.put(1, "b")
    write(cluster, 1, Entry(2, 1, b"other"))
    assert cluster.violation_message("L6") == "it overwrote its own entry 2 while it was leader"


def test_a_decreasing_match_index_breaks_l6(cluster):
    commit_three_values(cluster)
    cluster.raft(1).role.progress[2].match_index = 1
    cluster.observe(1)
    assert cluster.violation_message("L6") == "the match index of S2 fell from 3 to 1"


def test_a_readded_member_may_restart_its_match_index(cluster):
    """Both changes may be applied in one step, and the configuration is as it was before."""
    commit_three_values(cluster)
    raft = cluster.raft(1)
    raft.configuration = replace(raft.configuration)
    raft.role.progress[2].match_index = 0
    cluster.observe(1)
    assert cluster.violated == []


def test_a_match_index_beyond_the_peers_disk_breaks_l6(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.raft(1).role.progress[2].match_index = 1
    cluster.observe(1)
    assert cluster.violation_message("L6") == (
        "it believes that S2 has entry 1 of term 1, but that disk has nothing there"
    )


def test_a_match_index_kept_from_an_earlier_leadership_breaks_l6(cluster):
    """S1 led term 1, another leader replaced S2's entry, and now S1 leads term 3."""
    write(cluster, 1, Entry(1, 1))
    write(cluster, 2, Entry(1, 2))
    cluster.observe(2, WalSynced(cluster.at, 99))
    raft = cluster.raft(1)
    kept = Progress(2, Inflight(1, 1))
    kept.match_index = 1
    raft.term, raft.role = 3, Leader({2: kept}, 0)
    cluster.observe(1)
    assert (
        cluster.violation_message("L6")
        == "it believes that S2 has entry 1 of term 1, but that disk has 1@2 there"
    )


def test_a_delayed_append_breaks_nothing(cluster):
    commit_three_values(cluster)
    old = AppendEntries(1, 2, 1, 0, 0, cluster.raft(1).log.entries(1, 2), 0)
    cluster.feed(2, MessageReceived(cluster.at, old))
    cluster.settle()
    assert cluster.violated == []


@pytest.mark.parametrize("fault", ["torn", "full"])
def test_a_sync_counts_even_if_the_next_write_fails_in_the_same_step(fault):
    cluster = learnetcd.Cluster(3, wait_for_disk=True)
    cluster.put("x", "1")
    cluster.run(ms=300)
    follower = cluster.followers[0]
    follower.hold("synced")
    cluster.put("x", "2")
    cluster.put("x", "3")
    follower.fail_disk(fault)
    follower.release("synced")
    cluster.run(ms=300)
    assert follower.crashed
    assert cluster.violations == []
