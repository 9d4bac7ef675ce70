"""Explanations of roles, votes and terms.

    S2 is the leader of term 1.
      + S1 and S2 voted for it in term 1 (2 votes needed)              Raft §5.2

    S2 does not vote for S3 in term 2.
      - it already voted for S1 in term 2                              Raft §5.2, §5.4.1
      + S3's log is up to date (entry 1 of term 1 vs. entry 1 of term 1)

To explain why a member does *not* vote for a candidate, this module builds the RequestVote that the
candidate would send now and applies the voter's own rule to it. A request with a higher term first
clears the voter's vote (Raft §5.1), so the rule sees the state after that reset.
"""

from copy import copy
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.member import disk_wait
from learnetcd.etcd.raft.election import vote_facts, votes_needed
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import RequestVote
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.etcd.raft.verdicts.facts import VoteFacts
from learnetcd.etcd.tracing import Verdict, join_member_names, member_name
from learnetcd.etcd.tracing.elections import VoteRefused
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.explain import past
from learnetcd.stepping.session.explain.subjects import Explanation, Line, verdict_lines
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count

ELECTION = "Raft §5.2"


# --- roles --------------------------------------------------------------------------------------


def explain_role(world: World, narrator: TimelineNarrator, member: int) -> Explanation:
    """Explain the role of a member."""
    explanation = _explain_role(world, narrator, member)
    if world.paused(member):
        paused = ("-", "it is paused, so it sends and learns nothing until it resumes", "")
        return replace(explanation, lines=(paused, *explanation.lines))
    return explanation


def _explain_role(world: World, narrator: TimelineNarrator, member: int) -> Explanation:
    name = member_name(member)
    if not world.alive(member):
        return Explanation(f"{name} is down: only the state on its disk remains.")
    raft = world_queries.raft_of(world, member)
    match raft.role:
        case Leader(elected_by=elected_by):
            names = join_member_names(elected_by)
            timeline = narrator.timeline
            elected = timeline.world_at(past.first_step_in_role(timeline, raft))
            needed = votes_needed(elected.member(member).raft)
            then = "" if needed == votes_needed(raft) else " at that time"
            won = f"{names} voted for it in term {raft.term} ({needed} needed{then})"
            return _explain_leader(world, raft, ("+", won, ELECTION))
        case Candidate():
            return explain_not_leader(world, narrator, member)
        case _:
            return _explain_follower(world, raft)


def _explain_leader(world: World, raft: Raft, election: Line) -> Explanation:
    truth = GroundTruth(world)
    name = member_name(raft.id)
    title = f"{name} is the leader of term {raft.term}."
    if truth.leader and truth.has_later_term(truth.leader, raft.id):
        news = f"{member_name(truth.leader)} leads term {world_queries.term(world, truth.leader)}"
    elif truth.is_deposed(raft.id):
        if not truth.has_quorum:
            stalled = ("-", "no side has a majority, so nothing new can commit", "Raft §5.3")
            return Explanation(title, (election, stalled), finding="stale")
        news = "too many voters are in a later term for it to have a majority"
    elif world.setup.others_outside or world_queries.reaches_a_quorum(world, raft.id):
        return Explanation(title, (election,))
    else:
        isolated = ("-", "it cannot reach a majority, so it cannot commit a new write", "Raft §5.3")
        return Explanation(title, (election, isolated))
    stale = (" ", f"{name} is a stale leader: it does not know yet that {news}", "Raft §5.1")
    return Explanation(title, (election, stale), finding="stale")


