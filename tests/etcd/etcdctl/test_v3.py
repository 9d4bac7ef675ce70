"""`learnetcd ctl` with ETCDCTL_API=3: recorded command lines on our server, and its own words."""

import shutil
import subprocess
from importlib import import_module

import pytest

from learnetcd.etcd.etcdctl.v3.hints import UNSUPPORTED_VERBS, V3_EQUIVALENTS, V3_FLAG_NAMES
from learnetcd.etcd.etcdctl.v3.verbs import VERBS, find
from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl import running
from tests.etcd.etcdctl.player import run_in_subprocess
from tests.etcd.etcdctl.running import CTL, environment, interrupt, run_in_process
from tests.etcd.etcdctl.v3_player import CASES, Player
from tests.support.certificates import SecureCluster, pki
from tests.support.processes import OURS, free_ports


def run(*args, stdin=b"", **variables):
    return running.run(*args, stdin=stdin, ETCDCTL_API="3", **variables)


FRESH_CLUSTER_SIZES = {"solo": 1, "auth": 1, "three": 3}
"""Cases for which a new cluster is started, and its size."""


@pytest.mark.parametrize(
    "name", [name for name in CASES if CASES[name]["server"] not in FRESH_CLUSTER_SIZES]
)
def test_output_matches_the_recording(our_cluster, name, tmp_path):
    runner = run_in_subprocess if name == "lock" else run_in_process  # its commands print, too
    Player(CTL, our_cluster, CASES[name], tmp_path, runner).play()


@pytest.mark.parametrize(
    "name", [name for name in CASES if CASES[name]["server"] in FRESH_CLUSTER_SIZES]
)
def test_output_on_a_fresh_cluster_matches_the_recording(name, tmp_path):
    case = CASES[name]
    size = FRESH_CLUSTER_SIZES[case["server"]]
    cluster = Cluster(tmp_path / "cluster", [OURS] * size, *[STABLE_LEADER] * (size > 1))
    try:
        cluster.wait_until_they_serve()
        cluster.wait_for_leader()
        Player(CTL, cluster, case, tmp_path, run_in_process).play()
    finally:
        cluster.kill_all()


def test_the_function_of_every_verb_exists():
    for verb in VERBS:
        module, function = verb.handler.split(":")
        assert callable(getattr(import_module(f"learnetcd.etcd.etcdctl.{module}"), function))


def test_every_verb_is_in_the_help_and_has_help_of_its_own():
    for verb in VERBS:
        assert f"   {verb.name} " in run("--help").out
        result = run(*verb.name.split(), "--help")
        assert (result.code, result.err) == (0, "")
        assert result.out.startswith(f"NAME:\n   learnetcd ctl {verb.name} - {verb.usage}\n")


@pytest.mark.parametrize("verb", UNSUPPORTED_VERBS)
def test_a_verb_that_v3_does_not_have_is_explained(verb):
    result = run(*verb.split(), "/k")
    assert (result.code, result.out) == (1, "")
    assert f"`{verb}`" in result.err.splitlines()[-1]


@pytest.mark.parametrize(
    "line",
    ["mk k v", "update k v", "rmdir /d", "ls /d", "mkdir /d", "backup", "watch --recursive /d"],
)
def test_a_v2_command_without_an_equivalent_is_not_translated(line):
    error = run(*line.split()).err
    assert "In v3, `" not in error
    assert "type `" not in error
    assert "`ETCDCTL_API=2 learnetcd ctl`" in error.splitlines()[-1]


def test_suggested_replacements_for_v2_verbs_exist():
    for args in V3_EQUIVALENTS.values():
        assert find(args.split()[0]) or find(" ".join(args.split()[:2]))


@pytest.mark.parametrize(("old", "new"), V3_FLAG_NAMES.items())
def test_v2_flag_is_rejected_with_its_v3_name(old, new):
    result = run("get", old, "x", "/k")
    first, hint, _ = result.err.splitlines()
    assert (result.code, first) == (1, f"Error: unknown flag: {old}")
    assert hint == f"`{old}` belongs to the v2 API; in v3, type `{new}`."
    assert f" {new}" in run("get", "--help").out + run("--help").out


@pytest.mark.parametrize(
    ("args", "code", "err"),
    [
        (["get", "--limit"], 1, "flag needs an argument: --limit"),
        (["get", "a", "-z"], 1, "unknown shorthand flag: 'z' in -z"),
        (["get", "a", "--rev=x"], 1, '"--rev" flag: strconv.ParseInt: parsing "x"'),
        (["get", "a", "-w", "yaml"], 4, "unsupported output format"),
        (["get", "a", "--order", "up"], 4, "bad sort order up"),
        (["get", "a", "--prefix", "--from-key"], 128, "choose one"),
        (["put", "a", "b", "--lease=zz"], 128, 'bad lease ID (strconv.ParseInt: parsing "zz"'),
        (["lease", "revoke"], 128, "lease revoke command needs 1 argument"),
        (["watch"], 128, "bad number of arguments"),
        (["watch", "a", "--"], 128, "found separator --, but no commands"),
        (["--endpoints", "http://[::1", "get", "a"], 128, "missing ']' in host"),
    ],
)
def test_usage_errors_match_etcdctl_message_and_exit_code(args, code, err):
    result = run(*args)
    assert result.code == code
    assert err in result.err.splitlines()[0]


