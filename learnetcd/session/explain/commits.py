"""Explanations of why an entry is or is not committed, and what would commit it.

    z=4 is not committed.
      - so far, S1 has it on disk (2 needed)                      Raft §5.3, §5.4.2
      + it is from the current term
        S2 or S3 must acknowledge it
        S2: the AppendEntries that carries it is in flight
        S3: the link is cut

Only a leader commits by counting replicas, so for a leader we apply its commit rule to what it
knows. A follower learns the commit index from the leader, so there the questions are whether the
leader has committed the entry and whether the follower has been informed.
"""

from __future__ import annotations

from learnetcd.core.raft.messages import AppendEntries, AppendEntriesReply, Message
from learnetcd.core.raft.raft import Raft
from learnetcd.core.raft.replication import collect_commit_facts
from learnetcd.core.raft.roles import Leader
from learnetcd.core.tracing import member_name
from learnetcd.session.explain.subjects import Explanation, Line, verdict_lines
from learnetcd.simulator import world_queries
from learnetcd.simulator.formatting import entry_text, payload_text
from learnetcd.simulator.world import World


def explain_entry(world: World, member: int, index: int) -> Explanation:
    """Explain why an entry is committed or applied."""
    if not world.alive(member):
        return _explain_down_member(world, member, index)
    raft = world_queries.raft_of(world, member)
    log, name = raft.log, member_name(member)
    if not log.first_index <= index <= log.commit_index:
        return explain_stalled_entry(world, member, index)
    text = payload_text(log.entry(index).payload)
    lines: list[Line] = []
    if isinstance(raft.role, Leader):
        lines += _explain_leader_commit(raft, index)
    else:
        leader = member_name(raft.leader) if raft.leader else "a leader"
        lines.append(
            ("+", f"{name} learned from {leader} that the commit index is {log.commit_index}",
             "Raft §5.3; Figure 2, AppendEntries step 5")
        )  # fmt: skip
    if index <= log.applied_index:
        lines.append(
            ("+", f"it is applied, so {name}'s clients can see it", "Raft Figure 2, lastApplied")
        )
    else:
        lines.append(("-", f"it is not applied yet, so {name}'s clients cannot see it", ""))
    guarantee = "so it can never be lost"
    if raft.config.rules.broken:
        guarantee = "but with a safety rule disabled, it can still be lost"
    return Explanation(f"{text} is committed on {name}, {guarantee}.", tuple(lines))


def _explain_leader_commit(raft: Raft, index: int) -> list[Line]:
    """Committed by counting, indirectly by a later entry (Raft §5.4.2), or by an earlier leader."""
    verdict = raft.config.rules.commit.verdict(collect_commit_facts(raft, index))
    if verdict.allowed:
        return list(verdict_lines(verdict))
    log = raft.log
    current_term_index = next(
        (i for i in range(index, log.commit_index + 1) if log.term_at(i) == raft.term), None
    )
    if current_term_index is not None:
        text = (
            f"committing entry {current_term_index}, from term {raft.term}, also committed all "
            "earlier entries"
        )
    else:
        text = f"it was committed before {member_name(raft.id)} became leader"
    return [("+", text, verdict.rule.citation)]


def _explain_down_member(world: World, member: int, index: int) -> Explanation:
    name = member_name(member)
    stored = world_queries.stored_state(world, member)
    entry = next((entry for entry in stored.entries if entry.index == index), None)
    if entry is None:
        return Explanation(f"{name} is down, and its disk has no entry {index}.")
    title = f"{name} is down. Its disk has {entry_text(entry)} at index {index}."
    remark = "after a restart, it learns from the leader whether that is committed"
    return Explanation(title, ((" ", remark, "Raft Figure 2"),))


def explain_stalled_entry(world: World, member: int, index: int) -> Explanation:
    """Explain why an entry is missing, not committed or not applied."""
    if not world.alive(member):
        return _explain_down_member(world, member, index)
    raft = world_queries.raft_of(world, member)
    log, name = raft.log, member_name(member)
    if index < log.first_index:
        return Explanation(
            f"Entry {index} is part of {name}'s snapshot at index {log.snapshot_index}."
        )
    if index > log.last_index:
        return _explain_missing_entry(world, raft, index)
    if index > log.commit_index:
        return _explain_uncommitted(world, raft, index)
    if index > log.applied_index:
        text = payload_text(log.entry(index).payload)
        lines: tuple[Line, ...] = (
            (" ", "it will be applied to the store next", "Raft Figure 2, lastApplied"),
        )
        return Explanation(f"{text} is committed on {name}, but not applied yet.", lines)
    return explain_entry(world, member, index)


def _explain_missing_entry(world: World, raft: Raft, index: int) -> Explanation:
    """Explain why a log ends before this index."""
    name, leader = member_name(raft.id), world_queries.leader_of_latest_term(world)
    title = f"{name} has no entry {index}: its log ends at {raft.log.last_index}."
    if not leader or leader == raft.id:
        reason = f"{name} is the leader and has no more writes" if leader else "there is no leader"
        return Explanation(title, ((" ", reason, ""),))
    their_log = world_queries.raft_of(world, leader).log
    if index > their_log.last_index:
        ends = f"neither does the leader, {member_name(leader)}: it ends at {their_log.last_index}"
        return Explanation(title, ((" ", ends, ""),))
    return Explanation(title, (_replication_status(world, leader, raft.id, index),))


