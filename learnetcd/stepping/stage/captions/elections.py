"""Captions for elections.

`election_caption` takes a trace event, the members at which it happened, and the span of steps
around it. It returns a `Caption`: a sentence, the reason for Why, and a label for the scrubber.

    VoteGranted at S1 and S3    S1 and S3 vote for S2 in term 1.

One event can have several wordings. The span decides, for example, whether a new leader has won
by another member's vote, or had to wait for its own to reach the disk.
"""

from collections.abc import Sequence

from learnetcd.etcd.raft.election import tally_votes
from learnetcd.etcd.raft.messages import RequestVote, RequestVoteReply, TimeoutNow
from learnetcd.etcd.raft.quorum import VoteResult
from learnetcd.etcd.raft.roles import Candidate
from learnetcd.etcd.tracing import (
    TraceEvent,
    elections,
    join_member_names,
    member_name,
    membership,
    storage,
)
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import (
    BOTH_MAJORITIES,
    Caption,
    is_joint,
    messages_noun,
    say,
)
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.stepping.stage.frames.meters import voters_in
from learnetcd.stepping.stage.reasons import disks
from learnetcd.stepping.stage.reasons import elections as reasons
from learnetcd.stepping.stage.reasons.faults import (
    describe_missing_majority,
    describe_reach,
    describe_silence,
)
from learnetcd.stepping.stage.reasons.membership import (
    LEADER_REMOVED,
    describe_outdated_membership,
    joint,
)
from learnetcd.stepping.stage.reasons.routine import REPEATED_VOTE
from learnetcd.stepping.stage.reasons.safety import bypassed_rule
from learnetcd.stepping.stage.steps.spans import Span, is_log_behind
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import common_reasons, wording
from learnetcd.view_model.facts.split_vote import SPLIT_VOTE, describe_split, split_votes
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd.view_model.model.sentence import Noun, Sentence, compose
from learnetcd.view_model.wording import CaptionSubject


def election_caption(event: TraceEvent, who: CaptionSubject, span: Span) -> Caption | None:
    """The caption of a trace event at the members `who`; None unless it belongs to an election."""
    match event:
        case elections.ElectionStarted():
            return _election_started(event, who, span)
        case elections.VoteGranted():
            return _vote_granted(event, who, span)
        case elections.VoteRefused():
            return _vote_denied(event, span)
        case elections.CandidateIgnored(candidate=candidate):
            template = "{who} {who:ignore} {candidate}, having heard from a leader recently."
            if event.leader in who.members:
                template = "{who} {who:ignore} {candidate}, because there is already a leader."
            return say(template, reasons.VOTE_IGNORED, who=who, candidate=CaptionSubject(candidate))
        case elections.VoteCounted():
            return _vote_counted(event, who, span)
        case elections.ElectionLost():
            return _defeat(who, span)
        case storage.LogSynced():
            return requests_released(who, span.causes)
        case elections.BecameLeader() if _has_waited_for_own_vote(who.members[0], span):
            template = "{who:'s} own vote is now on disk, so it becomes the leader of term {term}."
            label = f"{who.name} leads"
            return say(template, reasons.OWN_VOTE_SAVED, who=who, term=event.term, label=label)
        case elections.BecameLeader():
            return _elected(event, who, span.after)
        case elections.LeaderSteppedDown():
            return _stepped_down(event, who, span)
        case elections.LeaderLearned(leader=leader):
            template = wording.FOLLOWS
            if leader in span.after.member_ids and not span.after.alive(leader):
                template = "{who} {who:accept} {leader} as leader, unaware that it is down."
            return say(template, common_reasons.FOLLOW, who=who, leader=CaptionSubject(leader))
        case elections.TimeoutNowSent(target=target):
            template = "{who} sends TimeoutNow to make {target} start an election."
            return say(template, reasons.TRANSFER, who=who, target=CaptionSubject(target))
        case _:
            return None


