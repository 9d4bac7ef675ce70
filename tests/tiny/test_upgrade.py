"""The data directories and backups of earlier releases open whole.

Each archive has what real members of its release wrote. Its `expected.json` is what 0.20.0 reads
from each directory and backup.
"""

import json
import os
import shutil
import tarfile
from contextlib import closing
from dataclasses import astuple
from itertools import combinations
from pathlib import Path

import pytest
import trio

from learnetcd.tiny.codec import decode
from learnetcd.tiny.process import files, reports, startup, upgrade
from learnetcd.tiny.process.launcher import format_cluster
from learnetcd.tiny.process.options import CLUSTER, parse_cluster, parse_options
from learnetcd.tiny.raft import CHANGE, Entry, HardState, Snapshot
from learnetcd.tiny.state import replay
from tests.support.paths import ROOT
from tests.tiny.cluster import TinyCluster
from tests.tiny.test_v3_server import etcdctl

CLUSTERS = [
    "1c31617e/tree.etcd",  # m4 was added before a snapshot, and m3 removed after it
    "1c31617e/v3.etcd",  # the reverse, with v3
    "1c31617e/token.etcd",  # m3 has never run
    "1c31617e/default.etcd",
    "1c31617e/restored.etcd",
    "0dd5e93f/tiny-v3.etcd",  # one renewal has made a revocation void
    "da6c788f/tiny-v3.etcd",
    "c1673060/tiny.etcd",  # the last write of m2 is torn
]
FOUNDERS = parse_cluster(CLUSTER)


@pytest.fixture
def unpack(tmp_path, monkeypatch):
    async def ask_nobody(_urls):
        return []

    def unpack(name):
        release, _, inner = name.partition("/")
        with tarfile.open(ROOT / "tests/released" / release / "tiny.tar.xz") as archive:
            archive.extractall(tmp_path, filter="data")
        return tmp_path / inner

    monkeypatch.setattr(reports, "ask_all", ask_nobody)
    monkeypatch.setattr(os, "umask", lambda _: 0o022)
    return unpack


def expected_of(root, path):
    return json.loads((root / "expected.json").read_text())[path.relative_to(root).as_posix()]


def stores_of(state):
    stores = {
        "index": state.index,
        "nodes": [astuple(state.nodes[key]) for key in sorted(state.nodes)],
        "deadlines": state.tree.deadlines.by_key,
        "revisions": [state.v3.revision, state.v3.compact_revision],
        "history": [astuple(event) for event in state.v3.history],
        "leases": [astuple(lease) for lease in state.v3.leases.values()],
    }
    return json.loads(json.dumps(stores))


def members_of(state):
    roster = state.roster
    return {
        each: [url, roster.names.get(each), roster.client_urls.get(each)]
        for each, url in roster.urls.items()
    }


def open_member(directory, *flags):
    """Start as a member does, and return its identity and its records."""
    options = parse_options([f"--name={directory.name}", f"--data-dir={directory}", *flags], "tiny")
    us, wal = trio.run(startup.open_member, options)
    with closing(wal):
        return us, wal.recover()


def old_records(directory):
    *lines, _ = (directory / "tiny.wal").read_bytes().split(b"\n")
    return [decode(line.partition(b" ")[2]) for line in lines]


def with_data(folder):
    return [directory for directory in sorted(folder.glob("*/")) if not files.is_blank(directory)]


def state_at(log, index):
    return replay(log.snapshot, [entry for entry in log.entries if entry.index <= index])


@pytest.mark.parametrize("name", CLUSTERS)
def test_each_directory_opens_whole_and_is_converted_once(name, unpack, tmp_path):
    directories = with_data(unpack(name))
    assert len(directories) > 1
    for directory in directories:
        us, records = open_member(directory)
        log = files.log_of(records)
        state = replay(log.snapshot, log.entries)
        assert expected_of(tmp_path, directory) == {
            "stores": stores_of(state),
            "members": members_of(state),
            "ids": [us.cluster_id, us.id],
            "vote": list(astuple(records[1])),
        }
        assert not upgrade.is_old(records)
        assert open_member(directory) == (us, records)


