"""State keys: hashes that are equal for states with the same possible futures.

    S1 leads, S2 has the entry, S3 has not   \
                                              one key: the names of members do not matter
    S3 leads, S1 has the entry, S2 has not   /

The model checker uses keys to skip states that it has already reached by any path. Two states have
the same key if no future run can distinguish them. The key therefore omits the time (a search has
none; see `moves`), message and batch numbers, and the count of random timeouts drawn. Member names
don't matter either, so the key sorts the members by their facts and identifies them by position
(*symmetry reduction*).

    facts of a member    anonymous   term, log, the content of its disk, its running tasks
                         names       its vote, its leader: these are renamed
                         peers       its knowledge of the others: this is reordered

A member's facts are cached, and recomputed only after it moves.

The judge's memory (each term's leader, votes, responses) is part of the state. Otherwise, a state
in which a vote was lost would equal a state in which it was never cast.

`simulator.digest` is stricter: it covers every last counter and gives the same result on every
machine, whereas this key is valid only within one process.

Left out: reordering two members that have equal facts but are treated differently by a third. Such
a state may be visited twice.

Source: symmetry reduction, Ip and Dill, "Better verification through symmetry" (1996).
"""

from collections.abc import Callable
from dataclasses import fields
from functools import cache
from operator import attrgetter

from learnetcd.checks.model.moves import Bounds
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry, HardState, StoredState
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.raft.progress import Progress
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError, Record
from learnetcd.stepping.simulator.invariants.checker import InvariantChecker
from learnetcd.stepping.simulator.invariants.elections import ElectionSafety, OneVotePerTerm
from learnetcd.stepping.simulator.invariants.reads import LinearizableReads
from learnetcd.stepping.simulator.machine import Machine
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass

Key = int


@fast_dataclass(frozen=True, slots=True)
class MemberFacts:
    """The facts of one member."""

    anonymous: int
    """The hash of the facts that don't refer to any member."""
    names: list[int]
    """The members that this member refers to, with 0 for none."""
    peers: dict[int, int]
    """For each peer, a hash of this member's view of it and of the messages queued for it."""


FactsCache = dict[int, tuple[Machine, int, MemberFacts]]
"""Cached facts for each member, with its machine and input count (negative if it is down)."""

MessageHashes = dict[int, dict[int, int]]
"""The hash of the in-flight messages, by sender and receiver."""


def key_of(
    world: World, bounds: Bounds, facts_cache: FactsCache, *, symmetric: bool
) -> tuple[Key, FactsCache]:
    """Return a state's key and all members' facts. `facts_cache` holds the previous state's facts.

    If `symmetric` is false, names are significant, because log entries refer to members.
    """
    assert world.judge is not None, "a search is judged"
    new_cache: FactsCache = {}
    facts_by_member: dict[int, MemberFacts] = {}
    for member in world.member_ids:
        cached = cached_facts(facts_cache, world.machine(member), world.judge)
        new_cache[member] = cached
        _, _, facts = cached
        facts_by_member[member] = facts
    message_hashes = hash_messages(world)
    order = canonical_order(facts_by_member, message_hashes) if symmetric else list(facts_by_member)
    # A search has start states of two profiles, whose equal states have different futures.
    parts: list[object] = [world.setup.profile, bounds, cluster_checker_state(world.judge)]
    for member in order:
        facts = facts_by_member[member]
        sent = message_hashes[member]
        parts.append(facts.anonymous)
        for name in facts.names:
            # Positions start at 1, so that 0 still means "no member".
            renamed = order.index(name) + 1 if name in facts_by_member else name
            parts.append(renamed)
        for other in order:
            parts.append(facts.peers.get(other))
            parts.append(sent.get(other))
    return hash(tuple(parts)), new_cache


def cached_facts(
    facts_cache: FactsCache, machine: Machine, checker: InvariantChecker
) -> tuple[Machine, int, MemberFacts]:
    """Return a member's cached facts, or recompute them if it has moved."""
    # A fork copies a machine before its first move; the later ones change it in place.
    inputs = machine.inputs if machine.member is not None else -machine.inputs
    old = facts_cache.get(machine.id)
    if old is not None:
        old_machine, old_inputs, _ = old
        if old_machine is machine and old_inputs == inputs:
            return old
    return machine, inputs, compute_member_facts(machine, checker)


