"""Filtered live sessions: only writes under chosen key prefixes wait for the user's steps.

    session = FilteredSession(stop_at=["/jobs/"], wall_ms=...)
    get /jobs/7, put /heartbeat     background requests: the cluster serves them by itself
    put /jobs/7                     a stopped write: it waits at the gate until the user steps

A busy client sends requests faster than anyone can step them. Here, its background requests are
served in *passes*: a pass admits those that are waiting and runs the cluster until they have
responses. No pass begins while the user is in the middle of something, so the steps of a stopped
write are not mixed with others.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import replace
from math import ceil
from typing import Any

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import KeyRequest, Method, Request
from learnetcd.core.mvcc.key_range import end_of_prefix, key_range
from learnetcd.errors import UserError
from learnetcd.server.stepped.ticker import Ticker
from learnetcd.session.lock import locked
from learnetcd.session.real.live import LiveSession
from learnetcd.session.real.live_stepper import WaitingRequest
from learnetcd.session.run_tree import BackgroundActivity
from learnetcd.session.session import Session
from learnetcd.session.views import ClusterView
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Submit
from learnetcd.simulator.histories.v3_history import written_ranges
from learnetcd.text import text_to_bytes

GRACE_S = 5.0
"""While messages are in flight, a pass waits this long after the user's last step."""
MAX_PASS_STEPS = 400
"""A pass holds the session's lock, so it pauses after this many steps."""
MAX_ADMITTED = 32
"""The most background requests that one pass admits."""


