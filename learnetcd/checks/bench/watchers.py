"""The watcher benchmark: ten thousand watchers wait on one key, which is then written.

    An idle watcher by HTTP: learnetcd          2.5 KiB      a connection for each
    An idle watcher by gRPC: learnetcd          ...          a hundred share a connection

A v2 watcher receives one event and then its connection closes, whereas a v3 watcher stays open.
When those disconnect, all at once, the server must keep serving other clients.
"""

import json
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection

from learnetcd.checks.bench import grpc_load
from learnetcd.checks.bench.figure import Figure, at_most
from learnetcd.checks.bench.load import TIMEOUT_S, connect, encode_request, read_response
from learnetcd.checks.bench.servers import Server, start_client

WATCHERS = 10_000
MAX_KIB_PER_WATCHER = 20
MAX_PUT_S = 1
MAX_PUT_RATIO = 4
"""A busy machine slows both servers, so a put may also take this many times as long as etcd's."""
CLEANUP_TIMEOUT_S = 120
POLL_S = 0.2
NO_WATCH_STREAMS = b"etcd_debugging_mvcc_watch_stream_total 0"


@dataclass(frozen=True, slots=True)
class WatchApi:
    """How to watch and write a key through one API: v2 over HTTP, or v3 over gRPC."""

    name: str
    program: str
    """The module of the load generator that opens the watches."""
    key: str
    write: Callable[[int], None]
    """Writes the key at the server with this port."""


def write(port: int) -> None:
    """Write the key once over HTTP."""
    with connect(port) as connection:
        connection.send(encode_request("PUT", "/v2/keys/bench"))
        read_response(connection)


WATCH_APIS = (
    WatchApi("HTTP", "load", "/v2/keys/bench", write),
    WatchApi("gRPC", "grpc_load", "bench", lambda port: grpc_load.put(port, "bench")),
)


def measure_watchers(ours: Server, etcd: Server) -> Iterator[Figure]:
    """Measure the watchers on each server, through each API."""
    for api in WATCH_APIS:
        yield from measure_notifications(api, ours, is_ours=True)
        yield from measure_notifications(api, etcd, is_ours=False)


def measure_disconnection(ours: Server, etcd: Server) -> Figure:
    """Measure the slowest put while each server cleans up after its gRPC watchers."""
    our_s = slowest_put_s(ours)
    etcd_s = slowest_put_s(etcd)
    return Figure(
        f"Slowest put as {WATCHERS:,} gRPC watchers leave",
        f"{our_s:.2f} s",
        f"etcd: {etcd_s:.2f} s",
        missed_goal=at_most(our_s, max(MAX_PUT_S, round(MAX_PUT_RATIO * etcd_s, 2)), "s"),
    )


def slowest_put_s(server: Server) -> float:
    """Kill the watchers' process, and write another key until the server has removed them all."""
    port = server.port
    client = start_client("watch", str(port), "bench", str(WATCHERS), program="grpc_load")
    assert client.stdout is not None
    assert client.stdout.readline() == b"waiting\n", "not all of them could wait"
    writer = grpc_load.Client(port, "KV/Put", "other")
    durations: list[float] = []
    # The polling has its own thread, so that no stall can fall between two puts.
    with client, writer.socket, ThreadPoolExecutor(1) as pool:
        client.kill()
        cleanup = pool.submit(wait_until_unwatched, port)
        while not (durations and cleanup.done()):
            began = time.perf_counter()
            writer.call()
            grpc_load.receive_messages([writer], 1)
            durations.append(time.perf_counter() - began)
        cleanup.result()
    return max(durations)


def wait_until_unwatched(port: int) -> None:
    """Wait until a server's metrics count no v3 watch streams."""
    deadline = time.monotonic() + CLEANUP_TIMEOUT_S
    with closing(HTTPConnection("127.0.0.1", port, TIMEOUT_S)) as connection:
        while True:
            connection.request("GET", "/metrics")
            if NO_WATCH_STREAMS in connection.getresponse().read().splitlines():
                return
            assert time.monotonic() < deadline, "the server keeps watchers that have left"
            time.sleep(POLL_S)


def measure_notifications(api: WatchApi, server: Server, is_ours: bool) -> Iterator[Figure]:
    """Start the watchers, then write the key."""
    before = server.memory_kib
    client = start_client("watch", str(server.port), api.key, str(WATCHERS), program=api.program)
    assert client.stdout is not None
    assert client.stdout.readline() == b"waiting\n", "not all of them could wait"
    kib_per_watcher = (server.memory_kib - before) / WATCHERS
    began = time.perf_counter()
    api.write(server.port)
    out, _ = client.communicate(b"\n")  # the line tells the client to collect the events
    took = time.perf_counter() - began
    wait_until_unwatched(server.port)  # so that its cleanup slows no later measurement
    count = json.loads(out)["told"]
    memory_goal = at_most(kib_per_watcher, MAX_KIB_PER_WATCHER, "KiB") if is_ours else ""
    count_goal = "" if count >= WATCHERS else "all"
    yield Figure(
        f"Memory per idle watcher over {api.name}: {server.name}",
        f"{kib_per_watcher:.1f} KiB",
        "resident memory",
        missed_goal=memory_goal,
    )
    yield Figure(
        f"Watchers notified over {api.name}: {server.name}",
        f"{count:,}",
        f"of {WATCHERS:,}, all within {took:.1f} s",
        missed_goal=count_goal,
    )
