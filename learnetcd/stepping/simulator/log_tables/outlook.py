"""The outlook of any run with fixed membership: who can win an election, and what can be lost.

The answers assume that members that are down can restart, and that cut links can heal.
As in `losses`, an entry is identified by the log that ends with it.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Literal

from learnetcd.errors import UserError
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.messages import AppendEntries
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.roles import Follower
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Crash, Decision, Heal, Restart, Resume
from learnetcd.stepping.simulator.disks.disk_faults import SOUND
from learnetcd.stepping.simulator.log_tables import losses
from learnetcd.stepping.simulator.log_tables.driver import Driver
from learnetcd.stepping.simulator.log_tables.model import (
    Log,
    Logs,
    can_win,
    common_length,
    starts_with,
    supporters,
)
from learnetcd.stepping.simulator.machine import Origin
from learnetcd.stepping.simulator.world import World

COMPACTED = 0
"""The term of an entry that every member has compacted."""

Fate = Literal["safe", "can be lost", "undecided"]


@dataclass(frozen=True, slots=True)
class EntryRange:
    """Consecutive entries that the same members have, and that therefore share their fate."""

    first: int
    last: int
    holders: tuple[int, ...]
    fate: Fate
    leaders: tuple[int, ...] = ()
    """If they can be lost: who must be elected, in order. The last one overwrites them."""
    is_doomed: bool = False
    """Whether it is certain that they will never be committed."""


@dataclass(frozen=True, slots=True)
class Outlook:
    """What the logs allow to happen."""

    logs: Logs
    winners: dict[int, tuple[int, ...]]
    """The members that can win an election, each with those that can vote for it."""
    ranges: tuple[EntryRange, ...]
    committed: int
    """The last index that any member has committed in this run."""
    down: tuple[int, ...] = ()

    @property
    def running_winners(self) -> dict[int, tuple[int, ...]]:
        """Like `winners`, for as long as no member restarts."""
        votes = {
            member: self.running_voters(member)
            for member in self.winners
            if member not in self.down
        }
        needed = majority(len(self.logs))
        return {member: voters for member, voters in votes.items() if len(voters) >= needed}

    def running_voters(self, candidate: int) -> tuple[int, ...]:
        """The members that are up, and whose logs let them vote for a candidate."""
        return tuple(voter for voter in supporters(self.logs, candidate) if voter not in self.down)

    def range_of(self, member: int, index: int) -> EntryRange:
        """The range that contains an entry of a member's log."""
        for entries in self.ranges:
            if member in entries.holders and entries.first <= index <= entries.last:
                return entries
        raise UserError(f"S{member} has no entry {index}.")


def outlook_of(world: World) -> Outlook:
    """Find who can win and what can be lost. Raise `UserError` if the logs do not decide that."""
    _check_assumptions(world)
    logs = current_logs(world)
    winners = {member: supporters(logs, member) for member in logs if can_win(logs, member)}
    committed = _committed_log(world, logs)
    down = tuple(member for member in logs if not world.alive(member))
    return Outlook(logs, winners, _classify_entries(world, logs, committed), len(committed), down)


def _classify_entries(world: World, logs: Logs, committed: Log) -> tuple[EntryRange, ...]:
    """Find the fate of all entries, and merge those with the same holders and fate into ranges."""
    spans = sorted(set(_spans(logs, len(committed))))
    safe = [committed]
    is_settled = _is_settled(world, logs)
    if is_settled:
        safe += [entry for _, entry in spans if losses.is_safe(logs, entry)]
    ranges: dict[tuple[tuple[int, ...], Fate], EntryRange] = {}
    for first, entry in spans:
        holders = tuple(member for member, log in logs.items() if starts_with(log, entry))
        fate: Fate = "undecided"
        leaders: tuple[int, ...] = ()
        if any(starts_with(log, entry) for log in safe):
            fate = "safe"
        elif plan := losses.find_loss(logs, entry, _next_term(world)):
            fate = "can be lost"
            leaders = tuple(term.leader for term in plan)
        if earlier := ranges.get((holders, fate)):
            ranges[holders, fate] = replace(earlier, last=len(entry))
        else:
            is_doomed = is_settled and losses.is_doomed(logs, entry)
            ranges[holders, fate] = EntryRange(first, len(entry), holders, fate, leaders, is_doomed)
    return tuple(ranges.values())


def plan_loss(world: World, member: int, index: int) -> list[Decision]:
    """The decisions after which no log has an entry, or a `UserError` that says why not."""
    outlook = outlook_of(world)
    if outlook.range_of(member, index).fate == "safe":
        raise UserError(f"S{member}'s entry {index} cannot be lost: every future leader has it.")
    entry = outlook.logs[member][:index]
    driver = Driver(world)
    _prepare_election(driver)
    if plan := losses.find_loss(current_logs(driver.world), entry, _next_term(driver.world)):
        *repairs, last = plan
        for repair in repairs:
            with driver.settings(empty_entry=False, pre_vote=False):
                driver.run_term(repair, current_logs(driver.world))
        new_index = world_queries.last_index(driver.world, last.leader) + 1
        driver.elect(last.leader)
        driver.append_up_to(last.leader, new_index)
        driver.replicate(last.leader, last.sent, new_index)
    if any(starts_with(log, entry) for log in current_logs(driver.world).values()):
        raise UserError(f"No run was found that loses S{member}'s entry {index}.")
    return driver.decisions


