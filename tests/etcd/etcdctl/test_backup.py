"""Backup and restore of a data directory of ours; `tests/oracle` shows them to the real etcd."""

import shutil
from contextlib import closing
from itertools import count

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.restore import replay_log
from learnetcd.etcd.member import bootstrap, cluster, identity
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.standalone import force_new_cluster
from learnetcd.etcd.raft.configuration import ChangeKind, Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.server.data_directory import open_data, remove_other_members
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.storage.backend import empty_store_at
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import V3DataLostError
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.storage.storage import create, open_storage
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.store_v2.tree import find, node_of
from learnetcd.etcd.wire.etcdserverpb import Metadata, Request
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, DeleteRangeRequest, PutRequest
from tests.etcd.etcdctl.running import run
from tests.support.paths import OLD_DB
from tests.support.processes import OURS, Process

ME = ClusterMember(identity.member_id(["http://a:1"], "t"), "a", ("http://a:1",))
OTHER = ClusterMember(identity.member_id(["http://b:1"], "t"), "b", ("http://b:1",))
ATTRIBUTES = '{"name":"a","clientURLs":["http://a:2"]}'
TERM = 2


@pytest.fixture
def folder(tmp_path):
    yield tmp_path
    shutil.rmtree(tmp_path)  # each log is a file of 64 MB


@pytest.fixture(autouse=True)
def skip_backup_pause(monkeypatch):
    monkeypatch.setattr("learnetcd.etcd.etcdctl.backup.PAUSE_S", 0)


@pytest.fixture
def data(folder):
    return write_four_keys(folder / "data", ME, OTHER)


def write_four_keys(path, *members):
    """The data of a member with three keys, and a fourth one behind its commit index."""
    storage = create(RealFiles(), str(path), Metadata(ME.id, 77))
    requests = [
        Request(1, "PUT", f"/0/members/{ME.id:x}/attributes", ATTRIBUTES),
        Request(2, "PUT", "/0/version", "3.4.0"),
        *(Request(3 + number, "PUT", f"/1/{number}", f"value {number}") for number in range(4)),
    ]
    noop = Entry(len(members) + 1, TERM)
    entries = [
        Entry(index, TERM, request.encode())
        for index, request in enumerate(requests, noop.index + 1)
    ]
    committed = entries[-1].index - 1
    storage.write(
        [*bootstrap.initial_entries(members), noop, *entries], HardState(TERM, ME.id, committed)
    )
    storage.sync()
    storage.close()
    return path


@pytest.fixture
def data_with_snapshot(data):
    """The same after a snapshot of all that was committed, and one more key."""
    storage, stored = open_storage(RealFiles(), str(data))
    committed = stored.hard_state.commit_index
    members = Configuration((ME.id,))
    snapshot = Snapshot(committed, TERM, members, replay_log(stored).store)
    storage.save_snapshot(snapshot)
    last = committed + 2
    entry = Entry(last, TERM, Request(9, "PUT", "/1/4", "value 4").encode())
    storage.write([entry], HardState(TERM, ME.id, last))
    storage.sync()
    storage.close()
    return data


def test_a_backup_begins_with_the_newest_snapshot(data_with_snapshot, folder):
    before = read(data_with_snapshot).stored
    assert before.snapshot.index > 0
    target = folder / "backup"
    result = run("backup", f"--data-dir={data_with_snapshot}", f"--backup-dir={target}")
    assert (result.code, result.out, result.err) == (0, "", "")
    found = read(target).stored
    assert found.snapshot.index == before.snapshot.index
    assert found.snapshot.state.digest() == before.snapshot.state.digest()
    assert (found.entries, found.hard_state) == (before.entries, before.hard_state)
    restored = run("restore", f"--backup-dir={target}", f"--data-dir={folder / 'new'}")
    assert restored.out.startswith("Restored 5 nodes")


def read(path):
    return recover(RealFiles(), Directory(str(path)))


