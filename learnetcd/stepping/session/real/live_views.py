"""Live details: the files, socket traffic and tasks that only real members have.

    view of the copy       members, logs, messages, clients          `cluster_view`
    + records              as stored in the member's files           `server.observe.log_tail`
    + exchanges            as captured at its socket                 `server.http.capture`
    + tasks                what each of its tasks is waiting for     `server.stepped.held_tasks`

A real disk runs ahead of the steps: a write is already synced by the time a step notifies the
member. All of a live member's records would therefore survive a crash, even those that the member
and its simulated copy still consider unsynced.

These details are fetched in the members' thread, at the time they are drawn.
"""

from dataclasses import replace
from functools import partial

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import AccountRequest, V3Request
from learnetcd.etcd.member.effects import Apply
from learnetcd.etcd.member.inputs import (
    PeerUnreachable,
    RequestCancelled,
    RequestSubmitted,
    SnapshotReported,
    WalSynced,
)
from learnetcd.etcd.member.request import Request
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.etcd.server.stepped.held_cluster import HeldCluster
from learnetcd.etcd.storage import mapping
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.storage.scan import LocatedRecord
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire import etcdserverpb, raftpb, walpb
from learnetcd.stepping.labels.requests import request_label
from learnetcd.stepping.session.build_views import dissector, marks
from learnetcd.stepping.session.build_views.exchange import annotate_exchange, exchange_view
from learnetcd.stepping.session.build_views.grpc_exchange import REDACTED_EXCHANGE
from learnetcd.stepping.session.stores import put_request
from learnetcd.stepping.session.views import (
    ClientView,
    ExchangeView,
    FileView,
    MemberView,
    ProxyView,
    RecordView,
    TaskView,
    WorkView,
)
from learnetcd.stepping.session.views.member import LogPosition
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.disks.disk import Disk
from learnetcd.stepping.simulator.formatting import (
    hard_state_text,
    message_text,
    payload_text,
    request_text,
)
from learnetcd.stepping.simulator.setup import V2
from learnetcd.view_model.labels.label import pack_label

LONG_TIMEOUT_FLAGS = ("--timeout", "10m", "--total-timeout", "10m")
"""By default etcdctl gives up after a second or two, too soon for a cluster stepped by hand."""


