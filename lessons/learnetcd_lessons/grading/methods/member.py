"""Test `Member.run`: in two filmed outages, alone with a watcher, and under random faults."""

from __future__ import annotations

import io
from contextlib import redirect_stdout, suppress
from pathlib import Path
from random import Random

import trio

from learnetcd.errors import OutcomeUnknownError, TimeLimitError
from learnetcd.tiny_cluster import failover
from learnetcd.tiny_cluster.api.cluster import TinyCluster
from learnetcd.tiny_cluster.run import TinyRun
from learnetcd.tiny_cluster.sources import read_sources
from learnetcd.verification.tiny import editions, harness
from learnetcd.verification.tiny.cluster import Cluster, simulate
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.checks.fault_seeds import personal_seeds
from learnetcd_lessons.grading.methods.mistake import Mistake

SEEDS = 8
PATIENCE_S = 5
INSTANT_S = 0.0001
"""Less than any fsync takes, so a task that needs longer was waiting for the next input."""


def find_mistake(_exercise: Method, path: Path) -> Mistake | None:
    """Test the `member.py` at this path. Only the first run may print."""
    if mistake := _mistake_in(failover.record(read_sources(path.parent), seed=1)):
        return mistake
    edition = editions.load(path.parent)
    with redirect_stdout(io.StringIO()):
        if mistake := _mistake_in(_rely_on_the_leaders_disk(path.parent)):
            return mistake
        if problem := simulate(edition, 1, _check_single_member):
            return Mistake(f"In a cluster of one member, {problem}")
        failure = harness.first_failure(edition, [*range(SEEDS), *personal_seeds()])
    return Mistake(failure.summary()) if failure else None


def _mistake_in(run: TinyRun) -> Mistake | None:
    beat = run.moment.beat
    beats = [moment.beat for moment in run.moments]
    if run.moment.failures:
        return Mistake(f"{beat.caption}\n{beat.why}", "A member stops", beats)
    if beat.after.violation:
        return Mistake(beat.after.violation, "A promise is broken", beats)
    return None


def _rely_on_the_leaders_disk(folder: Path) -> TinyRun:
    """Commit a write on two members, cut the power, and go on without the follower that has it."""
    cluster = TinyCluster(folder)
    with suppress(TimeLimitError, OutcomeUnknownError):  # the later tests explain a stall
        leader = cluster.wait_for_leader()
        absent = next(member for member in cluster.members if member != leader)
        absent.crash()
        cluster.put("x", "1")
        for member in cluster.members:
            if member.role != "down":
                member.crash()
        leader.restart()
        absent.restart()
        cluster.wait_for_leader()
    return cluster._run


async def _check_single_member(cluster: Cluster) -> str:
    """Write until a snapshot is due. A lone member commits at once, so only its loop can wait."""
    module = cluster.edition.member
    disk = cluster.disks["m1"]
    member = module.Member("m1", [], disk, lambda _: None, lambda *_: None, Random(1))
    cluster.members["m1"] = member
    cluster.nursery.start_soon(member.run)
    await trio.sleep(PATIENCE_S)
    if member.raft.role != "leader":
        return "no leader is elected. Does the timer run, and does each input reach `step`?"
    if member.stepped.is_set():
        return "`stepped` stays set, so a watcher would never sleep. Set it, and then replace it."

    notified = []

    async def watch(index: int) -> None:
        notified.append(await member.watch("/x", index))

    for number in range(1, module.SNAPSHOT_COUNT + 3):
        cluster.nursery.start_soon(watch, member.store.index + 1)
        await trio.sleep(INSTANT_S)
        if await cluster.request("m1", "PUT", "/x", str(number)) is None:
            return f"the write x={number} gets no response. Is its entry applied?"
        if disk.log.last.index < member.applied_index:
            return (
                f"the client gets its OK before x={number} is on the disk. A crash would lose it."
            )
        await trio.sleep(INSTANT_S)
        if len(notified) < number:
            return f"x={number} is applied, but its watcher is not woken."
    if not disk.log.snapshot.index:
        return f"the log has grown to {disk.log.last.index} entries without a snapshot."
    return ""