def _explain_follower(world: World, raft: Raft) -> Explanation:
    raft = _raft_now(world, raft.id)
    name = member_name(raft.id)
    if raft.configuration.is_learner(raft.id):
        return Explanation(
            f"{name} is a learner: it receives the log, but never starts an election."
        )
    if not raft.configuration.is_voter(raft.id):
        return Explanation(f"{name} is not in its own list of voters, so it starts no elections.")
    if raft.leader != NO_MEMBER:
        leader = member_name(raft.leader)
        lines = [("+", f"it heard from {leader} {_time_since_contact(raft)}", ELECTION)]
        title = f"{name} follows {leader}, the leader of term {raft.term}."
        if (raft.leader, raft.id) in world.cuts:
            cut = ("-", f"the link from {leader} is cut, so no more heartbeats arrive", ELECTION)
            lines.append(cut)
        if news := _news_of_leader(world, raft.leader):
            lines.append((" ", f"{name} does not know yet that {news}", ""))
        return Explanation(title, tuple(lines))
    left = max(0, raft.election_timeout - raft.election_elapsed)
    if raft.vote == NO_MEMBER:
        voted = f"it has not voted in term {raft.term}"
    else:
        voted = f"it voted for {_voted_for(raft)} in term {raft.term}"
    return Explanation(
        f"{name} is a follower, but knows of no leader in term {raft.term}.",
        (
            (" ", voted, ELECTION),
            (" ", f"its election timer expires in {count(left, 'tick')}", ELECTION),
        ),
    )


def _news_of_leader(world: World, leader: int) -> str:
    """What has become of a leader, if its followers are wrong about it."""
    name = member_name(leader)
    if leader not in world.member_ids:
        return ""
    if not world.alive(leader):
        return f"{name} is down"
    if world_queries.role_name(world, leader) != "leader" or GroundTruth(world).is_deposed(leader):
        return f"{name}'s term is over"
    return ""


def _voted_for(raft: Raft) -> str:
    return "itself" if raft.vote == raft.id else member_name(raft.vote)