@pytest.mark.parametrize("name", ["backup.json", "backup-v3.json", "snapshot.db"])
def test_a_backup_opens_whole(name, unpack, tmp_path):
    file = unpack(f"1c31617e/{name}")
    assert stores_of(files.read_backup(file)) == expected_of(tmp_path, file)["stores"]


def test_a_founder_that_has_never_run_takes_its_old_place(unpack):
    folder = unpack("1c31617e/token.etcd")
    first, _ = open_member(folder / "m1")
    *_, (_, urls, _) = json.loads((folder / "m3/identity.json").read_text())
    us, _ = open_member(folder / "m3", f"--initial-cluster={format_cluster(urls)}")
    assert (us.cluster_id, us.id) == (first.cluster_id, upgrade.id_of("m3"))


@pytest.mark.parametrize("name", ["1c31617e/tree.etcd", "0dd5e93f/tiny-v3.etcd"])
def test_a_member_that_lost_its_old_directory_does_not_start(name, unpack):
    folder = unpack(name)
    _, log = files.peek(folder / "m2", "m2", FOUNDERS)
    url = replay(log.snapshot, log.entries).roster.urls[upgrade.id_of("m1")]
    shutil.rmtree(folder / "m1")
    with pytest.raises(OSError, match="already been bootstrapped"):
        open_member(folder / "m1", f"--initial-cluster={format_cluster(FOUNDERS | {'m1': url})}")


@pytest.mark.parametrize("name", CLUSTERS)
def test_logs_that_end_at_different_points_convert_to_equal_entries_and_states(name, unpack):
    logs = []
    for directory in with_data(unpack(name)):
        records = old_records(directory)
        changes = [n for n, record in enumerate(records) if "roster" in repr(record)]
        step = len(records) // 3 + 1
        ends = {*range(2, len(records), step), *changes, *(n + 1 for n in changes), len(records)}
        for end in sorted(ends - {0}):
            _, converted = upgrade.convert(directory, directory.name, FOUNDERS, records[:end])
            logs.append(files.log_of(converted))
    logs = [log for log in logs if log.last.index]  # one that has just joined begins again

    entries = {}
    for log in logs:
        for entry in log.entries:
            assert entries.setdefault((entry.index, entry.term), entry) == entry
    # Equal entries keep equal states equal, so it is enough to compare where a log begins.
    longest = {log.snapshot: log for log in sorted(logs, key=lambda log: log.last.index)}
    for one, other in combinations(longest.values(), 2):
        index = max(one.snapshot.index, other.snapshot.index)
        if one.term_at(index) == other.term_at(index):
            ours, theirs = state_at(one, index), state_at(other, index)
            assert (stores_of(ours), ours.roster) == (stores_of(theirs), theirs.roster)


def converted(tmp_path, *commands, snapshot=None):
    start = snapshot.index + 1 if snapshot else 1
    entries = [Entry(index, 1, command) for index, command in enumerate(commands, start)]
    records = [*filter(None, [snapshot]), HardState(1, ""), *entries]
    return files.log_of(upgrade.convert(tmp_path, "m1", FOUNDERS, records)[1])


def v3(kind, **fields):
    return "v3\n" + json.dumps(["id", {"type": kind, **fields}])


@pytest.mark.parametrize("has_snapshot", [False, True])
def test_a_revocation_that_a_renewal_has_overtaken_stays_void(tmp_path, has_snapshot):
    lease = {"type": "Lease", "id": 7, "ttl": 60, "renewals": 1}
    snapshot = Snapshot(2, 1, f"[0, []]\nv3\n{json.dumps([1, -1, [], [lease]])}")
    start = [] if has_snapshot else [v3("Grant", ttl=60, id=7), v3("Renew", id=7)]
    log = converted(
        tmp_path,
        *start,
        v3("Put", key="a", value="1", lease=7),
        v3("Grant", ttl=60, id=7),  # it fails, and so resets no count
        v3("Revoke", id=7, renewals=0),
        v3("TimeLeft", id=7, seconds=59),
        v3("Put", key="b", value="2", lease=7),
        v3("Revoke", id=7, renewals=1),
        v3("Renew", id=7),
        v3("Grant", ttl=60, id=7),
        v3("Put", key="c", value="3", lease=7),
        v3("Revoke", id=7, renewals=0),
        snapshot=snapshot if has_snapshot else None,
    )
    store = replay(log.snapshot, log.entries).v3
    changes = [(event.kv.key, event.kv.mod_revision) for event in store.history]
    assert changes == [("a", 2), ("b", 3), ("a", 4), ("b", 4), ("c", 5), ("c", 6)]
    assert not store.leases