def test_backup_saves_v2_keys_when_v3_data_is_lost(folder):
    """Learnetcd 0.1 skipped them, in a cluster with etcds: no member may go on from there."""
    data, backup, new = folder / "data", folder / "backup", folder / "new"
    store = Store(("0", "1"))
    store.set("/1/x", "kept")
    put = V3Command(1, V3Request(PutRequest(b"a", b"1"))).encode()
    storage = create(RealFiles(), str(data), Metadata(ME.id, 77))
    storage.save_snapshot(Snapshot(40, TERM, Configuration((ME.id,)), store))
    storage.write([], HardState(TERM, ME.id, 40))
    storage.write([Entry(41, TERM, put)], HardState(TERM, ME.id, 41))
    storage.sync()
    storage.close()
    shutil.copy(OLD_DB, data / "member" / "snap" / "db")

    with pytest.raises(V3DataLostError, match=f"ctl backup --data-dir={data} "):
        open_storage(RealFiles(), str(data))
    result = run("backup", f"--data-dir={data}", f"--backup-dir={backup}")
    assert (result.code, result.out) == (0, "")
    assert "saving only the v2 keys" in result.err
    restored = run("restore", f"--backup-dir={backup}", f"--data-dir={new}")
    assert restored.code == 0
    node = find(read(new).stored.snapshot.state.root, "/1/x")
    assert node_of(node).value == "kept"


def commit(data, *payloads):
    """Append entries, and commit the whole log."""
    storage, stored = open_storage(RealFiles(), str(data))
    first = stored.entries[-1].index + 1
    entries = [Entry(index, TERM, payload) for index, payload in enumerate(payloads, first)]
    with closing(storage):
        storage.write(entries, HardState(TERM, ME.id, entries[-1].index))
        storage.sync()


V3_PUT = V3Command(1, V3Request(PutRequest(b"a", b"1"))).encode()


def client_keys(member):
    nodes = member.store.nodes()
    return {node.key: node.value for node in nodes if node.key.startswith("/1/")}


@pytest.mark.parametrize("method", ["PUT", "POST"])
def test_a_backup_keeps_writes_that_depend_on_the_v2_index(data, folder, method):
    index = node_of(find(replay_log(read(data).stored).store.root, "/1/0")).modified_index
    swap = Request(20, "PUT", "/1/0", "new", prev_index=index)
    request = swap if method == "PUT" else Request(20, "POST", "/1/queue", "new")
    commit(data, V3_PUT, request.encode())
    assert run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}").code == 0
    source, saved = (replay_log(read(path).stored) for path in (data, folder / "backup"))
    assert "new" in client_keys(source).values()
    assert client_keys(saved) == client_keys(source)
    assert saved.v3.store.revision == 2


def test_a_backup_of_a_member_without_a_database_has_the_v3_writes_of_its_log(data, folder):
    commit(data, V3_PUT)
    (data / "member" / "snap" / "db").unlink()
    assert run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}").code == 0
    assert read(folder / "backup").v3.store.revision == 2


@pytest.mark.parametrize("payload", [V3_PUT, Request(20, "POST", "/1/queue", "new").encode()])
def test_a_backup_with_a_new_snapshot_lists_no_members(data, folder, payload):
    commit(data, payload)
    run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    stored = read(folder / "backup").stored
    assert (stored.snapshot.index, stored.entries) == (10, ())
    assert stored.snapshot.configuration.members == cluster.members(stored.snapshot.state) == ()
    with pytest.raises(UserError, match="so it is a backup"):
        open_data(RealFiles(), Settings(data_dir=str(folder / "backup")))


def test_a_joining_member_whose_own_snapshot_lists_no_members_is_not_a_backup(folder):
    with closing(create(RealFiles(), str(folder / "data"), Metadata(ME.id, 77))) as storage:
        storage.write([], HardState(TERM))
        storage.write([Entry(1, TERM)], HardState(TERM, commit_index=1))
        storage.save_snapshot(Snapshot(1, TERM, Configuration(()), Store()))
        storage.sync()
    opened = open_data(RealFiles(), Settings(data_dir=str(folder / "data")))
    opened.storage.close()
    assert opened.stored.snapshot.index == 1


@pytest.fixture
def old_backup(data, folder, monkeypatch):
    """As learnetcd 0.15 wrote it: no snapshot, and a v3 key that is only in the database."""
    monkeypatch.setattr("learnetcd.etcd.etcdctl.backup.needs_new_snapshot", lambda stored: False)
    commit(data, V3_PUT)
    run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    return folder / "backup"


