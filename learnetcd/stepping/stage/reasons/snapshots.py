"""Reasons for the moment at which a member takes a snapshot."""

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import read_wal
from learnetcd.util.text import count
from learnetcd.view_model.common_reasons import SNAPSHOT
from learnetcd.view_model.model.reason import Reason


def entries_until_due(member: Member) -> int:
    """How many more entries a member applies before it takes a snapshot."""
    since_last = member.applied_index - member.snapshot_index
    return max(1, member.config.snapshot_entries + 1 - since_last)


def was_due(world: World, member: int, entries: int) -> bool:
    """Whether a member's limit explains a snapshot after so many entries. Users can ask for one."""
    return entries > world.config(member).snapshot_entries


def taken(world: World, member: int, index: int, entries: int) -> Reason:
    """What has made a snapshot due, `entries` after the previous one, and what it is for."""
    if not was_due(world, member, entries):
        return SNAPSHOT
    since = " since its last snapshot" if index > entries else ""
    return SNAPSHOT.given(
        f"{member_name(member)} has applied {count(entries, 'entry', 'entries')}{since}, which is "
        f"more than its --snapshot-count of {world.config(member).snapshot_entries:,}."
    )


def saved(before: World, after: World, member: int, index: int) -> Reason:
    """The same for a snapshot that has reached the disk between two worlds."""
    return taken(after, member, index, index - read_wal(before, member).snapshot.index)
