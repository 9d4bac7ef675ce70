"""Planted bugs: what a member does when a lesson has disabled one of three rules.

Most safety rules guard a decision, such as whether to grant a vote. These three do not: a correct
member always restores its vote, and always waits for the fsync before it sends a promise or counts
its own copy. With the default rules, every branch that begins with `if planted_bugs.` is skipped.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.etcd.raft import replication
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import AppendEntriesReply
from learnetcd.etcd.raft.verdicts.facts import CountSelfFacts, MemoryFacts, PromiseFacts

if TYPE_CHECKING:
    from learnetcd.etcd.raft.raft import Raft


def forgets_vote(raft: Raft) -> bool:
    """Whether the rule `remember_vote` lets a starting member drop the vote on its disk."""
    is_allowed = raft.config.rules.remember_vote.allows(MemoryFacts(raft.term, raft.vote))
    return is_allowed and raft.vote != NO_MEMBER


def forget_vote(raft: Raft) -> None:
    """Drop the vote, so that the member can vote twice in one term."""
    raft.vote = NO_MEMBER


def counts_before_sync(raft: Raft, index: int) -> bool:
    """Whether the rule `count_self` lets a leader count the entry that it has just appended."""
    return raft.config.rules.count_self.allows(CountSelfFacts(index, raft.log.durable_index))


def count_before_sync(raft: Raft, index: int) -> None:
    """Count the leader's own copy, although a crash would erase it."""
    replication.handle_append_response(raft, AppendEntriesReply(raft.id, raft.id, raft.term, index))


def sends_before_sync(raft: Raft) -> bool:
    """Whether the rule `promise` releases the oldest batch that is not durable yet."""
    return bool(raft.batches) and _may_release(raft, raft.batches[0].number)


def send_before_sync(raft: Raft) -> None:
    """Send votes and acknowledgments to other members, although a crash would undo them."""
    for position, batch in enumerate(raft.batches):
        if batch.promises and _may_release(raft, batch.number):
            raft.outbox += [message for message in batch.promises if message.receiver != raft.id]
            to_self = tuple(message for message in batch.promises if message.receiver == raft.id)
            raft.batches[position] = replace(batch, promises=to_self)


def _may_release(raft: Raft, batch: int) -> bool:
    return raft.config.rules.promise.allows(PromiseFacts(batch, raft.saved_batch))
