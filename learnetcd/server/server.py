"""The server: the lifecycle of one member, from startup to shutdown.

    bind the ports  ->  open the data  ->  drive the member  ->  publish  ->  accept clients
                                                                                    |
    re-raise the signal  <-  close the data  <-  sync  <-  drain, hand over   <-  SIGTERM

After a restart, a member still has every write that it acknowledged, because each was on disk
first. This is true however it stopped; a graceful shutdown merely spares clients some errors.

Source: etcd 3.4 embed/etcd.go; pkg/osutil/interrupt_unix.go for re-raising the signal.
"""

from __future__ import annotations

import os
import resource
import signal
import socket
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path
from typing import cast
from urllib.parse import urlsplit

import trio

from learnetcd.core.member import identity
from learnetcd.core.member.inputs import Input, TransferAsked
from learnetcd.core.member.member import Member
from learnetcd.core.raft.config import PROFILES, UNLIMITED, Config
from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.raft.overrides import NO_OVERRIDES, Overrides
from learnetcd.core.raft.raft import Raft
from learnetcd.core.raft.roles import Leader
from learnetcd.duration import parse_duration
from learnetcd.errors import UserError
from learnetcd.etcd.api.api import Api, FallbackHandler
from learnetcd.etcd.api.http import MAX_FORM_BYTES
from learnetcd.etcd.api.server_info import ServerInfo
from learnetcd.etcd.disk.files import Files
from learnetcd.etcd.disk.real_files import RealFiles
from learnetcd.etcd.peer.handshake import LocalIdentity
from learnetcd.etcd.v3.frames import REQUEST_OVERHEAD
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.garbage_collection import tune_for_server
from learnetcd.net.http_client import HttpClient
from learnetcd.net.tls import Tls
from learnetcd.server import server_log
from learnetcd.server.bootstrap import attributes, preflight
from learnetcd.server.bootstrap.preflight import Cluster
from learnetcd.server.clock import Clock
from learnetcd.server.data_directory import MemberData, create_data, is_first_start, open_data
from learnetcd.server.failures import log_failed_request
from learnetcd.server.gates import Gates
from learnetcd.server.http.explain_header import ExplainMiddleware
from learnetcd.server.http.server import (
    Handle,
    Http2Connection,
    HttpServer,
    as_tls_listener,
    listen,
    listen_at_path,
)
from learnetcd.server.member_driver import MemberDriver
from learnetcd.server.observe import leadership
from learnetcd.server.observe.process_metrics import usage
from learnetcd.server.observe.recording import MemberStart, record_nothing
from learnetcd.server.observe.trace_fanout import TraceFanout
from learnetcd.server.observe.trace_stream import Formatters, TraceStream
from learnetcd.server.options.settings import Settings
from learnetcd.server.purging import PurgeLimits
from learnetcd.server.secure.passwords import Bcrypt
from learnetcd.server.secure.tls_settings import client_tls_files, peer_tls_files, prepare_tls
from learnetcd.server.tokens import TTL_S, Tokens
from learnetcd.server.transport.peers import Peers
from learnetcd.server.v3.auto_compaction import keep_compacting
from learnetcd.server.v3.gateway import Gateway
from learnetcd.server.v3.handlers import V3Api
from learnetcd.server.v3.keepalive import keepalive_from_settings
from learnetcd.server.v3.service import Service
from learnetcd.server.v3.watch import progress_interval_s

STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)
CLIENT_PORT, PEER_PORT = 2379, 2380
PEER_RESPONSE_S = 5
TIMEOUT_MS = 5000
"""How long a write may take, in addition to two election timeouts (etcdserver/config.go,
ReqTimeout)."""
STEP_WORK = 2000
"""How many records one step of the member may handle: about 10 ms of computing."""
THREAD_SWITCH_S = 0.0001
"""The interpreter's thread switch interval. The sync thread needs the GIL to report completion, and
under load Python's default would delay it by 5 ms, which is longer than the sync itself.
"""
RESERVED_DESCRIPTORS = 150
"""File descriptors reserved for the log, snapshots, peers and late imports."""


@fast_dataclass(frozen=True, slots=True)
class Ports:
    """The listening sockets."""

    clients: list[socket.socket]
    peers: list[socket.socket]
    metrics: list[socket.socket]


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


def ignore_start(server: Server) -> None:
    """The default `started` does nothing."""


