"""The members of a fault test: processes that are killed, paused and restarted.

A member may exit on its own only because its disk failed. Any other exit, or any traceback in its
server log, fails the test just as a lost write does.
"""

from __future__ import annotations

import json
import signal
import subprocess
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import trio

from learnetcd.checks.fault_injection.faulty_files import DiskFault
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server.local.local_member import (
    ETCD,
    Address,
    LocalMember,
    environment,
    local_members,
)

HEARTBEAT_MS = 50
ELECTION_MS = 500
SNAPSHOT_ENTRIES = 500
"""A low number, so that a run takes and reads many snapshots."""
RESPONSE_TIMEOUT_S = 2
TIMEOUT_S = 60
"""A member must be back within this time, even on a busy machine."""
OPTIONS = (
    f"--heartbeat-interval={HEARTBEAT_MS}",
    f"--election-timeout={ELECTION_MS}",
    f"--snapshot-count={SNAPSHOT_ENTRIES}",
)
LEADER_STATE = "StateLeader"


async def poll_until(condition: Callable[[], bool]) -> bool:
    """Poll a condition; False if it does not hold in time."""
    with trio.move_on_after(TIMEOUT_S):
        while not condition():  # noqa: ASYNC110  # there is no event to wait for
            await trio.sleep(0.02)
        return True
    return False


class GuaranteeViolatedError(Exception):
    """The cluster violated a guarantee, which the message describes."""


@dataclass(slots=True)
class MemberProcess:
    """The process of one member."""

    member: LocalMember
    data: Path
    faults: Path | None
    """The folder of its marker files (`faulty_files`); None for a real etcd."""
    server_log: Path
    process: trio.Process | None = None

    @property
    def name(self) -> str:
        """Its name."""
        return self.member.name

    @property
    def is_etcd(self) -> bool:
        """Whether it is a real etcd."""
        return self.faults is None

    @property
    def is_running(self) -> bool:
        """Whether the process is running."""
        return self.process is not None and self.process.poll() is None

    async def start(self) -> None:
        """Start or restart the process, unless it is already running."""
        if self.is_running:
            return
        with self.server_log.open("ab") as log_file:
            self.process = await trio.lowlevel.open_process(
                self.member.command,
                stdin=subprocess.DEVNULL,
                stdout=log_file,
                stderr=subprocess.STDOUT,
                env=environment(),
            )

    def send_signal(self, number: signal.Signals) -> None:
        """Send a signal to the process, if it is running."""
        if self.process is not None and self.is_running:
            self.process.send_signal(number)

    async def stop(self, number: signal.Signals = signal.SIGKILL) -> None:
        """Stop the process and wait for it to exit."""
        if self.process is not None:
            self.send_signal(number)
            with trio.move_on_after(TIMEOUT_S):
                await self.process.wait()
                return
            raise GuaranteeViolatedError(
                f"{self.name} did not exit within {TIMEOUT_S} s of {number.name}"
            )

    async def wait_for_disk_error_exit(self) -> None:
        """Wait for the member to exit with a disk error."""
        assert self.process is not None, "it was started"
        with trio.move_on_after(TIMEOUT_S):
            if await self.process.wait() == 1:
                return
            raise GuaranteeViolatedError(
                f"{self.name} exited with status {self.process.returncode} and no error message"
            )
        raise GuaranteeViolatedError(f"{self.name} kept running with a failing disk")

    def inject_disk_fault(self, fault: DiskFault) -> None:
        """Inject a disk fault."""
        assert self.faults is not None, "disk faults cannot be injected into etcd"
        (self.faults / fault.value).touch()

    def clear_disk_faults(self) -> None:
        """Clear all disk faults."""
        if self.faults is not None:
            for fault in DiskFault:
                (self.faults / fault.value).unlink(missing_ok=True)


class Members:
    """All members."""

    def __init__(
        self, folder: Path, addresses: Sequence[Address], client: HttpClient, etcds: int = 0
    ) -> None:
        """Prepare the members without starting them. The first `etcds` are real etcds."""
        self._client = client
        real = local_members(folder, addresses, ETCD, OPTIONS)[:etcds]
        # "serve" is a placeholder for the program, which `learnetcd_process` replaces.
        ours = local_members(folder, addresses, ("serve",), OPTIONS)[etcds:]
        self.all = [etcd_process(folder, member) for member in real]
        self.all += [learnetcd_process(folder, member) for member in ours]

    async def start(self) -> None:
        """Start all stopped members, and wait until all of them serve clients."""
        for process in self.all:
            await process.start()
        for process in self.all:
            await self._wait_until_serving(process)

    async def _wait_until_serving(self, process: MemberProcess) -> None:
        with trio.move_on_after(TIMEOUT_S):
            while process.is_running:
                try:
                    await self._client.request(process.member.client_url, "GET", "/version")
                except NoResponseError:
                    await trio.sleep(0.05)
                else:
                    return
            raise GuaranteeViolatedError(
                f"{process.name} exited unexpectedly: {log_tail(process.server_log)}"
            )
        raise GuaranteeViolatedError(
            f"{process.name} did not respond within {TIMEOUT_S} s, although no fault is active"
        )

    async def leader(self) -> MemberProcess:
        """Wait until a member believes that it is the leader, and return it."""
        with trio.move_on_after(TIMEOUT_S):
            while True:
                for process in self.all:
                    if process.is_running and await self._is_leader(process):
                        return process
                await trio.sleep(0.05)
        raise GuaranteeViolatedError(
            f"no leader was elected within {TIMEOUT_S} s, although no fault is active"
        )

    async def _is_leader(self, process: MemberProcess) -> bool:
        url = process.member.client_url
        try:
            response = await self._client.request(url, "GET", "/v2/stats/self")
        except NoResponseError:
            return False
        return response.status == 200 and json.loads(response.body)["state"] == LEADER_STATE

    async def stop(self) -> None:
        """Stop all members, even if the test is being cancelled."""
        with trio.CancelScope(shield=True):
            for process in self.all:
                await process.stop()

    def check_server_logs(self) -> None:
        """Fail if any server log contains a Python traceback or an etcd panic."""
        for process in self.all:
            text = process.server_log.read_text("utf-8", errors="replace")
            if "Traceback" in text or "panic" in text:
                raise GuaranteeViolatedError(
                    f"{process.name} crashed because of a bug: {log_tail(process.server_log)}"
                )


def learnetcd_process(folder: Path, member: LocalMember) -> MemberProcess:
    """A member of learnetcd, started by the launcher."""
    faults = folder / f"{member.name}.faults"
    faults.mkdir()
    launcher = (sys.executable, "-m", f"{__package__}.launcher", str(faults))
    _, *options = member.command
    started = LocalMember(member.name, member.client_url, (*launcher, *options))
    return MemberProcess(started, folder / member.name, faults, folder / f"{member.name}.journal")


def etcd_process(folder: Path, member: LocalMember) -> MemberProcess:
    """A real etcd."""
    return MemberProcess(member, folder / member.name, None, folder / f"{member.name}.journal")


def log_tail(server_log: Path) -> str:
    """The last lines of a server log."""
    return " / ".join(server_log.read_text("utf-8", errors="replace").splitlines()[-3:])
