"""Causes: the chain of steps that led to a trace sentence, back to the action that started it.

    S3 becomes the leader of term 2 with votes from S1 and S3.
      step 41: S3 counts S1's vote: 2 votes so far, 2 needed.
      step 39: S1 completes an fsync ...
      step 37: S1 votes for S3 in term 2 ...
      step 35: S3 starts an election for term 2 and sends RequestVote: its election timer expired.

Every decision follows from an earlier step: a delivery from the step that sent the message, a sync
from the step that wrote the record, and a timeout from the step that set the timer. The world
records this cause for its latest decision, so the chain can be traced back one step at a time.

This module follows a single chain. Some steps have several causes, such as the votes that a leader
counted; `origins` traces those.
"""

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, ReadKind, V3MemberResponse
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.elections import ElectionTimerDrawn
from learnetcd.etcd.tracing.replication import HeartbeatHeard
from learnetcd.etcd.tracing.storage import LogWritten
from learnetcd.stepping.session.build_views.cluster_view import ClusterViewBuilder, describe_result
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.build_views.request_outcomes import RequestOutcomes, is_read
from learnetcd.stepping.session.explain.past import LOOKBACK_STEPS
from learnetcd.stepping.session.explain.subjects import Explanation, Line
from learnetcd.stepping.session.explain.v3_causes import (
    explain_v3_response,
    explain_watch_resumption,
)
from learnetcd.stepping.session.explain.waits import explain_silence, explain_wait
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.session.views import Narration
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import outcome_text, request_text
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World

MAX_SENTENCES = 16
"""The maximum number of sentences in an explanation; a run has thousands."""

# --- sentences ------------------------------------------------------------------------------------


def explain_event(
    timeline: Timeline, narrator: TimelineNarrator, event_id: tuple[int, int, int]
) -> Explanation:
    """Explain a trace sentence by listing the steps that led to it."""
    step = find_step(timeline, narrator, event_id)
    narrator.prefetch(step - LOOKBACK_STEPS, step)
    narrated = narrator.narration(step, step)
    sentence = next((item for item in narrated if item.event_id == event_id), narrated[0])
    lines: list[Line] = [_format_narration(item) for item in narrated if item is not sentence]
    cause = narrator.cause(step)
    previous: list[str] = []
    while cause and len(lines) < MAX_SENTENCES:
        texts = [item.text for item in narrator.narration(cause, cause)]
        if texts == previous:
            break  # one heartbeat causes the next, which explains nothing more
        previous = texts
        lines += _step_lines(narrator, cause)
        cause = narrator.cause(cause)
    return Explanation(sentence.text, tuple(lines[:MAX_SENTENCES]))


def _step_lines(narrator: TimelineNarrator, step: int) -> list[Line]:
    return list(map(_format_narration, drop_routine_sentences(narrator.narration(step, step))))


def _format_narration(narration: Narration) -> Line:
    return (" ", f"step {narration.step}: {narration.text}", narration.citation)


HOUSEKEEPING = {event.source for event in (ElectionTimerDrawn, LogWritten, HeartbeatHeard)}
"""Routine events that accompany many steps but rarely explain them."""


def drop_routine_sentences(narrated: tuple[Narration, ...]) -> tuple[Narration, ...]:
    """Return a step's sentences without the routine ones, keeping at least one."""
    return tuple(item for item in narrated if item.source not in HOUSEKEEPING) or narrated[:1]


def find_step(
    timeline: Timeline, narrator: TimelineNarrator, event_id: tuple[int, int, int]
) -> int:
    """Return the step in which an event happened.

    An event ID contains the sequence number of the member's input, so the result is the first step
    after which the member has processed that many inputs.
    """
    member, number, _ = event_id

    def has_received_input(world: World) -> bool:
        return member in world.member_ids and world.machine(member).inputs >= number

    step: int | None
    if member == 0:  # an event outside any member is numbered by its step
        step = number
    else:
        step = narrator.step_of(event_id) or timeline.first_step(has_received_input)
    if step is None or not 1 <= step <= timeline.length:
        raise UserError("That did not happen on this branch.")
    return step


# --- timers ---------------------------------------------------------------------------------------


def explain_timer(world: World, narrator: TimelineNarrator, member: int) -> Explanation:
    """Explain a timer: when it fires, when it was started, and what resets it."""
    raft = world_queries.raft_of(world, member)
    name = member_name(member)
    timer = world.machine(member).timer
    # The machine's timer also serves the timeouts of requests, so it may fire before Raft's.
    raft_timer = ClusterViewBuilder(world).member(member).timer
    if timer is None or raft_timer is None:
        return Explanation(f"{name} has no timer running, because it never starts elections.")
    if world.paused(member):
        return Explanation(f"{name} is paused, so its timer cannot fire until it resumes.")
    left = raft_timer.fires_in_ms
    lines = _step_lines(narrator, timer.cause_step) if timer.cause_step else []
    config = raft.config
    if isinstance(raft.role, Leader):
        interval_ms = config.heartbeat_ticks * config.tick_ms
        lines.append((" ", f"a leader sends heartbeats every {interval_ms:,} ms", "Raft §5.2"))
        return Explanation(f"{name} will send its next heartbeats in {left:,} ms.", tuple(lines))
    ticks = config.election_ticks
    span = f"{ticks} to {config.longest_election_ticks} ticks of {config.tick_ms} ms"
    timeout_text = f"its timeout of {raft.election_timeout} ticks was chosen at random from {span}"
    lines.append((" ", timeout_text, "Raft §5.2: randomized election timeouts"))
    lines.append(
        (" ", "it resets the timer when it hears from the leader or grants a vote", "Raft §5.2")
    )
    title = f"{name} will start an election in {left:,} ms unless it hears from a leader."
    return Explanation(title, tuple(lines))


