"""Captions for elections."""

from __future__ import annotations

from learnetcd.core.tracing import TraceEvent, elections, membership
from learnetcd.simulator import decisions, world_queries
from learnetcd.simulator.world import World
from learnetcd.stage.captions.phrases import BOTH_MAJORITIES, Caption, is_joint, messages_noun, say
from learnetcd.stage.frames import frame_from_world
from learnetcd.stage.meters import voters_in
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.sentence import Noun, compose
from learnetcd.stage.spans import Span


def election_caption(event: TraceEvent, who: CaptionSubject, span: Span) -> Caption | None:
    """The caption of a trace event at the members `who`; None unless it belongs to an election."""
    match event:
        case elections.ElectionStarted():
            return _election_started(event, who, span)
        case elections.VoteGranted():
            return _vote_granted(event, who, span.before)
        case elections.VoteRefused():
            return _vote_denied(event, span)
        case elections.CandidateIgnored(candidate=candidate):
            template = "{who} {who:ignore} {candidate}, having heard from a leader recently."
            if event.leader in who.members:
                template = "{who} {who:ignore} {candidate}, because there is already a leader."
            return say(template, who=who, candidate=CaptionSubject(candidate))
        case elections.VoteCounted():
            return _vote_counted(event, who, span.after)
        case elections.ElectionLost():
            return say("{who} cannot win a majority and {who:give} up.", who=who)
        case elections.BecameLeader():
            return _elected(event, who, span.after)
        case elections.LeaderSteppedDown():
            return _stepped_down(event, who, span)
        case elections.LeaderLearned(leader=leader):
            template = "{who} {who:accept} {leader} as leader."
            if leader in span.after.member_ids and not span.after.alive(leader):
                template = "{who} {who:accept} {leader} as leader, unaware that it is down."
            return say(template, who=who, leader=CaptionSubject(leader))
        case elections.TimeoutNowSent(target=target):
            template = "{who} sends TimeoutNow to make {target} start an election."
            return say(template, who=who, target=CaptionSubject(target))
        case _:
            return None


def _election_started(event: elections.ElectionStarted, who: CaptionSubject, span: Span) -> Caption:
    if event.pre_vote:
        return say("{who} {who:time} out and {who:ask} for pre-votes first.", who=who)
    decision = span.causes[0].decision
    if who.is_plural:
        template = "{who} time out together, and each votes for itself."
    elif isinstance(decision, decisions.Campaign) and _is_early(decision.member, span.before):
        template = "{who} is forced to time out and requests votes for term {term}."
    elif _retries_without_quorum(who.members[0], span.before):
        template = "{who} tries again in term {term}, but cannot reach a majority."
    elif isinstance(decision, decisions.FireTimer | decisions.Campaign):
        template = "{who} times out, votes for itself and requests votes for term {term}."
    else:
        template = "{who} votes for itself and requests votes for term {term}."
    return say(template, who=who, term=event.term, label=f"term {event.term}")


def _retries_without_quorum(member: int, world: World) -> bool:
    if world.setup.others_outside or world_queries.role_name(world, member) != "candidate":
        return False
    return not world_queries.reaches_a_quorum(world, member)


def _is_early(member: int, world: World) -> bool:
    """Whether another member's election timer would have run out first."""
    members = frame_from_world(world).members
    timers = {other.id: other.timer_ms for other in members if other.timer_ms is not None}
    return member in timers and timers[member] > min(timers.values())


def _vote_granted(event: elections.VoteGranted, who: CaptionSubject, world: World) -> Caption:
    role = world_queries.role_name(world, event.candidate)
    if event.pre_vote:
        template = "{who} would vote for {candidate}."
    elif role == "leader":
        template = "{who} {who:vote} for {candidate} too, but the election is already decided."
    elif role == "down" and event.candidate in world.member_ids:
        template = "{who} {who:vote} for {candidate}, unaware that it is down."
    else:
        template = "{who} {who:vote} for {candidate}."
    return say(template, who=who, candidate=CaptionSubject(event.candidate))


