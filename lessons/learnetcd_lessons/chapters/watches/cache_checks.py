"""The checks of the exercise `mirror`: what a cache must contain, and how it must get there."""

from itertools import pairwise

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.cluster.request import changes_of, status_of
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Cut
from learnetcd_lessons.checks.client_programs.requests import (
    header_revision,
    own_requests,
    range_requests,
    request_number,
)
from learnetcd_lessons.checks.goals import writes
from learnetcd_lessons.checks.run import Run

PREFIX = "web/"
LAST_KEY = "web/end"
LONG_WAIT_MS = 100_000
"""A program that sends nothing for this long is stuck on its last watch."""


def check_cache_matches_store(run: Run, cache: object) -> str:
    """Check that the cache equals the keys under web/, and was kept current without polling."""
    if mistake := _check_read_count(run):
        return mistake
    members = map(run.world.member, run.world.alive_ids)
    keys = max(members, key=lambda member: member.applied_index).v3.store.keys
    stored = {
        key.decode(): record.kv.value.decode()
        for key, record in keys.newest
        if key.startswith(PREFIX.encode()) and not record.is_tombstone
    }
    if not isinstance(cache, dict):
        return f"your program returned {cache!r}; expected a dict."
    for key in (*stored, *cache):
        if not str(key).startswith(PREFIX):
            return f"your cache has {key!r}, which does not start with `{PREFIX}`."
        if key not in stored:
            return f"your cache has {key}, which is not in etcd anymore.{_explain_key(run, key)}"
        if cache.get(key) != stored[key]:
            found = f"your cache has {cache[key]!r}" if key in cache else "your cache lacks it"
            return f"etcd has {key}={stored[key]!r}, but {found}.{_explain_key(run, key)}"
    return ""


def check_listed_at_the_start(run: Run, cache: object) -> str:
    """Check that the program did not merely wait for the last key, and read everything then."""
    reads = [record for record in own_requests(run) if range_requests(record.request)]
    if reads and any(write.record.asked_in < reads[0].asked_in for write in writes(run, LAST_KEY)):
        return "your program listed the keys only at the end, so it had no cache until then."
    return ""


def explain_watches(run: Run) -> str:
    """Name the first mistake in where the program started its watches, or in how it ended them."""
    known = 0  # the revision up to which the program has been told everything
    is_compacted = False
    for record in own_requests(run):
        match record.request:
            case V3Request(WatchCreateRequest(start_revision=start)):
                if is_compacted:
                    return "After a compaction, list again: no watch can deliver the lost changes."
                if known and not start:
                    return "A watch without a revision starts now, and misses the changes before."
                if known and start > known + 1:
                    return (
                        f"You knew revision {known}, but watched from {start}, which leaves a gap."
                    )
                is_compacted = status_of(record) == "rejected"
                if is_compacted and start <= known:
                    return f"You knew revision {known}, but watched from the older {start}."
                known = max([known, *(change.revision for change in changes_of(record))])
            case _ if _is_list(record):
                known = header_revision(record)
                is_compacted = False
    return _explain_last_watch(run)


def _explain_last_watch(run: Run) -> str:
    """Explain why a program has waited for a long time on one watch."""
    records = own_requests(run)
    if not records or run.world.now - records[-1].asked_at < LONG_WAIT_MS:
        return ""
    watch = f"Your last watch, at {member_name(records[-1].member)},"
    match records[-1].outcome:
        case "ended":
            return f"{watch} has ended. Open another."
        case "watching" if run.decisions_of_type(Cut):
            return f"{watch} is silent because of a partition. Time out, and resume elsewhere."
        case _:
            return ""


def _check_read_count(run: Run) -> str:
    """Allow one list at the start and one per compaction, and as many reads of single keys."""
    messages = (record.request for record in run.world.clients.values())
    needed = 1 + sum(
        isinstance(request, V3Request) and isinstance(request.message, CompactionRequest)
        for request in messages
    )
    succeeded = [record for record in own_requests(run) if status_of(record) == "ok"]
    reads = [record for record in succeeded if range_requests(record.request)]
    lists = sum(map(_is_list, reads))
    count = max(lists, len(reads) - lists)
    if count > needed:
        return (
            f"your program read the keys {count} times, but {needed} would do: once at the start, "
            f"and once after each compaction.{_explain_extra_list(run)}"
        )
    return ""


def _explain_extra_list(run: Run) -> str:
    """Say, after a space, if the program listed again right after a watch that was not rejected."""
    has_listed = False
    for before, record in pairwise(own_requests(run)):
        has_listed = has_listed or _is_list(before)
        match before.request, status_of(before):
            case V3Request(WatchCreateRequest()), "unknown" | "closed" as status:
                if has_listed and _is_list(record):
                    ending = "timed out" if status == "unknown" else "ended"
                    return (
                        f" Your request {request_number(run, record)} listed them after a watch "
                        f"had {ending}. A new watch can resume from there without a list."
                    )
    return ""


def _explain_key(run: Run, key: str) -> str:
    """Say how the program was told about a key's last state, after a space. Return "" if never."""
    records = own_requests(run)
    for record in reversed(records):
        changes = changes_of(record)
        if own := [change for change in changes if change.key == key]:
            last = own[-1]
            if last.value == "":
                return " An empty value is not a deletion."
            if sum(change.revision == last.revision for change in changes) > 1:
                return f" Revision {last.revision} changed several keys. Apply all of its changes."
            return f" Your watch reported that change, in revision {last.revision}."
        if _is_list(record) and sum(map(_is_list, records)) > 1:
            return " A new list must replace the cache, because it does not report deletions."
    return ""


def _is_list(record: ClientRecord) -> bool:
    return status_of(record) == "ok" and any(
        read.range_end for read in range_requests(record.request)
    )
