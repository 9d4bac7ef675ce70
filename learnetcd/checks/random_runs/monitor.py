"""The monitor, which checks what needs more than one member's step: clocks, clients and traces.

    c7  renews lease 3 for 2 s at 4,100 ms      promised until 6,100 ms
    the log commits its expiry at 5,000 ms      too early

The monitor applies each committed entry to a store of its own. That gives it the *global history*,
which no crash, snapshot or compaction shortens, and with which `watchers` compares the events.

These checks are not invariants, because scenes, recordings and exercises are judged by those. Many
of them lack a server's corrections, or break these promises on purpose.

Left out: the TTLs that responses report as remaining. `verdict` checks that leases and keys expire.
"""

from dataclasses import dataclass

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.effects import Effect, Reply
from learnetcd.etcd.member.inputs import Input, RequestSubmitted
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.namespace import to_client_path
from learnetcd.etcd.member.request import KeyRequest, V3MemberResponse
from learnetcd.etcd.member.v3 import min_lease_ttl
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.roles import Candidate
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import SECOND_NS
from learnetcd.etcd.store_v3.key_space import Record
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.etcd.tracing.membership import ReadIndexGiven
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Decision, Skew
from learnetcd.stepping.simulator.invariants.v3 import v3_command_of
from learnetcd.stepping.simulator.machine import NORMAL_RATE
from learnetcd.stepping.simulator.world import World

# The names of the findings.
EARLY_EXPIRY = "early expiry"
RENEWAL = "renewal"
READ_QUORUM = "read quorum"
CANDIDACY = "candidate's configuration"

MILLISECOND_NS = 1_000_000
ROUNDING_MS = 2
"""A skewed clock is rounded when it is read, and when its rate changes."""


@dataclass(slots=True)
class LeaseLife:
    """What the log and the clients know about a lease. Times are on the cluster's clock."""

    granted_in: int
    """The step that committed its grant."""
    ttl: int
    renewed_at: int
    """When the client sent its grant, or the latest renewal that succeeded."""
    revoked_in: int | None = None
    expired_at: int | None = None
    """When its revocation was committed, unless a client had asked for that."""
    expired_in_term: int | None = None


@dataclass(frozen=True, slots=True)
class Arrival:
    """When a request reached a member: by the cluster's clock, its wall clock and its term."""

    at: int
    wall_ns: int
    term: int


