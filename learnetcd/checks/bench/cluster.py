"""The cluster benchmark, which compares three learnetcd members with three real etcds.

    PUT, 64 connections: writes per second, etcd = 1      0.3 x   ours 900/s, etcd 3,000/s
    Failover until the next write, etcd = 1           1.0 x   ours 1.6 s, etcd 1.6 s
    ...

All six processes run throughout, with the same settings, disk and cores. One cluster is idle while
the other is measured. Clients write to the leader or, after it is killed, to the other two members.
"""

from __future__ import annotations

import json
import signal
import time
from argparse import Namespace
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from statistics import median
from typing import Any

from learnetcd.checks.bench.failover import WriteProber
from learnetcd.checks.bench.figure import Figure, Part, at_most, measure_in_folder
from learnetcd.checks.bench.load import TIMEOUT_S
from learnetcd.checks.bench.servers import (
    PROGRAMS,
    Server,
    Throughput,
    compare_throughput,
    measure_rate,
    require_linux_and_etcd,
    start_process,
)
from learnetcd.etcd.server.local.local_member import LocalMember, free_addresses, local_members

SIZE = 3
CONNECTIONS = 64
ROUNDS = 5
ROUND_S = 2.0
MISSED_WRITES = 10_000
IDLE_S = 10.0
MIN_PUT_RATIO = 0.3
MAX_FAILOVER_RATIO = 1.2
MAX_CATCH_UP_S = 5
MAX_IDLE_CPU_PERCENT = 5
BETWEEN_KILLS_S = 1.0
"""The pause between kills, which lets the cluster stabilize."""


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    require_linux_and_etcd("cluster")
    print("Measuring; this takes a few minutes.\n")
    return measure_in_folder(lambda folder: parts(folder, args.kills))


def parts(folder: Path, kills: int) -> Iterator[Part]:
    """The parts of this benchmark."""
    with running_cluster("learnetcd", folder) as ours, running_cluster("etcd", folder) as etcd:
        yield "Idle members", partial(measure_idle_cpu, ours, etcd)
        yield "Writes", partial(measure_puts, ours, etcd)
        yield "A lagging member", partial(measure_catch_up, ours, etcd)
        yield "Failover", partial(measure_failovers, ours, etcd, kills)


# -- a cluster -----------------------------------------------------------------------------------


class Cluster:
    """A running three-member cluster."""

    def __init__(self, name: str, folder: Path, members: Sequence[LocalMember]) -> None:
        self.name = name
        self._folder = folder
        self._members = members
        self.servers = [self._start(member) for member in members]

    def _start(self, member: LocalMember) -> Server:
        process = start_process(member.command, self._folder / f"{member.name}.txt")
        _, _, port = member.client_url.rpartition(":")
        return Server(self.name, int(port), process, startup_seconds=0.0)  # not measured here

    def leader(self) -> int:
        """Wait until a member believes it is the leader, and return its position in `servers`."""
        deadline = time.monotonic() + TIMEOUT_S
        while time.monotonic() < deadline:
            for position, server in enumerate(self.servers):
                stats = request_json(server.port, "/v2/stats/self")
                if stats is not None and stats["state"] == "StateLeader":
                    return position
            time.sleep(0.05)
        raise AssertionError("there is no leader")

    def kill(self, position: int) -> None:
        """Kill a member with SIGKILL."""
        self.servers[position].process.kill()
        self.servers[position].process.wait()

    def restart(self, position: int) -> None:
        """Restart a member on its data directory."""
        self.servers[position] = self._start(self._members[position])

    def wait_for(self, position: int, key: str) -> None:
        """Wait until a member has a key in its own store."""
        deadline = time.monotonic() + TIMEOUT_S
        while not self._has_key(position, key):
            assert time.monotonic() < deadline, "it does not get there"
            time.sleep(0.01)

    def _has_key(self, position: int, key: str) -> bool:
        response = request_json(self.servers[position].port, f"/v2/keys{key}")
        return response is not None and "node" in response

    @property
    def cpu_seconds(self) -> float:
        """The CPU time of all members so far."""
        return sum(server.cpu_seconds for server in self.servers)


@contextmanager
def running_cluster(name: str, folder: Path) -> Iterator[Cluster]:
    """Run three members of `learnetcd` or of `etcd`, until the block ends."""
    inner = folder / name
    inner.mkdir()
    cluster = Cluster(name, inner, local_members(inner, free_addresses(SIZE), PROGRAMS[name]))
    try:
        put(cluster.servers[cluster.leader()].port, "/begun")
        for position in range(SIZE):
            cluster.wait_for(position, "/begun")
        yield cluster
    finally:
        for position in range(SIZE):
            cluster.kill(position)


def request_json(
    port: int, path: str, method: str = "GET", body: str = ""
) -> dict[str, Any] | None:
    """Return a response's JSON, or None if there is no response."""
    connection = HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)
    headers = {"Content-Type": "application/x-www-form-urlencoded"} if body else {}
    try:
        connection.request(method, path, body, headers)
        return dict(json.load(connection.getresponse()))
    except (OSError, HTTPException, ValueError):
        return None
    finally:
        connection.close()


