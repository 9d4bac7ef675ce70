"""`learnetcd kubernetes`: a real kubectl waits for the steps of its write."""

import os
import signal
import subprocess
import sys
from contextlib import closing, suppress
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.kubernetes.writes import parse_write
from learnetcd.etcd.server.local.control_plane import ControlPlane
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest
from learnetcd.stepping.session.real.kubernetes import DEFAULT_PREFIXES
from learnetcd.stepping.stage import Stage
from tests.real_kubernetes.programs import requests_of
from tests.support.processes import environment, free_url
from tests.support.waiting import TIMEOUT_S, wait_until


def writes_of(session):
    transactions = (request for request in requests_of(session) if isinstance(request, TxnRequest))
    return [write for write in map(parse_write, transactions) if write]


def tile_of_hello(board):
    (row,) = (row for row in board.rows if row.label == "ConfigMap hello")
    (tile,) = (tile for tile in board.tiles if tile.row == row.id)
    return tile


def test_kubectl_create_returns_when_its_commit_is_stepped(kubernetes, kubectl):
    kubernetes.stop_at, stage = DEFAULT_PREFIXES[:1], Stage(kubernetes)
    with kubectl.started("create", "configmap", "hello") as create:
        wait_until(lambda: kubernetes.countdown)
        (client,) = stage.view().beat.after.clients
        assert (client.request, client.state) == ("create ConfigMap default/hello", "waiting")
        assert stage.view().beat.board.rows[-1].notes[0].text == client.request
        kinds, styles = [], []
        while stage.view().beat.after.clients[-1].state == "waiting":
            assert create.poll() is None
            assert len(kinds) < 20, kinds
            beat = stage.next().beat
            kinds.append(beat.kind)
            styles.append(tile_of_hello(beat.board).style)
        assert (styles[0], styles[-1]) == ("outline", "filled")
        assert kinds.index("request") < kinds.index("stored") < kinds.index("commit")
        assert create.wait(TIMEOUT_S) == 0
    version = kubectl.json("get", "configmap", "hello")["metadata"]["resourceVersion"]
    (client,) = stage.view().beat.after.clients  # the read passed by itself, and is not shown
    assert client.response == f"OK, version {version}"
    board = stage.view().beat.board
    assert board.columns[tile_of_hello(board).first] == version
    # By now, a background write may have taken over the card.
    assert beat.board.rows[-1].card.lines[-1].text == f"OK, version {version}"
    assert not kubernetes.countdown
    past = Stage(kubernetes.past())
    earlier = [past.back().beat.kind for _ in range(min(past.view().number, 20))]
    assert earlier.index("stored") < earlier.index("request")
    assert list(kubectl.home.iterdir()) == []


def test_only_writes_under_the_prefix_stop_while_a_deployment_becomes_pods(kubernetes, kubectl):
    kubernetes.stop_at = ("/registry/pods/default/step-",)
    kubectl("create", "deployment", "step", "--image=none")
    wait_until(lambda: kubernetes.countdown)
    names = [write.name for write in writes_of(kubernetes)]
    assert any(name.startswith("ReplicaSet default/step-") for name in names)
    assert not any(name.startswith("Pod default/step-") for name in names)
    kubernetes.stop_at = ()
    wait_until(lambda: kubectl.json("get", "pods", "-l", "app=step")["items"])
    assert not kubernetes.view().violated


def test_a_program_that_fails_to_start_is_reported_with_its_log(tmp_path):
    plane = ControlPlane(tmp_path, [free_url()], ["--no-such-flag"])
    try:
        with pytest.raises(UserError, match=r"kube-apiserver exited.*no-such-flag"):
            plane.start()
    finally:
        plane.stop()


def processes_in(folder):
    """The processes whose working directory is below a folder."""
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        with suppress(OSError):
            if os.readlink(link).startswith(str(folder)):
                found.append(int(link.parent.name))
    return found


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGKILL])
def test_a_signal_ends_everything_that_the_command_started(tmp_path, number):
    command = subprocess.Popen(
        [sys.executable, "-m", "learnetcd", "kubernetes", "--narrate"],
        stdin=subprocess.PIPE,
        cwd=tmp_path,
        env=environment() | {"HOME": str(tmp_path), "TMPDIR": str(tmp_path)},
    )
    with command, closing(command.stdin):
        try:
            wait_until(lambda: processes_in(tmp_path / "learnetcd-live-"))
            command.send_signal(number)
            assert command.wait(TIMEOUT_S) in (128 + number, -signal.SIGKILL)
        finally:
            command.kill()
    wait_until(lambda: not processes_in(tmp_path))
    assert not (tmp_path / ".kube").exists()
    assert number == signal.SIGKILL or not list(tmp_path.glob("learnetcd-live-*"))
