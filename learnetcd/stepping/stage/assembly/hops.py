"""Hops: how the steps of a beat are divided, so that its animation shows only real states.

    steps    S2 times out  sync | S1 votes  S3 votes  sync | S2 wins  sync |
    hop      timers drain       | requests fly             | ballots fly   | heartbeats leave

During a hop, messages fly and timers drain. At its end, the whole picture changes to the cluster
as it was after the hop's last step. Whatever those steps sent leaves in the next hop, so a sender
is always seen as it was when it sent a message, however short the real delays were.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence

from learnetcd.etcd.tracing.elections import BecameLeader, ElectionStarted
from learnetcd.etcd.tracing.storage import LogSynced
from learnetcd.stepping.simulator.decisions import Campaign, Submit
from learnetcd.stepping.simulator.world_queries import member_of
from learnetcd.stepping.stage.steps.journeys import Journey
from learnetcd.stepping.stage.steps.spans import REPETITION_WINDOW_MS, Span
from learnetcd.stepping.stage.steps.step import ACTIONS, Step
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model import CLIENT, Flight

MAX_HOPS_WITH_HEARTBEATS = 7
"""A beat with more hops leaves out the heartbeats that change nothing."""

OUTER_HOPS = 5
"""A long beat shows this many hops at each end, and only faults and elections between them."""


@fast_dataclass(slots=True)
class HopPlan:
    """The steps of one hop."""

    steps: list[Step]
    """Those that change the picture. A hop without any only lets messages leave."""
    last: int
    """The step whose state it ends with."""


def plan_hops(span: Span, journeys: Sequence[Journey]) -> tuple[list[HopPlan], tuple[Flight, ...]]:
    """Divide a span into hops, and give each message its time."""
    hops = _divide(span, journeys)
    is_brief = span.after.now - span.before.now <= REPETITION_WINDOW_MS
    if span.causes and (is_brief or len(hops) > MAX_HOPS_WITH_HEARTBEATS):
        journeys = [journey for journey in journeys if not journey.is_routine]
        hops = _divide(span, journeys)
    shown = _abridge(hops)
    return shown, tuple(_flights(journeys, shown))


def _divide(span: Span, journeys: Sequence[Journey]) -> list[HopPlan]:
    sending = {journey.sent_in for journey in journeys if journey.sent_in}
    responding = {journey.sent_in for journey in journeys if journey.message.receiver == CLIENT}
    visible = {*sending, *(journey.ended_in for journey in journeys), span.after.step}
    hops = [HopPlan([], span.before.step)]
    for step in span.steps:
        if not (step.number in visible or step.cause or step.has(LogSynced) or step.changes_member):
            continue
        hop = hops[-1]
        if hop.steps and _is_unrelated(hop.steps[-1], step):
            if any(earlier.number in responding for earlier in hop.steps):
                hops.append(HopPlan([], hop.last))  # the client gets its response first
            hops.append(HopPlan([], hop.last))
        elif any(_must_precede(earlier, step, sending) for earlier in hop.steps):
            hops.append(HopPlan([], hop.last))
        hops[-1].steps.append(step)
        hops[-1].last = step.number
    if any(step.number in sending for step in hops[-1].steps):
        hops.append(HopPlan([], span.after.step))
    return hops


def _is_unrelated(previous: Step, step: Step) -> bool:
    """Whether a step follows a wait, or comes from outside the cluster."""
    has_waited = step.at_ms - previous.at_ms > REPETITION_WINDOW_MS
    return has_waited or type(step.decision) in ACTIONS or isinstance(step.decision, Campaign)


def _must_precede(earlier: Step, step: Step, sending: set[int]) -> bool:
    """Whether the state after an earlier step must be seen before a step can be shown."""
    has_sent = earlier.number in sending
    if _is_fault(earlier):
        return bool(step.packet or step.cause)
    if has_sent and step.packet and step.packet.sent_in == earlier.number:
        return True
    is_same_member = member_of(earlier.decision) == member_of(step.decision)
    return is_same_member and step.changes_member and (has_sent or earlier.changes_member)


def _is_fault(step: Step) -> bool:
    return type(step.decision) in ACTIONS and not isinstance(step.decision, Submit)


def _abridge(hops: list[HopPlan]) -> list[HopPlan]:
    """Skip the middle of a long beat. A winner is still seen as a candidate first."""
    numbers = range(len(hops))
    kept = {*numbers[:OUTER_HOPS], *numbers[-OUTER_HOPS:]}
    campaigns: dict[int, int] = {}
    for number, hop in enumerate(hops):
        for step in hop.steps:
            member = member_of(step.decision)
            if step.has(ElectionStarted):
                campaigns[member] = number
            if step.has(BecameLeader):
                kept.update(range(campaigns.get(member, number), number + 1))
            if _is_fault(step) and step.cause:
                kept.add(number)
    return [hops[number] for number in sorted(kept)]


def _flights(journeys: Sequence[Journey], shown: Sequence[HopPlan]) -> Iterator[Flight]:
    """Time the messages. One that was sent in a skipped hop is not seen leaving."""
    hop_of = {step.number: number for number, hop in enumerate(shown) for step in hop.steps}
    count = len(shown)
    for journey in journeys:
        start = journey.start
        if journey.sent_in is None:
            first = last = _hop_with(journey.ended_in or 0, shown)
            if not start and journey.ended_in not in hop_of:
                continue
        elif journey.sent_in in hop_of:
            first = hop_of[journey.sent_in] + 1
            last = max(first, _hop_with(journey.ended_in or 0, shown))
        elif journey.fate == "travels":
            first = last = _hop_with(journey.sent_in, shown) + 1
            start = journey.end
        else:
            continue
        departs = first / count
        arrives = (last + 1) / count
        yield Flight(
            journey.message,
            departs,
            arrives,
            start,
            journey.end,
            journey.fate,
            step=journey.ended_in or journey.sent_in or 0,
        )


def _hop_with(step: int, hops: Sequence[HopPlan]) -> int:
    """The number of the first hop that ends with the effect of a step."""
    return bisect_left(hops, step, key=lambda hop: hop.last)
