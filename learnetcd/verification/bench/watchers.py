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

from learnetcd.verification.bench import grpc_load
from learnetcd.verification.bench.figure import Figure, missed
from learnetcd.verification.bench.load import connect, read_answer, request
from learnetcd.verification.bench.servers import Server, client

WATCHERS = 10_000
MOST_KIB_A_WATCHER = 20


@dataclass(frozen=True, slots=True)
class Way:
    """One of the two APIs."""

    name: str
    program: str
    """The client with the watchers."""
    key: str
    write: Callable[[int], None]
    """Writes the key at the server with this port."""


def write(port: int) -> None:
    """Write the key once over HTTP."""
    with connect(port) as connected:
        connected.send(request("PUT", "/v2/keys/bench"))
        read_answer(connected)


WAYS = (
    Way("HTTP", "load", "/v2/keys/bench", write),
    Way("gRPC", "grpc_load", "bench", lambda port: grpc_load.put(port, "bench")),
)


def watchers(ours: Server, etcd: Server) -> Iterator[Figure]:
    """Measure the watchers on each server, through each API."""
    for way in WAYS:
        for server, is_ours in ((ours, True), (etcd, False)):
            yield from told(way, server, is_ours)


def told(way: Way, server: Server, is_ours: bool) -> Iterator[Figure]:
    """Start the watchers, then write the key."""
    before = server.memory_kib
    waiting = client("watch", str(server.port), way.key, str(WATCHERS), program=way.program)
    assert waiting.stdout is not None
    assert waiting.stdout.readline() == b"waiting\n", "not all of them could wait"
    each = (server.memory_kib - before) / WATCHERS
    began = time.perf_counter()
    way.write(server.port)
    out, _ = waiting.communicate(b"\n")
    took = time.perf_counter() - began
    count = json.loads(out)["told"]
    goal = missed(each, MOST_KIB_A_WATCHER, "20 KiB", at_least=False) if is_ours else ""
    yield Figure(
        f"Memory per idle watcher over {way.name}: {server.name}",
        f"{each:.1f} KiB",
        "resident memory",
        missed=goal,
    )
    yield Figure(
        f"Watchers notified over {way.name}: {server.name}",
        f"{count:,}",
        f"of {WATCHERS:,}, all within {took:.1f} s",
        missed=missed(count, WATCHERS, "all"),
    )
