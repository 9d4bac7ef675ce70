"""Seeded runs of the layers: two rival operators add and remove members under faults.

The clients and the faults are those of `harness`, or of `v3_faults`, and members also crash in the
middle of a change. In the end, all members must agree on the roster, and removed ones must stop.
"""

# ruff: noqa: ANN401 (a copy's classes)

import json
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from importlib import import_module
from random import Random
from typing import Any

import trio

from learnetcd.checks.tiny import harness, v3_faults
from learnetcd.checks.tiny.cluster import NAMES, Cluster, Step, simulate
from learnetcd.checks.tiny.editions import Edition
from learnetcd.checks.tiny.invariants import Invariants, ViolationError, contains
from learnetcd.hooks.determinism import deterministic
from learnetcd.tiny.member import Trace
from learnetcd.tiny.raft import Entry, Message

OPERATORS = 2
OPERATOR_TIMEOUT_S = 3
MAX_MEMBERS = 5
CALM_S = 5
"""The time before the network's faults. A member refuses most changes during those."""


def lacking(edition: Edition) -> list[str]:
    """The attributes that a change needs, and that an edition's `Raft` does not have."""
    raft = edition.raft.Raft(NAMES[0], list(NAMES[1:]), [], Random(0))
    needed = _module(edition, "layers.members").NEEDED_OF_RAFT
    return [name for name in needed if not hasattr(raft, name)]


def run(edition: Edition, seed: int, *, v3: bool = False) -> harness.Run:
    """Run one seed on an edition's `layers/`. An exception in the code under test propagates."""
    result = harness.Run(seed, has_deletes=True)

    async def scenario(cluster: ChangingCluster) -> None:
        cluster.observers += [result.steps.append, RosterInvariants(cluster), cluster.note_roster]
        clients = v3_faults.Clients(cluster, _module(edition, "v3.api")) if v3 else None
        await cluster.start()
        async with trio.open_nursery() as nursery:
            if clients:
                clients.start(nursery)
            else:
                for number in range(harness.CLIENTS):
                    nursery.start_soon(harness.run_client, cluster, result, number)
            for number in range(OPERATORS):
                nursery.start_soon(cluster.operate, cluster.random(f"operator {number}"))
            await inject_faults(cluster)
            nursery.cancel_scope.cancel()
        await check_rosters(cluster)
        await (clients.check() if clients else harness.check_recovery(cluster, result))

    member_type = _module(edition, "layers.with_v3" if v3 else "layers.backup").Member
    with harness.small_limits(edition, seed), deterministic(str(seed)):
        try:
            simulate(edition, seed, scenario, partial(ChangingCluster, member_type))
        except ViolationError as violation:
            result.violation = str(violation)
    return result


class ChangingCluster(Cluster):
    """A cluster whose members come and go."""

    members: dict[str, Any]

    def __init__(
        self, member_type: Any, edition: Edition, seed: int, nursery: trio.Nursery
    ) -> None:
        super().__init__(edition, seed, nursery)
        self.member_type = member_type
        self.api = _module(edition, "layers.members")
        first = _module(edition, "layers.membership").Roster(0, {name: name for name in NAMES})
        self.rosters = [first]
        """Those that a member has adopted, which are therefore committed."""

    def note_roster(self, step: Step) -> None:
        """Set up a machine for each added member. It starts with the next member that is down."""
        if step.verb == "adopts" and step.subject.index > self.rosters[-1].index:
            self.rosters.append(step.subject)
            for name in sorted(step.subject.urls.keys() - self.disks.keys()):
                self.names.append(name)
                self.disks[name] = self.new_disk(name)

    async def operate(self, random: Random) -> None:
        """Ask any member for one change after another. Removals most often hit the leader."""
        while True:
            await trio.sleep(random.uniform(0.05, 0.6))
            if not (member := self.members.get(random.choice(self.names))):
                continue
            names = list(member.roster.urls)
            refusals = self.api.RefusedError, self.edition.store.EtcdError
            with trio.move_on_after(OPERATOR_TIMEOUT_S), suppress(*refusals):
                if random.randrange(1, MAX_MEMBERS) >= len(names):
                    await self.api.add(member, f"url {random.getrandbits(32)}")
                else:
                    victim = random.choice([self.leader() or names[0], random.choice(names)])
                    await self.api.remove(member, self.api.id_of(victim))
                    self.switch_off(victim)

    def crash(self, name: str) -> None:
        """Cut a member's power, unless it has just crashed or left."""
        if name in self.members:
            super().crash(name)

    def switch_off(self, name: str) -> None:
        """Stop a member for good."""
        if name in self.names:
            self.names.remove(name)
            self.crash(name)

    async def _run(self, name: str, task_status: trio.TaskStatus[None]) -> None:
        if name not in self.names:  # it was switched off while it waited for its start
            return task_status.started()
        await super()._run(name, task_status)

    def _create(self, name: str, send: Callable[[Message], None], trace: Trace) -> Any:
        def send_if_addressed(message: Message) -> None:
            if member.url_of(message.receiver):
                send(message)

        roster = next(roster for roster in self.rosters if name in roster.urls)
        peers = [peer for peer in roster.urls if peer != name]
        disk, random = self.disks[name], self.random(name)
        member = self.member_type(name, peers, disk, send_if_addressed, trace, random)
        member.adopt(roster)
        return member

    async def _serve(self, member: Any) -> None:
        await self.api.serve(member, member.raft.name, "client URL")
        self.report(member.raft.name, "leaves")
        self.switch_off(member.raft.name)


