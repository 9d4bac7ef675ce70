"""`LiveCluster`: real members, with the same methods and hooks as a simulated cluster.

    your thread, or "autorun"        takes one step at a time, and calls the hooks in between
    the members' trio thread         sockets and files; every input waits at a gate for its step

`LiveSession` feeds each input to the real member and to a simulated copy, and compares the two.
Attributes and events are read from that copy, so a slow hook never blocks trio.
"""

import atexit
import logging
import threading
import time
from pathlib import Path
from typing import Self

from learnetcd.errors import UserError
from learnetcd.hooks import notebook
from learnetcd.hooks.hooks import Hook
from learnetcd.stepping.cluster.base import BaseCluster
from learnetcd.stepping.cluster.cluster import Cluster
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.cluster.settings import build_setup
from learnetcd.stepping.session.real.live import LiveSession
from learnetcd.stepping.simulator.decisions import Decision, Submit
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World

logger = logging.getLogger("learnetcd.hooks")

POLL_S = 0.01
"""How often an idle cluster looks for requests."""
MAX_CATCH_UP_MS = 50
"""The clock never jumps by more, so that a slow hook or a breakpoint causes no timeouts."""
STEPS_PER_TURN = 50
"""After this many steps, the background thread lets other threads use the cluster."""


class LiveCluster(BaseCluster):
    """Real members on local ports, with real files, that any etcd client can use.

        with LiveCluster(3) as cluster:
            cluster.on(events.WalWritten, print)
            subprocess.run(["etcdctl", "--endpoints", cluster.leader.url, "put", "x", "1"])

    It starts with a leader. Its files are in `folder`, or else in a temporary directory.

    Hooks run one at a time: on your thread while you call a method, and otherwise on a background
    thread. A hook that raises an exception is logged to `learnetcd.hooks`, and removed.
    """

    __slots__ = ("_cell",)
    _serves_http = True
    _runner: LiveRunner

    def __init__(
        self,
        size: int = 3,
        *,
        folder: str | Path | None = None,
        seed: int = 1,
        profile: str = "etcd-3.5",
        autorun: bool = True,
    ) -> None:
        checked = build_setup(size, seed=seed, profile=profile)
        session = LiveSession(
            len(checked.members),
            folder,
            seed=checked.seed,
            profile=checked.profile,
            default_ports=False,
            api=V3,
            wall_ms=time.time_ns() // 1_000_000,
        )
        try:
            session.make_ready()
        except BaseException:
            session.close()
            raise
        self._attach(LiveRunner(session, autorun))
        self._cell = notebook.running_cell()
        OPEN_CLUSTERS.add(self)
        if self._cell is not None:
            notebook.running_shell().events.register("pre_run_cell", _close_clusters_of_cell)

    @property
    def urls(self) -> list[str]:
        """The client URL of each member."""
        return list(self._runner.urls)

    @property
    def folder(self) -> Path:
        """The directory with the members' data directories."""
        return self._runner.session.folder

    @property
    def autorun(self) -> bool:
        """Whether it also runs between your calls. While this is False, its clients wait."""
        return self._runner.autorun

    @autorun.setter
    def autorun(self, autorun: bool) -> None:
        with self._runner.session.lock:
            self._runner.autorun = autorun

    def fork(self) -> Cluster:
        """Return the run so far as a simulated cluster, which can be rewound."""
        return Cluster._of(self._runner.copy_session())

    def show(self, picture: str | None = None) -> None:
        """Display the run so far. Without `autorun`, the player steps the real members."""
        if self.autorun or self not in OPEN_CLUSTERS:
            self.fork().show(picture)
        else:
            super().show(picture)

    def close(self) -> None:
        """Stop the members, and remove a temporary directory. `trace` and `fork` still work."""
        self._runner.close()
        OPEN_CLUSTERS.discard(self)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


OPEN_CLUSTERS: set[LiveCluster] = set()


def _close_clusters_of_cell(about_to_run: object) -> None:
    for cluster in list(OPEN_CLUSTERS):
        if notebook.runs_again(cluster._cell, about_to_run):
            cluster.close()


@atexit.register
def _close_all() -> None:
    for cluster in list(OPEN_CLUSTERS):
        cluster.close()


class LiveRunner(Runner):
    """A runner that keeps pace with the real clock, and has a thread that runs it."""

    session: LiveSession

    def __init__(self, session: LiveSession, autorun: bool) -> None:
        super().__init__(session)
        self.urls = session.client_urls
        self.autorun = autorun
        self._clock_ms = float(self.cursor.world.now)
        self._clock_read_at = time.monotonic()
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._keep_running, name="autorun", daemon=True)
        self._thread.start()

    @property
    def world(self) -> World:
        """The current state. Between moves it is a copy, which the other thread cannot change."""
        with self.session.lock:
            if self._is_moving or self.is_in_hook:
                return self.cursor.world
            return self.cursor.world.fork()

    def decide(self, timeline: Timeline, decision: Decision) -> None:
        """Execute a decision, and keep the HTTP request line, which the server soon forgets."""
        if isinstance(decision, Submit):
            line = self.session.request_line(decision.request_id)
            if line is not None:
                self.http_requests[decision.request_id] = line
        super().decide(timeline, decision)

    def next_decision(self, deadline: int) -> Decision | None:
        """Wait until something is due, or a client sends a request."""
        while (now := self._advance_clock()) < deadline:
            if decision := self.stepper.next_decision_by(now):
                return decision
            time.sleep(POLL_S)
        return super().next_decision(deadline)

    def _advance_clock(self) -> int:
        """Add the real time that has passed, and return how far the cluster may now run."""
        read_at = time.monotonic()
        elapsed_ms = min(1000 * (read_at - self._clock_read_at), MAX_CATCH_UP_MS)
        self._clock_read_at = read_at
        world = self.cursor.world
        self._clock_ms = max(self._clock_ms + elapsed_ms, world.now)
        if (due := world.next_at()) is not None:
            # Stay close to the next step, so that a cluster that lags builds up no backlog.
            self._clock_ms = min(self._clock_ms, max(due, world.now) + MAX_CATCH_UP_MS)
        return int(self._clock_ms)

    def _keep_running(self) -> None:
        while not self._closed.wait(POLL_S):
            try:
                self._take_due_steps()
            except Exception:
                self.autorun = False
                logger.exception("The cluster has stopped running. Set autorun to continue.")

    def _take_due_steps(self) -> None:
        with self.session.lock, self._record_move():
            for _ in range(STEPS_PER_TURN):
                if not self.autorun:
                    return
                decision = self.stepper.next_decision_by(self._advance_clock())
                if decision is None:
                    return
                self.stepper.execute(decision)

    def report_failures(self, failures: dict[Hook, Exception]) -> None:
        """Log and remove the hooks that have failed, since there may be no caller to raise to."""
        for hook, error in failures.items():
            if not hook.is_internal:
                self.hooks.remove(hook)
                logger.error("The hook %s failed, and was removed.", hook.name, exc_info=error)
        # An internal hook fails in the `where=` of a `run_until`, whose caller is waiting.
        internal = {hook: error for hook, error in failures.items() if hook.is_internal}
        if internal:
            super().report_failures(internal)

    def close(self) -> None:
        """Stop the thread, and then the members."""
        with self.session.lock:
            if self.is_in_hook:
                raise UserError("A hook cannot close the cluster. Set autorun to False instead.")
            self.autorun = False
        self._closed.set()
        self._thread.join()
        self.session.close()
