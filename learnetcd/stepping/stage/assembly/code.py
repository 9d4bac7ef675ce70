"""The code of a beat: the function that did what its caption reports.

    S1 and S3 save x=1 to disk and acknowledge it.      topic "stored" -> EntriesAccepted at S1
                                                        -> `append_entries`, replayed on S1

A beat can cover many steps, members and events. `code_of_beat` tries a few rules in order. Most
beats reach the last one, which ranks the events by how well they fit the caption.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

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
from learnetcd.stepping.code_view.replay import code_of_call, code_of_event
from learnetcd.stepping.session.explain.causes import HOUSEKEEPING
from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import Narration
from learnetcd.stepping.simulator.decisions import CommitBackend, Note
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world_queries import member_of
from learnetcd.stepping.stage.captions.single_step import leading_step
from learnetcd.stepping.stage.captions.written import names_topic
from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.stepping.stage.steps.step import KINDS, RANKS, Step
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.view import NO_CODE, listing
from learnetcd.view_model.model import Beat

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
    "vote": (elections.VoteGranted,),
    "vote-denied": (elections.VoteRefused,),
    "log-behind": (elections.VoteRefused,),
    "elected": (elections.BecameLeader,),
    "step-down": (elections.LeaderSteppedDown,),
    "append": (replication.LeaderAppended,),
    "received": (replication.EntriesAccepted,),
    "commit-learned": (replication.CommitLearned,),
    "indirect-commit": (replication.EntryCommitted,),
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

MAX_LOOKBACK_STEPS = 300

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


class _Scope(NamedTuple):
    """A beat, with the steps that its caption may be about."""

    timeline: Timeline
    beat: Beat
    steps: Sequence[Step]
    pictured: int

    @property
    def reported(self) -> tuple[type[TraceEvent], ...]:
        """The kinds of event that the caption's topic stands for."""
        if self.beat.topic == "snapshot" and self.beat.kind == "heartbeat":
            return (storage.SnapshotSaved,)  # for Raft's picture, that is routine
        return TOPIC_EVENTS.get(self.beat.topic, ())

    @property
    def has_reported(self) -> bool:
        """Whether the steps have such an event."""
        return any(step.has(kind) for step in self.steps for kind in self.reported)

    @property
    def is_uneventful(self) -> bool:
        """Whether the caption is about a message or a timer, and not about a trace event."""
        is_routine = self.beat.kind in ("routine", "heartbeat") and bool(self.beat.topic)
        if is_routine and not self.has_reported:
            return bool(self.steps)
        return bool(self.steps) and not any(step.events for step in self.steps)

    @property
    def leading_step(self) -> Step:
        """The step that the caption of an uneventful beat is about."""
        focus = self.beat.focus if self.beat.kind == "routine" else ()
        own = [step for step in self.steps if member_of(step.decision) in focus]
        return leading_step(own or self.steps)


class _Emitted(NamedTuple):
    """A trace event with its origin."""

    step: Step
    member: int
    event: TraceEvent


def code_of_beat(
    timeline: Timeline, beat: Beat, steps: Sequence[Step], pictured: int = 0
) -> CodeView:
    """Return the code behind the event that a beat's caption reports, with the lines that ran.

    `pictured` is the member whose disk or parts the picture shows, if the scene names one.
    """
    scope = _narrowed(_Scope(timeline, beat, steps, pictured))
    rules = (
        _noted_snapshot,
        _earlier_rejection,
        _student_error,
        _lost_message,
        _uneventful_arrival,
        _best_event,
        _backend_commit,
    )
    return next(filter(None, (rule(scope) for rule in rules)), NO_CODE)


def _narrowed(scope: _Scope) -> _Scope:
    """In a board, the steps before a fault only lacked a beat of their own."""
    beat, steps = scope.beat, scope.steps
    if beat.board and steps and _is_fault(steps[-1], beat) and not scope.has_reported:
        return scope._replace(steps=steps[-1:])
    return scope


# -- the rules, each of which returns None unless it applies --------------------------------------


def _noted_snapshot(scope: _Scope) -> CodeView | None:
    """The action "take snapshot" ends with a note, a few steps after the snapshot was taken."""
    beat = scope.beat
    is_action = (beat.kind, beat.topic) == ("action", "snapshot") and not beat.written_caption
    if not (is_action and any(isinstance(step.decision, Note) for step in scope.steps)):
        return None
    return _code_of_latest(scope, storage.SnapshotTaken)


def _earlier_rejection(scope: _Scope) -> CodeView | None:
    """An author may report the voters' rejections only when those reach the candidate."""
    beat = scope.beat
    if (
        beat.topic != "log-behind"
        or scope.has_reported
        or not names_topic(beat.written_caption, beat.topic)
    ):
        return None
    return _code_of_latest(scope, elections.VoteRefused)


def _student_error(scope: _Scope) -> CodeView | None:
    for step in scope.steps:
        if error := step.student_error:
            return replace(NO_CODE, summary=f"The error is in your own file. See {error}.")
    return None


def _lost_message(scope: _Scope) -> CodeView | None:
    packets = [step for step in scope.steps if step.packet]
    return LOST if scope.beat.kind == "lost" and packets and packets[-1].is_lost else None


