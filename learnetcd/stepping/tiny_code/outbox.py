"""The notes on the statements that send, which say what has become of the real messages.

The tiny edition finishes its fsync and sends its messages before it takes another input, so its
call cannot tell. The full edition may keep a reply until its disk is done, and holds entries back
from a follower that has not answered the previous ones.
"""

from learnetcd.etcd.raft import messages
from learnetcd.stepping.tiny_code.raft_copy import name_of
from learnetcd.stepping.tiny_code.real_step import RealStep
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Note, difference
from learnetcd.tiny_stepper.drawing.excerpts.notes import AFTER_FSYNC
from learnetcd.util.text import join_with_and


def describe_sending(real: RealStep, kind: str, deed: str, noun: str) -> str:
    """Say that a member does a `deed` by sending a message, unless that `noun` is still here."""
    promised = [one for one in real.promised if isinstance(one, getattr(messages, kind))]
    to_peers = [message for message in promised if message.receiver != message.sender]
    if not to_peers:
        return deed
    if any(message in real.waiting for message in to_peers):
        return f"{noun} is queued, and waits for the disk"
    return AFTER_FSYNC.format(deed=deed)


def awaits_own_vote(real: RealStep) -> bool:
    """Whether a candidate's vote for itself is not yet on disk in the picture."""
    return any(
        isinstance(message, messages.RequestVoteReply) and message.receiver == message.sender
        for message in real.waiting
        if message.term == real.after.raft.term
    )


def appends_to(real: RealStep, peer: str) -> list[messages.Message]:
    """What a leader has sent to replicate its log to a peer."""
    kinds = messages.AppendEntries | messages.InstallSnapshot
    sent = (message for message in real.sent if isinstance(message, kinds))
    return [message for message in sent if name_of(message.receiver) == peer]


def broadcast_note(real: RealStep, peers: list[str], what: str, *, is_decisive: bool) -> Note:
    """The note on a leader's call that sends something to all its peers."""
    reached = [peer for peer in peers if appends_to(real, peer)]
    missed = [peer for peer in peers if peer not in reached]
    if missed and not reached:
        return difference("self.broadcast_append(", describe_holding(missed))
    value = f"sends {what} to {join_with_and(reached) or 'nobody'}"
    if missed:
        value += f", and to {join_with_and(missed)} after a reply"
    return Note("self.broadcast_append(", value, is_decisive=is_decisive)


def describe_holding(peers: list[str]) -> str:
    """Say why a leader sends nothing to some followers."""
    return f"etcd first awaits a reply from {join_with_and(peers)}"
