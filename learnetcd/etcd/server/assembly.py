"""Assembly: creates the components of a server and wires them together.

    clients --> HttpServer --> Api (v2), V3Api --+
                                                 +--> MemberDriver --> Member, Storage
    members <-> HttpServer, Peers ---------------+

Nothing runs yet: `server` starts the components.
"""

import socket
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from itertools import count
from typing import cast

from learnetcd.etcd.api_v2.api import Api, FallbackHandler
from learnetcd.etcd.api_v2.http import MAX_FORM_BYTES
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3.frames import REQUEST_OVERHEAD
from learnetcd.etcd.duration import parse_duration
from learnetcd.etcd.member import identity
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.net.tls import Tls
from learnetcd.etcd.peer.handshake import LocalIdentity
from learnetcd.etcd.raft.overrides import NO_OVERRIDES, Overrides
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.clock import Clock
from learnetcd.etcd.server.data_directory import MemberData
from learnetcd.etcd.server.failures import log_failed_request
from learnetcd.etcd.server.gates import Gates
from learnetcd.etcd.server.http.explain_header import ExplainMiddleware
from learnetcd.etcd.server.http.server import Handle, Http2Connection, HttpServer
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.observe.process_metrics import usage
from learnetcd.etcd.server.observe.recording import MemberStart
from learnetcd.etcd.server.observe.trace_fanout import TraceFanout
from learnetcd.etcd.server.observe.trace_stream import Formatters, TraceStream
from learnetcd.etcd.server.options.raft_config import build_raft_config
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.ports import Ports, max_client_descriptors
from learnetcd.etcd.server.purging import PurgeLimits
from learnetcd.etcd.server.secure.passwords import Bcrypt
from learnetcd.etcd.server.secure.tls_settings import client_tls_files, peer_tls_files
from learnetcd.etcd.server.tokens import TTL_S, Tokens
from learnetcd.etcd.server.transport.peers import Peers
from learnetcd.etcd.server.v3.gateway import Gateway
from learnetcd.etcd.server.v3.handlers import V3Api
from learnetcd.etcd.server.v3.keepalive import keepalive_from_settings
from learnetcd.etcd.server.v3.service import Service
from learnetcd.etcd.server.v3.watch import progress_interval_s
from learnetcd.util.fast_dataclass import fast_dataclass

PEER_RESPONSE_S = 5
"""How long to wait for another member's response."""


@fast_dataclass(frozen=True, slots=True)
class StartupValues:
    """A member's random and time-dependent startup values, which lessons can fix."""

    clock: Clock
    seed: int
    """The seed for the randomized election timeouts."""
    request_ids: Iterator[int]
    started_at: int = 0
    """The time on the clock at the start."""
    first_draw: int = 0
    """How many random numbers were drawn before this restart, so that none is reused."""


@fast_dataclass(slots=True)
class Server:
    """A running server."""

    settings: Settings
    data: MemberData
    ports: Ports
    driver: MemberDriver
    peers: Peers
    clients_server: HttpServer
    peers_server: HttpServer
    api: Api
    v3_api: V3Api
    v3_service: Service