# --- clients --------------------------------------------------------------------------------------


def explain_client(timeline: Timeline, narrator: TimelineNarrator, request_id: int) -> Explanation:
    """Explain the response to a client, and add the actual outcome, which the client can't see."""
    world = timeline.world
    record = world.clients.get(request_id)
    if record is None:
        raise UserError(f"There is no request c{request_id}.")
    name = member_name(record.member)
    subject = f"Request c{request_id} to {name} ({request_text(record.request)})"
    outcomes = RequestOutcomes(world)
    actual = outcomes.describe(record)
    reality: list[Line] = [(" ", f"actual outcome: {actual}", "")] if actual else []
    if record.answer is None:
        wait = explain_wait(outcomes, record)
        title = f"{subject} is still pending."
        return Explanation(title, (*wait.lines, *reality), finding=wait.awaited)
    if record.answer.outcome is Outcome.WAITING:
        return _explain_watcher(outcomes.truth, record, subject)
    outcome = outcome_text(record.outcome)
    result = describe_result(record)
    summary = outcome if result == outcome else f"{outcome}, {result}"
    title = f"{subject} returned: {summary}."
    lines = (*_explain_response(narrator, record), *_explain_timeout(timeline, record), *reality)
    if record.outcome == "unknown" and record.answer.error is None:
        title = f"{subject} got no response, so its outcome is unknown."
    if record.outcome == "done":
        lines += _explain_risk(outcomes.truth, record)
    if missed_change(world, record):
        return Explanation(f"{title} That is stale.", lines, finding="stale")
    return Explanation(title, lines)


def _explain_risk(truth: GroundTruth, record: ClientRecord) -> tuple[Line, ...]:
    """What a disabled rule or a lying disk could do to a successful request."""
    if not is_read(record.request) and truth.risk:
        return (("-", f"{truth.risk}, even a committed write can be lost", ""),)
    if is_read(record.request) and truth.read_risk:
        return (("-", f"{truth.read_risk}, even a linearizable read may be stale", ""),)
    return ()


def _explain_timeout(timeline: Timeline, record: ClientRecord) -> list[Line]:
    """What a request was still waiting for when it timed out; nothing for other outcomes."""
    if record.outcome != "unknown" or record.answer is None or record.answer.error is None:
        return []
    before = timeline.world_at(record.answered_in - 1)
    wait = explain_wait(RequestOutcomes(before), record)
    return [(" ", "just before the timeout:", ""), *wait.lines]


def _explain_watcher(truth: GroundTruth, record: ClientRecord, subject: str) -> Explanation:
    name = member_name(record.member)
    notified = f"{name} notifies a watcher when it applies the change"
    symbol = "+" if record.notices else "-"
    lines: list[Line] = [(symbol, notified, "")]
    if record.watches and truth.world.alive(record.member):
        lines += explain_silence(truth, record.member)
    if isinstance(record.request, V3Request):
        lines.append(explain_watch_resumption(record))
    else:
        lost = f"watches are not replicated, so this one is lost if {name} crashes"
        lines.append((" ", lost, "etcd v2: wait=true"))
    events = describe_result(record) if record.notices else "no events"
    status = outcome_text(record.outcome)
    return Explanation(f"{subject} has received {events}. Status: {status}.", tuple(lines))


def _explain_response(narrator: TimelineNarrator, record: ClientRecord) -> list[Line]:
    response = record.answer
    request = record.request
    name = member_name(record.member)
    assert response is not None, "only answered requests come here"
    if response.outcome is Outcome.UNKNOWN:
        if is_read(request):
            return [("-", "the request has no result, and it is safe to send it again", "")]
        if response.error is None:
            closed = f"the connection to {name} closed, so the client cannot know the outcome"
            return [("-", closed, "Raft §8")]
        text = "a timeout is not a failure: for all the client knows, the write may still commit"
        code = "" if isinstance(request, V3Request) else "error 300, "
        return [("-", text, f"etcd: {code}request timed out")]
    if isinstance(request, V3Request) and isinstance(response, V3MemberResponse):
        return list(explain_v3_response(narrator, record, request, response))
    if record.is_connection_refused:
        return [("-", f"{name} refused the connection, so nothing changed", "")]
    if isinstance(request, KeyRequest) and request.method is Method.GET:
        return _explain_v2_read(request.read, name, response.etcd_index)
    if response.outcome is Outcome.REFUSED:
        return [("-", "it was rejected, so nothing changed", "")]
    return [("+", f"its entry is committed, and {name} has applied it", "Raft §5.3")]


def _explain_v2_read(read: ReadKind, name: str, etcd_index: int) -> list[Line]:
    match read:
        case ReadKind.LOCAL:
            source = f"{name}'s local store at etcd index {etcd_index}"
            stale = f"the result may be stale: {name} cannot tell if it is behind"
            return [
                ("+", f"it was served from {source}", "etcd v2: a local read"),
                ("-", stale, "Raft §8; Thesis §6.4"),
                ("~", "every member returns the latest value", "false: Raft §8"),
            ]
        case ReadKind.INDEX:
            text = "a quorum confirmed the leader, and the read index has been applied"
            return [("+", text, "Thesis §6.4")]
        case ReadKind.QUORUM:
            return [
                ("+", "it went through the log like a write", "etcd 3.4 etcdserver/v2_server.go")
            ]