async def inject_faults(cluster: ChangingCluster) -> None:
    """Crash members right after they learn of a change, and then add the usual faults."""
    random = cluster.random("changes")

    def crash_in_change(step: Step) -> None:
        is_new = step.verb == "adopts" and step.subject is cluster.rosters[-1]
        if is_new and step.name in cluster.members and random.random() < 0.3:
            victims = random.choice([[step.name], cluster.names, [random.choice(cluster.names)]])
            for name in victims:
                cluster.nursery.start_soon(crash_soon, name, random.uniform(0, 0.03))

    async def crash_soon(name: str, delay_s: float) -> None:
        await trio.sleep(delay_s)
        cluster.crash(name)

    cluster.observers.append(crash_in_change)
    end_s = trio.current_time() + CALM_S
    while trio.current_time() < end_s:
        await trio.sleep(random.uniform(0.1, 0.5))
        await cluster.start()
    await harness.inject_faults(cluster)
    cluster.observers.remove(crash_in_change)


async def check_rosters(cluster: ChangingCluster) -> None:
    """Without faults, every member must learn the last roster, and a removed one must leave."""

    def stragglers() -> list[str]:
        last = cluster.rosters[-1]
        for name, member in list(cluster.members.items()):
            if name not in last.urls and last.urls.keys().isdisjoint(member.roster.urls):
                cluster.switch_off(name)  # all that could tell it have left too
        rosters = {name: member.stored_roster() for name, member in cluster.members.items()}
        return [
            name
            for name in cluster.names
            if name not in last.urls or name not in rosters or rosters[name].index != last.index
        ]

    for _ in range(harness.READ_ATTEMPTS):
        await trio.sleep(2)  # a change may still be on its way
        await cluster.start()
        leader = cluster.members.get(cluster.leader())
        if leader and leader.applied_index == leader.raft.log.last.index and not stragglers():
            return
    names = ", ".join(stragglers() or cluster.names)
    raise ViolationError(
        f"Liveness: after the faults ended, the last change never reached {names}."
    )


class RosterInvariants(Invariants):
    """Raft's safety properties, for a cluster whose majority changes."""

    cluster: ChangingCluster

    def __init__(self, cluster: ChangingCluster) -> None:
        super().__init__(cluster)
        self.checked_index = 0

    def check_restart(self, name: str) -> None:
        """A member goes by the base of each change in its log, or by a later roster."""
        super().check_restart(name)
        member = self.cluster.members[name]
        kind_of = _module(self.cluster.edition, "layers.commands").kind_of
        for entry in self.cluster.disks[name].log.entries:
            if kind_of(entry.command) == "roster":
                *_, (base, _, _) = json.loads(entry.command)
                if member.roster.index < base:
                    raise ViolationError(
                        f"Overlap: {name} restarted with the roster of entry {member.roster.index}"
                        f", although its log alters that of entry {base}. Its majority and the "
                        "others' may have no member in common."
                    )

    def check_completeness(self, name: str, entry: Entry) -> None:
        """When an entry is first applied, a majority of the last roster or its base has it."""
        if entry.index <= self.checked_index:
            return
        self.checked_index = entry.index
        holders = {each for each, disk in self.cluster.disks.items() if contains(disk.log, entry)}
        rosters = [roster.urls.keys() for roster in self.cluster.rosters[-2:]]
        if not any(len(holders & voters) > len(voters) // 2 for voters in rosters):
            members = ", ".join(rosters[-1])
            raise ViolationError(
                f"Leader completeness: {name} applied entry {entry.index}, which is only on the "
                f"disk of {' and '.join(sorted(holders))}. The members are {members}."
            )


def _module(edition: Edition, name: str) -> Any:
    return import_module(f"{edition.member.__package__}.{name}")
