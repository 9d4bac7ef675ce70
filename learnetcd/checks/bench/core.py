"""The core benchmark: the cost of readable code, excluding sockets and disks.

    An event, in a run ten times as long         1.02 x   50,000 steps against 500,000 ...
    Every invariant and every trace event        2.1 x    ...
    Events per second, nothing watches             61,000   three members, one process ...

Ratios are listed first because they are comparable across machines. An *event* is one simulator
decision, which is almost always a single input to a member: a message, a timer or a completed sync.
Times are this process's CPU time, so other programs have little effect, and each is the median of
several rounds.
"""

import gc
import time
import tracemalloc
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from importlib import import_module
from importlib.util import find_spec
from statistics import median
from typing import Any

from learnetcd.checks.bench import drawing, hooks, tiny
from learnetcd.checks.bench.figure import Figure, Part, at_least, at_most, measure
from learnetcd.checks.random_runs.swarm import run as run_plan
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.etcd.server.local.local_member import free_ports
from learnetcd.etcd.tracing import TraceEvent, Tracer, discard
from learnetcd.stepping.simulator import schedule
from learnetcd.stepping.simulator.decisions import Campaign, Decision, Submit
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from learnetcd.util.extras import detect_install_command
from learnetcd.util.platforms import shell_command

MEMBERS = (1, 2, 3)

WRITE_EVERY = 40
"""The number of steps between writes in a measured run."""

ROUNDS = 25
"""Many short rounds, so that changes in machine load affect all candidates equally."""

EXTRA_MODULES = ("learnetcd_tui.measure", "learnetcd_tui.measure_steps")
"""Optional modules that contribute their own figures through `figures()`."""


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    parts: list[Part] = [
        ("Event rates", measure_rates),
        ("A long run", measure_long_run_cost),
        ("PySyncObj", compare_with_pysyncobj),
        ("Hooks", hooks.measure_rates),
        ("Many short runs", hooks.measure_many_runs),
        ("Many writes", hooks.measure_growth),
        ("Drawing", drawing.measure_drawing),
        ("The tiny edition", tiny.measure_costs),
        ("A lesson's cell and scene", tiny.measure_lessons),
        ("Seeking", measure_seek),
        ("Memory", measure_memory),
        ("Determinism", lambda: measure_determinism(args.seeds)),
        ("The TUI", measure_other_packages),
    ]
    print(f"This has {len(parts)} parts, and takes several minutes.\n", flush=True)
    return measure(parts)


def measure_other_packages() -> Iterator[Figure]:
    """The timings of other packages, such as the terminal UI."""
    for module in EXTRA_MODULES:
        if find_spec(module.partition(".")[0]) and find_spec(module):
            yield from import_module(module).figures()


# -- a run that is measured ----------------------------------------------------------------------


class BusyCluster:
    """A healthy cluster with a client that writes periodically."""

    def __init__(
        self, *, checker: InvariantChecker | None = None, tracer: Tracer = discard
    ) -> None:
        """Elect S1."""
        self.world = World(Setup(members=MEMBERS, profile="etcd-3.3"), tracer=tracer, judge=checker)
        elect(self.world)

    def run_steps(self, steps: int) -> float:
        """Execute this many steps and return the CPU seconds used."""
        world = self.world
        began = time.process_time()
        for _ in range(steps):
            world.decide(next_busy_decision(world))
        return time.process_time() - began


def elect(world: World) -> None:
    """Make S1 the leader."""
    world.decide(Campaign(1))
    is_elected = schedule.run(world, until=lambda now: leader_of_latest_term(now) == 1)
    assert is_elected, "S1 was not elected"


def next_busy_decision(world: World) -> Decision:
    """The next decision in a busy cluster."""
    if world.step % WRITE_EVERY == 0:
        request_id = world.clients.last_id + 1
        request = KeyRequest(Method.PUT, f"/k{request_id % 100}", str(request_id))
        return Submit(1, request_id, request)
    decision = world.next_decision()
    assert decision is not None, "a cluster with a leader always has something to do"
    return decision


# -- figures -------------------------------------------------------------------------------------


