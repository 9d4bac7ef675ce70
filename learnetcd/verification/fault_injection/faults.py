"""The faults that the test injects into a cluster.

Each fault is a function that breaks something, waits, and repairs it. All members must respond
again before the next fault begins. Every other fault kills the leader with SIGKILL, since surviving
that is the main purpose of a cluster.

SIGKILL is not a power failure: a killed process loses nothing it has written, synced or not. One
fault therefore appends a torn record to the WAL directly. To simulate power failures, use
`learnetcd check crashes`.
"""

from __future__ import annotations

import signal
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from random import Random

import trio

from learnetcd.etcd.disk.directory import Directory, segments
from learnetcd.etcd.disk.real_files import RealFiles
from learnetcd.etcd.disk.record import RecordType, packed, sealed, unpacked
from learnetcd.etcd.disk.tail import SECTOR
from learnetcd.verification.fault_injection.faulty_files import DiskFault
from learnetcd.verification.fault_injection.members import (
    ELECTION_MS,
    TIMEOUT_S,
    MemberProcess,
    Members,
    PromiseBroken,
    until,
)
from learnetcd.verification.fault_injection.network import Network

ELECTION_S = ELECTION_MS / 1000
LASTING_S = 3.0
"""The duration of a fault that does not end by itself."""
CALM_S = 1.5
"""The pause between two faults, in which clients write."""


@dataclass(slots=True)
class Trial:
    """The members and the network, and how often each fault happened."""

    members: Members
    network: Network
    chance: Random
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
            self._waiting = [*OTHERS]
            self.chance.shuffle(self._waiting)
        return self._waiting.pop()

    def anybody(self) -> MemberProcess:
        """A random member."""
        return self.chance.choice(self.members.all)

    def one_of_ours(self) -> MemberProcess:
        """Pick a learnetcd member. Disk faults can't be injected into a real etcd."""
        return self.chance.choice([one for one in self.members.all if not one.is_etcd])

    async def until_somebody_writes(self) -> None:
        """Wait until the cluster acknowledges a write again."""
        before = self.writes()
        if not await until(lambda: self.writes() > before):
            raise PromiseBroken(
                f"no write was acknowledged for {TIMEOUT_S} s, although a majority was available"
            )


Fault = Callable[[Trial], Awaitable[None]]


async def break_and_mend(trial: Trial, fault: Fault) -> None:
    """Inject one fault, and wait until all members respond again."""
    name = fault.__name__.replace("_", " ")
    trial.counts[name] = trial.counts.get(name, 0) + 1
    await fault(trial)
    trial.network.heal()
    for one in trial.members.all:
        one.cure()
    await trial.members.start()
    await trial.until_somebody_writes()
    await trio.sleep(CALM_S)


# --- processes ----------------------------------------------------------------------------------


async def kill_the_leader(trial: Trial) -> None:
    """SIGKILL the leader. The others must continue without it."""
    leader = await trial.members.leader()
    await leader.end()
    trial.leader_kills += 1
    trial.etcd_leader_kills += leader.is_etcd
    await trial.until_somebody_writes()


async def kill_anybody(trial: Trial) -> None:
    """SIGKILL a random member and restart it immediately."""
    await trial.anybody().end()


async def kill_all(trial: Trial) -> None:
    """SIGKILL all members, so that only their disks remain."""
    for one in trial.members.all:
        one.send(signal.SIGKILL)
    for one in trial.members.all:
        await one.end()


async def restart_gently(trial: Trial) -> None:
    """Restart a member with SIGTERM, which makes a leader transfer leadership first."""
    await trial.anybody().end(signal.SIGTERM)


async def freeze_the_leader(trial: Trial) -> None:
    """SIGSTOP the leader. When it resumes, it still believes that it is the leader."""
    await freeze(trial, await trial.members.leader())


async def freeze_anybody(trial: Trial) -> None:
    """SIGSTOP a member. Its unread connections must not block the others."""
    await freeze(trial, trial.anybody())


async def freeze(trial: Trial, one: MemberProcess) -> None:
    """SIGSTOP for longer than an election timeout."""
    one.send(signal.SIGSTOP)
    await trio.sleep(trial.chance.uniform(2, 3) * ELECTION_S)
    one.send(signal.SIGCONT)


# --- the network --------------------------------------------------------------------------------


async def cut_off_the_leader(trial: Trial) -> None:
    """Isolate the leader. The other two members still form a majority."""
    leader = await trial.members.leader()
    for one in trial.members.all:
        if one is not leader:
            trial.network.cut_between(leader.name, one.name)
    await trial.until_somebody_writes()
    await trio.sleep(2 * ELECTION_S)


async def cut_one_way(trial: Trial) -> None:
    """Create an asymmetric partition: from the leader, to it, or between two members."""
    leader = await trial.members.leader()
    others = [one for one in trial.members.all if one is not leader]
    for other in others if trial.chance.random() < 0.7 else others[:1]:
        ends = [leader.name, other.name]
        trial.chance.shuffle(ends)
        trial.network.ways[ends[0], ends[1]].cut()
    await trio.sleep(trial.chance.uniform(1, 3) * ELECTION_S)


async def slow_network(trial: Trial) -> None:
    """Delay heartbeats, some of them past the election timeout."""
    for way in trial.network.ways.values():
        way.delay_s = trial.chance.uniform(0.0, 0.15)
    await trio.sleep(LASTING_S)


async def lossy_network(trial: Trial) -> None:
    """Break connections, losing their in-flight data."""
    for way in trial.network.ways.values():
        way.loss = 0.05
    await trio.sleep(LASTING_S)


# --- disks --------------------------------------------------------------------------------------


async def full_disk(trial: Trial) -> None:
    """A member with a full disk must stop."""
    await a_disk_that_fails(trial, DiskFault.FULL)


async def failing_sync(trial: Trial) -> None:
    """A member must stop after a failed sync, because the content of the disk is unknown."""
    await a_disk_that_fails(trial, DiskFault.FAILING_SYNC)


async def a_disk_that_fails(trial: Trial, fault: DiskFault) -> None:
    """The member must exit with an error, and restart once the disk works again."""
    one = trial.one_of_ours()
    one.give(fault)
    await one.ended_by_its_disk()


async def slow_disk(trial: Trial) -> None:
    """Each sync takes a third of a second."""
    trial.one_of_ours().give(DiskFault.SLOW)
    await trio.sleep(LASTING_S)


async def torn_end(trial: Trial) -> None:
    """Leave a partial, unacknowledged record at the end of the WAL, as a power failure can."""
    one = trial.one_of_ours()
    await one.end()
    tear(one)


def tear(one: MemberProcess) -> None:
    """Append the first sectors of a record to the log of a stopped member."""
    files = RealFiles()
    directory = Directory(str(one.data), "")
    path = segments(files, directory)[-1]
    log = files.open(f"{directory.wal}/{path}")
    try:
        end = end_of_records(log.read(0, log.size()))
        record = packed(sealed(RecordType.ENTRY, b"x" * (4 * SECTOR), 0))
        log.write(end, record[: SECTOR - end % SECTOR + SECTOR])
    finally:
        log.close()


def end_of_records(data: bytes) -> int:
    """The offset of the next record."""
    end = 0
    while (found := unpacked(data, end)) is not None:
        end = found.end
    return end


OTHERS: tuple[Fault, ...] = (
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
