"""ReadIndex: linearizable reads that do not need a log entry.

    read    S1: the commit index is 7. Am I still the leader?  -- Heartbeat round 3 -->  S2, S3
                                                               <-- reply round 3 --      S2
            A quorum acknowledged a heartbeat sent after the read arrived, so no other leader
            can have committed anything before the read. Apply up to 7, then respond.

There are two conditions. The leader must have committed an entry of its own term, or its commit
index might lag behind its predecessor's. And a quorum must confirm its leadership after the read
arrives. Confirmation rounds are numbered by a counter that is local to the leader's term, and a
confirmed round releases all reads of that round and earlier ones.

The core drops a read request if there is no leader or the message is lost. The member retries after
a delay (`learnetcd.etcd.member.clients`).

Source: Raft §8; Thesis §6.4, §6.4.1 for leases; etcd-io/raft pull request 397 for the counter.
Using the client's request id instead allowed an old response to confirm a retried read (etcd
#20418).

Differs: when an etcd leader is the only voter, it serves a linearizable read immediately. Ours
first commits an entry of its own term, because its commit index may have been lost in a restart.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.raft import election, replication
from learnetcd.etcd.raft.config import ReadOption
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import ForwardRead, ForwardReadReply
from learnetcd.etcd.raft.quorum import VoteResult
from learnetcd.etcd.raft.ready import ReadReady
from learnetcd.etcd.raft.roles import Follower, Leader, PendingRead
from learnetcd.etcd.raft.verdicts.facts import ReadFacts
from learnetcd.etcd.tracing import Rule, Verdict
from learnetcd.etcd.tracing.membership import ReadDropped, ReadForwarded, ReadIndexGiven, ReadWaits

if TYPE_CHECKING:
    from learnetcd.etcd.raft.raft import Raft


def request_read_index(raft: Raft, context: int) -> None:
    """Request a read index. A follower forwards the request to its leader."""
    match raft.role:
        case Leader():
            handle_read_request(raft, raft.id, context)
        case Follower(leader=leader) if leader != NO_MEMBER:
            raft.send(ForwardRead(raft.id, leader, 0, context))
            raft.trace(ReadForwarded(leader))
        case _:
            raft.trace(ReadDropped())


def handle_read_request(raft: Raft, requester: int, context: int) -> None:
    """Serve a read request now, after a heartbeat round, or after this term's first commit."""
    leader = raft.role
    if not isinstance(leader, Leader):
        raft.trace(ReadDropped())
        return
    rule = select_read_rule(raft)
    by_lease = raft.config.read_option is ReadOption.LEASE
    verdict = rule.verdict(collect_read_facts(raft, (raft.id,), lease=by_lease))
    if verdict.allowed:
        send_read_index(raft, requester, context, raft.log.commit_index, verdict)
    elif needs_only_confirmation(raft):
        queue_for_next_round(raft, leader, requester, context)
        raft.trace(ReadWaits(verdict, leader.read_round))
        replication.broadcast_heartbeat(raft)
    else:
        leader.early_reads.append((requester, context))
        raft.trace(ReadWaits(verdict, 0))


def queue_for_next_round(raft: Raft, leader: Leader, requester: int, context: int) -> None:
    """Note a read's commit index, and hold the read until a quorum confirms a new round."""
    leader.read_round += 1
    commit_index = raft.log.commit_index
    leader.pending_reads.append(PendingRead(leader.read_round, requester, context, commit_index))
    leader.confirmed_rounds[raft.id] = leader.read_round


def needs_only_confirmation(raft: Raft) -> bool:
    """Whether a read could be served if every member confirmed this leader."""
    return select_read_rule(raft).allows(collect_read_facts(raft, raft.configuration.members))


def select_read_rule(raft: Raft) -> Rule[ReadFacts]:
    """Return the rule for serving reads. A student's rule does not handle joint configurations."""
    if (exercise := raft.config.parts.serve_read) and not raft.configuration.joint:
        return exercise
    return raft.config.rules.serve_read


def collect_read_facts(raft: Raft, responders: tuple[int, ...], lease: bool = False) -> ReadFacts:
    """Collect the inputs to the read rule, given the members that have responded."""
    commit_term = raft.log.term_at(raft.log.commit_index) or 0
    confirmed = (
        lease or election.tally_votes(raft, dict.fromkeys(responders, True)) is VoteResult.WON
    )
    return ReadFacts(
        raft.term, commit_term, confirmed, lease, responders, raft.configuration.voters
    )


def record_confirmation(raft: Raft, member: int, read_round: int) -> None:
    """Record that a member acknowledged a heartbeat of this round."""
    leader = raft.role
    if not isinstance(leader, Leader) or not leader.pending_reads or read_round == 0:
        return
    rounds = leader.confirmed_rounds
    rounds[member] = max(rounds.get(member, 0), read_round)
    release_reads(raft, leader)


def release_reads(raft: Raft, leader: Leader) -> None:
    """Serve reads while `has_committed_in_term` and `leadership_confirmed` hold."""
    while leader.pending_reads:
        read = leader.pending_reads[0]
        rounds = leader.confirmed_rounds.items()
        responders = tuple(sorted(member for member, last in rounds if last >= read.read_round))
        verdict = select_read_rule(raft).verdict(collect_read_facts(raft, responders))
        if not verdict.allowed:
            return
        leader.pending_reads.pop(0)
        send_read_index(raft, read.asker, read.context, read.read_index, verdict)


def release_early_reads(raft: Raft) -> None:
    """Retry the reads that arrived before an entry of this term was committed."""
    leader = raft.role
    if isinstance(leader, Leader) and leader.early_reads:
        early, leader.early_reads = leader.early_reads, []
        for requester, context in early:
            handle_read_request(raft, requester, context)


def send_read_index(
    raft: Raft, requester: int, context: int, read_index: int, verdict: Verdict[ReadFacts]
) -> None:
    """Send the requester the index that it must apply before serving its read."""
    if requester == raft.id:
        raft.ready_reads.append(ReadReady(context, read_index))
    else:
        raft.send(ForwardReadReply(raft.id, requester, raft.term, context, read_index))
    raft.trace(ReadIndexGiven(requester, read_index, verdict))


def handle_read_response(raft: Raft, reply: ForwardReadReply) -> None:
    """Handle the leader's response to a forwarded read."""
    raft.ready_reads.append(ReadReady(reply.context, reply.read_index))
