"""The real members that a transcript talks to. Each runs in a terminal: m1, m2 and so on."""

import re
import shlex
import signal
import subprocess
from contextlib import suppress
from functools import partial
from pathlib import Path

from learnetcd.view_model.transcript_format import MEMBER_TERMINAL, Step, match_output
from tests.support.openers import OPENER
from tests.support.processes import (
    Process,
    environment,
    free_ports,
    is_asleep,
    thread_states,
    url_of,
)
from tests.support.waiting import TIMEOUT_S, wait_until

STARTS_MEMBER = re.compile(r"(?:etcd|learnetcd serve|learnetcd cluster --member m\d)( .*|$)")
KEYS = {"^C": signal.SIGTERM, "^\\": signal.SIGKILL, "^Z": signal.SIGSTOP, "fg": signal.SIGCONT}
"""A member treats SIGTERM like SIGINT, which a test in the background would ignore."""
PORTS = range(2379, 2391)
"""Two for each member, as in the chapters. Free ones take their place."""
COMMENTS = {
    "# Ctrl+C in the first terminal.": "^C",
    "# Start the member again in the first terminal.": "etcd",
}
DEFAULT_PEER_URL = "http://localhost:2380"


class Members:
    """One member with etcd's defaults (`alone`), or three as `learnetcd cluster` starts them.

    With the setup `article`, each member also advertises the first one's client URL.
    """

    def __init__(self, setup: str, command: tuple[str, ...], folder: Path) -> None:
        self._setup, self._command, self._folder = setup, command, folder
        self._ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
        self._addresses = {str(documented): str(real) for documented, real in self._ports.items()}
        if setup == "article":
            hosts = {"127.16.0.17:2379": 2381, "127.16.0.14:2379": 2383}
            self._addresses |= {at: f"127.0.0.1:{self._ports[port]}" for at, port in hosts.items()}
        self._names = ["m1"] if setup == "alone" else ["m1", "m2", "m3"]
        self._processes: dict[str, Process] = {}
        self._frozen: set[str] = set()
        self.may_lag = setup != "alone"
        """Whether a member may be behind, or the cluster without a leader."""

    def start_all(self) -> None:
        """Start the members, and make m1 the leader."""
        for process in [self._start(name) for name in self._names]:
            process.wait_until_ready()
        server_log = self._processes["m1"].server_log
        if self._setup == "alone":
            wait_until(self._has_cluster_version, server_log)
        else:
            wait_until(self._make_m1_lead, server_log)

    def kill_all(self) -> None:
        for process in self._processes.values():
            process.kill()

    def with_real_ports(self, text: str) -> str:
        return _replace_words(text, self._addresses)

    def with_documented_ports(self, text: str) -> str:
        return _replace_words(text, {real: shown for shown, real in self._addresses.items()})

    def process_ids(self, command: str) -> str:
        """Assignments to the variables for process IDs, if a command uses any."""
        names = re.findall(r"\$(m\d)\b", command)
        return "".join(f"{name}={self._processes[name].process.pid}; " for name in names)

    def round_trip(self) -> None:
        """Wait until each running member has responded to a request, and is idle."""
        for name, process in self._processes.items():
            if name not in self._frozen:
                with suppress(OSError), OPENER.open(f"{process.url}/version", timeout=5):
                    wait_until(partial(is_asleep, process.process.pid))

    def is_for_member(self, step: Step) -> bool:
        """Whether a step starts a member, or is a key in its terminal."""
        is_known = step.text in KEYS or STARTS_MEMBER.match(step.text)
        return bool(MEMBER_TERMINAL.fullmatch(step.terminal) and is_known)

    def type(self, step: Step) -> None:
        """Do what a step says. The lines that it expects are excerpts from the server log."""
        name, expected = step.terminal, step.output.get(step.terminal, [])
        self.may_lag = True
        if started := STARTS_MEMBER.match(step.text):
            assert not self._is_running(name), f"{name} still runs in its terminal"
            self._start(name, *shlex.split(self.with_real_ports(started[1])))
            if [*self._processes] == ["m1"] and not expected:
                self._processes[name].wait_until_ready()
        else:
            assert self._is_running(name), f"{name} has ended before {step.text}"
            self._processes[name].send_signal(KEYS[step.text])
            self._frozen = self._frozen | {name} if step.text == "^Z" else self._frozen - {name}
            if step.text in ("^C", "^\\"):
                self._processes[name].exit_code()
            elif step.text == "^Z":
                self._wait_until_frozen(self._processes[name])
        for line in expected:
            self._wait_for_log_line(self._processes[name], line)

    def follow_comment(self, comment: str) -> None:
        """Do what one of the comments in docs/writing-a-chapter.md tells the reader to do."""
        self.type(Step("command", "m1", COMMENTS[comment]))

    def _is_running(self, name: str) -> bool:
        return name in self._processes and self._processes[name].process.poll() is None

    def _ports_of(self, name: str) -> tuple[int, int]:
        first = PORTS[2 * (int(name[1]) - 1)]
        return self._ports[first], self._ports[first + 1]

    def _start(self, name: str, *typed_flags: str) -> Process:
        """Start a member with its usual flags, which the typed ones override."""
        data, ports, flags = self._folder / f"{name}.etcd", self._ports_of(name), []
        if (self._setup, name) == ("alone", "m1"):
            # Its ID is computed from the address that it advertises, not the one it listens on.
            data, peer_url, peers = data.with_stem("default"), DEFAULT_PEER_URL, "default="
            flags = [f"--initial-advertise-peer-urls={peer_url}"]
            flags += [f"--initial-cluster={peers}{peer_url}"]
        elif name in self._names:
            urls = {name: url_of(self._ports_of(name)[1]) for name in self._names}
            peers = ",".join(f"{name}={url}" for name, url in urls.items())
            flags = [f"--name={name}", f"--initial-advertise-peer-urls={urls[name]}"]
            flags += [f"--initial-cluster={peers}"]
        if self._setup == "article":
            clients = dict.fromkeys(url_of(port) for port in (self._ports[2379], ports[0]))
            flags.append(f"--advertise-client-urls={','.join(clients)}")
        typed = re.sub(r"--data-dir[=\0]", f"--data-dir={self._folder}/", "\0".join(typed_flags))
        flags += filter(None, typed.split("\0"))
        self._processes[name] = Process(self._command, data, *flags, ports=ports)
        return self._processes[name]

    def _has_cluster_version(self) -> bool:
        """A member can be ready before it has applied this entry, which the indexes count."""
        with OPENER.open(f"{self._processes['m1'].url}/version", timeout=TIMEOUT_S) as response:
            return b"not_decided" not in response.read()

    def _make_m1_lead(self) -> bool:
        def etcdctl(*arguments: str) -> str:
            urls = ",".join(process.url for process in self._processes.values())
            command = ["etcdctl", f"--endpoints={urls}", *arguments]
            return subprocess.run(
                command,
                env=environment(),
                capture_output=True,
                text=True,
                check=False,
                timeout=TIMEOUT_S,
            ).stdout

        rows = [line.split(", ") for line in etcdctl("endpoint", "status").splitlines()]
        if len(rows) == len(self._names) and rows[0][4] != "true":
            etcdctl("move-leader", rows[0][1])
        return len(rows) == len(self._names) and rows[0][4] == "true"

    def _wait_until_frozen(self, process: Process) -> None:
        """The other threads run on while the one that got the signal waits for its fsync."""

        def is_frozen() -> bool:
            return {*thread_states(process.process.pid)} == {"T"}

        wait_until(is_frozen, process.server_log)

    def _wait_for_log_line(self, process: Process, expected: str) -> None:
        def is_logged() -> bool:
            lines = self.with_documented_ports(process.server_log()).splitlines()
            return any(match_output([expected], line, {}) is not None for line in lines)

        wait_until(is_logged, process.server_log)


def _replace_words(text: str, replacements: dict[str, str]) -> str:
    words = "|".join(map(re.escape, sorted(replacements, key=len, reverse=True)))
    return re.sub(rf"\b({words})\b", lambda found: replacements[found[0]], text)
