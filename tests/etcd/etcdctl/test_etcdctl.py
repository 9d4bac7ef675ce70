"""`learnetcd etcdctl` and `etcdutl`: the command lines of etcd 3.6, and mistakes in them."""

import json
import select
import subprocess
import sys
from contextlib import contextmanager

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.v3.commands import keys
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL, PROGRAMS
from learnetcd.stepping.session.command_lines import request_of
from tests.etcd.etcdctl.running import UNREACHABLE_URL, environment, interrupt, run, run_program
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S, wait_until


@pytest.fixture
def etcdctl(our_cluster):
    def run_etcdctl(*args):
        return run_program("etcdctl", "--endpoints", our_cluster.clients[0], *args)

    run_etcdctl("del", "--prefix", "")
    return run_etcdctl


@pytest.fixture
def snapshot(etcdctl, tmp_path):
    etcdctl("put", "k", "v")
    assert etcdctl("snapshot", "save", str(tmp_path / "s.db")).code == 0
    return str(tmp_path / "s.db")


def revision_of(result):
    return json.loads(result.out)["header"]["revision"]


@pytest.mark.parametrize(
    ("line", "code", "expected"),
    [
        ("add", 128, "member name not provided"),
        ("add m http://h:1", 128, "too many arguments, did you mean --peer-urls=http://h:1"),
        ("add m --peer-urls=127.0.0.1:1", 1, "first path segment in URL cannot contain colon"),
        ("update 1 --peer-urls=http://h", 1, 'does not have the form "host:port": http://h'),
    ],
)
def test_a_mistyped_member_change_names_the_mistake(etcdctl, line, code, expected):
    result = etcdctl("member", *line.split())
    assert result.code == code
    assert result.err.startswith("Error: ")
    assert expected in result.err


