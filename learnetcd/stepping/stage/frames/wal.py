"""What a member's disk holds, by log index rather than by record."""

from learnetcd.etcd.raft.entry import Entry, Snapshot, StoredState
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError, Disk
from learnetcd.stepping.simulator.disks.file_disk import FileDisk
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass

RECENT_RECORDS = 64
"""Only the end of the WAL is read."""


@fast_dataclass(frozen=True, slots=True)
class WalContents:
    """The last entries of a WAL, and the snapshot before them."""

    entries: dict[int, Entry]
    """By index, including those that are not synced and those that the snapshot replaces."""
    snapshot: Snapshot
    """The latest one that has been saved."""
    replaced_index: int
    """Recovery skips the entries up to this one. It waits for the commit index to be on disk."""
    synced_index: int
    """A power failure now would keep the entries up to this one."""
    reported_index: int
    """The disk has reported these entries as synced. It is higher only if the disk lies."""

    @property
    def last_index(self) -> int:
        """The last entry that has been written."""
        return max(self.replaced_index, max(self.entries, default=0))


def read_wal(world: World, member: int) -> WalContents:
    """Read a member's disk, whether or not the member is running."""
    machine = world.machine(member)
    disk = machine.disk
    true_disk = machine.disk_after_crash  # `disk` may have lied about its fsyncs
    stored = _stored_state(true_disk)
    entries: dict[int, Entry] = {}
    unsynced: list[tuple[int, int]] = []  # (record number, log index)
    recent = disk.last_records(RECENT_RECORDS)

    # Recovery skips the entries that the snapshot replaces, so those come from the records.
    for number, record in recent:
        if isinstance(record, Entry) and number <= true_disk.synced:
            entries[record.index] = record
    entries = {index: entry for index, entry in entries.items() if index <= stored.snapshot.index}
    entries |= {entry.index: entry for entry in stored.entries[-RECENT_RECORDS:]}

    # An unsynced entry overwrites the one at its index, and all later ones.
    for number, record in recent:
        if isinstance(record, Entry) and number > true_disk.synced:
            entries = {index: entry for index, entry in entries.items() if index < record.index}
            entries[record.index] = record
            unsynced.append((number, record.index))

    last_stored = stored.snapshot.index + len(stored.entries)
    synced = min([last_stored, *(index - 1 for _, index in unsynced)])
    reported = max([synced, *(index for number, index in unsynced if number <= disk.synced)])
    saved = [
        record
        for number, record in recent
        if isinstance(record, Snapshot) and number <= true_disk.synced
    ]
    snapshot = max([stored.snapshot, *saved], key=lambda snapshot: snapshot.index)
    return WalContents(entries, snapshot, stored.snapshot.index, synced, reported)


def _stored_state(disk: Disk) -> StoredState:
    try:
        return disk.recovered()
    except CorruptDiskError as error:
        return error.stored


def has_torn_record(world: World, member: int) -> bool:
    """Whether a member's WAL ends in a torn record. Only a `FileDisk` is checked for one."""
    disk = world.disk(member) if member in world.member_ids else None
    return isinstance(disk, FileDisk) and disk.has_torn_record()
