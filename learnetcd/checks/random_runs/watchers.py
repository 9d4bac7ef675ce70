"""Watchers: the events that each client has received, compared with the global history.

    history    3 put a    4 put b    5 delete a    6 put a
    watch a    3                     5                        complete up to 5
    watch a    3                                   6          has skipped 5

A watch that has ended must have received a prefix of its events. One that is still open must have
received all those that its member has applied.

L11 checks each step against the member's own store, and so cannot see what that has discarded.
"""

from itertools import zip_longest

from learnetcd.checks.random_runs.monitor import Monitor
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.namespace import to_store_key
from learnetcd.etcd.member.request import Outcome, V3MemberResponse, WatchRequest
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.history import matches_watch
from learnetcd.etcd.store_v2.path import is_below, is_hidden_from
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.etcd.store_v3.watch import build_event, revision_of
from learnetcd.etcd.wire.rpcpb.values import Event as V3Event
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World


def check_events(world: World, monitor: Monitor) -> str:
    """Describe the first watcher whose events are wrong, or return an empty string."""
    for record in world.clients.values():
        if record.answer is None or record.answer.outcome is not Outcome.WAITING:
            continue
        check = _check_v3 if isinstance(record.request, V3Request) else _check_v2
        if problem := check(world, monitor, record):
            return f"c{record.request_id}'s {record.request} {problem}"
    return ""


def _check_v3(world: World, monitor: Monitor, record: ClientRecord) -> str:
    assert isinstance(record.request, V3Request)
    assert isinstance(record.answer, V3MemberResponse)
    request = record.request.message
    created = record.answer.response
    assert isinstance(request, WatchCreateRequest)
    assert isinstance(created, WatchResponse)
    assert created.header is not None
    responses = [notice for notice in record.notices if isinstance(notice, WatchResponse)]
    received = [event for response in responses for event in response.events]
    first = request.start_revision or created.header.revision + 1
    last = max(map(revision_of, received), default=first - 1)
    if responses and responses[-1].canceled and responses[-1].compact_revision <= last + 1:
        return f"was canceled, although revision {last + 1} had not been compacted"
    if record.watches:
        v3 = world.member(record.member).v3
        if not v3.watchers.is_behind(record.request_id):
            last = max(last, v3.store.revision)
    keys = key_range(request.key, request.range_end)
    expected = [
        build_event(change)
        for change in monitor.v3_changes
        if first <= change.revision.main <= last and change.kv.key in keys
    ]
    for actual, due in zip_longest(received, expected):
        if actual != due:
            return f"received {_describe(actual)} where the history has {_describe(due)}"
    return ""


def _describe(event: V3Event | None) -> str:
    if event is None or event.kv is None:
        return "nothing"
    return f"a {event.type.name.lower()} of {format_bytes(event.kv.key)} at {event.kv.mod_revision}"


def _check_v2(world: World, monitor: Monitor, record: ClientRecord) -> str:
    request = record.request
    assert isinstance(request, WatchRequest)
    assert record.answer is not None
    key = to_store_key(request.path)
    first = request.since_index or record.answer.etcd_index + 1
    received = [notice for notice in record.notices if isinstance(notice, Event)]
    indexes = [event.node.modified_index for event in received]
    if indexes != sorted(indexes):
        return f"received events out of order: {indexes}"
    for index in indexes:
        event = monitor.v2_events[index]
        is_wanted = matches_watch(event, key, recursive=request.recursive) and not event.is_refresh
        if index < first or not is_wanted:
            return f"received event {index}, which it did not ask for"
    last = max(indexes, default=0)
    # As in etcd, a stream that begins with a past event receives only that one.
    began_in_past = 0 < last <= record.answer.etcd_index
    if record.watches and not began_in_past:
        last = world.member(record.member).store.etcd_index
    for index in range(first, last + 1):
        if index not in indexes and _must_receive(monitor.v2_events[index], key, request.recursive):
            return f"missed event {index}"
    return ""


def _must_receive(event: Event, key: str, recursive: bool) -> bool:
    """Hidden keys and removed parents are left out: they match only in some circumstances."""
    changed = event.node.key
    is_child = recursive and is_below(changed, key) and not is_hidden_from(key, changed)
    return (changed == key or is_child) and not event.is_refresh