def has_membership_change(world: World) -> bool:
    """Whether any entry is a membership change, and so refers to members by name."""
    logs = [world.member(member).raft.log for member in world.alive_ids]
    entries = [entry for log in logs for entry in log.entries(log.first_index, log.last_index)]
    return any(isinstance(entry.payload, ConfigChange) for entry in entries)


def canonical_order(
    facts_by_member: dict[int, MemberFacts], message_hashes: MessageHashes
) -> list[int]:
    """Sort members into an order that does not depend on their names."""
    by_hash = {facts.anonymous: member for member, facts in facts_by_member.items()}
    if len(by_hash) == len(facts_by_member):  # this is usually enough to distinguish them
        return [by_hash[anonymous] for anonymous in sorted(by_hash)]
    ranked = [
        (name_independent_hash(member, facts, message_hashes), member)
        for member, facts in facts_by_member.items()
    ]
    return [member for _, member in sorted(ranked)]


def name_independent_hash(member: int, facts: MemberFacts, message_hashes: MessageHashes) -> int:
    """Hash a member and its messages, ignoring their senders and receivers."""
    incoming = [sent[member] for sent in message_hashes.values() if member in sent]
    rows = (facts.peers.values(), message_hashes[member].values(), incoming)
    return hash((facts.anonymous, *[tuple(sorted(row)) for row in rows]))


# -- members -------------------------------------------------------------------------------------


def compute_member_facts(machine: Machine, checker: InvariantChecker) -> MemberFacts:
    """Compute the facts of one member. Each `add_` function appends to the lists that it gets."""
    anonymous: list[object] = []
    names: list[int] = []
    add_checker_state(checker, machine.id, anonymous, names)
    disk = machine.disk
    try:
        stored = disk.recovered()
    except CorruptDiskError:
        return MemberFacts(hash((*anonymous, "refused")), names, {})
    names.append(stored.hard_state.vote)
    anonymous.append(disk_facts(stored))
    member = machine.member
    if member is None:  # it is down, so only its disk remains
        return MemberFacts(hash(tuple(anonymous)), names, {})
    unsynced = [record for _, record in disk.last_records(disk.written - disk.synced)]
    names += [record.vote for record in unsynced if isinstance(record, HardState)]
    sync_sizes: tuple[int, ...] | None = None
    if machine.sync is not None:
        syncs = [machine.sync, *machine.syncs_after]
        sync_sizes = tuple([task.written - disk.synced for task in syncs])
    apply_through = None if machine.apply is None else machine.apply.number
    raft = member.raft
    log = raft.log
    names += [raft.vote, raft.leader]
    anonymous += [
        tuple(map(record_facts, unsynced)),
        sync_sizes,
        apply_through,
        (raft.term, type(raft.role), log.first_index),
        log.entries(log.first_index, log.last_index),
        (log.commit_index, log.applied_index, log.applying_index),
        (log.durable_index, log.saving_index, member.applied_index, member.store.digest()),
        (tuple(member.waiting), tuple(member.asked_reads), tuple(member.fresh_reads.items())),
        (tuple(member.held), tuple(member.held_for_others)),
        member.wall_minus_now_ms,
        raft.configuration.joint,
    ]
    peers: dict[int, list[object]] = {}
    add_configuration_facts(raft, peers)
    add_queued_messages(raft, anonymous, peers)
    add_role_facts(raft, anonymous, names, peers)
    peer_hashes = {peer: hash(tuple(about)) for peer, about in peers.items()}
    return MemberFacts(hash(tuple(anonymous)), names, peer_hashes)


def disk_facts(stored: StoredState) -> tuple[object, ...]:
    """The durable content of a disk, without the vote."""
    state = stored.hard_state
    return (state.term, state.commit_index, stored.snapshot.index, stored.entries)


def record_facts(record: Record) -> object:
    """A record, without the vote in it."""
    match record:
        case Entry():
            return record
        case HardState():
            return (record.term, record.commit_index)
        case _:
            return (record.index, record.term, "snapshot")


def add_configuration_facts(raft: Raft, peers: dict[int, list[object]]) -> None:
    """Add the member's current view of the configuration."""
    configuration = raft.configuration
    for member in (*configuration.voters, *configuration.outgoing, *configuration.learners):
        is_old = member in configuration.outgoing
        peers[member] = [member in configuration.voters, is_old]


