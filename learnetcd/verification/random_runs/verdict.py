"""The verdict on a whole run: properties that no single step can break.

    a run with faults ->  all is repaired ->  within 60 election timeouts:
                                              a member leads, and a new write reaches all members
                                          ->  the stores are equal, and no answered write is missing

No single step can break "sooner or later a leader is elected", so no invariant says it; but the end
of a run can show it. Raft promises progress only while a majority can communicate, and only while
messages and syncs take much less time than an election timeout (Raft §5.6). So first all links are
repaired, paused processes resumed, clocks set right, disks made fast, dead members restarted;
removed members are stopped, because without pre-vote they disturb the others for ever (Raft §6).

And the answers of a run must be linearizable (`linearizability`). That is a search; if it takes too
long, it gives no finding, and only the check of answered writes counts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from learnetcd.core.member.request import KeyRequest, Method, Outcome
from learnetcd.core.raft.configuration import Configuration
from learnetcd.core.raft.quorum import majority
from learnetcd.core.store.node import Node
from learnetcd.core.tracing import member_name
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.decisions import (
    Crash,
    Decision,
    Heal,
    Release,
    Restart,
    Resume,
    SetWeather,
    Skew,
    SlowApply,
    SlowDisk,
    StartMember,
    Submit,
)
from learnetcd.simulator.histories.history import Witness, histories, judged, same_branch
from learnetcd.simulator.histories.v3_history import v3_histories
from learnetcd.simulator.invariants.elections import ElectionSafety
from learnetcd.simulator.invariants.judge import Judge
from learnetcd.simulator.world import World
from learnetcd.verification.random_runs.random_scheduler import leaders
from learnetcd.verification.random_runs.swarm_plans import Plan

TIMEOUT_ELECTIONS = 60
"""The cluster must make progress within so many election timeouts ..."""

MOST_STEPS = 50_000
"""... and so many decisions: an idle cluster needs few messages."""

FAST = (1, 3)
"""The milliseconds of a fast disk and a fast store."""

LINEARIZABILITY = "linearizability"
"""The name of a finding about answers that are not linearizable."""

LAST_WRITE = KeyRequest(Method.PUT, "/settled", "yes")


def timeout_ms(plan: Plan, world: World) -> int:
    """How long to wait for progress; a slow store and a long log to copy take longer."""
    last = max((world.member(m).raft.log.last_index for m in world.alive_ids), default=0)
    applied = min((world.member(m).applied_index for m in world.alive_ids), default=0)
    # At worst the entries are copied one by one, with a round trip and a sync for each.
    each_ms = 2 * plan.network_ms[1] + FAST[1]
    begun_ms = 10 * (plan.disk_ms[1] + plan.apply_ms[1])
    return TIMEOUT_ELECTIONS * plan.election_ms + begun_ms + (last - applied) * each_ms


# -- mending -------------------------------------------------------------------------------------


def mending(world: World) -> Iterator[Decision]:
    """The decisions that repair all faults."""
    yield Heal()
    yield SetWeather(0, 0, 0)
    for member in world.member_ids:
        if world.clock_rate(member) != 1000:
            yield Skew(member, 1000)
        if world.paused(member):
            yield Resume(member)
        if not world.alive(member):
            yield Restart(member)
        yield from keeping_up(world, member)
    for packet in world.packets():
        if packet.held:
            yield Release(*packet.key)


def keeping_up(world: World, member: int) -> Iterator[Decision]:
    """Its disk and its store are fast."""
    machine = world.machine(member)
    if machine.disk_ms != FAST:
        yield SlowDisk(member, *FAST)
    if machine.apply_ms != FAST:
        yield SlowApply(member, *FAST)


def newest_configuration(world: World) -> Configuration:
    """The configuration of the member that has applied most entries."""
    living = [world.member(member) for member in world.alive_ids]
    return max(living, key=lambda member: member.applied_index).raft.configuration


def newest_members(world: World) -> tuple[int, ...]:
    """All members of that configuration, learners too."""
    return newest_configuration(world).members


def caring(world: World) -> Iterator[Decision]:
    """Start the current members and stop the removed ones; repeated until the end."""
    needed = newest_members(world)
    for member in needed:
        if member not in world.member_ids:
            yield StartMember(member)
            yield SlowDisk(member, *FAST)
            yield SlowApply(member, *FAST)
        elif not world.alive(member):
            yield Restart(member)
    known = {
        member: world.member(member).raft.configuration.members
        for member in needed
        if world.alive(member)
    }
    for member in world.alive_ids:
        if member not in needed and all(member not in members for members in known.values()):
            yield Crash(member)


def asking(world: World, since: int) -> Iterator[Decision]:
    """A write at every leader, until one is done."""
    if not last_writes(world, since):
        for member in leaders(world):
            yield Submit(member, world.clients.last_id + 1, LAST_WRITE)


def last_writes(world: World, since: int) -> list[int]:
    """The entries of all finished writes after the request `since`."""
    return [
        record.answer.raft_index
        for record in world.clients.latest(world.clients.last_id - since)
        if record.request_id > since
        and record.request is LAST_WRITE
        and record.answer is not None
        and record.answer.outcome is Outcome.DONE
    ]


def settled(world: World, since: int) -> bool:
    """Whether a write after the request `since` is done, and all members have it."""
    done = last_writes(world, since)
    if not done:
        return False
    needed = newest_members(world)
    if not all(world.alive(member) for member in needed):
        return False
    applied = [world.member(member).applied_index for member in needed]
    return min(applied) >= min(done) and min(applied) == max(applied)


def beyond_help(world: World) -> bool:
    """Whether the cluster can never elect a leader, by Raft's own rules.

    S1 and S2 vote; S2 leads and removes itself; before S1 hears that this is committed, S2 is cut
    off. It may not stand any more, and its log is longer, so S1 does not get its vote and cannot
    win. etcd/raft's README warns of it: have three voters or more.
    """
    newest = newest_configuration(world)
    voters = {*newest.voters, *newest.outgoing}
    configurations = [
        world.member(member).raft.configuration for member in voters if world.alive(member)
    ]
    return any(
        half and len(voters.intersection(half)) < majority(len(half))
        for configuration in configurations
        for half in (configuration.voters, configuration.outgoing)
    )


def why_not_settled(world: World, since: int) -> str:
    """The state of each member, as the reason for no progress."""
    members = ", ".join(
        f"{member_name(m)} is {type(world.member(m).raft.role).__name__.lower()} of term "
        f"{world.member(m).raft.term} and has applied {world.member(m).applied_index}"
        for m in world.alive_ids
    )
    return (
        f"{TIMEOUT_ELECTIONS} election timeouts after all was repaired, no new write has "
        f"reached all members: {members}"
    )


# -- looking back --------------------------------------------------------------------------------


def stores_differ(world: World) -> str:
    """Stores that have applied the same entries must be equal: what was found if they are not."""
    first: dict[int, tuple[int, str]] = {}
    for member_id in world.alive_ids:
        member = world.member(member_id)
        digest = f"{member.store.digest()} {member.v3.store.digest()}"
        other, expected = first.setdefault(member.applied_index, (member_id, digest))
        if digest != expected:
            return (
                f"{member_name(other)} and {member_name(member_id)} have both applied up to "
                f"{member.applied_index}, and their stores differ"
            )
    return ""


def missing_write(world: World) -> str:
    """Writes that were answered must be there, or have been written over since."""
    newest = max((world.member(m) for m in world.alive_ids), key=lambda one: one.applied_index)
    by_key: dict[str, list[ClientRecord]] = {}
    for record in world.clients.values():
        if isinstance(record.request, KeyRequest) and record.request.method is not Method.GET:
            by_key.setdefault(record.request.key, []).append(record)
    tied = [key for key, records in by_key.items() if not all(map(is_plain, records))]
    for key, records in by_key.items():
        if any(same_branch(key, other) for other in tied):
            continue  # it may be gone, or changed, by what was done to another key, or by itself
        if found := _missing(key, records, newest.node_at(key), world.setup.weather[1] > 0):
            return found
    return ""


def is_plain(record: ClientRecord) -> bool:
    """Whether it puts or deletes one key without a condition."""
    request = record.request
    assert isinstance(request, KeyRequest), f"{request} writes no key"
    return request.method is not Method.POST and not request.options


def not_linearizable(world: World, witness: Witness) -> str:
    """Why the answers are not linearizable; an empty text if they are."""
    of_both_stores = histories(world, witness) | v3_histories(world, witness)
    for key, operations, verdict in judged(of_both_stores):
        if (stuck := verdict.stuck) is not None:
            return (
                f"no order of the {len(operations)} operations on {key} explains all answers: "
                f"{stuck.client} ({stuck.asked}) does not fit behind the best {len(verdict.order)}"
            )
    return ""


def _missing(key: str, records: list[ClientRecord], node: Node | None, doubles: bool) -> str:
    done = [record for record in records if _is(record, Outcome.DONE)]
    if not done:
        return ""
    last = max(done, key=_etcd_index)
    request = last.request
    assert isinstance(request, KeyRequest), f"{request} writes nothing"
    if node is None:
        # It is gone. That is right if a client deleted it without getting an answer, or if the
        # network duplicated an answered delete on its way to the leader.
        deletes = [record for record in records if _deletes(record)]
        unsure = any(doubles or not _is(record, Outcome.DONE) for record in deletes)
        if request.method is Method.DELETE or unsure:
            return ""
        return f"c{last.request_id} was told that {request} is done, and {key} is not there"
    if node.modified_index > _etcd_index(last):
        return ""
    if node.modified_index == _etcd_index(last) and node.value == request.value:
        return ""
    return (
        f"c{last.request_id} was told that {request} is done at etcd index {_etcd_index(last)}, "
        f"but {key} is {node.value!r} since {node.modified_index}"
    )


def _is(record: ClientRecord, outcome: Outcome) -> bool:
    return record.answer is not None and record.answer.outcome is outcome


def _etcd_index(record: ClientRecord) -> int:
    return record.answer.etcd_index if record.answer is not None else 0


def _deletes(record: ClientRecord) -> bool:
    return isinstance(record.request, KeyRequest) and record.request.method is Method.DELETE


def too_many_leaders(judge: Judge) -> str:
    """Without faults one election is enough; a split vote may need a second one."""
    elected = sum(1 for leader in leaders_of_terms(judge.invariants) if leader)
    return f"nothing went wrong, and yet {elected} leaders were elected" if elected > 2 else ""


def leaders_of_terms(invariants: Iterable[object]) -> Iterable[int]:
    """The leader of each term."""
    return next(one.leaders for one in invariants if isinstance(one, ElectionSafety))


def unreadable_disk(world: World) -> str:
    """The disk of a dead member must be readable."""
    for member in world.member_ids:
        if not world.alive(member):
            try:
                world.disk(member).recovered()
            except Exception as refused:  # any error means that the member can't come back
                return f"{member_name(member)} can't start from its disk: {refused}"
    return ""
