"""The simulated cluster, which adds settings, rewinding and the prompt to `BaseCluster`."""

from collections.abc import Awaitable, Callable, Iterable, Mapping
from copy import copy
from pathlib import Path
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, ClassVar, Self, overload

from learnetcd.errors import UserError
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.events import Event
from learnetcd.hooks import arguments
from learnetcd.hooks.arguments import Duration
from learnetcd.hooks.common.cluster import check_filter
from learnetcd.hooks.common.request import LIMIT_MS
from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.hooks.hooks import parse_event_types
from learnetcd.stepping.cluster import commands, explanations, membership
from learnetcd.stepping.cluster.base import BaseCluster
from learnetcd.stepping.cluster.member import Member
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.cluster.script import Script
from learnetcd.stepping.cluster.settings import build_setup
from learnetcd.stepping.session.opening import SCENE_API, from_logs, new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.log_tables.outlook import outlook_of
from learnetcd.stepping.simulator.log_tables.table import parse_table

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.programs.client import SimulatedClient


class Cluster(BaseCluster):
    """A simulated etcd cluster that you can step, observe, break and rewind.

    >>> cluster = Cluster(3, seed=7)
    >>> cluster.put("x", "1")
    2
    >>> cluster.leader.crash()
    >>> cluster.get("x")
    '1'

    Time passes only while you run it, and the same seed gives the same run. A duration is a number
    of milliseconds, or an inclusive range `(low, high)`. `loss` is a share from 0 to 1. Further
    keyword arguments set fields of `learnetcd.etcd.raft.Config`, such as `skip_terms`.

    Election timeouts are multiples of 100 ms, or of 1 ms if you set `election_timeout_ms` or
    `heartbeat_ms`.
    """

    __slots__ = ()

    RULES: ClassVar[Mapping[str, str]] = MappingProxyType(
        {name: rule.sentence for name, rule in BROKEN_RULES.items()}
    )
    """The safety rules that `rules_off` accepts, and what goes wrong without each."""

    def __init__(
        self,
        size: int = 3,
        *,
        learners: int = 0,
        seed: int = 1,
        profile: str = "paper",
        election_timeout_ms: Duration | None = None,
        heartbeat_ms: int | None = None,
        latency_ms: Duration | None = None,
        fsync_ms: Duration | None = None,
        loss: float = 0,
        pre_vote: bool | None = None,
        check_quorum: bool | None = None,
        snapshot_entries: int | None = None,
        rules_off: str | Iterable[str] | None = None,
        **config: int | bool | str,
    ) -> None:
        setup = build_setup(
            size,
            learners=learners,
            seed=seed,
            profile=profile,
            election_timeout_ms=election_timeout_ms,
            heartbeat_ms=heartbeat_ms,
            latency_ms=latency_ms,
            fsync_ms=fsync_ms,
            loss=loss,
            pre_vote=pre_vote,
            check_quorum=check_quorum,
            snapshot_entries=snapshot_entries,
            rules_off=rules_off,
            **config,
        )
        self._attach(Runner(Session(new_cluster(setup))))

    @classmethod
    def load(cls, path: str | Path, *, show_secrets: bool = False) -> Self:
        """Open a recording at its end.

        A program can read a real server's keys and values, but only with `show_secrets` can it
        display, draw or explain that run.
        """
        try:
            session = Session.load(path)
        except OSError as error:
            raise UserError(f"Cannot read {path}: {error.strerror}.") from None
        if session.missing:
            raise UserError(session.missing)
        cluster = cls._of(session)
        cluster._runner.is_hidden = session.has_real_values and not show_secrets
        return cluster

    @classmethod
    def from_scene(cls, scene: str | Path, *, seed: int | None = None) -> Self:
        """Open a scene or an incident at its start, by its name or the path of its file.

        `play` runs the scene's script. A seed selects another variant of an incident.
        """
        name = str(scene) if isinstance(scene, Path) else arguments.text("A scene", scene)
        if not name:
            raise UserError("Expected a scene such as 'cut-leader', found an empty name.")
        if seed is not None:
            seed = arguments.whole_number("seed", seed, high=2**64 - 1)
        try:
            session = Session.open(name, seed=seed, api=SCENE_API)
        except OSError as error:
            raise UserError(f"Cannot read {name}: {error.strerror}.") from None
        return cls._of_scene(session)

    @classmethod
    def from_logs(cls, logs: str | Iterable[Iterable[int]], **settings: Any) -> Self:  # noqa: ANN401 (as in `__init__`)
        """Run a history that leads to these logs: for each member, the terms of its entries.

        Raises `ImpossibleLogsError` with the rule that they break, or `NoHistoryFoundError`.
        """
        table = parse_table(logs)
        if "size" in settings or settings.get("learners"):
            raise UserError("Each row of the table is a voter, so leave out size and learners.")
        setup = build_setup(len(table.rows), **settings)
        return cls._of(Session(from_logs(table.text(), setup)))

    @classmethod
    def _of(cls, session: Session) -> Self:
        """Wrap an existing session, bypassing `__init__`, which would start a new one."""
        cluster = cls.__new__(cls)
        cluster._attach(Runner(session))
        if session.history.has_dormant_jobs:
            from learnetcd.stepping.prompt.follower import Follower  # lazy: few runs use the prompt

            session.history.jobs = Follower(session.history)
        return cluster

    @classmethod
    def _of_scene(
        cls, session: Session, *, has_poster: bool = False, opens_at_start: bool = False
    ) -> Self:
        """Wrap a session that is at the start of a scene, and record the script ahead."""
        cluster = cls._of(session)
        runner = cluster._runner
        scene = session.history.origin.scene
        if scene and scene.commands:
            runner.script = Script(session, scene.commands)
        if has_poster:
            runner.poster_at = runner.cursor.position
            runner.opens_at_start = opens_at_start
        return cluster

    @property
    def description(self) -> str:
        """What its scene claims, or the alert of its incident. Empty for any other cluster."""
        scene = self._runner.session.history.origin.scene
        return scene.summary if scene else ""

    @property
    def goals(self) -> dict[str, bool]:
        """The goals of its scene, incident or exercise, and whether each has been reached."""
        from learnetcd.stepping.stage import Stage  # lazy: most runs have no goals

        return {goal.text: goal.is_reached for goal in Stage(self._runner.session).goals()}

    @overload
    def play(self) -> None: ...
    @overload
    def play[SomeEvent: Event](
        self, *, until: type[SomeEvent], where: Callable[[SomeEvent], object] | None = None
    ) -> SomeEvent: ...
    def play(
        self, *, until: type[Event] | None = None, where: Callable[[Any], object] | None = None
    ) -> Event | None:
        """Run the rest of the scene's script, or stop at an event of a type and return that.

        After you or a hook have intervened, it stops only at the end of one of its commands.
        """
        runner = self._runner
        if runner.script is None:
            raise UserError("Only a scene has a script to play. To let time pass, use run().")
        if until is None:
            if where is not None:
                raise UserError("where= filters the events of until=, so give that too.")
            with runner.move():
                runner.script.play(runner, lambda: False)
            return None
        check_filter(where)
        with runner.move(), runner.collect(parse_event_types((until,)), where) as events:
            runner.script.play(runner, lambda: len(events) > 0)
        if not events:
            raise UserError("The script has ended without that event. Go on with run_until().")
        return events[0]

    def client(
        self, name: str, member: Member | str | None = None, latency_ms: Duration = 1
    ) -> "SimulatedClient":
        """Return a `learnetcd.client.v3.Client` for `run_program`, which tries `member` first.

        It also has `pause()`, `resume()` and `crash()`, and `isolate`, `cut` and `heal` accept it.

        The pictures show each request as its member saw it, without the client's latency. They
        infer what a client believes from its requests and responses, not from your variables.
        """
        from learnetcd.stepping.cluster.programs.client import (
            SimulatedClient,  # lazy: it imports trio
        )

        endpoints = [other._id for other in self.members if other.role != "learner"]
        if member is not None:
            first = self[member]._id
            endpoints = [first, *(other for other in endpoints if other != first)]
        return SimulatedClient(self._runner, name, endpoints, latency_ms)

    def run_program[*Arguments, Value](
        self,
        function: Callable[[*Arguments], Awaitable[Value]],
        *args: *Arguments,
        limit_ms: int = LIMIT_MS,
    ) -> Value:
        """Like `trio.run`, but on the cluster's clock: the cluster runs while the program waits.

        After `limit_ms`, cancel the program and raise `TimeLimitError`.
        """
        from learnetcd.stepping.cluster.programs.program import Program  # lazy: it imports trio

        if not callable(function):
            raise UserError(
                f"Expected an async function, found {function!r}. "
                "Write run_program(main, cluster), not run_program(main(cluster))."
            )
        program = Program(self._runner, arguments.whole_number("limit_ms", limit_ms))
        return program.run(lambda: function(*args))

    def fork(self) -> Self:
        """Return an independent copy, with the same past and seed, but without the hooks."""
        fork = self._of(self._runner.copy_session())
        fork._runner.script = copy(self._runner.script)
        fork._runner.is_hidden = self._runner.is_hidden
        return fork

    def back(self, steps: int = 1, *, to: Event | None = None) -> None:
        """Undo some steps, or all those after the step of an event. No hook is called."""
        runner = self._runner
        with runner.session.lock:
            runner.forbid_running()
            if to is not None:
                explanations.require_in_past(runner, to)
                steps = runner.world.step - to.step
            steps = arguments.whole_number("steps", steps)
            if steps > runner.world.step:
                raise UserError(f"Cannot go back by {steps}: this is step {runner.world.step}.")
            runner.session.seek(runner.world.step - steps)
        runner.announce_move()

    def possible_leaders(self, *, running_only: bool = False) -> dict[Member, list[Member]]:
        """The members whose logs can win an election, each with those that can vote for it.

        Members that are down count, since they can restart, unless `running_only` is set.
        """
        member = self._runner.member
        outlook = outlook_of(self._runner.world)
        winners = outlook.running_winners if running_only else outlook.winners
        return {member(winner): list(map(member, voters)) for winner, voters in winners.items()}

    def can_lose(self, member: Member | str, index: int) -> bool:
        """Whether some run removes a member's entry from all logs. Raises if that is undecided."""
        index = arguments.whole_number("index", index)
        entries = outlook_of(self._runner.world).range_of(self[member]._id, index)
        if entries.fate == "undecided":
            raise UserError(
                f"No run was found that loses {member}'s entry {index}, and no proof that it is "
                "safe. Let the pending messages and fsyncs finish, and ask again."
            )
        return entries.fate == "can be lost"

    def lose_entry(self, member: Member | str, index: int) -> None:
        """Play a run that overwrites a member's entry everywhere, or raise `UserError`."""
        name = self[member].name
        index = arguments.whole_number("index", index)
        self.act(f"lose entry {name} {index}")

    @corrects_guesses
    def add_member(self, *, learner: bool = False, start: bool = True) -> Member:
        """Add a member, and return it once the leader has applied the change.

        With `start=False`, it is down until you call its `restart`, like one with a mistyped URL.
        In a partition, it joins the larger side.

        With an etcd profile, it first waits for any member that has just started. It then follows
        etcd 3.5.30, where a quorum must be connected. etcd 3.4.23 requires all members.
        """
        return self._runner.member(membership.add(self._runner, learner=learner, start=start))

    def promote(self, learner: Member | str) -> None:
        """Make a learner a voter. With an etcd profile, first wait for it to catch up."""
        membership.promote(self._runner, self[learner]._id)

    def remove_member(self, member: Member | str) -> None:
        """Remove a member, and shut it down. It remains in `members`.

        With an etcd profile, a paused member exits only when it resumes.
        """
        membership.remove(self._runner, self[member]._id)

    @corrects_guesses
    def act(self, command: str) -> Any:  # noqa: ANN401 (the command decides)
        """Run any lines that the prompt takes, such as `delay S1>S3 50` or `etcdctl get x`.

        A scene command returns the request that it sends, or None. Any other line returns its
        output or raises `RequestError`, as with `etcdctl`.
        """
        return commands.run_typed(self._runner, arguments.text("A command", command))

    @corrects_guesses
    def etcdctl(self, line: str) -> str:
        """Run a command such as `lease grant 5`, and return its output or raise `RequestError`."""
        return commands.run_at_prompt(self._runner, arguments.text("A command", line))

    def __deepcopy__(self, memo: object) -> Self:
        return self.fork()

    __copy__ = fork
