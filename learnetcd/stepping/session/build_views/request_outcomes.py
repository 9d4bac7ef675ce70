"""Request outcomes: what actually happened to a request, which its client can't see.

    the client saw          the actual outcome
    unknown (timed out)     "committed at 4"               it took effect anyway
    unknown (timed out)     "overwritten"                  it will never take effect
    pending                 "stored on 1 of 3"             it may still take effect
    done: 1                 "stale: misses c3's put x=B"   a stale read

A client sees one of three outcomes: done, refused or unknown. An unknown outcome can be resolved
only by finding the request's entry, and asking `ground_truth` about it.

Left out: old requests. Only the most recent entries and records are searched, so that building a
view costs no more in a long run than in a short one.
"""

from functools import cached_property
from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import LOGGED_TYPES, V3Command, V3Request
from learnetcd.etcd.member.command import Command, decode_command
from learnetcd.etcd.member.request import (
    KeyRequest,
    Method,
    ReadKind,
    Request,
    WatchRequest,
    request_id_of,
)
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import AppendEntries
from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.store_v3.rules import READ_AT
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest
from learnetcd.stepping.session import stale_reads
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.session.stores import other_store_note
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World

SEARCH_LIMIT = 200
"""How many of the most recent log entries and disk records are searched."""


class RequestEntry(NamedTuple):
    """The log entry of a request."""

    entry: Entry
    status: EntryStatus
    holders: tuple[int, ...]
    """The members whose logs have it, including those that are down."""


