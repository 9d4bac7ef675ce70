"""A load test: what steady writes would experience, starting from the cluster as it is now.

It runs on a fork of the world, so the reader's run does not change. Crashed members stay down, and
cut links stay cut.
"""

from __future__ import annotations

from dataclasses import dataclass
from statistics import median_low

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.tracing import TraceEvent
from learnetcd.core.tracing.elections import BecameLeader, ElectionStarted
from learnetcd.core.wire.rpcpb.kv import PutRequest
from learnetcd.simulator import schedule, world_queries
from learnetcd.simulator.decisions import Submit
from learnetcd.simulator.world import World

DURATION_MS = 10_000
WRITE_INTERVAL_MS = 250


@dataclass(frozen=True, slots=True)
class Write:
    """One write of the load. Times count from the start of the test."""

    sent_ms: int
    latency_ms: int | None
    """The time until it was committed and acknowledged; None if it failed or timed out."""


@dataclass(frozen=True, slots=True)
class Election:
    """A member's attempt to become the leader, which begins with its pre-vote."""

    started_ms: int
    member: int
    is_won: bool = False


@dataclass(frozen=True, slots=True)
class LoadTestResult:
    """The writes and the elections of a load test."""

    writes: tuple[Write, ...]
    elections: tuple[Election, ...]
    leader: int
    """The leader at the end, or 0."""

    @property
    def latencies_ms(self) -> list[int]:
        """The latencies of the writes that succeeded."""
        return [write.latency_ms for write in self.writes if write.latency_ms is not None]

    @property
    def median_ms(self) -> int | None:
        """The median of those latencies, if there are any."""
        return median_low(self.latencies_ms) if self.latencies_ms else None


def run_load_test(start: World) -> LoadTestResult:
    """Send writes to whichever member leads, and wait until each has an outcome."""
    elections: list[Election] = []

    def note_election(member: int, event: TraceEvent) -> None:
        at_ms = world.now - start.now
        own = [index for index, election in enumerate(elections) if election.member == member]
        if isinstance(event, BecameLeader) and own:
            elections[own[-1]] = Election(elections[own[-1]].started_ms, member, True)
        elif isinstance(event, BecameLeader):  # it was already a candidate
            elections.append(Election(0, member, True))
        elif isinstance(event, ElectionStarted) and at_ms < DURATION_MS:
            is_first_round = event.pre_vote or not world.config(member).pre_vote
            if is_first_round:
                elections.append(Election(at_ms, member))

    world = start.fork(tracer=note_election)
    world.judge = None
    requests: dict[int, int | None] = {}
    for sent_ms in range(0, DURATION_MS, WRITE_INTERVAL_MS):
        requests[sent_ms] = _send_write(world)
        schedule.run_for(world, WRITE_INTERVAL_MS)
    leader = world_queries.leader_of_latest_term(world)
    deadline = world.now + world.config(world.member_ids[0]).request_timeout_ms
    ids = set(requests.values())
    schedule.run(world, lambda _: world.now > deadline or ids.isdisjoint(world.clients.pending))
    writes = (Write(sent_ms, _latency_ms(world, id_)) for sent_ms, id_ in requests.items())
    return LoadTestResult(tuple(writes), tuple(elections), leader)


def _send_write(world: World) -> int | None:
    """Send a write, and return its ID. Without a leader, a follower holds it until there is one."""
    running = [member for member in world.alive_ids if not world.paused(member)]
    if not running:
        return None
    leader, id_ = world_queries.leader_of_latest_term(world), world.clients.last_id + 1
    request = V3Request(PutRequest(b"load", str(id_).encode()))
    world.decide(Submit(leader if leader in running else running[0], id_, request))
    return id_


def _latency_ms(world: World, id_: int | None) -> int | None:
    record = None if id_ is None else world.clients[id_]
    return record.answered_at - record.asked_at if record and record.outcome == "done" else None
