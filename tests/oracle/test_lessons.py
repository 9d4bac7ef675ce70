"""The chapters' commands, typed: what they print is what the text says, with ours and with etcd.

Empty lines are ignored, as is the order of the lines of `member list` and `endpoint health`. In a
cluster, or after a fault or a `sleep`, a read is repeated until its output matches, and a command
that fails unexpectedly is retried.
"""

import json
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

import pytest

from learnetcd_lessons.content import claims, lesson
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.content.unnumbered import RUN
from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.oracle.members import Members
from tests.oracle.terminals import MismatchError, Typist
from tests.support.openers import OPENER
from tests.support.processes import OURS, REAL, Process, environment
from tests.support.waiting import TIMEOUT_S, wait_until

ETCDCTL = """#!/usr/bin/env bash
case "$*" in *--endpoints*) unset ETCDCTL_ENDPOINTS ;; esac
exec {} "$@"
"""
"""Only the test sets that variable next to the flag, and the real etcdctl rejects having both."""
ETCDUTL = '#!/bin/sh\nexec learnetcd etcdutl "$@"\n'
"""etcd 3.4 has none."""

MismatchFuture = Future[str]


def blocks_of(text: str) -> list[lesson.TerminalPart]:
    return [part for part in lesson.parse(text) if isinstance(part, lesson.TerminalPart)]


TEXTS = {chapter.slug: chapter.text("lesson.md") for chapter in chapters()} | {
    "claims": claims.text(),
    RUN.slug: RUN.text(),
}
TEXTS |= {f"v2_{chapter.slug}": chapter.appendix_text() for chapter in chapters()}
COMMAND_BLOCKS = {slug: blocks for slug, text in TEXTS.items() if (blocks := blocks_of(text))}


def install_tools(folder: Path, server: tuple[str, ...]) -> None:
    """Provide `etcdctl` and `etcdutl`. Each server is used with its own client."""
    client = "learnetcd etcdctl" if server == OURS else shutil.which("etcdctl")
    folder.mkdir()
    scripts = {"etcdctl": ETCDCTL.format(client)}
    if server == OURS or not shutil.which("etcdutl"):
        scripts["etcdutl"] = ETCDUTL
    for name, script in scripts.items():
        (folder / name).write_text(script)
        (folder / name).chmod(0o755)


def run_blocks(
    setup: str, texts: list[str], command: tuple[str, ...], folder: Path, patience_s=TIMEOUT_S
) -> str:
    """Type blocks next to new members, and describe the first mismatch."""
    folder.mkdir(parents=True)
    install_tools(folder / ".bin", command)
    members = Members(setup, command, folder)
    typist = Typist(members, folder, patience_s)
    try:
        members.start_all()
        for text in texts:
            typist.type_block(text)
    except MismatchError as error:
        return str(error)
    finally:
        typist.close()
        members.kill_all()
    return ""


def run_chapter(slug: str, command: tuple[str, ...], folder: Path) -> str:
    """Type all blocks of a chapter, each next to the members that it needs."""
    texts: dict[str, list[str]] = {}
    for block in COMMAND_BLOCKS[slug]:
        texts.setdefault(block.server, []).append(block.text)
    return "".join(run_blocks(setup, texts[setup], command, folder / setup) for setup in texts)


KINDS = {"ours": OURS, "etcd": REAL}


