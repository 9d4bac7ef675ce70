"""Explanations of why an entry is or is not committed, and what would commit it.

    z=4 is not committed.
      - so far, S1 has it on disk (2 needed)                      Raft §5.3, §5.4.2
      + it is from the current term
        S2 or S3 must acknowledge it
        S2: the AppendEntries that carries it is in flight
        S3: the link is cut

The title says what is true of the entry (`ground_truth`), and whether the member knows that. The
lines give the reasons. Only a leader commits by counting replicas, so for a leader we apply its
commit rule to what it knows. A follower learns the commit index from the leader.
"""

from dataclasses import replace

from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import AppendEntries, AppendEntriesReply, Message
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.replication import collect_commit_facts
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.replication import EntryCommitted
from learnetcd.stepping.session.explain import past
from learnetcd.stepping.session.explain.subjects import Explanation, Line, verdict_lines
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.formatting import entry_text, payload_text
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World


def explain_entry(
    world: World, member: int, index: int, timeline: Timeline | None = None
) -> Explanation:
    """Explain why an entry is committed or applied. The world's `timeline` adds its quorum."""
    if member not in world.member_ids:
        world_queries.raft_of(world, member)  # raises an error that lists the members
    truth = GroundTruth(world)
    log = truth.logs[member]
    name = member_name(member)
    if index < 1:
        return Explanation(f"There is no entry {index}: a log starts at index 1.")
    if index < log.first_index:
        return Explanation(
            f"Entry {index} is part of {name}'s snapshot at index {log.snapshot_index}."
        )
    if index > log.last_index:
        return _explain_missing_entry(truth, member, index)
    entry = log.entry(index)
    status = truth.status(entry, member)
    match status:
        case EntryStatus.LOST:
            explanation = _explain_lost(truth, entry)
        case EntryStatus.RULED_OUT:
            explanation = _explain_ruled_out(truth, member, entry)
        case _ if not world.alive(member):
            explanation = _explain_down_member(truth, member, entry, status)
        case EntryStatus.UNCOMMITTED:
            explanation = _explain_uncommitted(truth, member, entry)
        case _ if index > log.commit_index:
            explanation = _explain_unknown_commit(truth, member, entry)
        case _:
            explanation = _explain_known_commit(truth, member, entry, timeline)
    return replace(explanation, finding=status)


def explain_stalled_entry(
    world: World, member: int, index: int, timeline: Timeline | None = None
) -> Explanation:
    """Explain why an entry is missing, not committed or not applied."""
    explanation = explain_entry(world, member, index, timeline)
    if explanation.finding != EntryStatus.COMMITTED or not world.alive(member):
        return explanation
    log = world.member(member).raft.log
    if not log.applied_index < index <= log.commit_index:
        return explanation
    text = payload_text(log.entry(index).payload)
    title = f"{text} is committed on {member_name(member)}, but not applied yet."
    remark = (" ", "it will be applied to the store next", "Raft Figure 2, lastApplied")
    return replace(explanation, title=title, lines=(remark,))


def _explain_known_commit(
    truth: GroundTruth, member: int, entry: Entry, timeline: Timeline | None
) -> Explanation:
    raft = truth.world.member(member).raft
    name = member_name(member)
    if isinstance(raft.role, Leader) and timeline is not None:
        lines = _explain_leader_commit(timeline, raft, entry.index)
    else:
        known = f"{name} has learned that the commit index is {raft.log.commit_index}"
        lines = [("+", known, "Raft §5.3; Figure 2, AppendEntries step 5")]
    if entry.index <= raft.log.applied_index:
        applied = f"it is applied, so {name}'s clients can see it"
        lines.append(("+", applied, "Raft Figure 2, lastApplied"))
    else:
        lines.append(("-", f"it is not applied yet, so {name}'s clients cannot see it", ""))
    guarantee = "so it can never be lost"
    if truth.risk:
        guarantee = f"but {truth.risk}, it can still be lost"
    title = f"{payload_text(entry.payload)} is committed on {name}, {guarantee}."
    return Explanation(title, tuple(lines))


