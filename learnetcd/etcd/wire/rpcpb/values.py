"""Messages that many responses share: the header, the key-value pair and the event.

Source: etcd 3.4 mvcc/mvccpb/kv.proto, etcdserver/etcdserverpb/rpc.proto.
"""

from enum import IntEnum
from typing import Self

from learnetcd.etcd.wire.proto3 import BYTES, INT64, UINT64, Message, field
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class ResponseHeader(Message):
    """Identifies the responding member, and gives its revision and term."""

    cluster_id: int = field(1, UINT64)
    member_id: int = field(2, UINT64)
    revision: int = field(3, INT64)
    """The store's current revision, even if the request read an older one."""
    raft_term: int = field(4, UINT64)


@fast_dataclass(frozen=True, slots=True)
class Response(Message):
    """The base class of etcd's responses, whose first field is the header."""

    header: ResponseHeader | None = field(1, ResponseHeader)

    def with_header(self, header: ResponseHeader) -> Self:
        """Return a copy with another header, in half the time that `replace` takes."""
        names: tuple[str, ...] = self.__match_args__  # all fields, in order
        other_fields = [getattr(self, name) for name in names[1:]]
        return type(self)(header, *other_fields)


@fast_dataclass(frozen=True, slots=True)
class KeyValue(Message):
    """A key-value pair at one revision. The database's `key` bucket uses the same encoding."""

    key: bytes = field(1, BYTES)
    create_revision: int = field(2, INT64)
    """The revision at which the key was most recently created."""
    mod_revision: int = field(3, INT64)
    """The revision of the most recent put."""
    version: int = field(4, INT64)
    """The number of puts since the key was created."""
    value: bytes = field(5, BYTES)
    lease: int = field(6, INT64)
    """The ID of the lease that the key is attached to, or 0 for none."""


class EventType(IntEnum):
    """What happened to a key."""

    PUT = 0
    DELETE = 1


@fast_dataclass(frozen=True, slots=True)
class Event(Message):
    """A change to one key, as delivered to watchers."""

    type: EventType = field(1, EventType)
    kv: KeyValue | None = field(2, KeyValue)
    """The pair after the change. For a deletion, only `key` and `mod_revision` are set."""
    prev_kv: KeyValue | None = field(3, KeyValue)
    """The pair before the change, if the watcher requested it and it has not been compacted."""