async def serve(
    settings: Settings,
    *,
    gates: Gates | None = None,
    record: Callable[[MemberStart], Callable[[Input], None]] = record_nothing,
    started: Callable[[Server], None] = ignore_start,
    files: Files | None = None,
    formatters: Formatters | None = None,
    overrides: Overrides = NO_OVERRIDES,
) -> int:
    """Serve until a signal arrives, and return it. Call `started` once ready for clients.

    `formatters` supplies the text of the trace stream, and is required if `trace_stream` is set.
    `overrides` replaces some of the member's functions with a student's.
    """
    raise_file_limit()
    sys.setswitchinterval(THREAD_SWITCH_S)
    tune_for_server()
    files = files or RealFiles()
    settings = prepare_tls(settings)
    # Do this before opening our ports, or members that start together would wait for each other.
    cluster = await preflight.find_cluster(settings) if is_first_start(files, settings) else None
    with ExitStack() as opened:
        ports = open_ports(settings, opened)
        data = open_or_create_data(files, settings, cluster)
        opened.callback(data.storage.close)
        log_start(settings, data)
        server = assemble(
            settings, data, ports, gates, record, formatters=formatters, overrides=overrides
        )
        return await run(server, started)


def log_start(settings: Settings, data: MemberData) -> None:
    """Log the member's IDs and commit index."""
    server_log.info(
        "starting a new member" if data.is_new else "restarting an existing member",
        member_id=f"{data.member_id:x}",
        cluster_id=f"{data.cluster_id:x}",
        commit_index=data.stored.hard_state.commit_index,
        advertised=settings.advertise_client_urls,
    )


def serve_blocking(
    settings: Settings,
    started: Callable[[Server], None],
    record: Callable[[MemberStart], Callable[[Input], None]] = record_nothing,
    files: Files | None = None,
    formatters: Formatters | None = None,
    overrides: Overrides = NO_OVERRIDES,
) -> int:
    """A synchronous version of `serve`, for callers without an event loop."""
    serving = partial(serve, settings, started=started, record=record, files=files)
    return trio.run(partial(serving, formatters=formatters, overrides=overrides))


def open_ports(settings: Settings, opened: ExitStack) -> Ports:
    """Listen on all configured ports until `opened` is closed."""

    def listen_on(urls: tuple[str, ...], default_port: int) -> list[socket.socket]:
        return [opened.enter_context(listen_at(url, default_port)) for url in urls]

    return Ports(
        clients=listen_on(settings.listen_client_urls, CLIENT_PORT),
        peers=listen_on(settings.listen_peer_urls, PEER_PORT),
        metrics=listen_on(settings.listen_metrics_urls, CLIENT_PORT),
    )


