"""The cluster benchmark, which compares three learnetcd members with three real etcds.

    PUT, 64 connections: writes per second, etcd = 1      0.3 x   ours 900/s, etcd 3,000/s
    Failover until the next write, etcd = 1           1.0 x   ours 1.6 s, etcd 1.6 s
    ...

All six processes run throughout, with the same settings, disk and cores. One cluster is idle while
the other is measured. Clients write to the leader or, after it is killed, to the other two members.
"""

import signal
import time
from argparse import Namespace
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from statistics import median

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
)
from learnetcd.etcd.server.local.local_member import (
    LocalMember,
    free_addresses,
    local_members,
    port_of,
)
from learnetcd.etcd.server.local.member_requests import is_leader, try_v2
from learnetcd.etcd.server.local.processes import Processes, attempts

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

    def __init__(self, name: str, processes: Processes, members: Sequence[LocalMember]) -> None:
        self.name = name
        self._processes = processes
        self._members = members
        self.servers = [self._start(member) for member in members]

    def _start(self, member: LocalMember) -> Server:
        process = self._processes.start(member.name, member.command)
        port = port_of(member.client_url)
        return Server(self.name, port, process, startup_seconds=0.0)  # not measured here

    def leader(self) -> int:
        """Wait until a member believes it is the leader, and return its position in `servers`."""
        for _ in attempts(TIMEOUT_S, pause_s=0.05):
            for position, member in enumerate(self._members):
                if is_leader(member.client_url):
                    return position
        raise AssertionError("there is no leader")

    def kill(self, position: int) -> None:
        """Kill a member with SIGKILL."""
        self._processes.kill(self._members[position].name)

    def restart(self, position: int) -> None:
        """Restart a member on its data directory."""
        self.servers[position] = self._start(self._members[position])

    def put(self, key: str) -> None:
        """Write a key through the leader."""
        url = f"{self._members[self.leader()].client_url}/v2/keys{key}"
        response = try_v2(url, "1", TIMEOUT_S)
        assert response, "a write was not answered"

    def wait_for(self, position: int, key: str) -> None:
        """Wait until a member has a key in its own store."""
        url = f"{self._members[position].client_url}/v2/keys{key}"
        for _ in attempts(TIMEOUT_S, pause_s=0.01):
            if "node" in try_v2(url):
                return
        raise AssertionError("it does not get there")

    @property
    def cpu_seconds(self) -> float:
        """The CPU time of all members so far."""
        return sum(server.cpu_seconds for server in self.servers)


@contextmanager
def running_cluster(name: str, folder: Path) -> Iterator[Cluster]:
    """Run three members of `learnetcd` or of `etcd`, until the block ends."""
    inner = folder / name
    inner.mkdir()
    members = local_members(inner, free_addresses(SIZE), PROGRAMS[name])
    with closing(Processes(inner)) as processes:
        cluster = Cluster(name, processes, members)
        cluster.put("/begun")
        for position in range(SIZE):
            cluster.wait_for(position, "/begun")
        yield cluster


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
    cluster.put("/last")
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
    cluster.put(key)
    cluster.wait_for(leader, key)
    time.sleep(BETWEEN_KILLS_S)
    return seconds
