"""Request outcomes: what actually happened to a request, which its client can't see.

    the client saw          the actual outcome
    unknown (timed out)     "committed at 4"               it took effect anyway
    unknown (timed out)     "overwritten"                  it will never take effect
    pending                 "stored on 1 of 3"             it may still take effect
    done: 1                 "stale: misses c3's put x=B"   a stale read

A client sees one of three outcomes: done, refused or unknown. An unknown outcome can be resolved
only by inspecting the members' logs, which is what this module does.

Left out: old requests. Only the most recent entries and records are searched, so that building a
view costs no more in a long run than in a short one.
"""

from __future__ import annotations

from functools import cached_property

from learnetcd.core.member.api_v3.v3_descriptions import describe_event
from learnetcd.core.member.api_v3.v3_request import LOGGED_TYPES, V3Command, V3Request
from learnetcd.core.member.command import Command, decode_command
from learnetcd.core.member.request import (
    KeyRequest,
    MemberResponse,
    Method,
    Outcome,
    ReadKind,
    Request,
    WatchRequest,
    request_id_of,
)
from learnetcd.core.mvcc.errors import RuleViolationError
from learnetcd.core.mvcc.key_range import key_range
from learnetcd.core.mvcc.rules import READ_AT
from learnetcd.core.mvcc.transaction import is_read_only
from learnetcd.core.mvcc.watch import build_event
from learnetcd.core.raft.configuration import ConfigChange
from learnetcd.core.raft.entry import Entry
from learnetcd.core.store.path import is_below
from learnetcd.core.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.session.stores import other_store_note
from learnetcd.simulator import world_queries
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.formatting import request_text
from learnetcd.simulator.world import World

SEARCH_LIMIT = 200
"""How many of the most recent log entries and disk records are searched."""


class RequestOutcomes:
    """The actual outcomes of the requests in one world."""

    def __init__(self, world: World) -> None:
        """Search the logs once for all requests."""
        self.world = world
        self._holders = locate_entries(world)

    def describe(self, record: ClientRecord) -> str:
        """Describe a request's actual outcome; empty if the client already knows everything."""
        if isinstance(record.request, WatchRequest):
            return ""  # a watch is not logged, and has no outcome beyond its events
        if note := other_store_note(self.world, record.request):
            return note.removesuffix(".")
        if isinstance(record.request, V3Request) and is_read(record.request):
            return self._describe_v3_read(record)
        if is_read(record.request) and not _goes_through_the_log(record):
            return self._describe_read(record)
        holders = self._holders.get(record.request_id, [])
        is_rejected = record.answer is not None and record.answer.outcome is Outcome.REFUSED
        if is_rejected and not (holders and wrote_despite_error(record)):
            return "rejected: nothing changed"
        for index, holder in holders:
            if index <= world_queries.commit_index(self.world, holder):
                return f"committed at {index}"
        if record.answer is not None and record.answer.outcome is Outcome.DONE:
            return "committed"  # its entry is older than the range that was searched
        if holders:
            index, holder = holders[0]
            if self._is_replaced(index, holder):
                return f"overwritten: another entry is now at index {index}"
            count = len(self.world.member_ids)
            return f"stored on {len(holders)} of {count}, not committed"
        return "overwritten" if record.request_id in self._written_request_ids else "not in any log"

    @cached_property
    def _written_request_ids(self) -> set[int]:
        """The requests that have a record on some disk; overwritten records remain for a while."""
        disks = [self.world.disk(member) for member in self.world.member_ids]
        records = [record for disk in disks for _, record in disk.last_records(SEARCH_LIMIT)]
        return {entry_request_id(record) for record in records if isinstance(record, Entry)}

    def pending_entry(self, record: ClientRecord) -> tuple[int, int] | None:
        """Locate a request's uncommitted entry as (index, member); None if there is none."""
        for index, member in self._holders.get(record.request_id, []):
            if self.world.alive(member) and index > world_queries.commit_index(self.world, member):
                return index, member
        return None

    def _describe_read(self, record: ClientRecord) -> str:
        """A read is stale if it misses a write that was acknowledged before the read began."""
        response, read = record.answer, record.request
        assert isinstance(read, KeyRequest), "this is a v2 read"
        if response is None or response.outcome is Outcome.UNKNOWN:
            return ""
        for other in self.world.clients.latest(SEARCH_LIMIT):
            write, event = other.request, other.answer.event if other.answer else None
            if event is None or not isinstance(write, KeyRequest) or write.method is Method.GET:
                continue
            is_earlier = other.answered_in < record.asked_in
            is_missed = is_earlier and event.node.modified_index > response.etcd_index
            if is_missed and _keys_overlap(event.node.key, read.key):
                return f"stale: misses c{other.request_id}'s {request_text(write)}"
        return "up to date"

    def _describe_v3_read(self, record: ClientRecord) -> str:
        """A v3 read is stale if it misses a change at a revision that a client had already seen."""
        read = record.request.message  # type: ignore[union-attr]  # see `describe`
        revision = revision_of(record.answer)
        if not revision or not isinstance(read, RangeRequest) or read.revision:
            return ""
        before = (
            revision_of(other.answer)
            for other in self.world.clients.latest(SEARCH_LIMIT)
            if other.answered_in < record.asked_in
        )
        stores = (member.v3.store.keys for member in world_queries.running_members(self.world))
        newest = max(stores, key=lambda keys: keys.revision, default=None)
        if newest is None:
            return ""  # every member is down, so there is no history to compare with
        keys = key_range(read.key, read.range_end)
        for change in newest.changes(revision + 1, max(before, default=0)):
            if change.kv.key in keys:
                event_text = describe_event(build_event(change))
                return f"stale: misses {event_text} at revision {change.revision.main}"
        return "up to date"

    def _is_replaced(self, index: int, holder: int) -> bool:
        """Whether a different entry is committed at the index of the holder's entry."""
        if not self.world.alive(holder):
            return False
        holder_term = self.world.member(holder).raft.log.term_at(index)
        logs = [member.raft.log for member in world_queries.running_members(self.world)]
        return any(log.commit_index >= index and log.term_at(index) != holder_term for log in logs)


