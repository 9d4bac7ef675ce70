"""Changes: how far one press of `n` advances, and what it reports.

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

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.tracing import member_name
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Decision, PassTime
from learnetcd.simulator.sentences import intervention_sentence
from learnetcd.simulator.step_sizes import Lookahead, finish_current_millisecond, max_wait_ms
from learnetcd.simulator.world import World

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
    """The facts of all members."""
    return {member: _summarize_member(world, member) for member in world.member_ids}


def _summarize_member(world: World, member: int) -> MemberSummary:
    if not world.alive(member):
        return MemberSummary("down", 0, "", "", 0, 0)
    raft = world.member(member).raft
    log, end = raft.log, raft.log.durable_index
    return MemberSummary(
        role="paused" if world.paused(member) else world_queries.role_name(world, member),
        term=raft.term,
        vote=member_name(raft.vote) if raft.vote != NO_MEMBER else "none",
        disk=f"{end}@{log.term_at(end)}" if end else "empty",
        snapshot=log.snapshot_index,
        committed=log.commit_index,
    )


def plan_next_change(world: World, recorded: Iterable[Decision] = ()) -> tuple[list[Decision], str]:
    """List the decisions up to the next change, following the `recorded` ones first.

    Also returns a description of the action that caused the change, or "" if there was none.
    """
    scout, before = Lookahead(world, recorded), member_summaries(world)
    until, recorded_until = world.now + max_wait_ms(world), world.now + RECORDED_WAIT_MS
    while (decision := scout.next()) is not None:
        if scout.world.now >= (recorded_until if scout.is_replaying else until):
            break
        is_automatic = isinstance(decision, PassTime) or world_queries.is_automatic(
            scout.world, decision
        )
        scout.decide(decision)
        if not is_automatic or member_summaries(scout.world) != before:
            finish_current_millisecond(scout, set(scout.world.member_ids))
            if is_automatic:
                break
            return scout.decisions, intervention_sentence(scout.world, decision) or decision.text()
    return scout.decisions, ""


# --- in words -------------------------------------------------------------------------------------


def describe_changes(before: dict[int, MemberSummary], after: dict[int, MemberSummary]) -> str:
    """`S2: role follower → candidate, term 0 → 1; S3: ...`; empty if nothing did."""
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
