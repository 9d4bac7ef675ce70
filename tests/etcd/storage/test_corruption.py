"""What is damaged is refused, what a crash tore is repaired, and nothing is lost in silence."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from learnetcd.checks.crash_points.disk_model import are_equivalent
from learnetcd.etcd.raft.entry import HardState
from learnetcd.etcd.storage import directory as names
from learnetcd.etcd.storage import storage
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.storage.recovery import is_new, recover
from learnetcd.etcd.storage.scan import scan
from learnetcd.etcd.storage.wal import Wal
from learnetcd.etcd.storage.window import Window
from learnetcd.etcd.wire import crc32c, raftpb, snappb
from tests.etcd.storage.workload import (
    MEMBERS,
    METADATA,
    ROOT,
    SEGMENT_BYTES,
    WorkloadRunner,
    add,
    snapshot_at,
    text_entry,
)

WAL = f"{ROOT}/member/wal"
FIRST = f"{WAL}/{0:016x}-{0:016x}.wal"


def small_log(runner):
    """Three batches, less than a sector, with an acknowledged write in each."""
    runner.create()
    runner.write(add(1, 1), state=HardState(1, 0, 1))
    runner.sync()
    runner.write(text_entry(2, 2), state=HardState(2, 1, 1))
    runner.sync()
    runner.write(text_entry(3, 2), text_entry(4, 2), state=HardState(2, 1, 3))
    runner.sync()
    runner.storage.close()


def longer_log(runner):
    """Five batches of several sectors each."""
    runner.create()
    for index in range(1, 11, 2):
        runner.write(
            text_entry(index, 1, 700), text_entry(index + 1, 1, 900), state=HardState(1, 0, index)
        )
        runner.sync()
    runner.storage.close()


def many_files(runner):
    runner.create()
    for index in range(1, 14):
        runner.write(text_entry(index, 1, 900), state=HardState(1, 0, index - 1))
        runner.sync()
        if index in (5, 9):
            runner.save(index - 1, 1)
    runner.storage.close()


def run_workload(workload, segment_bytes=2048):
    runner = WorkloadRunner(MemoryFiles(), segment_bytes)
    workload(runner)
    return runner


def with_file_content(files, path, data):
    """Other files, in which one has another content."""
    changed = files.after_power_cut(lambda: True)
    file = changed.open(path, create=True)
    file.truncate(0)
    file.write(0, data)
    return changed


def load_stored(files, segment_bytes=2048):
    return storage.open_storage(files, ROOT, segment_bytes)[1]


# --- flips --------------------------------------------------------------------------------------


@pytest.mark.parametrize("bits", [0x01, 0x80, 0xFF])
def test_no_flipped_byte_goes_unnoticed(bits):
    runner = run_workload(small_log)
    data = runner.files.read(FIRST)
    end = scan(runner.files, Directory(ROOT)).end
    for offset in range(end):
        flipped = data[:offset] + bytes([data[offset] ^ bits]) + data[offset + 1 :]
        with pytest.raises(CorruptDataError) as raised:
            load_stored(with_file_content(runner.files, FIRST, flipped))
        assert FIRST in str(raised.value)
        assert raised.value.offset is None or raised.value.offset <= end


def test_every_bit_flip_in_the_last_batch_is_detected():
    """Where etcd would take a longer length for a torn record, and cut the log there."""
    runner = run_workload(small_log)
    data = runner.files.read(FIRST)
    scanned = scan(runner.files, Directory(ROOT))
    for offset in range(scanned.records[-3].at.offset, scanned.end):
        for bit in range(8):
            flipped = data[:offset] + bytes([data[offset] ^ 1 << bit]) + data[offset + 1 :]
            with pytest.raises(CorruptDataError):
                load_stored(with_file_content(runner.files, FIRST, flipped))


def test_rejected_bit_flip_leaves_the_files_unchanged():
    runner = run_workload(small_log)
    data = bytearray(runner.files.read(FIRST))
    data[200] ^= 4
    files = with_file_content(runner.files, FIRST, bytes(data))
    calls = len(files.calls)
    with pytest.raises(CorruptDataError):
        load_stored(files)
    assert len(files.calls) == calls


def test_bit_flip_in_the_zero_padding_is_rejected_or_erased():
    runner = run_workload(small_log)
    data = runner.files.read(FIRST)
    end = scan(runner.files, Directory(ROOT)).end
    for offset in [*range(end, end + 16), *range(508, 516)]:
        files = with_file_content(runner.files, FIRST, data[:offset] + b"\x21" + data[offset + 1 :])
        try:
            stored = load_stored(files)
        except CorruptDataError:
            assert offset < 512, "a sector is written as a whole, so its beginning was there"
        else:
            assert are_equivalent(stored, runner.model.last.stored())
            assert not any(files.read(FIRST)[end:])


# --- files that end early -----------------------------------------------------------------------


def test_a_log_that_is_cut_short_anywhere_keeps_its_whole_records():
    """etcd #5230, #6378: a record that a crash cut off must not keep a member from starting."""
    runner = run_workload(small_log)
    data = runner.files.read(FIRST)
    records = scan(runner.files, Directory(ROOT)).records
    for size in range(len(data)):
        files = with_file_content(runner.files, FIRST, data[:size])
        whole = sum(located.at.end <= size for located in records)
        if whole < 2:  # the head is synced before the file has its name
            with pytest.raises(CorruptDataError):
                load_stored(files)
            continue
        assert are_equivalent(load_stored(files), runner.model.states[max(whole - 3, 0)].stored())
        is_torn = any(size > located.at.offset for located in records if located.at.end > size)
        remains = any(data[records[whole - 1].at.end : size])
        assert files.exists(f"{FIRST}.broken") == (is_torn and remains)


