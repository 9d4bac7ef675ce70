"""A history: the requests about one key and their answers, with their times.

    c1   |---- put 1 ----|
    c2          |------- get: 1 ----|
    c3                        |--- put 2 - - - - - - -      no answer: unknown
    c4                                    |- get: 1 -|
         time ---->

An operation takes time. It took effect at an unknown moment between its call and its return. One
without a return may take effect at any time after its call, or never: its line is open.

Each key has a history of its own. If each of them is linearizable, all keys together are
(linearizability is *local*), and the time of the search grows fast with the number of operations.

A time to live is an operation, too. It has no client and an open end, and removes the key if the
key still has that value. It may come at any time, because clocks may be wrong.

Source: Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects, 1990.

**What a simulator knows.** Operations without an answer make a search long: each may come anywhere.
But the simulator sees all stores and knows more than the clients: a command that no store has
applied was never done; an applied one was done by then. A `Witness` notes that. It also sees a
command that was done twice, because the network duplicated the message that passed it on to the
leader: that counts as two requests (Raft §8 says how to prevent it).

Left out: conditions on the index, directories, in-order keys and refreshes. They tie keys to each
other; keys with such requests are not judged here.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import NamedTuple

from learnetcd.core.member.command import Command, decode_command
from learnetcd.core.member.effects import Effect
from learnetcd.core.member.inputs import Input
from learnetcd.core.member.request import Answer, KeyRequest, Method, Outcome
from learnetcd.core.member.v3_request import V3Command
from learnetcd.core.store.errors import KEY_NOT_FOUND
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.histories.linearizability import (
    IMPOSSIBLE,
    Impossible,
    LinearizabilityResult,
    check,
)
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.world import World

Value = str | None
"""What a key holds; None if it is not there."""


class Present(Enum):
    """Some refusals say only that the key exists."""

    SOME_VALUE = "some value"


SOME_VALUE = Present.SOME_VALUE


@dataclass(frozen=True, slots=True)
class Reply:
    """The answer that a client got."""

    done: bool
    """Whether the request was carried out."""
    found: Value | Present
    """The value of the key before the request; of a read, the value that was read."""


@dataclass(frozen=True, slots=True)
class Operation:
    """One request of a client, and its answer."""

    client: str
    """The name of the client, for people."""
    called: float
    returned: float | None
    """None if it is unknown whether it was done: it may still be."""
    asked: KeyRequest
    told: Reply | None
    """None if the client got no answer: a witness may still know that it was done by then."""


# --- what a key does ------------------------------------------------------------------------------


def after(value: Value, operation: Operation) -> Value | Impossible:
    """The value of a key after an operation; `IMPOSSIBLE` if this answer would be wrong here.

    This is the model of one key, for `linearizability.check`. A write, and a read after it that
    finds nothing:

    >>> put, get = KeyRequest(Method.PUT, "/x", "1"), KeyRequest(Method.GET, "/x")
    >>> write = Operation("c1", called=0, returned=5, asked=put, told=Reply(True, None))
    >>> read = Operation("c2", called=6, returned=9, asked=get, told=Reply(False, None))
    >>> check([write, read], after, None).finding.value
    'not linearizable'

    Had the write no answer yet, it may come after the read:

    >>> waiting = Operation("c1", called=0, returned=None, asked=put, told=None)
    >>> check([waiting, read], after, None).finding.value
    'linearizable'

    A compare-and-swap is a PUT with a `prev_value`; here it was refused:

    >>> swap = KeyRequest(Method.PUT, "/x", "2", prev_value="7")
    >>> refused = Operation("c3", called=6, returned=9, asked=swap, told=Reply(False, SOME_VALUE))
    >>> check([write, refused], after, None).finding.value
    'linearizable'
    """
    request, told = operation.asked, operation.told
    done = succeeds(value, request)
    if told is not None and (told.done != done or not fits(value, told.found)):
        return IMPOSSIBLE
    return left_by(value, request) if done else value


def succeeds(value: Value, request: KeyRequest) -> bool:
    """Whether a request succeeds on a key with this value."""
    if request.prev_exist is False:
        return value is None
    if value is None:
        must_be_there = request.method is not Method.PUT or request.prev_exist is True
        return not must_be_there and not request.prev_value
    return request.prev_value in {"", value}


def left_by(value: Value, request: KeyRequest) -> Value:
    """The value of the key after a successful request."""
    if request.method is Method.GET:
        return value
    return None if request.method is Method.DELETE else request.value


def fits(value: Value, found: Value | Present) -> bool:
    """Whether the answer fits a key with this value."""
    return value is not None if found is SOME_VALUE else value == found


# --- histories of a run ---------------------------------------------------------------------------


class Witness:
    """Notes when the first store applies each command; it observes a `World`."""

    def __init__(self) -> None:
        """Begin without notes."""
        self.applied_at: dict[int, list[int]] = {}
        """By request id: the times on the cluster's clock; two, if it is in the log twice."""
        self._applied = 0

    def __call__(self, world: World, member_id: int, input: Input, effects: list[Effect]) -> None:
        """Note the commands that this member was the first to apply."""
        member = world.member(member_id)
        if member.applied_index <= self._applied:
            return
        log = member.raft.log
        for entry in log.entries(max(self._applied + 1, log.first_index), member.applied_index):
            if isinstance(entry.payload, bytes) and entry.payload:
                command = decode_command(entry.payload)
                if isinstance(command, Command | V3Command):
                    self.applied_at.setdefault(command.request_id, []).append(world.now)
        self._applied = member.applied_index


