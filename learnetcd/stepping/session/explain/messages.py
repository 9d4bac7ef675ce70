"""Explanations of a message in flight: what it says, what it will do, and why it was sent.

    S2 is sending x=1 to S3, in an AppendEntries of term 1.
        It is entry 2, and must follow entry 1 of term 1.
        If it arrives now, S3 will accept it:
      + entry 1 has term 1 in both logs                          Raft §5.3

The prediction comes from delivering the message in a fork of the world.
"""

from typing import Any

from learnetcd.errors import UserError
from learnetcd.etcd.raft import messages
from learnetcd.etcd.raft.replication import collect_append_facts
from learnetcd.etcd.tracing import (
    TraceEvent,
    Verdict,
    elections,
    member_name,
    membership,
    replication,
)
from learnetcd.stepping.labels.entries import entry_label, payload_label
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.build_views.step_narration import StepNarrator
from learnetcd.stepping.session.explain.causes import HOUSEKEEPING, drop_routine_sentences
from learnetcd.stepping.session.explain.subjects import Explanation, Line, evaluated_lines
from learnetcd.stepping.simulator.decisions import Deliver
from learnetcd.stepping.simulator.formatting import message_noun
from learnetcd.stepping.simulator.network import Packet, PacketKey
from learnetcd.stepping.simulator.sentences import event_sentence
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import describe_entries


def explain_message(world: World, narrator: TimelineNarrator, key: PacketKey) -> Explanation:
    """Explain a message that is in flight."""
    sender, receiver, number, _ = key
    packet = world.network.packets.get(key)
    if packet is None:
        raise UserError(f"Message {number} from S{sender} to S{receiver} is not in flight.")
    lines: list[Line] = [(" ", _describe_contents(packet.message), "")]
    if _is_beyond_log(world, packet.message):
        lines.append((" ", "However, the leader has no such entry.", ""))
    if packet.copy:
        lines.append((" ", "The network has duplicated it.", ""))
    if obstacle := _describe_obstacle(world, packet):
        lines.append(("-", obstacle, ""))
    else:
        lines += _predict_delivery(world, packet)
    return Explanation(_title(packet.message), tuple(lines), causes=_causes(narrator, packet))


def _title(message: messages.Message) -> str:
    sender = member_name(message.sender)
    receiver = member_name(message.receiver)
    name = message_noun(message)
    term = f" of term {message.term}" if message.term else ""
    match message:
        case messages.AppendEntries(entries=[entry]):
            return f"{sender} is sending {entry_label(entry)} to {receiver}, in an {name}{term}."
        case messages.RequestPreVote() | messages.RequestPreVoteReply(granted=True):
            term = f" for term {message.term}"  # which has not begun
    return f"{sender}'s {name}{term} is on its way to {receiver}."


def _describe_contents(message: messages.Message) -> str:
    sender = member_name(message.sender)
    receiver = member_name(message.receiver)
    match message:
        case messages.RequestVote() | messages.RequestPreVote():
            if not message.last_index:
                return f"It says that {sender}'s log is empty."
            last = f"entry {message.last_index} of term {message.last_term}"
            return f"It says that {sender}'s log ends with {last}."
        case messages.RequestVoteReply():
            verb = "has voted" if message.granted else "does not vote"
            return f"It says that {sender} {verb} for {receiver}."
        case messages.RequestPreVoteReply():
            verb = "would vote" if message.granted else "would not vote"
            return f"It says that {sender} {verb} for {receiver}."
        case messages.AppendEntries():
            return _describe_append(message)
        case messages.AppendEntriesReply():
            return _describe_append_reply(message)
        case messages.Heartbeat() if message.read_round:
            return f"For a read, it asks {receiver} to confirm that {sender} is still the leader."
        case messages.Heartbeat():
            return f"It says that {sender} is the leader of that term, and carries no entries."
        case messages.HeartbeatReply():
            return f"It says that {sender} has received a heartbeat from {receiver}."
        case messages.InstallSnapshot() if not message.snapshot.index:
            return f"It is empty, because {sender} has never taken a snapshot."
        case messages.InstallSnapshot():
            return f"It carries the whole store, as of entry {message.snapshot.index}."
        case _:
            return _describe_request(message)


def _describe_append(append: messages.AppendEntries) -> str:
    previous = f"entry {append.previous_index} of term {append.previous_term}"
    if not append.entries:
        news = f"It has no entries, and says that the commit index is {append.commit_index}."
        return f"{news} The receiver must have {previous}." if append.previous_index else news
    entries = describe_entries(append.entries[0].index, append.entries[-1].index)
    if not append.previous_index:
        return f"It carries {entries}, the start of the log."
    return f"It carries {entries}, which must follow {previous}."


