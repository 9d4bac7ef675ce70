"""Type shell commands at three members of a program, with or without Kubernetes on top."""

import os
import signal
import subprocess
import threading
from contextlib import ExitStack, suppress
from pathlib import Path
from textwrap import indent

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.control_plane import ControlPlane
from learnetcd.etcd.server.local.processes import attempts
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
from learnetcd.etcd.server.local.tiny_kubernetes import FLAGS, find_leader, require_running
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd.hooks.notebook import running_shell
from learnetcd_lessons.fault_test.cluster import STALL_TIMEOUT_S, StallError, program_folder
from learnetcd_lessons.jupyter.programs import search_path


def run_commands(program: str | Path, commands: str, *, kubernetes: bool = False) -> None:
    """Run each line in a shell, and print it with its output. `$LEADER` is the leader's process.

    The members start empty, and are deleted afterward.
    """
    try:
        _run_all(program, commands, kubernetes=kubernetes)
    except KeyboardInterrupt:
        if running_shell() is None:
            raise
        raise UserError("Stopped.") from None  # the usual end of a watch needs no traceback


def _run_all(program: str | Path, commands: str, *, kubernetes: bool) -> None:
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
    """Print a command's output as it arrives, because a watch never ends by itself."""
    process = subprocess.Popen(
        ["/bin/sh", "-c", command],
        env=environment,
        cwd=folder,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        process_group=0,
    )
    has_timed_out = threading.Event()

    def kill() -> None:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)

    def time_out() -> None:
        has_timed_out.set()
        kill()

    timer = threading.Timer(STALL_TIMEOUT_S, time_out)
    timer.start()
    with process:
        try:
            for line in process.stdout or ():
                if not line.startswith('{"level":"warn"'):  # etcdctl logs an error, then prints it
                    print(line.removesuffix("\n"), flush=True)
            process.wait()
        except KeyboardInterrupt:
            kill()
            raise
        finally:
            timer.cancel()
    if has_timed_out.is_set():
        raise StallError(
            f"`{command}` has not ended within {STALL_TIMEOUT_S} s. "
            f"To limit a watch, write `timeout 5 {command}`."
        )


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
