"""Real servers recover from every image that a power failure could leave of their files.

    record a run  ->  image  ->  open  ->  write more  ->  crash  ->  open  ->  purge  ->  open

Each opening must keep what the member had acknowledged, and both stores must equal those of a
reference, which applies the committed entries from the first one and has no disk. Some faults show
only after the member has run on from an image, so there are two ways to write more: catching up
from entries, and `--force-new-cluster`.

The threads of a run differ each time. The seed selects the positions and the surviving sectors.
"""

from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from fnmatch import fnmatch
from functools import cache, partial
from random import Random
from unittest.mock import patch

import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl import backup, restore
from learnetcd.etcd.etcdctl.files import staging
from learnetcd.etcd.member.bootstrap import EMPTY_SNAPSHOT
from learnetcd.etcd.member.command import Command
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.member.standalone import replay_log
from learnetcd.etcd.raft.config import SERVER_SETTINGS
from learnetcd.etcd.raft.entry import Entry, HardState, StoredState
from learnetcd.etcd.server import data_directory
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.storage import recovery, storage, v3_recovery
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.memory_files import Fault, PowerFailureError
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.store_v2.tree import find, node_of
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, PutRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest
from learnetcd.old_files.engine_1 import disks as old_disks
from tests.etcd.server.recorded_cluster import recorded_cluster
from tests.etcd.server.recorded_files import RecordingFiles, replay
from tests.support.waiting import eventually

SEGMENT_BYTES = 2048
VARIANTS = {
    "plain": {},
    "auth, --wal-dir": {"wal_dir": "disk/wal"},
    "paper": {"profile": "paper"},
}
ROLES = ("leader", "follower", "joining")
ENABLE_AUTH = (
    auth.AuthUserAddRequest("root", options=auth.UserAddOptions(no_password=True)),
    auth.AuthRoleAddRequest("root"),
    auth.AuthUserGrantRoleRequest("root", "root"),
    auth.AuthEnableRequest(),
)


@pytest.fixture(autouse=True)
def small_files(monkeypatch):
    """A short run then starts and purges WAL segments, and a lagging member needs a snapshot."""
    for module in (data_directory, restore, backup):
        monkeypatch.setattr(module, "create", partial(storage.create, segment_bytes=SEGMENT_BYTES))
    opener = partial(storage.open_storage, segment_bytes=SEGMENT_BYTES)
    monkeypatch.setattr(data_directory, "open_storage", opener)
    monkeypatch.setitem(SERVER_SETTINGS, "keep_entries", 0)


class Run:
    """A recorded run: a member for each role, and the committed log."""

    def __init__(self, cluster, **roles):
        self.roles = roles
        self.log = tuple(entry for _, entry in sorted(cluster.committed.items()))
        self.stores_at = cache(lambda index: digests(self.log[:index]))


@cache
def recorded(variant):
    async def main():
        async with recorded_cluster(3, snapshot_count=12, **VARIANTS[variant]) as cluster:
            await cluster.start(*cluster.members)
            for request in ENABLE_AUTH if "auth" in variant else ():
                await cluster.execute(request)
            await cluster.write(2)
            leader = await cluster.leader()
            follower = next(member for member in cluster.members if member is not leader)
            await cluster.kill(follower)
            await cluster.execute(LeaseGrantRequest(TTL=3600, ID=7))
            await cluster.execute(PutRequest(b"leased", b"1", lease=7))
            await cluster.execute(CompactionRequest(revision=3))
            await cluster.write(10)
            await cluster.start(follower)
            await cluster.write(2)
            joining = await cluster.add()
            await cluster.start(joining)
            await cluster.write(7)
            for member in cluster.members:
                await trio.to_thread.run_sync(member.server.data.storage.purge, 1, 1)
        return Run(cluster, leader=leader, follower=follower, joining=joining)

    return trio.run(main)


# --- the check ----------------------------------------------------------------------------------


def digests(entries, snapshot=EMPTY_SNAPSHOT):
    """Both stores, after applying these entries to the snapshot."""
    state = HardState(99, commit_index=snapshot.index + len(entries))
    member = replay_log(StoredState(snapshot, state, entries))
    return member.store.digest(), member.v3.store.digest()