class RequestOutcomes:
    """The actual outcomes of the requests in one world."""

    def __init__(self, world: World) -> None:
        """The logs are searched once for all requests."""
        self.world = world
        self.truth = GroundTruth(world)

    def describe(self, record: ClientRecord) -> str:
        """Describe a request's actual outcome; empty if the client already knows everything."""
        if isinstance(record.request, WatchRequest):
            return ""  # a watch is not logged, and has no outcome beyond its events
        if note := other_store_note(self.world, record.request):
            return note.removesuffix(".")
        if is_read(record.request) and not _goes_through_the_log(record):
            return self._describe_read(record)
        logged = self.find_entry(record)
        if record.outcome == "refused" and not (logged and wrote_despite_error(record)):
            return "rejected: nothing changed"
        if logged and logged.status is EntryStatus.LOST:
            return f"lost, although it was committed at {logged.entry.index}"
        if logged and logged.status is EntryStatus.COMMITTED:
            return f"committed at {logged.entry.index}"
        if record.outcome == "done":
            return "committed"  # its entry is older than the range that was searched
        if logged:
            return self._describe_uncommitted(logged)
        if record.answer is not None and not self._covers_all_commits:
            return "not among the recent entries"
        return "not in any log"

    def find_entry(self, record: ClientRecord) -> RequestEntry | None:
        """The entry of a request. If the network has duplicated it, the one that got furthest."""
        copies = []
        for entry, source in self._entries.get(record.request_id, {}).items():
            status = self.truth.status(entry, source)
            logs = self.truth.logs.items()
            holders = tuple(member for member, log in logs if log.matches(entry.index, entry.term))
            if status is EntryStatus.UNCOMMITTED and not holders:
                if entry.index <= self.truth.commit_index:
                    return None  # compacted, so that nothing is left to compare it with
                if not self._can_return(entry):
                    status = EntryStatus.RULED_OUT
            copies.append(RequestEntry(entry, status, holders))
        best_first = list(EntryStatus)
        return min(copies, key=lambda copy: best_first.index(copy.status), default=None)

    def _can_return(self, entry: Entry) -> bool:
        """Whether an entry is in flight, or a crash before an fsync could undo its removal."""
        if entry in self._entries_in_flight:
            return True
        disks = (world_queries.stored_state(self.world, member) for member in self.world.member_ids)
        return any(entry in disk.entries[-SEARCH_LIMIT:] for disk in disks)

    def _describe_uncommitted(self, logged: RequestEntry) -> str:
        if logged.status is EntryStatus.RULED_OUT and logged.holders:
            if self.truth.risk:
                return f"conflicts with a committed entry, but could survive {self.truth.risk}"
            return "will be overwritten: it conflicts with a committed entry"
        if logged.status is EntryStatus.RULED_OUT:
            return "overwritten"
        if not logged.holders and logged.entry in self._entries_in_flight:
            return "in flight, so it may still commit"
        if not logged.holders:
            return "not in any log, but it could still return"
        members = {*world_queries.current_members(self.world), *logged.holders}
        stored = f"stored on {len(logged.holders)} of {len(members)}"
        if self.truth.is_complete:
            return f"{stored}, not committed"
        return f"{stored}, not known to be committed"

    def _describe_read(self, record: ClientRecord) -> str:
        if change := stale_reads.missed_change(self.world, record):
            return f"stale: misses {change.source}"
        if stale_reads.is_up_to_date(self.world, record) and not self.world.setup.others_outside:
            return "up to date"
        return ""

    @cached_property
    def _entries(self) -> dict[int, dict[Entry, int]]:
        """The entries of each request ID, each with a member that has had it."""
        seen: list[tuple[Entry, int]] = []
        for member, log in self.truth.logs.items():
            first = max(log.first_index, log.last_index - SEARCH_LIMIT)
            seen += [(entry, member) for entry in log.entries(first, log.last_index)]
            # An overwritten entry remains in the WAL for a while.
            records = self.world.disk(member).last_records(SEARCH_LIMIT)
            seen += [(record, member) for _, record in records if isinstance(record, Entry)]
        seen += self._entries_in_flight.items()
        if self.truth.is_intact:  # every member may have compacted an entry
            anyone = self.world.member_ids[0]
            seen += [(entry, anyone) for entry in self.truth.latest_committed(SEARCH_LIMIT)]
        by_request: dict[int, dict[Entry, int]] = {}
        for entry, member in dict(seen).items():
            copies = by_request.setdefault(entry_request_id(entry), {})
            copies[entry] = member
        return by_request

    @cached_property
    def _entries_in_flight(self) -> dict[Entry, int]:
        """The entries in messages, with their senders, which may not have saved them."""
        return {
            entry: packet.sender
            for packet in self.world.packets()
            if isinstance(packet.message, AppendEntries)
            for entry in packet.message.entries
        }

    @property
    def _covers_all_commits(self) -> bool:
        """Whether the search saw every committed entry, so a missing request never committed."""
        commit_index = self.truth.commit_index
        logs = self.truth.logs.values()
        is_compacted = all(log.first_index > 1 or log.last_index < commit_index for log in logs)
        return commit_index <= SEARCH_LIMIT and not is_compacted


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
    writes (see `etcd.member.api_v3.v3_apply`).
    """
    error = getattr(record.answer, "refused", None)
    if isinstance(error, RuleViolationError):
        return error.verdict.rule is READ_AT
    return error is not None


def _goes_through_the_log(record: ClientRecord) -> bool:
    request = record.request
    return isinstance(request, KeyRequest) and request.read is ReadKind.QUORUM


def locate_entries(world: World) -> dict[int, list[tuple[int, int]]]:
    """Map each request ID to the locations of its entry, as (index, member) pairs."""
    locations: dict[int, list[tuple[int, int]]] = {}
    for member in world.member_ids:
        if world.alive(member):
            log = world.member(member).raft.log
            first = max(log.first_index, log.last_index - SEARCH_LIMIT)
            entries = log.entries(first, log.last_index)
        else:
            entries = world_queries.stored_state(world, member).entries[-SEARCH_LIMIT:]
        for entry in entries:
            locations.setdefault(entry_request_id(entry), []).append((entry.index, member))
    return locations


def entry_request_id(entry: Entry) -> int:
    """Return the ID of the client request in an entry, or 0 if there is none."""
    return payload_request_id(entry.payload)


def payload_request_id(payload: bytes | ConfigChange) -> int:
    """Return the ID of the client request in a proposal, or 0 if there is none."""
    if isinstance(payload, ConfigChange):
        return request_id_of(payload)
    command = decode_command(payload) if payload else None
    return command.request_id if isinstance(command, Command | V3Command) else 0
