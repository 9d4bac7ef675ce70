"""Crashes of random workloads lose nothing; and the check would notice if they did."""

from functools import cache
from unittest.mock import patch

import pytest

from learnetcd.checks.crash_points.crashes import CrashTester
from learnetcd.checks.crash_points.disk_model import EMPTY_SNAPSHOT, DiskModel
from learnetcd.cli import main
from learnetcd.etcd.raft.entry import Entry, HardState, StoredState
from learnetcd.etcd.storage import scan, snapshots, storage, tail, wal
from learnetcd.etcd.storage.backend import Backend
from learnetcd.etcd.storage.directory import SnapshotName
from learnetcd.etcd.storage.memory_files import MemoryFile, MemoryFiles
from learnetcd.etcd.store_v3 import buckets


def crashes_of(seed):
    crashes = CrashTester(seed)
    crashes.try_all_crashes()
    return crashes


sound_crashes_of = cache(crashes_of)
"""Of the code as it is; they take half a second."""


@pytest.mark.parametrize("seed", [4, 6, 8])
def test_no_crash_point_of_a_workload_loses_data(seed):
    crashes = sound_crashes_of(seed)
    assert crashes.loss is None
    assert crashes.points > 300


def test_the_same_seed_gives_the_same_crash_points():
    assert crashes_of(8).points == sound_crashes_of(8).points


# --- what would be noticed ----------------------------------------------------------------------


def without_sync(part):
    sync = MemoryFile.sync
    return patch.object(MemoryFile, "sync", lambda file: None if part in file.path else sync(file))


def without_folder_sync(end):
    sync = MemoryFiles.sync_folder
    return patch.object(
        MemoryFiles,
        "sync_folder",
        lambda files, path: None if path.endswith(end) else sync(files, path),
    )


def old_file_trimmed_first():
    cut = wal.Wal._cut

    def trimming_cut(self):
        file = self.held[-1][1]
        file.truncate(self._end)
        file.sync()
        cut(self)

    return patch.object(wal.Wal, "_cut", trimming_cut)


def marker_before_the_file():
    def save(self, snapshot):
        self.wal.append_marker(SnapshotName(snapshot.term, snapshot.index))
        self.wal.sync()
        with self.wal.fail_permanently():
            content = storage.mapping.to_snapshot(snapshot)
            snapshots.write(self._files, self.directory, content)

    return patch.object(storage.Storage, "_write_snapshot", save)


def wal_released_before_the_commit_index_is_saved():
    note = wal.Wal._mark_durable

    def rash_note(self, window):
        if window.marker is not None:
            self.snapshot = max(self.snapshot, window.marker)
        note(self, window)
        self.release()

    return patch.object(wal.Wal, "_mark_durable", rash_note)


def torn_tail_not_wiped():
    resume = wal.Wal.resume

    def careless_resume(self, found, held):
        found.scan.remains = 0
        resume(self, found, held)

    return patch.object(wal.Wal, "resume", careless_resume)


def index_saved_with_offset(ahead):
    """What a member does twice, or never, if the index is not that of the changes."""
    changes = buckets.changes

    def wrong_changes(store, since=None):
        *others, (bucket, key, index) = changes(store, since)
        if ahead:
            index = (int.from_bytes(index, "big") + ahead).to_bytes(8, "big")
            others.append((bucket, key, index))
        return others

    return patch.object(buckets, "changes", wrong_changes)


BROKEN = {
    "log-not-synced": (1, without_sync(".wal")),
    "snapshot-not-synced": (1, without_sync(".snap")),
    "db-not-synced": (1, without_sync("tmp.db")),
    "new-file-of-the-log-not-synced": (1, without_sync("0.tmp")),
    "wal-folder-not-synced": (1, without_folder_sync("/wal")),
    "snap-folder-not-synced": (1, without_folder_sync("/snap")),
    "member-folder-not-synced": (1, without_folder_sync("/member")),
    "db-never-written": (2, patch.object(Backend, "save", lambda self, picture: None)),
    "v3-changes-without-their-index": (1, index_saved_with_offset(0)),
    "v3-index-ahead-of-its-changes": (1, index_saved_with_offset(3)),
    "old-file-trimmed-first": (1, old_file_trimmed_first()),
    "marker-before-the-file": (1, marker_before_the_file()),
    "log-let-go-too-soon": (1, wal_released_before_the_commit_index_is_saved()),
    "remains-not-wiped": (1, torn_tail_not_wiped()),
    "torn-tail-refused": (1, patch.object(tail, "is_torn", lambda data, damage: False)),
    "goes-on-after-a-failure": (
        19,
        patch.object(wal.Wal, "_raise_if_failed", lambda self: None),
    ),
    "last-window-not-written-again": (
        2,
        patch.object(scan, "last_window", lambda kinds: 0),
    ),
}


@pytest.mark.parametrize("name", BROKEN)
@pytest.mark.plain("replaces functions of the disk")
def test_a_broken_disk_is_noticed(name):
    seed, broken = BROKEN[name]
    with broken:
        loss = crashes_of(seed).loss
    assert loss is not None
    assert loss.sentence
    assert loss.call


# --- the ledger ---------------------------------------------------------------------------------


def test_the_disk_model_allows_acknowledged_and_later_states_but_not_earlier_ones():
    model = DiskModel()
    entries = [Entry(index, 1) for index in (1, 2, 3)]
    model.write(entries[:1], HardState(1))
    model.begin_sync()
    model.finish_sync()
    model.write(entries[1:2], HardState(1, 0, 1))
    model.begin_sync()
    model.write(entries[2:], None)
    assert not model.allows(StoredState(EMPTY_SNAPSHOT))
    assert model.allows(StoredState(EMPTY_SNAPSHOT, HardState(1), tuple(entries[:1])))
    assert model.allows(StoredState(EMPTY_SNAPSHOT, HardState(1), tuple(entries[:2])))
    assert model.allows(StoredState(EMPTY_SNAPSHOT, HardState(1, 0, 1), tuple(entries[:2])))
    assert not model.allows(StoredState(EMPTY_SNAPSHOT, HardState(1, 0, 1), tuple(entries)))


# --- the command --------------------------------------------------------------------------------


def test_check_crashes_reruns_a_single_seed(capsys):
    assert main(["check", "crashes", "--seed", "8"]) == 0
    assert "crash points in 1 workload on a data directory" in capsys.readouterr().out


def test_check_crashes_runs_many_workloads_in_parallel(capsys):
    assert main(["check", "crashes", "--points", "200"]) == 0
    assert "no data lost" in capsys.readouterr().out


def test_data_loss_is_reported_with_its_seed_and_crash_point(capsys, monkeypatch):
    report = {"seed": 41, "points": 812, "found": "sync x.wal", "sentence": "all data was lost"}
    monkeypatch.setattr("learnetcd.checks.jobs.runner.run_seeds", lambda *_, **__: iter([report]))
    assert main(["check", "crashes"]) == 1
    out = capsys.readouterr().out
    assert "Seed 41, point 812, before: sync x.wal\n  all data was lost" in out
    assert "learnetcd check crashes --seed 41" in out


def test_zero_crash_points_is_rejected(capsys):
    with pytest.raises(SystemExit):
        main(["check", "crashes", "--points", "0"])
    assert "a positive integer" in capsys.readouterr().err