def test_a_cluster_that_an_earlier_release_forced_from_a_backup_gets_a_snapshot(old_backup):
    storage, stored = open_storage(RealFiles(), str(old_backup))
    forced = force_new_cluster(stored, storage.metadata.node_id, ("http://a:1",))
    with closing(storage):
        storage.write(forced.entries[len(stored.entries) :], forced.hard_state)
        storage.sync()
    opened = open_data(RealFiles(), Settings(data_dir=str(old_backup)))
    opened.storage.close()
    for state in (opened.stored, read(old_backup).stored):
        assert (state.snapshot.index, state.entries) == (forced.hard_state.commit_index, ())
        assert state.snapshot.v3.revision == 2


def recover_with(command, data, folder):
    """The stores after `restore`, `backup` or `--force-new-cluster`."""
    if command == "force":
        storage, stored = open_storage(RealFiles(), str(data))
        with closing(storage):
            remove_other_members(storage, stored, Settings())
        return replay_log(read(data).stored)
    source, target = ("data", "backup") if command == "backup" else ("backup", "data")
    assert run(command, f"--{source}-dir={data}", f"--{target}-dir={folder / 'new'}").code == 0
    return replay_log(read(folder / "new").stored)


@pytest.mark.parametrize("command", ["restore", "backup", "force"])
@pytest.mark.parametrize("is_leaders", [False, True], ids=["own db", "leader's db"])
def test_only_a_members_own_database_commits_its_entries(data, folder, command, is_leaders):
    """Learnetcd 0.15 installed the leader's database first, and could then crash."""
    storage, stored = open_storage(RealFiles(), str(data))
    last = stored.entries[-1].index
    snapshot = Snapshot(last, TERM + 1, Configuration((ME.id,)), Store(), empty_store_at(last))
    with closing(storage):
        (storage.save_snapshot if is_leaders else storage.save_v3)(snapshot)
        storage.sync()
    keys = client_keys(recover_with(command, data, folder))
    assert list(keys) == [f"/1/{number}" for number in range(3 if is_leaders else 4)]


@pytest.mark.parametrize("command", ["restore", "backup", "force"])
def test_a_deletion_at_the_compacted_revision_stays_in_the_history(data, folder, command):
    requests = (DeleteRangeRequest(b"a"), CompactionRequest(3))
    commit(data, V3_PUT, *(V3Command(2, V3Request(request)).encode() for request in requests))
    storage, stored = open_storage(RealFiles(), str(data))
    with closing(storage):
        store = replay_log(stored).v3.store
        storage.save_v3(Snapshot(store.consistent_index, TERM, Configuration(()), v3=store))
    records = recover_with(command, data, folder).v3.store.keys.records
    assert len(records) == 1


def membership_change(kind, member):
    return cluster.legacy_change(kind, member.id, cluster.encode_context(member))


@pytest.mark.parametrize("command", ["restore", "backup", "force"])
def test_a_write_that_shared_an_fsync_with_a_second_voters_addition_is_kept(folder, command):
    """The first voter commits both alone, and responds before it syncs the commit index."""
    data = write_four_keys(folder / "data", ME)
    storage, stored = open_storage(RealFiles(), str(data))
    last = stored.entries[-1].index
    addition = Entry(last + 1, TERM, membership_change(ChangeKind.ADD_VOTER, OTHER))
    with closing(storage):
        storage.write([addition, Entry(last + 2, TERM, Request(9, "PUT", "/1/new", "1").encode())])
        storage.sync()
    assert "/1/new" in client_keys(recover_with(command, data, folder))


def test_a_forced_member_that_never_heard_from_a_leader_can_restart(folder):
    create(RealFiles(), str(folder / "data"), Metadata(ME.id, 77)).close()
    assert recover_with("force", folder / "data", folder).raft.configuration.voters == (ME.id,)


@pytest.mark.parametrize("kind", [ChangeKind.ADD_LEARNER, ChangeKind.REMOVE])
def test_forcing_a_learner_or_a_removed_member_is_refused_and_changes_nothing(folder, kind):
    founders = [ME, OTHER] if kind is ChangeKind.REMOVE else [OTHER]
    data = write_four_keys(folder / "data", *founders)
    commit(data, membership_change(kind, ME))
    before = read(data).stored
    with pytest.raises(UserError, match="cannot be a cluster's only member"):
        recover_with("force", data, folder)
    after = read(data).stored
    assert (after.hard_state, after.entries) == (before.hard_state, before.entries)
    assert "/1/3" in client_keys(recover_with("restore", data, folder))