def _explain_uncommitted(world: World, raft: Raft, index: int) -> Explanation:
    """Explain with the rule of the leader, which alone can commit it."""
    if isinstance(raft.role, Leader):
        return _explain_commit_rule(world, raft, index)
    name, entry = member_name(raft.id), raft.log.entry(index)
    text, leader = payload_text(entry.payload), world_queries.leader_of_latest_term(world)
    title = f"{text} is not committed on {name}."
    if not leader:
        return Explanation(
            title, (("-", "there is no leader, and only a leader can commit", "Raft §5.3"),)
        )
    theirs, sender = world_queries.raft_of(world, leader), member_name(leader)
    their_term = theirs.log.term_at(index)
    if their_term == entry.term:
        if theirs.log.commit_index >= index:
            return Explanation(title, (*_explain_unknown_commit(world, theirs, raft.id, index),))
        found = _explain_commit_rule(world, theirs, index)
        return Explanation(title, found.lines, found.verdict, found.needs)
    end = theirs.log.last_index
    if index > end and raft.log.term_at(end) != theirs.log.term_at(end):
        before = (
            f"it follows entry {end}, which conflicts with {sender}'s log: both will be removed"
        )
        return Explanation(title, (("-", before, "Raft Figure 2, AppendEntries step 3"),))
    if their_term is None:
        ends = f"the leader, {sender}, does not have it: its log ends at {theirs.log.last_index}"
        return Explanation(title, (("-", ends, "Raft §5.3"),))
    other = (
        entry_text(theirs.log.entry(index))
        if index >= theirs.log.first_index
        else "a different entry"
    )
    conflict = f"the leader, {sender}, has {other} at that index, so this will be removed"
    return Explanation(title, (("-", conflict, "Raft §5.3; Figure 2, AppendEntries step 3"),))


def _explain_unknown_commit(world: World, leader: Raft, member: int, index: int) -> list[Line]:
    name, sender = member_name(member), member_name(leader.id)
    lines: list[Line] = [
        ("+", f"the leader, {sender}, has committed it", "Raft §5.3"),
        ("-", f"{name} has not learned that yet", "Raft Figure 2, AppendEntries step 5"),
    ]
    if (leader.id, member) in world.cuts:
        lines.append((" ", f"the link from {sender} to {name} is cut", ""))
    else:
        commit = leader.log.commit_index
        lines.append((" ", f"{sender}'s next message will carry commit index {commit}", ""))
    return lines


def _explain_commit_rule(world: World, leader: Raft, index: int) -> Explanation:
    """Apply the leader's commit rule to what it knows, and say what it would take."""
    facts = collect_commit_facts(leader, index)
    verdict = leader.config.rules.commit.verdict(facts)
    lines = list(verdict_lines(verdict))
    voters = leader.configuration.voters
    missing = tuple(voter for voter in voters if voter not in facts.copies)
    unmet = [clause.name for clause in verdict.unmet]
    needs: tuple[int, ...] = ()
    if "a quorum has stored it" in unmet:
        needs = missing
        lines.append((" ", _describe_needed_acks(missing, facts.needed - len(facts.copies)), ""))
        lines += [_replication_status(world, leader.id, voter, index) for voter in missing]
    elif unmet:
        name = member_name(leader.id)
        lines.append((" ", f"write to {name}: committing a new entry also commits this one", ""))
    newest = world_queries.leader_of_latest_term(world)
    if newest != leader.id:
        term = world_queries.raft_of(world, newest).term
        lines.append(
            (" ", f"{member_name(leader.id)} does not know yet that {member_name(newest)} leads "
             f"term {term}", "Raft §5.1")
        )  # fmt: skip
    text = payload_text(leader.log.entry(index).payload)
    return Explanation(f"{text} is not committed.", tuple(lines), verdict, needs)


def _describe_needed_acks(members: tuple[int, ...], count: int) -> str:
    """`S2 or S3 must acknowledge it`, `2 of S2, S3, S4 must acknowledge it`."""
    names = [member_name(member) for member in members]
    if count >= len(names):
        subject = " and ".join(names)
    elif count == 1:
        subject = " or ".join([", ".join(names[:-1]), names[-1]]) if len(names) > 1 else names[0]
    else:
        subject = f"{count} of {', '.join(names)}"
    return f"{subject} must acknowledge it"


def _replication_status(world: World, leader: int, member: int, index: int) -> Line:
    """Describe how far the entry, or its acknowledgment, has traveled."""
    name, sender = member_name(member), member_name(leader)
    if member == leader:
        return (" ", f"{name}: its own fsync has not completed", "Thesis §10.2.1")
    if not world.alive(member):
        return (" ", f"{name}: it is down", "")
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
    theirs, ours = world.member(member).raft.log, world.member(leader).raft.log
    if theirs.term_at(index) == ours.term_at(index) and theirs.durable_index < index:
        return (" ", f"{name}: its fsync has not completed", "Raft Figure 2")
    progress = getattr(world_queries.raft_of(world, leader).role, "progress", {}).get(member)
    if progress is None:
        return (" ", f"{name}: {sender} does not replicate to it", "")
    indexes = f"match index {progress.match_index}, next index {progress.next_index}"
    return (" ", f"{name}: {indexes}", "")


def _carries_entry(message: Message, index: int) -> bool:
    return isinstance(message, AppendEntries) and any(e.index == index for e in message.entries)


def _acknowledges(message: Message, index: int) -> bool:
    if not isinstance(message, AppendEntriesReply):
        return False
    return message.index >= index and not message.rejected
