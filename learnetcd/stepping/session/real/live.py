"""Live sessions: the usual views and keys, backed by members with real sockets and files.

    session = LiveSession(size=3)             # ports are open, nothing happens yet
    session.run_until("leader")
    ...                                       # elsewhere, etcdctl put msg hello hangs ...
    session.forward(StepSize.MESSAGE)         # ... until a step applies and answers it

Every input to a real member waits at a gate (`learnetcd.etcd.server.stepped.held_cluster`).
Alongside the members runs a *simulated copy*: a world that is initialized from their disks and
receives the same inputs in the same order. The copy determines what can happen next and when, and
the views are built from it. Each step is applied first to the members and then to the copy
(`lockstep`), after which the two are compared. As a result, a live run has the same views, trace,
invariants and recording as a simulated one, and every step checks the simulator against real
members.

Network conditions exist only in the copy. A partition, a pause or a slow link is simply a decision
not to let a message through the gate. A server learns of them only for what it does by itself,
such as forwarding a lease's renewal.

A proxy in front of the members has no gate and isn't part of the copy; it runs in real time. The
requests that it forwards wait at the members' gates like any others.

Time advances only with steps, so timers are frozen between them. Real members can't be rewound, but
`past` opens the run so far as a simulated session, which can.

Left out: disabled rules (real servers don't support them), profile changes and new machines.
"""

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import NoReturn

from learnetcd.errors import UserError
from learnetcd.etcd.member.inputs import RequestSubmitted
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
from learnetcd.etcd.server.options.raft_config import build_raft_config
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.etcd.server.stepped.held_cluster import HeldCluster
from learnetcd.etcd.server.stepped.held_folder import load_or_create_settings, proxy_settings
from learnetcd.stepping.session.capabilities import Capability, Unsupported
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.real.live_stepper import LiveStepper, reject_simulation_only
from learnetcd.stepping.session.real.live_views import LiveDetails
from learnetcd.stepping.session.run_tree import History, Origin
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import Choice, ClusterView, ProxyView
from learnetcd.stepping.simulator.decisions import SetProfile
from learnetcd.stepping.simulator.digest import members_digest
from learnetcd.stepping.simulator.disks.initial_disk import InitialDisk
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.stepping.simulator.language.storyboard import Storyboard
from learnetcd.stepping.simulator.live_recorder import changed_settings
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import V2, V3, Setup
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.util.platforms import require_unix

MAX_STARTUP_STEPS = 1000
"""Startup usually takes about a hundred steps."""


