"""The power fails at every call of a workload, and the disk keeps what it likes."""

import random
from contextlib import suppress

import pytest

from learnetcd.checks.crash_points.disk_model import EMPTY_SNAPSHOT, are_equivalent
from learnetcd.etcd.raft.entry import HardState, StoredState
from learnetcd.etcd.storage import storage
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.memory_files import Fault, MemoryFiles, PowerFailureError
from learnetcd.etcd.storage.recovery import is_new
from tests.etcd.storage.workload import (
    METADATA,
    ROOT,
    SEGMENT_BYTES,
    WorkloadRunner,
    add,
    full_workload,
    text_entry,
)


def run_workload(faults):
    """Play the workload up to a fault."""
    files = MemoryFiles()
    files.faults = faults
    runner = WorkloadRunner(files)
    with suppress(PowerFailureError, DiskFailedError, OSError):
        full_workload(runner)
    return runner


CALLS = len(run_workload({}).files.calls)


def survival_policies(number):
    """Keep nothing, keep all, and what chance likes, more or less of it."""
    rng = random.Random(number)
    yield "nothing is kept", lambda: False
    yield "all is kept", lambda: True
    for share in (0.1, 0.3, 0.5, 0.7, 0.9, 0.97) * 3:
        yield f"{share} is kept", lambda share=share: rng.random() < share


def post_crash_states(files, policies):
    """What a power cut leaves in these ways. Where little is unsynced, most of them are one."""
    seen = set()
    for policy, keeps in policies:
        decisions = []

        def record_decision(keeps=keeps, decisions=decisions):
            decisions.append(keeps())
            return decisions[-1]

        surviving = files.after_power_cut(record_decision)
        if tuple(decisions) not in seen:
            seen.add(tuple(decisions))
            yield policy, surviving


def check(runner, files, description):
    """Open what is left, compare, and see that one can go on with it."""
    if is_new(files, Directory(ROOT)):
        assert not runner.is_created, f"{description}: all data was lost"
        return
    opened, stored = storage.open_storage(files, ROOT, SEGMENT_BYTES)
    assert runner.model.allows(stored), f"{description}: found {stored}"
    index = stored.snapshot.index + len(stored.entries) + 1
    term = stored.hard_state.term + 9
    more, state = text_entry(index, term, 100), HardState(term, 1, stored.hard_state.commit_index)
    opened.write([more], state)
    opened.sync()
    opened.close()
    restarted = files.after_power_cut(lambda: False)
    _, found = storage.open_storage(restarted, ROOT, SEGMENT_BYTES)
    assert found.entries == (*stored.entries, more), f"{description}: what came later is gone"
    assert found.hard_state == state


@pytest.mark.parametrize("part", range(8))
def test_crash_recovers_a_state_at_or_after_the_last_sync(part):
    for number in range(part, CALLS + 1, 8):
        runner = run_workload({number: Fault.POWER})
        for policy, surviving in post_crash_states(runner.files, survival_policies(number)):
            check(runner, surviving, f"call {number}, {runner.files.calls[-1]}, {policy}")


def torn_logs():
    """What crashes leave that has to be repaired."""
    rng = random.Random(1)
    for number in range(CALLS):
        runner = run_workload({number: Fault.POWER})
        for _ in range(8):
            surviving = runner.files.after_power_cut(lambda: rng.random() < 0.6)
            image = surviving.after_power_cut(lambda: True)
            if is_new(surviving, Directory(ROOT)):
                continue
            storage.open_storage(surviving, ROOT, SEGMENT_BYTES)
            if any("broken" in call for call in surviving.calls):
                yield runner, image, len(surviving.calls)


def test_crash_during_a_repair_is_recoverable():
    rng = random.Random(2)
    images = list(torn_logs())
    assert len(images) > 20, "the test has lost its subject"
    for runner, image, calls in images:
        for number in range(calls):
            surviving = image.after_power_cut(lambda: True)
            surviving.faults = {number: Fault.POWER}
            with pytest.raises(PowerFailureError):
                storage.open_storage(surviving, ROOT, SEGMENT_BYTES)
            description = f"{runner.files.calls[-1]}, then {surviving.calls[-1]}"
            check(runner, surviving.after_power_cut(lambda: rng.random() < 0.5), description)