def _keys_overlap(written: str, read: str) -> bool:
    """Whether a write affects a read: the keys are equal, or one is an ancestor of the other."""
    return written == read or is_below(written, read) or is_below(read, written)


def is_read(request: Request) -> bool:
    """Whether a request is read-only; for the v3 API, whether it bypasses the log."""
    if isinstance(request, V3Request):
        if isinstance(request.message, TxnRequest):
            return is_read_only(request.message)
        return type(request.message) not in LOGGED_TYPES
    return isinstance(request, KeyRequest) and request.method is Method.GET


def wrote_despite_error(record: ClientRecord) -> bool:
    """Whether a failed v3 request still performed its writes, given that it has a log entry.

    A read in a transaction can fail after the writes, and a full database rejects only subsequent
    writes (see `core.member.api_v3.v3_apply`).
    """
    error = getattr(record.answer, "refused", None)
    if isinstance(error, RuleViolationError):
        return error.verdict.rule is READ_AT
    return error is not None


def revision_of(response: MemberResponse | None) -> int:
    """Return the store revision in a response's header, or 0 if there is none."""
    header = getattr(getattr(response, "response", None), "header", None)
    return 0 if header is None else header.revision


def _goes_through_the_log(record: ClientRecord) -> bool:
    request = record.request
    return isinstance(request, KeyRequest) and request.read is ReadKind.QUORUM


def locate_entries(world: World) -> dict[int, list[tuple[int, int]]]:
    """Map each request ID to the locations of its entry, as (index, member) pairs."""
    locations: dict[int, list[tuple[int, int]]] = {}
    for member in world.member_ids:
        if world.alive(member):
            log = world.member(member).raft.log
            entries = log.entries(
                max(log.first_index, log.last_index - SEARCH_LIMIT), log.last_index
            )
        else:
            entries = world_queries.stored_state(world, member).entries[-SEARCH_LIMIT:]
        for entry in entries:
            locations.setdefault(entry_request_id(entry), []).append((entry.index, member))
    return locations


def entry_request_id(entry: Entry) -> int:
    """Return the ID of the client request in an entry, or 0 if there is none."""
    if isinstance(entry.payload, ConfigChange):
        return request_id_of(entry.payload)
    command = decode_command(entry.payload) if entry.payload else None
    return command.request_id if isinstance(command, Command | V3Command) else 0