def open_or_create_data(files: Files, settings: Settings, cluster: Cluster | None) -> MemberData:
    """Open the member's data directory, or create it on the first start."""
    if cluster is None:
        return open_data(files, settings)
    return create_data(files, settings, cluster)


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
    """Create the server's components and wire them together."""
    now_ns = time.time_ns()
    startup = startup or new_startup_values(now_ns, data.member_id)
    member = Member(
        data.member_id,
        replace(build_raft_config(settings), parts=overrides),
        data.stored,
        seed=startup.seed,
        first_draw=startup.first_draw,
        started_at=startup.started_at,
        cluster_id=data.cluster_id,
    )
    start = MemberStart(member, data.stored, startup.seed, startup.clock.wall_ms, settings.profile)
    facts = ServerInfo(
        name=settings.name,
        cluster_id=data.cluster_id,
        started_ns=now_ns,
        command_line=tuple(sys.argv),
        enable_v2=settings.enable_v2,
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
    member.v3.on_applied = facts.meters.store.record_applied
    driver = MemberDriver(
        member,
        data.storage,
        request_ids=startup.request_ids,
        gates=gates,
        clock=startup.clock,
        observer=record(start),
        disk_use=PurgeLimits(settings.max_wals, settings.max_snapshots),
        meters=facts.meters,
        tokens=Tokens(settings.auth_token_ttl or TTL_S),
    )
    driver.sync_delay_s = parse_duration(settings.slow_disk) or 0
    local = LocalIdentity(data.member_id, data.cluster_id, settings.initial_advertise_peer_urls)
    clients_tls, peers_tls = Tls(client_tls_files(settings)), Tls(peer_tls_files(settings))
    client = HttpClient(PEER_RESPONSE_S, settings.peer_routes, peers_tls)
    peers = Peers(driver, local, client, data.members, facts.meters)
    driver.send = peers.send
    facts.connected_for_s = peers.connected_for_s
    fanout = TraceFanout(driver)
    api = Api(member, facts)
    explainer = ExplainMiddleware(api.handle, fanout)
    handle: Handle = explainer.handle
    if settings.trace_stream:
        assert formatters is not None, "a trace stream needs its texts"
        handle = TraceStream(explainer.handle, driver, fanout, formatters, settings, facts).handle
    clients_server = HttpServer(handle, driver, tls=clients_tls)
    clients_server.descriptors = max_client_descriptors()
    v3_api = V3Api(driver, peers, facts, clients_server.slow_workers, progress_interval_s(settings))
    max_message_bytes = settings.max_request_bytes + REQUEST_OVERHEAD
    v3_service = Service(
        v3_api.handlers, facts.meters, max_message_bytes, keepalive_from_settings(settings)
    )
    clients_server.connect_http2 = partial(connect_grpc_client, v3_service)
    if settings.enable_grpc_gateway:
        gateway = Gateway(v3_service, clients_server, facts.origins, explainer)
        clients_server.max_body_bytes = max(MAX_FORM_BYTES, gateway.max_body_bytes)
        # The result may be a stream, a type that the v2 API does not know about.
        api.fallback = cast("FallbackHandler", gateway.handle)
    peers_server = HttpServer(peers.handle, driver, None, peers_tls)
    peers_server.on_failure = partial(fail_peer_request, driver)
    driver.in_batch = clients_server.poller.in_batch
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


def connect_grpc_client(
    service: Service, server: HttpServer, connected: socket.socket, certificate_name: str
) -> Http2Connection:
    """Make the connection of a gRPC client. The first one loads HTTP/2, in about 10 ms."""
    from learnetcd.server.v3.grpc_connection import GrpcConnection

    return GrpcConnection(service, server, connected, certificate_name)


def fail_peer_request(driver: MemberDriver, path: str, error: Exception) -> None:
    """Stop the member if it failed to process a Raft message or store a snapshot."""
    if path in {"/raft", "/raft/snapshot"}:
        driver.fail(error)
    else:
        log_failed_request(path, error)


def new_startup_values(now_ns: int, member_id: int) -> StartupValues:
    """A new random seed, and new request ids, for each start."""
    first_id = identity.first_request_id(member_id, now_ns // 1_000_000)
    return StartupValues(Clock(), seed=now_ns, request_ids=count(first_id))


def build_raft_config(settings: Settings) -> Config:
    """The Raft configuration of the member."""
    profile = PROFILES[settings.profile]
    return replace(
        profile,
        tick_ms=settings.heartbeat_interval_ms,
        election_ticks=settings.election_timeout_ms // settings.heartbeat_interval_ms,
        pre_vote=settings.pre_vote or profile.pre_vote,
        snapshot_entries=settings.snapshot_count,
        hold_proposals=True,
        ask_again_ms=500,
        confirm_renewals=True,
        keep_tombstones=True,
        count_nested_puts=True,
        fast_renewals=True,
        fair_catch_up=True,
        request_timeout_ms=TIMEOUT_MS + 2 * settings.election_timeout_ms,
        quota_bytes=backend_quota(settings, profile),
        step_work=STEP_WORK,
        max_txn_ops=settings.max_txn_ops,
        max_request_bytes=settings.max_request_bytes,
    )


def backend_quota(settings: Settings, profile: Config) -> int:
    """The size at which the database is full."""
    quota = settings.quota_backend_bytes
    return UNLIMITED if quota < 0 else quota or profile.quota_bytes


# --- from the start to the end ------------------------------------------------------------------


async def run(server: Server, started: Callable[[Server], None]) -> int:
    """Run the server until a signal arrives or the member fails."""
    driver = server.driver
    ended_by = 0
    with trio.open_signal_receiver(*STOP_SIGNALS) as signals:
        async with trio.open_nursery() as nursery:

            async def run_all() -> None:
                await run_components(server, started, trio.Event())
                nursery.cancel_scope.cancel()

            nursery.start_soon(run_all)
            async for number in signals:
                ended_by = number
                break
            server_log.info("stopping", signal=signal.Signals(ended_by).name)
            async with trio.open_nursery() as stopping:
                # Run both concurrently, so that slow clients do not delay the leadership transfer.
                stopping.start_soon(server.clients_server.stop, server.ports.clients)
                stopping.start_soon(transfer_leadership, driver)
            nursery.cancel_scope.cancel()
    if driver.failure is not None:
        raise driver.failure
    server.data.storage.sync()
    if driver.database.has_unsaved_changes:
        server.data.storage.save_v3(driver.database.take_snapshot())
    return ended_by


async def run_components(
    server: Server, started: Callable[[Server], None], begun: trio.Event
) -> None:
    """Run all parts, until cancelled or the member fails; `begun` is set after the first step."""
    driver = server.driver
    async with trio.open_nursery() as nursery:

        async def drive() -> None:
            await driver.run(begun)
            nursery.cancel_scope.cancel()

        nursery.start_soon(drive)
        await begun.wait()
        nursery.start_soon(server.peers_server.run, server.ports.peers)
        nursery.start_soon(server.peers.run)
        nursery.start_soon(attributes.monitor_cluster_version, driver, server.peers)
        nursery.start_soon(leadership.report_leaders, driver)
        nursery.start_soon(server.v3_api.end_streams_without_leader)
        nursery.start_soon(keep_compacting, driver, server.settings)
        nursery.start_soon(serve_clients, server, started)
        if server.ports.metrics:
            nursery.start_soon(serve_monitoring, server)


async def serve_monitoring(server: Server) -> None:
    """Serve `--listen-metrics-urls` even without a quorum, so that probes get a response."""
    clients = server.clients_server
    monitoring = HttpServer(server.api.handle_monitoring, server.driver, tls=clients.tls)
    monitoring.descriptors = clients.descriptors
    await monitoring.run(server.ports.metrics)


async def serve_clients(server: Server, started: Callable[[Server], None]) -> None:
    """Accept clients, as soon as the member knows that its cluster has a quorum."""
    driver, settings = server.driver, server.settings
    await attributes.publish(driver, settings)
    server_log.info("ready to serve client requests", urls=settings.listen_client_urls)
    started(server)
    await server.clients_server.run(server.ports.clients)


async def transfer_leadership(driver: MemberDriver) -> None:
    """Transfer leadership before stopping, so that no client waits for an election timeout."""
    raft = driver.member.raft
    successor = choose_transferee(raft)
    if successor is None:
        return
    driver.feed(TransferAsked(driver.now_ms, successor))
    tick_s = driver.member.config.tick_ms / 1000
    with trio.move_on_after(driver.member.config.election_ticks * tick_s):
        # Stay until there is a new leader: the election may need our vote.
        await driver.wait_until(lambda member: member.raft.leader not in {member.id, NO_MEMBER})
        # Other members may learn of it later. Until then we forward their requests.
        await trio.sleep(tick_s)


def choose_transferee(raft: Raft) -> int | None:
    """Choose the active voter with the most up-to-date log, if there is one."""
    if not isinstance(raft.role, Leader):
        return None
    progress = raft.role.progress
    others = [member for member in raft.configuration.voters if member != raft.id]
    return max(
        (member for member in others if progress[member].recent_active),
        key=lambda member: (progress[member].match_index, member),
        default=None,
    )


# --- small things -------------------------------------------------------------------------------


def raise_file_limit() -> None:
    """Raise the open file limit, as Go programs do. Each client needs a descriptor."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    with suppress(ValueError):  # macOS has a second, lower limit
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))


def max_client_descriptors() -> int:
    """How many open files the limit leaves for clients."""
    limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    if limit == resource.RLIM_INFINITY:
        return sys.maxsize
    return limit - min(RESERVED_DESCRIPTORS, limit // 8)  # macOS allows only 256


def listen_at(url: str, default_port: int) -> socket.socket:
    """Listen on a URL's port, or on its path if it is `unix://PATH`."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    try:
        if parts.scheme.startswith("unix"):
            listener = listen_at_path(Path(parts.netloc + parts.path))
        else:
            host = "127.0.0.1" if host == "localhost" else host
            listener = listen(host, default_port if parts.port is None else parts.port)
    except OSError as error:
        reason = os.strerror(error.errno) if error.errno else str(error)
        raise UserError(f"Cannot listen on {url}: {reason}.") from error
    return as_tls_listener(listener) if parts.scheme in {"https", "unixs"} else listener


def exit_with_signal(number: int) -> None:
    """Terminate this process with a signal, so that its parent sees the cause."""
    signal.signal(number, signal.SIG_DFL)
    signal.raise_signal(number)