@pytest.mark.parametrize(
    ("stdin", "err"),
    [
        ("x\n\n\n\n", "malformed comparison: x"),
        ('foo("a") = "1"\n\n\n\n', "unknown target foo"),
        ('mod("a") = "x"\n\n\n\n', "invalid txn compare request"),
        ("\nset a b\n\n\n", "invalid txn request: set a b"),
        ("\nput a b --no\n\n\n", "unknown flag: --no"),
        ("\nget a --snapshot s.db\n\n\n", "--snapshot is only for"),
        ("", "EOF"),
    ],
)
def test_malformed_transaction_is_not_sent(stdin, err):
    result = run("txn", stdin=stdin.encode())
    assert result.code == 3
    assert err in result.err


def test_any_bytes_can_be_a_value(our_cluster):
    endpoints = ["--endpoints", our_cluster.clients[0]]
    result = running.run_as_subprocess(*endpoints, "put", "bytes", b"\xff\n", ETCDCTL_API="3")
    assert result == (0, "OK\n", "")
    assert run(*endpoints, "get", "bytes", "--hex", "--print-value-only").out == "\\xff\\x0a\n"
    assert '"Value" : "\\xff\\n"' in run(*endpoints, "get", "bytes", "-w", "fields").out


def test_next_endpoint_is_tried_when_one_is_down(our_cluster):
    (port,) = free_ports(1)
    result = run("--endpoints", f"127.0.0.1:{port},{our_cluster.clients[0]}", "put", "a", "1")
    assert result == (0, "OK\n", "")


def test_connection_error_names_the_cause():
    (port,) = free_ports(1)
    result = run("get", "a", ETCDCTL_ENDPOINTS=f"127.0.0.1:{port}")
    assert result.code == 1
    first, second = result.err.splitlines()
    assert first == "Error: context deadline exceeded"
    assert second.endswith(f"127.0.0.1:{port}: connect: connection refused")


def test_watch_survives_a_member_restart(our_cluster):
    url = our_cluster.clients[0]
    base = run("--endpoints", url, "put", "w", "0", "-w", "fields").out
    revision = int(base.split('"Revision" : ')[1].split()[0])
    watcher = subprocess.Popen(
        [*CTL, "--endpoints", url, "watch", "w", f"--rev={revision}"],
        env=environment(ETCDCTL_API="3"),
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        assert [watcher.stdout.readline() for _ in range(3)] == ["PUT\n", "w\n", "0\n"]
        our_cluster.kill(1)
        our_cluster.start(1)
        our_cluster.wait_until_they_serve()
        assert run("--endpoints", url, "put", "w", "1").out == "OK\n"
        assert [watcher.stdout.readline() for _ in range(3)] == ["PUT\n", "w\n", "1\n"]
    finally:
        interrupt(watcher)
        watcher.communicate()
    assert watcher.returncode == 130


def test_interactive_watch_starts_a_watch_per_stdin_line(our_cluster):
    endpoints = ["--endpoints", our_cluster.clients[0]]
    output = run(*endpoints, "put", "i 1/a", "1", "-w", "fields").out
    revision = output.split('"Revision" : ')[1].split()[0]
    watcher = subprocess.Popen(
        [*CTL, *endpoints, "watch", "-i"],
        env=environment(ETCDCTL_API="3"),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    watcher.stdin.write(f"look\nwatch 'i\nwatch --prefix 'i 1' --rev={revision}\n")
    watcher.stdin.flush()
    assert [watcher.stdout.readline() for _ in range(3)] == ["PUT\n", "i 1/a\n", "1\n"]
    assert watcher.communicate()[1].splitlines() == [
        "Invalid command look (only support watch)",
        "Invalid command watch 'i (No closing quotation)",
        "Error: Error reading watch request line: EOF",
    ]
    assert watcher.returncode == 3


def test_watch_keys_can_come_from_environment_variables():
    result = run("watch", "a", ETCDCTL_WATCH_KEY="b")
    assert (result.code, "conflicting environment key" in result.err) == (128, True)
    result = run("watch", "--prefix", ETCDCTL_WATCH_KEY="b", ETCDCTL_WATCH_RANGE_END="c")
    assert "`range_end` and `--prefix` are mutually exclusive" in result.err


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        (["--cacert=/nothing"], "open /nothing: no such file or directory"),
        (["--cert=/nothing", "--key=/nothing"], "open /nothing: no such file or directory"),
        (["--key=/nothing"], "KeyFile and CertFile must both be present[key: /nothing, cert: ]"),
        (
            [f"--cert={__file__}", f"--key={__file__}"],
            f"tls: failed to find any PEM data in {__file__} or {__file__}",
        ),
        ([f"--cacert={__file__}"], f"tls: cannot use {__file__}: no certificate or crl found"),
    ],
)
def test_unusable_certificate_files_are_reported_before_sending(flags, message):
    assert run(*flags, "get", "x") == (128, "", f"Error: {message}\n")


def test_certificates_are_used_with_and_without_a_scheme(tmp_path):
    secure = SecureCluster(tmp_path, [OURS], peers="http")
    try:
        secure.wait_until_serving()
        files = {"--cacert": "ca", "--cert": "client", "--key": "client-key"}
        flags = [f"{flag}={pki()}/{file}.pem" for flag, file in files.items()]
        for endpoint in (secure.clients[0], secure.clients[0].removeprefix("https://")):
            result = run("--endpoints", endpoint, *flags, "put", "a", "1")
            assert result == (0, "OK\n", "")
            result = run("--endpoints", endpoint, *flags, "endpoint", "hashkv")  # by gRPC
            assert result.out.startswith(f"{secure.clients[0]}, ")
        unchecked = ["--insecure-skip-tls-verify", *flags[1:]]
        assert run("--endpoints", endpoint, *unchecked, "put", "a", "1").out == "OK\n"
        result = run("--endpoints", endpoint, *flags[1:], "put", "a", "1")
        assert "signed by unknown authority" in result.err
    finally:
        secure.stop()
        shutil.rmtree(tmp_path)
