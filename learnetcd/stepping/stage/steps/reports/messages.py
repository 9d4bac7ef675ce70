"""Reports of the messages between members."""

from collections.abc import Iterator

from learnetcd.etcd.raft import messages as raft
from learnetcd.etcd.tracing import elections, replication
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.stage.frames.messages import message_gist, message_kind
from learnetcd.stepping.stage.steps.reports.report import Report, entry_names
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.model.ids import message_id
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import (
    MAX_LISTED_ENTRIES,
    NO_CONTENT,
    Content,
    Phase,
    Transit,
)

CONTENTS: dict[type[raft.Message], Content] = {
    raft.RequestPreVote: Content("pre-vote"),
    raft.ForwardProposal: Content("forward"),
    raft.ForwardReadReply: Content("read-index"),
}


def report_arrival(report: Report, packet: Packet) -> None:
    """Report the message that arrives, or is lost, in a step."""
    step = report.step
    if step.is_lost:
        is_routine = not step.is_manual_drop
        transit = _transit(report, packet, "lost", is_routine=is_routine)
        transit = transit._replace(causes=_causes_of_loss(report, packet))
    else:
        transit = _transit(report, packet, "arrived", is_routine=True)
        transit = transit._replace(names=tuple(_names_of_arrival(step, packet.message)))
    report.occurrences.append(transit)
    report.latest = (transit.id,)


def report_departures(report: Report) -> None:
    """Report the messages that leave in a step, and one that the user holds."""
    step = report.step
    for packet in step.sent:
        if packet.copy:
            original = message_id(*packet.link, packet.number, 0)
            transit = _transit(report, packet, "duplicated")._replace(causes=(original,))
        else:
            transit = _transit(report, packet, "sent", is_routine=_is_routine_packet(step, packet))
            if not _is_periodic(step, packet):
                causes = (*report.latest, *_earlier_causes(packet.message))
                transit = transit._replace(causes=causes)
        report.occurrences.append(transit)
    if isinstance(step.decision, decisions.Hold):
        held = report.span.after.network.packets.get(step.decision.key)
        if held is not None:
            report.occurrences.append(_transit(report, held, "held"))


def _transit(report: Report, packet: Packet, phase: Phase, *, is_routine: bool = False) -> Transit:
    content = _content(report.step, packet.message)
    return Transit(
        id=message_id(*packet.key),
        step=report.step.number,
        at_ms=report.step.at_ms,
        phase=phase,
        kind="other" if content.purpose == "old-term" else message_kind(packet.message),
        sender=packet.sender,
        receiver=packet.receiver,
        label=_gist(report, packet.message, content).on_arrow,
        content=content,
        is_routine=is_routine and isinstance(packet.message, raft.Heartbeat | raft.HeartbeatReply),
    )


def _content(step: Step, message: raft.Message) -> Content:
    match message:
        case raft.Heartbeat() if message.read_round:
            return Content("read-check")
        case raft.AppendEntries() if not message.entries:
            return _content_of_empty_append(step, message)
        case raft.AppendEntries(entries=entries):
            listed = entries if len(entries) <= MAX_LISTED_ENTRIES else ()
            indexes = range(entries[0].index, entries[-1].index + 1)
            return Content(entries=tuple(map(entry_label, listed)), indexes=indexes)
        case raft.AppendEntriesReply() if _corrects_term(step, message):
            return Content("old-term")
        case raft.AppendEntriesReply():
            return Content(log_index=message.index)
        case _:
            return CONTENTS.get(type(message), NO_CONTENT)


def _gist(report: Report, message: raft.Message, content: Content) -> Gist:
    """Unlike a frame, a step also tells what a message is for."""
    match content.purpose:
        case "commit" | "probe" | "read-check":
            return Gist(content.purpose, content.log_index)
        case "old-term":
            is_ignored = report.step.has(elections.OldTermIgnored)
            return Gist("old-term" if is_ignored else "term-reply", message.term)
    if isinstance(message, raft.AppendEntriesReply) and not message.rejected:
        return Gist("ack", message.index)  # even of no entry
    return message_gist(message, report.span.after)


def _corrects_term(step: Step, reply: raft.AppendEntriesReply) -> bool:
    """Whether a reply only tells an outdated leader the current term."""
    return not reply.index and not step.has(replication.EntriesAccepted)


def _content_of_empty_append(step: Step, append: raft.AppendEntries) -> Content:
    """It announces a leader or a commit, or else asks whether a follower has an entry."""
    if step.has(elections.BecameLeader) or not append.previous_index:
        return NO_CONTENT
    if step.has(replication.MatchAdvanced) or step.has(replication.CommitLearned):
        return Content("commit", append.commit_index)
    return Content("probe", append.previous_index)


def _is_periodic(step: Step, packet: Packet) -> bool:
    """Whether a message is a periodic heartbeat, whose only cause is the timer."""
    is_timer = isinstance(step.decision, decisions.FireTimer)
    return is_timer and isinstance(packet.message, raft.Heartbeat)


def _is_routine_packet(step: Step, packet: Packet) -> bool:
    """Whether a message is a mere heartbeat, or the reply to one that only reset a timer."""
    match packet.message:
        case raft.Heartbeat(read_round=read_round):
            # While a read waits, every heartbeat repeats its question.
            return not read_round or _is_periodic(step, packet)
        case raft.HeartbeatReply(read_round=0):
            return step.cause is None
        case _:
            return False


def _earlier_causes(message: raft.Message) -> list[str]:
    """What a message depends on, although it may leave in a later step, such as after an fsync."""
    sender = message.sender
    match message:
        case raft.RequestVoteReply() | raft.RequestPreVoteReply():
            return [f"decided-{sender}-{message.receiver}"]
        case raft.AppendEntries(previous_index=previous, entries=entries):
            return entry_names("appended", sender, range(previous + 1, previous + len(entries) + 1))
        case raft.AppendEntriesReply(index=index, rejected=True):
            return [f"checked-{sender}-{message.receiver}-{index}"]
        case raft.AppendEntriesReply(index=index):
            return [f"checked-{sender}-{message.receiver}-{index}", f"saved-{sender}-{index}"]
        case _:
            return []


def _names_of_arrival(step: Step, message: raft.Message) -> Iterator[str]:
    link = f"{message.receiver}-{message.sender}"
    match message:
        case raft.RequestVote() | raft.RequestPreVote():
            yield f"decided-{link}"
        case raft.HeartbeatReply() if message.read_round:
            yield f"confirmed-{link}"
    for _, event in step.events:
        match event:
            case elections.VoteCounted(granted=True):
                yield f"vote-{link}-{message.term}"
            case elections.VoteCounted():
                yield f"rejection-{link}-{message.term}"
            case replication.MatchAdvanced():
                yield f"counted-{link}"
            case elections.OldTermIgnored(answered=True):
                yield f"checked-{link}-0"
            case replication.AppendRefused():
                yield f"checked-{link}-{event.verdict.facts.previous_index}"
            case (
                replication.EntriesAccepted(last=index)
                | replication.AppendNotNeeded(commit_index=index)
                | replication.SnapshotAccepted(index=index)
                | replication.SnapshotNotNeeded(index=index)
            ):
                yield f"checked-{link}-{index}"


def _causes_of_loss(report: Report, packet: Packet) -> tuple[str, ...]:
    world = report.span.before
    if not world.alive(packet.receiver):
        return (f"down-{packet.receiver}",)
    return ("network",) if packet.link in world.cuts else ()