class Monitor:
    """Observes a run, and keeps its first finding."""

    def __init__(self, world: World) -> None:
        self.finding: tuple[str, str] | None = None
        """The name of the check that failed, and a sentence."""
        self.v2_events: dict[int, Event] = {}
        """The history of the v2 store, by etcd index."""
        self.v3_changes: list[Record] = []
        """The history of the v3 store."""
        self._store = Mvcc(min_lease_ttl(world.config(world.member_ids[0])))
        self._world = world
        self._applied_index = 0
        self._etcd_index = 0
        self._fastest_rate = NORMAL_RATE
        self._leases: dict[int, LeaseLife | None] = {}
        """None for a lease whose grant was duplicated, because an old revocation may end it."""
        self._arrivals: dict[tuple[int, int], Arrival] = {}
        """By member and request."""

    def _report(self, check: str, sentence: str) -> None:
        self.finding = self.finding or (check, sentence)

    def after_decision(self, decision: Decision) -> None:
        """Note a clock that runs fast, even if its member is paused."""
        if isinstance(decision, Skew):
            self._fastest_rate = max(self._fastest_rate, decision.rate)

    def after_input(self, member_id: int, input: Input, effects: list[Effect]) -> None:
        """Check one step of a member."""
        world = self._world
        member = world.member(member_id)
        if isinstance(input, RequestSubmitted):
            arrival = Arrival(world.now, self._wall_ns(member_id), member.raft.term)
            self._arrivals[member_id, input.request_id] = arrival
        self._follow_log()
        self._follow_v2_store(member)
        self._check_candidate(member)
        for effect in effects:
            if isinstance(effect, Reply):
                self._check_response(member_id, effect)

    # -- leases and TTLs ----------------------------------------------------------------------

    def _follow_log(self) -> None:
        judge = self._world.judge
        assert judge is not None, "a random run has a judge"
        assert judge.history is not None, "members were started"
        while self._applied_index < judge.history.end:
            self._applied_index += 1
            entry = judge.history.committed[self._applied_index]
            if command := v3_command_of(entry):
                self._apply(entry, command)

    def _apply(self, entry: Entry, command: V3Command) -> None:
        world = self._world
        revision = self._store.revision
        response = self._store.apply(command.raft_request, entry.index).answer
        self.v3_changes += self._store.keys.changes(revision + 1)
        request = command.request.message
        if isinstance(response, LeaseGrantResponse):
            life = LeaseLife(world.step, response.TTL, world.clients[command.request_id].asked_at)
            self._leases[response.ID] = None if response.ID in self._leases else life
        elif isinstance(request, LeaseRevokeRequest) and isinstance(response, LeaseRevokeResponse):
            lease = self._leases[request.ID]
            if lease is None:
                return
            lease.revoked_in = world.step
            if command.request_id == 0:  # the leader's own request
                lease.expired_at = world.now
                lease.expired_in_term = entry.term
                self._check_promise(request.ID, lease)

    def _earliest_expiry(self, lease: LeaseLife) -> int:
        """The end of a lease's TTL, according to the fastest clock that any member has had."""
        ttl_ms = lease.ttl * 1000 * NORMAL_RATE // self._fastest_rate
        return lease.renewed_at + ttl_ms - ROUNDING_MS

    def _check_promise(self, lease_id: int, lease: LeaseLife) -> None:
        if lease.expired_at is not None and lease.expired_at < self._earliest_expiry(lease):
            self._report(
                EARLY_EXPIRY,
                f"lease {lease_id} expired at {lease.expired_at} ms, although a request from "
                f"{lease.renewed_at} ms had obtained a TTL of {lease.ttl} s",
            )

    def _check_response(self, member_id: int, reply: Reply) -> None:
        answer = reply.answer
        arrival = self._arrivals.pop((member_id, reply.request_id))
        record = self._world.clients[reply.request_id]
        request = record.request
        if isinstance(answer, V3MemberResponse):
            if isinstance(answer.response, LeaseKeepAliveResponse):
                self._check_renewal(record, answer.response, arrival)
        elif isinstance(request, KeyRequest) and request.ttl is not None and answer.event:
            deadline_ns = arrival.wall_ns + request.ttl * SECOND_NS
            if answer.event.node.expires_ns != deadline_ns:
                self._report(RENEWAL, f"c{record.request_id}'s {request} did not set that TTL")

    def _check_renewal(
        self, record: ClientRecord, response: LeaseKeepAliveResponse, arrival: Arrival
    ) -> None:
        lease = self._leases.get(response.ID)
        if lease is None or record.asked_in <= lease.granted_in:
            return
        renewal = f"c{record.request_id}'s renewal of lease {response.ID}"
        if response.TTL:
            if lease.revoked_in is not None and lease.revoked_in < record.asked_in:
                self._report(RENEWAL, f"{renewal} succeeded after the lease had been revoked")
            lease.renewed_at = max(lease.renewed_at, record.asked_at)
            self._check_promise(response.ID, lease)
        elif lease.revoked_in is None:
            self._report(RENEWAL, f"{renewal} failed, but no revocation is committed")
        elif lease.expired_in_term == arrival.term and arrival.at < self._earliest_expiry(lease):
            self._report(RENEWAL, f"{renewal} reached the leader in time, but the lease expired")

    def _follow_v2_store(self, member: Member) -> None:
        """Record the events that this member is the first to have. G9 compares the others."""
        for index in range(self._etcd_index + 1, member.store.etcd_index + 1):
            self._etcd_index = index
            event = self.v2_events[index] = member.store.history.event(index)
            if event.action != "expire":
                continue
            assert event.prev_node is not None, "only an existing key can expire"
            deadline_ns = event.prev_node.expires_ns
            if deadline_ns is None or deadline_ns > max(map(self._wall_ns, self._world.member_ids)):
                key = to_client_path(event.node.key)
                self._report(EARLY_EXPIRY, f"{key} expired before any clock reached its deadline")

    def _wall_ns(self, member_id: int) -> int:
        return (self._world.setup.wall_ms + self._world.clock(member_id)) * MILLISECOND_NS

    # -- quorums ------------------------------------------------------------------------------

    def _check_candidate(self, member: Member) -> None:
        """A candidate that has not applied a committed change counts the wrong voters."""
        if not isinstance(member.raft.role, Candidate):
            return
        log = member.raft.log
        for entry in log.entries(member.applied_index + 1, log.commit_index):
            if isinstance(entry.payload, ConfigChange):
                self._report(
                    CANDIDACY,
                    f"{member_name(member.id)} is a candidate, but has not applied the committed "
                    f"membership change at index {entry.index}",
                )

    def after_trace_event(self, member_id: int, event: TraceEvent) -> None:
        """Check who has confirmed a read: a majority of the voters, in each half."""
        if not isinstance(event, ReadIndexGiven):
            return
        responders = set(event.verdict.facts.answered)
        configuration = self._world.member(member_id).raft.configuration
        for voters in (configuration.voters, configuration.outgoing):
            if voters and 2 * len(responders.intersection(voters)) <= len(voters):
                names = ", ".join(map(member_name, sorted(responders)))
                self._report(
                    READ_QUORUM,
                    f"{member_name(member_id)} served a read that only {names} had confirmed, but "
                    f"the voters are {', '.join(map(member_name, voters))}",
                )