def _election_started(event: elections.ElectionStarted, who: CaptionSubject, span: Span) -> Caption:
    step = span.causes[0]
    member = who.members[0]
    silence = reasons.describe_missing_leader(span.before, member)
    is_hopeless = not who.is_plural and _lacks_quorum(member, span.before)
    if event.pre_vote:
        template = "{who} {who:time} out and {who:ask} for pre-votes first."
        if is_hopeless:
            template = (
                "{who} {who:time} out and {who:ask} for pre-votes, but cannot reach a majority."
            )
        return say(template, reasons.PRE_VOTE.given(silence), who=who)
    if _holds_requests(span):
        template = "{who} {who:start} term {term}, but the vote requests must wait for an fsync."
        label = f"term {event.term}"
        return say(template, reasons.HELD_REQUEST, who=who, term=event.term, label=label)
    template = wording.TIMEOUT
    reason = common_reasons.TIMEOUT.given(silence)
    if isinstance(step.decision, decisions.Campaign):
        reason = reasons.FORCED_TIMEOUT.given(describe_reach(span.before, member))
    elif world_queries.role_name(span.before, member) == "candidate":
        reason = reasons.RETRY.given(describe_missing_majority(span.before, member))
    if not isinstance(step.decision, decisions.FireTimer | decisions.Campaign):
        template = "{who} {who:start} term {term} and {who:request} votes."
        reason = reasons.PRE_VOTE
        if step.packet and isinstance(step.packet.message, TimeoutNow):
            template = "To take over the leadership, {who} {who:start} term {term} at once."
            reason = reasons.TRANSFER
    elif who.is_plural:
        template = "{who} time out together, and each votes for itself."
        if len({world_queries.term(span.after, member) for member in who.members}) == 1:
            template = wording.TIMEOUTS
    elif isinstance(step.decision, decisions.Campaign) and _is_early(member, span.before):
        template = "{who} is forced to time out and requests votes for term {term}."
    elif is_hopeless and world_queries.role_name(span.before, member) == "candidate":
        template = "{who} tries again in term {term}, but cannot reach a majority."
    elif is_hopeless:
        template = wording.HOPELESS_TIMEOUT
    elif split_votes(frame_from_world(span.before)):
        template = "After the split vote, {who} times out and requests votes for term {term}."
    if _awaits_own_vote(member, span.after):
        reason = reason._replace(rule=f"{reason.rule} Its own vote counts once it is on disk.")
    return say(template, reason, who=who, term=event.term, label=f"term {event.term}")


def _holds_requests(span: Span) -> bool:
    """Whether a new candidate's log is unsynced, and it has therefore asked nobody yet."""
    step = span.causes[0]
    has_asked = any(isinstance(packet.message, RequestVote) for packet in step.sent)
    return not has_asked and any(
        isinstance(event, elections.ElectionStarted) and event.is_held and event.needed > 1
        for _, event in step.events
    )


def requests_released(who: CaptionSubject, steps: Sequence[Step]) -> Caption | None:
    """The caption of an fsync for which a candidate's vote requests have waited; otherwise None."""
    sent = [packet.message for step in steps for packet in step.sent]
    if who.is_plural or not any(isinstance(message, RequestVote) for message in sent):
        return None
    if not any(step.has(elections.VoteCounted) for step in steps):
        return None  # that election is already over
    template = wording.REQUESTS_RELEASED
    return say(template, reasons.REQUEST_RELEASED, who=who)


def _has_waited_for_own_vote(member: int, span: Span) -> bool:
    """Whether a member already had a majority before its own fsync, and has no rival leader."""
    return not _other_leaders(span.after, member) and any(
        isinstance(event, elections.VoteCounted)
        and event.voter == member
        and event.votes > event.needed
        and not is_joint(span.after, member)
        for step in span.causes
        for _, event in step.events
    )


def _lacks_only_own_vote(member: int, world: World) -> bool:
    """Whether a candidate has a majority with its own vote, and so waits only for its disk."""
    if not _awaits_own_vote(member, world):
        return False
    raft = world.member(member).raft
    assert isinstance(raft.role, Candidate), "only a candidate awaits its own vote"
    votes = raft.role.votes | {member: True}
    return not raft.role.pre_vote and tally_votes(raft, votes) is VoteResult.WON


def _awaits_own_vote(member: int, world: World) -> bool:
    role = world.member(member).raft.role if world.alive(member) else None
    return isinstance(role, Candidate) and member not in role.votes


def _lacks_quorum(member: int, world: World) -> bool:
    return not (world.setup.others_outside or world_queries.reaches_a_quorum(world, member))


