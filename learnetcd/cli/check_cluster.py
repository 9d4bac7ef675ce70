"""`learnetcd check cluster`: a fault test on real processes, and its result.

    seed 4711: 181 s, 22 leaders killed, 44 faults, 6,112 writes acknowledged ...
    No acknowledged write was lost, every history is linearizable, ...

A run with too few killed leaders or acknowledged writes proves nothing, and its output says so.
"""

import shutil
import sys
import tempfile
import time
from argparse import Namespace
from pathlib import Path

from learnetcd.checks.fault_injection.fault_test import (
    FaultTestResult,
    MinimumActivity,
    run_fault_test,
)
from learnetcd.etcd.server.local.local_member import require_compatible_etcd
from learnetcd.util.progress import ERASE
from learnetcd.util.text import count
from learnetcd.views.figures.exported.operations import draw_operations

MAX_FINDINGS = 20
MAX_PICTURES = 3
FULL_MINUTES = 3
FULL_RUN_MINIMUM = MinimumActivity(leader_kills=20, writes=5000)
SHORT_RUN_MINIMUM = MinimumActivity(leader_kills=5, writes=500)


def run(args: Namespace) -> int:
    """`learnetcd check cluster`: run the fault test, and print the result."""
    seed = time.time_ns() % 1_000_000 if args.seed is None else args.seed
    minimum = FULL_RUN_MINIMUM if args.minutes >= FULL_MINUTES else SHORT_RUN_MINIMUM
    if args.etcd:
        require_compatible_etcd()
    folder = Path(tempfile.mkdtemp(prefix="learnetcd-fault-test-"))
    print(f"seed {seed}", flush=True)
    outcome = run_fault_test(folder, seed, 60 * args.minutes, minimum, show_progress, args.etcd)
    print(summary(outcome))
    if outcome.findings:
        _report_findings(outcome, folder)
        return 1
    shutil.rmtree(folder)
    if not minimum.is_reached(outcome.leader_kills, outcome.acknowledged, outcome.v3_acknowledged):
        print(
            "This run is inconclusive, because the machine was too busy. A verdict needs "
            f"{minimum.leader_kills} leader kills, {minimum.writes:,} acknowledged writes, and a "
            "tenth as many v3 writes."
        )
        return 1
    return 0


def _report_findings(outcome: FaultTestResult, folder: Path) -> None:
    print(f"\n{count(len(outcome.findings), 'finding')}:")
    for finding in outcome.findings[:MAX_FINDINGS]:
        print(f"  {finding}")
    for key, operations, verdict in outcome.non_linearizable[:MAX_PICTURES]:
        file_stem = key.strip("/").replace("/", "-")
        path = folder / f"{file_stem}.svg"
        path.write_text(draw_operations(key, operations, verdict).svg + "\n", encoding="utf-8")
        print(f"{path} shows the response about {key} that is not linearizable.")
    print(f"\nThe members' data and server logs are in {folder}.")


def show_progress(line: str) -> None:
    """Show a progress line, on a terminal only."""
    if sys.stderr.isatty():
        print(f"\r{line} {ERASE}", end="\r", file=sys.stderr, flush=True)


def summary(outcome: FaultTestResult) -> str:
    """Summarize the run's statistics and the results of its checks."""
    faults = ", ".join(f"{name} {number} x" for name, number in sorted(outcome.faults.items()))
    real = f" ({outcome.etcd_leader_kills} real etcds)" if outcome.etcd_leader_kills else ""
    lines = [
        (
            f"{outcome.seconds:.0f} s, {outcome.leader_kills} leaders killed{real}, "
            f"{outcome.acknowledged:,} writes acknowledged, {outcome.unknown_outcomes} with "
            f"unknown outcome, {outcome.watched:,} events watched, {outcome.expired:,} keys "
            f"expired, {outcome.keys} other keys"
        ),
        (
            f"v3: {outcome.v3_acknowledged:,} writes acknowledged, {outcome.v3_unknown_outcomes} "
            f"with unknown outcome, {outcome.v3_watched:,} events watched, {outcome.leases:,} "
            f"leases held, the lock acquired {outcome.holds:,} times"
        ),
        f"faults: {faults}",
    ]
    if outcome.unknown:
        lines.append(
            f"{outcome.unknown} of {outcome.keys} histories are undecided: the search reached its "
            "limit"
        )
    if not outcome.findings:
        linearizable = outcome.keys - outcome.unknown
        lines.append(
            "No acknowledged write was lost, no watcher missed an event or received one twice, no "
            "key expired too early or too late, no two clients held the lock at once, and all "
            f"stores are equal. {linearizable} of {outcome.keys} histories are "
            "linearizable, as is the combined history of all v3 keys."
        )
    return "\n".join(lines)