@pytest.mark.parametrize("fault", [Fault.NO_SPACE, Fault.FAILS])
def test_disk_error_blocks_further_writes_and_loses_nothing(fault):
    """PostgreSQL's "fsyncgate": a second sync would succeed, and the bytes are lost."""
    rng = random.Random(2)
    for number in range(CALLS):
        runner = run_workload({number: fault})
        if len(runner.files.calls) == CALLS:
            continue  # a call that needs no space
        if runner.is_created and not runner.is_purging:
            calls = len(runner.files.calls)
            with pytest.raises(DiskFailedError):
                runner.storage.write([text_entry(99, 9)])
            with pytest.raises(DiskFailedError):
                runner.storage.sync()
            assert len(runner.files.calls) == calls
        if runner.storage:
            runner.storage.close()
        policies = [(share, lambda share=share: rng.random() < share) for share in (0.0, 0.5, 1.0)]
        for share, surviving in post_crash_states(runner.files, policies):
            check(
                runner, surviving, f"call {number}, {runner.files.calls[number]}, {share} is kept"
            )


@pytest.mark.parametrize("fault", [Fault.POWER, Fault.FAILS])
def test_data_read_after_a_restart_survives_a_power_cut(fault):
    """It acknowledges what it has read, so that must not be in the memory of the machine alone."""
    for number in range(20, CALLS):
        runner = run_workload({number: fault})
        files = runner.files.kill_process()
        description = f"call {number}, {files.calls[number]}"
        opened, stored = storage.open_storage(files, ROOT, SEGMENT_BYTES)
        surviving = files.after_power_cut(lambda: False)
        assert are_equivalent(storage.open_storage(surviving, ROOT, SEGMENT_BYTES)[1], stored), (
            description
        )
        opened.close()
        check(runner, files, description)


def test_data_directory_is_created_atomically_with_its_members():
    """Else it would come back as a member of nothing, and wait for ever."""
    members = StoredState(EMPTY_SNAPSHOT, HardState(1, 0, 2), (add(1, 1), add(2, 2)))
    files = MemoryFiles()
    storage.create(files, ROOT, METADATA, SEGMENT_BYTES, stored=members)
    for number in range(len(files.calls) + 1):
        interrupted = MemoryFiles()
        interrupted.faults = {number: Fault.POWER}
        with suppress(PowerFailureError):
            storage.create(interrupted, ROOT, METADATA, SEGMENT_BYTES, stored=members)
        for policy, surviving in post_crash_states(interrupted, survival_policies(number)):
            if not is_new(surviving, Directory(ROOT)):
                assert storage.open_storage(surviving, ROOT, SEGMENT_BYTES)[1] == members, policy


def test_batches_that_wait_share_one_write_and_one_sync():
    runner = WorkloadRunner(MemoryFiles())
    runner.create()
    calls = len(runner.files.calls)
    runner.write(text_entry(1, 1), state=HardState(1))
    runner.write(state=HardState(1, 0, 1))
    runner.write(text_entry(2, 1), state=HardState(2, 0, 1))
    assert runner.files.calls[calls:] == []
    runner.sync()
    assert [call.split()[0] for call in runner.files.calls[calls:]] == ["write", "sync"]
    assert runner.model.last.stored() == StoredState(
        EMPTY_SNAPSHOT, HardState(2, 0, 1), (text_entry(1, 1), text_entry(2, 1))
    )


def test_workload_rotates_and_purges_files():
    calls = run_workload({}).files.calls
    renamed = [call for call in calls if call.startswith("rename")]
    removed = [call for call in calls if call.startswith("remove")]
    assert len(renamed) >= 4, "the first file and some cuts"
    assert len(removed) >= 3, "segments and snapshots"