def _is_early(member: int, world: World) -> bool:
    """Whether a heartbeat or another member's timeout would have come first."""
    leader = GroundTruth(world).leader
    if leader and not describe_silence(world, leader, member):
        return True
    members = frame_from_world(world).members
    timers = {other.id: other.timer_ms for other in members if other.timer_ms is not None}
    return member in timers and timers[member] > min(timers.values())


def _vote_granted(event: elections.VoteGranted, who: CaptionSubject, span: Span) -> Caption:
    world = span.before
    role = world_queries.role_name(world, event.candidate)
    voter = world_queries.member_of(span.causes[0].decision)
    reason = reasons.vote_granted(voter, event.verdict.facts, world)
    if event.pre_vote:
        template = "{who} would vote for {candidate} in term {term}."
        reason = reasons.PRE_VOTE
    elif role == "leader":
        template = wording.LATE_VOTE
        reason = common_reasons.LATE_VOTE
    elif role == "down" and event.candidate in world.member_ids:
        template = wording.VOTE_FOR_CRASHED
    else:
        template = wording.VOTE
    reason = bypassed_rule("vote", span.causes, span.after) or reason
    candidate = CaptionSubject(event.candidate)
    return say(template, reason, who=who, candidate=candidate, term=event.term)


def _vote_denied(event: elections.VoteRefused, span: Span) -> Caption:
    """The caption of a rejected vote, and of any others that have the same reason as this one."""
    ending = _rejection_ending(event)
    voters = []
    candidates = set()
    log_ends: list[str] = []
    for step in span.causes:
        for voter, other in step.events:
            if isinstance(other, elections.VoteRefused) and _rejection_ending(other) == ending:
                voters.append(voter)
                candidates.add(other.candidate)
                facts = other.verdict.facts
                log_ends.append(f"entry-{voter}-{facts.last_index}")
                log_ends.append(f"entry-{other.candidate}-{facts.candidate_last_index}")
    replied = [voter for voter in voters if not _has_unsent_vote(span.after, voter, candidates)]
    who = CaptionSubject(*(replied or voters))
    whom = "the vote requests" if len(candidates) > 1 else CaptionSubject(*candidates)
    rejects = wording.REJECTS if replied else wording.WILL_REJECT
    template = rejects + ending
    rejection = compose(rejects + ", and", who=who, whom=whom)
    if not (event.pre_vote or is_log_behind(event)) and (split := _split_vote(rejection, span)):
        return split
    they = "they" if who.is_plural else "it"
    term = event.verdict.facts.current_term
    log = Noun("log", "entry", tuple(dict.fromkeys(log_ends)))
    reason = reasons.vote_denied(voters[0], event.verdict.facts, is_behind=is_log_behind(event))
    return say(template, reason, who=who, whom=whom, they=they, log=log, term=term)


def _split_vote(start: Sentence, span: Span) -> Caption | None:
    """Complete a sentence, if its beat leaves the vote split."""
    frame = frame_from_world(span.after)
    split = describe_split(frame)
    if not split:
        return None
    sentence = Sentence(start, f" the vote is split {split}.")
    if sentence.word_count > MAX_CAPTION_WORDS:
        sentence = compose(wording.SPLIT_VOTE, split=split)
    tallies = tuple(meter.id for meter in frame.meters if meter.is_split)
    return Caption(sentence, SPLIT_VOTE, evidence=tallies)


def _has_unsent_vote(world: World, voter: int, candidates: set[int]) -> bool:
    replies = disks.unsent(world, voter, RequestVoteReply)
    return any(reply.receiver in candidates for reply in replies)


def _rejection_ending(event: elections.VoteRefused) -> str:
    facts = event.verdict.facts
    if is_log_behind(event):
        return wording.LOG_IS_BEHIND
    if facts.vote:
        return wording.HAS_VOTED
    if facts.leader:
        return ": {they} {who:have} a leader."
    return "."  # by a student's rule


