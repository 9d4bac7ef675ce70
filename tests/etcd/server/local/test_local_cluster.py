"""`learnetcd cluster`: members as processes, in one terminal."""

import json
import os
import re
import signal
import socket
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest
import trio

from learnetcd.cli import main
from learnetcd.etcd.member import identity
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.server.local import tutorial_cluster
from learnetcd.etcd.server.local.local_member import (
    environment,
    free_addresses,
    local_members,
)
from learnetcd.etcd.server.options.configuration import read_settings
from tests.support.openers import OPENER
from tests.support.paths import ROOT
from tests.support.processes import free_port_range, free_ports
from tests.support.waiting import TIMEOUT_S, wait_until

LONG_TIMEOUT_FLAGS = (f"--timeout={TIMEOUT_S}s", f"--total-timeout={TIMEOUT_S}s")
"""etcdctl's default of two seconds is too short for bcrypt on a busy machine."""


class Terminal:
    """A `learnetcd cluster`, and what it prints."""

    def __init__(self, folder, *args):
        self.path = folder / "terminal.txt"
        with self.path.open("wb") as output:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "learnetcd", "cluster", *args],
                stdout=output,
                stderr=output,
                env={**environment(), "TMPDIR": str(folder)},
            )

    def wait_for(self, pattern):
        """Wait for a line, and give what was found in it."""
        output = partial(self.path.read_text, "utf-8")
        wait_until(lambda: re.search(pattern, output()) or self.process.poll() is not None, output)
        found = re.search(pattern, output())
        assert found, output()
        return found