def add_queued_messages(
    raft: Raft, anonymous: list[object], peers: dict[int, list[object]]
) -> None:
    """Add the messages that are waiting for a disk sync."""
    for number, batch in enumerate(raft.batches):
        anonymous.append((batch.term, batch.last_index, batch.last_term))
        for message in batch.promises:
            queued = (number, message_facts(message))
            if message.receiver == raft.id:
                anonymous.append(queued)
            else:
                peers.setdefault(message.receiver, []).append(queued)


def add_role_facts(
    raft: Raft, anonymous: list[object], names: list[int], peers: dict[int, list[object]]
) -> None:
    """Add the state that is specific to the member's role."""
    match raft.role:
        case Candidate(votes=votes):
            for voter, granted in votes.items():
                peers.setdefault(voter, []).append(granted)
        case Leader() as leader:
            anonymous.append((leader.pending_change_index, leader.read_round))
            for member, progress in leader.progress.items():
                peers.setdefault(member, []).append(progress_facts(progress))
            for member, confirmed in leader.confirmed_rounds.items():
                peers.setdefault(member, []).append(("round", confirmed))
            for read in leader.pending_reads:
                anonymous.append((read.read_round, read.context, read.read_index))
                names.append(read.asker)
            for asker, context in leader.early_reads:
                anonymous.append(("early", context))
                names.append(asker)
        case _:
            pass


def progress_facts(progress: Progress) -> tuple[object, ...]:
    """A leader's knowledge of one follower."""
    return (
        progress.match_index,
        progress.next_index,
        progress.mode,
        progress.waiting,
        progress.sent_commit,
        len(progress.inflight),
    )


# -- messages ------------------------------------------------------------------------------------


def hash_messages(world: World) -> MessageHashes:
    """Hash the messages on each link in order, with duplicates last."""
    message_hashes: MessageHashes = {member: {} for member in world.member_ids}
    copies: list[tuple[int, int, int]] = []
    for packet in world.network.packets.values():
        sent = message_hashes[packet.sender]
        facts = message_facts(packet.message)
        if packet.copy:
            copies.append((packet.sender, packet.receiver, hash(facts)))
        else:
            sent[packet.receiver] = hash((sent.get(packet.receiver), facts))
    for sender, receiver, copy_hash in sorted(copies):  # they may arrive in any order
        sent = message_hashes[sender]
        sent[receiver] = hash((sent.get(receiver), "copy", copy_hash))
    return message_hashes


def message_facts(message: Message) -> tuple[object, ...]:
    """A message, without its sender and receiver."""
    kind = type(message)
    content_of = message_content_getter(kind)  # type: ignore[arg-type]  # a class has a hash
    return (kind, content_of(message))


@cache
def message_content_getter(kind: type[Message]) -> Callable[[Message], object]:
    """A function that reads all fields of a kind of message, except sender and receiver."""
    names = [field.name for field in fields(kind)]
    return attrgetter(*(name for name in names if name not in ("sender", "receiver")))


# -- what the judge remembers --------------------------------------------------------------------


def add_checker_state(
    checker: InvariantChecker, member: int, anonymous: list[object], names: list[int]
) -> None:
    """Add the judge's memory of a member: the terms it led, its last vote and pending reads."""
    for invariant in checker.invariants:
        if isinstance(invariant, ElectionSafety):
            terms = range(invariant.leaders.start, invariant.leaders.end)
            terms_led = [term for term in terms if invariant.leaders[term] == member]
            anonymous.append(tuple(terms_led))
        elif isinstance(invariant, OneVotePerTerm):
            term, candidate = invariant.votes.get(member, (0, 0))
            anonymous.append(term)
            names.append(candidate)
        elif isinstance(invariant, LinearizableReads):
            floors = [floor for owner, floor in invariant.pending.values() if owner == member]
            anonymous.append(tuple(floors))


def cluster_checker_state(checker: InvariantChecker | None) -> tuple[object, ...]:
    """The judge's memory of the cluster: committed entries and the highest acknowledged index."""
    assert checker is not None, "a search is judged"
    history = checker.history
    assert history is not None, "members were started"
    highest_index = next(
        invariant.highest_response_index
        for invariant in checker.invariants
        if isinstance(invariant, LinearizableReads)
    )
    first = history.observed.start  # earlier commits are kept only for the views
    terms = tuple(entry.term for entry in history.committed if entry.index >= first)
    return (history.end, terms, highest_index)
