"""Client histories: the requests and responses for one key, with their times.

    c1   |---- put 1 ----|
    c2          |------- get: 1 ----|
    c3                        |--- put 2 - - - - - - -      no response: outcome unknown
    c4                                    |- get: 1 -|
         time ---->

An operation takes effect at some unknown instant between its call and its return. If it never
returned, it may take effect at any time after its call, or not at all, so its interval is open.

Each key has its own history, because search time grows quickly with the number of operations. This
is sound because linearizability is *local*: if each key's history is linearizable, so is the
combined history.

TTL expiry is also modeled as an operation. It has no client and an open interval, and it deletes
the key if the value is unchanged. It may occur at any time, since clocks can be wrong.

Source: Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects, 1990.

**What a simulator knows.** Operations without a response slow the search down, because each could
go anywhere in the order. The simulator, however, sees every store: a command that no store applied
never took effect, and an applied one had taken effect by that time. An `ApplyRecorder` records
this. It also detects a command that was applied twice because the network duplicated the message
forwarding it to the leader. That counts as two requests (Raft §8 explains how to prevent it).

Left out: conditions on the index, directories, in-order keys and refreshes. These create
dependencies between keys, so the keys involved are not checked here.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import Command, decode_command
from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.member.request import KeyRequest, MemberResponse, Method, Outcome
from learnetcd.etcd.store_v2.errors import KEY_NOT_FOUND
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.histories.v3_writes import WriteRecorder
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.util.key_model import SOME_VALUE, KeyResponse, Value, apply_action
from learnetcd.util.linearizability import (
    Impossible,
    LinearizabilityResult,
    check,
)


@dataclass(frozen=True, slots=True)
class Operation:
    """One client request and its response."""

    client: str
    """The client's name, for display."""
    called: float
    returned: float | None
    """None if the outcome is unknown, in which case it may still take effect."""
    asked: KeyRequest
    told: KeyResponse | None
    """None if there was no response. An `ApplyRecorder` may still know when it took effect."""


# --- what a key does ------------------------------------------------------------------------------


def apply_operation(value: Value, operation: Operation) -> Value | Impossible:
    """The key's value after an operation, or `IMPOSSIBLE` if the response contradicts `value`.

    This is the single-key model for `linearizability.check`. Here, a read that follows a write
    finds nothing:

    >>> put, get = KeyRequest(Method.PUT, "/x", "1"), KeyRequest(Method.GET, "/x")
    >>> write = Operation("c1", called=0, returned=5, asked=put, told=KeyResponse(True, None))
    >>> read = Operation("c2", called=6, returned=9, asked=get, told=KeyResponse(False, None))
    >>> check([write, read], apply_operation, None).finding.value
    'not linearizable'

    If the write has no response yet, it may be ordered after the read:

    >>> waiting = Operation("c1", called=0, returned=None, asked=put, told=None)
    >>> check([waiting, read], apply_operation, None).finding.value
    'linearizable'

    A compare-and-swap is a PUT with a `prev_value`. This one was rejected:

    >>> swap = KeyRequest(Method.PUT, "/x", "2", prev_value="7")
    >>> response = KeyResponse(False, SOME_VALUE)
    >>> refused = Operation("c3", called=6, returned=9, asked=swap, told=response)
    >>> check([write, refused], apply_operation, None).finding.value
    'linearizable'
    """
    return apply_action(value, operation.asked, operation.told)


# --- histories of a run ---------------------------------------------------------------------------


class ApplyRecorder:
    """A `World` observer that records when each command is first applied by any store."""

    def __init__(self) -> None:
        self.applied_at: dict[int, list[int]] = {}
        """The cluster times at which each request was applied, once per copy in the log."""
        self.v3 = WriteRecorder()
        self._applied = 0

    def __call__(self, world: World, member_id: int, input: Input, effects: list[Effect]) -> None:
        """Note the commands that this member was the first to apply."""
        self.v3.observe(world, member_id, input)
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


