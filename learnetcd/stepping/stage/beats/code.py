"""The code of a beat: the function that emitted its most important trace event."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.raft import messages
from learnetcd.etcd.tracing import (
    TraceEvent,
    clients,
    elections,
    member_name,
    membership,
    replication,
    storage,
    v3,
)
from learnetcd.etcd.wire.rpcpb.errors import NOT_FOR_LEARNERS, RpcError
from learnetcd.stepping.code_view import CodeView
from learnetcd.stepping.code_view.replay import code_of_call, code_of_event, listing
from learnetcd.stepping.session.explain.causes import HOUSEKEEPING
from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import Narration
from learnetcd.stepping.simulator.decisions import CommitBackend, Note
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world_queries import member_of
from learnetcd.stepping.stage.captions.single_step import leading_step
from learnetcd.stepping.stage.model import Beat
from learnetcd.stepping.stage.pictures.request_stages import TracedStage
from learnetcd.stepping.stage.steps.step import KINDS, RANKS, Step

NO_CODE = CodeView("", "", (), "", (), "No member runs any code in this step.")
LOST = replace(NO_CODE, summary="No member runs any code for a message that does not arrive.")
CRASHED = replace(NO_CODE, summary="A member runs no code when it crashes.")

PROPOSAL_EVENTS = (
    replication.LeaderAppended,
    replication.ProposalForwarded,
    replication.ProposalDropped,
    clients.ProposalHeld,
)

TOPIC_EVENTS: dict[str, tuple[type[TraceEvent], ...]] = {
    "timeout": (elections.ElectionStarted,),
    "log-behind": (elections.VoteRefused,),
    "follow": (elections.LeaderLearned,),
    "heartbeat": (replication.HeartbeatHeard,),
    "request": PROPOSAL_EVENTS,
    "quorum-read": PROPOSAL_EVENTS,
    "watch": (clients.WatchBegan,),
    "unknown": (clients.RequestTimedOut,),
    "apply": (storage.EntryApplied,),
    "read": (clients.RequestAnswered, membership.ReadForwarded, membership.ReadWaits),
    "resend": (replication.EntriesAccepted, replication.AppendSent),
    "local-read": (clients.LocalReadAnswered,),
    "stale-read": (clients.LocalReadAnswered,),
    "stored": (replication.EntriesAccepted,),
    "sync": (storage.LogSynced, storage.LogWritten),
    "commit": (replication.EntryCommitted,),
    "unsound-commit": (replication.EntryCommitted,),
    "overwrite": (replication.EntriesRemoved,),
}
"""A beat can cover many events. These are the ones that a caption with each topic reports."""

STORE_EVENTS: dict[type[TraceEvent], int] = {
    v3.BranchTaken: 0,
    v3.KeysCompacted: 0,
    v3.LeaseEnded: 0,
    storage.KeysExpired: 0,
    storage.EntryApplied: 1,
}
"""In a picture other than Raft's, these events come first."""

AFTER_FSYNC = ("learnetcd.etcd.raft.send_after_sync:handle_saved", *replication.EntriesDurable.work)
LEARNER_CHECK = "learnetcd.etcd.api_v3.state:needs_voter"
COMMIT_CHECK = "learnetcd.etcd.raft.replication:advance_commit"
COUNTING_TOPICS = ("load", "surplus")
"""A caption with one of these says whether an acknowledged entry is committed."""
APPLY_WORK = ("result_of", "execute", "change_applied", "finish")

FAULTS = ("crash", "partition", "heal", "action")
"""Kinds of beat."""
BACKEND_COMMIT = "learnetcd.etcd.storage.bolt.bolt_file:BoltFile.commit"
UNTRACED_COMMIT = "A server runs this. A simulated member has no real file, so no line is marked."

RECOVER = "learnetcd.etcd.member.recovery:recover"
RECOVER_WORK = {"load": ("store_from_snapshot", "v3_store_from_snapshot"), "read": ("Raft",)}

FOLLOW = ("raft.election:follow", "election_started_at")

