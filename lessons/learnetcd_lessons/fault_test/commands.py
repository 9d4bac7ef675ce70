"""Type shell commands at three members of a program, with or without Kubernetes on top."""

from __future__ import annotations

import os
import subprocess
from contextlib import ExitStack
from pathlib import Path
from textwrap import indent

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.control_plane import ControlPlane
from learnetcd.etcd.server.local.processes import attempts
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
from learnetcd.etcd.server.local.tiny_kubernetes import FLAGS, find_leader, require_running
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd_lessons.fault_test.cluster import STALL_TIMEOUT_S, StallError, program_folder
from learnetcd_lessons.jupyter.programs import search_path


def run_commands(program: str | Path, commands: str, *, kubernetes: bool = False) -> None:
    """Run each line in a shell, and print it with its output. `$LEADER` is the leader's process.

    The members start empty, and are deleted afterward.
    """
    with ExitStack() as stack:
        folder = TemporaryFolder()
        stack.callback(folder.release_and_remove)
        members = TinyMembers(program_folder(program), folder.path, v3=True)
        stack.callback(members.close)
        members.start()
        if kubernetes:
            plane = ControlPlane(folder.path, list(members.urls.values()), FLAGS)
            stack.callback(plane.stop)
            plane.start(lambda: require_running(members))
            plane.start_controllers()
        leader = ""
        for command in filter(None, map(str.strip, commands.splitlines())):
            previous = leader
            leader = _wait_for_leader(members)
            if leader != previous:
                print(f"({leader} is the leader.)")
            print("$", command, flush=True)
            _run(command, _environment(members, leader), folder.path)
        _report_exits(members)


def _environment(members: TinyMembers, leader: str) -> dict[str, str]:
    """Point `etcdctl` and `kubectl` at this cluster only. Our etcdctl stands in for etcd's."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}
    return kept | {
        "PATH": os.pathsep.join([str(members.data), *os.get_exec_path(), search_path()]),
        "ETCDCTL_ENDPOINTS": ",".join(members.urls[name] for name in members.processes.running),
        "KUBECONFIG": os.devnull,  # the control plane's own `kubectl` script replaces it
        "LEADER": str(members.processes.running[leader].pid),
    }


def _run(command: str, environment: dict[str, str], folder: Path) -> None:
    try:
        result = subprocess.run(
            ["/bin/sh", "-c", command],
            env=environment,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=STALL_TIMEOUT_S,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise StallError(f"`{command}` has not ended within {STALL_TIMEOUT_S} s.") from None
    for line in (result.stdout + result.stderr).decode(errors="replace").splitlines():
        if not line.startswith('{"level":"warn"'):  # etcdctl logs an error, and then prints it
            print(line, flush=True)


def _wait_for_leader(members: TinyMembers) -> str:
    for _ in attempts(STALL_TIMEOUT_S):
        leader = find_leader(members)
        _report_exits(members)
        if leader in members.processes.running:
            return leader
        if len(members.processes.running) <= len(members.urls) // 2:
            raise UserError("The cluster has lost its quorum, so the remaining commands can't run.")
    raise StallError(f"Waited {STALL_TIMEOUT_S} s for a leader.")


def _report_exits(members: TinyMembers) -> None:
    for name, error in members.collect_exits().items():
        if error:
            raise UserError(f"{name} has failed:\n{indent(error, '  ')}")
        print(f"({name} has exited.)")
