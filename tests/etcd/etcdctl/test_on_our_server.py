"""Our ctl against our server: the recorded command lines, and a tutorial's."""

import shutil

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl import accounts, v2_tutorial
from tests.etcd.etcdctl.player import (
    CASES,
    ONE_MEMBER,
    THREE_MEMBERS,
    WITH_ACCOUNTS,
    WITH_CERTIFICATES,
    Player,
)
from tests.etcd.etcdctl.running import CTL, run_in_process
from tests.support.certificates import SecureCluster
from tests.support.processes import OURS


@pytest.mark.parametrize("name", ONE_MEMBER)
def test_output_matches_the_recording(our_cluster, name, tmp_path):
    Player(CTL, our_cluster, CASES[name], tmp_path, run_in_process).play()


@pytest.mark.parametrize("name", WITH_ACCOUNTS)
def test_auth_command_output_matches_the_recording(name, tmp_path):
    run_auth_cases(CTL, tmp_path, [CASES[name]], run_in_process)


@pytest.mark.parametrize("name", WITH_CERTIFICATES)
def test_tls_command_output_matches_the_recording(name, tmp_path):
    cluster = SecureCluster(tmp_path, [OURS], peers="http")
    try:
        cluster.wait_until_serving()
        Player(CTL, cluster, CASES[name], tmp_path, run_in_process).play()
    finally:
        cluster.stop()
        shutil.rmtree(tmp_path)


def test_user_and_role_commands(tmp_path):
    run_auth_cases(CTL, tmp_path, [accounts.CASE], run_in_process)


def run_auth_cases(program, folder, cases, runner):
    cluster = Cluster(folder, [OURS])
    try:
        cluster.wait_until_they_serve()
        for case in cases:
            Player(program, cluster, case, folder, runner).play()
    finally:
        cluster.kill_all()
        shutil.rmtree(folder)


@pytest.mark.parametrize("name", THREE_MEMBERS)
def test_three_member_output_matches_the_recording(name, tmp_path):
    cluster = Cluster(tmp_path, [OURS] * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        Player(CTL, cluster, CASES[name], tmp_path, run_in_process).play()
    finally:
        cluster.kill_all()
        shutil.rmtree(tmp_path)


@pytest.mark.parametrize(
    "steps", [v2_tutorial.LINES, v2_tutorial.SESSION], ids=["lines", "session"]
)
def test_tutorial_commands_match_etcdctl_3_4_23(steps, tmp_path):
    cluster = Cluster(tmp_path, [OURS])
    try:
        cluster.wait_until_they_serve()
        case = {"name": "tutorial", "steps": steps}
        Player(CTL, cluster, case, tmp_path, run_in_process).play()
    finally:
        cluster.kill_all()
        shutil.rmtree(tmp_path)
