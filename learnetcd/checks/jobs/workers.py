"""Distributing a check's runs across the workers of a Dask scheduler.

    dask scheduler                               on one machine
    dask worker ... tcp://scheduler:8786         on each, for each core
    run_seeds("tcp://scheduler:8786", "swarm", range(1, 100))

dask.distributed sends each seed to a worker and returns the report. If a worker dies, its seeds are
reassigned. Every process must have the same version of learnetcd, or a seed could produce a
different run.
"""

import gc
import logging
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from itertools import islice
from typing import TYPE_CHECKING, Any

from learnetcd.checks.jobs.pool import Report
from learnetcd.checks.jobs.seeds import CHECKS
from learnetcd.errors import UserError
from learnetcd.util.extras import install_command

if TYPE_CHECKING:
    from distributed import Client, Future

CONNECT_TIMEOUT_S = 10
"""How long to wait for the scheduler to respond and have at least one worker."""

WORKER_TIMEOUT_S = 60
"""How long to wait for a new worker after all of them have died."""

SEEDS_PER_THREAD = 2
"""The number of seeds in flight per worker thread, so that it never waits for the next one."""


def run_seeds(address: str, check: str, seeds: range, *arguments: object) -> Iterator[Report]:
    """Run seeds remotely, yielding their reports and a few empty ones per second."""
    with connect(address) as client:
        remaining = iter(seeds)
        running: dict[Future, int] = {}
        checked: set[str] = set()
        while True:
            threads = count_worker_threads(client, address, checked)
            room = max(0, SEEDS_PER_THREAD * threads - len(running))
            for seed in islice(remaining, room):
                # Without `pure=False`, Dask could reuse the result of an identical call.
                future = client.submit(CHECKS[check], seed, *arguments, pure=False)
                running[future] = seed
            if not running:
                return
            for future in wait_for_finished(running):
                yield report_from_future(future, check, running.pop(future))
            yield {}


def count_worker_threads(client: Client, address: str, checked: set[str]) -> int:
    """Count the workers' threads. Check any new workers' versions, and add them to `checked`."""
    while not (threads := client.nthreads()):
        wait_for_worker(client, address, WORKER_TIMEOUT_S)
    if not threads.keys() <= checked:
        check_versions(client.get_versions(packages=["learnetcd"]))
        checked.update(threads)
    return sum(threads.values())


def wait_for_finished(running: Iterable[Future]) -> Iterable[Future]:
    """Wait briefly for more seeds to finish."""
    from distributed import wait

    done: Iterable[Future] = ()
    with suppress(TimeoutError):
        done = wait(list(running), timeout=0.25, return_when="FIRST_COMPLETED").done
    return done


def report_from_future(future: Future, check: str, seed: int) -> Report:
    """The report of a seed that is done."""
    from distributed import KilledWorker

    try:
        report: Report = future.result()
    except KilledWorker:
        raise UserError(
            f"Several workers died while running seed {seed}. Try it locally: learnetcd check "
            f"{check} --seed {seed}"
        ) from None
    return report


@contextmanager
def connect(address: str) -> Iterator[Client]:
    """A connection to a scheduler that has workers."""
    try:
        from distributed import CancelledError, Client
    except ImportError:
        raise UserError(
            f"--scheduler requires a package that is not installed. Run: {install_command('dask')}"
        ) from None
    # We report failures with our own message instead of the library's log.
    logging.getLogger("distributed.client").setLevel(logging.CRITICAL + 1)
    # A client that failed to connect is closed when it is garbage collected. If that happens while
    # the next one is starting, they deadlock on one of the library's locks.
    gc.collect()
    try:
        client = Client(address, timeout=CONNECT_TIMEOUT_S)
    except OSError, ValueError:
        raise UserError(
            f"No scheduler is responding at {address}. `dask scheduler` starts one and prints its "
            "address, such as tcp://127.0.0.1:8786."
        ) from None
    with client:
        wait_for_worker(client, address, CONNECT_TIMEOUT_S)
        try:
            yield client
        except OSError, CancelledError:
            raise UserError(f"The scheduler at {address} has stopped responding.") from None


def wait_for_worker(client: Client, address: str, seconds: int) -> None:
    """Wait until the scheduler has a worker, at startup or after a failure."""
    try:
        client.wait_for_workers(1, timeout=seconds)
    except TimeoutError:
        raise UserError(
            f"The scheduler at {address} has no workers. To start one per core: dask worker "
            f"--nworkers -1 --nthreads 1 {address}"
        ) from None


def check_versions(versions: dict[str, Any]) -> None:
    """Reject a scheduler or worker that lacks this version of learnetcd."""
    nodes = {"The scheduler": versions["scheduler"]}
    nodes |= {f"The worker {name}": info for name, info in versions["workers"].items()}
    ours = versions["client"]["packages"]["learnetcd"]
    for node, info in nodes.items():
        theirs = info["packages"]["learnetcd"]
        if theirs != ours:
            has = f"has learnetcd {theirs}" if theirs else "does not have learnetcd"
            raise UserError(f"{node} {has}; install version {ours} there, to match this machine.")
