"""A warm start: a process of ours, forked from one that has imported already what it needs.

    server = WarmProcess(["serve", "--name=n1"], journal, environment)
    server.send_signal(signal.SIGTERM)
    server.wait(TIMEOUT_S)  # -15, as `subprocess.Popen` says it

Python imports for a third of a second before a server of ours says its first word, and the tests
start more than a hundred. It is a process like any other, with a memory, signals and an exit code
of its own. Only its beginning is another, so where that is tested
(`tests/etcd/server/test_serve.py`) they start cold.
"""

import math
import os
import signal
import site
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from ctypes import c_double
from multiprocessing import get_context, parent_process
from pathlib import Path
from types import ModuleType, SimpleNamespace

from learnetcd.etcd.server import clock
from tests.support.waiting import TIMEOUT_S, wait_until

_context = get_context("forkserver")
_context.set_forkserver_preload(["learnetcd.cli", "learnetcd.cli.serve", __name__])
# Two threads that ask at once how a process ended would read one answer between them.
_lock = threading.Lock()


class WarmProcess:
    """What of `subprocess.Popen` the tests need."""

    def __init__(
        self,
        args: Sequence[str],
        out: Path,
        environment: Mapping[str, str],
        err: Path | None = None,
        folder: Path | None = None,
    ) -> None:
        """Start `learnetcd` there with these words; what it says is added to a file, or to two."""
        self.args = ["learnetcd", *args]
        self.clock_limit = _context.RawValue(c_double, math.inf)
        """The member's clock stops at this value of `time.monotonic`, until the limit is raised."""
        arguments = (list(args), out, err or out, dict(environment), folder, self.clock_limit)
        self._process = _context.Process(target=_run_child, args=arguments, daemon=True)
        with _lock:
            # A child would import the parent's main program, which is pytest.
            main, sys.modules["__main__"] = sys.modules["__main__"], ModuleType("__main__")
            try:
                self._process.start()
            finally:
                sys.modules["__main__"] = main
        assert self._process.pid is not None
        self.pid = self._process.pid

    def __enter__(self) -> None:
        """Do nothing, as `Popen` does."""

    def __exit__(self, *_: object) -> None:
        """Wait for it to end."""
        self.wait(TIMEOUT_S)

    def poll(self) -> int | None:
        """What it ended with, or None while it lives."""
        with _lock:
            return self._process.exitcode

    def wait(self, timeout: float) -> int:
        """What it ended with, as soon as it has."""
        wait_until(lambda: self.poll() is not None, f"{self.args} still runs", timeout_s=timeout)
        return self._process.exitcode

    def send_signal(self, number: int) -> None:
        """Send it a signal, unless it has ended."""
        if self.poll() is None:
            os.kill(self.pid, number)

    def terminate(self) -> None:
        """Send it SIGTERM."""
        self.send_signal(signal.SIGTERM)

    def kill(self) -> None:
        """Send it SIGKILL."""
        self.send_signal(signal.SIGKILL)


def _run_child(
    args: Sequence[str],
    out: Path,
    err: Path,
    environment: Mapping[str, str],
    folder: Path | None,
    clock_limit: c_double,
) -> None:
    """The whole life of the child."""
    for number, path in ((1, out), (2, err)):
        with path.open("ab") as file:
            os.dup2(file.fileno(), number)
    os.environ.clear()
    os.environ.update(environment)
    time.tzset()
    sys.modules.pop("sitecustomize", None)
    sys.path[:0] = filter(None, environment.get("PYTHONPATH", "").split(os.pathsep))
    site.execsitecustomize()  # as Python does when it starts
    if folder is not None:
        os.chdir(folder)
    threading.Thread(target=_exit_with_parent, daemon=True).start()
    _limit_clock(clock_limit)
    from learnetcd.cli import main

    sys.exit(main(args))


def _limit_clock(limit: c_double) -> None:
    def lag_ns() -> int:
        return int(max(0, time.monotonic() - limit.value) * 1e9)

    clock.time = SimpleNamespace(
        monotonic=lambda: min(time.monotonic(), limit.value),
        time_ns=lambda: time.time_ns() - lag_ns(),
    )


def _exit_with_parent() -> None:
    """An interrupted run leaves no server behind."""
    tests = parent_process()
    assert tests is not None
    tests.join()
    os.kill(os.getpid(), signal.SIGKILL)
