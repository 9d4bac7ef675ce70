"""Filtered live sessions: only writes under chosen key prefixes wait for the user's steps.

    session = FilteredSession(stop_at=["/jobs/"], wall_ms=...)
    get /jobs/7, put /heartbeat     background requests: the cluster serves them by itself
    put /jobs/7                     a stopped write: it waits at the gate until the user steps

A busy client sends requests faster than anyone can step them. Here, its background requests are
served in *passes*: a pass admits those that are waiting and runs the cluster until they have
responses. No pass begins while the user is in the middle of something, so the steps of a stopped
write are not mixed with others.
"""

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import replace
from math import ceil
from typing import Any

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Request
from learnetcd.etcd.server.stepped.ticker import Ticker
from learnetcd.etcd.store_v3.key_range import end_of_prefix, key_range
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.real.live import LiveSession
from learnetcd.stepping.session.real.live_stepper import WaitingRequest
from learnetcd.stepping.session.run_tree import BackgroundActivity
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import ClusterView
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.simulator.histories.v3_operation import written_ranges
from learnetcd.util.text import text_to_bytes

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
    """How long the client waits for a write, or 0 if that is unknown."""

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
        self._user_stepped_s = 0.0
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

    @property
    def _example_key(self) -> str:
        """A key whose write stops."""
        prefix = self.stop_at[0] if self.stop_at else ""
        return f"{prefix.removesuffix('/')}/msg" if prefix else "msg"

    def _is_stopped_write(self, request: Request) -> bool:
        return any(may_write_prefix(request, prefix) for prefix in self.stop_at)

    def _next_stopped_write(self, requests: list[WaitingRequest]) -> list[WaitingRequest]:
        """The user's steps admit only stopped writes, one at a time."""
        if self._has_pending_user_request():
            return []
        for member, submitted in requests:
            if self._is_stopped_write(submitted.request):
                return [(member, submitted)]
        return []

    def _has_pending_user_request(self) -> bool:
        """Whether a request that the user admitted or sent is waiting for its response."""
        return not self._in_pass.issuperset(self._world.clients.pending)

    @property
    def countdown(self) -> str:
        """How long the client of the oldest stopped write will keep waiting, if that is known."""
        with self.lock:
            if not self._arrived_s or not self.client_timeout_s:
                return ""
            waited_s = self._now_s - min(self._arrived_s.values())
        remaining_s = max(0, ceil(self.client_timeout_s - waited_s))
        return f"{self.client_name} gives up in {remaining_s} s."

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
        last_user_step = self._background.after
        if last_user_step and self._is_last_step_background():
            past.seek(last_user_step)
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
        countdown_before = self.countdown
        self._now_s = now_s
        if self._timeline.step != self._seen_step:
            self._user_stepped_s = now_s
        try:
            self._stepper.catch_up()
            self._record_arrivals()
            self._in_pass.intersection_update(self._world.clients.pending)  # drop answered ones
            if self._can_run_pass():
                self._run_pass()
            self._seen_step = self._timeline.step
            self._check_client()
        except UserError as error:
            self._stepper.pending_error = str(error)
        if self.countdown != countdown_before:
            self._mark_updated()

    def _check_client(self) -> None:
        """Raise `UserError` if the client has failed. A subclass that runs one overrides this."""

    def _record_arrivals(self) -> None:
        """Note when each new stopped write arrived, and forget those that have ended."""
        waiting = [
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
            request_id: self._arrived_s.get(request_id, self._now_s)
            for request_id in admitted + waiting
        }

    def _can_run_pass(self) -> bool:
        world = self._world
        if self._has_pending_user_request():
            return False
        if self._is_last_step_background():
            return True  # the user has done nothing since the last pass
        if not world_queries.has_leader(world):
            return False  # the election is the user's to step
        return world_queries.is_quiet(world) or self._now_s - self._user_stepped_s >= GRACE_S

    def _run_pass(self) -> None:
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
            self._run_until_idle()
            self._stepper.waiting_requests = self._thread.call(self._cluster.waiting_requests)

    def _run_until_idle(self) -> None:
        for _ in range(MAX_PASS_STEPS):
            if not self._can_finish_request() and world_queries.is_quiet(self._world):
                return
            decision = self._world.next_decision()
            if decision is None:
                return
            self._stepper.execute(decision)

    def _can_finish_request(self) -> bool:
        """Whether running on will end a pending request. A paused member never times one out."""
        world = self._world
        members = {world.clients[request_id].member for request_id in world.clients.pending}
        return any(
            not world.paused(member) and not world.machine(member).held for member in members
        )

    # -- background steps -------------------------------------------------------------------------

    def _catch_up_scope(self) -> AbstractContextManager[None]:
        """A client that disconnects after a pass is part of the background too."""
        return self._in_background() if self._is_last_step_background() else nullcontext()

    def _is_last_step_background(self) -> bool:
        return self._background.last == self._timeline.step

    @contextmanager
    def _in_background(self) -> Iterator[None]:
        """Record that the steps in this block are not the user's."""
        step_before = self._timeline.step
        was_saved = not self.unsaved
        yield
        if self._timeline.step == step_before:
            return
        self._record_background_steps(step_before)
        self._mark_updated()
        if was_saved:  # background requests alone are not worth a prompt to save the run
            self._mark_as_saved()

    def _record_background_steps(self, step_before: int) -> None:
        """Extend the latest background activity, or start a new one if the user has stepped."""
        last_step = self._timeline.step
        self.history.mark_free_run(step_before + 1, last_step)
        last_user_step = self._background.after
        if self.stop_at and step_before != self._background.last:
            last_user_step = step_before
        self._background = BackgroundActivity(after=last_user_step, last=last_step)
        if not last_user_step:  # everything before the user's first step only sets the scene
            self.history.setup_steps = last_step


def may_write_prefix(request: Request, prefix: str) -> bool:
    """Whether a request may write a key with this prefix. A v2 key's leading slash is optional."""
    match request:
        case KeyRequest():
            return _may_write_v2_prefix(request, prefix.lstrip("/"))
        case V3Request():
            return _may_write_v3_prefix(request, text_to_bytes(prefix))
        case _:
            return False


def _may_write_v2_prefix(request: KeyRequest, prefix: str) -> bool:
    if request.method is Method.GET:
        return False
    key = request.path.lstrip("/")
    if key.startswith(prefix):
        return True
    # A DELETE or POST on a directory also writes the keys below it.
    is_ancestor = prefix.startswith(f"{key}/")
    return is_ancestor and request.method is not Method.PUT


def _may_write_v3_prefix(request: V3Request, prefix: bytes) -> bool:
    prefixed = key_range(prefix, end_of_prefix(prefix))
    # Two ranges overlap if one of them starts inside the other.
    return any(
        written.low in prefixed or prefixed.low in written
        for written in written_ranges(request.message)
    )