def _explain_leader_commit(timeline: Timeline, raft: Raft, index: int) -> list[Line]:
    """Say what committed an entry: a quorum, a later entry (Raft §5.4.2) or an earlier leader."""
    citation = raft.config.rules.commit.citation
    step = past.first_step_in_role(timeline, raft, lambda then: then.log.commit_index >= index)
    events = timeline.events(step) if step else []
    for _, event in events:
        if not isinstance(event, EntryCommitted) or not event.first <= index <= event.last:
            continue
        if event.last == index:
            when = (" ", f"when {member_name(raft.id)} committed it, it knew this:", "")
            return [when, *verdict_lines(event.verdict)]
        cause = f"committing entry {event.last}, from term {event.verdict.facts.entry_term}"
        return [("+", f"{cause}, also committed all earlier entries", citation)]
    return [("+", f"it was committed before {member_name(raft.id)} became leader", citation)]


def _explain_unknown_commit(truth: GroundTruth, member: int, entry: Entry) -> Explanation:
    """Explain how a member can learn of a commit."""
    world = truth.world
    name = member_name(member)
    title = f"{payload_text(entry.payload)} is committed, but {name} does not know that yet."
    earlier = ("+", "a leader has committed it, and no crash or election undoes that", "Raft §5.4")
    if truth.risk:
        earlier = ("+", f"a leader has committed it, but {truth.risk}, it can be lost", "Raft §5.4")
    if not truth.leader:
        leaderless = ("-", f"{name} will learn that from the next leader", "Raft §5.3")
        return Explanation(title, (earlier, leaderless))
    leader = world.member(truth.leader).raft
    leader_name = member_name(leader.id)
    if leader.log.commit_index < entry.index:
        rule = f"{leader_name} finds out when it commits an entry of its own term"
        lines = [earlier, ("-", rule, "Raft §5.4.2, §8")]
        return _with_next_commit(truth, leader, Explanation(title, tuple(lines)))
    if member not in leader.configuration.members:
        delivery = f"{leader_name} sends it nothing more, because {name} is not a member"
    elif (leader.id, member) in world.cuts:
        delivery = f"the link from {leader_name} to {name} is cut"
    else:
        delivery = f"{leader_name}'s messages will carry commit index {leader.log.commit_index}"
    lines = [
        ("+", f"the leader, {leader_name}, has committed it", "Raft §5.3"),
        ("-", f"{name} has not learned that yet", "Raft Figure 2, AppendEntries step 5"),
        (" ", delivery, ""),
    ]
    return Explanation(title, tuple(lines))


def _explain_lost(truth: GroundTruth, entry: Entry) -> Explanation:
    text = payload_text(entry.payload)
    title = f"{text} was committed, but the leader, {member_name(truth.leader)}, does not have it."
    cause = truth.risk or "after a member's data has been replaced"
    return Explanation(title, (("-", f"{cause}, even a committed entry can be lost", "Raft §5.4"),))


def _explain_ruled_out(truth: GroundTruth, member: int, entry: Entry) -> Explanation:
    title = f"{payload_text(entry.payload)} is not committed, and will be overwritten."
    if truth.risk:
        title = f"{payload_text(entry.payload)} is not committed, but could survive {truth.risk}."
    winner = truth.committed_entry(min(entry.index, truth.commit_index))
    if winner is None or not truth.is_intact:
        conflict = "it conflicts with a committed entry"
    elif winner.index == entry.index:
        conflict = f"{entry_text(winner)} is committed at that index"
    else:
        conflict = (
            f"it follows entry {winner.index}, where {entry_text(winner)} is committed instead"
        )
    unaware = f"{member_name(member)} keeps it until a later leader's entries arrive"
    lines = (("-", conflict, "Raft §5.4"), (" ", unaware, "Raft Figure 2, AppendEntries step 3"))
    return Explanation(title, lines)


def _explain_down_member(
    truth: GroundTruth, member: int, entry: Entry, status: EntryStatus
) -> Explanation:
    name = member_name(member)
    title = f"{name} is down. Its disk has {entry_text(entry)} at index {entry.index}."
    if status is EntryStatus.COMMITTED:
        committed = ("+", "it is committed: a crash does not undo that", "Raft §5.4")
        return Explanation(title, (committed,))
    outlook = f"{name} is down, but any leader that has the entry can still commit it"
    lines = (("-", f"it is {_not_committed(truth)}", "Raft §5.3"), (" ", outlook, "Raft §5.4"))
    return Explanation(title, lines)


