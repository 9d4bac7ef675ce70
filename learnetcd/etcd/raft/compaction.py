"""Log compaction: old entries are discarded, and a lagging follower receives a snapshot instead.

    leader     snapshot at 100 | 101 102 103            S3 needs entry 40: it is gone
    S3         ... 38 39                                InstallSnapshot(100)
    S3         snapshot at 100 |                        then 101, 102, 103 as usual

Without compaction, the log would grow forever. The host takes a snapshot of its state machine and
tells the core to discard the entries that it covers. A follower that still needs those entries
receives the snapshot.

Source: Raft §7, Figure 13. Left out: sending a snapshot in chunks, which the transport does.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.raft import flow_control, replication
from learnetcd.etcd.raft.messages import AppendEntriesReply, InstallSnapshot
from learnetcd.etcd.raft.progress import Mode, Progress
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing.replication import (
    SnapshotAccepted,
    SnapshotHeldBack,
    SnapshotNotNeeded,
    SnapshotSent,
)

if TYPE_CHECKING:
    from learnetcd.etcd.raft.raft import Raft


def send_snapshot(raft: Raft, member: int, progress: Progress) -> bool:
    """Send the latest snapshot to a member whose next entry has been compacted."""
    if not progress.recent_active:
        raft.trace(SnapshotHeldBack(member))  # it is large, and would probably be lost
        return False
    snapshot = raft.log.snapshot
    next_index = progress.next_index
    progress.become_snapshot(snapshot.index)
    raft.send(InstallSnapshot(raft.id, member, raft.term, snapshot))
    raft.trace(SnapshotSent(member, snapshot.index, raft.log.first_index, next_index))
    return True


def handle_snapshot(raft: Raft, message: InstallSnapshot) -> None:
    """Replace the log with a snapshot, if the snapshot is ahead of the local commit index."""
    snapshot, log = message.snapshot, raft.log
    reason = ""
    if snapshot.index <= log.commit_index:
        reason = f"it has committed up to entry {log.commit_index}"
    elif not snapshot.configuration.is_voter(raft.id) and not snapshot.configuration.is_learner(
        raft.id
    ):
        reason = "it is not a member in that snapshot"
    elif log.matches(snapshot.index, snapshot.term):
        # Figure 13, step 6: what follows the snapshot's last entry may be acknowledged; keep it.
        replication.update_commit_index(raft, snapshot.index)
        reason = "its log already has that entry"
    if reason:
        raft.trace(SnapshotNotNeeded(message.sender, snapshot.index, reason))
    else:
        raft.trace(SnapshotAccepted(message.sender, snapshot.index, log.last_index))
        log.restore(snapshot)
        raft.configuration = snapshot.configuration
    raft.send_promise(AppendEntriesReply(raft.id, message.sender, raft.term, log.commit_index))


def max_compactable_index(raft: Raft, requested: int) -> int:
    """Return the last index that may be compacted, keeping what follows any snapshot in transit.

    Otherwise a follower could need a newer snapshot by the time a slow one arrives, and never catch
    up (etcdserver/server.go, snapshot, pauses compaction for the same reason).
    """
    if not isinstance(raft.role, Leader):
        return requested
    in_transit = (
        progress.pending_snapshot
        for progress in raft.role.progress.values()
        if progress.mode is Mode.SNAPSHOT
    )
    return min([requested, *in_transit])


def handle_snapshot_status(raft: Raft, member: int, delivered: bool) -> None:
    """Handle the outcome of sending a snapshot: probe after it if it arrived, otherwise before
    it.
    """
    if not isinstance(raft.role, Leader) or member not in raft.role.progress:
        return
    progress = raft.role.progress[member]
    if progress.mode is not Mode.SNAPSHOT:
        return
    if not delivered:
        progress.pending_snapshot = 0
    reason = "the snapshot was delivered" if delivered else "the snapshot was lost"
    flow_control.change_mode(raft, member, progress, Mode.PROBE, reason)
    # Send the next append only after the follower's acknowledgment or the next heartbeat.
    progress.waiting = True