def _vote_counted(event: elections.VoteCounted, who: CaptionSubject, span: Span) -> Caption:
    world = span.after
    candidate = who.members[0]
    role = span.before.member(candidate).raft.role
    voters = {
        other.voter
        for step in span.steps
        for member, other in step.events
        if member == candidate and isinstance(other, elections.VoteCounted) and other.granted
    }
    voters.discard(candidate)
    if isinstance(role, Candidate):
        voters.difference_update(role.votes)
    if not voters:
        template = "{who} already has {voter:'s} vote, so its count stays the same."
        return say(template, REPEATED_VOTE, who=who, voter=CaptionSubject(event.voter))
    if _lacks_only_own_vote(candidate, world):
        template = "{who} has a majority, but cannot lead until its own vote is on disk."
        return say(template, reasons.OWN_VOTE, who=who)
    arrival = "A {kind} reaches {who}" if len(voters) == 1 else "More {kind}s reach {who}"
    if is_joint(world, who.members[0]):
        reason = joint("vote-counted", world, who.members[0])
        return say(f"{arrival}, but {BOTH_MAJORITIES}", reason, who=who, kind="vote")
    template = arrival + ", but a majority takes {needed}."
    if world_queries.role_name(world, who.members[0]) == "pre-candidate":
        return say(template, reasons.PRE_VOTE, who=who, kind="pre-vote", needed=event.needed)
    if split := _split_vote(compose(f"{arrival}, but", who=who, kind="vote"), span):
        return split
    return say(template, common_reasons.MAJORITY, who=who, kind="vote", needed=event.needed)


def _defeat(who: CaptionSubject, span: Span) -> Caption:
    """The caption of a lost election. If the candidate's log is behind, the logs show why."""
    candidate = who.members[0]
    sentence = compose("{who} cannot win a majority and {who:give} up.", who=who)
    voters = _rejecting_voters(candidate, span)
    logs = GroundTruth(span.before).logs
    ends = {member: (log.last_term, log.last_index) for member, log in logs.items()}
    if not all(voter in ends and ends[voter] > ends[candidate] for voter in voters):
        facts = f"{join_member_names(voters)} rejected {member_name(candidate)}."
        return Caption(sentence, reasons.DEFEAT.given(facts))
    theirs, own = (
        reasons.describe_log(member, logs[member].last_index, logs[member].last_term)
        for member in (candidate, voters[0])
    )
    evidence = []
    for member in (candidate, *voters):
        evidence += [f"member-{member}", f"entry-{member}-{logs[member].last_index}"]
    reason = common_reasons.LOG_BEHIND.given(f"{theirs}, but {own}.")
    return Caption(sentence, reason, evidence=tuple(evidence))


def _rejecting_voters(candidate: int, span: Span) -> list[int]:
    role = span.before.member(candidate).raft.role
    votes = dict(role.votes) if isinstance(role, Candidate) else {}
    for step in span.steps:
        for member, event in step.events:
            if member == candidate and isinstance(event, elections.VoteCounted):
                votes[event.voter] = event.granted
    return sorted(voter for voter, is_granted in votes.items() if not is_granted)


def _elected(event: elections.BecameLeader, who: CaptionSubject, world: World) -> Caption:
    (winner,) = who.members
    label = f"{who.name} leads"
    if rivals := _other_leaders(world, winner):
        template = wording.TWO_LEADERS
        if any(world_queries.term(world, rival) > event.term for rival in rivals):
            template = "{who} wins term {term} too late: a later term already has a leader."
        they = "they" if len(rivals) > 1 else "it"
        others = CaptionSubject(*rivals)
        sentence = compose(template, who=who, term=event.term, rivals=others, they=they)
        facts = f"{who.name} has a majority: the votes of {join_member_names(event.voters)}."
        return Caption(sentence, common_reasons.TWO_LEADERS.given(facts), label)
    votes = "both the old and the new majority"
    reason = joint("elected", world, winner)
    if everyone := voters_in(world, winner).get(""):  # the only group, unless it is joint
        votes = wording.MAJORITY_OF_VOTES.format(votes=len(event.voters), voters=len(everyone))
        reason = reasons.ELECTED.given(describe_outdated_membership(world, winner))
    template = wording.ELECTED
    return say(template, reason, who=who, votes=votes, term=event.term, label=label)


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
        template = wording.STEPS_DOWN
        return say(
            template, common_reasons.HIGHER_TERM, who=who, term=term, sender=sender, label=label
        )
    if step.has(membership.ConfigurationChanged):
        template = "{who} is no longer a voter, so it steps down."
        return say(template, LEADER_REMOVED, who=who, label=label)
    template = "{who} has not heard from a majority in time, so it steps down."
    reason = reasons.CHECK_QUORUM.given(describe_reach(span.after, who.members[0]))
    return say(template, reason, who=who, label=label)
