"""Flow control: how much a leader sends to a member at once. It affects speed, but never safety.

An acknowledgment speeds replication up to a window of appends. A rejection or a lost message slows
it down to one append at a time. `progress` describes these modes. Source: etcd/raft design.md.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.progress import Mode, Progress
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing.replication import ModeChanged

if TYPE_CHECKING:
    from learnetcd.etcd.raft.raft import Raft


def next_entries(raft: Raft, progress: Progress) -> tuple[Entry, ...]:
    """Return the entries that fit into the next message to a member."""
    last_index, max_bytes = raft.log.last_index, raft.config.max_append_bytes
    is_window_full = progress.mode is Mode.REPLICATE and progress.inflight.full
    if is_window_full or progress.next_index > last_index:
        return ()
    # Consider at most 1,024 entries, so that the cost does not grow with the log.
    return raft.log.entries(
        progress.next_index, min(last_index, progress.next_index + 1023), max_bytes
    )


def can_bump_commit(raft: Raft, progress: Progress) -> bool:
    """Whether a member has not been sent the latest commit index that it could use."""
    # A member can commit no more than the entries that it has been sent.
    return progress.sent_commit < min(raft.log.commit_index, progress.next_index - 1)


def speed_up(raft: Raft, member: int, progress: Progress, index: int) -> None:
    """Allow more appends in flight after a member has acknowledged the log up to `index`."""
    if progress.mode is Mode.PROBE:
        change_mode(raft, member, progress, Mode.REPLICATE, f"their logs match at index {index}")
    elif progress.mode is Mode.REPLICATE:
        progress.inflight.free_to(index)
    elif progress.match_index + 1 >= raft.log.first_index:
        # Any acknowledgment that reaches the leader's log will do, not just the snapshot's.
        change_mode(raft, member, progress, Mode.REPLICATE, "it no longer needs a snapshot")


def slow_down(raft: Raft, member: int, reason: str) -> None:
    """Fall back to one append at a time."""
    progress = raft.role.progress.get(member) if isinstance(raft.role, Leader) else None
    if progress is not None and progress.mode is Mode.REPLICATE:
        change_mode(raft, member, progress, Mode.PROBE, reason)


def change_mode(raft: Raft, member: int, progress: Progress, mode: Mode, reason: str) -> None:
    """Switch a member between probing and pipelined replication."""
    if mode is Mode.PROBE:
        progress.become_probe()
    else:
        progress.become_replicate()
    if member != raft.id:
        raft.trace(ModeChanged(member, mode.value, reason))
