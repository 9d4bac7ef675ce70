"""`pytest --freeze SEED` finds races: it stalls the processes that the tests have started.

At moments chosen from the seed and the test's name, all descendants of this pytest process are
stopped for two seconds, while the test itself goes on. A failure report lists those moments.
A program that detaches from its parent, as tmux does, is not a descendant.
"""

import os
import signal
import sys
import threading
from collections.abc import Generator, Iterator
from contextlib import contextmanager, suppress
from random import Random

import psutil
import pytest

FREEZE_S = 2
MEAN_INTERVAL_S = 3
MIN_INTERVAL_S = 0.3
"""Between two freezes, which would otherwise add up to a longer one."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--freeze", type=int, metavar="SEED", help="stall the tests' processes at random moments"
    )


def pytest_configure(config: pytest.Config) -> None:
    if config.option.freeze is not None:
        config.pluginmanager.register(Freezer(config.option.freeze))


class Freezer:
    """The plugin. It leaves a process stopped if the test itself has stopped it."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.moments: list[str] = []
        self._stopped_by_test: set[int] = set()
        """Process IDs, and negated process group IDs."""
        self._lock = threading.RLock()
        self._is_signaling = False
        sys.addaudithook(self._record_signal)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, object, object]:
        self.moments = []
        has_ended = threading.Event()
        random = Random(f"{self.seed} {item.nodeid}")
        thread = threading.Thread(target=self._freeze_repeatedly, args=(random, has_ended))
        thread.start()
        try:
            return (yield)
        finally:
            has_ended.set()
            thread.join()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        if report.failed:
            report.sections.append((f"--freeze {self.seed}", ", ".join(self.moments) or "never"))
        return report

    def _freeze_repeatedly(self, random: Random, has_ended: threading.Event) -> None:
        now_s = rest_s = 0.0
        while not has_ended.wait(interval_s := rest_s + random.expovariate(1 / MEAN_INTERVAL_S)):
            with self.frozen(psutil.Process().children(recursive=True)):
                self.moments.append(f"at {now_s + interval_s:.1f} s")
                has_ended.wait(FREEZE_S)
            now_s, rest_s = now_s + interval_s + FREEZE_S, MIN_INTERVAL_S

    @contextmanager
    def frozen(self, processes: list[psutil.Process]) -> Iterator[None]:
        """Parents stop first and resume last, so that no shell sees a stopped job."""
        stopped = []
        try:
            for process in processes:
                with suppress(psutil.NoSuchProcess):
                    if process.status() != psutil.STATUS_STOPPED:
                        stopped.append(process)
                        self._send(process, signal.SIGSTOP)
            yield
        finally:
            for process in reversed(stopped):
                with self._lock, suppress(psutil.NoSuchProcess, ProcessLookupError):
                    if self._stopped_by_test.isdisjoint({process.pid, -os.getpgid(process.pid)}):
                        self._send(process, signal.SIGCONT)

    def _send(self, process: psutil.Process, number: int) -> None:
        with self._lock:
            self._is_signaling = True
            try:
                process.send_signal(number)  # psutil checks that the ID has not been reused
            finally:
                self._is_signaling = False

    def _record_signal(self, event: str, arguments: tuple[int, ...]) -> None:
        if event in {"os.kill", "os.killpg"} and arguments[1] in {signal.SIGSTOP, signal.SIGCONT}:
            target = arguments[0] if event == "os.kill" else -arguments[0]
            with self._lock:
                if self._is_signaling:
                    return
                if arguments[1] == signal.SIGSTOP:
                    self._stopped_by_test.add(target)
                else:
                    self._stopped_by_test.discard(target)