def committed_stores(stored):
    count = stored.hard_state.commit_index - stored.snapshot.index
    return digests(stored.entries[:count], stored.snapshot)


def assert_matches_reference(run, stored):
    commit_index = stored.hard_state.commit_index
    v3_index = stored.snapshot.v3.consistent_index if stored.snapshot.v3 else 0
    v2, v3 = committed_stores(stored)
    assert v2 == run.stores_at(commit_index)[0]
    assert v3 == run.stores_at(max(commit_index, v3_index))[1]


def power_failure(files, random):
    share = random.choice((0, 0.5, 0.9, 1))
    return files.after_power_cut(lambda: random.random() < share)


def open_after_two_failures(files, settings, random):
    """The power also fails while the member repairs its files."""
    files = power_failure(files, random)
    files.faults = {random.randrange(8): Fault.POWER}
    with suppress(PowerFailureError):
        data_directory.open_data(files, settings)
    files = power_failure(files, random)
    return files, data_directory.open_data(files, settings)


def check_image(run, member, position, replayed, random):
    promised = max(
        (
            index
            for at, index, term in member.promises
            if at <= position and 0 < index <= len(run.log) and run.log[index - 1].term == term
        ),
        default=0,
    )
    image = power_failure(replayed, random)
    if data_directory.is_first_start(image, member.settings):
        assert not promised
        return
    files, data = open_after_two_failures(image, member.settings, random)
    stored = data.stored
    held = stored.entries[: max(promised - stored.snapshot.index, 0)]
    assert held == run.log[stored.snapshot.index : promised]
    assert_matches_reference(run, stored)
    catch_up(run, member.settings, files, data, random)
    if stored.hard_state.commit_index:
        go_on_alone(run, member.settings, image, random)


def catch_up(run, settings, files, data, random):
    state = HardState(99, commit_index=len(run.log))
    missing = run.log[data.stored.hard_state.commit_index :]
    for start in range(0, len(missing), 10):
        batch = missing[start : start + 10]
        data.storage.write(batch, replace(state, commit_index=batch[-1].index))
        data.storage.sync()
    for stored in crash_and_reopen(settings, files, data, len(run.log), random):
        assert stored.hard_state.commit_index == len(run.log)
        assert_matches_reference(run, stored)


def go_on_alone(run, settings, image, random):
    data = data_directory.open_data(image, replace(settings, force_new_cluster=True))
    forced = data.stored
    first = forced.hard_state.commit_index + 1
    term = max(forced.hard_state.term, run.log[-1].term)  # as bad as it can be: the snapshots' term
    put = Command(0, KeyRequest(Method.PUT, "/owner", "new")).encode()
    more = tuple(Entry(index, term, put) for index in range(first, len(run.log) + 9))
    data.storage.write(more, replace(forced.hard_state, term=term, commit_index=more[-1].index))
    data.storage.sync()
    expected = digests(forced.entries + more, forced.snapshot)
    for stored in crash_and_reopen(settings, image, data, more[-1].index, random):
        assert committed_stores(stored) == expected


def crash_and_reopen(settings, files, data, last_index, random):
    """Yield the stored state after a torn write, and again after a purge."""
    files.faults = {len(files.calls) + random.randrange(3): Fault.POWER}
    with suppress(PowerFailureError):
        data.storage.write([Entry(last_index + 1, 100, b"torn" * 200)])
        data.storage.sync()
    for _ in range(2):
        files = power_failure(files, random)
        data = data_directory.open_data(files, settings)
        yield data.stored
        data.storage.purge(1, 1)


def check(variant, role, positions, seed=0, is_omitted=lambda operation: False):
    run = recorded(variant)
    member = run.roles[role]
    log = member.files.log
    for position, replayed in replay(log, is_omitted):
        for number in range(positions.count(position)):
            try:
                check_image(run, member, position, replayed, Random(f"{seed} {position} {number}"))
            except BaseException as error:
                calls = [f"{call.name} {call.path}" for call in log[:position][-8:]]
                error.add_note(f"The power failed at {position} of {len(log)}, after {calls}")
                raise