def measure_rates() -> Iterator[Figure]:
    """Events per second, with and without invariants and trace events."""
    steps = 5_000
    events: list[TraceEvent] = []

    def collect(member: int, event: TraceEvent) -> None:
        events.append(event)

    def traced_cluster() -> BusyCluster:
        events.clear()
        return BusyCluster(checker=InvariantChecker(), tracer=collect)

    variants: dict[str, Callable[[], BusyCluster]] = {
        "unchecked": BusyCluster,
        "cluster-wide": lambda: BusyCluster(checker=InvariantChecker(local=False)),
        "all invariants": lambda: BusyCluster(checker=InvariantChecker()),
        "traced": traced_cluster,
    }
    rates = _median_rates(variants, steps)
    invariant_cost = rates["unchecked"] / rates["cluster-wide"]
    total_cost = rates["unchecked"] / rates["traced"]
    trace_events_per_step = len(events) / steps
    details = f"three members, one process; median of {ROUNDS} rounds of {steps:,} events"
    yield Figure(
        "Cost of the cluster-wide invariants", f"{invariant_cost:.2f} x", details, is_ratio=True
    )
    yield Figure(
        "Cost of all invariants and trace events", f"{total_cost:.2f} x", details, is_ratio=True
    )
    yield Figure("Events per second, without invariants", f"{rates['unchecked']:,.0f}", details)
    yield Figure(
        "... with the cluster-wide invariants",
        f"{rates['cluster-wide']:,.0f}",
        "G1 to G9",
        missed_goal=at_least(rates["cluster-wide"], 15_000),
    )
    yield Figure("... with all invariants", f"{rates['all invariants']:,.0f}", "G1 to L11")
    yield Figure(
        "... and all trace events",
        f"{rates['traced']:,.0f}",
        f"{trace_events_per_step:.1f} trace events per event",
        missed_goal=at_least(rates["traced"], 7_000),
    )


def _median_rates(variants: dict[str, Callable[[], BusyCluster]], steps: int) -> dict[str, float]:
    """Time each kind of cluster in turn, and return its median number of steps per second."""
    samples: dict[str, list[float]] = {name: [] for name in variants}
    for _ in range(ROUNDS):
        for name, make_cluster in variants.items():
            seconds = make_cluster().run_steps(steps)
            samples[name].append(steps / seconds)
    return {name: median(rates) for name, rates in samples.items()}


def measure_long_run_cost() -> Iterator[Figure]:
    """Whether an event costs more in a long run with a long log."""
    short = 20_000
    long = 10 * short
    block = 500  # only the last few blocks of steps in each run are timed
    blocks = 20
    early = BusyCluster(checker=InvariantChecker())
    late = BusyCluster(checker=InvariantChecker())
    early.run_steps(short - block * blocks)
    late.run_steps(long - block * blocks)
    # Alternate, so that changes in machine load affect both equally.
    ratio = median(late.run_steps(block) / early.run_steps(block) for _ in range(blocks))
    entries = late.world.member(1).raft.log.last_index
    details = f"events {short:,} and {long:,}, all invariants; {entries:,} entries in each log"
    yield Figure(
        "Cost of an event in a run ten times as long",
        f"{ratio:.2f} x",
        details,
        is_ratio=True,
        missed_goal=at_most(ratio, 1.1, "x"),
    )


def measure_seek() -> Iterator[Figure]:
    """How long it takes to go to any moment of a long run."""
    steps = 100_000
    seeks = 60
    timeline = long_timeline(steps)
    gc.collect()  # a full collection that building the run has made due is not a cost of seeking
    durations: list[float] = []
    for seek in range(seeks):
        began = time.perf_counter()
        timeline.seek(draw(seed=1, member=1, counter=seek, below=steps))
        durations.append(1000 * (time.perf_counter() - began))
    details = f"{seeks} random steps in a run of {steps:,} events, all invariants"
    yield Figure("Seeking to a step: median", f"{median(durations):.1f} ms", details)
    yield Figure(
        "... maximum",
        f"{max(durations):.1f} ms",
        "the same steps",
        missed_goal=at_most(max(durations), 50, "ms"),
    )


def measure_memory() -> Iterator[Figure]:
    """The memory used per recorded event."""
    steps = 20_000
    tracemalloc.start()
    try:
        timeline = long_timeline(steps)
        held, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    bytes_per_event = held / timeline.length
    details = f"a timeline of {steps:,} events, with its frames, logs and stores"
    goal = at_most(bytes_per_event, 500, "bytes")
    yield Figure(
        "Memory per event that can be rewound to",
        f"{bytes_per_event:.0f} bytes",
        details,
        is_ratio=True,
        missed_goal=goal,
    )


def long_timeline(steps: int) -> Timeline:
    """Build a long run that can be rewound."""
    timeline = Timeline(Setup(members=MEMBERS, profile="etcd-3.3"), InvariantChecker())
    timeline.decide(Campaign(1))
    while timeline.length < steps:
        timeline.decide(next_busy_decision(timeline.world))
    return timeline


def measure_determinism(seeds: int) -> Iterator[Figure]:
    """Whether a seed gives the same run twice."""
    same = 0
    for seed in range(1, seeds + 1):
        first = short_run_digest(seed)
        second = short_run_digest(seed)
        if first == second:
            same += 1
    details = (
        "runs with all kinds of faults, 1,000 steps each, twice; `--seeds N` sets their number"
    )
    goal = "" if same >= seeds else "all"
    yield Figure(
        "Same seed, same digest", f"{same:,} of {seeds:,}", details, is_ratio=True, missed_goal=goal
    )


