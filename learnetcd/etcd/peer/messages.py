"""Messages: conversions between our Raft messages and etcd's single `Message` type.

    learnetcd.etcd.raft                    etcd's Message
    RequestVote(3, 1, term=2, 7, 1)        VOTE       from 3 to 1, term 2, index 7, logTerm 1
    RequestVoteReply(..., granted=False)   VOTE_RESP  reject
    AppendEntries(...)                     APP        the previous index and logTerm, entries
    ForwardRead(2, 1, 0, context=77)       READ_INDEX one entry, whose data is 77 as eight bytes

In etcd, every message has every field, and a field's meaning depends on the message type. For
example, `index` is the previous entry in an APP, the last matching entry in an APP_RESP, and the
candidate's last entry in a VOTE. This module translates between the two representations.

Three fields have a meaning that is specific to learnetcd. A heartbeat's round is sent as its
`context`, which etcd's followers echo without interpreting it. A read's context is a number for us,
but eight opaque bytes for etcd. Finally, a rejected AppendEntries carries its hint's term in
`logTerm`, as in etcd 3.5; etcd 3.4 ignores it.

Source: etcd 3.4 raft/raft.go, raft/raftpb.
"""

from dataclasses import replace
from typing import assert_never

from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    ForwardProposal,
    ForwardRead,
    ForwardReadReply,
    ForwardTransfer,
    Heartbeat,
    HeartbeatReply,
    InstallSnapshot,
    Message,
    RequestPreVote,
    RequestPreVoteReply,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)
from learnetcd.etcd.storage.mapping import from_entry, from_snapshot, to_entry, to_snapshot
from learnetcd.etcd.store_v2.snapshot_json import InvalidStoreSnapshotError
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.raftpb import MessageType

CAMPAIGN_TRANSFER = b"CampaignTransfer"
"""The context of a vote request that is part of a leadership transfer."""

NUMBER_BYTES = 8


def encode(message: Message) -> bytes:
    """Encode a message as etcd does."""
    return to_wire(message).encode()


def decode(data: bytes) -> Message | None:
    """Decode a message, or return None for a link heartbeat.

    Raises `MalformedMessageError` if invalid.
    """
    try:
        return from_wire(raftpb.Message.decode(data))
    except InvalidStoreSnapshotError as error:  # the message's snapshot is invalid
        raise malformed_error(str(error)) from None


# --- to etcd's form -------------------------------------------------------------------------------


def to_wire(message: Message) -> raftpb.Message:
    """Convert a message to etcd's form."""
    base = raftpb.Message(to=message.receiver, from_=message.sender, term=message.term)
    match message:
        case RequestVote() | RequestPreVote():
            type_ = MessageType.VOTE if isinstance(message, RequestVote) else MessageType.PRE_VOTE
            context = CAMPAIGN_TRANSFER if message.transfer else None
            return replace(
                base,
                type=type_,
                index=message.last_index,
                log_term=message.last_term,
                context=context,
            )
        case RequestVoteReply():
            return replace(base, type=MessageType.VOTE_RESP, reject=not message.granted)
        case RequestPreVoteReply():
            return replace(base, type=MessageType.PRE_VOTE_RESP, reject=not message.granted)
        case AppendEntries():
            return replace(
                base,
                type=MessageType.APP,
                index=message.previous_index,
                log_term=message.previous_term,
                entries=tuple(map(to_entry, message.entries)),
                commit=message.commit_index,
            )
        case AppendEntriesReply():
            return replace(
                base,
                type=MessageType.APP_RESP,
                index=message.index,
                reject=message.rejected,
                reject_hint=message.hint_index,
                log_term=message.hint_term,
            )
        case Heartbeat():
            context = encode_uint64(message.read_round) if message.read_round else None
            return replace(
                base, type=MessageType.HEARTBEAT, commit=message.commit_index, context=context
            )
        case HeartbeatReply():
            context = encode_uint64(message.read_round) if message.read_round else None
            return replace(base, type=MessageType.HEARTBEAT_RESP, context=context)
        case InstallSnapshot():
            return replace(base, type=MessageType.SNAP, snapshot=to_snapshot(message.snapshot))
        case TimeoutNow():
            return replace(base, type=MessageType.TIMEOUT_NOW)
        case ForwardProposal():
            # The leader will assign each entry's index and term.
            entries = tuple(to_entry(Entry(0, 0, payload)) for payload in message.payloads)
            return replace(base, type=MessageType.PROP, entries=entries)
        case ForwardTransfer():
            # etcd 3.4 raft/raft.go, stepLeader: "from" holds the target of the transfer.
            return replace(base, type=MessageType.TRANSFER_LEADER, from_=message.target)
        case ForwardRead():
            entries = wrap_read_context(message.context)
            return replace(base, type=MessageType.READ_INDEX, entries=entries)
        case ForwardReadReply():
            entries = wrap_read_context(message.context)
            return replace(
                base, type=MessageType.READ_INDEX_RESP, index=message.read_index, entries=entries
            )
        case _:
            raise AssertionError(f"{type(message).__name__} has no equivalent in etcd")


