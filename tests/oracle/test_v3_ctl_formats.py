"""The same words to etcdctl and to our ctl, about one real etcd: both print the same."""

import re
import subprocess
from contextlib import chdir
from itertools import product

import pytest

from tests.etcd.etcdctl.player import run_in_subprocess
from tests.etcd.etcdctl.running import CTL, run_in_process
from tests.oracle.test_v3 import etcdctl_v3
from tests.support.processes import OURS, PATIENT_V3, REAL, Process, environment, free_ports, url_of
from tests.support.waiting import TIMEOUT_S

ALARM = '{"action":"ACTIVATE","memberID":"1","alarm":"NOSPACE"}'

FORMATS = ("simple", "json", "fields", "table", "protobuf")
COMMANDS = (
    "get a",
    "endpoint hashkv",
    "endpoint hashkv --rev=100",
    "alarm list",
    "move-leader 1",
    "member remove 1",
    "member list",
    "snapshot status saved",
)
FAULTY = ("alarm list", "fields")
"""Here etcdctl ends with a traceback."""


@pytest.fixture(scope="module")
def etcd(tmp_path_factory):
    server = Process(REAL, tmp_path_factory.mktemp("real") / "data", name="n1")
    try:
        server.wait_until_serving()
        etcdctl_v3(server.port, "put", "a", "1")
        etcdctl_v3(server.port, "snapshot", "save", str(server.data.with_name("saved")))
        yield server
    finally:
        server.kill()


def run_ctl(program, server, *args):
    """What a program prints, without the log lines of Go's client."""
    run = run_in_process if program is CTL else run_in_subprocess
    command = [*program, *PATIENT_V3, f"--endpoints={server.url}", *args]
    with chdir(server.data.parent):
        code, out, err = run(command, b"", environment() | {"ETCDCTL_API": "3"}, TIMEOUT_S)
    return code, out, re.sub(rb'(?m)^\{"level".*\n', b"", err)


@pytest.mark.parametrize(
    ("args", "output_format"), [pair for pair in product(COMMANDS, FORMATS) if pair != FAULTY]
)
def test_ctl_output_matches_etcdctl_in_each_format(etcd, args, output_format):
    command = ["curl", "-sf", f"{etcd.url}/v3/maintenance/alarm", "-d", ALARM]
    assert b"NOSPACE" in subprocess.check_output(command)
    command = f"{args} --write-out={output_format}".split()
    assert run_ctl(CTL, etcd, *command) == run_ctl(["etcdctl"], etcd, *command)


@pytest.mark.parametrize(
    "args",
    [
        "member add",
        "member add x",
        "member remove",
        "member remove zz",
        "member remove 11111111111111111111111111111111",
        "member update 1",
        "member promote",
        "move-leader zz",
        "alarm list x",
        "snapshot save",
        "snapshot save /nowhere/x",
        "snapshot status nofile",
        "snapshot restore",
        "snapshot restore nofile --data-dir=new",
        "snapshot restore saved --data-dir=data",
        "snapshot restore saved --data-dir=new --name=x --initial-cluster=y=http://10.0.0.1:1",
    ],
)
def test_ctl_rejects_invalid_arguments_like_etcdctl(etcd, args):
    assert run_ctl(CTL, etcd, *args.split()) == run_ctl(["etcdctl"], etcd, *args.split())


@pytest.mark.parametrize("saver", [CTL, ["etcdctl"]], ids=["our file", "their file"])
@pytest.mark.parametrize("restorer", [CTL, ["etcdctl"]], ids=["our folder", "their folder"])
@pytest.mark.parametrize("command", [OURS, REAL], ids=["on ours", "on theirs"])
def test_a_member_starts_from_the_snapshot_of_another(etcd, tmp_path, saver, restorer, command):
    file, data = tmp_path / "saved", tmp_path / "data"
    etcdctl_v3(etcd.port, "alarm", "disarm")  # an alarm is in the snapshot, too
    for value in range(10):  # so the database is further in its log than the new one
        etcdctl_v3(etcd.port, "put", "n", f"{value}")
    assert run_ctl(saver, etcd, "snapshot", "save", str(file))[0] == 0
    ports = free_ports(2)
    peer = url_of(ports[1])
    flags = [f"--data-dir={data}", "--name=new", f"--initial-cluster=new={peer}"]
    flags.append(f"--initial-advertise-peer-urls={peer}")
    assert run_ctl(restorer, etcd, "snapshot", "restore", str(file), *flags)[0] == 0
    server = Process(command, data, name="new", ports=ports)
    try:
        server.wait_until_serving()
        assert etcdctl_v3(server.port, "get", "--print-value-only", "n") == "9"
        for value in range(10, 20):
            etcdctl_v3(server.port, "put", "n", f"{value}")
        assert etcdctl_v3(server.port, "get", "--print-value-only", "n") == "19"
        server.kill()
        restarted = Process(command, data, name="new", ports=ports).wait_until_serving()
        value = etcdctl_v3(restarted.port, "get", "--print-value-only", "n")
        restarted.kill()
        assert value == "19"
    finally:
        server.kill()
