"""A run's client histories: the operations on each key, and whether they are linearizable.

    /x    c1 put 1, c3 put 2, c4 get: 1        not linearizable: c4 can't be placed
    /y    c2 put 1                             linearizable: c2

Writes and linearizable reads are checked first. If they pass, local reads are checked too: they
guarantee nothing, but a stale read is worth showing.
"""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.histories.history import KeyVerdict, check_histories, replay_with_recorder
from learnetcd.simulator.histories.history import key_histories as histories_of
from learnetcd.simulator.histories.v3_history import v3_histories
from learnetcd.simulator.setup import Setup


def check_client_histories(setup: Setup, decisions: Iterable[Decision]) -> tuple[KeyVerdict, ...]:
    """The history of each key with its verdict; the ones that are not linearizable come first."""
    world, witness = replay_with_recorder(setup, decisions)
    promised = histories_of(world, witness) | v3_histories(world, witness)
    linearizable_reads = {history.key: history for history in check_histories(promised)}
    everything = histories_of(world, witness, plain_reads=True)
    everything |= v3_histories(world, witness, plain_reads=True)
    with_local_reads = {history.key: history for history in check_histories(everything)}
    violations = {
        key: history
        for key, history in linearizable_reads.items()
        if history.verdict.stuck is not None
    }
    by_key = linearizable_reads | with_local_reads | violations
    return tuple(
        sorted(by_key.values(), key=lambda history: (history.verdict.stuck is None, history.key))
    )