@pytest.mark.parametrize("saves_database", [True, False], ids=["whole", "crash before the db"])
def test_a_cluster_forced_from_a_backup_has_no_log_that_lacks_its_v3_keys(
    old_backup, saves_database, monkeypatch
):
    """A member that joins would receive that log, and never the database."""
    storage, stored = open_storage(RealFiles(), str(old_backup))
    if not saves_database:
        monkeypatch.setattr(storage, "save_v3", lambda snapshot: None)
    with closing(storage):
        forced = remove_other_members(storage, stored, Settings())
    for state in (forced, read(old_backup).stored):
        assert (state.snapshot.index, state.entries) == (state.hard_state.commit_index, ())
        assert state.snapshot.configuration.voters == (storage.metadata.node_id,)
        assert state.snapshot.v3.revision == 2


def test_a_backup_has_no_members_and_no_gaps(data, folder):
    result = run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    assert (result.code, result.out) == (0, "")
    assert [line.partition(" I | ")[2] for line in result.err.splitlines()] == [
        "the log ends at entry 9, but is only known to be committed up to entry 8; "
        "a restored member will not have the later entries",
        *["ignoring EntryConfChange raft entry"] * 2,
        f"ignoring member attribute update on /0/members/{ME.id:x}/attributes",
    ]
    found = read(folder / "backup")
    assert [entry.index for entry in found.stored.entries] == list(range(1, 7))
    assert [Request.decode(entry.payload).path for entry in found.stored.entries[1:]] == [
        "/0/version",
        *(f"/1/{number}" for number in range(4)),
    ]
    assert found.stored.hard_state == HardState(TERM, ME.id, 5)
    assert found.metadata.node_id != ME.id


def test_a_backup_waits_for_the_commit_index_of_a_running_member(data, folder, monkeypatch):
    storage, stored = open_storage(RealFiles(), str(data))
    indexes = count(stored.entries[-1].index)

    def append_entry(seconds):
        """As under load: the commit index is always one entry behind."""
        last = next(indexes)
        storage.write([Entry(last + 1, TERM)], HardState(TERM, ME.id, last))
        storage.sync()

    monkeypatch.setattr("learnetcd.etcd.etcdctl.backup.sleep", append_entry)
    with closing(storage):
        result = run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    assert "will not have" not in result.err
    restored = run("restore", f"--backup-dir={folder / 'backup'}", f"--data-dir={folder / 'new'}")
    assert restored.out.startswith("Restored 4 nodes, as of entry 6 of the backup.\n")


@pytest.mark.parametrize("source", ["backup", "data"])
def test_single_member_restores_its_whole_log(folder, source):
    data = write_four_keys(folder / "data", ME)
    run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    restored = run("restore", f"--backup-dir={folder / source}", f"--data-dir={folder / 'new'}")
    assert restored.out.startswith("Restored 4 nodes")


@pytest.mark.parametrize("source", ["backup", "data"])
def test_last_write_before_a_kill_survives_force_new_cluster(folder, source):
    server = Process(OURS, folder / "data")
    try:
        server.wait_until_ready().put("/last", "kept")
        server.kill()
        run("backup", f"--data-dir={server.data}", f"--backup-dir={folder / 'backup'}")
        server = Process(OURS, folder / source, "--force-new-cluster")
        assert server.wait_until_ready().value("/last") == "kept"
    finally:
        server.stop()


def test_backup_supports_separate_wal_directories(data, folder):
    wal, new_wal = folder / "wal", folder / "new-wal"
    (data / "member" / "wal").rename(wal)
    backup = folder / "backup"
    result = run(
        *("backup", f"--data-dir={data}", f"--wal-dir={wal}"),
        *(f"--backup-dir={backup}", f"--backup-wal-dir={new_wal}"),
    )
    assert result.code == 0
    assert list(new_wal.glob("*.wal"))
    assert not (backup / "member" / "wal").exists()

    restore = ("restore", f"--backup-dir={backup}", f"--data-dir={folder / 'new'}")
    for mistake in ((), (f"--backup-wal-dir={folder}",)):
        refused = run(*restore, *mistake)
        assert refused.code != 0
        assert "--backup-wal-dir" in refused.err
    restored = run(*restore, f"--backup-wal-dir={new_wal}")
    (backup / "member" / "wal").symlink_to(new_wal)
    usual = run("restore", f"--backup-dir={backup}", f"--data-dir={folder / 'usual'}")
    assert (restored.code, restored.err) == (0, "")
    assert restored.out.splitlines()[0] == usual.out.splitlines()[0]


