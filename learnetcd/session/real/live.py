"""Live sessions: the same views and keys, over members with real sockets and real files.

    session = LiveSession(size=3)             # ports are open, nothing happens yet
    session.run_until("leader")
    ...                                       # elsewhere, etcdctl set /msg hello hangs ...
    session.forward(Grain.MESSAGE)            # ... until a step applies and answers it

Every input of a real member waits at a gate (`learnetcd.server.stepped.held_cluster`). Beside the
members runs a *simulated copy* of them: a simulated world that started from the contents of their
disks and gets the same inputs in the same order. The copy says what can happen next and when, and
views draw the copy. The members take each step first, the copy second (`lockstep`), and then the
two are compared. So a live run has the same pictures, sentences, invariants and recording as a
simulated one, and each step checks the simulator against real members.

The network between the members exists only in the copy. A cut, a pause or a slow link is a decision
not to let a message through the gate.

A proxy in front of the members has no gate and is not in the copy: it runs by the wall clock. The
requests that it forwards wait at the members' gates like all others.

Time passes only with the steps, so timers stand still until the next step. Real members can't go
back. `past` opens their run so far as a simulated session, which can.

Left out: broken rules (no server runs with one), a change of the profile, and new machines.
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from learnetcd.core.member.member import Member
from learnetcd.errors import UserError
from learnetcd.server.local.temporary_folder import LentFolder
from learnetcd.server.server import config_of
from learnetcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.server.stepped.held_cluster import HeldCluster
from learnetcd.server.stepped.held_folder import proxy_settings, settings_in
from learnetcd.session.lock import locked
from learnetcd.session.real.live_stepping import LiveStepping
from learnetcd.session.real.live_views import LiveDetails
from learnetcd.session.real.lockstep import Lockstep
from learnetcd.session.run_tree import History, Origin
from learnetcd.session.session import Session
from learnetcd.session.views import ClusterView, ProxyView
from learnetcd.simulator.digest import mark_of_members
from learnetcd.simulator.disks.initial_disk import InitialDisk
from learnetcd.simulator.grains import Grain
from learnetcd.simulator.invariants import Judge
from learnetcd.simulator.language.scene_file import Scene
from learnetcd.simulator.live_recorder import knobs_of
from learnetcd.simulator.recording import Recording
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.timeline import Timeline

MOST_STEPS_TO_BE_READY = 1000
"""The usual number is about a hundred."""


class LiveSession(LiveStepping):
    """Real members that move only when the user steps them."""

    def __init__(
        self,
        size: int | None = None,
        folder: str | Path | None = None,
        *,
        seed: int = 1,
        profile: str = "etcd-3.3",
        scene: Scene | None = None,
        proxy: bool = False,
        wall_ms: int,
    ) -> None:
        """Start members in a folder, or in a temporary one; with `proxy`, a proxy as well."""
        self._scene = scene
        """The scene that they start with (see `real_scene`)."""
        self._lent: LentFolder | None = None
        if folder is None:
            self._lent = LentFolder()
            folder = self._lent.path
        self._at_the_door = []
        self._seen_door: list[int] = []
        self._seen_proxy: ProxyView | None = None
        self._has_news = False
        self._is_view_stale = False
        self._trouble = ""
        try:
            settings = settings_in(Path(folder), size, profile)
        except UserError:
            self._give_back_folder()
            raise
        self.client_urls = tuple(one.listen_client_urls[0] for one in settings)
        """The client URL of each member."""
        self._in_front = proxy_settings(Path(folder), settings) if proxy else None
        self.proxy_url = self._in_front.listen_client_urls[0] if self._in_front else ""
        """The URL of the proxy; empty without one."""
        self._cluster = HeldCluster(settings, seed=seed, wall_ms=wall_ms)
        stored = {member: self._cluster.stored(member) for member in self._cluster.places}
        self._cluster.count_requests_after(stored.values())
        config = config_of(settings[0])
        setup = Setup(
            members=tuple(stored),
            seed=seed,
            profile=profile,
            knobs=knobs_of(config, profile),
            wall_ms=wall_ms,
            beginnings=tuple(InitialDisk.of(member, found) for member, found in stored.items()),
        )
        if scene is not None:
            setup = setup.with_times_of(scene.setup)
        ports = " ".join(url.removeprefix("http://127.0.0.1") for url in self.client_urls)
        title = f"live {ports}" if scene is None else f"live {scene.name} {ports}"
        super().__init__(History(Timeline(setup, Judge()), Origin(title)))
        self._thread = ClusterThread(self._cluster)
        first_url = self.proxy_url or self.client_urls[0]
        self._lookout = LiveDetails(self._thread, self._cluster, self.client_urls, first_url)
        self._lockstep = Lockstep(self._cluster, self._thread)
        try:
            for member in stored:
                self._thread.do(self._cluster.start, member)
            self._record_what_followed()
        except BaseException:
            self.close()
            raise
        self._saved = self._branch_lengths()

    @locked
    def make_ready(self) -> None:
        """Go on until there is a leader and all members, and the proxy, accept clients."""
        places = self._cluster.places.values()
        for _ in range(MOST_STEPS_TO_BE_READY):
            if all(place.is_ready for place in places):
                break
            self._decide_next()
            self._thread.do(self._cluster.settle)
        for act in self._scene.start if self._scene is not None else ():
            self.act(act.text)
        if self._in_front is not None:
            self._thread.do(self._cluster.start_proxy, self._in_front)
        self._history.stop(Grain.CHANGE)
        self._before = None
        self._saved = self._branch_lengths()

    def _decide_next(self) -> None:
        decision = self._next_decision()
        if decision is not None:
            self._decide(decision)

    def close(self) -> None:
        """Stop the members and close their ports; only a temporary folder is removed."""
        self._thread.close()
        self._give_back_folder()

    def _give_back_folder(self) -> None:
        lent, self._lent = self._lent, None
        if lent is not None:
            lent.give_back()

    @property
    def is_live(self) -> bool:
        """Whether its members are real ones, which can't go back."""
        return True

    @property
    def greeting(self) -> str:
        """The members' URLs, and why they don't answer yet."""
        first, *others = self.client_urls
        ports = "".join(f" :{url.rpartition(':')[2]}" for url in others)
        if self.proxy_url:
            ports += f", and a proxy in front of them at :{self.proxy_url.rpartition(':')[2]}"
        return (
            f"Real members, at {first}{ports}. Press h for how to ask them. They stand still: a "
            "client's request waits until you step (.) or let them run (space). v opens their past."
        )

    @property
    def invitation(self) -> tuple[str, ...]:
        """Commands for another terminal that write a key."""
        return self._lookout.invitation

    def past(self) -> Session:
        """The run so far as a simulated session, which can go back."""
        with self.lock:
            recording = Recording.of(self._timeline, self._history.beginning.title)
        return Session.of(recording)

    # -- looking --------------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The whole cluster, now, with the requests that wait at the members' gates."""
        try:
            self._look_for_news()
        except UserError as error:
            self._trouble = str(error)  # a view never fails: the next act raises it
        self._is_view_stale = False
        view = replace(super().view(), proxy=self._seen_proxy)
        if not self._at_the_door:
            return view
        waiting = tuple(self._lookout.at_the_door(*one) for one in self._at_the_door)
        return replace(view, clients=view.clients + waiting)

    def _draw(self) -> ClusterView:
        """The picture of the simulated copy, with the details of the real members."""
        view, world, look = super()._draw(), self._world.fork(), self._lookout
        return replace(
            view,
            members=tuple(
                look.member(one, world.disk(one.id), world.machine(one.id).sync is not None)
                for one in view.members
            ),
            clients=tuple(look.client(one, world.clients[one.id]) for one in view.clients),
        )

    @locked
    def has_news(self) -> bool:
        """Whether a client came or went, or the proxy moved, since the last `view`.

        Raises what went wrong since the last act.
        """
        self._raise_trouble()
        self._look_for_news()
        return self._is_view_stale

    @locked
    def take_news(self) -> bool:
        """Like `has_news`, but since the last call, whether or not a view was taken in between."""
        self.has_news()
        has_news, self._has_news = self._has_news, False
        return has_news

    def _look_for_news(self) -> None:
        """Catch up. What a view finds stays news, because a screen does not draw each view."""
        here = self._timeline.step
        self._catch_up()
        door, proxy = [request.request_id for _, request in self._at_the_door], self._proxy()
        has_proxy_moved = self._seen_proxy not in (None, proxy)
        if self._timeline.step != here or door != self._seen_door or has_proxy_moved:
            self._has_news = self._is_view_stale = True
        self._seen_door, self._seen_proxy = door, proxy

    def _proxy(self) -> ProxyView | None:
        if self._cluster.proxy is None:
            return None
        try:
            return self._lookout.proxy(self.proxy_url)
        except UserError:
            return None  # the members have stopped: the next act raises it

    @locked
    def live_mark(self) -> str:
        """A checksum of the state of the real members; that of the simulated copy is the same."""
        return mark_of_members(self._members(), None)

    def _members(self) -> list[Member]:
        servers = (place.server for place in self._cluster.places.values())
        return [server.driver.member for server in servers if server is not None]
