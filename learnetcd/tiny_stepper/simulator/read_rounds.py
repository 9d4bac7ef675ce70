"""How far a v3 member has come with its reads and renewals.

The member keeps that in no attribute. It is where its tasks wait, so this looks at their frames.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from trio.lowlevel import Task

type Stack = Mapping[str, Mapping[str, Any]]
"""The variables of each function in which a task waits, by the function's qualified name."""


@dataclass(frozen=True)
class ReadRound:
    """What `Reads.run` or `Leases.run` is busy with."""

    requests: frozenset[int]
    """The IDs of the clients' requests that it serves."""
    question: int = 0
    """The ID of the question that it has asked, until it has enough answers."""
    answered: frozenset[str] = frozenset()
    index: int | None = None
    """Its read index, which a leader notes before it asks."""
    has_reads: bool = False
    has_renewals: bool = False
    """Whether those wait for it, even a follower's."""

    def has_ended(self, later: ReadRound | None) -> bool:
        """Whether it has served its requests by a later time, if the leader is still the same."""
        return later is None or later.question not in (0, self.question)


def rounds_of(member: Any, tasks: Iterable[Task]) -> tuple[ReadRound | None, ReadRound | None]:  # noqa: ANN401 (a student's class)
    """A member's round of reads, and its round of renewals. An idle task has none."""
    stacks = [_stack(task) for task in tasks]
    reads = next((stack for stack in stacks if "Reads.run" in stack), {})
    leases = next((stack for stack in stacks if "Leases.run" in stack), {})
    read_round = lease_round = None
    if "Leases.consult_clocks" in leases:
        # The others have yet to hand their requests over.
        batch = [one for one in stacks if {"Leases.call", "MemoryReceiveChannel.receive"} <= {*one}]
        lease_round = _round(leases, _requests(batch))
    if _awaited(reads) is member.stepped:
        served = [one for one in stacks if "Reads.catch_up" in one]
        served = [one for one in served if _awaited(one) is not member.reads.next_round]
        renewals = [one for one in served if "Leases.consult_clocks" in one]
        requests = _requests(served)
        if lease_round and any(one is leases for one in served):
            requests |= lease_round.requests
        read_round = replace(
            _round(reads, requests),
            index=_read_index(reads),
            has_reads=len(served) > len(renewals),
            has_renewals=bool(renewals),
        )
    return read_round, lease_round


def _stack(task: Task) -> Stack:
    return {frame.f_code.co_qualname: frame.f_locals for frame, _ in task.iter_await_frames()}


def _awaited(stack: Stack) -> object:
    return stack.get("Event.wait", {}).get("self")


def _requests(stacks: Iterable[Stack]) -> frozenset[int]:
    return frozenset(one["serve_call"]["request"].id for one in stacks if "serve_call" in one)


def _round(stack: Stack, requests: frozenset[int]) -> ReadRound:
    asking = stack.get("Peers.ask", {})
    question = getattr(asking.get("question"), "id", 0)
    answered = (peer for peer in asking.get("answers", ()) if isinstance(peer, str))
    return ReadRound(requests, question, frozenset(answered))


def _read_index(stack: Stack) -> int | None:
    """A variable `index` may be left over from an earlier round, or from an earlier term."""
    if "Reads.read_index" not in stack:
        return stack["Reads.run"].get("index")
    question = stack.get("Peers.ask", {}).get("question")
    is_confirming = type(question).__name__.endswith("ConfirmLeader")
    return stack["Reads.read_index"].get("index") if is_confirming else None
