"""A run's client histories: the operations on each key, and whether they are linearizable.

    /x    c1 put 1, c3 put 2, c4 get: 1        not linearizable: c4 can't be placed
    /y    c2 put 1                             linearizable: c2

Writes and linearizable reads are checked first. If they pass, local reads are checked too: they
guarantee nothing, but a stale read is worth showing.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import product
from typing import TypeAlias

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.histories.history import (
    ApplyRecorder,
    KeyVerdict,
    Operation,
    check_histories,
    key_histories,
    replay_with_recorder,
)
from learnetcd.stepping.simulator.histories.v3_history import V3History, v3_operations
from learnetcd.stepping.simulator.histories.v3_linearizability import (
    V3Verdict,
    check_guarantees,
    check_v3,
)
from learnetcd.stepping.simulator.histories.v3_operation import V3Operation, parts_of
from learnetcd.stepping.simulator.setup import V3, Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.util.linearizability import Linearizable
from learnetcd.util.text import bytes_to_text, text_to_bytes

Verdict: TypeAlias = KeyVerdict | V3Verdict

MAX_SUGGESTIONS = 10


class ClientHistories:
    """The histories of one run. Asking for one that cannot be judged raises `UserError`."""

    def __init__(self, setup: Setup, decisions: Iterable[Decision]) -> None:
        """Replay the run."""
        world, recorder = replay_with_recorder(setup, decisions)
        requests = [record.request for record in world.clients.values()]
        self._v2_keys = {request.key for request in requests if isinstance(request, KeyRequest)}
        self._v2 = _check_v2(world, recorder)
        # A local read of a directory leaves its keys with a history that lacks this read.
        self._complete_v2_keys = set(key_histories(world, recorder, plain_reads=True))
        messages = (request.message for request in requests if isinstance(request, V3Request))
        self._v3_keys = {part.key for message in messages for part in parts_of(message)}
        self._v3 = V3History(v3_operations(world, recorder.v3.writes))
        self._imported_keys = sorted(recorder.v3.imported_keys)
        # The two APIs have separate stores, so label the keys wherever they could pass for v2 keys.
        self._v3_label = "v3 " if self._v2_keys or setup.api != V3 else ""

    def is_linearizable(self, key: str | None) -> bool:
        """Whether the history of a key is linearizable or, with None, that of the whole run."""
        histories = self._of_stores() if key is None else [self.of_key(key)]
        if not all(map(_is_linearizable, histories)):
            return False
        if key is None:
            self._require_v2_model(self._v2_keys)
        else:
            self._require_v2_model(self._v2_keys & {histories[0].key})
        for history in histories:
            if history.verdict.finding is Linearizable.UNKNOWN:
                raise UserError(f"{history.key!r} has too many concurrent requests to decide.")
        return True

    def of_key(self, key: str) -> Verdict:
        """The history of a key. If both stores have it, that is the one with a violation."""
        histories: list[Verdict] = []
        path = "/" + key.strip("/")
        if path in self._v2:
            histories.append(self._v2[path])
        v3_key = text_to_bytes(key.removeprefix(self._v3_label))
        operations = self._v3.of_key(v3_key)
        if operations or v3_key in self._v3_keys:  # its requests may all have failed
            histories.append(self._check_v3(self._v3_name(v3_key), operations))
        if histories:
            return min(histories, key=_is_linearizable)
        self._require_v2_model(self._v2_keys & {path})
        message = f"There is no history for the key {key!r}. It has had no request."
        if self.keys:
            message += f" Choose from: {', '.join(self.keys[:MAX_SUGGESTIONS])}."
        raise UserError(message)

    @property
    def keys(self) -> list[str]:
        """The keys that requests name."""
        return [*sorted(self._v2_keys), *map(self._v3_name, self._v3.keys)]

    def most_relevant(self) -> Verdict:
        """A history with a violation if there is one, or else the first."""
        histories = self._of_stores()
        if not histories:
            self._require_v2_model(self._v2_keys)
            raise UserError("There are no client operations to check.")
        return min(histories, key=_is_linearizable)

    def by_key(self) -> tuple[Verdict, ...]:
        """The history of each key that can be judged, those with a violation first."""
        histories: list[Verdict] = list(self._v2.values())
        for key in self._v3.keys:
            operations = self._v3.of_key(key)
            if operations and not self._describe_imported_key(operations):
                histories.append(self._check_v3(self._v3_name(key), operations))
        histories.sort(key=lambda history: (_is_linearizable(history), history.key))
        return tuple(histories)

    def _of_stores(self) -> list[Verdict]:
        """The history of each v2 key, and one for the whole v3 store."""
        histories: list[Verdict] = [self._v2[key] for key in sorted(self._v2)]
        if keys := self._v3.keys:
            name = self._v3_name(keys[0]) if len(keys) == 1 else f"all {self._v3_label}keys"
            histories.append(self._check_v3(name, self._v3.operations))
        return histories

    def _v3_name(self, key: bytes) -> str:
        return self._v3_label + bytes_to_text(key)

    def _check_v3(self, name: str, operations: Sequence[V3Operation]) -> V3Verdict:
        if obstacle := self._describe_imported_key(operations):
            raise UserError(f"Cannot check {name}: {obstacle}. Check a key that this run created.")
        guaranteed = check_guarantees(name, operations)
        if not _is_linearizable(guaranteed) or len(guaranteed.operations) == len(operations):
            return guaranteed
        return V3Verdict(name, tuple(operations), check_v3(operations))

    def _describe_imported_key(self, operations: Sequence[V3Operation]) -> str:
        """Name an operation on a key whose writes are not all known, if there is one."""
        for operation, key in product(operations, self._imported_keys):
            if self._v3.involves(operation, key):
                return (
                    f"{operation.client} ({operation.asked}) involves {bytes_to_text(key)!r}, "
                    "which was written outside this run"
                )
        return ""

    def _require_v2_model(self, keys: set[str]) -> None:
        if unchecked := keys - self._complete_v2_keys:
            raise UserError(
                f"Cannot check the v2 key {min(unchecked)!r}. Its requests had no result, or "
                "involve a directory, an index or a refresh, which the checker does not model."
            )


def _is_linearizable(history: Verdict) -> bool:
    return history.verdict.stuck is None


def _check_v2(world: World, recorder: ApplyRecorder) -> dict[str, KeyVerdict]:
    by_key = {history.key: history for history in _check(world, key_histories(world, recorder))}
    for history in _check(world, key_histories(world, recorder, plain_reads=True)):
        # A broken guarantee matters more than a stale local read, so it is never replaced.
        if history.key not in by_key or _is_linearizable(by_key[history.key]):
            by_key[history.key] = history
    return by_key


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
