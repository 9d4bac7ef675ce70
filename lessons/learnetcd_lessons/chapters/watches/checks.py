"""The checks of chapter 11: what a run's watchers must have received or missed."""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import WatchRequest
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd_lessons.checks.goals import Setback, forbid_crash, writes
from learnetcd_lessons.checks.run import Run

SILENT_S = 5
"""How long a watch must stay silent after a write has been acknowledged."""


def watched_api(record: ClientRecord, key: str) -> str:
    """The API through which a request watches a key, or "" if it does not."""
    match record.request:
        case WatchRequest() as request if request.key == f"/{key}":
            return "v2"
        case V3Request(WatchCreateRequest() as watch) if watch.key == key.encode():
            return "v3"
        case _:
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
