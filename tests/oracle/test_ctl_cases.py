"""The recorded command lines: our ctl on a real etcd, the real etcdctl on it, and on our server."""

import shutil

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl import accounts, v2_tutorial
from tests.etcd.etcdctl.player import (
    CASES,
    ONE_MEMBER,
    THREE_MEMBERS,
    UNSUPPORTED_CASES,
    WITH_ACCOUNTS,
    WITH_CERTIFICATES,
    Player,
    run_in_subprocess,
)
from tests.etcd.etcdctl.running import CTL, run_in_process
from tests.support.certificates import SecureCluster
from tests.support.processes import OURS, REAL

THEIRS = ["etcdctl"]
PROGRAMS = pytest.mark.parametrize("program", [CTL, THEIRS], ids=["ours", "theirs"])


@pytest.fixture(scope="module")
def single_etcd(tmp_path_factory):
    yield from running_cluster(tmp_path_factory.mktemp("one"), REAL)


@pytest.fixture(scope="module")
def our_cluster(tmp_path_factory):
    yield from running_cluster(tmp_path_factory.mktemp("ours"), OURS)


@pytest.fixture
def three_etcds(tmp_path):
    yield from running_cluster(tmp_path, REAL, 3)


@pytest.fixture
def fresh_etcd(tmp_path):
    yield from running_cluster(tmp_path, REAL)


def running_cluster(folder, command, size=1):
    started = Cluster(folder, [command] * size, *[STABLE_LEADER] * (size > 1))
    try:
        started.wait_until_they_serve()
        yield started
    finally:
        started.kill_all()
        shutil.rmtree(folder)


def runner_for(program):
    """Starting Python for each of many short commands would take most of the time."""
    return run_in_process if program is CTL else run_in_subprocess


def test_every_case_is_run_or_listed_as_unsupported():
    assert sorted(
        [*ONE_MEMBER, *THREE_MEMBERS, *WITH_ACCOUNTS, *WITH_CERTIFICATES, *UNSUPPORTED_CASES]
    ) == sorted(CASES)


# The real program shows that it is the player who is right.
@pytest.mark.parametrize("name", ONE_MEMBER)
@PROGRAMS
def test_output_matches_the_recording(single_etcd, program, name, tmp_path):
    Player(program, single_etcd, CASES[name], tmp_path, runner_for(program)).play()


@pytest.mark.parametrize("name", ONE_MEMBER)
def test_etcdctl_output_on_our_server_matches_the_recording(our_cluster, name, tmp_path):
    Player(THEIRS, our_cluster, CASES[name], tmp_path).play()


PAIRS = pytest.mark.parametrize(
    ("program", "server"),
    [(CTL, REAL), (THEIRS, OURS), (THEIRS, REAL)],
    ids=["ours on theirs", "theirs on ours", "theirs on theirs"],
)
"""`tests/etcd/etcdctl/test_on_our_server.py` has the fourth pair."""


@pytest.mark.parametrize("name", [*WITH_ACCOUNTS, "more"])
@PAIRS
def test_auth_command_output_matches_the_recording(program, server, name, tmp_path):
    single = Cluster(tmp_path, [server])
    try:
        single.wait_until_they_serve()
        case = CASES.get(name, accounts.CASE)
        if program is THEIRS:
            case = {**case, "steps": [step for step in case["steps"] if "stdin" not in step]}
        Player(program, single, case, tmp_path, runner_for(program)).play()
    finally:
        single.kill_all()
        shutil.rmtree(tmp_path)


@pytest.mark.parametrize("name", WITH_CERTIFICATES)
@PAIRS
def test_tls_command_output_matches_the_recording(program, server, name, tmp_path):
    secure = SecureCluster(tmp_path, [server], peers="http")
    try:
        secure.wait_until_serving()
        Player(program, secure, CASES[name], tmp_path, runner_for(program)).play()
    finally:
        secure.stop()
        shutil.rmtree(tmp_path)


@pytest.mark.parametrize("name", THREE_MEMBERS)
@PROGRAMS
def test_three_member_output_matches_the_recording(three_etcds, program, name, tmp_path):
    Player(program, three_etcds, CASES[name], tmp_path).play()


@PROGRAMS
@pytest.mark.parametrize(
    "steps", [v2_tutorial.LINES, v2_tutorial.SESSION], ids=["lines", "session"]
)
def test_tutorial_commands_match_etcdctl_3_4_23(fresh_etcd, program, steps, tmp_path):
    case = {"name": "tutorial", "steps": steps}
    Player(program, fresh_etcd, case, tmp_path, runner_for(program)).play()