def during_installation(variant, role):
    """The positions from writing the leader's snapshot file until its database is `db`."""
    log = recorded(variant).roles[role].files.log
    end = next(at for at, call in enumerate(log) if call.name == "rename" and is_received(call))
    start = max(at for at in range(end) if log[at].name == "write" and log[at].path[-5:] == ".snap")
    return list(range(start, end + 3))


def is_received(call):
    return call.path.endswith(".snap.db") and call.args[0].endswith("/db")


def sample(variant, role, count):
    return Random(role).sample(range(len(recorded(variant).roles[role].files.log)), count)


# --- members ------------------------------------------------------------------------------------


@pytest.mark.parametrize("role", ROLES)
def test_a_member_recovers_from_a_sample_of_images(role):
    variant = "auth, --wal-dir"
    installation = during_installation(variant, role) if role == "follower" else []
    check(variant, role, installation + sample(variant, role, 8))


@pytest.mark.parametrize("role", ROLES)
@pytest.mark.parametrize("variant", VARIANTS)
def test_a_member_recovers_at_every_position(variant, role):
    log = recorded(variant).roles[role].files.log
    check(variant, role, list(range(len(log) + 1)), seed=1)


@pytest.mark.parametrize(
    ("name", "pattern"),
    [("sync", "disk/wal*"), ("sync", "*.snap"), ("sync", "*.snap.db"), ("sync_folder", "*/snap")],
    ids=["WAL", "snapshot", "leader's database", "directory"],
)
def test_the_images_reveal_an_omitted_fsync(name, pattern):
    def is_omitted(call):
        return call.name == name and fnmatch(call.path, pattern)

    positions = during_installation("auth, --wal-dir", "follower")[-4:] * 10
    with pytest.raises((AssertionError, UserError)):
        check("auth, --wal-dir", "follower", positions, is_omitted=is_omitted)


def test_the_images_reveal_an_abandoned_snapshot_that_takes_effect(monkeypatch):
    positions = during_installation("auth, --wal-dir", "follower") * 2
    monkeypatch.setattr(recovery, "read_markers", old_disks.read_markers)
    monkeypatch.setitem(globals(), "catch_up", lambda *_: None)  # its purge would fail first
    with pytest.raises(AssertionError) as failure:
        check("auth, --wal-dir", "follower", positions)
    assert failure.traceback[-1].name == "go_on_alone"


def test_a_server_with_the_papers_profile_takes_snapshots_under_load():
    async def main():
        async with recorded_cluster(1, profile="paper", snapshot_count=5) as cluster:
            await cluster.start(*cluster.members)
            async with trio.open_nursery() as writers:
                for _ in range(4):
                    writers.start_soon(cluster.write, 5)
            (only,) = cluster.members
            last = only.member.applied_index
            await eventually(lambda: only.server.data.storage.wal.hard_state.commit >= last)
            assert only.server.data.storage.wal.snapshot.index > 5

    trio.run(main)


def test_a_member_that_joins_a_restored_cluster_restarts_after_its_first_batch(monkeypatch):
    monkeypatch.setitem(SERVER_SETTINGS, "max_append_bytes", 1)
    put = Command(0, KeyRequest(Method.PUT, "/a", "1")).encode()
    entries = tuple(Entry(index, 2, put) for index in range(1, 4))

    async def main():
        async with recorded_cluster(1) as cluster:
            (first,) = cluster.members
            saved = StoredState(EMPTY_SNAPSHOT, HardState(2, commit_index=3), entries)
            backup.write(first.files, Directory("data"), saved, b"")
            with pytest.raises(UserError, match="so it is a backup"):
                data_directory.open_data(first.files, first.settings)
            first.settings = replace(first.settings, force_new_cluster=True)
            await cluster.start(first)
            await eventually(lambda: len(cluster.committed) > 6)  # it has published its name
            joining = await cluster.add()
            joining.is_deaf = lambda: joining.member.raft.log.last_index > 0
            await cluster.start(joining)
            await eventually(lambda: joining.member.applied_index)
            await cluster.kill(joining)
            killed = recovery.recover(joining.files, Directory("data"), SEGMENT_BYTES).stored
            assert data_directory.lacks_members(killed)
            joining.is_deaf = lambda: False
            await cluster.start(joining)
            await cluster.write(1)
            assert value_of(joining.member.store, "/1/a") == "1"

    trio.run(main)