class LiveSession(Session):
    """Real members that advance only when the user steps them."""

    def __init__(
        self,
        size: int | None = None,
        folder: str | Path | None = None,
        *,
        seed: int = 1,
        profile: str = "etcd-3.3",
        scene: Scene | None = None,
        proxy: bool = False,
        default_ports: bool = True,
        api: str | None = None,
        picture: str = "store",
        wall_ms: int,
    ) -> None:
        """Start members in `folder` or a temporary directory, optionally with a proxy.

        `api` is as for `Session.open`. The stage opens on `picture`, unless there is a scene.
        """
        require_unix("Running real members")
        self._scene = scene
        """The initial scene (see `real_scene`)."""
        self.picture = picture
        self._temp_folder: TemporaryFolder | None = None
        if folder is None:
            self._temp_folder = TemporaryFolder()
            folder = self._temp_folder.path
        self.folder = Path(folder)
        self._seen_waiting_ids: list[int] = []
        """The requests that were waiting at the latest poll."""
        self._seen_proxy: ProxyView | None = None
        """The proxy's state at the latest poll, if it was running."""
        self._has_unread_updates = False
        """Whether anything has arrived since the last `poll_updates`."""
        self._is_view_stale = False
        """Whether anything has arrived since the last `view`."""

        try:
            settings = load_or_create_settings(
                self.folder, size, profile, default_ports=default_ports
            )
        except UserError:
            self._remove_temp_folder()
            raise
        self.client_urls = tuple(member.listen_client_urls[0] for member in settings)
        """The client URL of each member."""
        self._proxy_settings = proxy_settings(self.folder, settings) if proxy else None
        self.proxy_url = self._proxy_settings.listen_client_urls[0] if self._proxy_settings else ""
        """The proxy's URL, or an empty string if there is no proxy."""
        self._cluster = HeldCluster(settings, seed=seed, wall_ms=wall_ms)
        stored = {member: self._cluster.stored(member) for member in self._cluster.slots}
        self._cluster.skip_used_request_ids(stored.values())

        if scene and not api:
            api = scene.setup.api
        # By default, programs use v2, while a user's keys and clicks use v3 (see `Session.open`).
        setup = Setup(seed=seed, profile=profile, api=api or V2, wall_ms=wall_ms)
        setup = _with_real_members(setup, stored, settings[0])
        if scene is not None:
            setup = setup.with_delays_of(scene.setup)
        super().__init__(self._start_history(setup, api or V3))

        self._thread = ClusterThread(self._cluster)
        first_url = self.proxy_url or self.client_urls[0]
        self._details = LiveDetails(self._thread, self._cluster, self.client_urls, first_url)
        self._stepper: LiveStepper = LiveStepper(self._cursor, self._cluster, self._thread)
        self._start_members()
        self._mark_as_saved()

    def _start_members(self) -> None:
        """Start the real members, and close the session if that fails."""
        try:
            for member in self._cluster.slots:
                self._thread.call(self._cluster.start, member)
            self._stepper.record_startup_inputs()
        except BaseException:
            self.close()
            raise

    def _start_history(self, setup: Setup, api: str) -> History:
        """Start the history of the simulated copy, with the members' ports in its title."""
        ports = " ".join(url.removeprefix("http://127.0.0.1") for url in self.client_urls)
        if self._scene is None:
            title = f"live {ports}"
            picture = self.picture
        else:
            title = f"live {self._scene.name} {ports}"
            picture = self._scene.picture
        history = History(Timeline(setup, InvariantChecker()), Origin(title, api=api))
        history.storyboard = Storyboard(picture)
        return history

    @locked
    def make_ready(self) -> None:
        """Run until there is a leader, and all members and the proxy accept clients."""
        self._run_until_members_are_ready()
        if self._scene is not None:
            for command in self._scene.start:
                self.act(command.line)
        if self._proxy_settings is not None:
            self._thread.call(self._cluster.start_proxy, self._proxy_settings)
        self.history.record_stop(StepSize.CHANGE)
        self._cursor.before = None  # so that the first view highlights no changes
        self._mark_as_saved()

    def _run_until_members_are_ready(self) -> None:
        slots = self._cluster.slots.values()
        for _ in range(MAX_STARTUP_STEPS):
            if all(slot.is_ready for slot in slots):
                return
            decision = self._stepper.next_decision()
            if decision is not None:
                self._stepper.execute(decision)
            self._thread.call(self._cluster.settle)

    def _mark_as_saved(self) -> None:
        """Do not count the steps so far as unsaved work."""
        self._cursor.saved = self._cursor.branch_lengths()

    def close(self) -> None:
        """Stop the members and close their ports. The directory is removed only if temporary."""
        self._thread.close()
        self._remove_temp_folder()

    def _remove_temp_folder(self) -> None:
        folder = self._temp_folder
        self._temp_folder = None
        if folder is not None:
            folder.release_and_remove()

    @property
    def is_live(self) -> bool:
        """Always true: the members are real and can't be rewound."""
        return True

    @property
    def abandoned_request(self) -> str:
        """What became of a request whose client has given up, until the next one arrives."""
        return self._stepper.abandoned_request

    @property
    def welcome_message(self) -> str:
        """A message that lists the members' URLs and explains why they don't respond yet."""
        first, *others = self.client_urls
        ports = "".join(f" :{_port_of(url)}" for url in others)
        if self.proxy_url:
            ports += f", and a proxy in front of them at :{_port_of(self.proxy_url)}"
        return (
            f"Real members at {first}{ports}. Press h for example requests. The members are "
            "paused, so a request blocks until you step (.) or run them (space). v opens their "
            "past."
        )

    @property
    def example_commands(self) -> tuple[str, ...]:
        """Example commands that write a key from another terminal. A proxy serves only v2."""
        api = V2 if self.proxy_url else self.user_api
        return self._details.example_commands(api, self._example_key)

    @property
    def _example_key(self) -> str:
        return "msg"

    def past(self) -> Session:
        """Return the run so far as a simulated session, which can be rewound."""
        with self.lock:
            recording = Recording.from_timeline(self._timeline, self.history.origin.title)
        past = Session.of(recording)
        past.history.storyboard = self.history.storyboard
        past.history.origin = replace(past.history.origin, api=self.user_api)
        return past

    # -- stepping ---------------------------------------------------------------------------------

    @locked
    def advance(self, ms: int) -> None:
        """Advance the members' time by `ms`, running any work that becomes due."""
        self._stepper.raise_pending_error()
        super().advance(ms)

    @property
    def unsupported(self) -> Unsupported:
        """Real members have written to files and responded to clients, and read their settings."""
        return {
            **super().unsupported,
            Capability.REWIND: "Real members cannot be rewound. Press v to open their past as a "
            "simulation, where you can step back, branch and ask why.",
            Capability.SIMULATE: "Real members keep their rules, settings and disks. Press v to "
            "open their past as a simulation, and try it there.",
        }

    def _cannot_rewind(self, *args: object, **keywords: object) -> NoReturn:
        raise UserError(self.unsupported[Capability.REWIND])

    seek = back = undo = redo = switch = switch_to_session = _cannot_rewind

    @property
    def scene_note(self) -> str:
        """What real members do with their scene; empty if they have none."""
        if self._scene is None:
            return ""
        return (
            f"Only the setup of {self._scene.name} has run. Its script needs a run without --live."
        )

    def set_profile(self, name: str) -> None:
        """Raise `UserError`: real members can't change their profile."""
        reject_simulation_only(SetProfile(name))

    # -- inspecting -----------------------------------------------------------------------------

    @locked
    def choices(self) -> tuple[Choice, ...]:
        """What can happen next, including the admission of waiting requests."""
        return self._stepper.choices(super().choices())

    @locked
    def waiting_requests(self) -> tuple[RequestSubmitted, ...]:
        """The requests that wait at the members' gates, in the order of arrival."""
        self._stepper.catch_up()
        return tuple(request for _, request in self._stepper.waiting_requests)

    def request_line(self, request_id: int) -> tuple[str, str] | None:
        """The method and path of a recent request, if it came through a socket."""
        capture = self._cluster.capture
        if headers := capture.calls.get(request_id):
            return "POST", headers[":path"]
        exchange = capture.exchanges.get(request_id)
        if exchange is None or not exchange.request:  # a pipelined request has no bytes of its own
            return None
        method, _, rest = exchange.request.decode(errors="replace").partition(" ")
        path, _, _ = rest.partition(" ")
        return method, path

    @locked
    def view(self) -> ClusterView:
        """Return the current cluster view, including the requests waiting at the gates."""
        try:
            self._check_for_updates()
        except UserError as error:
            # `view` never fails, so the next action raises the error.
            self._stepper.pending_error = str(error)
        self._is_view_stale = False
        view = super().view()
        waiting = tuple(
            self._details.waiting_client_view(member, submitted)
            for member, submitted in self._stepper.waiting_requests
            if not isinstance(submitted.request, ClusterRequest)  # a member's own has no client
        )
        return replace(view, clients=view.clients + waiting, proxy=self._seen_proxy)

    def _build_current_view(self) -> ClusterView:
        """Build the view of the simulated copy, and add details from the real members."""
        view = super()._build_current_view()
        world = self._world.fork()
        members = []
        for member in view.members:
            is_syncing = world.machine(member.id).sync is not None
            members.append(self._details.member(member, world.disk(member.id), is_syncing))
        clients = [
            self._details.client(client, world.clients[client.id]) for client in view.clients
        ]
        return replace(view, members=tuple(members), clients=tuple(clients))

    @locked
    def has_updates(self) -> bool:
        """Whether the waiting clients or the proxy's state have changed since the last `view`.

        Raises any error that has occurred since the last action.
        """
        self._stepper.raise_pending_error()
        self._check_for_updates()
        return self._is_view_stale

    @locked
    def poll_updates(self) -> bool:
        """Like `has_updates`, but relative to the previous call, regardless of calls to `view`."""
        self._stepper.raise_pending_error()
        self._check_for_updates()
        has_updates = self._has_unread_updates
        self._has_unread_updates = False
        return has_updates

    def _check_for_updates(self) -> None:
        """Catch up with the members, and note whether anything has changed since the last poll."""
        step_before = self._timeline.step
        self._stepper.catch_up()
        waiting_ids = [submitted.request_id for _, submitted in self._stepper.waiting_requests]
        proxy = self._proxy_view()
        has_new_steps = self._timeline.step != step_before
        has_proxy_changed = self._seen_proxy is not None and proxy != self._seen_proxy
        if has_new_steps or has_proxy_changed or waiting_ids != self._seen_waiting_ids:
            self._mark_updated()
        self._seen_waiting_ids = waiting_ids
        self._seen_proxy = proxy

    def _mark_updated(self) -> None:
        # `poll_updates` has its own flag, because the UI does not draw every view that it requests.
        self._has_unread_updates = True
        self._is_view_stale = True

    def _proxy_view(self) -> ProxyView | None:
        if self._cluster.proxy is None:
            return None
        try:
            return self._details.proxy(self.proxy_url)
        except UserError:
            return None  # the members have stopped; the next action raises the error

    @locked
    def live_digest(self) -> str:
        """Return a checksum of the real members' state, which equals the simulated copy's."""
        servers = (slot.server for slot in self._cluster.slots.values())
        running = [server.driver.member for server in servers if server is not None]
        return members_digest(running, recent=None)


def _with_real_members(
    setup: Setup, stored: Mapping[int, StoredState], settings: Settings
) -> Setup:
    """Return a setup whose members start with these disk contents and settings."""
    knobs = changed_settings(build_raft_config(settings), setup.profile)
    disks = tuple(InitialDisk.from_stored(member, state) for member, state in stored.items())
    return replace(setup, members=tuple(stored), knobs=knobs, beginnings=disks)


def _port_of(url: str) -> str:
    _, _, port = url.rpartition(":")
    return port
