"""The clients of a run, each with its recent exchanges, and the store that they talk to.

Requests without a name belong to "Client", except that each watch is a client of its own. A scene
or a program that names its clients uses unnamed requests for the background, which gets no card.
What the user sends with a key, a click or a typed line belongs to "You".
"""

from collections import Counter
from dataclasses import dataclass, replace
from typing import override

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, WatchRequest
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveRequest
from learnetcd.stepping.session.build_views.keyspace import client_nodes
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.clients import ClientRecord, Clients
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.simulator.programs.client_faults import describe_fault
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import reaches_a_quorum, running_members
from learnetcd.stepping.stage.pictures.keys.exchanges import exchange_from_record
from learnetcd.stepping.stage.pictures.keys.surprises import surprising_writes
from learnetcd.stepping.stage.pictures.keys.timers import lease_countdown
from learnetcd.stepping.stage.pictures.keys.versions import (
    V2Versions,
    V3Versions,
    has_caught_up_leader,
    most_up_to_date_member,
    revision_of,
    v3_versions,
)
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.view_model.model.board import CountdownRing
from learnetcd.view_model.store.exchanges import Exchange
from learnetcd.view_model.store.run import StoreClient, StoreRun
from learnetcd.view_model.store.versions import (
    SCAN_LIMIT,
    Version,
    Versions,
)

UNNAMED = "Client"
MAX_WATCHES = 4
"""This many open watches are included, however old they are."""
PROGRAM_SCAN_LIMIT = 500
"""How many requests are searched in a program's run, where many only renew a lease or poll."""
MAX_REPEATS = 3
"""How many of a client's equal reads or renewals are included."""
LEADING_CLIENTS = 2
"""This many clients have a card from the start. The others get theirs with their first request."""


def last_step(record: ClientRecord) -> int:
    """The step in which a request was answered, or else sent."""
    return max(record.asked_in, record.answered_in)


@dataclass(frozen=True)
class SimulatedRun(StoreRun):
    """The store and its clients at the end of one beat."""

    store: V2Versions | V3Versions
    context: BeatContext

    def record(self, exchange: Exchange) -> ClientRecord:
        """The request that an exchange describes."""
        return self.context.world.clients[exchange.id]

    @property
    def revision_before(self) -> int:
        """The revision of the store at the start of the beat."""
        if self.context.furthest_before:
            return revision_of(self.context.furthest_before, self.store)
        revisions = (revision_of(m, self.store) for m in running_members(self.context.before))
        return max(revisions, default=self.store.revision)

    @override
    def countdown(self, lease: int, ttl_s: int) -> CountdownRing:

        return lease_countdown(self.context, lease, ttl_s)

    @override
    def had_lease(self, lease: int) -> bool:
        return any(lease in one.v3.store.leases for one in running_members(self.context.before))

    @override
    def has_expired(self, tombstone: Version, previous: Version | None) -> bool:
        requests = self.context.world.clients
        if previous and previous.lease and tombstone.revision in requests.writers:
            has_ended = not self.store.lease(previous.lease)
            return has_ended and requests.writers[tombstone.revision] not in requests
        return super().has_expired(tombstone, previous)

    @override
    def before_restore(self) -> Versions | None:
        world = self.context.world
        if GroundTruth(world).is_intact or not has_caught_up_leader(world):
            return None
        members = (member for then in self.context.earlier for member in running_members(then))
        return max(map(V3Versions, members), key=lambda store: store.revision, default=self.store)

    @override
    def surprising_writes(self, client: StoreClient) -> dict[int, str]:
        return surprising_writes(self.context.world.clients, self.store, client)


def build_store_run(context: BeatContext) -> SimulatedRun | None:
    """Find the store and the clients. Return None if no member has been running recently."""
    member = most_up_to_date_member(context)
    if member is None:
        return None
    requests = context.world.clients
    records = {record.request_id: record for record in _recent_records(requests)}
    for request_id in requests.watching[-MAX_WATCHES:]:
        if request_id not in records:
            records[request_id] = requests[request_id]
    ordered = sorted(records.values(), key=last_step)
    v3 = [record for record in ordered if isinstance(record.request, V3Request)]
    v2 = [record for record in ordered if isinstance(record.request, KeyRequest | WatchRequest)]
    store: V2Versions | V3Versions
    if _shows_v2(context, member, v2, v3):
        store = V2Versions(member)
        exchanges = tuple(_exchange(context, record) for record in v2)
    else:
        store = v3_versions(context, member)
        exchanges = tuple(_exchange(context, record) for record in v3)
    world = context.world
    revisions = {alive: revision_of(world.member(alive), store) for alive in world.alive_ids}
    clients = _clients(context, exchanges)
    return SimulatedRun(store, exchanges, clients, revisions, _cut_off_member(world), context)


