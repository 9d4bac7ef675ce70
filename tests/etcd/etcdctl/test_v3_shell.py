"""What etcdctl does not have, for the v3 API: the shell, completion and `--explain`."""

import pytest

from learnetcd.etcd.etcdctl import explain
from learnetcd.etcd.etcdctl.v3.completion import candidates
from tests.etcd.etcdctl.running import run
from tests.support.processes import OURS, Process


@pytest.fixture(scope="module")
def url(our_cluster):
    url = our_cluster.clients[0]
    for key in ("/maps/one", "/maps/two", "/msg"):
        assert ctl(url, "put", key, f"{key} is here").code == 0
    return url


def ctl(url, *args, stdin=b""):
    return run("--endpoints", url, *args, stdin=stdin, ETCDCTL_API="3")


def test_shell_runs_stdin_lines_and_prints_their_curl_commands(url):
    lines = b"put /x 'a b'\nls /x\nget /x --print-value-only\n\n# a comment\nshell\nexit\nget /x\n"
    result = ctl(url, "shell", stdin=lines)
    assert (result.code, result.out) == (0, "OK\na b\n")
    stderr_lines = result.err.splitlines()
    assert (
        stderr_lines[0] == f"""curl -X POST {url}/v3/kv/put -d '{{"key":"L3g=","value":"YSBi"}}'"""
    )
    assert stderr_lines[-3] == "`ls` belongs to the v2 API."
    assert stderr_lines[-2] == f"""curl -X POST {url}/v3/kv/range -d '{{"key":"L3g="}}'"""
    assert "Ctrl+D" in stderr_lines[-1]


@pytest.mark.parametrize(
    ("line", "found"),
    [
        ("g", ["get"]),
        ("lease ", ["grant", "keep-alive", "list", "revoke", "timetolive"]),
        ("lease re", ["revoke"]),
        ("lease list ", []),
        (
            "watch --",
            ["--decode", "--interactive", "--prefix", "--prev-kv", "--progress-notify", "--rev"],
        ),
        ("--deb", ["--debug"]),
        ("-w json ge", ["get"]),
        ("nosuch x", []),
        ("--nosuch x", []),
        ("get /ms", ["/msg"]),
        ("get --prefix /m", ["/maps/", "/msg"]),
        ("put /maps/", ["/maps/one", "/maps/two"]),
        ("get /nowhere/", []),
        ("compaction ", []),
    ],
)
def test_verbs_flags_and_keys_are_completed(url, line, found):
    assert candidates(line, {"endpoints": url}) == found


def test_completion_candidates_follow_the_selected_api(url):
    line = f"learnetcd ctl --endpoints {url} get /m"
    assert ctl(url, "completion", "candidates", line).out == "/maps/\n/msg\n"
    assert ctl(url, "completion", "bash").out == run("completion", "bash").out


def run_explained(url, *args):
    result = ctl(url, "--explain", *args)
    return result.code, result.out, result.err.splitlines()


def test_explain_narrates_a_write_from_the_server_trace(url):
    code, out, (first, *narration) = run_explained(url, "put", "/told", "v")
    assert (code, out) == (0, "OK\n")
    assert first == f"1. Request to {url}: POST /v3/kv/put."
    phrases = ["put /told=v", "to its WAL", "commits entry", "applies", "was at revision"]
    found = [
        next(index for index, line in enumerate(narration) if word in line) for word in phrases
    ]
    assert found == sorted(found)
    assert not any("became a Raft log entry" in line for line in narration)


def test_explain_falls_back_to_headers_without_a_trace(url, monkeypatch):
    monkeypatch.setattr(explain, "TRACE_REQUEST_HEADERS", {})
    narration = run_explained(url, "put", "/told", "v")[2]
    assert len(narration) == 3
    assert "became a Raft log entry" in narration[1]
    assert "responded in term" in narration[2]


def test_explain_does_not_promise_that_a_full_database_changed_nothing(tmp_path):
    server = Process(OURS, tmp_path / "data", "--quota-backend-bytes=1")
    try:
        narration = run_explained(server.wait_until_ready().url, "put", "k", "v")[2]
    finally:
        server.kill()
    assert narration[-1].endswith("space exceeded. The write may still have taken effect.")


def test_explain_covers_rejections_and_each_kind_of_read(url):
    code, _, narration = run_explained(url, "get", "/told", "--rev=1000000")
    assert code == 1
    assert narration[0] == "Error: etcdserver: mvcc: required revision is a future revision"
    assert narration[-1].endswith("Nothing changed.")
    assert any("a linearizable read" in line for line in run_explained(url, "get", "/told")[2])
    assert any(
        "from its own store" in line
        for line in run_explained(url, "get", "a", "--consistency=s")[2]
    )
    assert run_explained(url, "endpoint", "hashkv")[2][0].startswith("There is nothing to explain")
