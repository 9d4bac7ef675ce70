"""Compare the simulator with the real etcd under slow disks and networks: part of `make long`.

    python -m tests.oracle.timing

It takes about five minutes, and needs `strace`, which delays the members' fsyncs. A proxy in front
of each member delays the messages between members. The cases are in
tests/stepping/simulator/timing.py.
"""

import json
import math
import re
import shutil
import subprocess
import sys
import time
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import trio

from tests.stepping.simulator.timing import (
    CASES,
    INTERVAL_MS,
    MEMBERS,
    TIMEOUT_MS,
    WRITES,
    Outcome,
    simulate,
)
from tests.support.openers import OPENER
from tests.support.processes import Process, free_ports, url_of
from tests.support.waiting import wait_until


class Cluster:
    """Three real members, which reach each other through proxies."""

    def __init__(self, folder, stack):
        self._stack = stack
        self.proxy_ports = dict(zip(MEMBERS, free_ports(len(MEMBERS)), strict=True))
        urls = {member: url_of(port) for member, port in self.proxy_ports.items()}
        peers = ",".join(f"S{member}={url}" for member, url in urls.items())
        self.members = {}
        for member, url in urls.items():
            flags = ("--pre-vote", f"--initial-advertise-peer-urls={url}")
            process = Process(
                ["etcd"], folder / f"S{member}", *flags, name=f"S{member}", cluster=peers
            )
            stack.callback(process.kill)
            self.members[member] = process
        self.latency_ms, self.distant_ids = 0, {}

    def call(self, member, path, **body):
        url = f"{self.members[member].url}/v3/{path}"
        with OPENER.open(url, json.dumps(body).encode(), TIMEOUT_MS / 1000) as response:
            return json.load(response)

    def status(self, member):
        return self.call(member, "maintenance/status")

    def latest_term(self):
        """Read from the logs, because a member with a slow disk may not respond."""
        logs = "".join(process.server_log() for process in self.members.values())
        return max(map(int, re.findall(r"became \w+ at term (\d+)", logs)))

    def prepare(self, case):
        """Make S1 the leader, and then cause the case's faults. Return the term."""
        for process in self.members.values():
            process.wait_until_serving()
        ids = {member: self.status(member)["header"]["member_id"] for member in MEMBERS}
        leader = next(member for member in MEMBERS if ids[member] == self.status(1)["leader"])
        self.call(leader, "maintenance/transfer-leadership", targetID=ids[1])
        wait_until(lambda: self.status(2)["leader"] == ids[1], "S1 leads")
        term = self.latest_term()
        self.latency_ms = case.latency_ms
        self.distant_ids = {member: f"{int(ids[member]):x}" for member in case.distant}
        for member in case.slow_disks:
            self._slow_disk(self.members[member].process.pid, case.fsync_ms)
        return term

    def _slow_disk(self, pid, fsync_ms):
        calls = "fdatasync,fsync"
        injection = f"inject={calls}:delay_enter={1000 * fsync_ms}"
        command = ["strace", "-f", "-o/dev/null", f"-p{pid}", f"-etrace={calls}", f"-e{injection}"]
        strace = self._stack.enter_context(subprocess.Popen(command, stderr=subprocess.PIPE))
        self._stack.callback(strace.kill)
        assert b"attached" in (line := strace.stderr.readline()), line

    async def proxy(self, member, client):
        """Forward one connection to a member, with the latency of its link in both directions."""
        with suppress(OSError, trio.BrokenResourceError):
            request = await client.receive_some()
            sender = re.search(rb"X-Server-From: (\w+)", request)

            def latency_s():
                is_from_distant = sender and sender[1].decode() in self.distant_ids.values()
                return (
                    self.latency_ms / 1000 if is_from_distant or member in self.distant_ids else 0
                )

            server = await trio.open_tcp_stream("127.0.0.1", self.members[member].peer_port)
            async with server, trio.open_nursery() as nursery:
                await trio.sleep(latency_s())
                await server.send_all(request)
                for source, target in ((client, server), (server, client)):
                    send, receive = trio.open_memory_channel(math.inf)
                    nursery.start_soon(read_chunks, source, send, latency_s)
                    nursery.start_soon(write_chunks, receive, target, nursery.cancel_scope)


async def read_chunks(source, chunks, latency_s):
    with chunks, suppress(trio.BrokenResourceError):
        async for data in source:
            chunks.send_nowait((trio.current_time() + latency_s(), data))


async def write_chunks(chunks, target, connection):
    with suppress(trio.BrokenResourceError):
        async for due, data in chunks:
            await trio.sleep_until(due)
            await target.send_all(data)
    connection.cancel()


async def send_writes(cluster):
    """Send the writes to S2, and return the latencies of those that succeed."""
    latencies_ms = []

    def put():
        start = time.monotonic()
        with suppress(OSError):
            cluster.call(2, "kv/put", key="a2V5", value="dmFsdWU=")
            latencies_ms.append(round(1000 * (time.monotonic() - start)))

    async with trio.open_nursery() as nursery:
        for _ in range(WRITES):
            nursery.start_soon(trio.to_thread.run_sync, put)
            await trio.sleep(INTERVAL_MS / 1000)
    return latencies_ms


async def measure(case):
    with TemporaryDirectory() as folder, ExitStack() as stack:
        cluster = Cluster(Path(folder), stack)
        async with trio.open_nursery() as nursery:
            for member, port in cluster.proxy_ports.items():
                listeners = await trio.open_tcp_listeners(port, host="127.0.0.1")
                nursery.start_soon(trio.serve_listeners, partial(cluster.proxy, member), listeners)
            term = await trio.to_thread.run_sync(cluster.prepare, case)
            latencies_ms = await send_writes(cluster)
            nursery.cancel_scope.cancel()
        return Outcome.of(latencies_ms, cluster.latest_term() - term)


def main():
    if missing := [program for program in ("etcd", "strace") if not shutil.which(program)]:
        sys.exit(f"Install {' and '.join(missing)} first.")
    disagreements = 0
    for case in CASES:
        real, simulated = trio.run(measure, case), simulate(case)
        agrees = simulated.agrees_with(real, compare_terms=not case.terms_vary)
        verdict = "ok" if agrees else "DIFFERENT"
        disagreements += not agrees
        print(
            f"{verdict}: {case.name}\n    etcd      {real}\n    simulator {simulated}", flush=True
        )
    sys.exit(bool(disagreements))


if __name__ == "__main__":
    main()
