"""The fault test: one run with a cluster, its clients and its faults, up to the final checks.

    start three members behind relays
    clients and watchers at work   |   a leader killed, something else, a leader killed ...
    all faults repaired, a last write, and every watcher has its event
    are all stores equal? -> final checks

The seed determines the faults and their order, but their exact timing depends on the machine. Two
runs with the same seed are therefore similar, but not identical.
"""

import json
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

import trio

from learnetcd.checks.fault_injection import faults, final_checks
from learnetcd.checks.fault_injection.client_history import ClientHistory, Json, leaves
from learnetcd.checks.fault_injection.clients import ROOT, KeyClient, TestClient
from learnetcd.checks.fault_injection.faults import FaultContext
from learnetcd.checks.fault_injection.members import (
    RESPONSE_TIMEOUT_S,
    TIMEOUT_S,
    GuaranteeViolatedError,
    MemberProcess,
    Members,
    poll_until,
)
from learnetcd.checks.fault_injection.queue_clients import QueueClient
from learnetcd.checks.fault_injection.ttl_clients import TtlClient
from learnetcd.checks.fault_injection.v3 import workload
from learnetcd.checks.fault_injection.v3.clients import V3Client
from learnetcd.checks.fault_injection.v3.history import V3History
from learnetcd.checks.fault_injection.v3.lease_clients import LeaseClient
from learnetcd.checks.fault_injection.v3.watchers import watch_prefix
from learnetcd.checks.fault_injection.watchers import run_stream_watch, run_watch_chain
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server.local.local_member import Address, free_urls
from learnetcd.etcd.server.local.network import RelayNetwork
from learnetcd.stepping.simulator.histories.history import KeyVerdict

SIZE = 3
"""The number of members."""
CLIENTS = 12
"""The number of clients with independent keys."""
TTL_CLIENTS = QUEUE_CLIENTS = 3
CHAINS = 2
"""The number of watch chains (see `watchers`)."""
MAX_EXTENSION_FACTOR = 3
"""The factor by which a run may be extended on a busy machine to reach `MinimumActivity`."""
SETTLE_S = 0.5
END = f"{ROOT}/end"
"""The key that is written last."""


@dataclass(frozen=True, slots=True)
class MinimumActivity:
    """The minimum numbers of kills and writes for a meaningful run."""

    leader_kills: int
    writes: int
    """The number of v2 writes. Fewer clients use v3, so it needs only a tenth as many."""

    def is_reached(self, leader_kills: int, writes: int, v3_writes: int) -> bool:
        """Whether these numbers are enough."""
        is_busy = writes >= self.writes and v3_writes >= self.writes // 10
        return leader_kills >= self.leader_kills and is_busy


@dataclass(slots=True)
class FaultTestResult:
    """The result of a run."""

    seconds: float = 0.0
    leader_kills: int = 0
    etcd_leader_kills: int = 0
    """How many of these leaders were real etcds."""
    acknowledged: int = 0
    """The number of acknowledged writes."""
    unknown_outcomes: int = 0
    """Writes with an unknown result."""
    watched: int = 0
    """Events that watchers saw."""
    expired: int = 0
    """Keys that expired."""
    v3_acknowledged: int = 0
    """The number of acknowledged v3 writes, including transactions."""
    v3_unknown_outcomes: int = 0
    v3_watched: int = 0
    leases: int = 0
    """The number of leases that clients held."""
    keys: int = 0
    """The number of checked histories."""
    unknown: int = 0
    """Histories without a verdict, because the search took too many steps."""
    faults: dict[str, int] = field(default_factory=dict)
    """How often each fault happened."""
    findings: tuple[str, ...] = ()
    non_linearizable: tuple[KeyVerdict, ...] = ()
    """Histories that are not linearizable."""
    holds: int = 0
    """How often a client held the lock."""

    def copy_counts(self, trial: FaultContext, history: ClientHistory) -> None:
        """Copy the counts from the history."""
        self.faults = dict(trial.counts)
        self.leader_kills = trial.leader_kills
        self.etcd_leader_kills = trial.etcd_leader_kills
        self.acknowledged = len(history.acknowledged)
        self.unknown_outcomes = history.unknown_outcomes
        self.expired = len(history.expired)
        self.keys = len(history.operations)
        self.watched = sum(map(len, [*history.watched.values(), *history.streams]))
        self.v3_acknowledged = history.v3.writes
        self.v3_unknown_outcomes = history.v3.unknown_outcomes
        self.v3_watched = sum(map(len, history.v3.watched.values()))
        self.leases = len(history.v3.leases)
        self.holds = len(history.v3.holds)