def replay_with_recorder(
    setup: Setup, decisions: Iterable[Decision]
) -> tuple[World, ApplyRecorder]:
    """Replay a run with an `ApplyRecorder` attached."""
    world = World(setup)
    recorder = ApplyRecorder()
    world.observer = recorder
    for decision in decisions:
        world.decide(decision)
    return world, recorder


def key_histories(
    world: World, witness: ApplyRecorder, *, plain_reads: bool = False
) -> dict[str, list[Operation]]:
    """The operations of a simulated run, for each key that can be checked independently.

    Local reads are omitted unless `plain_reads` is set, because a single member serves them and may
    return stale data.
    """
    by_key: dict[str, list[Operation]] = {}
    entangled: set[str] = set()  # the keys of requests that the single-key model cannot express
    for record in world.clients.values():
        request = record.request
        if not isinstance(request, KeyRequest) or (request.is_local_read and not plain_reads):
            continue
        if not is_single_key(request):
            entangled.add(request.key)
        for operation in operations_of(record, request, witness):
            by_key.setdefault(request.key, []).append(operation)
    # A key is not independent if it is also used as a directory, or lies under a key that is used.
    independent: dict[str, list[Operation]] = {}
    for key, operations in by_key.items():
        other_keys = by_key.keys() - {key}
        if not any(paths_overlap(key, other) for other in entangled | other_keys):
            independent[key] = operations
    return independent


def is_single_key(request: KeyRequest) -> bool:
    """Whether the request is about the value of one key, and nothing else."""
    involves_other_keys = (
        request.is_dir or request.recursive or request.prev_index or request.refresh
    )
    return not involves_other_keys and request.method is not Method.POST


def paths_overlap(key: str, other: str) -> bool:
    """Whether two keys are equal, or one is an ancestor of the other."""
    return f"{key}/".startswith(f"{other}/") or f"{other}/".startswith(f"{key}/")


def operations_of(
    record: ClientRecord, request: KeyRequest, witness: ApplyRecorder
) -> Iterator[Operation]:
    """Yield the client's operation, plus a possible expiry if it set a TTL."""
    client = f"c{record.request_id}"
    reply = record.answer
    if reply is not None and reply.outcome is Outcome.REFUSED and reply.error is None:
        return  # rejected before reaching the key, so it changed and revealed nothing
    apply_times = witness.applied_at.get(record.request_id, [])
    if reply is not None and reply.outcome is not Outcome.UNKNOWN:
        apply_times = apply_times[1:]  # the response accounts for the first
        response = to_key_response(reply)
        yield Operation(client, record.asked_at, record.answered_at, request, response)
    if request.method is not Method.GET:
        for moment in apply_times:
            yield Operation(client, record.asked_at, moment, request, told=None)
    if request.ttl is not None:
        expiry = KeyRequest(Method.DELETE, request.path, prev_value=request.value)
        # Clocks may run fast, so the TTL can expire at any time.
        yield Operation("expiry", record.asked_at, returned=None, asked=expiry, told=None)


def to_key_response(answer: MemberResponse) -> KeyResponse:
    """What a response reveals about the key."""
    if answer.error is not None:
        if answer.error.code == KEY_NOT_FOUND:
            return KeyResponse(done=False, found=None)
        return KeyResponse(done=False, found=SOME_VALUE)
    assert answer.event is not None, f"the response to a key request has no event: {answer}"
    event = answer.event
    node = event.node if event.action == "get" else event.prev_node
    value = None if node is None else node.value
    return KeyResponse(done=True, found=value)


# --- verdicts -------------------------------------------------------------------------------------

MAX_SEARCH_STEPS = 100_000
"""The search's step limit. Most histories need only a few hundred steps."""


class KeyVerdict(NamedTuple):
    """The history of one key, and the result of the search."""

    key: str
    operations: tuple[Operation, ...]
    verdict: LinearizabilityResult[Operation]


def check_histories(
    histories: Mapping[str, Sequence[Operation]], steps: int = MAX_SEARCH_STEPS
) -> Iterator[KeyVerdict]:
    """Check each key separately. If all are linearizable, so is the combined history."""
    for key, operations in histories.items():
        yield KeyVerdict(key, tuple(operations), check(operations, apply_operation, None, steps))