def test_restore_keeps_committed_keys_with_new_members(data, folder):
    run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    for name in "xy":
        result = run(
            *("restore", f"--backup-dir={folder / 'backup'}", f"--data-dir={folder / name}"),
            *("--name", name, "--initial-cluster", "x=http://x:1,y=http://y:1"),
        )
        assert (result.code, result.err) == (0, "")
        assert result.out.startswith("Restored 3 nodes, as of entry 5 of the backup.\n")
    opened = [open_storage(RealFiles(), str(folder / name)) for name in "xy"]
    for storage, _ in opened:
        storage.close()
    (first, stored), (other, same) = opened
    ids = [identity.member_id([f"http://{name}:1"], "etcd-cluster") for name in "xy"]
    assert [first.metadata.node_id, other.metadata.node_id] == ids
    assert first.metadata.cluster_id == other.metadata.cluster_id == identity.cluster_id(ids)
    assert stored.snapshot.configuration.voters == tuple(sorted(ids))
    assert stored.snapshot.state.digest() == same.snapshot.state.digest()
    assert (stored.snapshot.index, stored.entries) == (5, ())
    store = stored.snapshot.state
    assert [node_of(find(store.root, f"/1/{number}")).value for number in range(3)] == [
        f"value {number}" for number in range(3)
    ]
    assert find(store.root, "/1/3") is None
    assert sorted(member.id for member in cluster.members(store)) == sorted(ids)
    assert cluster.removed_member_ids(store) == frozenset()


def test_backup_requires_an_empty_directory(data, folder):
    target = folder / "backup"
    args = ("backup", f"--data-dir={data}", f"--backup-dir={target}")
    assert run(*args).code == 0
    second_backup = run(*args)
    assert second_backup.code == 1
    assert f'expected "{target}/member/snap" to be empty, got ["db"]' in second_backup.err
    assert read(target).stored.hard_state.commit_index == 5


@pytest.mark.parametrize(
    ("args", "message"),
    [
        (("backup", "--data-dir=nowhere"), "open nowhere/member/snap: no such file or directory"),
        (("restore", "--backup-dir=nowhere"), "nowhere/member/wal: no WAL files found"),
        (("restore", "--initial-cluster=x"), "--initial-cluster: expected NAME=URL"),
        (("restore", "--initial-cluster=x=127.0.0.1:1"), "first path segment in URL"),
        (("restore", "--name=y", "--initial-cluster=x=http://x:1"), "has no member 'y'"),
    ],
)
def test_invalid_arguments_print_a_one_line_error(args, message):
    result = run(*args)
    assert result.code in (1, 2)
    assert result.out == ""
    assert message in result.err
    assert len(result.err.splitlines()) == 1


def test_backup_rejects_a_corrupt_log(data, folder):
    (segment,) = (data / "member" / "wal").glob("*.wal")
    content = bytearray(segment.read_bytes()[:4096])
    offset = content.index(b"value 1")
    content[offset] ^= 0xFF
    segment.write_bytes(content)
    result = run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    assert result.code == 1
    assert "checksum" in result.err
    assert not (folder / "backup" / "member" / "wal").exists()


def test_restore_rejects_an_existing_data_directory(data, folder):
    result = run("restore", f"--backup-dir={data}", f"--data-dir={data}")
    assert result.code == 2
    assert "already contains a member's data" in result.err


def test_server_starts_from_a_restored_backup(data, folder):
    run("backup", f"--data-dir={data}", f"--backup-dir={folder / 'backup'}")
    run("restore", f"--backup-dir={folder / 'backup'}", f"--data-dir={folder / 'new'}")
    server = Process(OURS, folder / "new")
    try:
        server.wait_until_ready()
        assert [server.value(f"/{number}") for number in range(3)] == [
            f"value {number}" for number in range(3)
        ]
        assert run("--endpoints", server.url, "set", "/after", "v") == (0, "v\n", "")
    finally:
        server.stop()
