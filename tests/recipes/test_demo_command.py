"""`learnetcd demo` leaves nothing behind, also when it is interrupted or finds no cluster."""

import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.recipes.demo import command, external_cluster
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.recipes.system.history import Verdict


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGHUP])
def test_a_demo_that_is_interrupted_ends_its_members_and_removes_their_folder(
    tmp_path: Path, number: signal.Signals
):
    demo = subprocess.Popen(
        [sys.executable, "-m", "learnetcd", "demo", "lock", "--fault", "paused"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=os.environ | {"TMPDIR": str(tmp_path)},
        process_group=0,
        restore_signals=True,
    )
    assert demo.stdout is not None
    assert demo.stdout.readline()
    assert member_processes(tmp_path)
    demo.send_signal(number)
    output, _ = demo.communicate(timeout=30)
    assert demo.returncode == -number
    assert "Traceback" not in output
    assert member_processes(tmp_path) == []
    assert list(tmp_path.iterdir()) == []


def member_processes(folder: Path) -> list[str]:
    """The processes whose data is below a folder."""
    listed = subprocess.run(
        ["ps", "axww", "-o", "args"], capture_output=True, text=True, check=True
    )
    return [line for line in listed.stdout.splitlines() if f"--data-dir={folder}" in line]


@pytest.mark.parametrize("url", ["nonsense", "http://[::1", "http://127.0.0.1:99999", ""])
def test_an_invalid_cluster_url_is_rejected(url: str, capsys: pytest.CaptureFixture[str]):
    assert cli.main(["demo", "lock", "--endpoint", url]) == 2
    assert capsys.readouterr().err.startswith("learnetcd: --endpoint: ")


@pytest.mark.parametrize("is_listening", [False, True])
def test_an_address_without_a_cluster_is_reported(
    is_listening: bool, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(external_cluster, "CONNECT_TIMEOUT_S", 0.2)
    with socket.create_server(("127.0.0.1", 0)) as mute:
        url = f"http://127.0.0.1:{mute.getsockname()[1]}"
        if not is_listening:
            mute.close()
        assert cli.main(["demo", "lock", "--endpoint", url]) == 2
    captured = capsys.readouterr()
    assert captured.out == f"Connecting to the cluster at {url} ...\n"
    assert captured.err.startswith(f"learnetcd: The cluster is not responding: {url}: ")


@pytest.mark.parametrize("name", DEMOS)
@pytest.mark.parametrize("fault", [None, "killed", "paused", "cut", "leader"])
def test_a_passing_naive_demo_suggests_a_fault_that_breaks_it(
    name: str,
    fault: str | None,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
):
    """By one last line, which names a fault that the table of the plays knows to break it."""

    async def hold(_: object) -> Verdict:
        return Verdict(True, "it holds", "nothing happened")

    if fault is not None and fault not in DEMOS[name].faults:
        fault = "paused"
    monkeypatch.setattr(command, "run_until_signal", hold)
    args = ["demo", name, "--naive", *(["--fault", fault] if fault else [])]
    assert cli.main(args) == 0
    last = capsys.readouterr().out.splitlines()[-1]
    if fault in DEMOS[name].breaks_naive:
        assert last == "KEPT: it holds. nothing happened."
    else:
        assert last.rpartition("--fault ")[2].rstrip(".") in DEMOS[name].breaks_naive
