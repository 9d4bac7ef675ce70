"""Waiting for the disk, as etcd's Raft loop does (`Config.wait_for_disk`).

    leader      send 5, fsync 5 .................... | apply 5, send 6 7, fsync 6 7 ......
    it receives    acks for 5, PUT 6, PUT 7          |
    followers   store 5, and get no heartbeat        | store 6 7

In etcd, one goroutine counts ticks, sends messages, hands over committed entries and calls fsync.
During an fsync, the Raft core still accepts messages and proposals, but nobody collects its work.
A slow disk on the leader therefore delays every write, even though the followers form a quorum
without it, and an fsync that outlasts the election timeout deposes the leader.

Only a leader sends a batch's messages before it saves the batch. The others send them afterward.

Source: etcd 3.4 etcdserver/raft.go (raftNode.start).

Left out: the fsyncs of the v3 database, which also delay applying.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.raft import transfer

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member


def is_waiting(member: Member) -> bool:
    """Whether the member collects no work from its Raft core until an fsync completes."""
    return member.config.wait_for_disk and bool(member.unsaved)


def defer_messages(member: Member) -> None:
    """Make what a follower wants to send during an fsync wait for the next batch of writes too."""
    raft = member.raft
    if is_waiting(member) and raft.leader != raft.id:
        raft.promises += raft.outbox
        raft.outbox.clear()


def resume_ticks(member: Member) -> None:
    """Count one of the ticks that passed during an fsync, and drop the others, like Go's ticker."""
    if not member.config.wait_for_disk:
        return
    tick_ms = member.config.tick_ms
    missed = (member.now_ms - member.started_at) // tick_ms - member.raft.now
    if missed > 0:
        # Ticks are counted from `started_at`, so moving it forward drops them.
        member.started_at += (missed - 1) * tick_ms
        transfer.count_dropped_ticks(member.raft, missed - 1)
        member.raft.tick()
