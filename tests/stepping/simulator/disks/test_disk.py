"""The simulated disk: what survives, what recovery makes of it, and what it refuses."""

from dataclasses import dataclass, field

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.stepping.simulator.disks.disk import DISPLAYED_RECORDS, CorruptDiskError, ValueDisk

THREE = Configuration((1, 2, 3))
NEW = StoredState(Snapshot(0, 0, THREE))


def disk_with(*records, synced=None):
    disk = ValueDisk(NEW)
    disk.write(records)
    disk.sync(disk.written if synced is None else synced)
    return disk


def log(stored):
    return " ".join(map(str, stored.entries))


def test_an_empty_disk_is_a_new_member():
    assert ValueDisk(NEW).recovered() == NEW


def test_the_example_in_the_module_docstring_is_correct():
    records = (
        Entry(1, 1), Entry(2, 1), HardState(1, 2),
        Entry(2, 2), Entry(3, 2), HardState(2, 3),
    )  # fmt: skip
    disk = disk_with(*records, synced=3)
    assert log(disk.after_crash()) == "1@1 2@1"
    assert log(disk.after_crash(kept=3)) == "1@1 2@2 3@2"


def test_a_crash_loses_what_was_not_synced():
    disk = disk_with(Entry(1, 1), Entry(2, 1), synced=1)
    disk.crash(0)
    assert log(disk.recovered()) == "1@1"
    assert (disk.written, disk.synced) == (1, 1)


def test_crash_may_keep_a_prefix_of_the_unsynced_records():
    disk = disk_with(Entry(1, 1), Entry(2, 1), Entry(3, 1), synced=1)
    disk.crash(1)
    assert log(disk.recovered()) == "1@1 2@1"
    disk.crash(0)
    assert log(disk.recovered()) == "1@1 2@1", "what was read once must be there the next time"


def test_after_crash_does_not_modify_the_disk():
    disk = disk_with(Entry(1, 1), Entry(2, 1), synced=0)
    assert log(disk.after_crash()) == ""
    disk.sync(2)
    assert log(disk.recovered()) == "1@1 2@1"


def test_a_rewritten_entry_discards_all_later_entries():
    assert (
        log(disk_with(Entry(1, 1), Entry(2, 1), Entry(3, 1), Entry(2, 2)).recovered()) == "1@1 2@2"
    )


def committed(index):
    """A hard state that reaches so far: before it, a snapshot does not count."""
    return HardState(2, 0, index)


def test_snapshot_matching_the_log_keeps_later_entries():
    records = (Entry(1, 1), Entry(2, 1), Entry(3, 1), committed(2), Snapshot(2, 1, THREE))
    stored = disk_with(*records).recovered()
    assert (stored.snapshot.index, log(stored)) == (2, "3@1")


def test_snapshot_conflicting_with_the_log_discards_all_entries():
    """Raft §7: "If instead the follower has ... conflicting entries", the whole log goes."""
    before = (Entry(1, 1), Entry(2, 1), Entry(3, 1))
    stored = disk_with(*before, Snapshot(2, 2, THREE), committed(2), Entry(3, 2)).recovered()
    assert (stored.snapshot.index, log(stored)) == (2, "3@2")


def test_a_snapshot_does_not_count_before_the_commit_index_has_reached_it():
    """etcd #10219: the hard state that a leader's snapshot comes with may not have followed."""
    disk = disk_with(Entry(1, 1), Snapshot(5, 2, THREE))
    assert disk.recovered() == StoredState(NEW.snapshot, HardState(), (Entry(1, 1),))
    disk.write((committed(5),))
    assert disk.after_crash(1).snapshot.index == 5
    assert disk.recovered().snapshot.index == 0, "asking changed nothing"
    disk.sync(disk.written)
    assert (disk.recovered().snapshot.index, disk.recovered().entries) == (5, ())


def test_a_tail_truncated_below_the_snapshot_does_not_come_back():
    records = (*(Entry(i, 1) for i in range(1, 6)), Entry(2, 2), Entry(3, 2))
    stored = disk_with(*records, committed(3), Snapshot(3, 2, THREE)).recovered()
    assert (stored.snapshot.index, log(stored)) == (3, "")


def test_an_older_snapshot_does_not_replace_a_newer_one():
    records = (Snapshot(9, 2, THREE), committed(9), Snapshot(5, 1, THREE), Entry(10, 2))
    stored = disk_with(*records).recovered()
    assert (stored.snapshot.index, log(stored)) == (9, "10@2")


