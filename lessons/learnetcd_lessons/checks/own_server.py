"""Run a learner's member as a real process, alongside two members of another implementation.

    m1 learnetcd serve --impl raft.py       m2 etcd        m3 etcd

    etcdctl writes to m1 and reads from m2
    m1 becomes leader, and etcdctl writes again
    m1 is killed, etcdctl writes to m2, and m1 restarts and catches up

If etcd is not installed, two learnetcd members replace it, and `learnetcd ctl` replaces etcdctl.
"""

import ast
import shutil
import subprocess
import sys
from collections.abc import Callable
from contextlib import closing, suppress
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
from learnetcd.etcd.server.local.member_requests import is_leader, post_v3, try_v2
from learnetcd.etcd.server.local.processes import Processes, attempts
from learnetcd.student_code import FUNCTIONS
from learnetcd.util.source_lookup import defined_names
from learnetcd_lessons.checks.own_member import describe_share
from learnetcd_lessons.checks.server_state import last_log_line
from learnetcd_lessons.checks.servers import environment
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
        with (
            TemporaryDirectory(prefix="learnetcd-own-") as folder,
            closing(Processes(Path(folder))) as processes,
        ):
            MixedCluster(processes, path, program).run_checks()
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


class MixedCluster:
    """Three members; the first one is the learner's."""

    def __init__(self, processes: Processes, path: Path, program: tuple[str, ...]) -> None:
        """Prepare a member with the code in `path`, and two members of `program`."""
        self.processes = processes
        addresses = free_addresses(3)
        self.own, *_ = local_members(
            processes.folder, addresses, options=[f"--impl={path.resolve()}"]
        )
        _, *self.others = local_members(processes.folder, addresses, program)

    def run_checks(self) -> None:
        """Exercise the cluster; raise `ServerCheckError` at the first failure."""
        own = self.own
        other, _ = self.others
        self.start(own, *self.others)
        self.wait_until(
            lambda: try_v2(f"{own.client_url}/version", timeout_s=5), "your member did not start"
        )
        self.write(own, "1")
        self.wait_until(lambda: self.read(other) == "1", "a write to m1 did not reach m2")
        self.make_learner_member_leader()
        self.write(own, "2")
        self.processes.kill(own.name)
        self.wait_until(self.other_leaders, "no new leader")
        self.write(other, "3")
        self.start(own)
        self.wait_until(lambda: self.read(own) == "3", "your member did not recover")

    # -- processes ----------------------------------------------------------------------------

    def start(self, *members: LocalMember) -> None:
        """Start members, the first time or again."""
        folder = self.processes.folder
        for member in members:
            self.processes.start(member.name, member.command, cwd=folder, env=environment())

    def wait_until(self, condition: Callable[[], object], message: str) -> None:
        """Raise `ServerCheckError` if the learner's member exits before a condition holds."""
        for _ in attempts(TIMEOUT_S, PAUSE_S):
            if condition():
                return
            if self.own.name in dict(self.processes.collect_exits()):
                last_line = last_log_line(self.processes.log_path(self.own.name))
                raise ServerCheckError(f"your member exited. {last_line}")
        raise ServerCheckError(f"{message} within {TIMEOUT_S} seconds. Is your code slow?")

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

    # -- the leader ---------------------------------------------------------------------------

    def other_leaders(self) -> list[LocalMember]:
        """Those of the other members that report that they are the leader."""
        return [member for member in self.others if is_leader(member.client_url)]

    def make_learner_member_leader(self) -> None:
        """Transfer leadership to the learner's member."""
        stats = try_v2(f"{self.own.client_url}/v2/stats/self")
        hex_id = str(stats.get("id", "0"))
        own_id = str(int(hex_id, 16))  # v2 reports IDs in hexadecimal, and v3 takes them in decimal

        def try_transfer() -> bool:
            for leader in self.other_leaders():
                with suppress(OSError, ValueError):  # it may arrive too early or too late
                    post_v3(leader.client_url, "maintenance/transfer-leadership", targetID=own_id)
            return is_leader(self.own.client_url)

        self.wait_until(try_transfer, "your member did not become the leader")
