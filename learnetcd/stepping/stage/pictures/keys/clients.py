"""The clients of a run, each with its recent exchanges, and the store that they talk to.

Requests without a name belong to "Client", except that each watch is a client of its own. A scene
or a program that names its clients uses unnamed requests for the background, which gets no card.
What the user sends with a key, a click or a typed line belongs to "You".
"""

from collections import Counter

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, WatchRequest
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveRequest
from learnetcd.stepping.session.build_views.keyspace import client_nodes
from learnetcd.stepping.simulator.clients import ClientRecord, Clients
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.stepping.stage.pictures.keys.exchanges import Exchange, exchange_from_record
from learnetcd.stepping.stage.pictures.keys.versions import (
    SCAN_LIMIT,
    V2Versions,
    Version,
    Versions,
    most_up_to_date_member,
    revision_of,
    v3_versions,
)
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.util.fast_dataclass import fast_dataclass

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


@fast_dataclass(frozen=True, slots=True)
class StoreClient:
    """A client of the store and its recent requests, which the picture shows on one card."""

    name: str
    exchanges: tuple[Exchange, ...]
    """In the order of their `last_step`."""
    is_named: bool

    @property
    def row_id(self) -> str:
        """The ID of its row."""
        return f"client {self.name}"

    @property
    def watch(self) -> Exchange | None:
        """The latest watch, unless it has ended and the client has moved on."""
        for exchange in reversed(self.exchanges):
            is_current = exchange.record.watches or exchange is self.exchanges[-1]
            if exchange.kind == "watch" and exchange.record.outcome != "pending" and is_current:
                return exchange
        return None


@fast_dataclass(frozen=True, slots=True)
class StoreRun:
    """The store and its clients at the end of one beat."""

    context: BeatContext
    store: Versions
    exchanges: tuple[Exchange, ...]
    clients: tuple[StoreClient, ...]

    @property
    def revision_before(self) -> int:
        """The revision of the store at the start of the beat."""
        if self.context.furthest_before:
            return revision_of(self.context.furthest_before, self.store)
        revisions = (revision_of(m, self.store) for m in running_members(self.context.before))
        return max(revisions, default=self.store.revision)

    def is_new(self, exchange: Exchange) -> bool:
        """Whether a request was sent or answered in this beat."""
        return last_step(exchange.record) > self.context.before.step

    def new_events(self, watch: Exchange) -> list[Version]:
        """The events that a watch received in this beat."""
        before = self.context.before.clients
        record = None if self.is_new(watch) else before.get(watch.record.request_id)
        known = exchange_from_record(record).seen if record else ()
        newest = known[-1].revision if known else 0
        return [version for version in watch.seen if version.revision > newest]


def build_store_run(context: BeatContext) -> StoreRun | None:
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
    store: Versions
    if _shows_v2(context, member, v2, v3):
        store = V2Versions(member)
        exchanges = tuple(map(exchange_from_record, v2))
    else:
        store = v3_versions(context, member)
        exchanges = tuple(map(exchange_from_record, v3))
    return StoreRun(context, store, exchanges, _clients(context, exchanges))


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
        request_id = exchange.record.request_id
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
        first_request[name] = min(exchange.record.request_id for exchange in by_name[name])
    clients = []
    for row, name in enumerate(sorted(by_name, key=lambda name: first_request[name])):
        is_shown_in_advance = row < LEADING_CLIENTS and first_request[name] > last_id
        if by_name[name] or is_shown_in_advance:
            clients.append(StoreClient(name, tuple(by_name[name]), is_named=name in named))
    return tuple(clients)
