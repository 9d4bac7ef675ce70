"""Named processes that end with this one, even if it is killed.

    with closing(Processes(folder)) as processes:
        processes.start("m1", command)      appends its output to FOLDER/m1.log
        processes.kill("m1")

They share a process group with a watchdog, which kills the group when its stdin closes. Because
that group is not the terminal's, Ctrl+C reaches only this process, which decides how they stop.
"""

import os
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import IO, Literal

from learnetcd.etcd.server.local.local_member import environment

WATCHDOG = ("/bin/sh", "-c", "trap '' HUP; read _; kill -s KILL 0")
"""Process ID 0 is its own group. A group that is orphaned while a member is frozen gets SIGHUP."""
GRACE_S = 5

Output = Literal["log", "pipe", "terminal"]
"""Where a process prints. With "terminal", its errors still go to its log."""


class Processes:
    """The processes, and their logs."""

    def __init__(self, folder: Path, watchdog: Sequence[str] = WATCHDOG) -> None:
        self.folder = folder
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        """One that exits by itself stays here until `collect_exits`."""
        self._started: list[subprocess.Popen[bytes]] = []
        env = {"PATH": os.environ.get("PATH", os.defpath)}  # other variables could change a shell
        self.watchdog = subprocess.Popen(
            watchdog, stdin=subprocess.PIPE, bufsize=0, env=env, process_group=0
        )

    def start(
        self,
        name: str,
        command: Sequence[str],
        *,
        cwd: Path | None = None,
        env: Mapping[str, str] | None = None,
        output: Output = "log",
    ) -> subprocess.Popen[bytes]:
        """Start a process, by default in our environment without etcd's variables."""
        with ExitStack() as stack:
            stdout: IO[bytes] | int | None = subprocess.PIPE
            stderr: IO[bytes] | int = subprocess.STDOUT
            if output != "pipe":
                stderr = stack.enter_context(self.log_path(name).open("ab"))
                stdout = stderr if output == "log" else None
            process = subprocess.Popen(
                command,
                cwd=cwd,
                env=environment() if env is None else env,
                stdin=subprocess.DEVNULL,
                stdout=stdout,
                stderr=stderr,
                process_group=self.watchdog.pid,
            )
        self._started.append(process)
        self.running[name] = process
        return process

    def is_running(self, name: str) -> bool:
        """Whether it has been started, and has not ended."""
        return name in self.running and self.running[name].poll() is None

    def kill(self, *names: str) -> None:
        """End processes at the same moment, as `kill -9` does."""
        killed = [self.running.pop(name) for name in names]
        for process in killed:
            process.kill()
        for process in killed:
            process.wait()

    def collect_exits(self) -> Iterator[tuple[str, int]]:
        """Yield the name and status of each process that has newly exited by itself."""
        for name, process in list(self.running.items()):
            if process.poll() is not None:
                del self.running[name]
                yield name, process.returncode

    def log_path(self, name: str) -> Path:
        """The file with a process's output, from all of its starts."""
        return self.folder / f"{name}.log"

    def log(self, name: str) -> str:
        """What a process has printed."""
        return self.log_path(name).read_text("utf-8", "replace")

    def close(self) -> None:
        """Kill all processes, and wait until they can no longer write to the folder."""
        if self.watchdog.returncode is None:  # once it is reaped, its ID may be another group's
            with suppress(ProcessLookupError, PermissionError):  # no process remains
                os.killpg(self.watchdog.pid, signal.SIGKILL)
        self.running.clear()
        for process in (*self._started, self.watchdog):
            process.kill()
            with process:  # this closes its pipes, and waits
                pass


def stop_process(process: subprocess.Popen[bytes]) -> None:
    """Ask a process to stop, and kill it if it does not."""
    process.terminate()
    try:
        process.wait(GRACE_S)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def attempts(timeout_s: float, pause_s: float = 0.1) -> Iterator[None]:
    """Yield at once, and after each pause until the timeout. It is for loops that poll."""
    deadline = time.monotonic() + timeout_s
    yield
    while time.monotonic() < deadline:
        time.sleep(pause_s)
        yield
