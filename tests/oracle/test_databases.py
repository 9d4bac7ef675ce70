"""The v3 database: ours is served and changed by the real etcd, and etcd's is read by ours."""

import json
import random
import subprocess

import pytest

from learnetcd.etcd.storage.backend import BUCKETS
from learnetcd.etcd.storage.bolt.database import Database
from learnetcd.etcd.storage.bolt.free_pages import find_free_pages
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.store_v3.buckets import CONSISTENT_INDEX, META
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from tests.support.processes import PATIENT_V3, environment
from tests.support.waiting import TIMEOUT_S

KEYS = 3000


def etcdctl(*args, etcd=None):
    """What the v3 client of etcd answers."""
    endpoint = [f"--endpoints=http://127.0.0.1:{etcd.port}"] if etcd else []
    result = subprocess.run(
        ["etcdctl", *PATIENT_V3, *endpoint, *map(str, args)],
        env=environment() | {"ETCDCTL_API": "3"},
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert result.returncode == 0, result.stderr
    return result.stdout


def revision(main):
    return main.to_bytes(8, "big") + b"_" + bytes(8)


def puts(first, values):
    """The records of a row of puts, each of a new key."""
    for main, (key, value) in enumerate(values.items(), first):
        pair = KeyValue(
            key=key.encode(),
            create_revision=main,
            mod_revision=main,
            version=1,
            value=value.encode(),
        )
        yield b"key", revision(main), pair.encode()


def read_state(reader):
    """The keys and values after all records of a database."""
    found = {}
    for record, value in reader.bucket(b"key").items():
        pair = KeyValue.decode(value)
        if record.endswith(b"t"):
            del found[pair.key.decode()]
        else:
            found[pair.key.decode()] = pair.value.decode()
    return found


def served_keys(etcd):
    """All keys and values of a member."""
    lines = etcdctl("get", "", "--from-key", etcd=etcd).splitlines()
    return dict(zip(lines[::2], lines[1::2], strict=True))


@pytest.fixture
def our_database(folder):
    """A database of ours that has seen many commits, and the keys in it."""
    rng = random.Random(1)
    database = Database(RealFiles(), str(folder / "db"))
    values = {f"{number:05}": "v" * rng.choice([1, 50, 200, 9000]) for number in range(KEYS)}
    database.commit([(b"auth", b"authRevision", (1).to_bytes(8, "big"))], BUCKETS)
    records = list(puts(2, values))
    for index in range(0, KEYS, 100):
        database.commit(records[index : index + 100])
    # a compaction: what was deleted leaves free pages and joined ones
    deleted = set(rng.sample(range(KEYS - 1), KEYS // 2))
    for batch in (sorted(deleted)[:700], sorted(deleted)[700:]):
        database.commit([(b"key", records[index][1], None) for index in batch])
    database.commit([(META, CONSISTENT_INDEX, (1).to_bytes(8, "big"))])
    yield database, {f"{n:05}": values[f"{n:05}"] for n in range(KEYS) if n not in deleted}
    database.close()


def test_etcdctl_snapshot_status_matches_our_database(our_database, folder):
    database, values = our_database
    with database.read() as reader:
        expected = {"hash": reader.hash(), "totalSize": reader.size}
        assert read_state(reader) == values
    database.close()  # etcdctl waits for the lock
    theirs = json.loads(etcdctl("snapshot", "status", folder / "db", "-w", "json"))
    assert theirs == expected | {"revision": KEYS + 1, "totalKey": len(values) + 2}


def test_etcd_serves_and_changes_our_file_and_ours_reads_it_again(our_database, folder, start_etcd):
    database, values = our_database
    database.close()
    data = folder / "data"
    cluster = "--initial-cluster=n1=http://127.0.0.1:2380"
    urls = "--initial-advertise-peer-urls=http://127.0.0.1:2380"
    etcdctl(
        "snapshot",
        "restore",
        folder / "db",
        "--skip-hash-check",
        "--name=n1",
        cluster,
        urls,
        f"--data-dir={data}",
    )
    etcd = start_etcd(data, "--force-new-cluster")
    assert served_keys(etcd) == values
    # etcd deletes and joins pages that ours has written
    last = json.loads(etcdctl("del", "00100", "02500", "-w", "json", etcd=etcd))["header"][
        "revision"
    ]
    etcdctl("compact", last, "--physical", etcd=etcd)
    etcdctl("put", "new", "1", etcd=etcd)
    remaining = served_keys(etcd)
    assert len(remaining) < len(values) / 4
    etcd.stop()
    with Database(RealFiles(), str(data / "member" / "snap" / "db")).read() as reader:
        find_free_pages(reader)
        assert read_state(reader) == remaining


def test_ours_reads_and_changes_what_etcd_has_written(folder, start_etcd):
    etcd = start_etcd(folder / "theirs")
    for number in range(30):
        etcdctl("put", f"key {number % 20}", "x" * 300 * number, etcd=etcd)
    etcdctl("del", "key 3", etcd=etcd)
    before = served_keys(etcd)
    etcd.stop()
    database = Database(RealFiles(), str(etcd.data / "member" / "snap" / "db"))
    with database.read() as reader:
        assert read_state(reader) == before
        newest = max(int.from_bytes(key[:8], "big") for key, _ in reader.bucket(b"key").items())
    database.commit(puts(newest + 1, {f"ours {number}": "y" * 500 for number in range(100)}))
    database.defragment()
    database.commit(puts(newest + 101, {"last": "z"}))
    database.close()
    etcd = start_etcd(etcd.data)
    our_values = {f"ours {number}": "y" * 500 for number in range(100)} | {"last": "z"}
    assert served_keys(etcd) == before | our_values
