"""Queries about a whole run that are shared by several exercises.

    votes(run)[1]           {1: 1, 2: 2, 3: 3}: each voter in term 1, and its candidate
    leaders(run)[1]         [1, 3]: the members that were elected in term 1
    writes(run, "x")        the acknowledged writes of x, through either API
    with_guards(goal, forbid_write("x"), forbid_wipe())     a goal that rules out these shortcuts

An exercise's goal is a function that takes a run and returns a description of what is missing, or
"". Build goals from these functions, and add a query here once a second exercise needs it.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, ReadKind, V3MemberResponse
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.elections import BecameLeader, ElectionStarted, VoteGranted
from learnetcd.etcd.wire.rpcpb.kv import (
    PutRequest,
    RangeRequest,
    RangeResponse,
    TxnRequest,
    TxnResponse,
)
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Crash, Pause, StartMember
from learnetcd_lessons.checks.run import Run

Goal = Callable[[Run], str]


class Setback(str):
    """Feedback on a missed chance. The run may still pass, but going back is simpler."""

    __slots__ = ()


class DeadEnd(str):
    """Feedback that objects to the run's history, so that no further command can make it pass."""

    __slots__ = ()


@dataclass(frozen=True, slots=True)
class Operation:
    """A successful read or write of one key, through either API."""

    record: ClientRecord
    key: str
    """The key, without a leading slash."""
    value: str
    api: str
    """`v2` or `v3`."""


def votes(run: Run) -> dict[int, dict[int, int]]:
    """By term: each member that voted, with its candidate. A candidate votes for itself."""
    ballots: dict[int, dict[int, int]] = defaultdict(dict)
    for started in run.events(ElectionStarted):
        if not started.event.pre_vote:
            ballots[started.event.term][started.member] = started.member
    for granted in run.events(VoteGranted):
        if not granted.event.pre_vote:
            ballots[granted.event.term][granted.member] = granted.event.candidate
    return dict(ballots)


def leaders(run: Run) -> dict[int, list[int]]:
    """By term: the members that were elected in it, in order."""
    elected: dict[int, list[int]] = defaultdict(list)
    for election in run.events(BecameLeader):
        elected[election.event.term].append(election.member)
    return dict(elected)


def describe_leaders(run: Run) -> str:
    """Say who won the last two terms that had a winner, in a run where none had two."""
    wins = [f"{member_name(winners[0])} won term {term}" for term, winners in leaders(run).items()]
    if not wins:
        return ""
    if len(wins) == 1:
        return f"Only {wins[0]}."
    return Setback(f"{wins[-2]}, but {wins[-1]}.")


def describe_agreement(run: Run) -> str:
    """After a change of leader, say if the logs lack the conflict that an exercise needs."""
    world = run.world
    are_all_running = len(world.alive_ids) == len(world.member_ids)
    if len(leaders(run)) > 1 and are_all_running and not world_queries.has_conflict(world):
        return "No two logs have different entries at the same index."
    return ""


def describe_last_read(run: Run) -> str:
    """Say why the last read that found a key was allowed to, in a run without a stale one."""
    found = reads(run)
    if not found:
        return ""
    read = found[-1]
    match read.record.request:
        case V3Request(message=RangeRequest(serializable=True)) | KeyRequest(read=ReadKind.LOCAL):
            return Setback("Only a linearizable read counts, because any other may be stale.")
    name = member_name(read.record.member)
    return Setback(f"{name} returned {read.key}={read.value}, which missed no acknowledged write.")


def successful_v2_requests(run: Run) -> list[tuple[ClientRecord, Event]]:
    """Return the v2 key requests that were acknowledged as successful, each with its event."""
    return [
        (record, record.answer.event)
        for record in run.world.clients.values()
        if isinstance(record.request, KeyRequest)
        and record.answer is not None
        and record.answer.outcome is Outcome.DONE
        and isinstance(record.answer.event, Event)
    ]


def has_crash_or_pause(run: Run) -> bool:
    """Whether the learner crashed or paused a member."""
    return bool(run.decisions_of_type(Crash) or run.decisions_of_type(Pause))


# --- reads and writes through either API ----------------------------------------------------------


def writes(run: Run, key: str = "") -> list[Operation]:
    """Return the acknowledged writes of a key, or of all keys, in the order they were sent."""
    operations = list[Operation]()
    for record in run.world.clients.values():
        if record.answer is not None and record.answer.outcome is Outcome.DONE:
            operations += _written_pairs(record, _v3_response(record))
    return _filter_by_key(operations, key)