def _exchange(context: BeatContext, record: ClientRecord) -> Exchange:
    """An exchange, with what this beat has added to it."""
    exchange = exchange_from_record(record)
    is_new = last_step(record) > context.before.step
    if exchange.kind == "watch":
        earlier = None if is_new else context.before.clients.get(record.request_id)
        known = exchange_from_record(earlier).seen if earlier else ()
        newest = known[-1].revision if known else 0
        events = tuple(version for version in exchange.seen if version.revision > newest)
        is_blocked = context.world.clients.is_blocked(record.request_id)
        exchange = replace(exchange, new_events=events, is_blocked=is_blocked)
    return replace(exchange, is_new=True) if is_new else exchange


def _cut_off_member(world: World) -> int:
    """A member that a cut link separates from the majority, or else from the leader; or 0."""
    cut = [member for member in world.alive_ids if any(member in link for link in world.cuts)]
    for member in cut:
        if not world.paused(member) and not reaches_a_quorum(world, member):
            return member
    leader = GroundTruth(world).leader
    return next((member for member in cut if (leader, member) in world.cuts), 0)


def _recent_records(requests: Clients) -> list[ClientRecord]:
    """The latest requests. A program's busy client must not displace those of a paused one."""
    if not requests.states:
        return requests.latest(SCAN_LIMIT)
    records = []
    totals: Counter[str] = Counter()
    repeats: Counter[object] = Counter()
    for record in reversed(requests.latest(PROGRAM_SCAN_LIMIT)):
        match record.request:
            case V3Request(RangeRequest() | LeaseKeepAliveRequest() as message):
                kind = (record.client, message, record.outcome)
                repeats[kind] += 1
                if repeats[kind] > MAX_REPEATS:
                    continue
        totals[record.client] += 1
        if totals[record.client] <= SCAN_LIMIT:
            records.append(record)
    return records[::-1]


def _shows_v2(
    context: BeatContext, member: Member, v2: list[ClientRecord], v3: list[ClientRecord]
) -> bool:
    """Choose the API of the typed line, or of the latest request, or else the store with keys."""
    if typed := [record for record in (*v2, *v3) if record.request_id in context.typed_requests]:
        return not isinstance(max(typed, key=last_step).request, V3Request)
    if v2 and v3:
        return last_step(v2[-1]) > last_step(v3[-1])
    if v2 or v3:
        return bool(v2)
    # A real member's v2 store also holds the membership, so its index is never 0.
    return member.v3.store.revision == 1 and next(client_nodes(member.store), None) is not None


def _clients(context: BeatContext, exchanges: tuple[Exchange, ...]) -> tuple[StoreClient, ...]:
    """Group the exchanges by client, with the clients in the order of their first requests."""
    names = context.client_names
    has_program = bool(context.world.clients.states)
    by_name: dict[str, list[Exchange]] = {name: [] for name in names.values()}
    for exchange in exchanges:
        request_id = exchange.id
        name = names.get(request_id, "")
        if name == "kubectl" and request_id <= context.background_until:
            continue  # the scene has not named this client either
        if exchange.kind == "watch" and name in ("", YOU):
            name = f"Watcher {request_id}"
        if name or (request_id > context.background_until and not has_program):
            by_name.setdefault(name or UNNAMED, []).append(exchange)
    named = set(names.values())
    last_id = context.world.clients.last_id
    # A new client takes the next row, so that it never moves another one's card.
    first_request: dict[str, int] = {}
    for request_id, name in sorted(names.items()):
        first_request.setdefault(name, request_id)
    for name in by_name.keys() - named:
        first_request[name] = min(exchange.id for exchange in by_name[name])
    clients = []
    for row, name in enumerate(sorted(by_name, key=lambda name: first_request[name])):
        is_shown_in_advance = row < LEADING_CLIENTS and first_request[name] > last_id
        if by_name[name] or is_shown_in_advance:
            is_program = name in context.world.clients.states
            fault = describe_fault(context.world, name)
            clients.append(
                StoreClient(name, tuple(by_name[name]), name in named, is_program, fault)
            )
    return tuple(clients)