HANDLERS: dict[type[messages.Message], tuple[str, ...]] = {
    messages.RequestVoteReply: ("raft.election:count_vote",),
    messages.RequestPreVoteReply: ("raft.election:count_vote",),
    messages.AppendEntriesReply: ("raft.replication:handle_append_response", "acknowledge"),
    messages.Heartbeat: FOLLOW,
    messages.HeartbeatReply: (
        "raft.replication:handle_heartbeat_response",
        "recent_active",
        "send_append",
    ),
    messages.ForwardReadReply: ("raft.reads:handle_read_response", "ready_reads.append"),
    messages.ForwardTransfer: ("raft.transfer:transfer", "transfer_to"),
    messages.TimeoutNow: ("raft.transfer:handle_timeout_now", "start_election"),
}
"""For a message that deserves no beat: its handler in `learnetcd.etcd`, followed by its work."""

SILENT_HANDLERS: dict[type[messages.Message], tuple[str, ...]] = {
    messages.AppendEntries: FOLLOW,
    messages.ForwardProposal: ("member.proposals:handle_forwarded", "held_for_others"),
}
"""The same for messages that usually cause a trace event, when they cause none."""


def code_of_beat(
    timeline: Timeline, beat: Beat, steps: Sequence[Step], pictured: int = 0
) -> CodeView:
    """Return the code behind the event that a beat's caption reports, with the lines that ran.

    `pictured` is the member whose disk or parts the picture shows, if the scene names one.
    """
    if code := _code_of_noted_snapshot(timeline, beat, steps):
        return code
    if errors := [step.student_error for step in steps if step.student_error]:
        return replace(NO_CODE, summary=f"The error is in your own file. See {errors[0]}.")
    if beat.board and steps and _is_fault(steps[-1], beat):
        steps = steps[-1:]  # those before it only lacked a beat of their own in this picture
    packets = [step for step in steps if step.packet]
    if beat.kind == "lost" and packets and packets[-1].is_lost:
        return LOST
    reported = TOPIC_EVENTS.get(beat.topic, ())
    if beat.topic == "snapshot" and beat.kind == "heartbeat":  # Raft's picture has no news in it
        reported = (storage.SnapshotSaved,)
    has_reported = any(step.has(kind) for step in steps for kind in reported)
    is_routine = beat.kind in ("routine", "heartbeat") and beat.topic and not has_reported
    if steps and (is_routine or not any(step.events for step in steps)):
        if beat.kind == "routine":
            steps = [step for step in steps if member_of(step.decision) in beat.focus] or steps
        step = leading_step(steps)
        if step.packet and step.has(replication.MatchAdvanced) and beat.topic in COUNTING_TOPICS:
            return code_of_call(timeline, step.number, step.packet.receiver, COMMIT_CHECK)
        if step.packet and (handler := _handler_of(step)):
            function, *work = handler
            symbol = f"learnetcd.etcd.{function}"
            return code_of_call(timeline, step.number, step.packet.receiver, symbol, *work)
        if beat.kind == "routine":
            steps = [step]

    def rank(item: tuple[Step, int, TraceEvent]) -> tuple[int, ...]:
        """A sort key. Each element is a reason to pass over an event, the strongest first."""
        step, member, event = item
        is_cause = step.cause is not None and step.cause.event in (event, None)
        store_rank = 0
        if beat.board:
            store_rank = STORE_EVENTS.get(type(event), len(STORE_EVENTS))
        return (
            pictured not in (0, member) and member_name(member) not in beat.caption,
            type(event) not in reported,
            member_name(member) not in beat.caption,
            store_rank,
            KINDS.get(type(event)) != beat.kind,
            not is_cause,
            event.source in HOUSEKEEPING,
            not event.work,
            RANKS.get(type(event), len(RANKS)),
            member not in beat.focus,
            # The picture shows the last of several commits.
            -event.last if isinstance(event, replication.EntryCommitted) else 0,
        )

    events = [
        (step, member, event)
        for step in steps
        for member, event in step.events
        if event.source.startswith("learnetcd.etcd")
    ]
    if not events:
        for step in steps:
            if isinstance(step.decision, CommitBackend):
                return listing(member_name(step.decision.member), BACKEND_COMMIT, UNTRACED_COMMIT)
        return NO_CODE
    step, member, event = min(events, key=rank)
    # A single step goes on after a removed member's exit, to a message that does run code.
    later_kinds = [one.cause.kind for one in steps if one.cause and one.number >= step.number]
    if beat.kind == "crash" and member not in beat.focus and "crash" in later_kinds:
        return CRASHED
    if isinstance(event, storage.LogSynced):  # what the fsync allows, and not how it is reported
        return code_of_call(timeline, step.number, member, *AFTER_FSYNC)
    if isinstance(event, replication.LeaderAppended) and beat.board:  # which draws no messages
        return code_of_event(timeline, step.number, member, event).at_box("append")
    if isinstance(event, storage.MemberStarted):
        return code_of_call(timeline, step.number, member, RECOVER, *RECOVER_WORK["read"])
    if _is_rejection_by_learner(event):  # the server rejects it before the member sees it
        return code_of_call(timeline, step.number, member, LEARNER_CHECK)
    if isinstance(event, clients.RequestAnswered) and step.has(storage.EntryApplied):
        return code_of_event(timeline, step.number, member, event, *APPLY_WORK)
    return code_of_event(timeline, step.number, member, event)