def _explain_missing_entry(truth: GroundTruth, member: int, index: int) -> Explanation:
    """Explain why a log ends before this index."""
    name = member_name(member)
    leader = truth.leader
    if not truth.world.alive(member):
        return Explanation(f"{name} is down, and its disk has no entry {index}.")
    title = f"{name} has no entry {index}: its log ends at {truth.logs[member].last_index}."
    if not leader:
        reason = _no_leader(truth)
    elif leader == member:
        reason = f"{name} is the leader and has no more writes"
    elif index > (end := truth.logs[leader].last_index):
        reason = f"neither does the leader, {member_name(leader)}: it ends at {end}"
    else:
        return Explanation(title, (_replication_status(truth, leader, member, index),))
    return Explanation(title, ((" ", reason, ""),))


def _explain_uncommitted(truth: GroundTruth, member: int, entry: Entry) -> Explanation:
    """Explain with the rule of the leader, which alone can commit it."""
    world = truth.world
    name = member_name(member)
    title = f"{payload_text(entry.payload)} is {_not_committed(truth)}."
    lines: list[Line] = []
    if world_queries.role_name(world, member) == "leader" and member != truth.leader:
        lines.append(("-", f"{name} does not know yet that its term is over", "Raft §5.1"))
    if not truth.leader:
        lines.append(("-", f"{_no_leader(truth)}, and only a leader can commit", "Raft §5.3"))
        return Explanation(title, tuple(lines))
    leader = world.member(truth.leader).raft
    leader_name = member_name(leader.id)
    if leader.log.matches(entry.index, entry.term):
        return _with_commit_rule(truth, leader, entry.index, Explanation(title, tuple(lines)))
    if world_queries.logs_conflict(world.member(member).raft, leader):
        lines.append(
            ("-", f"it conflicts with the log of {leader_name}, the newest leader", "Raft §5.3")
        )
    else:
        last_index = leader.log.last_index
        ends = f"the leader, {leader_name}, does not have it: its log ends at {last_index}"
        lines.append(("-", ends, "Raft §5.3"))
    undecided = f"it will be overwritten if {leader_name} commits an entry of term {leader.term}"
    lines.append((" ", undecided, "Raft §5.4.2, Figure 8"))
    return Explanation(title, tuple(lines))


def _with_commit_rule(
    truth: GroundTruth, leader: Raft, index: int, explanation: Explanation
) -> Explanation:
    """Add the leader's commit rule, applied to what it knows, and what it would take."""
    verdict = leader.config.rules.commit.verdict(collect_commit_facts(leader, index))
    lines = explanation.lines + verdict_lines(verdict)
    explanation = replace(explanation, lines=lines, verdict=verdict)
    if [clause.name for clause in verdict.unmet] == ["a quorum has stored it"]:
        return _with_missing_acks(truth, leader, index, explanation)
    if verdict.unmet:
        return _with_next_commit(truth, leader, explanation)
    return explanation


def _with_next_commit(truth: GroundTruth, leader: Raft, explanation: Explanation) -> Explanation:
    """Add what a leader needs for the first commit of its term, which covers all older entries."""
    log = leader.log
    if log.last_term != leader.term:
        advice = f"write to {member_name(leader.id)}: committing a new entry also commits this one"
        return replace(explanation, lines=(*explanation.lines, (" ", advice, "")))
    index = log.last_index
    while index > log.first_index and log.term_at(index - 1) == leader.term:
        index -= 1
    waiting = f"it waits for entry {index}, the first of term {leader.term}"
    explanation = replace(explanation, lines=(*explanation.lines, (" ", waiting, "")))
    return _with_missing_acks(truth, leader, index, explanation)


