"""The Watch service: any number of watchers, multiplexed on one bidirectional stream.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto.
"""

from enum import IntEnum

from learnetcd.etcd.wire.proto3 import (
    BOOL,
    BYTES,
    INT64,
    STRING,
    Message,
    field,
    repeated,
    union,
)
from learnetcd.etcd.wire.rpcpb.values import Event, Response
from learnetcd.util.fast_dataclass import fast_dataclass


class FilterType(IntEnum):
    """The types of event that a watcher can filter out."""

    NOPUT = 0
    NODELETE = 1


@fast_dataclass(frozen=True, slots=True)
class WatchCreateRequest(Message):
    """Watch the keys in a range, which is specified as in `RangeRequest`."""

    key: bytes = field(1, BYTES)
    range_end: bytes = field(2, BYTES)
    start_revision: int = field(3, INT64)
    """The first revision whose events are sent, or 0 to start with the next revision."""
    progress_notify: bool = field(4, BOOL)
    """Periodically report the store's revision, even when there are no events."""
    filters: tuple[FilterType, ...] = repeated(5, FilterType)
    prev_kv: bool = field(6, BOOL)
    watch_id: int = field(7, INT64)
    """The watcher's ID, or 0 to let the member choose one."""
    fragment: bool = field(8, BOOL)
    """Allow large responses to be split into fragments."""


@fast_dataclass(frozen=True, slots=True)
class WatchCancelRequest(Message):
    """Cancel one watcher."""

    watch_id: int = field(1, INT64)


@fast_dataclass(frozen=True, slots=True)
class WatchProgressRequest(Message):
    """Request a progress notification with the store's current revision."""


@fast_dataclass(frozen=True, slots=True)
class WatchRequest(Message):
    """A client's message on the stream. Exactly one field is set."""

    create_request: WatchCreateRequest | None = union(1, WatchCreateRequest)
    cancel_request: WatchCancelRequest | None = union(2, WatchCancelRequest)
    progress_request: WatchProgressRequest | None = union(3, WatchProgressRequest)


@fast_dataclass(frozen=True, slots=True)
class WatchResponse(Response):
    """Reports that a watcher was created or canceled, or delivers its events."""

    watch_id: int = field(2, INT64)
    created: bool = field(3, BOOL)
    canceled: bool = field(4, BOOL)
    compact_revision: int = field(5, INT64)
    """If set, the watcher requested events before this revision, which have been compacted."""
    cancel_reason: str = field(6, STRING)
    fragment: bool = field(7, BOOL)
    """Whether more events from the same revision follow."""
    events: tuple[Event, ...] = repeated(11, Event)