@contextmanager
def start_in_background(url, *args):
    command = [sys.executable, "-m", "learnetcd", "etcdctl", "--endpoints", url, *args]
    timeout = f"{TIMEOUT_S}s"
    variables = environment(ETCDCTL_COMMAND_TIMEOUT=timeout, ETCDCTL_DIAL_TIMEOUT=timeout)
    with subprocess.Popen(command, env=variables, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


# --- finding the verb ---------------------------------------------------------------------------


@pytest.mark.parametrize("program", PROGRAMS.values(), ids=str)
def test_every_flag_of_a_verb_may_precede_it(program):
    for verb in program.verbs:
        for flag in (*verb.flags, *program.flags):
            flag_args = [f"--{flag.name}", *([] if flag.kind.value == "switch" else ["7"])]
            args = [*flag_args, *verb.name.split(), "x"]
            assert split_verb(program, args) == (verb.name, [*flag_args, "x"])


@pytest.mark.parametrize(
    ("line", "name"),
    [("compact 5", "compaction"), ("mem l", "member list"), ("end stat", "endpoint status")],
)
def test_an_unambiguous_prefix_names_a_verb(line, name):
    assert split_verb(ETCDCTL, line.split())[0] == name


@pytest.mark.parametrize(
    ("line", "code", "message"),
    [
        ("etcdctl comp 5", 1, "ambiguous: compaction, completion"),
        ("etcdctl member nonsense", 1, 'unknown command "member nonsense"'),
        ("etcdctl --data-dir new get k", 1, "unknown flag: --data-dir"),
        ("etcdctl downgrade validate 3.5", 1, "does not support `downgrade`"),
        ("etcdctl hashkv s.db", 1, "`learnetcd etcdutl hashkv`"),
        ("etcdctl -d example.invalid get k", 4, "--discovery-srv"),
        ("etcdctl get k --count-only", 128, "only for `--write-out=fields`"),
        ("etcdctl get k --min-mod-rev=3 --max-mod-rev=2", 4, "greater than"),
        ("etcdctl member list --consistency=x", 4, "unknown consistency"),
        ("etcdctl make-mirror --max-txn-ops=0 127.0.0.1:1", 128, "must be positive"),
        ("etcdctl defrag --cluster --data-dir new", 1, "cannot take --cluster"),
        ("etcdutl migrate --data-dir d --target-version 3.5", 1, "does not support `migrate`"),
        ("etcdutl snapshot save s.db", 1, "`learnetcd etcdctl snapshot save`"),
        ("etcdutl defrag", 1, '"data-dir" not set'),
        ("etcdutl hashkv absent.db", 1, "no such file"),
        ("etcdutl snapshot status s.db --endpoints x", 1, "unknown flag: --endpoints"),
    ],
)
def test_invalid_command_line_prints_an_explanation(line, code, message):
    result = run_program(*line.split())
    assert (result.code, result.out) == (code, "")
    assert message in result.err


@pytest.mark.parametrize("program", ["etcdctl", "etcdutl"])
def test_help_and_completion_use_the_name_of_the_program(program):
    assert f"learnetcd {program} snapshot status" in run_program(program, "help", "snap", "st").out
    assert f"_learnetcd_{program} {program}" in run_program(program, "completion", "bash").out
    line = f"{program} snapshot re"
    assert run_program(program, "completion", "candidates", line).out == "restore\n"


# --- flags --------------------------------------------------------------------------------------


def test_commands_on_files_need_no_certificate_or_password(snapshot, tmp_path):
    unusable = ("--cacert", "absent.crt", "--user", "root", "--endpoints", UNREACHABLE_URL)
    new = tmp_path / "new"
    for args in (
        ("--data-dir", str(new), "snapshot", "restore", snapshot),
        ("snapshot", "status", snapshot),
        ("get", "k", "--snapshot", snapshot),
        ("defrag", "--data-dir", str(new)),
    ):
        result = run(*args, *unusable, ETCDCTL_API="3")
        assert (result.code, result.err) == (0, "")
    second_restore = run_program("etcdutl", "snapshot", "restore", snapshot, "--data-dir", str(new))
    assert "not empty" in second_restore.err


def test_get_filters_by_revision_and_counts(etcdctl):
    first = revision_of(etcdctl("put", "a", "1", "-wjson"))
    etcdctl("put", "b", "2")
    etcdctl("put", "a", "3")
    for flag, offset, key in [
        ("min-create-rev", 1, "b"),
        ("max-create-rev", 0, "a"),
        ("min-mod-rev", 2, "a"),
        ("max-mod-rev", 1, "b"),
    ]:
        result = etcdctl("get", "", "--prefix", "--keys-only", f"--{flag}={first + offset}")
        assert result.out.split() == [key]
    counted = etcdctl("get", "", "--prefix", "--count-only", "-wfields").out
    assert counted.endswith('"Count" : 2\n')
    assert '"Key"' not in counted


def test_deleting_a_range_warns_without_the_range_flag(etcdctl, monkeypatch):
    monkeypatch.setattr(keys, "RANGE_DELAY_S", 0)
    etcdctl("put", "b", "1")
    assert etcdctl("del", "a", "c", "--range") == (0, "1\n", "")
    assert "--range" in etcdctl("del", "a", "c").err


def test_size_limits_apply_to_requests_and_responses(etcdctl):
    assert "larger than max" in etcdctl("put", "k", "x" * 200, "--max-request-bytes=100").err
    assert etcdctl("get", "k").out == ""
    etcdctl("put", "k", "x" * 200)
    assert "larger than max" in etcdctl("get", "k", "--max-recv-bytes=100").err


def test_settings_without_effect_cause_a_warning(etcdctl, our_cluster):
    assert "--keepalive-time has no effect" in etcdctl("get", "k", "--keepalive-time=1s").err
    result = run_program(
        "etcdctl", "--endpoints", our_cluster.clients[0], "put", "k", "v", ETCDCTL_API="2"
    )
    assert (result.out, "ETCDCTL_API=2" in result.err) == ("OK\n", True)


def test_repeated_endpoints_are_all_used(etcdctl):
    assert etcdctl("--endpoints", UNREACHABLE_URL, "put", "k", "v").out == "OK\n"


def test_member_ids_are_hexadecimal_on_request(etcdctl):
    (member,) = json.loads(etcdctl("member", "list", "-wjson", "--hex").out)["members"]
    assert etcdctl("member", "list").out.startswith(f"{member['ID']}, ")
    assert f'"ID" : {member["ID"]}\n' in etcdctl("member", "list", "-wfields", "--hex").out


def test_output_follows_the_printers_of_3_6(etcdctl):
    lease = etcdctl("lease", "grant", "600").out.split()[1]
    etcdctl("put", "plain", "1")
    etcdctl("put", "leased", "1", f"--lease={lease}")
    assert '"Lease" : 0000000000000000\n' in etcdctl("get", "plain", "-wfields", "--hex").out
    assert "keys([leased])" in etcdctl("lease", "timetolive", lease, "--keys", "--hex").out
    etcdctl("lease", "revoke", lease)
    assert etcdctl("lease", "keep-alive", lease, "-wjson").out == ""
    assert '"Revision"' in etcdctl("get", "plain", "-wfields").out
    assert '"Revision"' not in etcdctl("member", "list", "-wfields").out
    assert etcdctl("role", "list", "-wfields").out.endswith('\n"Roles" :\n')

    etcdctl("role", "add", "root")
    everything = "\t[, <open ended>\n"
    role = etcdctl("role", "get", "root").out
    etcdctl("role", "delete", "root")
    assert role == f"Role root\nKV Read:\n{everything}KV Write:\n{everything}"

    added = etcdctl("member", "add", "m2", "--learner", f"--peer-urls={UNREACHABLE_URL}").out
    members = json.loads(etcdctl("member", "list", "--hex", "-wjson").out)["members"]
    assert etcdctl("member", "remove", added.split()[1]).code == 0
    assert " added as learner to cluster " in added
    assert {
        "ID": added.split()[1],
        "name": "",
        "peerURLs": [UNREACHABLE_URL],
        "clientURLs": None,
        "isLearner": True,
    } in members


def test_lock_exits_with_the_code_of_its_command(etcdctl):
    assert etcdctl("lock", "l", "--", "sh", "-c", "exit 7").code == 7


def test_auth_status_mirror_with_password_and_progress_notify(etcdctl, our_cluster, tmp_path):
    flags = ("--bcrypt-cost=4", "--experimental-watch-progress-notify-interval=200ms")
    server = Process(OURS, tmp_path / "data", *flags)

    def etcdctl_on_mirror(*args):
        return run_program("etcdctl", "--endpoints", server.url, *args)

    try:
        server.wait_until_ready()
        with start_in_background(server.url, "watch", "k", "--progress-notify") as watch:
            assert select.select([watch.stdout], [], [], TIMEOUT_S)[0]
            line = watch.stdout.readline()
            interrupt(watch)
        assert line == "progress notify: 1\n"

        for _ in range(20):
            assert (
                etcdctl_on_mirror("auth", "status").out
                == "Authentication Status: false\nAuthRevision: 1\n"
            )
        (endpoint,) = json.loads(etcdctl_on_mirror("endpoint", "status", "-wjson").out)
        assert endpoint["Status"]["raftIndex"] < 20, "the calls are not in the log"
        etcdctl_on_mirror("user", "add", "root:secret")
        etcdctl_on_mirror("auth", "enable")
        assert (
            etcdctl_on_mirror("auth", "status").out
            == "Authentication Status: true\nAuthRevision: 4\n"
        )

        etcdctl("put", "old", "1")
        revision = revision_of(etcdctl("put", "new", "2", "-wjson"))
        args = ("make-mirror", f"--rev={revision}", "--dest-user=root", "--dest-password=secret")
        with start_in_background(our_cluster.clients[0], *args, server.url) as mirror:
            get_all = ("--user=root:secret", "get", "", "--prefix")
            copied = wait_until(lambda: etcdctl_on_mirror(*get_all).out)
            interrupt(mirror)
        assert copied == "new\n2\n"
    finally:
        server.kill()


def test_a_linearizable_member_list_needs_a_quorum(tmp_path):
    server = Process(OURS, tmp_path / "data")
    args = ("etcdctl", "--endpoints", server.url, "member")
    try:
        server.wait_until_ready()
        assert run_program(*args, "add", "absent", f"--peer-urls={UNREACHABLE_URL}").code == 0
        assert run_program(*args, "list", "--command-timeout=300ms").code == 1
        assert len(run_program(*args, "list", "--consistency=s").out.splitlines()) == 2
    finally:
        server.kill()


# --- v3 habits in v2 mode -----------------------------------------------------------------------


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("snapshot save x.db", "learnetcd etcdctl"),
        ("compact 5", "learnetcd etcdctl"),
        ("auth status", "learnetcd etcdctl"),
        ("--cacert ca.crt get /k", "learnetcd etcdctl"),
        ("get /registry/ --prefix --snapshot s.db", "learnetcd etcdctl"),
        ("set /k --lease=7 v", "learnetcd etcdctl"),
        ("set /k v --endpoints=http://127.0.0.1:2", "put it before `set`"),
        ("set /k -o json", "put it before `set`"),
        ("get /k -o json --prefix", "not defined: -prefix"),
        ("rm /k --nonsense", "not defined: -nonsense"),
    ],
)
def test_v3_syntax_in_v2_mode_prints_a_hint_and_sends_nothing(line, advice):
    result = run("--endpoints", UNREACHABLE_URL, *line.split())
    assert result.code in (1, 3)
    assert advice in result.err


@pytest.mark.parametrize(
    "flags", ["-o json", "--no-sync --timeout=3s", "--print-value-only", "--endpoints URL"]
)
def test_a_harmless_flag_after_the_arguments_is_ignored_with_a_warning(our_cluster, flags):
    url = our_cluster.clients[0]
    args = flags.replace("URL", url).split()
    run("--endpoints", url, "set", "/a", "1")
    result = run("--endpoints", url, "get", "/a", *args)
    assert (result.code, result.out) == (0, "1\n")
    assert result.err.startswith(f"Warning: {args[0]} is ignored")


@pytest.mark.parametrize("line", ["get x --rev=2", "set x 1 --lease=7", "-u root:x get x"])
def test_simulated_cluster_rejects_unsupported_flags(line):
    with pytest.raises(UserError, match=r"rev|lease|username"):
        request_of(line)


def test_value_starting_with_a_dash_is_accepted():
    assert request_of("set x -v").value == "-v"