def test_repaired_log_accepts_appends_at_the_torn_record():
    """Without wiping, remains of the torn record would follow the new one (wal/wal.go)."""
    runner = run_workload(longer_log, 64_000)
    end = scan(runner.files, Directory(ROOT)).records[-2].at.offset
    data = runner.files.read(FIRST)
    files = with_file_content(runner.files, FIRST, data[: end + 600])
    opened_storage, stored = storage.open_storage(files, ROOT, 64_000)
    assert [entry.index for entry in stored.entries][-1] == 9
    opened_storage.write([text_entry(10, 2, 10)], HardState(2, 2, 9))
    opened_storage.sync()
    opened_storage.close()
    assert load_stored(files, 64_000).entries[-1] == text_entry(10, 2, 10)


def test_repairs_are_reported():
    runner = run_workload(longer_log, 64_000)
    end = scan(runner.files, Directory(ROOT)).records[-2].at.offset
    files = with_file_content(runner.files, FIRST, runner.files.read(FIRST)[: end + 600])
    name = "000000000000000f-000000000000000f.snap"
    files.open(f"{ROOT}/member/snap/{name}", create=True).close()
    torn, broken = storage.open_storage(files, ROOT, 64_000)[0].repairs
    assert torn.startswith("discarded a torn record at the end of the WAL (the file ends ")
    assert f"{FIRST}.broken" in torn
    assert broken.endswith(f"snapshot to {ROOT}/member/snap/{name}.broken")


# --- holes --------------------------------------------------------------------------------------


def zero_range(data, start, end):
    return data[:start] + bytes(end - start) + data[end:]


def test_zeroed_sector_followed_by_two_batches_is_rejected():
    """etcd cuts the log there, and what it acknowledged later is gone (A11 of our notes on it)."""
    runner = run_workload(longer_log, 64_000)
    data = runner.files.read(FIRST)
    end = scan(runner.files, Directory(ROOT)).end
    whole = runner.model.last.stored()
    rejected_count = 0
    for sector in range(0, end, 512):
        try:
            stored = load_stored(
                with_file_content(runner.files, FIRST, zero_range(data, sector, sector + 512)),
                64_000,
            )
        except CorruptDataError:
            rejected_count += 1
        else:
            assert sector > end - 2 * 1700, "only a hole in the last two batches looks like a crash"
            assert stored.entries == whole.entries[: len(stored.entries)]
    assert rejected_count >= 6