def short_run_digest(seed: int) -> str:
    """The digest of the last state of a random run."""
    plan = draw_plan(seed)
    plan.steps = 1_000
    return run_plan(plan).world.digest()


# -- PySyncObj -----------------------------------------------------------------------------------

WRITES = 2_000


def compare_with_pysyncobj() -> Iterator[Figure]:
    """Committed writes per second, compared with PySyncObj, another Python Raft library.

    Single writes measure the protocol, and 500 concurrent writes measure batching. PySyncObj sends
    all 500 in one message, whereas our member sends one message each, which is easier to follow.
    """
    is_installed = find_spec("pysyncobj") is not None
    if not is_installed:
        command = shell_command(*detect_install_command(), "pysyncobj")
        print(f"To compare with PySyncObj, install it: {command}\n")
    for batch_size, label in ((1, "one at a time"), (500, "500 at a time")):
        details = f"three members in one process, CPU time of {WRITES:,} writes, {label}"
        ours = WRITES / median(time_learnetcd_writes(batch_size) for _ in range(3))
        yield Figure(
            f"Writes per second, {label}", f"{ours:,.0f}", f"{details}; simulated network and disk"
        )
        if is_installed:
            theirs = WRITES / median(time_pysyncobj_writes(batch_size) for _ in range(3))
            ratio = ours / theirs
            yield Figure(
                "... with PySyncObj", f"{theirs:,.0f}", f"{details}; loopback sockets, no disk"
            )
            yield Figure(
                f"Writes per second, {label}, PySyncObj = 1",
                f"{ratio:.2f} x",
                details,
                is_ratio=True,
            )


def time_learnetcd_writes(batch_size: int) -> float:
    """Return the CPU seconds that a simulated cluster takes to commit `WRITES` writes."""
    world = World(Setup(members=MEMBERS, profile="etcd-3.3", apply_ms=(0, 0)))
    elect(world)
    began = time.process_time()
    for _ in range(WRITES // batch_size):
        for _ in range(batch_size):
            request_id = world.clients.last_id + 1
            world.decide(Submit(1, request_id, KeyRequest(Method.PUT, "/k", str(request_id))))
        is_idle = schedule.run(world, until=lambda now: not now.member(1).waiting)
        assert is_idle, "somebody waits"
    seconds = time.process_time() - began
    responses = [record.answer for record in world.clients.values()]
    done = sum(response is not None and response.outcome is Outcome.DONE for response in responses)
    assert done == WRITES, f"{done} of {WRITES} writes were done"
    return seconds


def time_pysyncobj_writes(batch_size: int) -> float:
    """The same for PySyncObj, whose members use loopback and store nothing on disk."""
    counter_class: Any = import_module("pysyncobj.batteries").ReplCounter
    counters = [counter_class() for _ in MEMBERS]
    # A single write is sent at once; 500 go into one message, as its authors recommend.
    members = _start_pysyncobj(counters, use_batches=batch_size > 1)
    try:
        tick_until(members, lambda: any(member._isLeader() for member in members))
        tick_until(members, lambda: all(member.isReady() for member in members))
        leader_index = next(i for i, member in enumerate(members) if member._isLeader())
        return _time_increments(members, counters[leader_index].inc, batch_size)
    finally:
        for member in members:
            member.destroy()
        for member in members:
            member.doTick(0.001)


def _start_pysyncobj(counters: Sequence[object], *, use_batches: bool) -> list[Any]:
    """Start a member for each replica of a counter. The members run only when they are ticked."""
    pysyncobj: Any = import_module("pysyncobj")
    options = pysyncobj.SyncObjConf(
        autoTick=False, connectionRetryTime=0.05, appendEntriesUseBatch=use_batches
    )
    addresses = [f"127.0.0.1:{port}" for port in free_ports(len(counters))]
    members = []
    for address, counter in zip(addresses, counters, strict=True):
        peers = [peer for peer in addresses if peer != address]
        members.append(pysyncobj.SyncObj(address, peers, conf=options, consumers=[counter]))
    return members


def _time_increments(
    members: Sequence[Any], increment: Callable[..., object], batch_size: int
) -> float:
    """Return the CPU seconds for `WRITES` increments, waiting for the responses to each batch."""
    pending = 0

    def on_response(result: object, error: object) -> None:
        nonlocal pending
        pending -= 1

    def is_batch_done() -> bool:
        return pending <= 0

    began = time.process_time()
    for _ in range(WRITES // batch_size):
        pending += batch_size
        for _ in range(batch_size):
            increment(callback=on_response)
        tick_until(members, is_batch_done)
    return time.process_time() - began


def tick_until(members: Sequence[Any], reached: Callable[[], bool]) -> None:
    """Run the members until the condition holds, for at most 30 seconds."""
    deadline = time.monotonic() + 30
    while not reached():
        assert time.monotonic() < deadline, "PySyncObj has made no progress for 30 seconds"
        for member in members:
            member.doTick(0.001)
