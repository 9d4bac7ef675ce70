"""Fragments: splitting a large watch response at event boundaries.

    {events: a, b, c}       {fragment, events: a, b}, {events: c}

All events of a revision are sent in one response, which may exceed a gRPC client's size limit. A
client can request fragments instead and reassemble them. Every fragment except the last has
`fragment` set.

Source: etcd 3.4 etcdserver/api/v3rpc/watch.go, sendFragments.
"""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.etcd.api_v3.frames import MAX_MESSAGE_BYTES
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse


def split_into_fragments(
    response: WatchResponse, max_bytes: int = MAX_MESSAGE_BYTES
) -> Iterator[WatchResponse]:
    """Split a response. An event that exceeds the limit by itself gets its own fragment."""
    events = response.events
    empty_size = len(replace(response, events=()).encode())
    start = 0
    size = empty_size
    for index, event in enumerate(events):
        event_size = len(event.encode())
        if index > start and size + event_size >= max_bytes:
            yield replace(response, fragment=True, events=events[start:index])
            start = index
            size = empty_size
        size += event_size
    yield replace(response, events=events[start:])
