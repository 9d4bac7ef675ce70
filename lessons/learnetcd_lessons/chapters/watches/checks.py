"""The checks of chapter 11: what a run's watchers must have received or missed."""

from __future__ import annotations

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import WatchRequest
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd_lessons.checks.goals import Setback, forbid_crash, successful_v2_requests, writes
from learnetcd_lessons.checks.run import Run

SILENT_S = 5
"""How long a watch must stay silent after a write has been acknowledged."""


def v2_changes(run: Run, key: str) -> list[Node]:
    """The acknowledged changes of a v2 key, in the order that the store applied them."""
    events = (event for _, event in successful_v2_requests(run) if event.action != "get")
    changed = (event.node for event in events if event.node.key == key)
    return sorted(changed, key=lambda node: node.modified_index)


def watched_api(record: ClientRecord, key: str) -> str:
    """The API through which a request watches a key, or "" if it does not."""
    match record.request:
        case WatchRequest() as request if request.key == f"/{key}":
            return "v2"
        case V3Request(WatchCreateRequest() as watch) if watch.key == key.encode():
            return "v3"
        case _:
            return ""


def check_alarm_missed(run: Run) -> str:
    """Check that a loop of plain v2 watches misses alarm=fire, and receives a later event."""
    received = set[int]()
    for record in run.world.clients.values():
        request = record.request
        if isinstance(request, WatchRequest) and request.key == "/alarm":
            if request.since_index or request.stream:
                return f"This loop uses no options. It only sends `watch S{record.member} alarm`."
            events = (notice for notice in record.notices if isinstance(notice, Event))
            received |= {event.node.modified_index for event in events}
    fires = [node.modified_index for node in v2_changes(run, "/alarm") if node.value == "fire"]
    if not fires:
        return "No v2 write of alarm=fire has been acknowledged yet."
    missed = [index for index in fires if index not in received]
    if not missed:
        return "The loop received the event for alarm=fire."
    if not any(index > missed[0] for index in received):
        return (
            "The loop has not seen alarm=fire so far. It must also receive a later event, so that "
            "it appears to be up to date."
        )
    return ""


def check_watch_stays_silent(run: Run) -> str:
    """Check that a watch stays open and silent, because its member lacks an acknowledged write."""
    if forbidden := forbid_crash(run):
        return forbidden
    watchers = [record for record in run.world.clients.values() if watched_api(record, "x")]
    if not watchers:
        return "No client is watching x yet."
    written = writes(run, "x")
    if not written:
        return "No write of x has been acknowledged yet."
    pairs = [
        (watcher, write.record)
        for watcher in watchers
        for write in written
        if watched_api(watcher, "x") == write.api and watcher.request_id < write.record.request_id
    ]
    if not pairs:
        return Setback("Start the watch before the write, and use the same API for both.")
    objections = [explain_why_watch_not_silent(run, watcher, write) for watcher, write in pairs]
    return objections[-1] if all(objections) else ""  # one silent watch is enough


def explain_why_watch_not_silent(run: Run, watcher: ClientRecord, write: ClientRecord) -> str:
    """Say why a watcher does not count as having been left unaware of a write, or return ""."""
    name = member_name(watcher.member)
    if watcher.notices:
        return Setback(f"{name} has notified its watcher.")
    if not watcher.watches:
        return Setback("The watch must stay open.")
    assert write.answer is not None, "the write was acknowledged"
    if run.world.member(watcher.member).applied_index >= write.answer.raft_index:
        return f"{name} has applied the write, and your watch only excluded it. Use no options."
    if (elapsed := run.world.now - write.answered_at) < SILENT_S * 1000:
        return f"The write was acknowledged only {elapsed:,} ms ago. Let {SILENT_S} s pass."
    return ""


def check_all_values_returned(run: Run, result: object) -> str:
    """Check that the result lists every value that x has had, once each and in order."""
    expected = [node.value for node in v2_changes(run, "/x")]
    if result == expected:
        return ""
    if not isinstance(result, list):
        return f"your program returned {result!r}; expected a list of values."
    values = ", ".join(map(str, result)) or "nothing"
    for value in expected:
        if (times := result.count(value)) != 1:
            problem = "is missing" if not times else "was written only once"
            return f"your program returned {values}, but x={value} {problem}."
    return f"your program returned {values}; expected {', '.join(map(str, expected))}."