def test_members_in_terminals_of_their_own_form_a_cluster(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    flags, terminals = ("--size=2", f"--first-port={free_port_range(4)}"), []
    try:
        for name in ("m1", "m2"):
            (tmp_path / name).mkdir()
            terminals.append(Terminal(tmp_path / name, *flags, f"--member={name}"))
        for terminal in terminals:
            terminal.wait_for("ready to serve client requests")
    finally:
        for terminal in terminals:
            terminal.process.kill()
            terminal.process.wait()
    assert sorted(path.name for path in tmp_path.glob("*.etcd")) == ["m1.etcd", "m2.etcd"]
    assert main(["cluster", *flags, "--member=m3"]) == 2


def test_cluster_prints_usage_reports_a_killed_member_and_stops_all(tmp_path):
    first = free_port_range(6)
    terminal = Terminal(tmp_path, f"--first-port={first}", "--trace-stream")
    try:
        put = terminal.wait_for(r" +\| ready: learnetcd (etcdctl .*)\n")
        assert main([*put[1].split(), f"--command-timeout={TIMEOUT_S}s"]) == 0
        ready = terminal.wait_for(r" +\| v2: curl (\S+) -XPUT -d value=hello, .*endpoints=(\S+)")
        assert ready[2] == ",".join(f"http://127.0.0.1:{first + n}" for n in (0, 2, 4))
        watch = terminal.wait_for(r" +\| watch: learnetcd tui --attach (.+)\n")
        assert watch[1] == ready[2].replace(",", " ")
        # The first member may not have applied the URLs of the others until it serves this read.
        root_url = ready[1].replace("greeting", "?quorum=true")
        OPENER.open(root_url, timeout=TIMEOUT_S).close()
        with OPENER.open(
            ready[1].replace("keys/greeting", "members"), timeout=TIMEOUT_S
        ) as response:
            assert response.read().count(b'"clientURLs":["http') == 3
        with OPENER.open(f"http://127.0.0.1:{first}/debug/member", timeout=TIMEOUT_S) as response:
            assert json.load(response)["may_hold"]
        pids = {n: int(terminal.wait_for(rf"m{n} \| process (\d+)")[1]) for n in (1, 2, 3)}
        assert terminal.wait_for(rf" +\| processes: m1 {pids[1]}, m2 {pids[2]}, m3 {pids[3]}\n")
        os.kill(pids[2], signal.SIGKILL)
        terminal.wait_for(r"m2 \| exited \(killed by SIGKILL\)\. To restart it: .*--name=m2 ")
        terminal.process.send_signal(signal.SIGINT)
        assert terminal.process.wait(TIMEOUT_S) == -signal.SIGINT
        for pid in pids.values():
            with pytest.raises(ProcessLookupError):
                os.kill(pid, 0)
        assert [path.name for path in tmp_path.iterdir()] == ["terminal.txt"]
    finally:
        terminal.process.terminate()
        terminal.process.wait(TIMEOUT_S)


def test_tls_cluster_prints_client_flags_and_the_documented_commands_work(
    tmp_path,
):
    port = free_port_range(2)
    doc = (ROOT / "docs/security.md").read_text("utf-8")
    first_command, *commands = re.search(r"```\n(learnetcd cluster --tls .*?)```", doc, re.S)[
        1
    ].splitlines()
    args = first_command.partition("#")[0].replace("secured", str(tmp_path / "secured")).split()[2:]
    terminal = Terminal(tmp_path, *args, "--size=1", f"--first-port={port}")
    try:
        line = terminal.wait_for(
            r"learnetcd ctl (--ca-file=.*) --endpoints=(https://\S+) member list"
        )
        ctl_args = ["ctl", *line[1].split(), f"--endpoints={line[2]}", *LONG_TIMEOUT_FLAGS]
        assert main([*ctl_args, "set", "/greeting", "hello"]) == 0
        assert main([*ctl_args[:2], f"--endpoints={line[2]}", "get", "/greeting"]) == 4
        shell_function = f'learnetcd() {{ "{sys.executable}" -m learnetcd "$@"; }}'
        script = "\n".join([shell_function, *commands]).replace("2379", str(port))
        script = script.replace(" etcdctl", f" etcdctl --command-timeout={TIMEOUT_S}s")
        result = subprocess.run(
            ["bash", "-ec", script], cwd=tmp_path, env=environment(), capture_output=True, text=True
        )
        assert result.returncode == 0, result.stderr
        assert result.stdout.splitlines()[-1] == "root"
    finally:
        terminal.process.terminate()
        terminal.process.wait(TIMEOUT_S)


def test_certs_command_creates_certificates_and_prints_their_flags(capsys, tmp_path):
    folder = tmp_path / "pki"
    assert main(["certs", str(folder), "--hosts", "infra0.example.com,10.0.0.1"]) == 0
    output = capsys.readouterr().out
    assert "for a member with https URLs:" in output
    assert f"  --peer-key-file={folder}/peer-key.pem" in output
    assert f"  --ca-file={folder}/ca.pem \\\n" in output
    assert main(["certs", str(folder)]) == 2
    assert "already exists" in capsys.readouterr().err


def test_port_in_use_prints_a_clear_error(capsys, tmp_path):
    with socket.create_server(("127.0.0.1", free_port_range(6))) as listener:
        port = listener.getsockname()[1]
        args = ["cluster", f"--first-port={port}", f"--data-dir={tmp_path}"]
        assert main(args) == 2
    output = capsys.readouterr().err
    assert f"Cannot listen on http://127.0.0.1:{port}: Address already in use." in output
    assert "--first-port" in output


@pytest.mark.parametrize(
    ("args", "message"),
    [
        (["tutorial", "--size=5"], "does not accept --size"),
        (["tutorial", "--etcd"], "does not accept --etcd"),
        (["tutorial", "--tls"], "does not accept --tls"),
        (["tutorial", "--impl=raft.py"], "does not accept --impl"),
        (["tutorial", "--trace-stream"], "does not accept --trace-stream"),
        (["--profile=etcd-4"], "There is no profile 'etcd-4'"),
    ],
)
def test_invalid_option_combinations_are_rejected(capsys, tmp_path, args, message):
    assert main(["cluster", f"--data-dir={tmp_path}", *args]) == 2
    assert message in capsys.readouterr().err


def test_member_ids_match_those_of_etcd(tmp_path):
    """`etcdctl member list` shows these for the same URLs and token."""
    ids = {
        "etcd-0-8": 0x2D2E457C6A1A76CB,
        "etcd-0-14": 0x56E0B6DAD4C53D42,
        "etcd-0-17": 0xD2D2E9FC758E6790,
    }
    for member in tutorial_cluster.create_tutorial_members(tmp_path):
        (flag,) = [arg for arg in member.command if arg.startswith("--environment-file=")]
        settings, warnings = read_settings([flag], {}, lambda path: Path(path).read_text("utf-8"))
        assert warnings == []
        urls, token = settings.initial_advertise_peer_urls, settings.initial_cluster_token
        assert identity.member_id(urls, token) == ids[settings.name]
        all_peers = {url for peer in settings.initial_cluster for url in peer.peer_urls}
        assert all_peers == dict(settings.peer_routes).keys()


def test_peer_route_redirects_requests_to_the_local_address():
    async def main():
        async def handle(stream):
            async with stream:
                await stream.receive_some(1 << 16)
                await stream.send_all(b"HTTP/1.1 204 No Content\r\n\r\n")

        port = free_ports(1)[0]
        routes = (("http://172.16.0.8:2380", f"http://127.0.0.1:{port}"),)
        async with trio.open_nursery() as nursery:
            await nursery.start(partial(trio.serve_tcp, handle, port, host="127.0.0.1"))
            async with HttpClient(TIMEOUT_S, routes) as client:
                response = await client.request("http://172.16.0.8:2380", "GET", "/version")
            nursery.cancel_scope.cancel()
        assert response.status == 204

    trio.run(main)


def test_members_use_their_advertised_urls(tmp_path):
    members = local_members(tmp_path, free_addresses(3))
    (all_peers,) = {arg for peer in members for arg in peer.command if "initial-cluster=" in arg}
    for member in members:
        settings, _ = read_settings(member.command[4:], {}, lambda path: "")
        assert settings.name == member.name
        assert f"{member.name}={settings.listen_peer_urls[0]}" in all_peers