def current_logs(world: World) -> Logs:
    """The terms in each voter's log, or on its disk if it is down."""
    raft_logs = {member: _raft_log(world, member) for member in sorted(world.setup.members)}
    compacted = min(log.snapshot_index for log in raft_logs.values())
    history = world.judge.history if world.judge else None

    def term_at(log: RaftLog, index: int) -> int:
        if index < compacted:
            return COMPACTED
        term = log.term_at(index)
        # If only some members have compacted the entry, ask the others or the invariant checker.
        if term is None and index == compacted:
            term = max(other.term_at(index) or COMPACTED for other in raft_logs.values())
        if term is None and history is not None:
            term = history.term_at(index)
        if term is None:
            raise UserError("The logs cannot be compared, because they are partly compacted.")
        return term

    return {
        member: tuple(term_at(log, index) for index in range(1, log.last_index + 1))
        for member, log in raft_logs.items()
    }


def _raft_log(world: World, member: int) -> RaftLog:
    if world.alive(member):
        return world.member(member).raft.log
    return RaftLog(world_queries.stored_state(world, member))


def _check_assumptions(world: World) -> None:
    reason = ""
    if world.setup.beginnings or world.setup.parts:
        reason = "the members are real, or run your own code"
    elif any(world.config(member).rules.broken for member in world.member_ids):
        reason = "a safety rule is off"
    elif world_queries.has_violation(world):
        reason = "an invariant has been violated"
    elif not all(_has_sound_disk(world, member) for member in world.member_ids):
        reason = "a disk is faulty, or has been replaced"
    elif any(_has_membership_change(world, member) for member in world.member_ids):
        reason = "the membership changes"
    if reason:
        raise UserError(f"The logs do not decide who can win or what can be lost here: {reason}.")


def _has_sound_disk(world: World, member: int) -> bool:
    machine = world.machine(member)
    is_original = machine.origin == Origin(world.setup.configuration())
    if machine.origin.is_restored:  # which `==` ignores
        return False
    return is_original and machine.has_data and machine.disk_fault == SOUND


def _has_membership_change(world: World, member: int) -> bool:
    log = _raft_log(world, member)
    if log.snapshot.configuration != world.setup.configuration():
        return True
    entries = log.entries(log.first_index, log.last_index)
    return any(isinstance(entry.payload, ConfigChange) for entry in entries)


def _committed_log(world: World, logs: Logs) -> Log:
    """The entries that any member has ever committed."""
    history = world.judge.history if world.judge else None
    if history is None or not history.end:
        return ()
    term = history.term_at(history.end)
    for log in logs.values():
        entry = log[: history.end]
        if len(entry) == history.end and term in (None, entry[-1]) and losses.is_safe(logs, entry):
            return entry
    return ()  # a member that started over with an empty disk has put them at risk


def _spans(logs: Logs, committed: int) -> Iterator[tuple[int, Log]]:
    """Cut each log wherever another one ends or diverges. Yield (first index, last entry)."""
    for log in logs.values():
        cuts = {0, min(committed, len(log))}
        cuts.update(common_length(log, other) for other in logs.values())
        for start, end in pairwise(sorted(cuts)):
            yield start + 1, log[:end]


def _is_settled(world: World, logs: Logs) -> bool:
    """Whether the logs are durable, and only members that can still win are able to change them."""
    terms = {member: world_queries.term(world, member) for member in logs}
    acting = set()  # the ID and term of each leader and candidate
    for member in world_queries.running_members(world):
        raft = member.raft
        if raft.log.durable_index < raft.log.last_index:
            return False
        if isinstance(raft.role, Follower):
            continue
        acting.add((raft.id, raft.term))
        # It may hold votes from members whose logs have since overtaken its own.
        is_outdated = raft.leader == raft.id or raft.term < max(terms.values())
        if is_outdated and not can_win(logs, raft.id):
            return False
    # Entries in flight can still change a log after their sender has stopped leading.
    for packet in world.packets():
        message = packet.message
        if not isinstance(message, AppendEntries) or message.term < terms.get(packet.receiver, 0):
            continue
        if message.entries and (message.sender, message.term) not in acting:
            return False
    return True


def _next_term(world: World) -> int:
    return 1 + max(world_queries.term(world, member) for member in world.member_ids)


def _prepare_election(driver: Driver) -> None:
    """Leave all members running and connected, with no leader and no message in flight."""
    world = driver.world
    for member in filter(world.paused, world.member_ids):
        driver.decide(Resume(member))
    driver.drop_messages()
    for member in world.member_ids:
        if world_queries.role_name(world, member) == "leader":
            driver.decide(Crash(member))
        if not world.alive(member):
            driver.decide(Restart(member))
    if world.cuts:
        driver.decide(Heal())
    driver.finish_local_work()
