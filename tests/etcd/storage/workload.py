"""A workload, played on a storage and in the ledger at once."""

from learnetcd.checks.crash_points.disk_model import DiskModel
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.storage import storage
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.wire.etcdserverpb import Metadata

ROOT = "data"
METADATA = Metadata(0xBC62EF954E5DA7A3, 0x0BB456C3EFE14711)
MEMBERS = Configuration((1, 2, 3))
SEGMENT_BYTES = 2048


class WorkloadRunner:
    """Plays a workload on a storage and in the ledger."""

    def __init__(self, files, segment_bytes=SEGMENT_BYTES):
        self.files = files
        self.model = DiskModel()
        self.is_created = False
        self.is_purging = False
        self.storage = None
        self.segment_bytes = segment_bytes

    def create(self):
        self.storage = storage.create(self.files, ROOT, METADATA, self.segment_bytes)
        self.is_created = True

    def write(self, *entries, state=None):
        self.storage.write(entries, state)
        self.model.write(entries, state)

    def sync(self):
        # The ledger goes first: what is being written may be found as well.
        self.model.begin_sync()
        self.storage.sync()
        self.model.finish_sync()

    def save(self, index, term):
        snapshot = snapshot_at(index, term)
        self.storage.save_snapshot(snapshot)
        self.model.save(snapshot)
        self.sync()

    def purge(self, max_wals, max_snapshots):
        self.is_purging = True
        self.storage.purge(max_wals, max_snapshots)
        self.is_purging = False


def snapshot_at(index, term):
    store = Store(("0", "1"))
    store.set("/1/saved", f"{index}@{term}" + "." * 300)
    return Snapshot(index, term, MEMBERS, store)


def text_entry(index, term, size=12):
    return Entry(index, term, (b"%d@%d " % (index, term) * size)[:size])


def add(index, member):
    change = ConfigChange((Change(ChangeKind.ADD_VOTER, member),), context=b"{}", legacy=True)
    return Entry(index, 1, change)


def full_workload(runner):
    """Everything that happens to a log: growth, cuts, conflicts, snapshots of both kinds."""
    runner.create()
    runner.write(add(1, 1), add(2, 2), add(3, 3), state=HardState(1, 0, 3))
    runner.sync()
    runner.write(state=HardState(2, 2, 3))  # a vote
    runner.sync()
    runner.write(text_entry(4, 2), text_entry(5, 2, 700), state=HardState(2, 2, 4))
    runner.sync()
    runner.write(state=HardState(2, 2, 5))  # no sync is needed for that
    runner.write(
        text_entry(6, 2, 900), text_entry(7, 2), text_entry(8, 2, 40), state=HardState(2, 2, 6)
    )
    runner.sync()
    runner.write(text_entry(9, 2))
    runner.write(state=HardState(3, 3, 6))
    runner.sync()
    # The leader of term 3 knew better.
    runner.write(text_entry(7, 3, 600), state=HardState(3, 3, 7))
    runner.sync()
    runner.save(7, 3)
    runner.write(text_entry(8, 3, 1200), text_entry(9, 3, 900), state=HardState(3, 3, 8))
    runner.write(text_entry(10, 3, 30), state=HardState(3, 3, 9))  # two batches, one sync
    runner.sync()
    runner.write(text_entry(11, 3), text_entry(12, 3), text_entry(13, 3), state=HardState(4, 0, 9))
    runner.sync()
    runner.save(12, 4)  # from the leader, and it contradicts ours
    runner.write(state=HardState(4, 0, 12))
    runner.sync()
    runner.write(text_entry(13, 4, 800), text_entry(14, 4, 800), state=HardState(4, 1, 13))
    runner.sync()
    runner.purge(2, 2)
    runner.write(text_entry(15, 4, 300), state=HardState(4, 1, 15))
    runner.sync()
    runner.save(15, 4)
    runner.write(text_entry(16, 4, 1500))
    runner.sync()
    runner.purge(1, 1)
    runner.save(20, 5)  # from the leader, and beyond our log; the crash comes before its hard state
    runner.purge(1, 1)