def witnessed(setup: Setup, decisions: Iterable[Decision]) -> tuple[World, Witness]:
    """Play a run once more, with a witness."""
    world, witness = World(setup), Witness()
    world.observer = witness
    for decision in decisions:
        world.decide(decision)
    return world, witness


def histories(
    world: World, witness: Witness, *, plain_reads: bool = False
) -> dict[str, list[Operation]]:
    """The operations of a simulated run, by key, for the keys that can be judged alone.

    A plain read is left out, unless the caller wants it: one member answers it alone, and that
    member may be behind.
    """
    found: dict[str, list[Operation]] = {}
    entangled: set[str] = set()
    for record in world.clients.values():
        request = record.request
        if not isinstance(request, KeyRequest) or (request.answered_locally and not plain_reads):
            continue
        if not stands_alone(request):
            entangled.add(request.key)
        for operation in operations_of(record, request, witness):
            found.setdefault(request.key, []).append(operation)
    return {
        key: operations
        for key, operations in found.items()
        if not any(same_branch(key, other) for other in entangled | (found.keys() - {key}))
    }


def stands_alone(request: KeyRequest) -> bool:
    """Whether the request is about the value of one key, and nothing else."""
    tied = request.is_dir or request.recursive or request.prev_index or request.refresh
    return not tied and request.method is not Method.POST


def same_branch(key: str, other: str) -> bool:
    """Whether two keys are equal, or one of them lies below the other."""
    return f"{key}/".startswith(f"{other}/") or f"{other}/".startswith(f"{key}/")


def operations_of(
    record: ClientRecord, request: KeyRequest, witness: Witness
) -> Iterator[Operation]:
    """The client's operation; and the expiry that may follow, if the key got a deadline."""
    client, answer = f"c{record.request_id}", record.answer
    if answer is not None and answer.outcome is Outcome.REFUSED and answer.error is None:
        return  # refused without an answer about the key: nothing was done, and nothing learned
    done_at = witness.applied_at.get(record.request_id, [])
    if answer is not None and answer.outcome is not Outcome.UNKNOWN:
        done_at = done_at[1:]
        told = told_by(answer)
        yield Operation(client, record.asked_at, record.answered_at, request, told)
    if request.method is not Method.GET:
        for moment in done_at:
            yield Operation(client, record.asked_at, moment, request, None)
    if request.ttl is not None:
        expiry = KeyRequest(Method.DELETE, request.path, prev_value=request.value)
        # Clocks may run fast, so the time may be over any time.
        yield Operation("expiry", record.asked_at, None, expiry, None)


def told_by(answer: Answer) -> Reply:
    """What an answer says about the key."""
    if answer.error is not None:
        absent = answer.error.code == KEY_NOT_FOUND
        return Reply(False, None if absent else SOME_VALUE)
    assert answer.event is not None, f"a key was asked for, and the answer shows none: {answer}"
    event = answer.event
    node = event.node if event.action == "get" else event.prev_node
    return Reply(True, None if node is None else node.value)


# --- verdicts -------------------------------------------------------------------------------------

ENOUGH_STEPS = 100_000
"""The search gives up after so many steps: most histories take some hundreds."""


class Judged(NamedTuple):
    """The history of one key, and the result of the search."""

    key: str
    operations: tuple[Operation, ...]
    verdict: LinearizabilityResult[Operation]


def judged(
    histories: Mapping[str, Sequence[Operation]], steps: int = ENOUGH_STEPS
) -> Iterator[Judged]:
    """Judge each key by itself: if each is linearizable, all together are."""
    for key, operations in histories.items():
        yield Judged(key, tuple(operations), check(operations, after, None, steps))
