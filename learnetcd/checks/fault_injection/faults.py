"""The faults that the test injects into a cluster.

Each fault is a function that breaks something and waits. `inject_and_recover` then repairs it, and
all members must respond again before the next fault begins. Every other fault kills the leader with
SIGKILL, since surviving that is the main purpose of a cluster.

SIGKILL is not a power failure: a killed process loses nothing it has written, synced or not. One
fault therefore appends a torn record to the WAL directly. To simulate power failures, use
`learnetcd check crashes`.
"""

import signal
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

import trio

from learnetcd.checks.fault_injection.faulty_files import DiskFault
from learnetcd.checks.fault_injection.members import (
    ELECTION_MS,
    TIMEOUT_S,
    GuaranteeViolatedError,
    MemberProcess,
    Members,
    poll_until,
)
from learnetcd.etcd.server.local.network import RelayNetwork
from learnetcd.etcd.storage.directory import Directory, segments
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.record import RecordType, make_record, pack_record, unpack_record
from learnetcd.etcd.storage.tail import SECTOR

ELECTION_S = ELECTION_MS / 1000
FAULT_DURATION_S = 3.0
"""The duration of a fault that does not end by itself."""
RECOVERY_PAUSE_S = 1.5
"""The pause between two faults, in which clients write."""


@dataclass(slots=True)
class FaultContext:
    """The members and the network, and how often each fault happened."""

    members: Members
    network: RelayNetwork
    rng: Random
    writes: Callable[[], int]
    """How many writes were acknowledged so far."""
    leader_kills: int = 0
    etcd_leader_kills: int = 0
    """How many of these leaders were real etcds."""
    counts: dict[str, int] = field(default_factory=dict)
    """How often each fault happened."""
    _waiting: list[Fault] = field(default_factory=list)

    def next_fault(self) -> Fault:
        """Pick a fault other than a leader kill. All are used once before any is repeated."""
        if not self._waiting:
            self._waiting = [*OTHER_FAULTS]
            self.rng.shuffle(self._waiting)
        return self._waiting.pop()

    def random_member(self) -> MemberProcess:
        """A random member."""
        return self.rng.choice(self.members.all)

    def random_learnetcd_member(self) -> MemberProcess:
        """Pick a learnetcd member. Disk faults can't be injected into a real etcd."""
        return self.rng.choice([process for process in self.members.all if not process.is_etcd])

    async def wait_for_write(self) -> None:
        """Wait until the cluster acknowledges a write again."""
        before = self.writes()
        if not await poll_until(lambda: self.writes() > before):
            raise GuaranteeViolatedError(
                f"no write was acknowledged for {TIMEOUT_S} s, although a majority was available"
            )


Fault = Callable[[FaultContext], Awaitable[None]]


async def inject_and_recover(context: FaultContext, fault: Fault) -> None:
    """Inject one fault, and wait until all members respond again."""
    name = fault.__name__.replace("_", " ")
    context.counts[name] = context.counts.get(name, 0) + 1
    await fault(context)
    context.network.heal()
    for process in context.members.all:
        process.clear_disk_faults()
    await context.members.start()
    await context.wait_for_write()
    await trio.sleep(RECOVERY_PAUSE_S)


# --- processes ----------------------------------------------------------------------------------


async def kill_the_leader(context: FaultContext) -> None:
    """SIGKILL the leader. The others must continue without it."""
    leader = await context.members.leader()
    await leader.stop()
    context.leader_kills += 1
    if leader.is_etcd:
        context.etcd_leader_kills += 1
    await context.wait_for_write()


async def kill_anybody(context: FaultContext) -> None:
    """SIGKILL a random member and restart it immediately."""
    await context.random_member().stop()


async def kill_all(context: FaultContext) -> None:
    """SIGKILL all members, so that only their disks remain."""
    for process in context.members.all:
        process.send_signal(signal.SIGKILL)
    for process in context.members.all:
        await process.stop()


async def restart_gently(context: FaultContext) -> None:
    """Restart a member with SIGTERM, which makes a leader transfer leadership first."""
    await context.random_member().stop(signal.SIGTERM)


