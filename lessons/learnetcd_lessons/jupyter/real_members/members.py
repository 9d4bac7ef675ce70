"""The real members of a terminal session: m1, m2 and so on, in a temporary folder.

Spare ports stand in for the chapters' 2379, 2380 and so on, as `launchers` describes. Several
notebooks can therefore run at once, beside another etcd on this machine.
"""

import os
import re
import signal
import weakref
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from http.client import HTTPException
from typing import Any

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.local_member import LEARNETCD_SERVE, free_ports, localhost_url
from learnetcd.etcd.server.local.member_requests import fetch, post_v3
from learnetcd.etcd.server.local.processes import Processes, attempts, stop_process
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
from learnetcd_lessons.checks.server_state import last_log_line
from learnetcd_lessons.checks.servers import environment
from learnetcd_lessons.jupyter.real_members.bash import Bash
from learnetcd_lessons.jupyter.real_members.launchers import Start, write_launchers

PORTS = range(2379, 2397)
"""A client port and a peer port for each of m1 to m9."""
OLD_CLIENT_PORT = 4001
"""A client of the v2 API tries this port too."""
KEYS = ("^C", "^\\", "^Z", "fg")
START_TIMEOUT_S = 120
RECOVERY_TIMEOUT_S = 15
IDLE_TIMEOUT_S = 900
WATCHDOG = f"""
trap '' HUP
while read -t {IDLE_TIMEOUT_S} line; do shell=$line; done
kill -KILL -- $shell 0 2> /dev/null
"""
"""Kills the members' process group and the shell's when its input ends or falls silent.

A kernel may be killed without warning, and it keeps running after its notebook is closed.
"""
ELECTION_LINE = re.compile(r" \| ((?:elected|lost|changed) leader.*)")
TERM = re.compile(r", term: \d+")
MEMBER_ID = re.compile(r"(?<=leader: )\w+")


