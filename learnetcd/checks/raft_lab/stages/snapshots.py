"""The tests of the fourth stage, snapshots. No earlier stage takes one."""

from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.progress import Goal
from learnetcd.checks.raft_lab.stages import late_replies
from learnetcd.checks.raft_lab.stages.elections import first_leader, rival_asks_again
from learnetcd.checks.raft_lab.stages.lab_test import CATCH_UP_MESSAGES, FAULTS, Stage
from learnetcd.checks.raft_lab.stages.replication import (
    diverge,
    lagging_follower,
    lose_one_message,
    lost_replies,
)

STAGE = Stage(has_log=True)


def _kinds_sent(run: Driver) -> set[str]:
    """Return the kinds of message sent so far.

    Students may name their own messages, so a snapshot is recognized as a kind that first appears
    after a compaction.
    """
    return {packet.kind for packet in run.cluster.messages}


@STAGE.test("replication continues after a snapshot")
def _all_compact(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=2)
    run.propose("m1")
    run.compact("m1", "m2", "m3")


@STAGE.test("a lagging follower needs the snapshot")
def _follower_needs_snapshot(run: Driver) -> None:
    lagging_follower(run)
    run.compact("m1", "m2")


@STAGE.test(
    "any one message is lost while a snapshot is sent",
    Goal(absent="m2"),
    seeds=2 * CATCH_UP_MESSAGES,
)
def _loss_during_snapshot(run: Driver) -> None:
    _follower_needs_snapshot(run)
    lose_one_message(run, "m1", "m3")


@STAGE.test("snapshots are lost, but the other requests arrive")
def _lost_snapshots(run: Driver) -> None:
    lagging_follower(run)
    usual_kinds = _kinds_sent(run)
    run.compact("m1")
    for _ in range(3):
        since = run.cluster.next_id
        run.propose("m1")
        run.time_out("m1", "m1")
        for packet in run.in_flight("m1", "m3"):
            if packet.cause >= since and packet.kind in usual_kinds:
                run.deliver(packet)
        run.deliver_link("m3", "m1")


@STAGE.test("a rival asks a voter that has the winner's snapshot", seeds=4)
def _snapshot_before_rival(run: Driver) -> None:
    rival_asks_again(run, compacts=True)


@STAGE.test("a member whose log is only a snapshot votes")
def _compacted_voter(run: Driver) -> None:
    _follower_needs_snapshot(run)
    run.elect("m3", "m2")


