"""A run's client histories: the operations on each key, and whether they are linearizable.

    /x    c1 put 1, c3 put 2, c4 get: 1        not linearizable: c4 can't be placed
    /y    c2 put 1                             linearizable: c2

Writes and linearizable reads are checked first. If they pass, local reads are checked too: they
guarantee nothing, but a stale read is worth showing.
"""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.histories.history import Judged, judged, witnessed
from learnetcd.simulator.histories.history import histories as histories_of
from learnetcd.simulator.histories.v3_history import v3_histories
from learnetcd.simulator.setup import Setup


def histories(setup: Setup, decisions: Iterable[Decision]) -> tuple[Judged, ...]:
    """The history of each key with its verdict; the ones that are not linearizable come first."""
    world, witness = witnessed(setup, decisions)
    promised = histories_of(world, witness) | v3_histories(world, witness)
    fresh = {one.key: one for one in judged(promised)}
    plain = {one.key: one for one in judged(histories_of(world, witness, plain_reads=True))}
    wrong = {key: one for key, one in fresh.items() if one.verdict.stuck is not None}
    found = fresh | plain | wrong
    return tuple(sorted(found.values(), key=lambda one: (one.verdict.stuck is None, one.key)))
