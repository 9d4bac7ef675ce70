"""An edited `send_to_peer` meets a peer that is down or cut off."""

import shlex

import pytest

from learnetcd import TinyCluster
from learnetcd.cli import build_parser, main
from learnetcd_tui.tiny import open_tiny
from tests.tiny_stepper.copies import copy_with

CONNECT = "stream = await trio.open_tcp_stream(*address)"


def follower_of(cluster):
    leader = cluster.wait_for_leader()
    return next(member for member in cluster.members if member != leader)


def test_a_refused_connection_fails_a_run_that_can_be_opened(tmp_path, capsys):
    folder = copy_with(tmp_path, "server.py", {"suppress(OSError, ": "suppress("})
    assert main(["check", "tiny", str(folder)]) == 1
    _, *arguments = shlex.split(capsys.readouterr().out.splitlines()[-1])
    run, _ = open_tiny(build_parser().parse_args(arguments))
    failure, *_ = run.moment.failures.values()
    assert failure.function == "send_to_peer"
    assert "OSError: all attempts to connect" in failure.problem
    assert run.code(run.moment.beat).function == "send_to_peer"


def test_a_peer_that_is_cut_off_never_responds(tmp_path):
    edits = {"trio.TooSlowError, ": "", "PEER_TIMEOUT_SECONDS = 10": "PEER_TIMEOUT_SECONDS = 0.3"}
    cluster = TinyCluster(copy_with(tmp_path, "server.py", edits))
    cluster.isolate(follower_of(cluster))
    cluster.run(ms=600)
    assert "in post: TooSlowError" in str(cluster).replace("trio.", "")


@pytest.mark.parametrize(
    "edits",
    [
        {"PEER_TIMEOUT_SECONDS = 10": "PEER_TIMEOUT_SECONDS = 0.2"},
        {CONNECT: f"{CONNECT}; stream.setsockopt(6, 1, 1)"},
        {"def send_to_peer(": "def send_to_peer(name, "},
        {"def send_to_peer(": "def send_all("},
    ],
)
def test_another_correct_sender_survives_both(edits, tmp_path):
    cluster = TinyCluster(copy_with(tmp_path, "server.py", edits))
    follower = follower_of(cluster)
    leader = cluster.leader
    cluster.isolate(follower)
    cluster.run(ms=400)
    follower.crash()
    cluster.run(ms=400)
    cluster.put("x", "1")
    assert cluster.leader == leader