def _raft_now(world: World, member_id: int) -> Raft:
    """A copy of a member's Raft core at the current tick. Its own clock stops between inputs."""
    raft = copy(world_queries.raft_of(world, member_id))
    member = world.member(member_id)
    if not disk_wait.is_waiting(member):
        raft.elapse_to((world.clock(member_id) - member.started_at) // member.config.tick_ms)
    return raft


def _time_since_contact(raft: Raft) -> str:
    """The time since the election timer was reset."""
    ticks = raft.election_elapsed
    return f"{count(ticks, 'tick')} ago" if ticks else "less than a tick ago"


def explain_not_leader(world: World, narrator: TimelineNarrator, member: int) -> Explanation:
    """Explain why a member is not the leader."""
    name = member_name(member)
    if not world.alive(member):
        return Explanation(f"{name} is not the leader: it is down.")
    raft = world_queries.raft_of(world, member)
    role = raft.role
    if isinstance(role, Leader):
        return explain_role(world, narrator, member)
    if not isinstance(role, Candidate):
        follower = _explain_follower(world, raft)
        title = f"{name} is not the leader: it is not a candidate."
        return Explanation(title, ((" ", follower.title, ""), *follower.lines))
    granted = sum(role.votes.values())
    votes = f"{count(granted, 'vote')} in term {raft.term}"
    if role.pre_vote:
        votes = f"{count(granted, 'pre-vote')} for term {raft.term + 1}"
    needed = votes_needed(raft)
    lines = [_describe_voter_response(narrator, raft, role, voter) for voter in _voters(raft)]
    return Explanation(
        f"{name} is not the leader yet: it has {votes}, and a majority is {needed}.",
        tuple(sorted(lines, key=_obstacles_first)),
        needs=tuple(voter for voter in _voters(raft) if not role.votes.get(voter)),
    )


def _obstacles_first(line: Line) -> int:
    symbol, _, _ = line
    return ["-", " ", "+"].index(symbol)


def _describe_voter_response(
    narrator: TimelineNarrator, raft: Raft, role: Candidate, voter: int
) -> Line:
    """One voter's response to a candidate."""
    name = member_name(voter)
    if role.votes.get(voter) and role.pre_vote:
        text = "it counts its own pre-vote" if voter == raft.id else f"{name} would vote for it"
        return ("+", text, "Thesis §9.6")
    if role.votes.get(voter):
        text = "it voted for itself" if voter == raft.id else f"{name} granted its vote"
        return ("+", text, ELECTION)
    if voter == raft.id:
        return ("-", "its own vote is not on disk yet", "Raft Figure 2")
    if voter not in role.votes:
        return _describe_silent_voter(narrator.timeline.world, raft, voter)
    for refusal in past.recent_events(narrator, voter, VoteRefused):
        if refusal.candidate == raft.id and refusal.term == _requested_term(raft):
            return ("-", f"{name} rejected the request: {refusal.verdict.because()}", ELECTION)
    return ("-", f"{name} rejected the request", ELECTION)


def _describe_silent_voter(world: World, raft: Raft, voter: int) -> Line:
    """Why a candidate has no response from a voter."""
    name = member_name(voter)
    links = {(raft.id, voter), (voter, raft.id)}
    if not world.alive(voter):
        return (" ", f"{name} is down", "")
    if world.paused(voter):
        return (" ", f"{name} is paused", "")
    if links & world.cuts:
        return (" ", f"{name} has not responded: the link is cut", "")
    in_flight = [packet.message for packet in world.packets() if packet.link in links]
    # A member does not ignore the election of a leadership transfer.
    is_transfer = any(isinstance(sent, RequestVote) and sent.transfer for sent in in_flight)
    if not is_transfer and _vote_verdict(world, voter, raft) is None:
        leader = world.member(voter).raft.leader
        cause = "is the leader" if leader == voter else f"has just heard from {member_name(leader)}"
        return ("-", f"{name} ignores the request, because it {cause}", "Raft §6; Thesis §4.2.3")
    if in_flight or world_queries.local_work(world, [raft.id, voter]):
        return (" ", f"{name} has not responded yet", "")
    return ("-", f"no response is coming from {name}: a message was lost or ignored", "")


def _voters(raft: Raft) -> list[int]:
    configuration = raft.configuration
    return sorted({*configuration.voters, *configuration.outgoing})


# --- votes --------------------------------------------------------------------------------------


def explain_vote(world: World, voter: int, candidate: int = NO_MEMBER) -> Explanation:
    """Explain the vote of a member."""
    if not world.alive(voter):
        state = world_queries.stored_state(world, voter).hard_state
        vote = f"a vote for {member_name(state.vote)}" if state.vote != NO_MEMBER else "no vote"
        return Explanation(
            f"{member_name(voter)} is down. Its disk has {vote} in term {state.term}."
        )
    raft = world_queries.raft_of(world, voter)
    if raft.vote == NO_MEMBER or candidate not in (NO_MEMBER, raft.vote):
        return explain_withheld_vote(world, voter, candidate)
    name = member_name(voter)
    whom = _voted_for(raft)
    if raft.vote == voter:
        reason = "a candidate votes for itself"
    else:
        reason = f"{whom} was the first eligible candidate to ask"
    once = f"a member votes once per term, and {reason}"
    durability = "the vote is saved to disk before it is sent, and lasts for the whole term"
    lines: tuple[Line, ...] = (("+", once, ELECTION), (" ", durability, "Raft Figure 2"))
    return Explanation(f"{name} voted for {whom} in term {raft.term}.", lines)


def explain_withheld_vote(world: World, voter: int, candidate: int = NO_MEMBER) -> Explanation:
    """Explain why a member does not vote for a candidate."""
    name = member_name(voter)
    if not world.alive(voter):
        return explain_vote(world, voter)
    raft = _raft_now(world, voter)
    if candidate == NO_MEMBER:
        candidate = _other_candidate(world, voter)
    if candidate == NO_MEMBER:
        return _explain_no_candidate(raft)
    whom = member_name(candidate)
    candidate_raft = world_queries.raft_of(world, candidate)
    term = _requested_term(candidate_raft)
    if term < raft.term:
        late = f"{whom} is asking for term {term}, but {name} is already in term {raft.term}"
        return Explanation(f"{name} does not vote for {whom}.", (("-", late, "Raft §5.1"),))
    verdict = _vote_verdict(world, voter, candidate_raft)
    if verdict is None:
        contact = f"{member_name(raft.leader)} {_time_since_contact(raft)}"
        reason = f"it heard from {contact}, so it ignores candidates"
        recent_contact = ("-", reason, "Raft §6; Thesis §4.2.3")
        return Explanation(f"{name} does not vote for {whom}.", (recent_contact,))
    if verdict.allowed:
        title = f"{name} would vote for {whom} in term {term} if it were asked now."
    else:
        title = f"{name} does not vote for {whom} in term {term}."
    return Explanation(title, verdict_lines(verdict), verdict)


def _explain_no_candidate(raft: Raft) -> Explanation:
    name = member_name(raft.id)
    if raft.vote == NO_MEMBER:
        return Explanation(f"{name} has not voted in term {raft.term}: there is no candidate.")
    whom = _voted_for(raft)
    return Explanation(f"{name} voted for {whom} in term {raft.term}; there is no other candidate.")


def _other_candidate(world: World, voter: int) -> int:
    """The candidate of the highest term that this voter has not voted for."""
    raft = world_queries.raft_of(world, voter)
    candidates = [
        member.raft
        for member in world_queries.running_members(world)
        if isinstance(member.raft.role, Candidate) and member.id not in (voter, raft.vote)
    ]
    if not candidates:
        return NO_MEMBER
    return max(candidates, key=lambda candidate: candidate.term).id


def _requested_term(candidate: Raft) -> int:
    """The term of the vote request that a member would send now."""
    has_new_term = isinstance(candidate.role, Candidate) and not candidate.role.pre_vote
    return candidate.term if has_new_term else candidate.term + 1


def _vote_verdict(world: World, voter: int, candidate: Raft) -> Verdict[VoteFacts] | None:
    """Apply the voter's own rule to the request that the candidate would send now.

    Returns None if the voter would ignore the request because it has an active leader.
    """
    raft = _raft_now(world, voter)
    if voter == candidate.id:
        raise UserError(f"{member_name(voter)} always votes for itself when it is a candidate.")
    log = candidate.log
    term = _requested_term(candidate)
    request = RequestVote(candidate.id, voter, term, log.last_index, log.last_term)
    facts = vote_facts(raft, request)
    if request.term > raft.term:
        if raft.ignores_candidate(request):
            return None
        facts = replace(facts, current_term=request.term, vote=NO_MEMBER, leader=NO_MEMBER)
    return raft.config.rules.grant_vote.verdict(facts)


# --- terms --------------------------------------------------------------------------------------


def explain_term(world: World, narrator: TimelineNarrator, term: int) -> Explanation:
    """Explain who led a term, or why it had no leader."""
    highest = max(world_queries.term(world, member) for member in world.member_ids)
    if term > highest:
        return Explanation(f"There is no term {term} yet: the highest is {highest}.")
    election = narrator.election(term)
    if election.leader:
        voters = join_member_names(sorted(election.votes[election.leader]))
        return Explanation(
            f"{member_name(election.leader)} was the leader of term {term}.",
            (("+", f"{voters} voted for it ({election.needed} needed)", ELECTION),),
        )
    votes = sorted(election.votes.items())
    lines = tuple(_describe_candidate(candidate, voters) for candidate, voters in votes)
    if not lines:
        return Explanation(f"Term {term} had no leader: no member started an election.")
    candidates = [
        member for member in election.votes if world_queries.role_name(world, member) == "candidate"
    ]
    if any(world_queries.term(world, candidate) == term for candidate in candidates):
        title = f"Term {term} has no leader yet: no candidate has counted {election.needed} votes."
    elif any(len(voters) >= election.needed for _, voters in votes):
        title = f"Term {term} had no leader: its candidate never counted all of its votes."
    else:
        title = f"Term {term} had no leader: no candidate got {election.needed} votes."
    return Explanation(title, lines)


def _describe_candidate(candidate: int, voters: set[int]) -> Line:
    whose = "its own" if voters == {candidate} else f"from {join_member_names(sorted(voters))}"
    return ("-", f"{member_name(candidate)} got {count(len(voters), 'vote')} ({whose})", ELECTION)
