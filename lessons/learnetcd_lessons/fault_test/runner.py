"""Run a fault test: clients and a nemesis on one cluster, until the end or the first violation."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

import trio

from learnetcd.errors import UserError
from learnetcd_lessons.content.endings import ETCDCTL
from learnetcd_lessons.fault_test import PASSED_FILE
from learnetcd_lessons.fault_test.cluster import (
    ProcessCluster,
    StallError,
    program_folder,
    run_cluster,
)
from learnetcd_lessons.fault_test.coverage import NO_CRASH, unconfirmed
from learnetcd_lessons.fault_test.history import MEMBERS, History
from learnetcd_lessons.fault_test.report import Report
from learnetcd_lessons.fault_test.stalls import explain_stall
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.grading.progress import Progress

CHECK_INTERVAL_S = 0.5
AFTERMATH_S = 2
"""How long the clients continue after a violation, so that the picture shows what follows."""
GRACE_S = 10
"""How long they may continue after the last fault, until each promise has been put to the test."""

Task = Callable[[ProcessCluster], Awaitable[None]]
Check = Callable[[History], Sequence[object]]
"""Returns the evidence against a promise."""


def run_test(
    program: str | Path,
    clients: Sequence[Task],
    nemesis: Task,
    checks: Mapping[str, Check],
    *,
    v3: bool = False,
) -> Report:
    """Test a copy of the tiny edition. `checks` has a function for each promise."""
    folder = program_folder(program)

    def find_violations(history: History) -> dict[str, Sequence[object]]:
        violations = {promise: check(history) for promise, check in checks.items()}
        return violations | {NO_CRASH: history.changes_of("crashed")}

    async def stop_at_violation(history: History, scope: trio.CancelScope) -> None:
        """A broken cluster often hangs, so the nemesis would wait until it times out."""
        while not any(find_violations(history).values()):  # noqa: ASYNC110 (checks are costly)
            await trio.sleep(CHECK_INTERVAL_S)
        scope.cancel()

    async def wait_for_confirmation(history: History) -> None:
        with trio.move_on_after(GRACE_S):
            while unconfirmed(checks, history):  # noqa: ASYNC110 (as above)
                await trio.sleep(CHECK_INTERVAL_S)

    async def main(cluster: ProcessCluster) -> Report:
        is_complete = False
        async with trio.open_nursery() as nursery:
            with trio.CancelScope() as scope:
                nursery.start_soon(stop_at_violation, cluster.history, scope)
                try:
                    await cluster.start(*MEMBERS)
                    for client in clients:
                        nursery.start_soon(client, cluster)
                    await nemesis(cluster)
                    await wait_for_confirmation(cluster.history)
                    is_complete = True
                except StallError as error:
                    print(error)
                    print(explain_stall(cluster.history, cluster.now(), folder))
            if scope.cancelled_caught:
                await trio.sleep(AFTERMATH_S)
            nursery.cancel_scope.cancel()
        return Report(cluster.history, find_violations(cluster.history), cluster.now(), is_complete)

    print("Starting three members.", flush=True)
    report = run_cluster(folder, main, v3=v3)
    if checks and report.verdict == "Passed" and _has_own_methods(folder):
        with suppress(OSError):  # the folder may be read-only
            (folder / PASSED_FILE).touch()
    return report


def _has_own_methods(program: Path) -> bool:
    """A pass on methods that are still ours must not stop the course from offering the test."""
    statuses = my_etcd.statuses(program)
    ids = ETCDCTL.method_ids()
    with suppress(UserError, OSError):  # a copy may be outside any lessons folder
        ids = Progress.read(program.parent).methods_before(ETCDCTL)
    return all(statuses[id_] != "unsolved" for id_ in ids)
