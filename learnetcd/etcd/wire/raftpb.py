"""raftpb: log entries, hard state, snapshots, and the messages between members.

    Entry      08 00 10 02 18 05 22 02 68 69      NORMAL, term 2, index 5, data "hi"
    HardState  08 02 10 00 18 04                  term 2, no vote, committed up to 4

etcd uses a single `Message` type for everything that Raft sends. The meaning of each field depends
on the message type, and unused fields are 0. This module defines that wire format, whereas
`learnetcd/etcd/raft/messages.py` has a separate class for each kind of message.

Two details are worth knowing when reading raw bytes. A leader's first (no-op) entry has *no* data
field, which is different from an empty one. And every message includes a snapshot field, which
nearly always holds the empty snapshot: `4a 0a 12 08 0a 02 28 00 10 00 18 00`.

Source: etcd 3.4 raft/raftpb/raft.proto.
"""

from enum import IntEnum
from typing import ClassVar

from learnetcd.etcd.wire.protobuf import (
    BOOL,
    BYTES,
    DEFAULTED,
    OPTIONAL,
    REPEATED,
    UINT64,
    Field,
    Protobuf,
    Table,
    enum,
    nested,
)
from learnetcd.util.fast_dataclass import fast_dataclass


class EntryType(IntEnum):
    """The kind of data that an entry holds."""

    NORMAL = 0
    """A command for the state machine, or a no-op."""
    CONF_CHANGE = 1
    """A `ConfChange`."""
    CONF_CHANGE_V2 = 2
    """A `ConfChangeV2`. etcd 3.4 panics if it has to apply one."""


@fast_dataclass(frozen=True, slots=True)
class Entry(Protobuf):
    """A log entry."""

    type: EntryType = EntryType.NORMAL
    term: int = 0
    index: int = 0
    data: bytes | None = None

    TABLE: ClassVar = Table(
        Field(1, "type", enum(EntryType), DEFAULTED),
        Field(2, "term", UINT64),
        Field(3, "index", UINT64),
        Field(4, "data", BYTES, OPTIONAL),
    )


@fast_dataclass(frozen=True, slots=True)
class HardState(Protobuf):
    """The state that a member must persist in addition to its log."""

    term: int = 0
    vote: int = 0
    commit: int = 0

    TABLE: ClassVar = Table(
        Field(1, "term", UINT64),
        Field(2, "vote", UINT64),
        Field(3, "commit", UINT64),
    )


@fast_dataclass(frozen=True, slots=True)
class ConfState(Protobuf):
    """The membership as of a snapshot's index. etcd writes the IDs in ascending order."""

    voters: tuple[int, ...] = ()
    learners: tuple[int, ...] = ()
    voters_outgoing: tuple[int, ...] = ()
    learners_next: tuple[int, ...] = ()
    auto_leave: bool = False

    TABLE: ClassVar = Table(
        Field(1, "voters", UINT64, REPEATED),
        Field(2, "learners", UINT64, REPEATED),
        Field(3, "voters_outgoing", UINT64, REPEATED),
        Field(4, "learners_next", UINT64, REPEATED),
        Field(5, "auto_leave", BOOL, DEFAULTED),
    )


@fast_dataclass(frozen=True, slots=True)
class SnapshotMetadata(Protobuf):
    """The last entry that a snapshot covers, and the membership at that point."""

    conf_state: ConfState = ConfState()
    index: int = 0
    term: int = 0

    TABLE: ClassVar = Table(
        Field(1, "conf_state", nested(ConfState)),
        Field(2, "index", UINT64),
        Field(3, "term", UINT64),
    )


@fast_dataclass(frozen=True, slots=True)
class Snapshot(Protobuf):
    """The state machine as of one index. In etcd, this is the v2 store as JSON."""

    data: bytes | None = None
    metadata: SnapshotMetadata = SnapshotMetadata()

    TABLE: ClassVar = Table(
        Field(1, "data", BYTES, OPTIONAL),
        Field(2, "metadata", nested(SnapshotMetadata)),
    )


# --- membership changes -------------------------------------------------------------------------


