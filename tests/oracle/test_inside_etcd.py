"""The main claims of chapters 23 and 24, checked on the real etcd."""

import base64
import json
import re
import signal
import subprocess
from contextlib import closing

import pytest

from learnetcd.views.figures.database_pages import draw_pages, used_pages
from tests.support.openers import OPENER
from tests.support.processes import OURS, PATIENT_V3, REAL, Process, environment
from tests.support.waiting import TIMEOUT_S, wait_until

PAGE_BYTES = 4096
SLOW_WATCHERS = "etcd_debugging_mvcc_slow_watcher_total"


def call(server, path, **request):
    body = json.dumps(request).encode()
    with closing(OPENER.open(f"{server.url}/v3/{path}", body, TIMEOUT_S)) as response:
        return json.load(response)


def encode(text):
    return base64.b64encode(text.encode()).decode()


def put(server, key, size=700):
    return call(server, "kv/put", key=encode(key), value=encode("v" * size))


def metric(server, name):
    with closing(OPENER.open(f"{server.url}/metrics", timeout=TIMEOUT_S)) as response:
        return float(re.search(rf"^{name} (.+)$", response.read().decode(), re.M)[1])


def revisions_in(data):
    return sorted(revision for page in used_pages(data).values() for revision in page.revisions)


def database_with(etcd, revisions):
    """Wait for the backend commit that stores these revisions, and return the file."""
    path = etcd.data / "member/snap/db"
    wait_until(lambda: revisions_in(path.read_bytes()) == list(revisions))
    return path.read_bytes()


def page_bytes(data, number):
    return data[number * PAGE_BYTES : (number + 1) * PAGE_BYTES]


def database_size(etcd):
    return int(call(etcd, "maintenance/status")["dbSize"])


def test_a_commit_copies_pages_and_only_a_defragmentation_shrinks_the_file(start_etcd, folder):
    etcd = start_etcd(folder / "n1")
    for revision, key in enumerate("axxxxxxxx", 2):
        put(etcd, key)
        old = database_with(etcd, range(2, revision + 1))

    put(etcd, "x")
    new = database_with(etcd, range(2, 12))
    assert all(page_bytes(old, number) == page_bytes(new, number) for number in used_pages(old))
    written = [
        page.kind for number, page in used_pages(new).items() if number not in used_pages(old)
    ]
    assert set(written) == {"meta", "root", "branch", "leaf"}
    assert used_pages(old).keys() & used_pages(new).keys(), "the trees share the other leaves"
    assert "11 (just written)" in draw_pages(new, before=old).text

    size = database_size(etcd)
    call(etcd, "kv/compaction", revision=11, physical=True)
    database_with(etcd, [2, 11])
    assert database_size(etcd) >= size
    call(etcd, "maintenance/defragment")
    database_with(etcd, [2, 11])
    assert database_size(etcd) < size


def test_a_serializable_read_waits_for_a_backend_commit(start_etcd, folder):
    data = folder / "n1"
    start_etcd(data).stop()
    # Only the syncs of `db` are delayed, not the WAL's. With -D, the process that we start is etcd.
    strace = ["strace", "-D", "-f", "--seccomp-bpf", "-o", "/dev/null", "-e", "trace=fdatasync"]
    strace += ["-e", "inject=fdatasync:delay_enter=300ms", "-P", str(data / "member/snap/db")]
    etcd = Process((*strace, *REAL), data, name="n1")

    def read_and_count_commits():
        call(etcd, "kv/range", key=encode("x"), serializable=True)
        return metric(etcd, "etcd_disk_backend_commit_duration_seconds_count")

    def has_warned_of_a_read():
        commits = read_and_count_commits()
        put(etcd, "y")
        wait_until(lambda: read_and_count_commits() > commits)
        return re.search(r"read-only range.*serializable:true.*took too long", etcd.server_log())

    try:
        etcd.wait_until_serving()
        wait_until(has_warned_of_a_read, etcd.server_log)
    finally:
        etcd.kill()


@pytest.mark.parametrize("command", [REAL, OURS], ids=["etcd", "learnetcd"])
def test_a_frozen_watcher_counts_as_slow_and_misses_nothing(command, folder):
    server = Process(command, folder / "n1", name="n1").wait_until_serving()
    events = folder / "events"
    with events.open("wb") as output:
        watcher = subprocess.Popen(
            ["etcdctl", *PATIENT_V3, f"--endpoints={server.url}", "watch", "x"],
            stdout=output,
            env=environment() | {"ETCDCTL_API": "3"},
        )
    try:
        wait_until(lambda: metric(server, "etcd_debugging_mvcc_watcher_total") == 1)
        watcher.send_signal(signal.SIGSTOP)
        puts = 0
        while metric(server, SLOW_WATCHERS) == 0:
            assert puts < 2000, "the buffers should be full by now"
            for _ in range(50):
                put(server, "x", size=20_000)
            puts += 50
        put(server, "x")  # writes do not wait for it
        watcher.send_signal(signal.SIGCONT)
        wait_until(lambda: events.read_bytes().count(b"PUT\n") == puts + 1)
        wait_until(lambda: metric(server, SLOW_WATCHERS) == 0)
    finally:
        watcher.kill()
        watcher.wait()
        server.kill()
