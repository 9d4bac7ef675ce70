"""Changes: how far one press of `n` (next change) advances the cluster, and what it reports.

    n    S2: role follower → candidate, term 0 → 1, vote none → S2
    n    S1: term 0 → 1, vote none → S2
    n    S2: role candidate → leader

One press advances until some member's role, term, vote, durable log or commit index changes, and
then finishes everything else due in the same millisecond. A recorded action, such as a partition,
counts as a change in itself. If nothing changes for two election timeouts, the press stops and
`explain_no_change` suggests what to try. On a recorded run it waits longer, since a change may
still be coming, and stops at the end of the run.

This is finer than the `CHANGE` step size used by scenes and `forward` (see `simulator.step_sizes`),
which stops only at elections, commits and other landmarks.
"""

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Decision, PassTime
from learnetcd.stepping.simulator.sentences import intervention_sentence
from learnetcd.stepping.simulator.step_sizes import (
    Lookahead,
    finish_current_millisecond,
    max_wait_ms,
)
from learnetcd.stepping.simulator.world import World

RECORDED_WAIT_MS = 60_000
"""The longest wait on a recorded run."""

END_OF_SCRIPT_NOTICE = "The script ends here. From now on, n lets the cluster run on its own."


class MemberSummary(NamedTuple):
    """The fields compared for each member. `describe_changes` prints their names."""

    role: str
    term: int
    vote: str
    disk: str
    """The last log entry that is durable, as `3@2`."""
    snapshot: int
    committed: int


def member_summaries(world: World) -> dict[int, MemberSummary]:
    """Summarize every member."""
    return {member: _summarize_member(world, member) for member in world.member_ids}


def _summarize_member(world: World, member: int) -> MemberSummary:
    if not world.alive(member):
        return MemberSummary(role="down", term=0, vote="", disk="", snapshot=0, committed=0)
    raft = world.member(member).raft
    log = raft.log
    role = "paused" if world.paused(member) else world_queries.role_name(world, member)
    vote = "none" if raft.vote == NO_MEMBER else member_name(raft.vote)
    disk = f"{log.durable_index}@{log.term_at(log.durable_index)}" if log.durable_index else "empty"
    return MemberSummary(role, raft.term, vote, disk, log.snapshot_index, log.commit_index)


def plan_next_change(world: World, recorded: Iterable[Decision] = ()) -> tuple[list[Decision], str]:
    """List the decisions up to the next change, following the `recorded` ones first.

    Also returns a description of the action that caused the change, or "" if there was none.
    """
    lookahead = Lookahead(world, recorded)
    before = member_summaries(world)
    free_deadline = world.now + max_wait_ms(world)
    replay_deadline = world.now + RECORDED_WAIT_MS
    while (decision := lookahead.next()) is not None:
        deadline = replay_deadline if lookahead.is_replaying else free_deadline
        if lookahead.world.now >= deadline:
            break
        is_action = is_intervention(lookahead.world, decision)
        lookahead.decide(decision)
        if is_action or member_summaries(lookahead.world) != before:
            finish_current_millisecond(lookahead, set(lookahead.world.member_ids))
            if not is_action:
                break
            description = intervention_sentence(lookahead.world, decision) or decision.text()
            return lookahead.decisions, description
    return lookahead.decisions, ""


def is_intervention(world: World, decision: Decision) -> bool:
    """Whether a decision is an intervention, which would not have happened by itself."""
    return not isinstance(decision, PassTime) and not world_queries.is_automatic(world, decision)


# --- in words -------------------------------------------------------------------------------------


def describe_changes(before: dict[int, MemberSummary], after: dict[int, MemberSummary]) -> str:
    """Describe what changed, as in `S2: term 0 → 1; S3: ...`; empty if nothing did."""
    return "; ".join(
        f"{member_name(member)}: {_describe_difference(before.get(member), now)}"
        for member, now in after.items()
        if now != before.get(member)
    )


def _describe_difference(before: MemberSummary | None, now: MemberSummary) -> str:
    if before is None:
        return "a new member"
    if "down" in (before.role, now.role):
        return f"role {before.role} → {now.role}"
    pairs = zip(MemberSummary._fields, before, now, strict=True)
    return ", ".join(f"{name} {old} → {new}" for name, old, new in pairs if old != new)


def explain_no_change(world: World, waited_ms: int) -> str:
    """Explain why nothing changed, and suggest actions that would cause a change."""
    if not world.alive_ids:
        return "Nothing can change, because all members are down. U restarts the selected one."
    leader = world_queries.leader_of_latest_term(world)
    reason = "nothing is scheduled"
    if leader:
        reason = f"{member_name(leader)} is the leader and only sends heartbeats"
    return (
        f"Nothing has changed for {waited_ms:,} ms: {reason}. Try a write (P), a crash (K), a "
        "partition (C) or a timeout (T)."
    )