def encode_uint64(number: int) -> bytes:
    """Encode a number as eight big-endian bytes."""
    return number.to_bytes(NUMBER_BYTES, "big")


def wrap_read_context(context: int) -> tuple[raftpb.Entry, ...]:
    """Wrap a read's context as etcd does, in an entry that is never added to a log."""
    return (raftpb.Entry(data=encode_uint64(context)),)


# --- from etcd's form -----------------------------------------------------------------------------


def from_wire(message: raftpb.Message) -> Message | None:
    """Convert a message from etcd's form. None for a link heartbeat, which is only a keepalive."""
    sender = message.from_
    receiver = message.to
    term = message.term
    match message.type:
        case MessageType.VOTE:
            transfer = message.context == CAMPAIGN_TRANSFER
            return RequestVote(sender, receiver, term, message.index, message.log_term, transfer)
        case MessageType.PRE_VOTE:
            transfer = message.context == CAMPAIGN_TRANSFER
            return RequestPreVote(sender, receiver, term, message.index, message.log_term, transfer)
        case MessageType.VOTE_RESP:
            return RequestVoteReply(sender, receiver, term, not message.reject)
        case MessageType.PRE_VOTE_RESP:
            return RequestPreVoteReply(sender, receiver, term, not message.reject)
        case MessageType.APP:
            return append_from_wire(message)
        case MessageType.APP_RESP:
            hint_index = message.reject_hint
            hint_term = message.log_term
            return AppendEntriesReply(
                sender, receiver, term, message.index, message.reject, hint_index, hint_term
            )
        case MessageType.HEARTBEAT if sender == receiver == 0:
            return None
        case MessageType.HEARTBEAT:
            read_round = decode_uint64(message.context)
            return Heartbeat(sender, receiver, term, message.commit, read_round)
        case MessageType.HEARTBEAT_RESP:
            return HeartbeatReply(sender, receiver, term, decode_uint64(message.context))
        case MessageType.SNAP:
            return InstallSnapshot(sender, receiver, term, from_snapshot(message.snapshot))
        case MessageType.TIMEOUT_NOW:
            return TimeoutNow(sender, receiver, term)
        case MessageType.PROP:
            return ForwardProposal(sender, receiver, term, payloads_of(message))
        case MessageType.TRANSFER_LEADER:
            return ForwardTransfer(sender, receiver, term, target=sender)  # see `to_wire`
        case MessageType.READ_INDEX:
            return ForwardRead(sender, receiver, term, extract_read_context(message))
        case MessageType.READ_INDEX_RESP:
            return ForwardReadReply(
                sender, receiver, term, extract_read_context(message), message.index
            )
        case (
            MessageType.HUP
            | MessageType.BEAT
            | MessageType.UNREACHABLE
            | MessageType.SNAP_STATUS
            | MessageType.CHECK_QUORUM
        ):
            raise malformed_error(
                f"{message.type.name} is a local message, and is never sent to a peer"
            )
        case _:
            assert_never(message.type)


def append_from_wire(message: raftpb.Message) -> AppendEntries:
    """Convert AppendEntries, checking that its entries follow the previous index without gaps."""
    entries = tuple(map(from_entry, message.entries))
    for expected_index, entry in enumerate(entries, message.index + 1):
        if entry.index != expected_index:
            raise malformed_error(f"expected entry {expected_index}, found entry {entry}")
    return AppendEntries(
        sender=message.from_,
        receiver=message.to,
        term=message.term,
        previous_index=message.index,
        previous_term=message.log_term,
        entries=entries,
        commit_index=message.commit,
    )


def payloads_of(message: raftpb.Message) -> tuple[bytes | ConfigChange, ...]:
    """The payloads of a forwarded proposal, whose entries have no index yet."""
    return tuple(from_entry(entry).payload for entry in message.entries)


def extract_read_context(message: raftpb.Message) -> int:
    """The context that identifies the read in a read index request or response."""
    if len(message.entries) != 1:
        raise malformed_error(f"a read must have one entry, not {len(message.entries)}")
    return decode_uint64(message.entries[0].data)


def decode_uint64(data: bytes | None) -> int:
    """Decode an eight-byte number. Any other input gives 0, which etcd never uses itself."""
    return int.from_bytes(data, "big") if data and len(data) == NUMBER_BYTES else 0


def malformed_error(reason: str) -> MalformedMessageError:
    """Create the error for a message that is valid protobuf but has invalid contents."""
    return MalformedMessageError("Message", 0, reason)