def _with_missing_acks(
    truth: GroundTruth, leader: Raft, index: int, explanation: Explanation
) -> Explanation:
    """Add the members whose acknowledgments of an entry the leader still needs."""
    copies = collect_commit_facts(leader, index).copies
    lines = list(explanation.lines)
    missing: set[int] = set()
    # A joint configuration needs a majority of each half. Otherwise `outgoing` is empty.
    for voters in (leader.configuration.voters, leader.configuration.outgoing):
        if not voters:
            continue
        silent = [voter for voter in voters if voter not in copies]
        acknowledged = len(voters) - len(silent)
        count = majority(len(voters)) - acknowledged
        able = tuple(voter for voter in silent if not truth.has_later_term(voter, leader.id))
        if count > 0:
            lines.append((" ", _describe_needed_acks(able or tuple(silent), count), ""))
            missing.update(silent)
    lines += [_replication_status(truth, leader.id, voter, index) for voter in sorted(missing)]
    if missing:
        for learner in leader.configuration.learners:
            lines.append(
                (" ", f"{member_name(learner)}: a learner does not count", "Thesis §4.2.1")
            )
    needs = tuple(voter for voter in sorted(missing) if not truth.has_later_term(voter, leader.id))
    return replace(explanation, lines=tuple(lines), needs=needs)


def _not_committed(truth: GroundTruth) -> str:
    if truth.is_complete:
        return "not committed"
    return "not known to be committed"


def _no_leader(truth: GroundTruth) -> str:
    if truth.world.setup.others_outside:
        return "this recording does not include a leader"
    if not world_queries.has_leader(truth.world):
        return "there is no leader"
    if not truth.has_quorum:
        return "there is no majority to elect a new leader"
    return "the majority has no leader"


def _describe_needed_acks(members: tuple[int, ...], count: int) -> str:
    """Say that `count` of these members must respond: `S2 or S3 must acknowledge it`."""
    names = [member_name(member) for member in members]
    if count >= len(names):
        subject = " and ".join(names)
    elif count == 1:
        *others, last = names
        subject = f"{', '.join(others)} or {last}"
    else:
        subject = f"{count} of {', '.join(names)}"
    return f"{subject} must acknowledge it"


def _replication_status(truth: GroundTruth, leader: int, member: int, index: int) -> Line:
    """Describe how far the entry, or its acknowledgment, has traveled."""
    world = truth.world
    name = member_name(member)
    leader_name = member_name(leader)
    if member == leader:
        return (" ", f"{name}: its own fsync has not completed", "Thesis §10.2.1")
    if world.setup.others_outside and member not in world.member_ids:
        return (" ", f"{name}: it is not in this recording", "")
    if not world.alive(member):
        return (" ", f"{name}: it is down", "")
    if world.paused(member):
        return (" ", f"{name}: it is paused", "")
    if truth.has_later_term(member, leader):
        rejects = f"it is in a later term, so it rejects {leader_name}'s entries"
        return (" ", f"{name}: {rejects}", "Raft §5.1")
    for packet in world.packets():
        message = packet.message
        stopped = packet.held or world.network.blocked(packet)
        how = "is held or blocked" if stopped else "is in flight"
        if packet.link == (leader, member) and _carries_entry(message, index):
            return (" ", f"{name}: the AppendEntries that carries it {how}", "")
        if packet.link == (member, leader) and _acknowledges(message, index):
            return (" ", f"{name}: its acknowledgment {how}", "")
    if {(leader, member), (member, leader)} & world.cuts:
        return (" ", f"{name}: the link is cut", "")
    theirs = world.member(member).raft.log
    ours = world.member(leader).raft.log
    if theirs.term_at(index) == ours.term_at(index) and theirs.durable_index < index:
        return (" ", f"{name}: its fsync has not completed", "Raft Figure 2")
    role = world_queries.raft_of(world, leader).role
    progress = role.progress.get(member) if isinstance(role, Leader) else None
    if progress is None:
        return (" ", f"{name}: {leader_name} does not replicate to it", "")
    indexes = f"match index {progress.match_index}, next index {progress.next_index}"
    return (" ", f"{name}: {indexes}", "")


def _carries_entry(message: Message, index: int) -> bool:
    return isinstance(message, AppendEntries) and any(e.index == index for e in message.entries)


def _acknowledges(message: Message, index: int) -> bool:
    if not isinstance(message, AppendEntriesReply):
        return False
    return message.index >= index and not message.rejected
