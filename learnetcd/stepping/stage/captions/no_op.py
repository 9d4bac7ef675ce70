"""A new leader's no-op as one beat, for a class that has not been introduced to it.

    parts    elected | late-vote  stored  commit  stored  commit-learned | append ...
    beats    elected |--------------- S2 commits a no-op ----------------| append ...

Only a lecture's detours use this. Elsewhere, the no-op is replicated like any other entry.
"""

from collections.abc import Sequence

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language.storyboard import Caption
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.steps.spans import Span, next_decisions, recorded_span

WHY = (
    "A leader commits entries from earlier terms only together with one from its own. It appends "
    "an empty entry at once, so that they do not have to wait for the next write."
)


def plan_no_op(world: World, *, shows_disks: bool) -> list[Decision]:
    """The cluster's next decisions, as far as they only replicate a no-op."""
    decisions: list[Decision] = []
    while _no_op_index(world) and (part := next_decisions(world, shows_disks=shows_disks)):
        span = recorded_span(world, part, shows_disks=shows_disks)
        if not belongs_to_no_op(span):
            break
        decisions += [step.decision for step in span.steps]
        world = span.after
    return decisions


def belongs_to_no_op(span: Span) -> bool:
    """Whether a span replicates the leader's no-op, or is a minor event before that commits."""
    index = _no_op_index(span.before)
    causes = [step.cause for step in span.causes if step.cause]
    if not index or not causes:
        return False
    members = [cause.member for cause in causes]
    match causes[0].kind:
        case "stored":
            return all(_stores_only(span, member, index) for member in members)
        case "commit" | "commit-learned":
            return all(
                world_queries.commit_index(span.after, member) == index for member in members
            )
        case "late-vote" | "follow" | "ack" | "append":
            leader = world_queries.leader_of_latest_term(span.before)
            return world_queries.commit_index(span.before, leader) < index
    return False


def no_op_caption(spans: Sequence[Span]) -> Caption | None:
    """The caption of consecutive spans that belong to a no-op; None if all of them are minor."""
    before = spans[0].before
    leader = world_queries.leader_of_latest_term(before)
    name = member_name(leader)
    kinds = {step.cause.kind for span in spans for step in span.causes if step.cause}
    if "commit" in kinds:
        kind = "commit"
        text = f"{name} commits a no-op: the empty entry with which a leader begins its term."
        if world_queries.commit_index(before, leader) < _no_op_index(before) - 1:
            text = f"{name} commits a no-op, a new leader's empty entry, and all entries before it."
    elif "stored" in kinds:
        kind = "stored"
        text = f"{name} replicates a no-op: the empty entry with which a leader begins its term."
    else:
        return None
    return Caption(before.step + 1, spans[-1].after.step, text, WHY, kind=kind)


def _no_op_index(world: World) -> int:
    """The index of the no-op with which the latest leader began its term; 0 if there is none."""
    leader = world_queries.leader_of_latest_term(world)
    if not leader:
        return 0
    raft = world.member(leader).raft
    compacted = world_queries.last_compacted(world, leader)
    for entry in raft.log.entries(compacted + 1, raft.log.last_index):
        if entry.term == raft.term:
            return entry.index if entry.payload == b"" else 0
    return 0


def _stores_only(span: Span, member: int, index: int) -> bool:
    had_the_rest = world_queries.last_index(span.before, member) == index - 1
    return had_the_rest and world_queries.last_index(span.after, member) == index