def _vote_denied(event: elections.VoteRefused, span: Span) -> Caption:
    """The caption of a rejected vote, and of any others that have the same reason as this one."""
    template = _rejection_template(event)
    voters = []
    candidates = set()
    log_ends: list[str] = []
    for step in span.causes:
        for voter, other in step.events:
            if isinstance(other, elections.VoteRefused) and _rejection_template(other) == template:
                voters.append(voter)
                candidates.add(other.candidate)
                facts = other.verdict.facts
                log_ends.append(f"entry-{voter}-{facts.last_index}")
                log_ends.append(f"entry-{other.candidate}-{facts.candidate_last_index}")
    who = CaptionSubject(*voters)
    whom = "the vote requests" if len(candidates) > 1 else CaptionSubject(*candidates)
    they = "they" if who.is_plural else "it"
    log = Noun("log", "entry", tuple(dict.fromkeys(log_ends)))
    return say(template, who=who, whom=whom, they=they, log=log)


def _rejection_template(event: elections.VoteRefused) -> str:
    facts = event.verdict.facts
    unmet = [clause.name for clause in event.verdict.unmet]
    if "candidate's log is up to date" in unmet:
        return "{who} {who:reject} {whom}: the candidate's {log} is behind."
    if facts.vote:
        return "{who} {who:reject} {whom}: {they} {who:have} already voted in this term."
    if facts.leader:
        return "{who} {who:reject} {whom}: {they} {who:have} a leader."
    return "{who} {who:reject} {whom}."  # by a student's rule


def _vote_counted(event: elections.VoteCounted, who: CaptionSubject, world: World) -> Caption:
    if is_joint(world, who.members[0]):
        return say("A vote reaches {who}, but " + BOTH_MAJORITIES, who=who)
    template = "A vote reaches {who}, but a majority takes {needed}."
    if world_queries.role_name(world, who.members[0]) == "pre-candidate":
        template = "A pre-vote reaches {who}, but a majority takes {needed}."
    return say(template, who=who, needed=event.needed)


def _elected(event: elections.BecameLeader, who: CaptionSubject, world: World) -> Caption:
    (winner,) = who.members
    label = f"{who.name} leads"
    if rivals := _other_leaders(world, winner):
        template = (
            "{who} wins term {term}, but {rivals} still {rivals:believe} that {they} {rivals:lead}."
        )
        if any(world_queries.term(world, rival) > event.term for rival in rivals):
            template = "{who} wins term {term} too late: a later term already has a leader."
        they = "they" if len(rivals) > 1 else "it"
        others = CaptionSubject(*rivals)
        sentence = compose(template, who=who, term=event.term, rivals=others, they=they)
        return Caption(sentence, label, topic="two-leaders")
    votes = "both the old and the new majority"
    if everyone := voters_in(world, winner).get(""):  # the only group, unless it is joint
        votes = f"{len(event.voters)} of {len(everyone)} votes, a majority,"
    template = "{who} has {votes} and becomes the leader of term {term}."
    return say(template, who=who, votes=votes, term=event.term, label=label)


def _other_leaders(world: World, leader: int) -> list[int]:
    origin = world.machine(leader).origin  # a restored member forms a cluster of its own
    peers = [
        member
        for member in world.alive_ids
        if member != leader and world.machine(member).origin == origin
    ]
    return [peer for peer in peers if world_queries.role_name(world, peer) == "leader"]


def _stepped_down(event: elections.LeaderSteppedDown, who: CaptionSubject, span: Span) -> Caption:
    label = f"{who.name} steps down"
    step = span.causes[0]
    if event.term > event.old_term and step.packet:
        term = messages_noun(f"term {event.term}", [step.packet])
        sender = CaptionSubject(step.packet.sender)
        template = "{who} learns of {term} from {sender} and steps down."
        return say(template, who=who, term=term, sender=sender, label=label)
    if step.has(membership.ConfigurationChanged):
        return say("{who} is no longer a voter, so it steps down.", who=who, label=label)
    template = "{who} has not heard from a majority in time, so it steps down."
    return say(template, who=who, label=label)