def test_of_two_changes_with_one_base_only_the_first_takes_effect(tmp_path):
    def roster(base, urls, leaving):
        return upgrade.command_of("roster", base, urls, leaving)

    two = {name: FOUNDERS[name] for name in ("m1", "m2")}
    log = converted(
        tmp_path,
        roster(0, two, {"m3": FOUNDERS["m3"]}),
        roster(0, FOUNDERS | {"added-0": "http://oak:1"}, {}),
        roster(1, two, {}),
        roster(3, two | {"added-3": "http://elm:1"}, {}),
    )
    assert [entry.command.startswith(CHANGE) for entry in log.entries] == [True, False, True, True]
    rosters = [sorted(state_at(log, index).roster.urls.values()) for index in range(1, 6)]
    remaining = [*two.values()]
    assert rosters == [[*FOUNDERS.values()], *[remaining] * 3, [*remaining, "http://elm:1"]]


@pytest.mark.parametrize(
    "name", ["1c31617e/v3.etcd/m3", "1c31617e/restored.etcd/m1", "c1673060/tiny.etcd/m2"]
)
def test_a_crash_at_any_point_of_the_conversion_is_survived(name, unpack, tmp_path, monkeypatch):
    directory = unpack(name)
    crashes = []

    def note_crash(torn=None, share=1):
        copy = shutil.copytree(directory, tmp_path / f"crash-{len(crashes)}" / directory.name)
        if torn:
            os.truncate(copy / torn.name, int(share * torn.stat().st_size))
        crashes.append(copy)

    def fsync(descriptor):
        """Until now, a power failure could have left any part of the file."""
        note_crash()
        for file in directory.iterdir():
            if os.path.samestat(file.stat(), os.fstat(descriptor)):
                synced.add(file)
                note_crash(file, 0)
                note_crash(file, 0.5)
        if os.path.samestat(directory.stat(), os.fstat(descriptor)):
            renamed.clear()

    def replace(file, target):
        assert file in synced, "a power failure could leave an empty file in place of the old one"
        assert not renamed, "a power failure could undo the earlier rename, and keep this one"
        synced.remove(file)
        os.replace(file, target)
        renamed.append(target)
        note_crash()

    synced, renamed = set(), []
    with monkeypatch.context() as patched:
        patched.setattr(os, "fsync", fsync)
        patched.setattr(Path, "replace", replace)
        expected = open_member(directory)
    assert {upgrade.is_old(old_records(crash)) for crash in crashes} == {True, False}
    monkeypatch.setattr(os, "fsync", lambda _: None)  # hundreds of them would be slow
    for crash in crashes:
        assert open_member(crash) == expected


@pytest.mark.outside
def test_old_members_catch_up_after_their_conversion_and_take_writes(unpack, tmp_path):
    folder = unpack("0dd5e93f/tiny-v3.etcd")
    *_, newest = sorted(
        expected_of(tmp_path, each)["stores"]["revisions"] for each in with_data(folder)
    )
    with TinyCluster(folder, options=["--v3"]) as cluster:
        first, _, lagging = cluster.members
        listings = [
            etcdctl(each, "get", "", "--prefix", "-w=json").out for each in (first, lagging)
        ]
        ours, theirs = map(json.loads, listings)
        assert ours["kvs"] == theirs["kvs"]
        assert theirs["header"]["revision"] >= newest[0]  # a lease may have ended since
        lagging.put("/new", "1")
