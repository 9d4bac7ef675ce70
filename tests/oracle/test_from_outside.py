"""What learnetcd tells of a real etcd, which tells nothing by itself."""

import os
import subprocess
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.net.credentials import credentials_from_environment
from learnetcd.etcd.server.secure import certificates
from learnetcd.stepping.session.real.attached import AttachedSession
from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl.running import run
from tests.stepping.session.real.test_attached import narration_text, wait
from tests.support.certificates import pki
from tests.support.processes import PATIENT_V3, REAL, Process, free_ports, url_of

pytestmark = pytest.mark.usefixtures("long_attach_timeout")


def test_a_write_to_etcd_is_explained_by_headers_and_watches(
    folder: Path, start_etcd: Callable[..., Process]
):
    url = start_etcd(folder / "etcd").url
    result = run("--endpoints", url, "--no-sync", "--explain", "set", "/told", "v")
    assert (result.code, result.out) == (0, "v\n")
    assert "is the leader" in result.err
    assert result.err.endswith("of its parent directories were notified: set.\n")


def test_attached_session_shows_what_etcd_exposes(folder: Path, start_etcd: Callable[..., Process]):
    etcd = start_etcd(folder / "etcd")
    session = AttachedSession([etcd.url], shows_values=True)
    try:
        assert session.view().members[0].keyspace(9).watchers, "the watch precedes the first poll"
        etcd.put("/d/x", "1")
        expected = "has applied set /d/x=1 at etcd index 4."
        wait(session, lambda: expected in narration_text(session))
        wait(session, lambda: len(session.view().members[0].keyspace(9).keys) == 2)
        wait(session, lambda: has_applied_all(session))  # a status can predate the keys
        (member,) = session.view().members
        assert (member.role, member.term, member.leader) == ("leader", 2, member.id)
        assert member.applied_index > 3
        assert member.entries(1, 99) == ()
        with pytest.raises(UserError, match="Cannot hold"):
            session.hold_gate(member.id, "synced")
    finally:
        session.close()


def test_attached_session_shows_the_v3_store_of_an_etcd_that_also_serves_v2(
    folder: Path, start_etcd: Callable[..., Process]
):
    etcd = start_etcd(folder / "etcd")
    session = AttachedSession([etcd.url], shows_values=True)
    try:
        wait(session, lambda: session.view().members[0].v3_store(9).revision == 1)
        command = ["etcdctl", *PATIENT_V3, f"--endpoints={etcd.url}", "put", "x", "1"]
        subprocess.run(command, env=os.environ | {"ETCDCTL_API": "3"}, check=True)
        wait(session, lambda: "put x=1 at revision 2" in narration_text(session))
        wait(session, lambda: session.view().members[0].v3_store(9).keys != ())
        assert session.view().members[0].v3_store(9).keys[0].versions[0].value == "1"
    finally:
        session.close()


def test_an_etcd_with_tls_and_accounts_can_be_watched_with_credentials(folder: Path):
    url = url_of(free_ports(1)[0]).replace("http:", "https:")
    url_flags = (f"--listen-client-urls={url}", f"--advertise-client-urls={url}")
    tls = certificates.server_flags(pki())[:2]  # the name in a certificate of ours would do
    etcd = Process(REAL, folder / "etcd", *tls, *url_flags).wait_until_ready()
    variables = {"ETCDCTL_CA_FILE": str(pki() / "ca.pem")}
    try:
        commands = ("user add root:secret", "auth enable", "-u root:secret role remove guest")
        for line in commands:
            result = run("--endpoints", url, *certificates.client_flags(pki()), *line.split())
            assert result.code == 0, result.err
        with pytest.raises(UserError, match="TLS handshake failed"):
            AttachedSession([url])
        with closing(AttachedSession([url], credentials_from_environment(variables))) as session:
            assert "shows no v2 keys: it responded with 401" in session.hint
        root = {**variables, "ETCDCTL_USERNAME": "root:secret"}
        session = AttachedSession([url], credentials_from_environment(root))
        try:
            wait(session, lambda: session.view().members[0].role == "leader")
        finally:
            session.close()
    finally:
        etcd.stop()


def test_a_server_certificate_without_client_auth_is_named_as_the_cause(folder: Path):
    url = url_of(free_ports(1)[0]).replace("http:", "https:")
    flags = (f"--listen-client-urls={url}", f"--advertise-client-urls={url}")
    etcd = Process(REAL, folder / "etcd", *certificates.server_flags(pki())[:4], *flags)
    variables = {
        "ETCDCTL_CA_FILE": str(pki() / "ca.pem"),
        "ETCDCTL_CERT_FILE": str(pki() / "client.pem"),
        "ETCDCTL_KEY_FILE": str(pki() / "client-key.pem"),
    }
    try:
        etcd.wait_until_ready()
        with closing(AttachedSession([url], credentials_from_environment(variables))) as session:
            assert "lacks the clientAuth usage" in session.hint
    finally:
        etcd.stop()


def test_three_etcds_are_seen_as_one_cluster(folder: Path):
    cluster = Cluster(folder, [REAL] * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        session = AttachedSession([spec.url for spec in cluster.specs])
        try:
            wait(session, lambda: roles(session) == ["follower", "follower", "leader"])
            (leader,) = (member for member in session.view().members if member.role == "leader")
            others = {member.id for member in session.view().members} - {leader.id}
            assert {peer.member for peer in leader.peers} == others
        finally:
            session.close()
    finally:
        cluster.kill_all()


def has_applied_all(session: AttachedSession) -> bool:
    return all(member.applied_index == member.commit_index for member in session.view().members)


def roles(session: AttachedSession) -> list[str]:
    return sorted(member.role for member in session.view().members)