def reads(run: Run, key: str = "") -> list[Operation]:
    """Return the reads that found a key, or any key, in the order they were sent."""
    operations = [
        Operation(record, event.node.key.removeprefix("/"), event.node.value or "", "v2")
        for record, event in successful_v2_requests(run)
        if isinstance(record.request, KeyRequest) and record.request.method is Method.GET
    ]
    for record in run.world.clients.values():
        for response in _range_responses(record):
            operations += [_v3_operation(record, kv.key, kv.value) for kv in response.kvs]
    operations.sort(key=lambda operation: operation.record.request_id)
    return _filter_by_key(operations, key)


def value_at(run: Run, member: int, key: str) -> str | None:
    """Return a key's value in a member's v3 store, or else in its v2 store, or None."""
    places = ((key, "v3"), (f"/{key}", "v3"), (key, "v2"))  # `Operation.key` omits the slash
    values = (world_queries.value_at(run.world, member, name, api) for name, api in places)
    return next((value for value in values if value is not None), None)


def _written_pairs(record: ClientRecord, response: object = None) -> Iterator[Operation]:
    """Yield what a request writes. Without a response, both branches of a transaction count."""
    match record.request:
        case KeyRequest(method=Method.PUT | Method.POST, key=key, value=value):
            yield Operation(record, key.removeprefix("/"), value, "v2")
        case V3Request(message=PutRequest(key=name, value=data)):
            yield _v3_operation(record, name, data)
        case V3Request(message=TxnRequest(success=success, failure=failure)):
            steps = (*success, *failure)
            if isinstance(response, TxnResponse):
                steps = success if response.succeeded else failure
            puts = (step.request_put for step in steps if step.request_put)
            yield from (_v3_operation(record, put.key, put.value) for put in puts)


def _range_responses(record: ClientRecord) -> Iterator[RangeResponse]:
    """Yield the result of a v3 read, or of each read in a transaction."""
    response = _v3_response(record)
    if isinstance(response, RangeResponse):
        yield response
    elif isinstance(response, TxnResponse):
        for operation in response.responses:
            if operation.response_range is not None:
                yield operation.response_range


def _v3_response(record: ClientRecord) -> object:
    return record.answer.response if isinstance(record.answer, V3MemberResponse) else None


def _v3_operation(record: ClientRecord, key: bytes, value: bytes) -> Operation:
    name = key.decode(errors="replace").removeprefix("/")
    return Operation(record, name, value.decode(errors="replace"), "v3")


def _filter_by_key(operations: list[Operation], key: str) -> list[Operation]:
    return [
        operation for operation in operations if not key or operation.key == key.removeprefix("/")
    ]


# --- guards ---------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Prohibition:
    """A guard against an action, which nothing later in the run can make up for."""

    find_action: Goal

    def __call__(self, run: Run) -> str:
        """Return the objection, or ""."""
        return DeadEnd(self.find_action(run))


def with_guards(goal: Goal, *guards: Goal) -> Goal:
    """Return a goal that also requires the guards, which rule out shortcuts such as a wiped disk.

    A `Prohibition` objects at once. Other guards are checked only once the goal itself is met.
    """
    prohibitions: list[Goal] = [guard for guard in guards if isinstance(guard, Prohibition)]
    others = [guard for guard in guards if guard not in prohibitions]

    def guarded_goal(run: Run) -> str:
        for check in (*prohibitions, goal, *others):
            if objection := check(run):
                return objection
        return ""

    return guarded_goal


def forbid_write(key: str) -> Goal:
    """Return a guard that forbids the learner to write a key, through either API."""

    def guard(run: Run) -> str:
        sent = (record for record in run.world.clients.values() if record.asked_in > run.start_step)
        puts = [put for record in sent for put in _written_pairs(record)]
        if _filter_by_key(puts, key):
            return f"You wrote {key} yourself. Reach the goal without writing it."
        return ""

    return Prohibition(guard)


def forbid_wipe(*members: int) -> Goal:
    """Return a guard that forbids wiping the disks of these members, or of any initial member."""

    def guard(run: Run) -> str:
        protected = members or run.setup.members
        for decision in run.decisions[run.start_step :]:
            if isinstance(decision, StartMember) and decision.member in protected:
                name = member_name(decision.member)
                return f"`start {name}` erased {name}'s disk. To keep its data, use `restart`."
        return ""

    return Prohibition(guard)


def forbid_crash(run: Run) -> str:
    """A guard that forbids crashing or pausing a member."""
    if any(isinstance(decision, Crash | Pause) for decision in run.decisions[run.start_step :]):
        return DeadEnd("Reach the goal without crashing or pausing a member.")
    return ""