@pytest.fixture(scope="module")
def chapter_results(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[dict[tuple[str, str], MismatchFuture]]:
    """The selected chapters, several at a time, because a run consists mostly of waiting."""
    folder = tmp_path_factory.mktemp("typed")
    selected = [
        (item.callspec.params["slug"], item.callspec.params["name"])
        for item in request.session.items
        if isinstance(item, pytest.Function) and "chapter_results" in item.fixturenames
    ]
    with ThreadPoolExecutor(4) as executor:
        yield {
            (slug, name): executor.submit(run_chapter, slug, KINDS[name], folder / slug / name)
            for slug, name in selected
        }
    shutil.rmtree(folder)


@pytest.mark.parametrize("name", KINDS)
@pytest.mark.parametrize("slug", COMMAND_BLOCKS)
def test_chapter_commands_print_the_documented_output(
    slug: str, name: str, chapter_results: dict[tuple[str, str], MismatchFuture]
):
    mismatch = chapter_results[slug, name].result()
    assert not mismatch, mismatch


WATCH = "Ann$ etcdctl watch k\nBob$ etcdctl put k v\nOK\n"
MISTAKES = {
    "other output": ("$ echo 2024\n…2…\n$ echo two\nthree", "three\nit printed:\ntwo"),
    "an unexpected error": ("$ etcdctl get k --rev=9", "future revision"),
    "missing output": (WATCH + "Ann: PUT\nAnn: k\nAnn: v\nAnn: more", "v\nmore\nit printed"),
    "extra output": (WATCH + "Ann$ ^C", "it printed:\nPUT"),
    "another ID": (
        "$ etcdctl lease grant 9\nlease 694d8f2b6c1e0a05 granted with TTL(9s)\n" * 2,
        "granted",
    ),
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_in_a_transcript_is_detected(mistake: str, folder: Path):
    text, message = MISTAKES[mistake]
    patience_s = 5 if mistake == "missing output" else 2
    assert message in run_blocks("alone", [text], REAL, folder / "run", patience_s)


MEMBERS_IN_TERMINALS = """\
$ etcdctl member list
1609b5a3a078c227, started, m1, http://127.0.0.1:2380, http://127.0.0.1:2379, false
2609b5a3a078c227, started, m2, http://127.0.0.1:2382, http://127.0.0.1:2381, false
3609b5a3a078c227, started, m3, http://127.0.0.1:2384, http://127.0.0.1:2383, false
Ann$ etcdctl watch k
Bob$ etcdctl txn -i
compares:
>
success requests (get, put, del):
> put k v
>
failure requests (get, put, del):
>
SUCCESS

OK
Ann: PUT
Ann: k
Ann: v
Ann$ ^C
m2$ ^Z
m3$ ^\\
$ etcdctl get k --command-timeout=1s
Error: …
m2$ fg
m3$ learnetcd cluster --member m3
m1$ ^C
$ etcdctl --endpoints=127.0.0.1:2383 get k
k
v
"""


@pytest.mark.parametrize("name", KINDS)
def test_members_and_clients_are_controlled_from_their_terminals(name: str, folder: Path):
    mismatch = run_blocks("three", [MEMBERS_IN_TERMINALS], KINDS[name], folder / "run")
    assert not mismatch, mismatch


# --- what no command shows in one line -----------------------------------------------------------


def test_only_concurrent_writes_share_fsyncs(folder: Path):
    """C16: this is why many clients get more throughput than one."""

    def request(path: str, data: bytes | None = None) -> str:
        with OPENER.open(url + path, data, TIMEOUT_S) as response:
            return response.read().decode()

    def fsyncs() -> int:
        return int(re.findall(r"wal_fsync_duration_seconds_count (\d+)", request("/metrics"))[0])

    def fsyncs_for_100_writes(clients: int) -> int:
        before = fsyncs()
        with ThreadPoolExecutor(clients) as pool:
            list(pool.map(request, ["/v2/keys/queue"] * 100, [b"value=1"] * 100))
        return fsyncs() - before

    cluster = Cluster(folder, [REAL] * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        url = cluster.processes[cluster.wait_for_leader()].url
        assert fsyncs_for_100_writes(clients=1) >= 99  # the last one may still be running
        wait_until(lambda: fsyncs_for_100_writes(clients=32) < 80, "writes do not share fsyncs")
    finally:
        cluster.kill_all()


def test_etcd_computes_member_ids_from_the_peer_urls_and_the_token(
    folder: Path, start_etcd: Callable[..., Process]
):
    """C2. A restore computes them as a first start does, and dials none of these hosts."""
    hosts = {"etcd-0-8": "172.16.0.8", "etcd-0-14": "172.16.0.14", "etcd-0-17": "172.16.0.17"}
    peers = ",".join(f"{name}=http://{host}:2380" for name, host in hosts.items())
    save = f"etcdctl --endpoints={start_etcd(folder / 'etcd').url} snapshot save copy.db"
    subprocess.run(save.split(), cwd=folder, env=environment(), check=True, timeout=TIMEOUT_S)
    restore = (
        f"etcdctl snapshot restore copy.db --name=etcd-0-8 --initial-cluster={peers} "
        "--initial-advertise-peer-urls=http://172.16.0.8:2380 --initial-cluster-token=etcd-token"
    )
    output = subprocess.check_output(
        restore.split(), cwd=folder, env=environment(), stderr=subprocess.STDOUT, timeout=TIMEOUT_S
    )
    ids = re.findall(r'"added-peer-id":"(\w+)"', output.decode())
    assert ids == ["2d2e457c6a1a76cb", "56e0b6dad4c53d42", "d2d2e9fc758e6790"]


def test_a_snapshot_of_a_v2_cluster_has_five_rows_and_no_key(folder: Path):
    """C11: three members, the version of the cluster and the revision of its users."""
    cluster = Cluster(folder, [REAL] * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        cluster.processes[1].wait_for_log("set the initial cluster version")
        cluster.processes[1].put("/msg", "hello k8s")
        command = f"etcdctl --endpoints={cluster.processes[1].url} snapshot save copy.db"
        subprocess.run(
            command.split(), cwd=folder, env=environment(), check=True, timeout=TIMEOUT_S
        )
        status = ["etcdctl", "snapshot", "status", "copy.db", "-w", "json"]
        output = subprocess.check_output(status, cwd=folder, env=environment(), timeout=TIMEOUT_S)
    finally:
        cluster.kill_all()
    found = json.loads(output)
    assert (found["revision"], found["totalKey"]) == (0, 5)
