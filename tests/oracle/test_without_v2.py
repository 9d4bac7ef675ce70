"""An etcd that has no v2 API: 3.4 by default, and every version since 3.6."""

import os
import re
import shutil
import signal
from contextlib import closing

import pytest

from learnetcd.cli import main
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.stepping.session.real.attached import AttachedSession
from tests.etcd.etcdctl.running import run, run_program
from tests.etcd.server.local.test_local_cluster import Terminal
from tests.stepping.session.real.test_attached import narration_text, wait
from tests.support.processes import OURS, Process, free_port_range
from tests.support.waiting import TIMEOUT_S

LIKE_3_6 = """\
#!/bin/sh
for word in "$@"; do
    case $word in
        --version) echo "etcd Version: 3.6.5"; exit;;
        --enable-v2*) echo "flag provided but not defined: -enable-v2" >&2; exit 2;;
    esac
done
exec {etcd} "$@"
"""


@pytest.fixture(params=[("etcd",), OURS], ids=["etcd", "learnetcd"])
def server(request, folder):
    flags = ("--enable-v2=false", "--bcrypt-cost=4")
    process = Process(request.param, folder / "data", *flags, name="n1")
    try:
        yield process.wait_until_ready()
    finally:
        process.kill()


@pytest.fixture
def etcd_3_6(folder, monkeypatch):
    wrapper = folder / "etcd"
    wrapper.write_text(LIKE_3_6.format(etcd=shutil.which("etcd")))
    wrapper.chmod(0o755)
    monkeypatch.setenv("PATH", f"{folder}{os.pathsep}{os.environ['PATH']}")


def etcdctl(url, *args):
    result = run_program("etcdctl", "--endpoints", url, *args)
    assert result.code == 0, result.err
    return result.out


def keys_in(session):
    store = session.view().members[0].v3_store(9)
    return {key.key: key.versions[0].value for key in store.keys}


def test_v2_commands_report_that_the_v2_api_is_disabled(server):
    for line in ("get b", "set b 1", "member list", "cluster-health", "user list", "watch b"):
        result = run("--endpoints", server.url, *line.split())
        assert result.code != 0
        assert "does not serve the v2 API" in result.err, line


def test_both_clients_report_a_peer_port(server):
    assert "peer port" in run("--endpoints", server.peer_url, "get", "b").err
    assert "peer port" in run_program("etcdctl", "--endpoints", server.peer_url, "get", "b").err


@pytest.mark.usefixtures("long_attach_timeout")
def test_an_attached_session_shows_the_role_the_keys_and_each_change(server, request):
    etcdctl(server.url, "put", "a", "1")
    with closing(AttachedSession([server.url], shows_values=True)) as session:
        (member,) = session.view().members
        assert (member.name, member.role, keys_in(session)) == ("n1", "leader", {"a": "1"})
        assert ("--trace-stream" in session.hint) == (request.node.callspec.id == "learnetcd")
        etcdctl(server.url, "put", "b", "2")
        etcdctl(server.url, "del", "a")
        wait(session, lambda: "delete a at revision 4." in narration_text(session))
        assert "n1 has applied put b=2 at revision 3." in narration_text(session)
        wait(session, lambda: keys_in(session) == {"b": "2"})

    etcdctl(server.url, "user", "add", "root:secret")
    etcdctl(server.url, "auth", "enable")
    with closing(AttachedSession([server.url])) as session:
        assert "needs a user" in session.hint
        assert (session.view().members[0].role, keys_in(session)) == ("leader", {})
    root = Credentials(username="root", password="secret")
    with closing(AttachedSession([server.url], root, shows_values=True)) as session:
        assert keys_in(session) == {"b": "2"}


def test_the_commands_of_3_6_work_with_etcd_3_4(folder, start_etcd):
    url = start_etcd(folder / "data").url
    etcdctl(url, "put", "k", "v")
    assert etcdctl(url, "member", "list").count("started") == 1
    assert "is healthy" in etcdctl(url, "endpoint", "health")
    etcdctl(url, "snapshot", "save", str(folder / "s.db"))
    offline = run_program("etcdutl", "hashkv", str(folder / "s.db")).out
    assert etcdctl(url, "endpoint", "hashkv").strip().split(", ")[1:] == offline.split(", ")[:2]
    assert "etcd 3.5" in run_program("etcdctl", "--endpoints", url, "auth", "status").err


def test_a_cluster_of_etcd_3_6_starts_and_prints_a_command_that_works(folder, etcd_3_6):
    terminal = Terminal(folder, "--etcd", "--size=1", f"--first-port={free_port_range(2)}")
    try:
        command = terminal.wait_for(r" \| ready: learnetcd (.*)\n")[1]
        assert run_program(*command.split()).out == "OK\n"
    finally:
        terminal.process.send_signal(signal.SIGTERM)
        assert terminal.process.wait(TIMEOUT_S) == -signal.SIGTERM


def test_a_mixed_cluster_with_etcd_3_6_is_rejected(etcd_3_6, capsys):
    port = f"--first-port={free_port_range(6)}"
    assert main(["cluster", "--etcd", "--impl", "mine.py", port]) == 2
    assert re.search(r"needs etcd 3\.4", capsys.readouterr().err)
