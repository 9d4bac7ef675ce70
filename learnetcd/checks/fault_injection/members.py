"""The members of a fault test: processes that are killed, paused and restarted.

A member may exit on its own only because its disk failed. Any other exit, or any traceback in its
server log, fails the test just as a lost write does.
"""

import signal
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import trio

from learnetcd.checks.fault_injection.faulty_files import DiskFault
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.server.local.local_member import (
    ETCD,
    Address,
    LocalMember,
    local_members,
)
from learnetcd.etcd.server.local.monitoring import find_leader, wait_for_exit, wait_until_responding
from learnetcd.etcd.server.local.processes import Processes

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
    processes: Processes

    @property
    def name(self) -> str:
        """Its name."""
        return self.member.name

    @property
    def is_etcd(self) -> bool:
        """Whether it is a real etcd."""
        return self.faults is None

    def is_running(self) -> bool:
        """Whether the process is running."""
        return self.processes.is_running(self.name)

    def send_signal(self, number: signal.Signals) -> None:
        """Send a signal to the process, if it is running."""
        self.processes.running[self.name].send_signal(number)

    async def stop(self, number: signal.Signals = signal.SIGKILL) -> None:
        """Stop the process and wait for it to exit."""
        self.send_signal(number)
        await self._wait_for_exit(f"did not exit within {TIMEOUT_S} s of {number.name}")

    async def wait_for_disk_error_exit(self) -> None:
        """Wait for the member to exit with a disk error."""
        status = await self._wait_for_exit("kept running with a failing disk")
        if status != 1:
            raise GuaranteeViolatedError(
                f"{self.name} exited with status {status} and no error message"
            )

    async def _wait_for_exit(self, problem: str) -> int:
        with trio.move_on_after(TIMEOUT_S):
            return await wait_for_exit(self.processes.running[self.name])
        raise GuaranteeViolatedError(f"{self.name} {problem}")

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
        self._processes = Processes(folder)
        self.all = [
            MemberProcess(member, folder / member.name, None, self._processes)
            for member in local_members(folder, addresses, ETCD, OPTIONS)[:etcds]
        ]
        for member in local_members(folder, addresses, (), OPTIONS)[etcds:]:
            faults = folder / f"{member.name}.faults"
            faults.mkdir()
            launcher = (sys.executable, "-m", f"{__package__}.launcher", str(faults))
            launched = replace(member, command=launcher + member.command)
            self.all.append(MemberProcess(launched, folder / member.name, faults, self._processes))

    async def start(self) -> None:
        """Start all stopped members, and wait until all of them serve clients."""
        for process in self.all:
            if not process.is_running():
                self._processes.start(process.name, process.member.command)
        for process in self.all:
            await self._wait_until_serving(process)

    async def _wait_until_serving(self, process: MemberProcess) -> None:
        url = process.member.client_url
        with trio.move_on_after(TIMEOUT_S):
            if await wait_until_responding(self._client, url, process.is_running):
                return
            raise self._error_with_log(process.name, "exited unexpectedly")
        raise GuaranteeViolatedError(
            f"{process.name} did not respond within {TIMEOUT_S} s, although no fault is active"
        )

    async def leader(self) -> MemberProcess:
        """Wait until a member believes that it is the leader, and return it."""
        urls = [process.member.client_url for process in self.all]
        with trio.move_on_after(TIMEOUT_S):
            return self.all[await find_leader(self._client, urls)]
        raise GuaranteeViolatedError(
            f"no leader was elected within {TIMEOUT_S} s, although no fault is active"
        )

    def close(self) -> None:
        """Kill all members."""
        self._processes.close()

    def check_server_logs(self) -> None:
        """Fail if any server log contains a Python traceback or an etcd panic."""
        for process in self.all:
            log = self._processes.log(process.name)
            if "Traceback" in log or "panic" in log:
                raise self._error_with_log(process.name, "crashed because of a bug")

    def _error_with_log(self, name: str, problem: str) -> GuaranteeViolatedError:
        last_lines = self._processes.log(name).splitlines()[-3:]
        return GuaranteeViolatedError(f"{name} {problem}: {' / '.join(last_lines)}")
