"""The labels of what clients receive: the keys of a read, and the events of a watch."""

from collections.abc import Iterable, Sequence

from learnetcd.etcd.kubernetes.objects import format_object_name
from learnetcd.etcd.kubernetes.writes import describe_watch_event
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_key_value, describe_response_body
from learnetcd.etcd.store_v2 import Event
from learnetcd.etcd.wire.rpcpb import values
from learnetcd.etcd.wire.rpcpb.kv import RangeResponse
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.labels.requests import stored_pair_label
from learnetcd.view_model.labels.label import (
    Label,
    join_labels,
    key_label,
    option,
    pair_label,
    value_label,
)

MAX_LISTED = 4
"""The most keys or events of one response that get a label."""


def range_response_label(response: RangeResponse) -> Label:
    """The pairs that a read has returned: `a=1, b=2`."""
    listed = join_labels(map(_key_value_label, response.kvs[:MAX_LISTED]))
    hidden = len(response.kvs) - MAX_LISTED
    return Label(listed, f" and {hidden} more") if hidden > 0 else listed


def event_labels(notices: Iterable[Event | WatchResponse]) -> list[Label]:
    """The latest events in each of a watcher's notifications: `put x=1`, `expire x`."""
    labels = []
    for notice in notices:
        if isinstance(notice, Event):
            labels.append(_v2_event_label(notice))
        elif notice.canceled or not notice.events:
            labels.append(Label(describe_response_body(notice)))
        else:
            if len(notice.events) > MAX_LISTED:
                labels.append(Label("…"))
            labels += map(_v3_event_label, notice.events[-MAX_LISTED:])
    return labels


def notification_label(notices: Sequence[Event | WatchResponse]) -> Label:
    """The events that a watcher gets at once. Many would be illegible, so they are counted."""
    labels = event_labels(notices)
    if len(labels) <= MAX_LISTED:
        return join_labels(labels)
    changes = sum(1 if isinstance(one, Event) else len(one.events) for one in notices)
    return Label(f"{changes} changes, up to ", labels[-1])


def _key_value_label(pair: values.KeyValue) -> Label:
    if format_object_name(pair.key, pair.value):
        return value_label(describe_key_value(pair))
    return stored_pair_label(pair.key, pair.value)


def _v2_event_label(event: Event) -> Label:
    node = event.node
    key = node.key.lstrip("/")
    if event.is_removal or node.is_dir:
        return Label(f"{event.action} ", key_label(key))
    ttl = option(str(node.ttl or ""), " ttl {}")
    return Label(f"{event.action} ", pair_label(key, node.value or ""), ttl)


def _v3_event_label(event: values.Event) -> Label:
    if about_object := describe_watch_event(event):
        return value_label(about_object)
    pair = event.kv or values.KeyValue()
    if event.type == values.EventType.DELETE:
        return Label("delete ", key_label(pair.key))
    return Label("put ", _key_value_label(pair))
