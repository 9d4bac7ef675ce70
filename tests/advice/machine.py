"""A machine with a network of its own, on which the recipes can use their addresses as printed."""

import os
import signal
import subprocess
from contextlib import suppress
from pathlib import Path

from tests.support.waiting import wait_until

SHELL = """trap : INT
trap 'failed=1' ERR
set -o errtrace
while IFS= read -r -d '' typed; do
    failed=0
    eval "$typed" </dev/null
    echo $failed >>"$0"
done
"""
"""Runs what is typed, and records whether any one of its commands has failed."""


class Machine:
    """A network namespace that has only the loopback interface, and a folder for its terminals."""

    def __init__(self, folder: Path, programs: Path) -> None:
        self.folder, self._programs = folder, programs
        self._terminals: list[Terminal] = []
        self._namespace = subprocess.Popen(
            ["unshare", "--map-root-user", "--net", "sh", "-ec", "ip link set lo up; echo up; cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env={"PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"},
        )
        assert self._namespace.stdout.readline() == b"up\n", "needs `ip`, and user namespaces"

    def open_terminal(self) -> Terminal:
        enter = ["nsenter", f"--target={self._namespace.pid}", "--user", "--net"]
        path = f"{self._programs}:{os.environ['PATH']}"
        log = self.folder / f".terminal-{len(self._terminals)}"
        self._terminals.append(Terminal([*enter, "--preserve-credentials"], path, log))
        return self._terminals[-1]

    def close(self) -> None:
        for terminal in self._terminals:
            terminal.close()
        self._namespace.communicate()


class Terminal:
    """A shell that keeps its variables from one block to the next."""

    def __init__(self, enter: list[str], path: str, log: Path) -> None:
        self._log, self._results = log, log.with_suffix(".results")
        self._offset = self._typed = 0
        self._results.touch()
        with log.open("ab") as output:
            self._shell = subprocess.Popen(
                [*enter, "env", "--default-signal=INT", "bash", "-c", SHELL, self._results],
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=output,
                cwd=log.parent,
                env={"PATH": path},
                bufsize=0,
                start_new_session=True,
            )

    def start(self, commands: str) -> None:
        assert not self.is_busy(), self.output()
        self._offset, self._typed = self._log.stat().st_size, self._typed + 1
        self._shell.stdin.write(f"{commands}\0".encode())

    def succeeds(self, commands: str) -> bool:
        self.start(commands)
        self._wait()
        return self._results.read_text().split()[-1] == "0"

    def run(self, commands: str) -> str:
        """Run commands, none of which may fail, and return their output."""
        assert self.succeeds(commands), f"{commands}\n{self.output()}"
        return self.output()

    def repeat(self, commands: str) -> str:
        """Run commands until they succeed, as a person does while a cluster is starting."""
        wait_until(lambda: self.succeeds(commands), self.output)
        return self.output()

    def interrupt(self) -> None:
        """Press Ctrl+C."""
        assert self.is_busy(), self.output()
        os.killpg(self._shell.pid, signal.SIGINT)
        self._wait()

    def output(self) -> str:
        """What the latest commands have printed."""
        return self._log.read_bytes()[self._offset :].decode(errors="replace")

    def is_busy(self) -> bool:
        return len(self._results.read_text().split()) < self._typed

    def close(self) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self._shell.pid, signal.SIGKILL)
        self._shell.communicate()

    def _wait(self) -> None:
        wait_until(lambda: not self.is_busy(), self.output)