@pytest.mark.parametrize(
    ("records", "reason"),
    [
        ((Entry(2, 1),), "entry 2@1 leaves a gap: the log ends at 0"),
        ((Entry(1, 1), Entry(3, 1)), "entry 3@1 leaves a gap: the log ends at 1"),
        ((Entry(1, 2), Entry(2, 1)), "entry 2@1 follows an entry with the higher term 2"),
        (
            (Snapshot(5, 2, THREE), committed(5), Entry(7, 2)),
            "entry 7@2 leaves a gap: the log ends",
        ),
        (
            (Snapshot(5, 2, THREE), committed(5), Entry(6, 1)),
            "entry 6@1 follows an entry with the higher term 2",
        ),
        ((Entry(1, 1), HardState(1, 0, 2)), "the commit index is 2, but the log ends at 1"),
        ((Entry(1, 1), HardState(1, 0, 1), Entry(1, 2)), "overwrites a committed entry"),
        ((HardState(2, 1), HardState(2, 3)), "the vote changes from 1 to 3"),
        ((HardState(2), HardState(1)), "the term decreases from 2 to 1"),
    ],
)
def test_recovery_rejects_impossible_record_sequences(records, reason):
    """etcd #10219: a commit index beyond the log stops the member, rather than a wrong vote."""
    with pytest.raises(CorruptDiskError, match=reason):
        disk_with(*records).recovered()


def test_old_records_are_trimmed_without_affecting_recovery():
    disk = ValueDisk(NEW)
    for index in range(1, 2000):
        disk.write((Entry(index, 1),))
        disk.sync(disk.written)
    assert len(disk.last_records(10_000)) <= DISPLAYED_RECORDS + 64
    assert len(disk.recovered().entries) == 1999
    assert disk.last_records(2) == [(1998, Entry(1998, 1)), (1999, Entry(1999, 1))]


# --- against a model ------------------------------------------------------------------------------


@dataclass
class Model:
    """The same disk, told in the plainest way: keep every record, and read them all each time."""

    records: list = field(default_factory=list)
    synced: int = 0

    def recovered(self, records):
        states = [record for record in records if isinstance(record, HardState)]
        state = states[-1] if states else HardState()
        saved = [record for record in records if isinstance(record, Snapshot)]
        good = [candidate for candidate in saved if candidate.index <= state.commit_index]
        snapshot = max(
            good, key=lambda candidate: (candidate.term, candidate.index), default=NEW.snapshot
        )
        entries = {}
        for record in records:
            if isinstance(record, Entry):
                entries = {i: e for i, e in entries.items() if i < record.index}
                entries[record.index] = record
            elif record is snapshot:
                at = entries.get(record.index)
                entries = entries if at and at.term == record.term else {}
        after = tuple(entries[i] for i in sorted(entries) if i > snapshot.index)
        return StoredState(snapshot, state, after)


@st.composite
def histories(draw):
    """What a correct member may write: appends, truncations, snapshots, syncs, crashes."""
    kinds = ["append", "cut", "state", "own", "theirs", "sync", "crash", "fork"]
    steps = draw(st.lists(st.sampled_from(kinds)))
    numbers = [draw(st.integers(0, 5)) for _ in steps]
    return list(zip(steps, numbers, strict=True))


@given(histories())
def test_the_disk_recovers_what_the_model_recovers(history):
    disk, model = ValueDisk(NEW), Model()
    term = 1

    def write(*records):
        disk.write(records)
        model.records += records

    for operation, number in history:
        now = model.recovered(model.records)
        commit_index = now.hard_state.commit_index
        first = now.snapshot.index + 1
        last = first + len(now.entries) - 1
        if operation == "append":
            write(*(Entry(last + 1 + i, term) for i in range(number)))
        elif operation == "cut":
            term += 1
            write(Entry(max(first, commit_index + 1, last - number), term))
        elif operation == "state":
            write(HardState(term, 0, min(commit_index + number, last)))
        elif operation == "own" and first <= commit_index:
            covered = now.entries[min(number, commit_index - first)]
            write(Snapshot(covered.index, covered.term, THREE))
        elif operation == "theirs":
            term += 1
            # What is committed at an index is of one term: no other snapshot can be there.
            old = [record.index for record in model.records if isinstance(record, Snapshot)]
            index = max(last, *old, 0) + number + 1
            write(Snapshot(index, term, THREE))
            write(HardState(term, 0, index))
        elif operation == "sync":
            model.synced = max(model.synced, len(model.records) - number)
            disk.sync(max(disk.synced, disk.written - number))
        elif operation == "crash":
            model.records = model.records[: model.synced + number]
            model.synced = len(model.records)
            disk.crash(number)
        elif operation == "fork":
            disk = disk.fork()
        assert disk.recovered() == model.recovered(model.records[: model.synced])
        kept = model.records[: model.synced + number]
        assert disk.after_crash(number) == model.recovered(kept)
        assert (disk.written, disk.synced) == (len(model.records), model.synced)