def assemble(
    settings: Settings,
    data: MemberData,
    ports: Ports,
    gates: Gates | None,
    record: Callable[[MemberStart], Callable[[Input], None]],
    startup: StartupValues | None = None,
    formatters: Formatters | None = None,
    overrides: Overrides = NO_OVERRIDES,
) -> Server:
    """Create the server's components and wire them together.

    `record` gets the member's initial state, and returns the function that observes its inputs.
    """
    now_ns = time.time_ns()
    startup = startup or new_startup_values(now_ns, data.member_id)
    member = _build_member(settings, data, startup, overrides)
    start = MemberStart(member, data.stored, startup.seed, startup.clock.wall_ms, settings.profile)
    info = build_server_info(settings, data.cluster_id, now_ns)
    member.v3.on_applied = info.meters.store.record_applied

    driver = MemberDriver(
        member,
        data.storage,
        request_ids=startup.request_ids,
        gates=gates,
        clock=startup.clock,
        observer=record(start),
        disk_use=PurgeLimits(settings.max_wals, settings.max_snapshots),
        meters=info.meters,
        tokens=Tokens(settings.auth_token_ttl or TTL_S),
    )
    driver.sync_delay_s = parse_duration(settings.slow_disk) or 0
    if (interval_s := parse_duration(settings.backend_batch_interval) or 0) > 0:
        driver.database.commit_interval_s = interval_s

    clients_tls = Tls(client_tls_files(settings))
    peers, peers_server = _build_peer_transport(settings, data, driver)
    driver.send = peers.send
    info.connected_for_s = peers.connected_for_s

    # A client's request passes through the trace stream and the explainer on its way to the API.
    fanout = TraceFanout(driver)
    api = Api(member, info)
    explainer = ExplainMiddleware(api.handle, fanout)
    handle: Handle = explainer.handle
    if settings.trace_stream:
        assert formatters is not None, "a trace stream needs its texts"
        handle = TraceStream(explainer.handle, driver, fanout, formatters, settings, info).handle
    clients_server = HttpServer(handle, driver, tls=clients_tls)
    clients_server.descriptors = max_client_descriptors()
    driver.in_batch = clients_server.poller.in_batch

    v3_api = V3Api(driver, peers, info, clients_server.slow_workers, progress_interval_s(settings))
    max_message_bytes = settings.max_request_bytes + REQUEST_OVERHEAD
    v3_service = Service(
        v3_api.handlers, info.meters, max_message_bytes, keepalive_from_settings(settings)
    )
    clients_server.connect_http2 = partial(connect_grpc_client, v3_service)
    if settings.enable_grpc_gateway:
        gateway = Gateway(v3_service, clients_server, info.origins, explainer)
        clients_server.max_body_bytes = max(MAX_FORM_BYTES, gateway.max_body_bytes)
        # The result may be a stream, a type that the v2 API does not know about.
        api.fallback = cast("FallbackHandler", gateway.handle)

    return Server(
        settings,
        data,
        ports,
        driver,
        peers,
        clients_server,
        peers_server,
        api,
        v3_api,
        v3_service,
    )


def _build_member(
    settings: Settings, data: MemberData, startup: StartupValues, overrides: Overrides
) -> Member:
    """Create the pure member from its stored state."""
    return Member(
        data.member_id,
        replace(build_raft_config(settings), parts=overrides),
        data.stored,
        seed=startup.seed,
        first_draw=startup.first_draw,
        started_at=startup.started_at,
        cluster_id=data.cluster_id,
    )


def _build_peer_transport(
    settings: Settings, data: MemberData, driver: MemberDriver
) -> tuple[Peers, HttpServer]:
    """Create the links to the other members, and the server for their requests."""
    local = LocalIdentity(data.member_id, data.cluster_id, settings.initial_advertise_peer_urls)
    tls = Tls(peer_tls_files(settings))
    client = HttpClient(PEER_RESPONSE_S, settings.peer_routes, tls)
    peers = Peers(driver, local, client, data.members, driver.meters)
    # There is no limit on a body, because it may be a snapshot.
    server = HttpServer(peers.handle, driver, max_body_bytes=None, tls=tls)
    server.on_failure = partial(fail_peer_request, driver)
    return peers, server


def new_startup_values(now_ns: int, member_id: int) -> StartupValues:
    """A new random seed, and new request ids, for each start."""
    first_id = identity.first_request_id(member_id, now_ns // 1_000_000)
    return StartupValues(Clock(), seed=now_ns, request_ids=count(first_id))


def build_server_info(settings: Settings, cluster_id: int, now_ns: int) -> ServerInfo:
    """What the API's handlers need to know about this server and its machine."""
    return ServerInfo(
        name=settings.name,
        cluster_id=cluster_id,
        started_ns=now_ns,
        command_line=tuple(sys.argv),
        enable_v2=settings.enable_v2,
        opens_v2_reads=settings.opens_v2_reads,
        strict_changes=settings.strict_reconfig_check,
        origins=frozenset(settings.cors),
        hosts=frozenset(settings.host_whitelist),
        clock=time.perf_counter,
        usage=usage,
        passwords=Bcrypt(settings.bcrypt_cost),
        client_certificates_count=settings.client_cert_auth,
        set_log_level=server_log.set_level,
        extensive_metrics=settings.metrics == "extensive",
    )


def connect_grpc_client(
    service: Service, server: HttpServer, connected: socket.socket, certificate_name: str
) -> Http2Connection:
    """Make the connection of a gRPC client. The first one loads HTTP/2, in about 10 ms."""
    from learnetcd.etcd.server.v3.grpc_connection import GrpcConnection

    return GrpcConnection(service, server, connected, certificate_name)


def fail_peer_request(driver: MemberDriver, path: str, error: Exception) -> None:
    """Stop the member if it failed to process a Raft message or store a snapshot."""
    if path in {"/raft", "/raft/snapshot"}:
        driver.fail(error)
    else:
        log_failed_request(path, error)
