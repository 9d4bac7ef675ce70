"""`Cluster`'s durations, as the tiny edition's two constants and the simulator's latency."""

from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.hooks import arguments
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.world import TICK_MS

MESSAGES_PER_TICK = 4
"""A message always arrives before the next tick, so a write's whole exchange must fit into one."""


def with_timing(
    sources: Sources, election_ms: object, heartbeat_ms: object, latency_ms: object
) -> Sources:
    """Check the arguments of `TinyCluster`. None leaves a constant as the code has it."""
    tick_ms = None
    if heartbeat_ms is not None:
        tick_ms = arguments.whole_number("heartbeat_ms", heartbeat_ms, low=1)
    interval_ms = tick_ms or TICK_MS
    ticks = None if election_ms is None else _election_ticks(election_ms, interval_ms)
    if (tick_ms or ticks) and (sources.raft or sources.member):
        raise UserError("The timeouts cannot change a class that is given as raft= or member=.")
    shortest_ms, longest_ms = arguments.duration_range("latency_ms", latency_ms)
    limit_ms = interval_ms // MESSAGES_PER_TICK
    if longest_ms > limit_ms:
        raise UserError(
            f"latency_ms must be at most {limit_ms}, a quarter of heartbeat_ms, not {longest_ms}. "
            "For slower links, use learnetcd.Cluster."
        )
    latency = (shortest_ms, longest_ms)
    return replace(sources, tick_ms=tick_ms, election_ticks=ticks, latency_ms=latency)


def _election_ticks(election_ms: object, tick_ms: int) -> int:
    low, high = arguments.duration_range("election_timeout_ms", election_ms)
    ticks, rest = divmod(low, tick_ms)
    if rest or ticks < 2 or not 2 * low - tick_ms <= high <= 2 * low:
        raise UserError(
            "The tiny edition's election timeout is from n to 2n heartbeat intervals, with n at "
            f"least 2. Expected a pair such as ({3 * tick_ms}, {6 * tick_ms}), not {election_ms}."
        )
    return ticks
