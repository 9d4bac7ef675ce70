"""The faults and elections that would pass unseen behind a board."""

from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Pause, Resume
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.pictures import INSIDE, MEMORY

SHOWS_ELECTION = "The picture is now Cluster, because the members need a leader."
SHOWS_TIMERS = "The picture is now Cluster, which shows the election timers."
SHOWS_EFFECT = "The picture is now {}, which shows what commands do."
SHOWS_FAULTS = "The picture is now Cluster, which shows faults and elections."


def is_hidden_fault_or_election(step: Step, picture: str, member: int) -> bool:
    """Whether a board about a member leaves out a step's fault or election."""
    if step.cause is None:
        return False
    if step.cause.kind in ("crash", "restart"):
        return picture not in (MEMORY, INSIDE) or member != step.cause.member
    is_pause = isinstance(step.decision, Pause | Resume)
    return is_pause or step.cause.kind in ("partition", "heal", "timeout", "elected")


def hides_next_election(world: World, picture: str) -> bool:
    """Whether a board has nothing to show before an election. A recovery needs no leader."""
    return not (picture == MEMORY or world.clients.pending or world_queries.can_commit(world))
