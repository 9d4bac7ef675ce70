"""Evidence: the elements of the picture that show the cause that a caption reports."""

from collections.abc import Collection, Iterator

from learnetcd.etcd.raft.messages import Heartbeat
from learnetcd.etcd.tracing import TraceEvent, clients, membership
from learnetcd.etcd.tracing import replication as log
from learnetcd.etcd.tracing.elections import BecameLeader, ElectionLost, VoteCounted
from learnetcd.stepping.simulator.decisions import Drop, Duplicate, Hold, Release
from learnetcd.stepping.stage.frames import MAX_ENTRIES, message_from_packet
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import KINDS, Cause
from learnetcd.view_model.model.ids import link_id, message_id

SENDING_KINDS = {
    "timeout",
    "vote",
    "vote-denied",
    "request",
    "append",
    "stored",
    "mismatch",
    "retry",
    "snapshot-sent",
    "late-vote",
}
"""The kinds of beats whose evidence is the messages that they send."""

METERS: dict[type[TraceEvent], str] = {
    BecameLeader: "votes",
    VoteCounted: "votes",
    ElectionLost: "votes",
    log.EntryCommitted: "commit",
    log.CommitHeldBack: "commit",
    clients.RequestTimedOut: "commit",
    log.MatchAdvanced: "commit",
    membership.ReadIndexGiven: "read",
}
"""The kind of meter that shows a trace event."""


def evidence(span: Span) -> Iterator[str]:
    """The elements that show the cause of a span."""
    newly_cut = span.after.cuts - span.before.cuts
    healed = span.before.cuts - span.after.cuts
    links = set(newly_cut or healed)
    senders = set()
    for step in span.causes:
        assert step.cause is not None
        if step.packet:
            yield f"message-{message_id(*step.packet.key)}"
            if isinstance(step.decision, Drop) and span.after.alive(step.packet.receiver):
                links.add(step.packet.link)
            if step.cause.kind == "late-vote":
                yield f"meter-votes-{step.packet.sender}"
        if isinstance(step.decision, Hold | Release | Duplicate):
            yield f"message-{message_id(*step.decision.key)}"
        for _, event in step.events:
            yield from _evidence_of_event(event, step.cause)
        if step.cause.kind in ("compact", "snapshot-sent", "snapshot"):
            yield f"snapshot-{step.cause.member}"
        if step.cause.kind in SENDING_KINDS:
            senders.add(step.cause.member)
    for link in sorted(links):
        yield link_id(*link)
    for step in span.steps:
        for packet in step.sent:
            confirms_read = isinstance(packet.message, Heartbeat) and packet.message.read_round
            is_informative = confirms_read or message_from_packet(packet, now=0).label
            if packet.sender in senders and is_informative:
                yield f"message-{message_id(*packet.key)}"


def _evidence_of_event(event: TraceEvent, cause: Cause) -> Iterator[str]:
    if type(event) in METERS and cause.kind in ("violation", KINDS[type(event)]):
        yield f"meter-{METERS[type(event)]}-{cause.member}"
        if isinstance(event, BecameLeader):
            yield from (f"member-{voter}" for voter in event.voters)
    elif cause.kind == "request" and isinstance(event, log.LeaderAppended):
        yield from entry_ids([cause.member], event.first, event.last)


def entry_ids(members: Collection[int], first: int, last: int) -> tuple[str, ...]:
    """The tiles of a range of entries in the logs of some members."""
    indexes = range(max(first, last - MAX_ENTRIES), last + 1)
    return tuple(f"entry-{member}-{index}" for member in members for index in indexes)