def _describe_append_reply(reply: messages.AppendEntriesReply) -> str:
    sender = member_name(reply.sender)
    if reply.rejected:
        return f"It says that {sender}'s log does not match the leader's at entry {reply.index}."
    if not reply.index:
        return f"It acknowledges no entries, and only carries {sender}'s term."
    return f"It says that {sender} has the leader's log on disk, up to entry {reply.index}."


def _is_beyond_log(world: World, message: messages.Message) -> bool:
    """Whether a follower acknowledges more than its leader has, as it can after a lost commit."""
    if not isinstance(message, messages.AppendEntriesReply) or message.rejected:
        return False
    if message.receiver not in world.alive_ids:
        return False
    raft = world.member(message.receiver).raft
    is_its_leader = raft.leader == raft.id and raft.term == message.term
    return is_its_leader and message.index > raft.log.last_index


def _describe_request(message: messages.Message) -> str:
    """Describe a message that serves a client's or an operator's request."""
    match message:
        case messages.ForwardProposal():
            writes = ", ".join(map(payload_label, message.payloads))
            return f"It carries {writes}, because only the leader can append to the log."
        case messages.ForwardRead():
            return "It asks for the commit index, which a linearizable read must wait for."
        case messages.ForwardReadReply():
            return f"It allows the read once entry {message.read_index} has been applied."
        case messages.ForwardTransfer():
            return f"It asks the leader to transfer leadership to {member_name(message.target)}."
        case _:
            assert isinstance(message, messages.TimeoutNow)
            return f"It tells {member_name(message.receiver)} to start an election at once."


def _describe_obstacle(world: World, packet: Packet) -> str:
    """Say what keeps a message from its receiver; "" if nothing does."""
    receiver = member_name(packet.receiver)
    if packet.held:
        return "it is held, and will not arrive until it is released"
    if world.network.blocked(packet):
        return "it will be lost if its link is still cut when it arrives"
    if not world.alive(packet.receiver):
        return f"it will be lost if {receiver} is still down when it arrives"
    if world.paused(packet.receiver):
        return f"it is waiting, because {receiver} is paused"
    if world.is_delivery_suspended(packet.receiver):
        return f"it is waiting, because {receiver} is being held up"
    return ""


def _predict_delivery(world: World, packet: Packet) -> list[Line]:
    """The receiver's decision with its conditions, or else what it would do."""
    narrated = StepNarrator(world).narrate(Deliver(*packet.key))
    for _, event in narrated.events:
        if decision := _decision_of(event, world, packet.message):
            action, verdict = decision
            outcome = f"If it arrives now, {member_name(packet.receiver)} will {action}."
            return [(" ", outcome, verdict.rule.citation), *evaluated_lines(verdict)]
    effects = drop_routine_sentences(tuple(item for item in narrated.sentences if not item.aside))
    if not effects:
        return [(" ", "If it arrives now, it will change no log, term or vote.", "")]
    text = " ".join(item.text for item in effects[:2])
    return [(" ", f"If it arrives now, {text}", effects[0].citation)]


def _decision_of(
    event: TraceEvent, world: World, message: messages.Message
) -> tuple[str, Verdict[Any]] | None:
    """What a rule has decided, if an event reports that."""
    match event:
        case elections.VoteGranted():
            return "grant it", event.verdict
        case elections.VoteRefused() | replication.AppendRefused():
            return "reject it", event.verdict
        case replication.EntriesRemoved():
            entries = describe_entries(event.first, event.last)
            return f"accept it, and discard its own {entries}", event.verdict
        case replication.EntriesAccepted() if isinstance(message, messages.AppendEntries):
            raft = world.member(message.receiver).raft
            facts = collect_append_facts(raft, message)
            return "accept it", raft.config.rules.accept_append.verdict(facts)
        case replication.EntryCommitted():
            return f"commit entry {event.last}", event.verdict
        case replication.CommitHeldBack():
            return f"count it, but not commit entry {event.index}", event.verdict
        case membership.ReadIndexGiven():
            return "allow the read", event.verdict
    return None


def _causes(narrator: TimelineNarrator, packet: Packet) -> tuple[Line, ...]:
    """What the sender did when it sent this message, apart from sending others."""
    if not packet.sent_in:
        return ()
    lines = []
    for member, event in narrator.trace_events(packet.sent_in):
        is_send = isinstance(event, replication.AppendSent | replication.SnapshotSent)
        if not (is_send or event.aside or event.source in HOUSEKEEPING):
            lines.append((" ", f"step {packet.sent_in}: {event_sentence(event, member)}", ""))
    return tuple(lines)
