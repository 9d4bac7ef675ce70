"""An attachment does a real etcd no harm, and tells its operator what happens."""

import io
import sys
import urllib.request
from contextlib import closing

import pytest

from learnetcd.cli import main
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.stepping.session.real.attached import AttachedSession
from tests.etcd.etcdctl.running import run_program
from tests.oracle.test_without_v2 import etcdctl, keys_in
from tests.stepping.session.real.test_attached import narration_text, wait
from tests.support.certificates import pki
from tests.support.processes import REAL, Process, free_ports, url_of

pytestmark = pytest.mark.usefixtures("long_attach_timeout")


def test_alarms_and_changes_of_membership_are_told(folder, start_etcd):
    url = start_etcd(folder / "etcd", "--quota-backend-bytes=100000").url
    with closing(AttachedSession([url])) as session:
        assert run_program("etcdctl", "--endpoints", url, "put", "k", "x" * 100_000).code != 0
        wait(session, lambda: "NOSPACE alarm: puts fail" in narration_text(session))
        assert session.view().members[0].alarms == ("NOSPACE",)
        assert "alarm disarm" in session.hint
        etcdctl(url, "alarm", "disarm")
        wait(session, lambda: "no longer reports the NOSPACE alarm" in narration_text(session))

        peer_url = url_of(free_ports(1)[0])
        added = etcdctl(url, "member", "add", "n2", "--learner", f"--peer-urls={peer_url}")
        learner = added.split()[1]
        wait(session, lambda: f"{learner} has been added as a learner" in narration_text(session))
        assert f"{learner} not started" in session.state_lines()
        etcdctl(url, "member", "remove", learner)
        wait(session, lambda: f"{learner} has been removed" in narration_text(session))


def test_a_user_without_permission_logs_in_only_once(folder, start_etcd):
    url = start_etcd(folder / "etcd", "--bcrypt-cost=4").url
    for line in ("user add root:secret", "user add ann:secret", "auth enable"):
        etcdctl(url, *line.split())
    with closing(AttachedSession([url])) as session:
        before = session.view().members[0].commit_index
    with closing(AttachedSession([url], Credentials(username="ann", password="secret"))) as session:
        assert "may not read all keys" in session.hint
        denials = denied_reads(url)
        wait(session, lambda: denied_reads(url) > denials)
        assert (session.view().members[0].commit_index, keys_in(session)) == (before + 1, {})


def test_an_exported_ca_does_not_keep_a_plain_etcd_from_being_observed(
    folder, start_etcd, monkeypatch, capsys
):
    url = start_etcd(folder / "etcd").url
    monkeypatch.setenv("ETCDCTL_CACERT", str(pki() / "ca.pem"))
    monkeypatch.setattr(sys, "stdin", io.StringIO("q\n"))
    assert main(["tui", "--narrate", "--attach", url.removeprefix("http://")]) == 0
    assert f"Attached to {url}." in capsys.readouterr().out
    assert main(["tui", "--narrate", "--attach", url.replace("http:", "https:")]) == 2
    assert "it does not use TLS; use http://" in capsys.readouterr().err


@pytest.mark.parametrize("api", ["v2", "v3"])
def test_a_script_may_pipe_its_password_or_export_it(api, folder, start_etcd, monkeypatch, capsys):
    url = start_etcd(folder / "etcd", "--bcrypt-cost=4", "--enable-v2").url
    for line in ("user add root:n", "auth enable"):  # the password is also a key
        if api == "v3":
            etcdctl(url, *line.split())
        else:
            assert main(["ctl", "--endpoints", url, *line.split()]) == 0
    if api == "v2":
        assert main(["ctl", "--endpoints", url, "-u", "root:n", "role", "remove", "guest"]) == 0

    def narration(exported, script):
        monkeypatch.setenv("ETCDCTL_PASSWORD", exported)
        monkeypatch.setattr(sys, "stdin", io.StringIO(script))
        assert main(["tui", "--narrate", "--attach", url, "-u", "root"]) == 0
        return capsys.readouterr().out

    for exported, script in [("n", "F1\n"), ("other", "n\nF1\n"), ("n", "hunter2\nF1\n")]:
        output = narration(exported, script)
        assert "check --user" not in output
        assert "hunter2" not in output
        assert "quit" in output  # from the list of keys
    output = narration("other", "hunter2\n")
    assert "check --user" in output
    assert "hunter2" not in output


@pytest.mark.parametrize("token", ["etcd-cluster", "second"])
def test_the_keys_return_after_a_restore_with_a_new_login(token, folder, start_etcd):
    etcd = start_etcd(folder / "etcd")
    backup = str(folder / "backup.db")
    for line in ("put k saved", "user add root:secret", "auth enable"):
        etcdctl(etcd.url, *line.split())
    etcdctl(etcd.url, "--user=root:secret", "snapshot", "save", backup)
    etcdctl(etcd.url, "--user=root:secret", "put", "lost", "1")
    restored = folder / "restored"
    flags = [f"--initial-cluster=n1={etcd.peer_url}", f"--initial-cluster-token={token}"]
    flags += ["--name=n1", f"--initial-advertise-peer-urls={etcd.peer_url}"]
    etcdctl(etcd.url, "snapshot", "restore", backup, f"--data-dir={restored}", *flags)
    login = Credentials(username="root", password="secret")
    with closing(AttachedSession([etcd.url], login)) as session:
        wait(session, lambda: "lost" in keys_in(session))
        etcd.kill()
        etcd = Process(REAL, restored, name="n1", ports=(etcd.port, etcd.peer_port))
        try:
            wait(session, lambda: set(keys_in(session)) == {"k"})
            assert "n1 is in a new cluster" in narration_text(session)
            assert len(session.view().members) == 1
        finally:
            etcd.kill()


def denied_reads(url):
    with urllib.request.urlopen(f"{url}/metrics") as response:
        lines = response.read().decode().splitlines()
    name = 'grpc_server_handled_total{grpc_code="PermissionDenied",grpc_method="Range"'
    return next(float(line.split()[-1]) for line in lines if line.startswith(name))
