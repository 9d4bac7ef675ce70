"""One experiment for the simulator and for the real etcd: writes under slow disks or networks.

Three members have default timeouts and pre-vote. S1 leads. A client sends four puts a second to
S2 for 20 s, and waits up to 5 s for each.
"""

from dataclasses import dataclass
from itertools import permutations
from statistics import median

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.stepping.simulator.decisions import Delay, SlowDisk, Submit
from tests.stepping.simulator.worlds import led_by, run_for

MEMBERS = (1, 2, 3)
WRITES, INTERVAL_MS, TIMEOUT_MS = 80, 250, 5000
FAST_MS = 50
"""Latencies below this count as equal."""


@dataclass(frozen=True)
class Outcome:
    failed: int
    median_ms: float
    """Of the writes that succeeded."""
    new_terms: int

    @staticmethod
    def of(latencies_ms, new_terms):
        return Outcome(WRITES - len(latencies_ms), median(latencies_ms or [0]), new_terms)

    def agrees_with(self, other, *, compare_terms=True):
        """Whether both are of the same kind, with latencies within a factor of two."""
        low, high = sorted(max(FAST_MS, outcome.median_ms) for outcome in (self, other))
        is_down = self.failed > WRITES / 2
        if compare_terms and min(self.new_terms, 2) != min(other.new_terms, 2):
            return False
        return self._failures() == other._failures() and (is_down or high <= 2 * low)

    def _failures(self):
        return self.failed > 0, self.failed > WRITES / 2


@dataclass(frozen=True)
class Case:
    name: str
    etcd: Outcome
    """As measured on etcd 3.4.23."""
    slow_disks: tuple[int, ...] = ()
    fsync_ms: int = 0
    distant: tuple[int, ...] = ()
    """The members whose messages, sent or received, take `latency_ms`."""
    latency_ms: int = 0
    terms_vary: bool = False
    """Whether etcd has elections in only some runs, because an fsync is as long as a timeout."""


CASES = (
    Case("one follower's fsync takes 3 s", Outcome(0, 4, 0), (3,), 3000),
    Case("the leader's fsync takes 300 ms", Outcome(0, 450, 0), (1,), 300),
    Case("the leader's fsync takes 3 s", Outcome(5, 4, 1), (1,), 3000),
    Case("both followers' fsyncs take 300 ms", Outcome(0, 1100, 0), (2, 3), 300),
    Case("both followers' fsyncs take 3 s", Outcome(80, 0, 6), (2, 3), 3000),
    Case("all fsyncs take 300 ms", Outcome(0, 1400, 0), MEMBERS, 300),
    Case("all fsyncs take 1.5 s", Outcome(73, 0, 0), MEMBERS, 1500, terms_vary=True),
    Case("all fsyncs take 3 s", Outcome(80, 0, 0), MEMBERS, 3000),
    Case("one follower is 200 ms away", Outcome(0, 5, 0), distant=(3,), latency_ms=200),
    Case("the leader is 100 ms away", Outcome(0, 410, 0), distant=(1,), latency_ms=100),
    Case("all members are 300 ms apart", Outcome(0, 1220, 0), distant=MEMBERS, latency_ms=300),
)


def simulate(case, wait_for_disk=True):
    knobs = (("hold_proposals", True), ("wait_for_disk", wait_for_disk))
    world = led_by(1, profile="etcd-3.5", network_ms=(1, 1), knobs=knobs)
    for member in case.slow_disks:
        world.decide(SlowDisk(member, case.fsync_ms, case.fsync_ms))
    for link in permutations(MEMBERS, 2):
        if {*link} & {*case.distant}:
            world.decide(Delay(*link, case.latency_ms, case.latency_ms))
    for number in range(1, WRITES + 1):
        world.decide(Submit(2, number, V3Request(PutRequest(b"key", b"value"))))
        run_for(world, INTERVAL_MS)
    run_for(world, TIMEOUT_MS)
    done = [record for record in world.clients.values() if record.outcome == "done"]
    new_terms = max(world.member(member).raft.term for member in MEMBERS) - 1
    return Outcome.of([record.answered_at - record.asked_at for record in done], new_terms)