ProgressCallback = Callable[[str], None]


class FaultTest:
    """One run: a cluster, the clients and watchers that use it, and the faults that disturb it."""

    def __init__(
        self,
        folder: Path,
        seed: int,
        client: HttpClient,
        on_progress: ProgressCallback,
        etcds: int = 0,
    ) -> None:
        """Prepare a run in which `etcds` of the three members are real etcd servers."""
        # Each member has three URLs: for its clients, for its peers, and for its relay.
        urls = free_urls(3 * SIZE)
        addresses = [Address(*urls[first : first + 3]) for first in range(0, len(urls), 3)]
        rng = Random(seed)
        self.history = ClientHistory(v3=V3History(has_etcds=etcds > 0))
        self._seed = seed
        self._client = client
        self._on_progress = on_progress
        self._addresses = addresses
        self._members = Members(folder, addresses, client, etcds)
        named = zip(self._members.all, addresses, strict=True)
        advertised = {process.name: address.public_url for process, address in named}
        network = RelayNetwork(advertised, rng)
        self.trial = FaultContext(
            self._members, network, rng, lambda: len(self.history.acknowledged)
        )

    async def run(self, seconds: float, minimum: MinimumActivity) -> FaultTestResult:
        """Run for the given time, extended up to threefold if there were too few kills."""
        began = trio.current_time()
        outcome = FaultTestResult()
        try:
            async with trio.open_nursery() as nursery:
                try:
                    self._start_relays_and_watchers(nursery)
                    await self._members.start()
                    await self._inject_faults_under_load(seconds, minimum)
                    stores = await self._wait_until_idle()
                    v3_writer = V3Client(*self._client_arguments("v3 end"))
                    await workload.wait_until_idle(v3_writer, self._client)
                    self._members.check_server_logs()
                finally:
                    self._members.close()
                nursery.cancel_scope.cancel()
        except* GuaranteeViolatedError as group:
            outcome.findings = tuple(error_messages(group))
        else:
            result = final_checks.run_final_checks(self.history, stores)
            outcome.findings, outcome.non_linearizable, outcome.unknown = result
        outcome.seconds = trio.current_time() - began
        outcome.copy_counts(self.trial, self.history)
        return outcome

    def _start_relays_and_watchers(self, nursery: trio.Nursery) -> None:
        """Start the relays and watchers."""
        for process, address in zip(self._members.all, self._addresses, strict=True):
            relay = self.trial.network.relay
            nursery.start_soon(relay, process.name, address.public_url, address.peer_url)
        for number in range(1, CHAINS + 1):
            rng = Random(f"{self._seed} watcher {number}")
            name = f"watcher {number}"
            nursery.start_soon(run_watch_chain, name, self._urls, 1, self.history, rng)
        for prefix in workload.WATCHED:
            rng = Random(f"{self._seed} v3 watcher {prefix}")
            nursery.start_soon(watch_prefix, prefix, self._urls, self.history.v3, rng)
        stream_rng = Random(f"{self._seed} stream")
        nursery.start_soon(run_stream_watch, self._urls, self.history, stream_rng)

    @property
    def _urls(self) -> list[str]:
        return [process.member.client_url for process in self._members.all]

    # -- clients and faults -----------------------------------------------------------------------

    async def _inject_faults_under_load(self, seconds: float, minimum: MinimumActivity) -> None:
        """Inject faults under load, then wait for each client's last response."""
        began = trio.current_time()
        async with trio.open_nursery() as nursery:
            self._start_clients(nursery, began)
            while not self._is_over(trio.current_time() - began, seconds, minimum):
                await faults.inject_and_recover(self.trial, faults.kill_the_leader)
                await faults.inject_and_recover(self.trial, self.trial.next_fault())
                self._on_progress(self._progress_report(trio.current_time() - began))
            self.history.is_closed = True

    def _start_clients(self, nursery: trio.Nursery, began: float) -> None:
        for number in range(1, CLIENTS + 1):
            nursery.start_soon(KeyClient(*self._client_arguments(f"c{number}")).run, began)
        for number in range(1, TTL_CLIENTS + 1):
            nursery.start_soon(TtlClient(*self._client_arguments(f"h{number}")).run)
        for number in range(1, QUEUE_CLIENTS + 1):
            nursery.start_soon(QueueClient(*self._client_arguments(f"q{number}")).run, began)
        for number in range(1, workload.CLIENTS + 1):
            nursery.start_soon(V3Client(*self._client_arguments(f"v{number}")).run)
        for number in range(1, workload.LEASE_CLIENTS + 1):
            nursery.start_soon(LeaseClient(*self._client_arguments(f"l{number}")).run)
        if not self.history.v3.has_etcds:  # a frozen etcd 3.4 is known to admit two holders
            for number, kind in enumerate(workload.LOCK_HOLDERS, 1):
                nursery.start_soon(kind(*self._client_arguments(f"k{number}")).run)

    def _client_arguments(self, name: str) -> tuple[str, list[str], ClientHistory, Random]:
        """The arguments of a client."""
        return name, self._urls, self.history, Random(f"{self._seed} {name}")

    def _is_over(self, elapsed: float, seconds: float, minimum: MinimumActivity) -> bool:
        writes = len(self.history.acknowledged)
        v3_writes = self.history.v3.writes
        has_enough = minimum.is_reached(self.trial.leader_kills, writes, v3_writes)
        return elapsed >= seconds and (has_enough or elapsed >= MAX_EXTENSION_FACTOR * seconds)

    def _progress_report(self, elapsed: float) -> str:
        return (
            f"{elapsed:.0f} s, {sum(self.trial.counts.values())} faults, "
            f"{len(self.history.acknowledged):,} writes acknowledged"
        )

    # -- the end of the run -----------------------------------------------------------------------

    async def _wait_until_idle(self) -> dict[str, Json]:
        """Wait until the cluster is idle and all watchers have caught up, then read all stores.

        An unacknowledged write may still be in flight, and a key may have yet to expire. The test
        therefore writes one key repeatedly until that write is the last event.
        """
        stores: dict[str, Json] = {}
        writer = TestClient(*self._client_arguments("end"))
        with trio.move_on_after(TIMEOUT_S):
            while not stores or not is_idle(stores):
                await trio.sleep(SETTLE_S)
                await self._write(writer)
                stores = {
                    process.name: await self._read_store(process) for process in self._members.all
                }
        if not stores:
            raise GuaranteeViolatedError(
                f"no write succeeded within {TIMEOUT_S} s, although no fault is active"
            )
        end = self.history.acknowledged[-1].index
        chains = self.history.watched.values()

        def have_watchers_caught_up() -> bool:
            return all(events and events[-1].index >= end for events in chains)

        if not await poll_until(have_watchers_caught_up):
            raise GuaranteeViolatedError(
                f"some watchers did not receive index {end} within {TIMEOUT_S} s"
            )
        return stores

    async def _write(self, writer: TestClient) -> None:
        before = len(self.history.acknowledged)
        while len(self.history.acknowledged) == before:
            await writer.send(self._client, KeyRequest(Method.PUT, END, writer.new_value()))

    async def _read_store(self, process: MemberProcess) -> Json:
        """Read all keys and their indexes from a member that has caught up."""
        await self._read(process, f"{END}?quorum=true")  # it returns once the member has caught up
        response = await self._read(process, f"{ROOT}?recursive=true&sorted=true")
        index = int(dict(response.headers)["x-etcd-index"])
        return {"etcd_index": index, "tree": json.loads(response.body)["node"]}

    async def _read(self, process: MemberProcess, path: str) -> HttpResponse:
        """Read a store, retrying because responses can time out on a busy machine."""
        url = process.member.client_url
        while True:
            with suppress(NoResponseError):
                response = await self._client.request(url, "GET", f"/v2/keys{path}")
                if response.status == 200:
                    return response
            await trio.sleep(SETTLE_S)


def is_idle(stores: dict[str, Json]) -> bool:
    """Whether all stores are equal, and no deadline or client can change them any more."""
    first, *others = stores.values()
    keys = {leaf["key"]: leaf for leaf in leaves(first["tree"])}
    is_last = keys[END]["modifiedIndex"] == first["etcd_index"]
    has_deadline = any("expiration" in leaf for leaf in keys.values())
    return is_last and not has_deadline and all(other == first for other in others)


def error_messages(group: BaseExceptionGroup[GuaranteeViolatedError]) -> Iterator[str]:
    """Flatten an exception group into its error messages."""
    for error in group.exceptions:
        if isinstance(error, BaseExceptionGroup):
            yield from error_messages(error)
        else:
            yield str(error)


def run_fault_test(
    folder: Path,
    seed: int,
    seconds: float,
    minimum: MinimumActivity,
    on_progress: ProgressCallback,
    etcds: int = 0,
) -> FaultTestResult:
    """Run once, with data and logs in `folder`. `etcds` members are real etcd servers."""

    async def run() -> FaultTestResult:
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            return await FaultTest(folder, seed, client, on_progress, etcds).run(seconds, minimum)

    return trio.run(run)
