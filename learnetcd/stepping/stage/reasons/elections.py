"""Reasons for elections and heartbeats."""

from learnetcd.etcd.raft.rules import GRANT_VOTE
from learnetcd.etcd.raft.verdicts.facts import VoteFacts
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons.faults import describe_silence
from learnetcd.view_model import common_reasons
from learnetcd.view_model.model.reason import Reason

LEADERLESS = Reason(
    "leaderless",
    "Without a leader there are no heartbeats, so the election timer of each running voter "
    "drains. An election can succeed only while a majority is up and connected.",
    "Raft §5.2",
)
FORCED_TIMEOUT = Reason(
    "timeout",
    "A command has made the election timer expire early, as if no heartbeat had arrived in time. "
    "The member becomes a candidate in the next term and sends RequestVote to the others.",
    "Raft §5.2",
)
HELD_REQUEST = Reason(
    "timeout",
    "A vote request describes the candidate's log, so it waits until that log is on disk. "
    "Otherwise, the candidate could crash, lose entries, and still win with these votes.",
    "Raft §5.4.1; Figure 2, persistent state",
)
REQUEST_RELEASED = HELD_REQUEST._replace(topic="sync")
NO_TIMER = Reason(
    "no-election",
    "Only followers and candidates wait for an election timeout. To get a new election, crash the "
    "leader, cut it off, or time out a follower.",
    "Raft §5.2",
)
SET_TIMERS = Reason(
    "timers",
    "Timeouts are normally random, so that one member usually starts first and wins. Members that "
    "start together each vote for themselves, which can split the vote.",
    "Raft §5.2",
)
RETRY = Reason(
    "timeout",
    "A candidate that neither wins nor hears from a leader before its timer runs out starts "
    "another election, in the next term.",
    "Raft §5.2",
)
PRE_VOTE = Reason(
    "pre-vote",
    "With PreVote, a member first asks whether it could win. A pre-vote binds nobody, and the "
    "member starts a new term only if a majority would vote for it.",
    "Thesis §9.6",
)
TRANSFER = Reason(
    "transfer",
    "To transfer leadership, the leader brings the target's log up to date and sends it "
    "TimeoutNow. The target then starts an election without waiting for its timer.",
    "Thesis §3.10",
)
VOTE_IGNORED = Reason(
    "vote-ignored",
    "With CheckQuorum, a leader and the members that have recently heard from it ignore vote "
    "requests. This keeps a member with a bad connection from disrupting a healthy cluster.",
    "Raft §6; etcd/raft Step",
)
OWN_VOTE = Reason(
    "own-vote",
    "A candidate leads only once its term and its own vote are on disk. Otherwise, it could crash, "
    "forget the term, and lead it a second time.",
    "Raft Figure 2, persistent state",
)
OWN_VOTE_SAVED = OWN_VOTE._replace(topic="elected")
ELECTED = common_reasons.MAJORITY._replace(topic="elected")
DEFEAT = Reason(
    "defeat",
    "A candidate gives up once too few voters are left to form a majority. The paper has it wait "
    "for a leader or a timeout, but here the simulator follows etcd, even with the paper's rules.",
    "etcd/raft stepCandidate",
)
CHECK_QUORUM = Reason(
    "step-down",
    "With CheckQuorum, a leader steps down unless a majority responds within an election timeout, "
    "so that its clients can turn to another member.",
    "Thesis §6.2",
)


def describe_missing_leader(world: World, member: int) -> str:
    """Say why a member hears nothing from the leader that it follows; "" if nothing is wrong."""
    leader = world.member(member).raft.leader
    if world.alive(leader) and member not in world.member(leader).raft.configuration.members:
        return f"{member_name(leader)} no longer counts {member_name(member)} as a member."
    return describe_silence(world, leader, member)


def vote_granted(voter: int, facts: VoteFacts, world: World) -> Reason:
    """Why a voter grants a vote that it would also grant with all rules on."""
    if {"one-vote", "up-to-date"}.isdisjoint(GroundTruth(world).disabled_rules):
        return common_reasons.VOTE
    clauses = GRANT_VOTE.verdict(facts).because()
    text = f"{member_name(voter)} would grant this vote even with every rule on: {clauses}."
    return Reason("vote", text, common_reasons.VOTE.citation)


def vote_denied(voter: int, facts: VoteFacts, *, is_behind: bool) -> Reason:
    """Why a voter has rejected a candidate."""
    name = member_name(voter)
    if is_behind:
        theirs = describe_log(
            facts.candidate, facts.candidate_last_index, facts.candidate_last_term
        )
        own = describe_log(voter, facts.last_index, facts.last_term)
        return common_reasons.LOG_BEHIND.given(f"{theirs}, but {own}.")
    if facts.vote:
        return common_reasons.ONE_VOTE.given(describe_vote(voter, facts.vote, facts.current_term))
    if facts.leader:
        leader = member_name(facts.leader)
        text = f"{name} already follows {leader} in term {facts.current_term}."
        return Reason("vote-denied", "That term's election is over.", "etcd/raft Step").given(text)
    return Reason("vote-denied")  # by a student's rule


def describe_log(member: int, last_index: int, last_term: int) -> str:
    """The end of a log, which is all that an election compares."""
    if not last_index:
        return f"{member_name(member)}'s log is empty"
    return f"{member_name(member)}'s log ends with entry {last_index} from term {last_term}"


def describe_vote(voter: int, candidate: int, term: int) -> str:
    """Say whom a member has voted for."""
    whom = "itself" if voter == candidate else member_name(candidate)
    return f"{member_name(voter)} has voted for {whom} in term {term}."
