"""A run's client histories: the operations on each key, and whether they are linearizable.

    /x    c1 put 1, c3 put 2, c4 get: 1        not linearizable: c4 can't be placed
    /y    c2 put 1                             linearizable: c2

Writes and linearizable reads are checked first. If they pass, local reads are checked too: they
guarantee nothing, but a stale read is worth showing.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.histories.history import (
    KeyVerdict,
    Operation,
    check_histories,
    key_histories,
    replay_with_recorder,
)
from learnetcd.simulator.histories.v3_history import v3_histories
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.world import World


def check_client_histories(setup: Setup, decisions: Iterable[Decision]) -> tuple[KeyVerdict, ...]:
    """The history of each key with its verdict; the ones that are not linearizable come first."""
    world, recorder = replay_with_recorder(setup, decisions)

    def check_keys(*, local_reads: bool) -> dict[str, KeyVerdict]:
        v2 = key_histories(world, recorder, plain_reads=local_reads)
        v3 = v3_histories(world, recorder, plain_reads=local_reads)
        return {history.key: history for history in _check(world, v2 | v3)}

    by_key = check_keys(local_reads=False)
    for key, history in check_keys(local_reads=True).items():
        # A broken guarantee matters more than a stale local read, so it is never replaced.
        if key not in by_key or _is_linearizable(by_key[key]):
            by_key[key] = history
    ordered = sorted(by_key.values(), key=lambda history: (_is_linearizable(history), history.key))
    return tuple(ordered)


def _is_linearizable(history: KeyVerdict) -> bool:
    return history.verdict.stuck is None


def _check(world: World, histories: dict[str, list[Operation]]) -> Iterator[KeyVerdict]:
    """Check each key by the clock, and then by the order of the steps within a millisecond.

    A program sends its next request in the millisecond in which the last one returns. By the clock
    alone the two would overlap, which would excuse a stale read.
    """
    for history in check_histories(histories):
        if _is_linearizable(history):
            history = _find_exact_violation(world, history) or history
        yield history


def _find_exact_violation(world: World, history: KeyVerdict) -> KeyVerdict | None:
    """Check a key again with exact times, and report any violation with the original times."""
    exact = [_with_exact_times(world, operation) for operation in history.operations]
    (checked,) = check_histories({history.key: exact})
    if checked.verdict.stuck is None:
        return None
    original = dict(zip(exact, history.operations, strict=True))
    order = tuple(original[operation] for operation in checked.verdict.order)
    verdict = replace(checked.verdict, order=order, stuck=original[checked.verdict.stuck])
    return history._replace(verdict=verdict)


def _with_exact_times(world: World, operation: Operation) -> Operation:
    """Add a fraction of a millisecond to an operation's times, so that step order breaks ties."""
    if operation.returned is None:  # an expiry, which has no client
        return operation
    record = world.clients[int(operation.client.removeprefix("c"))]
    last_step = world.step
    if record.outcome in ("done", "refused") and operation.returned == record.answered_at:
        last_step = record.answered_in
    step_ms = 1 / (world.step + 1)  # all steps together add less than one millisecond
    return replace(
        operation,
        called=operation.called + record.asked_in * step_ms,
        returned=operation.returned + last_step * step_ms,
    )
