"""Certificates from plain `openssl req -x509` work wherever they work with etcd."""

import subprocess

import pytest

from tests.support.processes import (
    OURS,
    PATIENT_V2,
    PATIENT_V3,
    REAL,
    Process,
    environment,
    free_ports,
)
from tests.support.waiting import TIMEOUT_S

pytestmark = pytest.mark.outside

OUR_ETCDCTL = (*OURS[:-1], "etcdctl")
OUR_CTL = (*OURS[:-1], "ctl")


def issue(folder, name, issuer="", *extensions):
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc"
    command += f" -subj /CN={name} -keyout {name}.key -out {name}.crt"
    if issuer:
        command += f" -CA {issuer}.crt -CAkey {issuer}.key"
    for extension in extensions:
        command += f" -addext {extension}"
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)


def error_of(*command):
    result = subprocess.run(
        command, env=environment(), capture_output=True, text=True, timeout=TIMEOUT_S, check=False
    )
    return result.stderr if result.returncode else None


def test_an_intermediate_authority_without_key_usages_is_trusted_by_itself(tmp_path):
    issue(tmp_path, "root")
    issue(tmp_path, "ca", "root")
    issue(tmp_path, "member", "ca", "basicConstraints=CA:FALSE", "subjectAltName=IP:127.0.0.1")
    ca, cert, key = (tmp_path / name for name in ("ca.crt", "member.crt", "member.key"))
    ports = {name: free_ports(2) for name in ("ours", "real")}
    urls = {name: [f"https://127.0.0.1:{port}" for port in ports[name]] for name in ports}
    peers = ",".join(f"{name}={peer}" for name, (_, peer) in urls.items())
    members = []
    try:
        for name, command in (("ours", OURS), ("real", REAL)):
            client, peer = urls[name]
            flags = [f"--listen-client-urls={client}", f"--advertise-client-urls={client}"]
            flags += [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
            for port in ("--", "--peer-"):
                flags += [f"{port}cert-file={cert}", f"{port}key-file={key}"]
                flags += [f"{port}trusted-ca-file={ca}", f"{port}client-cert-auth"]
            members.append(Process(command, tmp_path / name, *flags, name=name, cluster=peers))
        for member in members:
            member.wait_until_ready()
        v3 = (f"--cacert={ca}", f"--cert={cert}", f"--key={key}", *PATIENT_V3, "put", "k", "v")
        v2 = (f"--ca-file={ca}", f"--cert-file={cert}", f"--key-file={key}", *PATIENT_V2, "ls")
        ours = f"--endpoints={urls['ours'][0]}"
        assert error_of("etcdctl", ours, *v3) is None
        assert error_of(*OUR_ETCDCTL, ours, *v3) is None
        assert error_of(*OUR_CTL, ours, *v2) is None
    finally:
        for member in members:
            member.kill()
