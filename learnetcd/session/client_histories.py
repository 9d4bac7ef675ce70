"""The client histories of a run: the operations on each key, and whether they are linearizable.

    /x    c1 put 1, c3 put 2, c4 get: 1        not linearizable: c4 can't be placed
    /y    c2 put 1                             linearizable: c2

Writes, and reads that promise a fresh value, are judged first. Where they are linearizable, plain
reads are judged as well: a plain read promises nothing, but a stale one is worth seeing.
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