class ConfChangeType(IntEnum):
    """The kind of membership change."""

    ADD_NODE = 0
    REMOVE_NODE = 1
    UPDATE_NODE = 2
    ADD_LEARNER_NODE = 3


@fast_dataclass(frozen=True, slots=True)
class ConfChange(Protobuf):
    """A single membership change, which is the only form that etcd 3.4 uses."""

    id: int = 0
    """The ID of the originating request, which the member uses to find the waiting client."""
    type: ConfChangeType = ConfChangeType.ADD_NODE
    node_id: int = 0
    context: bytes | None = None
    """The member's addresses, as JSON. Raft doesn't read it."""

    TABLE: ClassVar = Table(
        Field(1, "id", UINT64, DEFAULTED),
        Field(2, "type", enum(ConfChangeType)),
        Field(3, "node_id", UINT64),
        Field(4, "context", BYTES, OPTIONAL),
    )


class ConfChangeTransition(IntEnum):
    """How to get from the old configuration to the new one."""

    AUTO = 0
    JOINT_IMPLICIT = 1
    JOINT_EXPLICIT = 2


@fast_dataclass(frozen=True, slots=True)
class ConfChangeSingle(Protobuf):
    """One of the changes of a `ConfChangeV2`."""

    type: ConfChangeType = ConfChangeType.ADD_NODE
    node_id: int = 0

    TABLE: ClassVar = Table(
        Field(1, "type", enum(ConfChangeType)),
        Field(2, "node_id", UINT64),
    )


@fast_dataclass(frozen=True, slots=True)
class ConfChangeV2(Protobuf):
    """Several changes at once, by joint consensus."""

    transition: ConfChangeTransition = ConfChangeTransition.AUTO
    changes: tuple[ConfChangeSingle, ...] = ()
    context: bytes | None = None

    TABLE: ClassVar = Table(
        Field(1, "transition", enum(ConfChangeTransition)),
        Field(2, "changes", nested(ConfChangeSingle), REPEATED),
        Field(3, "context", BYTES, OPTIONAL),
    )


# --- between members ----------------------------------------------------------------------------


class MessageType(IntEnum):
    """The kind of message. Those marked "local" are never sent over the network."""

    HUP = 0  # local
    BEAT = 1  # local
    PROP = 2
    APP = 3
    APP_RESP = 4
    VOTE = 5
    VOTE_RESP = 6
    SNAP = 7
    HEARTBEAT = 8
    HEARTBEAT_RESP = 9
    UNREACHABLE = 10  # local
    SNAP_STATUS = 11  # local
    CHECK_QUORUM = 12  # local
    TRANSFER_LEADER = 13
    TIMEOUT_NOW = 14
    READ_INDEX = 15
    READ_INDEX_RESP = 16
    PRE_VOTE = 17
    PRE_VOTE_RESP = 18


@fast_dataclass(frozen=True, slots=True)
class Message(Protobuf):
    """A Raft message from one member to another."""

    type: MessageType = MessageType.HUP
    to: int = 0
    from_: int = 0
    """The sender. `from` is a Python keyword."""
    term: int = 0
    log_term: int = 0
    """The term of the entry at `index`."""
    index: int = 0
    """The index before `entries`; in a successful response, the last matching index."""
    entries: tuple[Entry, ...] = ()
    commit: int = 0
    snapshot: Snapshot = Snapshot()
    reject: bool = False
    reject_hint: int = 0
    context: bytes | None = None

    TABLE: ClassVar = Table(
        Field(1, "type", enum(MessageType)),
        Field(2, "to", UINT64),
        Field(3, "from_", UINT64),
        Field(4, "term", UINT64),
        Field(5, "log_term", UINT64),
        Field(6, "index", UINT64),
        Field(7, "entries", nested(Entry), REPEATED),
        Field(8, "commit", UINT64),
        Field(9, "snapshot", nested(Snapshot)),
        Field(10, "reject", BOOL),
        Field(11, "reject_hint", UINT64),
        Field(12, "context", BYTES, OPTIONAL),
    )
