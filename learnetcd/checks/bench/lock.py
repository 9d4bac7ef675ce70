"""The lock benchmark: how fast a lock changes hands among ten competing clients.

    Lock handovers per second, 10 clients, etcd = 1     0.5 x   ours 61/s, etcd 120/s

Each client acquires the lock, releases it immediately and tries again. A handover involves one
deletion, nine events for the waiting clients, ten attempts to create the key and nine rejections.
The benchmark therefore exercises both watches and writes, using the same recipe against both
servers.
"""

import secrets
from statistics import median

import trio

from learnetcd.checks.bench.figure import Figure, require_responses
from learnetcd.checks.bench.servers import Server
from learnetcd.client import Client
from learnetcd.etcd.server.local.local_member import localhost_url
from learnetcd.recipes.lock import locked

CLIENTS = 10
ROUNDS = 3
ROUND_S = 2.0
TTL_S = 30
"""Longer than a round, so that no client loses the lock."""


def measure_lock(ours: Server, etcd: Server) -> Figure:
    """Measure handovers per second, alternating between the servers."""
    our_rates = []
    etcd_rates = []
    for _ in range(ROUNDS):
        our_rates.append(trio.run(count_handovers, localhost_url(ours.port)) / ROUND_S)
        etcd_rates.append(trio.run(count_handovers, localhost_url(etcd.port)) / ROUND_S)
    ratio = median(rate / other for rate, other in zip(our_rates, etcd_rates, strict=True))
    return Figure(
        f"Lock handovers per second, {CLIENTS} clients, etcd = 1",
        f"{ratio:.2f} x",
        f"ours {median(our_rates):,.0f}/s, etcd {median(etcd_rates):,.0f}/s; "
        "both with the same recipe",
        is_ratio=True,
    )


async def count_handovers(url: str) -> int:
    """Count how often the lock is acquired in one round.

    Each round uses a new lock, because a stopped client may leave the old one held.
    """
    acquired = 0
    name = secrets.token_hex(4)

    async def compete_for_lock(owner: str) -> None:
        nonlocal acquired
        async with Client([url]) as etcd:
            while True:
                async with locked(etcd, name, owner, TTL_S):
                    acquired += 1

    with trio.move_on_after(ROUND_S):
        async with trio.open_nursery() as nursery:
            for number in range(CLIENTS):
                nursery.start_soon(compete_for_lock, f"client {number}")
    return require_responses(acquired, ROUND_S)
