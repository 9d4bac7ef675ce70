"""Changes: how far one press of `n` advances, and what it reports.

    n    S2: role follower → candidate, term 0 → 1, vote none → S2
    n    S1: term 0 → 1, vote none → S2
    n    S2: role candidate → leader

One press advances until some member's role, term, vote, durable log or commit index changes, and
then finishes everything else due in the same millisecond. A recorded action, such as a partition,
counts as a change in itself. If nothing changes for two election timeouts, the press stops and
`nothing_changed` suggests what to try. On a recorded run it waits longer, since a change may still
be coming, and stops at the end of the run.

This is finer than the `CHANGE` step size used by scenes and `forward` (see `simulator.grains`),
which stops only at elections, commits and other landmarks.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.tracing import member_name
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Decision, PassTime
from learnetcd.simulator.grains import Scout
from learnetcd.simulator.sentences import act_sentence
from learnetcd.simulator.world import World

RECORDED_WAIT_MS = 60_000
"""The longest wait on a recorded run."""

END_OF_RECORDED = "The script ends here. From now on, n lets the cluster run on its own."


class Facts(NamedTuple):
    """The fields compared for each member. `what_changed` prints their names."""

    role: str
    term: int
    vote: str
    disk: str
    """The last log entry that is durable, as `3@2`."""
    snapshot: int
    committed: int


def facts(world: World) -> dict[int, Facts]:
    """The facts of all members."""
    return {member: _facts_of(world, member) for member in world.member_ids}


def _facts_of(world: World, member: int) -> Facts:
    if not world.alive(member):
        return Facts("down", 0, "", "", 0, 0)
    raft = world.member(member).raft
    log, end = raft.log, raft.log.durable_index
    return Facts(
        role="paused" if world.paused(member) else world_queries.role_name(world, member),
        term=raft.term,
        vote=member_name(raft.vote) if raft.vote != NO_MEMBER else "none",
        disk=f"{end}@{log.term_at(end)}" if end else "empty",
        snapshot=log.snapshot_index,
        committed=log.commit_index,
    )


def plan(world: World, recorded: Iterable[Decision] = ()) -> tuple[list[Decision], str]:
    """List the decisions up to the next change, following the `recorded` ones first.

    Also returns a description of the action that caused the change, or "" if there was none.
    """
    scout, before = Scout(world, recorded), facts(world)
    until, recorded_until = world.now + longest_wait_ms(world), world.now + RECORDED_WAIT_MS
    while (decision := scout.next()) is not None:
        if scout.world.now >= (recorded_until if scout.follows else until):
            break
        by_itself = isinstance(decision, PassTime) or world_queries.happens_by_itself(
            scout.world, decision
        )
        scout.decide(decision)
        if not by_itself or facts(scout.world) != before:
            _finish_instant(scout)
            act = "" if by_itself else act_sentence(scout.world, decision) or decision.text()
            return scout.decisions, act
    return scout.decisions, ""


def longest_wait_ms(world: World) -> int:
    """Two election timeouts."""
    configs = [world.config(member) for member in world.member_ids]
    return 2 * max(config.election_ticks * config.tick_ms for config in configs)


def _finish_instant(scout: Scout) -> None:
    """Finish what is due in this millisecond, and then the work of disks and stores."""
    now = scout.world.now
    while decision := scout.find(lambda due: due.at <= now):
        scout.decide(decision)
    while decision := world_queries.local_work(scout.world, scout.world.member_ids):
        if scout.follows and decision != scout.next_recorded:
            return
        scout.decide(decision)


# --- in words -------------------------------------------------------------------------------------


def what_changed(before: dict[int, Facts], after: dict[int, Facts]) -> str:
    """`S2: role follower → candidate, term 0 → 1; S3: ...`; empty if nothing did."""
    return "; ".join(
        f"{member_name(member)}: {_difference(before.get(member), now)}"
        for member, now in after.items()
        if now != before.get(member)
    )


def _difference(before: Facts | None, now: Facts) -> str:
    if before is None:
        return "a new member"
    if "down" in (before.role, now.role):
        return f"role {before.role} → {now.role}"
    pairs = zip(Facts._fields, before, now, strict=True)
    return ", ".join(f"{name} {old} → {new}" for name, old, new in pairs if old != new)


def nothing_changed(world: World, waited_ms: int) -> str:
    """Explain why nothing changed, and suggest actions that would cause a change."""
    if not world.alive_ids:
        return "Nothing can change, because all members are down. U restarts the selected one."
    leader = world_queries.leader_of_latest_term(world)
    why = (
        (f"{member_name(leader)} is the leader and only sends heartbeats")
        if leader
        else ("nothing is scheduled")
    )
    return (
        f"Nothing has changed for {waited_ms:,} ms: {why}. Try a write (P), a crash (K), a "
        "partition (C) or a timeout (T)."
    )
