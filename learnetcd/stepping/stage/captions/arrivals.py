"""Captions for a message whose arrival deserves no beat: a heartbeat, or a late reply."""

from learnetcd.etcd.raft import messages as raft
from learnetcd.etcd.raft.replication import rejection_reason
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import elections, membership, replication
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.formatting import message_noun
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.details import EFFECTS, event_caption
from learnetcd.stepping.stage.captions.phrases import Caption, entries_noun, messages_noun
from learnetcd.stepping.stage.reasons import routine
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import wording
from learnetcd.view_model.common_reasons import HEARTBEAT
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.model.sentence import Noun, Sentence, compose
from learnetcd.view_model.wording import CaptionSubject


def name_message(packet: Packet) -> Sentence:
    """`S1's vote`."""
    noun = messages_noun(message_noun(packet.message), [packet])
    return compose("{sender:'s} {noun}", sender=CaptionSubject(packet.sender), noun=noun)


class Arrival:
    """A step without a cause in which a packet arrives, and the world after it."""

    def __init__(self, step: Step, world: World) -> None:
        assert step.packet is not None
        self._step = step
        self._packet = step.packet
        self._world = world
        self._role = world_queries.role_name(world, step.packet.receiver)

    def caption(self) -> Caption:
        """Say what has arrived, and what it has changed."""
        return self._other_term() or event_caption(self._step, EFFECTS) or self._by_message()

    def _say(self, template: str, reason: Reason, **values: Noun | str | int) -> Caption:
        packet = self._packet
        sentence = compose(
            template,
            acknowledges=messages_noun("acknowledges", [packet]),
            message=name_message(packet),
            sender=CaptionSubject(packet.sender),
            who=CaptionSubject(packet.receiver),
            **values,
        )
        return Caption(sentence, reason)

    def _entry(self, index: int) -> Noun:
        return entries_noun(self._world, [self._packet.receiver], index, index)

    def _other_term(self) -> Caption | None:
        for _, event in self._step.events:
            match event:
                case elections.OldTermIgnored():
                    return self._old_term(event)
                case elections.TermRaised(new=term):
                    template = "{message} carries term {term}, which {who} enters as a follower."
                    return self._say(template, routine.NEW_TERM, term=term)
        return None

    def _old_term(self, event: elections.OldTermIgnored) -> Caption:
        template = wording.OLD_TERM
        reason = routine.OLD_TERM
        match self._packet.message:
            case raft.RequestPreVote() | raft.RequestPreVoteReply(granted=True):
                template = "{message} for term {old} reaches {who}, which {verb} it in term {term}."
                reason = routine.OLD_PRE_VOTE
        verb = "rejects" if event.answered else "ignores"
        return self._say(template, reason, old=event.old, term=event.term, verb=verb)

    def _by_message(self) -> Caption:
        message = self._packet.message
        match message:
            case raft.RequestVoteReply() | raft.RequestPreVoteReply():
                return self._vote()
            case raft.AppendEntriesReply() | raft.HeartbeatReply() if self._role != "leader":
                return self._say(wording.ARRIVES + wording.NO_LONGER_LEADS, routine.OBSOLETE)
            case raft.AppendEntriesReply(rejected=False):
                return self._acknowledgment(message)
            case raft.HeartbeatReply():
                return self._heartbeat_reply(message)
            case raft.AppendEntries() if self._role != "leader":
                return self._append(message)
            case raft.Heartbeat() if self._role != "leader":
                return self._heartbeat(message)
            case raft.ForwardRead() if self._step.has(membership.ReadWaits):
                return self._read_request()
            case raft.AppendEntries() | raft.Heartbeat():
                template = "{message} arrives, but {who} leads the same term, and ignores it."
                return self._say(template, routine.RIVAL)
            case raft.ForwardProposal() if obstacle := self._reason_to_hold():
                template = "{message} arrives, and {who} holds it, because {obstacle}."
                return self._say(template, routine.HELD_FORWARD, obstacle=obstacle)
            case raft.ForwardTransfer() if self._step.sent:
                template = "{message} arrives, but {who} no longer leads, and passes it on."
                return self._say(template, routine.OBSOLETE)
            case _:
                template = "{message} arrives, but no longer applies, so {who} ignores it."
                return self._say(template, routine.OBSOLETE)

    def _reason_to_hold(self) -> str:
        receiver = self._packet.receiver
        if not self._world.alive(receiver):
            return ""
        return rejection_reason(self._world.member(receiver).raft)

    def _vote(self) -> Caption:
        if self._step.has(elections.VoteCounted):
            template = "{message} arrives, and {who} waits for the remaining voters."
            return self._say(template, routine.REJECTION)
        if self._role == "leader":
            caption = self._say(wording.ARRIVES + wording.ALREADY_WON, routine.SURPLUS)
            return caption._replace(evidence=(f"meter-votes-{self._packet.receiver}",))
        if self._role == "candidate":
            template = "{message} arrives, but {who} has already started its election."
            return self._say(template, routine.SURPLUS)
        return self._say(wording.ARRIVES + wording.NO_LONGER_WAITS, routine.OBSOLETE)

    def _append(self, append: raft.AppendEntries) -> Caption:
        index = append.previous_index + len(append.entries)
        for _, event in self._step.events:
            if isinstance(event, replication.AppendNotNeeded):
                index = event.commit_index
            elif isinstance(event, replication.EntriesAccepted) and not event.already_there:
                template = "{message} arrives, and {who} appends {entry}."
                return self._say(template, routine.UNDER_LOAD, entry=self._entry(index))
        if not index:
            replies = "replies" if self._step.sent else "replies after its fsync"
            template = "{message} brings nothing new, and {who} {replies}."
            return self._say(template, routine.REPEATED, replies=replies)
        template = wording.REPEATED_ENTRY
        is_commit_notice = not append.entries and append.commit_index >= index
        if is_commit_notice and not self._step.has(replication.CommitLearned):
            template = "{message} brings nothing new: an earlier message told {who} of the commit."
        if not self._step.sent:
            template = (
                "{message} brings nothing new: {who} has {entry}, and replies after its fsync."
            )
        return self._say(template, routine.REPEATED, entry=self._entry(index))

    def _acknowledgment(self, reply: raft.AppendEntriesReply) -> Caption:
        if not reply.index:
            return self._say("{message} tells {who} nothing new about its log.", routine.REPEATED)
        entry = self._entry(reply.index)
        if not self._world.alive(reply.sender) or self._world.paused(reply.sender):
            template = "{message} of {entry} was already in flight, and reaches {who}."
            return self._say(template, routine.IN_FLIGHT, entry=entry)
        if not self._step.has(replication.MatchAdvanced):
            template = "{message} of {entry} tells {who} nothing new."
            return self._say(template, routine.REPEATED, entry=entry)
        if reply.index > world_queries.commit_index(self._world, reply.receiver):
            template = "{sender} {acknowledges} {entry}, which is not committed yet."
            return self._say(template, routine.UNDER_LOAD, entry=entry)
        template = wording.SURPLUS_COPY
        return self._say(template, routine.SURPLUS, entry=entry)

    def _heartbeat(self, heartbeat: raft.Heartbeat) -> Caption:
        if heartbeat.read_round:
            template = (
                "{message} for the read arrives, and {who} confirms that it follows {sender}."
            )
            return self._say(template, routine.READ_ROUND)
        if has_election_timer(self._world, heartbeat.receiver):
            return self._say(wording.HEARTBEAT, HEARTBEAT)
        return self._say(
            "{message} reaches {who}, which is not a voter and only replies.", HEARTBEAT
        )

    def _heartbeat_reply(self, reply: raft.HeartbeatReply) -> Caption:
        for _, event in self._step.events:
            if isinstance(event, replication.AppendSent) and event.last:
                template = "{message} arrives, so {who} asks whether {sender} has {entry}."
                if event.first <= event.last:
                    template = "{message} arrives, so {who} sends it the log up to {entry}."
                return self._say(template, routine.HEARTBEAT_REPLY, entry=self._entry(event.last))
        if not reply.read_round:
            return self._say(wording.HEARTBEAT_REPLY, routine.HEARTBEAT_REPLY)
        role = self._world.member(reply.receiver).raft.role
        assert isinstance(role, Leader)
        if any(read.read_round <= reply.read_round for read in role.pending_reads):
            template = "{message} confirms that {who} leads, but the read needs a majority."
            return self._say(template, routine.READ_ROUND)
        template = "{message} arrives, but a majority has already confirmed {who} for the read."
        return self._say(template, routine.SURPLUS)

    def _read_request(self) -> Caption:
        if self._step.sent:
            template = "{message} arrives, so {who} sends heartbeats to check that it still leads."
            return self._say(template, routine.READ_ROUND)
        template = "{message} arrives, but {who} must first commit an entry of its own term."
        return self._say(template, routine.READ_WAITS)


def has_election_timer(world: World, member: int) -> bool:
    """Whether a member runs, and is a voter."""
    return world.alive(member) and world.member(member).raft.configuration.is_voter(member)
