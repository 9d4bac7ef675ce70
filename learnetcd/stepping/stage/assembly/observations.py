"""A frame with the stores, and with what its requests wait for."""

from dataclasses import replace

from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.stores import stores_in
from learnetcd.stepping.stage.reasons.needs import needs_in
from learnetcd.stepping.stage.steps.memory import Memory
from learnetcd.view_model.facts.meters import with_commit_meters
from learnetcd.view_model.model import Frame


def with_observations(frame: Frame, world: World, memory: Memory) -> Frame:
    """Add both to the frame of a world."""
    stores = stores_in(frame, world, memory.furthest)
    frame = replace(frame, stores=stores, needs=needs_in(frame, world, memory.lost_writes))
    return with_commit_meters(frame)  # beside the stores, a meter may name its entry differently