def test_hole_in_the_last_batch_is_repaired_as_a_torn_write():
    runner = run_workload(longer_log, 64_000)
    data = runner.files.read(FIRST)
    last_entry = scan(runner.files, Directory(ROOT)).records[-2].at
    sector = (last_entry.offset // 512 + 1) * 512
    files = with_file_content(runner.files, FIRST, zero_range(data, sector, sector + 512))
    assert [entry.index for entry in load_stored(files, 64_000).entries][-1] == 9
    assert files.read(f"{FIRST}.broken") == zero_range(data, sector, sector + 512)


def test_a_hole_in_a_file_that_is_not_the_last_is_rejected():
    runner = run_workload(many_files)
    data = runner.files.read(FIRST)
    with pytest.raises(CorruptDataError):
        load_stored(with_file_content(runner.files, FIRST, zero_range(data, 512, 1024)))


# --- files that are missing ---------------------------------------------------------------------


def without_files(files, *paths):
    remaining = files.after_power_cut(lambda: True)
    for path in paths:
        remaining.remove(path)
    return remaining


def test_a_missing_file_is_noticed_wherever_it_was():
    runner = run_workload(many_files)
    scanned = names.segments(runner.files, Directory(ROOT))
    snaps = [
        f"{ROOT}/member/snap/{name}" for name in names.snapshots(runner.files, Directory(ROOT))
    ]
    assert len(scanned) > 4
    for position, segment in enumerate(scanned):
        remaining = without_files(runner.files, f"{WAL}/{segment}", *snaps)
        with pytest.raises(CorruptDataError):
            load_stored(remaining)
        if 0 < position < len(scanned) - 1:
            with pytest.raises(CorruptDataError, match="missing"):
                load_stored(remaining)


def test_missing_last_wal_file_is_rejected_with_a_workaround():
    """etcd starts with older data, and says nothing."""
    runner = run_workload(many_files)
    *_, before, last = names.segments(runner.files, Directory(ROOT))
    remaining = without_files(runner.files, f"{WAL}/{last}")
    with pytest.raises(CorruptDataError, match=r"the next one \(.*\) is missing"):
        load_stored(remaining)
    file = remaining.open(f"{WAL}/{before}")
    file.truncate(file.size() + 8)  # what the refusal says
    assert load_stored(remaining).entries[-1].index < 13


def test_wal_files_covered_by_a_snapshot_may_be_missing():
    runner = run_workload(many_files)
    first, *_ = names.segments(runner.files, Directory(ROOT))
    remaining = without_files(runner.files, f"{WAL}/{first}")
    assert are_equivalent(load_stored(remaining), runner.model.last.stored())


def test_directory_with_a_missing_wal_is_not_treated_as_new():
    """etcd founds a new, empty cluster over the old snapshots."""
    runner = run_workload(many_files)
    paths = [f"{WAL}/{name}" for name in runner.files.names(WAL)]
    remaining = without_files(runner.files, *paths)
    with pytest.raises(CorruptDataError, match="an empty wal/"):
        is_new(remaining, Directory(ROOT))
    remaining.remove_folder(WAL)
    with pytest.raises(CorruptDataError, match="a snapshot"):
        is_new(remaining, Directory(ROOT))


def test_omitted_wal_dir_flag_is_not_treated_as_a_new_member():
    """etcd founds a new, empty cluster in `member/wal`, and the log lies where it lay."""
    files = MemoryFiles()
    storage.create(files, ROOT, METADATA, wal_dir="fast").close()
    with pytest.raises(CorruptDataError, match=r"found a db, but no WAL files.*--wal-dir"):
        is_new(files, Directory(ROOT))
    assert not is_new(files, Directory(ROOT, "fast"))


def test_empty_existing_wal_dir_counts_as_new():
    files = MemoryFiles()
    files.make_folder("fast", 0o700)
    assert is_new(files, Directory(ROOT, "fast"))
    storage.create(files, ROOT, METADATA, wal_dir="fast").close()
    assert not is_new(files, Directory(ROOT, "fast"))


def test_snapshot_file_with_an_invalid_store_is_rejected():
    """Its checksum is right: so it is no damage, and nothing of which an older one could help."""
    runner = run_workload(many_files)
    _, newest = names.snapshots(runner.files, Directory(ROOT))
    path = f"{ROOT}/member/snap/{newest}"
    content = raftpb.Snapshot.decode(snappb.Snapshot.decode(runner.files.read(path)).data)
    data = replace(content, data=b'{"CurrentVersion":3}').encode()
    other = snappb.Snapshot(crc32c.extend(0, data), data).encode()
    with pytest.raises(CorruptDataError, match="found version 3, expected 2"):
        load_stored(with_file_content(runner.files, path, other))


def test_a_directory_in_which_a_first_start_was_cut_off_is_new():
    files = MemoryFiles()
    for folder in (ROOT, f"{ROOT}/member", f"{ROOT}/member/snap", f"{WAL}.tmp"):
        files.make_folder(folder, 0o700)
    files.open(f"{WAL}.tmp/{0:016x}-{0:016x}.wal", create=True)
    assert is_new(files, Directory(ROOT))
    storage.create(files, ROOT, METADATA)
    assert not files.exists(f"{WAL}.tmp")


# --- snapshot files -----------------------------------------------------------------------------


@pytest.mark.parametrize("damage", ["empty", "flipped", "cut short", "of another name"])
def test_a_broken_snapshot_is_set_aside_and_an_older_one_used(damage):
    runner = run_workload(many_files)
    older, newest = names.snapshots(runner.files, Directory(ROOT))
    path = f"{ROOT}/member/snap/{newest}"
    data = runner.files.read(path)
    files = with_file_content(
        runner.files,
        path,
        {
            "empty": b"",
            "flipped": data[:50] + b"?" + data[51:],
            "cut short": data[:-1],
            "of another name": runner.files.read(f"{ROOT}/member/snap/{older}"),
        }[damage],
    )
    stored = load_stored(files)
    assert stored.snapshot.state.digest() == snapshot_at(older.index, older.term).state.digest()
    assert [entry.index for entry in stored.entries] == list(range(older.index + 1, 14))
    assert files.exists(f"{path}.broken")
    assert not files.exists(path)


def test_wal_is_not_purged_up_to_an_unreadable_snapshot():
    runner = run_workload(many_files)
    older, newest = names.snapshots(runner.files, Directory(ROOT))
    files = with_file_content(runner.files, f"{ROOT}/member/snap/{newest}", b"")
    opened_storage, _ = storage.open_storage(files, ROOT, 2048)
    assert opened_storage.wal.snapshot == older
    opened_storage.purge(1, 1)
    opened_storage.close()
    assert load_stored(files).snapshot.index == older.index


def test_snapshot_without_a_wal_marker_is_ignored():
    runner = run_workload(small_log)
    other = run_workload(many_files)
    (name, _) = names.snapshots(other.files, Directory(ROOT))
    path = f"{ROOT}/member/snap/{name}"
    files = with_file_content(runner.files, path, other.files.read(path))
    assert are_equivalent(load_stored(files), runner.model.last.stored())
    assert files.exists(path)


# --- records that no member writes --------------------------------------------------------------


def entry(index, term):
    return raftpb.Entry(term=term, index=index)


def handcrafted_wal(batches):
    """A log with right checksums."""
    files = MemoryFiles()
    for folder in (ROOT, f"{ROOT}/member"):
        files.make_folder(folder, 0o700)
    wal = Wal(files, Directory(ROOT), METADATA.encode(), SEGMENT_BYTES)
    wal.begin(Window())
    for entries, state in batches:
        wal.append([entry(*pair) for pair in entries], state and raftpb.HardState(*state))
        wal.sync()
    wal.close()
    return files


@pytest.mark.parametrize(
    ("batches", "message"),
    [
        ([([(1, 1), (3, 1)], None)], "entry 3@1 leaves a gap: the log ends at 1"),
        ([([(2, 1)], None)], "entry 2@1 leaves a gap: the log ends at 0"),
        ([([(1, 2), (2, 1)], None)], "entry 2@1 follows an entry with the higher term 2"),
        ([([(1, 0)], None)], "entry 1@0 has no term"),
        ([([(1, 1)], (2, 0, 1)), ([(1, 2)], None)], "overwrites a committed entry"),
        ([([(1, 1)], (2, 0, 1)), ([], (1, 0, 1))], "the term decreases from 2 to 1"),
        ([([(1, 1)], (2, 0, 1)), ([], (2, 0, 0))], "the commit index decreases from 1 to 0"),
        ([([], (2, 1, 0)), ([], (2, 3, 0))], "the vote changes from 1 to 3"),
        ([([(1, 1)], (1, 0, 2))], "the commit index is 2, but the log ends at 1"),
    ],
)
def test_inconsistent_wal_records_are_rejected(batches, message):
    with pytest.raises(CorruptDataError, match=message):
        recover(handcrafted_wal(batches), Directory(ROOT))


def test_a_file_of_another_member_is_rejected():
    runner = run_workload(many_files)
    other = WorkloadRunner(MemoryFiles())
    other.storage = storage.create(
        other.files,
        ROOT,
        type(METADATA)(METADATA.node_id + 1, METADATA.cluster_id),
        other.segment_bytes,
    )
    data = other.files.read(FIRST)
    with pytest.raises(CorruptDataError):
        load_stored(with_file_content(runner.files, FIRST, data))
    assert MEMBERS.voters == (1, 2, 3)


@pytest.mark.parametrize("offset", [0, 1, 65_535, 65_536, 131_071, 199_999])
def test_stray_byte_after_the_log_is_detected_at_any_offset(offset):
    runner = WorkloadRunner(MemoryFiles(), 200_000)
    small_log(runner)
    data = runner.files.read(FIRST)
    end = scan(runner.files, Directory(ROOT)).end
    offset = max(offset, (end // 512 + 1) * 512)
    files = with_file_content(runner.files, FIRST, data[:offset] + b"\x21" + data[offset + 1 :])
    assert scan(files, Directory(ROOT)).remains == offset + 1 - end


@pytest.mark.plain("passes an object of the wrong type to a compiled function")
def test_a_wal_whose_metadata_has_a_valid_checksum_but_cannot_be_decoded_is_rejected():
    files = MemoryFiles()
    storage.create(files, ROOT, SimpleNamespace(encode=lambda: b"\xff\xff\xff"), 2048).close()
    with pytest.raises(CorruptDataError) as rejected:
        scan(files, Directory(ROOT), 2048)
    assert (rejected.value.path, rejected.value.offset) == (FIRST, 16)
