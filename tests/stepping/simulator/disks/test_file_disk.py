"""The disk that keeps bytes: the same disk as the one that keeps values, until it is torn."""

from dataclasses import replace

import pytest

from learnetcd.checks.random_runs.swarm import SwarmRun, run
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.store_v2.store import Store
from learnetcd.stepping.simulator.decisions import Crash, ImpossibleDecisionError, Restart
from learnetcd.stepping.simulator.disks.file_disk import FileDisk
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language.library import load_scene, scene_names
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import FILES, VALUES, Setup
from learnetcd.stepping.simulator.world import World
from tests.stepping.simulator.worlds import replay

NEW = StoredState(Snapshot(0, 0, Configuration((1, 2, 3))))


def on_files(setup: Setup) -> Setup:
    return replace(setup, disks=FILES)


@pytest.mark.parametrize("seed", [1, 2, 3, 5, 8, 13, 17, 21, 27])
def test_random_run_is_the_same_on_file_disks_and_in_memory_disks(seed: int):
    original = run(replace(draw_plan(seed), disks=VALUES, steps=800))
    again = replay(on_files(original.setup), original.decisions)
    assert again.digest() == original.world.digest()


@pytest.mark.parametrize("name", scene_names())
def test_a_scene_is_the_same_on_file_disks_and_in_memory_disks(name: str):
    worlds: list[World] = []
    played = play(load_scene(name), lambda runner, *_: worlds.append(runner.world))
    files = replay(on_files(played.scene.setup), played.decisions)
    assert files.digest() == worlds[-1].digest()


def entries(first: int, last: int, term: int = 1, size: int = 200) -> list[Entry]:
    return [Entry(index, term, bytes([index]) * size) for index in range(first, last + 1)]


def written_disk() -> FileDisk:
    """Five entries that are safe, and five that are not."""
    disk = FileDisk(1, NEW)
    disk.write([*entries(1, 5), HardState(1, 2, 3)])
    disk.sync(disk.written)
    disk.write([*entries(6, 10), HardState(1, 2, 7)])
    return disk


def test_a_torn_write_leaves_a_prefix_of_the_log():
    intact = written_disk()
    intact.sync(intact.written)
    log = intact.recovered().entries
    lengths = set()
    for torn in range(1, 200):
        disk = written_disk()
        disk.crash(0, torn)
        found = disk.recovered()
        assert found.entries == log[: len(found.entries)]
        assert found.hard_state in (HardState(1, 2, 3), HardState(1, 2, 7))
        lengths.add(len(found.entries))
        states = 2 if found.hard_state.commit_index == 7 else 1
        assert disk.synced == disk.written == len(found.entries) + states
    assert lengths >= {5, 6, 8, 10}, "nothing, some, and all of it"


def test_a_torn_disk_appends_after_its_last_valid_record():
    for torn in range(1, 60):
        disk = written_disk()
        disk.crash(1, torn)
        last = len(disk.recovered().entries)
        disk.write([*entries(last + 1, last + 3, term=2), HardState(2, 0, 7)])
        disk.sync(disk.written)
        disk.crash(0)
        assert disk.recovered().entries[-3:] == tuple(entries(last + 1, last + 3, term=2))


def test_tearing_is_deterministic_for_a_seed():
    for torn in (3, 4, 5):
        first, second = written_disk(), written_disk()
        first.crash(0, torn)
        second.crash(0, torn)
        assert first.recovered() == second.recovered()
        assert first.last_records(9) == second.last_records(9)


def test_forks_that_share_files_are_independent():
    def after(disk: FileDisk, torn: int) -> tuple[object, ...]:
        disk.crash(0, torn)
        last = len(disk.recovered().entries)
        disk.write(entries(last + 1, last + 1, term=2))
        disk.sync(disk.written)
        return disk.recovered(), disk.last_records(9)

    closed = written_disk().fork()
    before = closed.recovered()
    for torn in [*range(12), *range(12)]:
        assert after(closed.fork(), torn) == after(written_disk(), torn)
    assert closed.after_crash() == before
    assert after(closed, 0) == after(written_disk(), 0)


def test_a_wal_is_segmented_purged_and_recovered_from_its_snapshot():
    disk = FileDisk(1, NEW)
    for index in range(1, 201):
        disk.write([*entries(index, index), HardState(1, 2, index - 1)])
        if index % 50 == 0:
            disk.write([Snapshot(index - 1, 1, NEW.snapshot.configuration, Store())])
        disk.sync(disk.written)
    assert disk.recovered().snapshot.index == 199
    names = disk._files.names("S1.etcd/member/wal")
    assert 1 <= len(names) <= 4
    assert not names[0].startswith("0000000000000000-"), "the oldest files are gone"


def test_torn_writes_require_a_file_disk():
    world = World(Setup(members=(1,)))
    with pytest.raises(ImpossibleDecisionError, match="needs real file formats"):
        world.decide(Crash(1, 0, 7))
    assert world.alive(1)


def test_a_recording_notes_that_its_disks_are_files():
    random_run = SwarmRun(replace(draw_plan(3, "files"), steps=300))
    random_run.execute()
    text = random_run.recording().text()
    assert "\ndisks files\n" in text
    checker = InvariantChecker()
    assert Recording.parse(text).play(checker).world.digest() == random_run.world.digest()


def test_a_member_comes_back_from_a_torn_disk_and_follows():
    world = World(Setup(profile="etcd-3.3", disks=FILES))
    while world.now < 3000:
        world.decide(world.next_decision())
    world.decide(Crash(2, 0, 5))
    world.decide(Restart(2))
    while world.now < 6000:
        world.decide(world.next_decision())
    applied = {world.member(member).applied_index for member in (1, 2, 3)}
    assert len(applied) == 1
