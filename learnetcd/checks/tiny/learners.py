"""The check of the project `learners`: a member that receives the log, but counts for nothing.

It calls `add`, `promote` and `render_member` of a copy's `cluster/members.py`, and otherwise only
crashes members and sends requests, so it accepts any design.
"""

from inspect import signature
from typing import Any
from unittest.mock import patch

import trio

from learnetcd.checks.tiny.changing_cluster import URLS, ChangingCluster
from learnetcd.checks.tiny.cluster import Step, simulate
from learnetcd.checks.tiny.editions import Edition

SNAPSHOT_COUNT = 5
ELECTIONS_S = 8
"""Time for several election timeouts."""
NOT_READY = 412


class MistakeError(Exception):
    """The copy treats a learner wrongly."""


def find_mistake(edition: Edition) -> str:
    """Return what a copy gets wrong, or ""."""
    members = edition.module("cluster.members")
    if "is_learner" not in signature(members.add).parameters:
        return "`add` in cluster/members.py has no parameter `is_learner`, so every member votes."
    if not hasattr(members, "promote"):
        return "cluster/members.py has no function `promote`."
    try:
        with patch.multiple(edition.member, SNAPSHOT_COUNT=SNAPSHOT_COUNT, CATCH_UP_ENTRIES=1):
            simulate(edition, 1, lambda cluster: _Story(cluster, members).run(), ChangingCluster)
    except MistakeError as error:
        return str(error)
    return ""


def _require(condition: object, problem: str) -> None:
    if not condition:
        raise MistakeError(problem)


def forbid_leader(step: Step) -> None:
    """Such a leader would step down at once, so only its trace shows it."""
    is_elected = (step.verb, step.subject) == ("becomes", "leader")
    _require(not is_elected, "One of three voters wins an election, with a learner's vote.")


class _Story:
    """Three voters gain a learner, which becomes the fourth voter."""

    def __init__(self, cluster: ChangingCluster, members: Any) -> None:  # noqa: ANN401 (a copy's)
        self.cluster = cluster
        self.members = members
        self.voters = list(cluster.names)
        self.learner = ""

    async def run(self) -> None:
        cluster = self.cluster
        await self.recover()
        self.learner = await self.members.add(await self.leader(), URLS[3], is_learner=True)
        _require(self.learner in cluster.roster, "The learner is not in `roster.urls`.")
        cluster.observers.append(self.watch_learner)
        await self.crash_followers(1)
        _require(await self.write(), "Two of three voters are up, but a write waits for a learner.")
        refusal = await self.promote()
        _require(refusal, "A learner that has never run was promoted.")
        _require(refusal == NOT_READY, f"A promotion that is too early got the status {refusal}.")

        await self.recover()
        await self.count_for_nothing()
        await self.recover()
        for _ in range(2 * SNAPSHOT_COUNT):
            await self.write()
        for name in list(cluster.members):
            cluster.crash(name)
        await cluster.start()
        _require(all(self.opinions()), "After a restart, a member has forgotten who is a learner.")
        await self.recover()

        self.voters.append(self.learner)
        _require(not await self.promote(), "A learner that has caught up was not promoted.")
        await self.recover()
        _require(not any(self.opinions()), "A promoted member is still described as a learner.")
        await self.crash_followers(1)
        _require(await self.write(), "Three of four voters are up, but a write fails.")
        await self.crash_followers(1)
        _require(not await self.write(), "After the promotion, two of four voters commit a write.")

    async def count_for_nothing(self) -> None:
        """Leave the leader alone with the learner."""
        leader = await self.leader()
        await self.crash_followers(2)
        with trio.move_on_after(1):
            await leader.reads.catch_up()
            raise MistakeError("One of three voters serves a linearizable read, with a learner.")
        _require(not await self.write(), "One of three voters commits a write, with a learner.")
        self.cluster.crash(leader.raft.name)
        self.cluster.observers.append(forbid_leader)
        await self.cluster.start(leader.raft.name)
        await trio.sleep(ELECTIONS_S)
        self.cluster.observers.remove(forbid_leader)
        self.cluster.crash(leader.raft.name)
        await trio.sleep(ELECTIONS_S)  # a voter would now campaign

    def watch_learner(self, step: Step) -> None:
        if step.name not in self.voters and step.verb == "becomes":
            _require(step.subject != "candidate", "A learner has started an election.")

    async def recover(self) -> None:
        """Start all members, and wait until each has applied a new write."""
        cluster = self.cluster
        await cluster.start()
        await trio.sleep(ELECTIONS_S)
        _require(await self.write(), "All members are up, but a write fails.")
        index = (await self.leader()).applied_index
        has_caught_up = await cluster.wait_until(
            lambda: all(member.applied_index >= index for member in cluster.members.values())
        )
        _require(has_caught_up, "A member never catches up. A learner must receive the log, too.")

    async def leader(self) -> Any:  # noqa: ANN401 (a copy's)
        _require(await self.cluster.wait_until(self.cluster.leader), "No leader is elected.")
        return self.cluster.members[self.cluster.leader()]

    async def crash_followers(self, count: int) -> None:
        leader = (await self.leader()).raft.name
        running = [name for name in self.voters if name in self.cluster.members and name != leader]
        for name in running[:count]:
            self.cluster.crash(name)

    async def write(self) -> bool:
        name = (await self.leader()).raft.name
        return await self.cluster.request(name, "PUT", "/x", "1") is not None

    async def promote(self) -> int:
        """Return the status of the refusal, or 0."""
        try:
            await self.members.promote(await self.leader(), self.learner)
        except self.cluster.edition.store.EtcdError as error:
            return int(error.code)
        return 0

    def opinions(self) -> list[bool]:
        """Whether each running member describes the new one as a learner."""
        running = self.cluster.members.values()
        described = (self.members.render_member(member, self.learner) for member in running)
        return [bool(description.get("isLearner")) for description in described]