@STAGE.test("a shorter log of the same term asks a snapshot for its vote")
def _compacted_voter_of_same_term(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.replicate("m1", "m2", commands=1)
    run.compact("m2")
    run.elect("m3", "m2")


@STAGE.test("all members restart from snapshots")
def _restart_from_snapshots(run: Driver) -> None:
    _all_compact(run)
    run.replicate("m1", "m2", "m3")
    run.restart("m1", "m2", "m3")


@STAGE.test("a follower restarts after installing a snapshot")
def _restart_after_install(run: Driver) -> None:
    _follower_needs_snapshot(run)
    run.replicate("m1", "m3", until=lambda: run.members["m3"].snapshot.index > 0)
    run.restart("m3")


@STAGE.test("a snapshot replaces conflicting entries")
def _snapshot_over_conflict(run: Driver) -> None:
    diverge(run)
    run.compact("m2")
    run.replicate("m2", "m1")
    run.restart("m1")


@STAGE.test("old snapshots and entries arrive again")
def _repeated_snapshot(run: Driver) -> None:
    _follower_needs_snapshot(run)
    run.replicate("m1", "m3")
    run.replicate("m1", "m3", commands=2)
    run.repeat_link("m1", "m3")
    run.compact("m3")
    run.repeat_link("m1", "m3")


@STAGE.test("a late snapshot reaches a follower that has later entries")
def _late_snapshot(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.propose("m1")
    run.time_out("m1")
    run.deliver_link("m1", "m2")
    run.propose("m1")
    run.time_out("m1")
    requests = run.in_flight("m1", "m3")
    for packet in requests[-1:] + requests:  # a leader that sends ahead needs a rejection
        run.deliver(packet)
    run.deliver_link("m2", "m1")
    usual_kinds = _kinds_sent(run)
    since = run.cluster.next_id
    run.compact("m1")
    for packet in run.in_flight("m3", "m1"):
        run.time_out("m1")
        run.deliver(packet)
    late = [packet for packet in run.in_flight("m1", "m3") if packet.cause >= since]
    for packet in sorted(late, key=lambda packet: packet.kind in usual_kinds):  # snapshots first
        run.deliver(packet)
    run.restart("m3")


@STAGE.test("a voter takes a snapshot and restarts")
def _vote_survives_snapshot(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.time_out("m2", "m3")
    run.deliver_link("m2", "m1")
    run.deliver_link("m1", "m2")
    run.compact("m1")
    run.deliver_link("m3", "m1")
    run.restart("m1")
    run.repeat_link("m3", "m1")
    run.deliver_link("m1", "m3")


@STAGE.test("a follower takes a snapshot of entries that the leader resends")
def _snapshot_ahead_of_leader(run: Driver) -> None:
    lost_replies(run)
    run.compact("m3")


@STAGE.test("entries are replaced after a snapshot")
def _conflict_after_snapshot(run: Driver) -> None:
    diverge(run)
    run.compact("m1")
    run.replicate("m2", "m1")
    run.restart("m1")


@STAGE.test("old entries arrive right after a snapshot")
def _entries_after_install(run: Driver) -> None:
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=3)
    run.compact("m1")
    old_requests = [packet for packet in run.cluster.messages if packet.link == ("m1", "m3")]
    run.replicate("m1", "m3", until=lambda: run.members["m3"].snapshot.index > 0)
    for packet in old_requests:
        run.deliver(packet)


@STAGE.test("two snapshots arrive in the wrong order")
def _reordered_snapshots(run: Driver) -> None:
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=1)
    usual_kinds = _kinds_sent(run)
    run.deliver_latest("m1", "m3")
    for _ in range(2):
        run.replicate("m1", "m2", commands=1)
        run.compact("m1")
        run.repeat_link("m3", "m1")
        run.time_out("m1")
    for packet in reversed(run.in_flight("m1", "m3")):
        if packet.kind not in usual_kinds:
            run.deliver(packet)


@STAGE.test("an old commit index arrives after a snapshot", sizes=(5,))
def _old_commit_index(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=2)
    run.replicate("m1", "m2", "m3")
    run.compact("m2")
    run.repeat_link("m1", "m2")


@STAGE.test("an old commit index arrives, and then an old snapshot")
def _old_commit_index_and_snapshot(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1", 3)
    run.time_out("m1")
    old_requests = run.in_flight("m1", "m3")
    run.exchange("m1", "m2", until=lambda: run.members["m1"].applied_index > 0)
    usual_kinds = _kinds_sent(run)
    run.compact("m1")
    for _ in range(3):
        run.replicate("m1", "m3")
    run.compact("m3")
    snapshots = [packet for packet in run.cluster.messages if packet.kind not in usual_kinds]
    for packet in old_requests + snapshots:
        run.deliver(packet)


@STAGE.test("a snapshot replaces entries of a later term", sizes=(5,))
def _snapshot_over_later_term(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.propose("m1", 2)
    run.elect("m5", "m2", "m3")
    run.propose("m5", 4)
    run.elect("m1", "m2", "m3")
    run.propose("m1")
    for _ in range(4):
        run.replicate("m1", "m2", "m3")
    for _ in range(3):
        run.replicate("m1", "m2", "m4", until=lambda: run.members["m4"].applied_index > 0)
    run.compact("m4")
    for _ in range(3):
        run.replicate("m1", "m2", "m4")
    run.elect("m4", "m2", "m3")
    for _ in range(3):
        run.replicate("m4", "m2", "m5")


@STAGE.test("a snapshot matches, but the entries after it do not", sizes=(5,))
def _snapshot_before_conflict(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=1)
    run.replicate("m1", "m3", "m4")
    run.compact("m3")
    run.elect("m2", "m4", "m5")
    run.propose("m2", 2)
    run.elect("m4", "m3", "m5")
    run.replicate("m4", "m3", commands=1)
    run.elect("m3", "m4", "m5")
    run.replicate("m3", "m4", commands=1)
    for _ in range(2):
        run.replicate("m3", "m2")


late_replies.add_test(
    STAGE,
    "a reply arrives after the leader has moved past its snapshot",
    [
        late_replies.Case(has_snapshot=False, change="snapshot"),
        late_replies.Case(has_snapshot=True, change="snapshot"),
        *(late_replies.Case(has_snapshot=True, change=change) for change in late_replies.CHANGES),
    ],
)


@STAGE.test("a series of leaders takes snapshots", sizes=(3, 3, 5), seeds=24)
def _many_leaders_compact(run: Driver) -> None:
    run.inject_faults(12, term=3, compaction=3, restart=1)


@STAGE.test("random snapshots and restarts", sizes=(3, 3, 3, 5), seeds=96)
def _random_snapshots(run: Driver) -> None:
    run.inject_faults(45, **FAULTS, compaction=4, restart=1, torn_write=1)