class LiveDetails:
    """Fetches the details of real members when a view is drawn."""

    def __init__(
        self, thread: ClusterThread, cluster: HeldCluster, urls: tuple[str, ...], first_url: str
    ) -> None:
        """`urls` holds each member's client URL; `first_url` is the one used in examples."""
        self._thread = thread
        self._cluster = cluster
        self._urls = urls
        self._first_url = first_url

    def example_commands(self, api: str, key: str) -> tuple[str, ...]:
        """The etcdctl and curl commands that write a key, with the API's usual client first."""
        if api == V2:
            key = "/" + key.removeprefix("/")
        request = put_request(api, key, "hello")
        record = ClientRecord(request_id=0, member=1, request=request, asked_at=0, asked_in=0)
        view = exchange_view(record, self._first_url, LONG_TIMEOUT_FLAGS)
        return (view.curl, view.etcdctl) if api == V2 else (view.etcdctl, view.curl)

    def proxy(self, url: str) -> ProxyView:
        """The proxy at a URL, with the requests that it is forwarding."""
        endpoints, avoided, under_way = self._thread.call(self._cluster.proxy_state)
        return ProxyView(
            url,
            tuple(map(self._member_name_for_url, endpoints)),
            tuple((self._member_name_for_url(url), reason) for url, reason in avoided.items()),
            tuple(
                (f"{request.method} {request.path}", self._member_name_for_url(endpoint))
                for request, endpoint in under_way
            ),
        )

    def _member_name_for_url(self, url: str) -> str:
        return member_name(self._urls.index(url) + 1) if url in self._urls else url

    def member(self, view: MemberView, disk: Disk, awaits_sync: bool) -> MemberView:
        """Add a member's real files and tasks to its view.

        The real disk syncs every write, so records are shown as unsynced only while the member is
        waiting for a sync.
        """
        written_since_sync = disk.written - disk.synced
        unsynced = written_since_sync if awaits_sync else 0
        return replace(
            view,
            unsynced_records=unsynced,
            records=partial(self._records, view.id),
            after_crash=partial(marks.describe_after_crash, disk, written_since_sync),
            files=partial(self._files, view.id),
            work=partial(self._tasks_view, view.id),
        )

    def client(self, view: ClientView, record: ClientRecord) -> ClientView:
        """A client with the bytes that were captured at the socket."""
        captured = (record.member, record.request_id, record.request, record)
        return replace(view, exchange=partial(self._captured_exchange, *captured))

    def waiting_client_view(self, member: int, submitted: RequestSubmitted) -> ClientView:
        """A client whose request waits at the member's gate."""
        return ClientView(
            submitted.request_id,
            f"{request_text(submitted.request)} → {member_name(member)}",
            outcome="pending",
            result="",
            truth=f"it is queued at {member_name(member)}",
            packed_label=pack_label(request_label(submitted.request)),
            receiver=member_name(member),
            exchange=partial(
                self._captured_exchange, member, submitted.request_id, submitted.request
            ),
        )

    # -- disks --------------------------------------------------------------------------------

    def _records(self, member: int, count: int) -> tuple[RecordView, ...]:
        try:
            records = self._thread.call(self._cluster.read_wal_records, member).records
        except UserError, OSError:
            return ()
        return tuple(
            RecordView(
                record_text(placed),
                synced=True,
                number=number,
                data=data,
                pieces=partial(dissector.dissect_record, data),
                offset=placed.at.offset,
                position=_position_of(placed),
            )
            for number, placed, data in list(records)[-count:]
        )

    def _files(self, member: int) -> tuple[FileView, ...]:
        try:
            segments, snapshots = self._thread.call(self._cluster.list_files, member)
            end = self._thread.call(self._cluster.read_wal_records, member).end
        except UserError, OSError:
            return ()
        folder = self._cluster.slots[member].settings.data_dir
        log = [FileView(f"wal/{segment}", "full") for segment in segments[:-1]]
        log += [FileView(f"wal/{segment}", f"{end} bytes written") for segment in segments[-1:]]
        snap = [marks.snapshot_file(snapshot.term, snapshot.index) for snapshot in snapshots]
        return FileView(f"{folder}/member/", ""), *log, *snap

    # -- clients ------------------------------------------------------------------------------

    def _captured_exchange(
        self, member: int, number: int, request: Request, record: ClientRecord | None = None
    ) -> ExchangeView:
        if isinstance(request, V3Request) and isinstance(request.message, AccountRequest):
            return REDACTED_EXCHANGE  # also via the gateway, where the response may contain a token
        url = self._urls[member - 1]
        exchange = self._cluster.capture.exchanges.get(number)
        if exchange is not None:
            return annotate_exchange(
                request, url, LONG_TIMEOUT_FLAGS, exchange.request, exchange.response, record
            )
        client_record = record or ClientRecord(number, member, request, asked_at=0, asked_in=0)
        headers = self._cluster.capture.calls.get(number)
        # The request used gRPC, or was sent by a key press.
        return exchange_view(client_record, url, LONG_TIMEOUT_FLAGS, headers)

    # -- tasks --------------------------------------------------------------------------------

    def _tasks_view(self, member: int) -> WorkView:
        try:
            tasks = self._thread.call(self._cluster.list_tasks, member)
            gates = self._thread.call(self._cluster.waiting_at_gates, member)
        except UserError:
            return WorkView(tasks=(), gates=())
        task_views = []
        for task in tasks:
            name = f"{task.name} ×{task.count}" if task.count > 1 else task.name
            task_views.append(TaskView(name, task.depth, task.waits_for, task.where, task.line))
        waiting = []
        for gate, inputs in gates:
            waiting += [(gate, describe_gate_input(held)) for held in inputs]
        return WorkView(tuple(task_views), tuple(waiting))


def record_text(placed: LocatedRecord) -> str:
    """Describe a real WAL record in one line."""
    match placed.type:
        case RecordType.ENTRY:
            entry = mapping.from_entry(raftpb.Entry.decode(placed.data))
            return f"entry {entry} {payload_text(entry.payload)}"
        case RecordType.STATE:
            return hard_state_text(mapping.from_hard_state(raftpb.HardState.decode(placed.data)))
        case RecordType.SNAPSHOT:
            marker = walpb.Snapshot.decode(placed.data)
            return f"snapshot {marker.index}@{marker.term}"
        case RecordType.METADATA:
            owner = etcdserverpb.Metadata.decode(placed.data)
            return f"{member_name(owner.node_id)}'s log, cluster {owner.cluster_id:x}"
        case RecordType.CRC:
            return f"checksum so far: {placed.at.record.crc:08x}"


def _position_of(placed: LocatedRecord) -> LogPosition | None:
    if placed.type == RecordType.ENTRY:
        return marks.position_of(mapping.from_entry(raftpb.Entry.decode(placed.data)))
    if placed.type == RecordType.SNAPSHOT:
        marker = walpb.Snapshot.decode(placed.data)
        return LogPosition(marker.index, marker.term)
    return None


def describe_gate_input(about: object) -> str:
    """Describe an input that is waiting at a gate."""
    match about:
        case Message():
            return f"{message_text(about)} from {member_name(about.sender)}"
        case RequestSubmitted(request_id=number, request=request):
            return f"c{number} {request_text(request)}"
        case RequestCancelled(request_id=number):
            return f"c{number} disconnected"
        case WalSynced(batch=batch):
            return f"batch {batch} is on disk"
        case Apply(through=index):
            return f"entries up to {index} are committed"
        case PeerUnreachable(member=member):
            return f"{member_name(member)} was unreachable"
        case SnapshotReported(member=member):
            return f"the result of sending a snapshot to {member_name(member)}"
        case _:
            return "its timer expired"
