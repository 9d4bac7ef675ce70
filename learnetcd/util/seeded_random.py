"""The source of random numbers of a simulated program, which makes its runs repeat."""

from contextvars import ContextVar
from random import Random

seeded_random: ContextVar[Random | None] = ContextVar("seeded_random", default=None)
"""Set by `Cluster.run_program`."""