def _uneventful_arrival(scope: _Scope) -> CodeView | None:
    if not scope.is_uneventful:
        return None
    step = scope.leading_step
    if step.packet is None:
        return None
    receiver = step.packet.receiver
    if step.has(replication.MatchAdvanced) and scope.beat.topic in COUNTING_TOPICS:
        return code_of_call(scope.timeline, step.number, receiver, COMMIT_CHECK)
    if handler := _handler_of(step):
        function, *work = handler
        symbol = f"learnetcd.etcd.{function}"
        return code_of_call(scope.timeline, step.number, receiver, symbol, *work)
    return None


def _best_event(scope: _Scope) -> CodeView | None:
    is_one_step = scope.beat.kind == "routine" and scope.is_uneventful
    candidates = [
        _Emitted(step, member, event)
        for step in ([scope.leading_step] if is_one_step else scope.steps)
        for member, event in step.events
        if event.source.startswith("learnetcd.etcd")
    ]
    if not candidates:
        return None
    best = min(candidates, key=lambda candidate: _objections(scope, candidate))
    if _precedes_crash(scope, best):
        return CRASHED
    return _code_of_emitted(scope, best)


def _backend_commit(scope: _Scope) -> CodeView | None:
    for step in scope.steps:
        if isinstance(step.decision, CommitBackend):
            return listing(member_name(step.decision.member), BACKEND_COMMIT, UNTRACED_COMMIT)
    return None


# -- from events to code --------------------------------------------------------------------------


def _objections(scope: _Scope, candidate: _Emitted) -> tuple[int, ...]:
    """A sort key. Each element is a reason to pass over an event, the strongest first."""
    beat = scope.beat
    step, member, event = candidate
    is_named = member in beat.named_members
    is_cause = step.cause is not None and step.cause.event in (event, None)
    return (
        scope.pictured not in (0, member) and not is_named,
        type(event) not in scope.reported,
        not is_named,
        _is_about_other_entries(event, beat),
        _store_rank(event) if beat.board else 0,
        KINDS.get(type(event)) != beat.kind,
        not is_cause,
        event.source in HOUSEKEEPING,
        not event.work,
        RANKS.get(type(event), len(RANKS)),
        member not in beat.focus,
        scope.pictured not in (0, member),
        # The picture shows the last of several commits.
        -event.last if isinstance(event, replication.EntryCommitted) else 0,
    )


def _store_rank(event: TraceEvent) -> int:
    is_no_op = isinstance(event, storage.EntryApplied) and event.command is None
    return len(STORE_EVENTS) if is_no_op else STORE_EVENTS.get(type(event), len(STORE_EVENTS))


def _is_about_other_entries(event: TraceEvent, beat: Beat) -> bool:
    changed = entries_of(event)
    return bool(changed and beat.subject_index) and beat.subject_index not in changed


def entries_of(event: TraceEvent) -> range:
    """The indexes of the entries whose state an event changes."""
    match event:
        case storage.EntryApplied():
            return range(event.index, event.index + 1)
        case (
            replication.LeaderAppended()
            | replication.EntriesAccepted()
            | replication.EntryCommitted()
            | replication.CommitLearned()
        ):
            return range(event.first, event.last + 1)
    return range(0)


def _precedes_crash(scope: _Scope, emitted: _Emitted) -> bool:
    """A single step goes on after a removed member's exit, to a message that does run code."""
    later = (step.cause for step in scope.steps if step.number >= emitted.step.number)
    has_crash = any(cause and cause.kind == "crash" for cause in later)
    return has_crash and scope.beat.kind == "crash" and emitted.member not in scope.beat.focus


def _code_of_emitted(scope: _Scope, emitted: _Emitted) -> CodeView:
    step, member, event = emitted
    place = scope.timeline, step.number, member
    match event:
        case storage.LogSynced():  # what the fsync allows, and not how it is reported
            return code_of_call(*place, *AFTER_FSYNC)
        case elections.VoteGranted() if scope.beat.board:  # below it, only the conditions fit
            return code_of_event(*place, event).at_box("vote")
        case storage.MemberStarted():
            return code_of_call(*place, RECOVER, *RECOVER_WORK["read"])
        case _ if _is_rejection_by_learner(event):  # the server does that, and not the member
            return code_of_call(*place, LEARNER_CHECK)
        case clients.RequestAnswered() if step.has(storage.EntryApplied):
            return code_of_event(*place, event, *APPLY_WORK)
        case _:
            return code_of_event(*place, event)


def _code_of_latest(scope: _Scope, kind: type[TraceEvent]) -> CodeView | None:
    """The code of the latest event of a kind, which may precede the beat."""
    last = scope.beat.last
    for number in range(last, max(0, last - MAX_LOOKBACK_STEPS), -1):
        for member, event in scope.timeline.events(number):
            if isinstance(event, kind):
                return code_of_event(scope.timeline, number, member, event)
    return None


def code_of_recovery(timeline: Timeline, *boxes: TracedStage) -> CodeView:
    """Return the code behind the last of these parts of a recovery."""
    box = boxes[-1]
    if [part.name for part in boxes] == ["load", "read"]:
        has_database = timeline.world_at(box.step).machine(box.member).loaded
        if boxes[0].indexes or has_database:  # a store that has its keys back matters more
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
