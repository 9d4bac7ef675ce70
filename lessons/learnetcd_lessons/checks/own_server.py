"""Run a learner's member as a real process, alongside two members of another implementation.

    m1 learnetcd serve --impl raft.py       m2 etcd        m3 etcd

    etcdctl writes to m1 and reads from m2
    m1 becomes leader, and etcdctl writes again
    m1 is killed, etcdctl writes to m2, and m1 restarts and catches up

If etcd is not installed, two learnetcd members replace it, and `learnetcd ctl` replaces etcdctl.
"""

from __future__ import annotations

import ast
import json
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.etcd.server.local.local_member import (
    ETCD,
    LEARNETCD_SERVE,
    LocalMember,
    etcd_has_v2,
    free_addresses,
    local_members,
)
from learnetcd.student_code import FUNCTIONS
from learnetcd.util.source_lookup import defined_names
from learnetcd_lessons.checks.own_member import describe_share
from learnetcd_lessons.checks.server_requests import fetch
from learnetcd_lessons.checks.server_state import last_log_line
from learnetcd_lessons.checks.servers import (
    environment,
    request_json,
    start_process,
    stop_process,
)
from learnetcd_lessons.checks.verdict import ExerciseResult

TIMEOUT_S = 60
"""The timeout for one step. On an idle machine, all steps together take ten seconds."""
PAUSE_S = 0.2


class ServerCheckError(Exception):
    """Ends the test with a message for the learner."""


def check_with_real_cluster(path: Path) -> ExerciseResult:
    """Start three servers, use them, kill the learner's, and check that it recovers."""
    is_real = etcd_has_v2()
    program = ETCD if is_real else LEARNETCD_SERVE
    others = "two real etcd members" if is_real else "two learnetcd members (etcd is missing)"
    try:
        with start_cluster(path, program) as cluster:
            cluster.run_checks()
    except ServerCheckError as error:
        return ExerciseResult(False, f"Running with {others}: {error}")
    return ExerciseResult(
        True,
        f"The member joined {others}, became their leader, was killed with SIGKILL, and "
        f"caught up after restarting. {describe_share(_functions_in(path))}",
    )


def _functions_in(path: Path) -> list[str]:
    """Return the functions of a member that a file binds, without running it in this process."""
    statements = ast.parse(path.read_bytes()).body
    names = {name for statement in statements for name in defined_names(statement)}
    return [name for name in FUNCTIONS if name in names]


@contextmanager
def start_cluster(path: Path, program: tuple[str, ...]) -> Iterator[MixedCluster]:
    """Run three servers until the end of the `with` block."""
    with TemporaryDirectory(prefix="learnetcd-own-") as name:
        folder = Path(name)
        addresses = free_addresses(3)
        own, *_ = local_members(folder, addresses, options=[f"--impl={path.resolve()}"])
        _, *others = local_members(folder, addresses, program)
        members = [own, *others]
        cluster = MixedCluster(folder, members)
        try:
            for member in members:
                cluster.start(member)
            yield cluster
        finally:
            for process in cluster.processes.values():
                stop_process(process)


class MixedCluster:
    """Three members; the first one is the learner's."""

    def __init__(self, folder: Path, members: list[LocalMember]) -> None:
        """Store the members without starting them."""
        self.folder = folder
        self.members = members
        self.learner_member, self.other_member, _ = members
        self.processes = dict[str, subprocess.Popen[bytes]]()

    def run_checks(self) -> None:
        """Exercise the cluster; raise `ServerCheckError` at the first failure."""
        own, other, third = self.members
        self.wait_until(lambda: self.get_json(own, "/version"), "your member did not start")
        self.write(own, "1")
        self.wait_until(lambda: self.read(other) == "1", "a write to m1 did not reach m2")
        self.make_learner_member_leader()
        self.write(own, "2")
        killed = self.processes.pop(own.name)
        killed.kill()
        killed.wait()
        self.wait_until(lambda: self.is_leader(other) or self.is_leader(third), "no new leader")
        self.write(other, "3")
        self.start(own)
        self.wait_until(lambda: self.read(own) == "3", "your member did not recover")

    # -- processes ----------------------------------------------------------------------------

    def start(self, member: LocalMember) -> None:
        """Start a member, the first time or again."""
        log_path = self.server_log_path(member)
        self.processes[member.name] = start_process(member.command, self.folder, log_path)

    def server_log_path(self, member: LocalMember) -> Path:
        """Return the path of a member's server log."""
        return self.folder / f"{member.name}.journal"

    def wait_until(self, condition: Callable[[], object], message: str) -> None:
        """Wait for a condition.

        Raise `ServerCheckError` on timeout or if the learner's member exits.
        """
        deadline = time.monotonic() + TIMEOUT_S
        while not condition():
            # None while it is intentionally down.
            process = self.processes.get(self.learner_member.name)
            if process is not None and process.poll() is not None:
                last_line = last_log_line(self.server_log_path(self.learner_member))
                raise ServerCheckError(f"your member exited. {last_line}")
            if time.monotonic() > deadline:
                raise ServerCheckError(f"{message} within {TIMEOUT_S} seconds. Is your code slow?")
            time.sleep(PAUSE_S)

    # -- clients ------------------------------------------------------------------------------

    def ctl(self, member: LocalMember, *args: str) -> str:
        """Run etcdctl against one member, and return its output, or "" on error."""
        own_ctl = (sys.executable, "-m", "learnetcd", "ctl")
        program = ("etcdctl",) if shutil.which("etcdctl") else own_ctl
        result = subprocess.run(
            [*program, "--endpoints", member.client_url, *args],
            env=environment() | {"ETCDCTL_API": "2"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        return result.stdout.strip() if result.returncode == 0 else ""

    def write(self, member: LocalMember, value: str) -> None:
        """Set the key, retrying while there is no leader."""
        message = f"etcdctl could not write to {member.name}"
        self.wait_until(lambda: self.ctl(member, "set", "/x", value) == value, message)

    def read(self, member: LocalMember) -> str:
        """The value of the key at one member."""
        return self.ctl(member, "get", "/x")

    def get_json(self, member: LocalMember, path: str) -> dict[str, object]:
        """Fetch JSON from a member, or return {} if it does not respond."""
        try:
            return request_json(member.client_url + path, value=None)
        except (OSError, ValueError):
            return {}

    # -- the leader ---------------------------------------------------------------------------

    def is_leader(self, member: LocalMember) -> bool:
        """Whether a member reports that it is the leader."""
        return self.get_json(member, "/v2/stats/self").get("state") == "StateLeader"

    def make_learner_member_leader(self) -> None:
        """Transfer leadership to the learner's member."""
        stats = self.get_json(self.learner_member, "/v2/stats/self")
        hex_id = str(stats.get("id", "0"))
        own_id = str(int(hex_id, 16))  # v2 reports IDs in hexadecimal, and v3 takes them in decimal

        def try_transfer() -> bool:
            for member in self.members[1:]:
                if self.is_leader(member):
                    transfer_leadership(member, own_id)
            return self.is_leader(self.learner_member)

        self.wait_until(try_transfer, "your member did not become the leader")


def transfer_leadership(leader: LocalMember, successor: str) -> None:
    """Send a `move-leader` request, ignoring errors because it may arrive too early or late."""
    url = f"{leader.client_url}/v3/maintenance/transfer-leadership"
    with suppress(OSError):
        fetch(url, json.dumps({"targetID": successor}).encode(), timeout_s=5)
