"""What the client and the recipes need to know about a simulation, so that its runs repeat."""

from random import Random, SystemRandom

from learnetcd.util.seeded_random import seeded_random


def is_simulated() -> bool:
    """Whether the program runs in simulated time, in which the machine's clocks mean nothing."""
    return seeded_random.get() is not None


def random_source() -> Random:
    """Return the simulation's source of random numbers, or else the operating system's."""
    return seeded_random.get() or SystemRandom()
