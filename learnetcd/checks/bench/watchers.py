"""The watcher benchmark: ten thousand watchers wait on one key, which is then written.

    An idle watcher by HTTP: learnetcd          2.5 KiB      a connection for each
    An idle watcher by gRPC: learnetcd          ...          a hundred share a connection

A v2 watcher receives one event and then its connection closes, whereas a v3 watcher stays open.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from learnetcd.checks.bench import grpc_load
from learnetcd.checks.bench.figure import Figure, at_most
from learnetcd.checks.bench.load import connect, encode_request, read_response
from learnetcd.checks.bench.servers import Server, start_client

WATCHERS = 10_000
MAX_KIB_PER_WATCHER = 20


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