def code_of_recovery(timeline: Timeline, *boxes: TracedStage) -> CodeView:
    """Return the code behind the last of these parts of a recovery."""
    box = boxes[-1]
    if [each.name for each in boxes] == ["load", "read"]:
        has_database = timeline.world_at(box.step).machine(box.member).loaded
        if boxes[0].indexes or has_database:  # a store that has its keys back is the bigger news
            box = boxes[0]
    if box.name in RECOVER_WORK:
        code = code_of_call(timeline, box.step, box.member, RECOVER, *RECOVER_WORK[box.name])
        return code.at_box(box.name)
    assert isinstance(box.source, TraceEvent)
    return code_of_event(timeline, box.step, box.member, box.source)


def _is_fault(step: Step, beat: Beat) -> bool:
    """Whether a step is the fault that a beat is about. A note only names the steps before it."""
    is_cause = step.cause is not None and step.cause.kind == beat.kind
    return is_cause and beat.kind in FAULTS and not isinstance(step.decision, Note)


def _is_rejection_by_learner(event: TraceEvent) -> bool:
    match event:
        case clients.RequestAnswered(answer=V3MemberResponse(refused=RpcError(status=status))):
            return status == NOT_FOR_LEARNERS
        case _:
            return False


def _code_of_noted_snapshot(
    timeline: Timeline, beat: Beat, steps: Sequence[Step]
) -> CodeView | None:
    """The action "take snapshot" ends with a note, a few steps after the snapshot was taken."""
    notes = [step.decision.sentence for step in steps if isinstance(step.decision, Note)]
    if beat.topic != "snapshot" or beat.caption not in notes:
        return None
    for number in range(beat.last, 0, -1):
        for member, event in timeline.events(number):
            if isinstance(event, storage.SnapshotTaken):
                return code_of_event(timeline, number, member, event)
    return None


def _handler_of(step: Step) -> tuple[str, ...]:
    """The function that has handled a step's packet, unless a trace event leads to a better one."""
    if step.packet is None or step.is_lost:
        return ()
    if step.has(elections.OldTermIgnored) or step.has(elections.TermRaised):
        return ()
    message = step.packet.message
    if isinstance(message, messages.Heartbeat) and message.read_round:
        return ()
    handlers = HANDLERS if step.events else HANDLERS | SILENT_HANDLERS
    return handlers.get(type(message), ())


def code_of_sentence(session: ReadableSession, sentence: Narration) -> CodeView:
    """Return the code behind a sentence of the trace."""
    if not isinstance(session, Session):
        return listing("", sentence.source, "This ran in another process, so no line is marked.")
    with session.lock:
        timeline = session.history.timeline
        events = timeline.events(sentence.step)
        own = [event for member, event in events if member == sentence.member]
        # A function may emit several events in a step, so search from the sentence's own first.
        _, _, ordinal = sentence.event_id
        for event in (*own[ordinal - 1 :], *own):
            if event.source == sentence.source:
                return code_of_event(timeline, sentence.step, sentence.member, event)
    return listing("", sentence.source, "")
