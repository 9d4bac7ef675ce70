"""Spans: how the steps of a run are divided into beats.

    heartbeat  sync | S1 votes  sync  S3 votes  sync | ballot arrives: S2 leads | ...
    waiting           one cause, twice, and its local work

A *cause* is something that deserves a caption, such as a vote or a crash (see `steps`).

A span starts with routine steps, continues through its first cause and any repetitions of that
cause, and ends when the members involved have finished their disk writes. The same function divides
a recorded run and decides how far "Next" goes at the end of one.
"""

from collections.abc import Iterable, Iterator

from learnetcd.etcd.tracing import discard
from learnetcd.etcd.tracing.elections import VoteRefused
from learnetcd.etcd.tracing.replication import HeartbeatHeard, MatchAdvanced
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Campaign, Decision, FireTimer
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.steps.step import ACTIONS, MINOR_KINDS, Step, Tracer
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.kinds import BeatKind

REPETITION_WINDOW_MS = 60
"""Repetitions of a cause within this time share a beat."""

CLIENT_WAIT_MS = 8_000
"""How far to look ahead while a client waits: longer than the request timeout."""

CLOSING_KINDS = ("follow", "commit-learned")
"""These beats end an election or a write, so they also include the routine replies."""

MAX_STEPS = 1_500
"""The longest span."""

MAX_SKIPPED_STEPS = 1_300
"""How much idle time one press of Next skips at most: 26 seconds of three members' heartbeats."""

CHECKPOINT_INTERVAL = 50

_RECENT_REQUESTS = 20
"""How many requests are searched for a waiting client."""


@fast_dataclass(frozen=True, slots=True)
class Span:
    """The steps of one beat, and the worlds before and after them."""

    before: World
    steps: tuple[Step, ...]
    after: World

    @property
    def causes(self) -> list[Step]:
        """The steps that the caption is about: the first cause and its repetitions."""
        caused = [step for step in self.steps if step.cause]
        return [step for step in caused if _is_repetition(caused[0], step)]