# --- a restore ----------------------------------------------------------------------------------


@contextmanager
def recording_commands():
    files = RecordingFiles(RealFiles())
    with patch.object(staging, "RealFiles", lambda: files):
        yield files


def restore_from(image, source, target):
    """Do what `ctl restore` does, and return its file operations."""
    stored, database = restore.read(image, Directory(source.data_dir, source.wal_dir))
    members = restore.parse_initial_cluster("new=http://localhost:2380", "token")
    with recording_commands() as files, staging.staged(target) as draft:
        restore.write(files, draft, members[0], members, stored, database)
    return files.log


@pytest.mark.parametrize("wal_dir", ["", "disk/wal"])
def test_an_interrupted_restore_is_refused_or_whole(tmp_path, monkeypatch, wal_dir):
    monkeypatch.chdir(tmp_path)
    run = recorded("auth, --wal-dir")
    leader = run.roles["leader"]
    *_, (_, source) = replay(leader.files.log)
    expected = recovery.recover(source, Directory("data", "disk/wal"), SEGMENT_BYTES).stored
    log = restore_from(source, leader.settings, Directory("new", wal_dir))
    settings = Settings(data_dir="new", wal_dir=wal_dir)
    outcomes = []
    for position, replayed in replay(log):
        for seed in range(3):
            image = power_failure(replayed, Random(f"{position} {seed}"))
            try:
                if data_directory.is_first_start(image, settings):
                    assert not image.exists("new") or not image.names("new")
                    outcomes.append("nothing")
                    continue
            except UserError as error:
                assert "has not finished" in str(error)  # noqa: PT017  # one of three outcomes
                outcomes.append("refused")
                continue
            assert_is_restored(run, expected, data_directory.open_data(image, settings))
            outcomes.append("whole")
    assert set(outcomes) == {"nothing", "refused", "whole"}
    assert outcomes[-3:] == ["whole"] * 3


def assert_is_restored(run, source, data):
    with closing(data.storage):
        restored = data.stored.snapshot
        assert restored.index >= source.hard_state.commit_index
        assert restored.v3.digest() == run.stores_at(restored.index)[1]
        state = HardState(99, commit_index=restored.index)
        reference = replay_log(StoredState(EMPTY_SNAPSHOT, state, run.log[: restored.index])).store
        for key in (f"/1/{number}" for number in range(5)):
            assert value_of(restored.state, key) == value_of(reference, key)


def value_of(store, key):
    item = find(store.root, key)
    return item and node_of(item).value


def test_a_restore_from_a_killed_member_has_the_writes_that_its_database_lacks(
    tmp_path, monkeypatch
):
    run = recorded("auth, --wal-dir")
    leader = run.roles["leader"]
    directory = Directory("data", "disk/wal")
    positions = sorted(sample("auth, --wal-dir", "leader", 12))
    lagging = 0
    for position, image in replay(leader.files.log):
        if position not in positions or recovery.is_new(image, directory):
            continue
        source = recovery.recover(image, directory, SEGMENT_BYTES).stored
        if source.snapshot.v3 is None:
            continue
        caught_up = source.snapshot.v3.fork()
        v3_recovery.apply(caught_up, run.log[: source.hard_state.commit_index])
        lagging += caught_up.revision > source.snapshot.v3.revision
        monkeypatch.chdir(tmp_path)
        restore_from(image, leader.settings, Directory(f"new{position}"))
        data = data_directory.open_data(RealFiles(), Settings(data_dir=f"new{position}"))
        assert_is_restored(run, source, data)
    assert lagging