class Members:
    """One member as `learnetcd serve` starts it, or several as `learnetcd cluster` does."""

    def __init__(self, size: int) -> None:
        """Reserve the folder and the ports. `close` kills the members, and removes the folder."""
        self.founders = [f"m{number}" for number in range(1, size + 1)]
        self.shells: list[Bash] = []
        """The session's shell, if it has one now."""
        self._frozen = set[str]()
        self._names: dict[str, str] = {}
        """The founders' names, by their hexadecimal IDs."""
        self._reported_lines: dict[str, int] = {}
        printed_ports = [*PORTS, OLD_CLIENT_PORT]
        self.spare_ports = dict(zip(printed_ports, free_ports(len(printed_ports)), strict=True))
        folder = TemporaryFolder()
        self.folder = folder.path
        self.launcher_directory = self.folder / ".bin"
        self.launchers = write_launchers(
            self.launcher_directory, self.spare_ports, self.spare_url("m1")
        )
        self.processes = Processes(self.folder, ["bash", "-c", WATCHDOG])
        self.close = weakref.finalize(self, _clean_up, self.processes, self.shells, folder)

    def start_all(self) -> None:
        """Start the founding members, and make m1 the leader, as the chapters assume."""
        for name in self.founders:
            self._spawn(name, Start((), self.environment()))
        if not _wait_until(self._make_m1_lead, START_TIMEOUT_S):
            raise UserError(
                f"The members did not start in {START_TIMEOUT_S} s. Run the cell again."
            )
        for name in self.founders:
            member_id = int(self._status(name)["header"]["member_id"])
            self._names[f"{member_id:x}"] = name
        list(self.election_lines())  # the first election is not part of the session

    def environment(self) -> dict[str, str]:
        """Return the variables with which a program finds the launchers, and the spare ports."""
        variables = environment()
        for name in ("PATH", "PYTHONPATH"):
            paths = [str(self.launcher_directory), variables.get(name, "")]
            variables[name] = os.pathsep.join(filter(None, paths))
        return variables

    def keep_alive(self) -> bool:
        """Postpone the idle timeout. Return False if it is too late."""
        watchdog = self.processes.watchdog
        if watchdog.poll() is not None:
            return False
        assert watchdog.stdin is not None
        groups = " ".join(f"-{shell.process.pid}" for shell in self.shells)
        watchdog.stdin.write(f"{groups}\n".encode())
        return True

    # -- what a reader does in a member's terminal ------------------------------------------------

    def start(self, name: str, start: Start) -> str:
        """Start a member, and say what came of it."""
        if self.processes.is_running(name):
            return f"({name} is already running. To stop it: {name}$ ^C)"
        self._spawn(name, start)
        _wait_until(
            lambda: not self.processes.is_running(name) or self._is_listening(name), START_TIMEOUT_S
        )
        self._wait_for_recovery()
        if self.processes.is_running(name):
            return f"({name} is running)"
        return f"{self._last_line(name)}\n({name} has exited)"

    def press(self, name: str, key: str) -> str:
        """Stop, kill, freeze or resume a member with one of `KEYS`, and say which it was."""
        if not self.processes.is_running(name):
            return f"({name} is not running. To start it: {name}$ etcd)"
        process = self.processes.running[name]
        self._frozen.discard(name)
        if key == "^Z":
            process.send_signal(signal.SIGSTOP)
            self._frozen.add(name)
            outcome = "is frozen"
        elif key == "fg":
            process.send_signal(signal.SIGCONT)
            outcome = "has resumed"
        elif key == "^C":
            stop_process(process)
            outcome = "has stopped"
        else:
            process.kill()
            process.wait()
            outcome = "was killed"
        self._wait_for_recovery()
        return f"({name} {outcome})"

    def election_lines(self) -> Iterator[str]:
        """Yield what the members of a cluster have logged about elections since the last call."""
        if len(self.founders) == 1:
            return
        for name in self.processes.running:
            lines = ELECTION_LINE.findall(self.processes.log(name))
            for line in lines[self._reported_lines.get(name, 0) :]:
                named = MEMBER_ID.sub(lambda id_: self._names.get(id_[0], id_[0]), line)
                if line.startswith("lost"):  # it has the new term, which that leader never led
                    named = TERM.sub("", named)
                yield f"    {name}'s server log: {named}"
            self._reported_lines[name] = len(lines)

    # -- processes --------------------------------------------------------------------------------

    def _spawn(self, name: str, start: Start) -> None:
        defaults = [
            f"--{flag}={value}"
            for flag, value in self._default_settings(name).items()
            if not start.environment.get(_variable_of(flag))  # etcd rejects both together
        ]
        command = [*LEARNETCD_SERVE, *defaults, *start.flags]
        self.processes.start(name, command, cwd=self.folder, env=start.environment)

    def _default_settings(self, name: str) -> dict[str, str]:
        settings = {
            "listen-client-urls": localhost_url(_client_port(name)),
            "advertise-client-urls": localhost_url(_client_port(name)),
            "listen-peer-urls": _peer_url(name),
        }
        if self.founders == [name]:  # its well-known ID comes from the default peer URL
            return settings
        peers = ",".join(f"{founder}={_peer_url(founder)}" for founder in self.founders)
        return settings | {
            "name": name,
            "initial-advertise-peer-urls": _peer_url(name),
            "initial-cluster": peers,
        }

    def spare_url(self, name: str) -> str:
        """Return the URL at which a program that has no launcher reaches a member."""
        return localhost_url(self.spare_ports[_client_port(name)])

    def _last_line(self, name: str) -> str:
        return last_log_line(self.processes.log_path(name))

    def _is_listening(self, name: str) -> bool:
        with suppress(TimeoutError):  # without a quorum, it accepts a request but does not respond
            fetch(f"{self.spare_url(name)}/version", timeout_s=1)
        return True

    def _status(self, name: str) -> dict[str, Any]:
        return post_v3(self.spare_url(name), "maintenance/status")

    def _make_m1_lead(self) -> bool:
        for name in self.founders:
            if not self.processes.is_running(name):
                raise UserError(f"{name} could not start: {self._last_line(name)}")
            if "not_decided" in fetch(f"{self.spare_url(name)}/version"):
                return False  # the cluster's version is an entry, which the chapters' indexes count
        leader = self._agreed_leader(self.founders)
        if leader and leader != "m1":
            target = self._status("m1")["header"]["member_id"]
            post_v3(self.spare_url(leader), "maintenance/transfer-leadership", targetID=target)
        return leader == "m1"

    def _wait_for_recovery(self) -> None:
        """Allow time for an election, as a person at a terminal does, if one can succeed."""

        def has_settled() -> bool:
            known = self.processes.running  # with those that have exited
            awake = [
                name for name in known.keys() - self._frozen if self.processes.is_running(name)
            ]
            return len(awake) <= len(known) // 2 or bool(self._agreed_leader(awake))

        _wait_until(has_settled, RECOVERY_TIMEOUT_S)

    def _agreed_leader(self, names: Sequence[str]) -> str:
        """Return the one of these members that all of them take for the leader, or ""."""
        statuses = {name: self._status(name) for name in names}
        leaders = {status.get("leader") for status in statuses.values()}
        for name, status in statuses.items():
            if "header" in status and leaders == {status["header"]["member_id"]}:
                return name
        return ""


def _client_port(name: str) -> int:
    number = int(name.removeprefix("m"))
    return PORTS[2 * (number - 1)]


def _peer_url(name: str) -> str:
    return localhost_url(_client_port(name) + 1)


def _variable_of(flag: str) -> str:
    return f"ETCD_{flag.upper().replace('-', '_')}"


def _wait_until(condition: Callable[[], bool], timeout_s: float) -> bool:
    """Poll a condition, which counts as false while a member does not respond."""
    for _ in attempts(timeout_s):
        with suppress(OSError, HTTPException):
            if condition():
                return True
    return False


def _clean_up(processes: Processes, shells: list[Bash], folder: TemporaryFolder) -> None:
    for shell in shells:
        shell.kill()
    processes.close()
    folder.release_and_remove()