def recorded_span(world: World, recorded: Iterable[Decision], *, shows_disks: bool) -> Span:
    """The first beat of some recorded decisions, which start at `world`."""
    tracer = Tracer(world, shows_disks=shows_disks)
    # The tracer runs past the end of the beat, so the world after it needs a replay. That starts at
    # the beat's last checkpoint, because a beat can include a long wait.
    checkpoints = [world.fork()]

    def trace(decision: Decision) -> Step:
        step = tracer.step(decision)
        if (step.number - world.step) % CHECKPOINT_INTERVAL == 0:
            checkpoints.append(tracer.world.fork(tracer=discard))
        return step

    steps = _first_beat(map(trace, recorded), tracer)
    after = checkpoints[len(steps) // CHECKPOINT_INTERVAL]
    for step in steps[after.step - world.step :]:
        after.decide(step.decision)
    return Span(world, tuple(steps), after)


def next_decisions(
    world: World, *, shows_disks: bool, max_idle_steps: int = MAX_SKIPPED_STEPS
) -> list[Decision]:
    """The decisions of the next beat, if the cluster runs on its own from `world`."""
    tracer = Tracer(world, shows_disks=shows_disks)
    steps = _first_beat(_run_until_timeout(tracer), tracer, max_idle_steps)
    rounds = _heartbeat_rounds(steps)
    if len(rounds) > 1 and not any(step.cause for step in steps):
        # Get closer to a distant expiry. If nothing is coming, one round shows all there is.
        end = rounds[-1] if awaits_expiry(world) else rounds[1]
        steps = steps[:end]
    return [step.decision for step in steps]


def standstill_reason(world: World) -> str:
    """Why `next_decisions` has found nothing, and what to do about it."""
    if not all(world.paused(member) for member in world.alive_ids):
        return "Nothing is due. Send a request, or release what is being held."
    verb = "Resume" if world.alive_ids else "Restart"
    return f"Nothing can happen while no member is running. {verb} one."


def awaits_expiry(world: World) -> bool:
    """Whether a lease or a key will expire if nothing else happens."""
    if world.setup.beginnings:
        return False  # real clients renew their leases in real time, which Next must not outrun
    if not world_queries.can_commit(world):
        return False
    newest = max(world_queries.running_members(world), key=lambda member: member.applied_index)
    return bool(newest.store.deadlines or newest.v3.store.leases.by_id)


def lost_indexes(before: World, after: World, member: int) -> range:
    """The entries that a member's log no longer has, after a crash or a truncation."""
    old = GroundTruth(before).logs[member]
    new = GroundTruth(after).logs[member]
    kept = min(old.last_index, new.last_index)
    first = max(old.first_index, new.first_index)
    while kept >= first and old.term_at(kept) != new.term_at(kept):  # overwritten
        kept -= 1
    return range(kept + 1, old.last_index + 1)


def is_log_behind(event: VoteRefused) -> bool:
    """Whether a candidate is rejected for its log."""
    return any(clause.name == "candidate's log is up to date" for clause in event.verdict.unmet)


def _run_until_timeout(tracer: Tracer) -> Iterator[Step]:
    """Run long enough for any timer to fire, and for slow disks and messages to finish."""
    world = tracer.world
    configs = [world.config(member) for member in world.member_ids]
    limit_ms = max(config.election_wait_ms for config in configs) + REPETITION_WINDOW_MS
    if any(record.outcome == "pending" for record in world.clients.latest(_RECENT_REQUESTS)):
        limit_ms = max(limit_ms, CLIENT_WAIT_MS)
    last_due = max((due.at for due in world.choices()), default=world.now)
    until = max(world.now + limit_ms, last_due + REPETITION_WINDOW_MS)
    is_unlimited = awaits_expiry(world)
    while (is_unlimited or world.now <= until) and (decision := world.next_decision()):
        yield tracer.step(decision)


def _first_beat(run: Iterator[Step], tracer: Tracer, max_idle_steps: int = MAX_STEPS) -> list[Step]:
    """Take the steps of one beat from `run`, which advances `tracer.world` as it is consumed."""
    steps: list[Step] = []
    for step in run:
        is_intervention = step.cause is not None and _is_action(step)
        if is_intervention and any(earlier.has(HeartbeatHeard) for earlier in steps):
            return steps  # the wait is a beat of its own, because it did not cause the action
        steps.append(step)
        if step.cause:
            return steps + _rest_of_beat(step, run, tracer)
        if len(steps) >= max_idle_steps:
            break
    return steps


def _rest_of_beat(first: Step, run: Iterator[Step], tracer: Tracer) -> list[Step]:
    """The steps after the first cause that belong to its beat."""
    assert first.cause is not None
    members = [first.cause.member]
    steps = []
    length = 0  # of the steps that are known to belong to the beat
    is_busy = _is_busy(tracer.world, first.cause.kind, members)
    for step in run:
        steps.append(step)
        if step.at_ms > first.at_ms + REPETITION_WINDOW_MS:
            break
        if first.cause.kind == "commit" and step.packet and step.has(MatchAdvanced):
            break  # the picture shows the majority that was enough, with the rest still on its way
        if step.cause and _is_repetition(first, step):
            members.append(step.cause.member)
        elif step.cause and step.cause.kind not in MINOR_KINDS:
            break
        elif step.cause or not is_busy:
            # This step belongs to the beat only if another repetition follows it.
            is_busy = False
            continue
        length = len(steps)
        is_busy = _is_busy(tracer.world, first.cause.kind, members)
    return steps[:length]


def _heartbeat_rounds(steps: list[Step]) -> list[int]:
    """The positions at which rounds of heartbeats begin, in a run in which nothing happens."""
    timers = [at for at, step in enumerate(steps) if isinstance(step.decision, FireTimer)]
    return [at for at in timers if steps[at].sent] or timers


def _is_action(step: Step) -> bool:
    return type(step.decision) in ACTIONS or isinstance(step.decision, Campaign)


def _is_repetition(first: Step, step: Step) -> bool:
    cause = first.cause
    other = step.cause
    assert cause is not None
    assert other is not None
    return (cause.kind, cause.subject) == (other.kind, other.subject)


def _is_busy(world: World, kind: BeatKind, members: list[int]) -> bool:
    """Whether these members have work left that belongs to a beat of this kind."""
    if kind in CLOSING_KINDS and any(packet.sender in members for packet in world.packets()):
        return True
    known = [member for member in members if member in world.member_ids]
    return world_queries.local_work(world, known) is not None
