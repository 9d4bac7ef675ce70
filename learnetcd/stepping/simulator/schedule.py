"""The default scheduler, which runs a cluster until a condition holds.

    run(world, until=world_queries.has_leader)      # execute decisions as they become due

Left out: randomness. The decisions that `run` makes depend only on the world, whereas
`checks.random_runs.random_scheduler` picks them at random.
"""

from collections.abc import Callable

from learnetcd.stepping.simulator.world import World


def run(world: World, until: Callable[[World], bool], *, max_steps: int = 100_000) -> bool:
    """Execute due decisions until the condition holds. Return False if it is not reached."""
    for _ in range(max_steps):
        if until(world):
            return True
        decision = world.next_decision()
        if decision is None:
            return False
        world.decide(decision)
    return until(world)