class FilteredSession(LiveSession):
    """Real members that serve background requests by themselves."""

    client_name = "The client"
    client_timeout_s = 0
    """How long the client waits for a write, if that is known."""

    def __init__(self, *args: Any, stop_at: Sequence[str], **options: Any) -> None:  # noqa: ANN401
        """Start the members, with `LiveSession`'s arguments. Passes begin with `make_ready`."""
        self.stop_at = tuple(stop_at)
        """The prefixes. While there are none, every request is a background request."""
        self._ticker = Ticker(self.tick)
        self._is_closed = False
        self._background = BackgroundActivity()
        self._in_pass: set[int] = set()
        """The admitted background requests that have no response yet."""
        self._arrived_s: dict[int, float] = {}
        """When each stopped write that has no response yet was first seen."""
        self._now_s = 0.0
        """The time of the latest tick."""
        self._moved_s = 0.0
        """When a tick last found that the user had taken a step."""
        self._seen_step = 0
        """The step at which the latest tick ended."""
        super().__init__(*args, **options)

    def make_ready(self) -> None:
        """Run until the members accept clients, and start serving background requests."""
        super().make_ready()
        self._stepper.request_filter = self._next_stopped_write
        self._stepper.catch_up_scope = self._catch_up_scope
        self.history.setup_steps = self._timeline.step
        self._background = BackgroundActivity(after=0, last=self._timeline.step)
        self._ticker.start()

    @locked
    def close(self) -> None:
        """Stop the passes and the members."""
        self._is_closed = True
        self._ticker.stop()
        super().close()

    # -- stopped writes ---------------------------------------------------------------------------

    def _is_stopped_write(self, request: Request) -> bool:
        return any(may_write_prefix(request, prefix) for prefix in self.stop_at)

    def _next_stopped_write(self, requests: list[WaitingRequest]) -> list[WaitingRequest]:
        """The user's steps admit only stopped writes, one at a time."""
        if self._is_stepping():
            return []
        for member, submitted in requests:
            if self._is_stopped_write(submitted.request):
                return [(member, submitted)]
        return []

    def _is_stepping(self) -> bool:
        """Whether a request that the user admitted or sent is waiting for its response."""
        return not self._in_pass.issuperset(self._world.clients.pending)

    @property
    def countdown(self) -> str:
        """How long the client of the oldest stopped write will keep waiting, if that is known."""
        with self.lock:
            if not self._arrived_s or not self.client_timeout_s:
                return ""
            left_s = self.client_timeout_s - (self._now_s - min(self._arrived_s.values()))
        return f"{self.client_name} gives up in {max(0, ceil(left_s))} s."

    @locked
    def view(self) -> ClusterView:
        """Return the view, with the countdown next to the oldest stopped write."""
        view = super().view()
        oldest = next(iter(self._arrived_s), None)
        clients = list(view.clients)
        for index, client in enumerate(clients):
            if client.id == oldest and client.outcome == "pending":
                clients[index] = replace(client, result=self.countdown)
        return replace(view, clients=tuple(clients))

    @locked
    def past(self) -> Session:
        """Return the run so far as a simulated session, at the user's last step."""
        past = super().past()
        past.history.setup_steps = self.history.setup_steps
        if self._background.last == self._timeline.step and self._background.after:
            past.seek(self._background.after)
        return past

    # -- background requests ----------------------------------------------------------------------

    @property
    def background(self) -> BackgroundActivity:
        """The latest steps that the cluster took by itself, and the requests awaiting a pass."""
        waiting = frozenset(
            submitted.request_id
            for _, submitted in self._stepper.waiting_requests
            if not self._is_stopped_write(submitted.request)
        )
        return self._background._replace(waiting=waiting)

    @locked
    def tick(self, now_s: float) -> None:
        """Update the countdown, and run a pass if one is due. The next action reports any error."""
        if self._is_closed:
            return
        countdown = self.countdown
        self._now_s = now_s
        try:
            if self._timeline.step != self._seen_step:
                self._moved_s = now_s
            self._stepper.catch_up()
            self._record_arrivals()
            self._in_pass.intersection_update(self._world.clients.pending)  # drop answered ones
            if self._can_serve_background():
                self._serve_background_requests()
            self._seen_step = self._timeline.step
            self._check_client()
        except UserError as error:
            self._stepper.pending_error = str(error)
        if self.countdown != countdown:
            self._note_update()

    def _check_client(self) -> None:
        """Raise `UserError` if the client has failed. A subclass that runs one overrides this."""

    def _record_arrivals(self) -> None:
        """Note when each new stopped write arrived, and forget those that have ended."""
        stopped = [
            submitted.request_id
            for _, submitted in self._stepper.waiting_requests
            if self._is_stopped_write(submitted.request)
        ]
        admitted = [
            request_id
            for request_id in self._world.clients.pending
            if request_id in self._arrived_s
        ]
        self._arrived_s = {
            number: self._arrived_s.get(number, self._now_s) for number in admitted + stopped
        }

    def _can_serve_background(self) -> bool:
        world = self._world
        if self._is_stepping():
            return False
        if self._background.last == self._timeline.step:
            return True  # the user has done nothing since the last pass
        if not world_queries.has_leader(world):
            return False  # the election is the user's to step
        return world_queries.is_quiet(world) or self._now_s - self._moved_s >= GRACE_S

    def _serve_background_requests(self) -> None:
        """Admit the waiting background requests, and run until the cluster is idle again."""
        waiting = [
            (member, submitted)
            for member, submitted in self._stepper.deliverable_requests()
            if not self._is_stopped_write(submitted.request)
        ]
        if not waiting and not self._in_pass:
            return
        with self._in_background():
            for member, submitted in waiting[:MAX_ADMITTED]:
                self._in_pass.add(submitted.request_id)
                self._stepper.execute(Submit(member, submitted.request_id, submitted.request))
            for _ in range(MAX_PASS_STEPS):
                world = self._world
                if not self._can_finish_request() and world_queries.is_quiet(world):
                    break
                decision = world.next_decision()
                if decision is None:
                    break
                self._stepper.execute(decision)
            self._stepper.waiting_requests = self._thread.call(self._cluster.waiting_requests)

    def _catch_up_scope(self) -> AbstractContextManager[None]:
        """A client that disconnects after a pass is part of the background too."""
        is_after_pass = self._timeline.step == self._background.last
        return self._in_background() if is_after_pass else nullcontext()

    @contextmanager
    def _in_background(self) -> Iterator[None]:
        """Record that the steps in this block are not the user's."""
        start = self._timeline.step
        was_saved = not self.unsaved
        yield
        if self._timeline.step == start:
            return
        self.history.mark_free_run(start + 1, self._timeline.step)
        is_continued = start == self._background.last or not self.stop_at
        after = self._background.after if is_continued else start
        self._background = BackgroundActivity(after, self._timeline.step)
        if not after:  # the user has not taken a step yet
            self.history.setup_steps = self._timeline.step
        self._note_update()
        if was_saved:  # background requests alone are not worth a prompt to save the run
            self._cursor.saved = self._cursor.branch_lengths()

    def _can_finish_request(self) -> bool:
        """Whether running on will end a pending request. A paused member never times one out."""
        world = self._world
        members = {world.clients[number].member for number in world.clients.pending}
        return any(
            not world.paused(member) and not world.machine(member).held for member in members
        )


def may_write_prefix(request: Request, prefix: str) -> bool:
    """Whether a request may write a key with this prefix. A v2 key's leading slash is optional."""
    if isinstance(request, KeyRequest):
        key = request.path.lstrip("/")
        prefix = prefix.lstrip("/")
        if request.method is Method.GET:
            return False
        # A DELETE or POST on a directory also writes the keys below it.
        is_ancestor = prefix.startswith(f"{key}/")
        return key.startswith(prefix) or (is_ancestor and request.method is not Method.PUT)
    if not isinstance(request, V3Request):
        return False
    start = text_to_bytes(prefix)
    under = key_range(start, end_of_prefix(start))
    # Two ranges overlap if one of them starts inside the other.
    return any(keys.low in under or under.low in keys for keys in written_ranges(request.message))