def put(port: int, key: str) -> None:
    """Write a key."""
    response = request_json(port, f"/v2/keys{key}", "PUT", "value=1")
    assert response is not None, "a write was not answered"


# -- the figures ---------------------------------------------------------------------------------


def measure_idle_cpu(ours: Cluster, etcd: Cluster) -> Iterator[Figure]:
    """The CPU time of three members without requests."""
    ours_before = ours.cpu_seconds
    etcd_before = etcd.cpu_seconds
    time.sleep(IDLE_S)
    our_percent = 100 * (ours.cpu_seconds - ours_before) / IDLE_S
    etcd_percent = 100 * (etcd.cpu_seconds - etcd_before) / IDLE_S
    yield Figure(
        "Three idle members",
        f"{our_percent:.1f} %",
        f"of one core in total; etcd: {etcd_percent:.1f} %",
        missed_goal=at_most(our_percent, MAX_IDLE_CPU_PERCENT, "%"),
    )


def measure_puts(ours: Cluster, etcd: Cluster) -> Iterator[Figure]:
    """Measure concurrent writes, alternating between the clusters."""
    samples: dict[str, list[Throughput]] = {ours.name: [], etcd.name: []}
    for _ in range(ROUNDS):
        for cluster in (ours, etcd):
            samples[cluster.name].append(measure_round(cluster))
    name = f"PUT, {CONNECTIONS} connections: writes per second"
    details = f"at the leader, median of {ROUNDS} rounds"
    yield compare_throughput(name, details, samples[ours.name], samples[etcd.name], MIN_PUT_RATIO)
    for cluster in (ours, etcd):
        rate = median(sample.per_second for sample in samples[cluster.name])
        cpu_us = median(sample.cpu_us for sample in samples[cluster.name])
        yield Figure(
            f"PUT, {CONNECTIONS} connections: {cluster.name}",
            f"{rate:,.0f}/s",
            f"{cpu_us:.0f} µs of CPU time per write, of all members",
        )


def measure_round(cluster: Cluster) -> Throughput:
    """Measure one round against the leader, including the CPU time of all members."""
    before = cluster.cpu_seconds
    measured = measure_rate(cluster.servers[cluster.leader()], "PUT", ROUND_S, CONNECTIONS)
    writes = measured.per_second * ROUND_S
    return Throughput(measured.per_second, 1e6 * (cluster.cpu_seconds - before) / writes)


def measure_catch_up(ours: Cluster, etcd: Cluster) -> Iterator[Figure]:
    """Measure how long a member takes to catch up after missing many writes."""
    ours_s = seconds_to_catch_up(ours)
    etcd_s = seconds_to_catch_up(etcd)
    ratio = ours_s / etcd_s
    yield Figure(
        f"Catching up on {MISSED_WRITES:,} missed writes",
        f"{ours_s:.1f} s",
        f"after a restart; {ratio:.1f} x etcd's {etcd_s:.1f} s",
        missed_goal=at_most(ours_s, MAX_CATCH_UP_S, "s"),
    )


def seconds_to_catch_up(cluster: Cluster) -> float:
    """The time from process start until the last write is in the member's own store."""
    leader = cluster.leader()
    lagging = (leader + 1) % SIZE
    cluster.servers[lagging].process.send_signal(signal.SIGTERM)
    cluster.servers[lagging].process.wait()
    written = 0.0
    while written < MISSED_WRITES:
        throughput = measure_rate(cluster.servers[leader], "PUT", ROUND_S, CONNECTIONS)
        written += ROUND_S * throughput.per_second
    put(cluster.servers[leader].port, "/last")
    began = time.monotonic()
    cluster.restart(lagging)
    cluster.wait_for(lagging, "/last")
    return time.monotonic() - began


def measure_failovers(ours: Cluster, etcd: Cluster, kills: int) -> Iterator[Figure]:
    """Measure how long each cluster is unavailable for writes after its leader is killed."""
    gaps: dict[str, list[float]] = {ours.name: [], etcd.name: []}
    for number in range(kills):
        for cluster in (ours, etcd):
            gaps[cluster.name].append(measure_failover(cluster, f"/kill{number}"))
    ours_s = median(gaps[ours.name])
    etcd_s = median(gaps[etcd.name])
    ratio = ours_s / etcd_s
    yield Figure(
        "Failover until the next write, etcd = 1",
        f"{ratio:.2f} x",
        f"median of {kills} kills each; ours {ours_s:.2f} s, etcd {etcd_s:.2f} s",
        is_ratio=True,
        missed_goal=at_most(ratio, MAX_FAILOVER_RATIO, "x"),
    )


def measure_failover(cluster: Cluster, key: str) -> float:
    """Measure one failover, then restart the member and let it catch up."""
    leader = cluster.leader()
    others = [server.port for position, server in enumerate(cluster.servers) if position != leader]
    seconds = WriteProber(others).measure_downtime(lambda: cluster.kill(leader))
    cluster.restart(leader)
    put(cluster.servers[cluster.leader()].port, key)
    cluster.wait_for(leader, key)
    time.sleep(BETWEEN_KILLS_S)
    return seconds