async def freeze_the_leader(context: FaultContext) -> None:
    """SIGSTOP the leader. When it resumes, it still believes that it is the leader."""
    await freeze(context, await context.members.leader())


async def freeze_anybody(context: FaultContext) -> None:
    """SIGSTOP a member. Its unread connections must not block the others."""
    await freeze(context, context.random_member())


async def freeze(context: FaultContext, process: MemberProcess) -> None:
    """SIGSTOP for longer than an election timeout."""
    process.send_signal(signal.SIGSTOP)
    await trio.sleep(context.rng.uniform(2, 3) * ELECTION_S)
    process.send_signal(signal.SIGCONT)


# --- the network --------------------------------------------------------------------------------


async def cut_off_the_leader(context: FaultContext) -> None:
    """Isolate the leader. The other two members still form a majority."""
    leader = await context.members.leader()
    context.network.isolate(leader.name)
    await context.wait_for_write()
    await trio.sleep(2 * ELECTION_S)


async def cut_one_way(context: FaultContext) -> None:
    """Create an asymmetric partition: from the leader, to it, or between two members."""
    leader = await context.members.leader()
    others = [process for process in context.members.all if process is not leader]
    affected = others if context.rng.random() < 0.7 else others[:1]
    for other in affected:
        ends = [leader.name, other.name]
        context.rng.shuffle(ends)
        context.network.links[ends[0], ends[1]].cut()
    await trio.sleep(context.rng.uniform(1, 3) * ELECTION_S)


async def slow_network(context: FaultContext) -> None:
    """Delay heartbeats, some of them past the election timeout."""
    for link in context.network.links.values():
        link.delay_s = context.rng.uniform(0.0, 0.15)
    await trio.sleep(FAULT_DURATION_S)


async def lossy_network(context: FaultContext) -> None:
    """Break connections, losing their in-flight data."""
    for link in context.network.links.values():
        link.loss = 0.05
    await trio.sleep(FAULT_DURATION_S)


# --- disks --------------------------------------------------------------------------------------


async def full_disk(context: FaultContext) -> None:
    """A member with a full disk must stop."""
    await fail_disk(context, DiskFault.FULL)


async def failing_sync(context: FaultContext) -> None:
    """A member must stop after a failed sync, because the content of the disk is unknown."""
    await fail_disk(context, DiskFault.FAILING_SYNC)


async def fail_disk(context: FaultContext, fault: DiskFault) -> None:
    """The member must exit with an error, and restart once the disk works again."""
    process = context.random_learnetcd_member()
    process.inject_disk_fault(fault)
    await process.wait_for_disk_error_exit()


async def slow_disk(context: FaultContext) -> None:
    """Each sync takes a third of a second."""
    context.random_learnetcd_member().inject_disk_fault(DiskFault.SLOW)
    await trio.sleep(FAULT_DURATION_S)


async def torn_end(context: FaultContext) -> None:
    """Leave a partial, unacknowledged record at the end of the WAL, as a power failure can."""
    process = context.random_learnetcd_member()
    await process.stop()
    append_torn_record(process.data)


def append_torn_record(data: Path) -> None:
    """Append the first sectors of a record to the log of a stopped member."""
    files = RealFiles()
    directory = Directory(str(data), "")
    last_segment = segments(files, directory)[-1]
    log = files.open(f"{directory.wal}/{last_segment}")
    try:
        end = end_of_records(log.read(0, log.size()))
        record = pack_record(make_record(RecordType.ENTRY, b"x" * (4 * SECTOR), 0))
        rest_of_sector = SECTOR - end % SECTOR
        log.write(end, record[: rest_of_sector + SECTOR])  # a disk tears between two sectors
    finally:
        log.close()


def end_of_records(data: bytes) -> int:
    """The offset of the next record."""
    end = 0
    while (record := unpack_record(data, end)) is not None:
        end = record.end
    return end


OTHER_FAULTS: tuple[Fault, ...] = (
    kill_anybody,
    kill_all,
    restart_gently,
    freeze_the_leader,
    freeze_anybody,
    cut_off_the_leader,
    cut_one_way,
    slow_network,
    lossy_network,
    full_disk,
    failing_sync,
    slow_disk,
    torn_end,
)
"""The faults between two leader kills."""
