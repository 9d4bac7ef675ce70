"""What simulated and real clusters have in common, which is all but rewinding and the prompt."""

import warnings
from collections.abc import Callable, Iterable
from itertools import permutations, product
from pathlib import Path
from typing import TYPE_CHECKING, Any, ClassVar, TypeAlias

from learnetcd.errors import RequestRejectedError, TimeLimitError, UserError, unknown_name_error
from learnetcd.events import Event, HttpRequestReceived, InvariantViolated
from learnetcd.hooks import arguments, notebook
from learnetcd.hooks.arguments import Duration
from learnetcd.hooks.common.cluster import CommonCluster, Filter
from learnetcd.hooks.common.request import LIMIT_MS, CommonRequest
from learnetcd.hooks.guesses.errors import attribute_error, corrects_guesses
from learnetcd.hooks.hooks import (
    ALL_EVENTS,
    EventTypes,
    Hook,
    parse_event_types,
)
from learnetcd.hooks.results import WhyResult
from learnetcd.stepping.cluster import commands, explanations, leaders
from learnetcd.stepping.cluster.client import ClientMethods
from learnetcd.stepping.cluster.event_table import REPORTED
from learnetcd.stepping.cluster.member import Member
from learnetcd.stepping.cluster.message import Message
from learnetcd.stepping.cluster.programs import links as client_links
from learnetcd.stepping.cluster.programs.links import NamedClient, client_name
from learnetcd.stepping.cluster.request import Request
from learnetcd.stepping.cluster.runner import HIDDEN, Runner
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.language.scene_header import PICTURES

if TYPE_CHECKING:
    from learnetcd.views.figures.canvas.figure import Figure

LinkEnd: TypeAlias = Member | NamedClient | str
"""A member or a client, or its name."""


class BaseCluster(ClientMethods, CommonCluster[Member]):
    """The members, clock, network and hooks of a cluster."""

    __slots__ = ("__weakref__",)
    _serves_http: ClassVar[bool] = False

    # -- members ----------------------------------------------------------------------------------

    @property
    def members(self) -> list[Member]:
        """All members that were ever started, in the order of their names."""
        return [self._runner.member(member) for member in self._runner.world.member_ids]

    @property
    def leader(self) -> Member | None:
        """The running leader with the highest term, or None. A paused member is not running."""
        leader = leaders.current_leader(self._runner.world)
        return self._runner.member(leader) if leader else None

    # -- time -------------------------------------------------------------------------------------

    @property
    def now_ms(self) -> int:
        """The time on the cluster's clock, which starts at 0."""
        return self._runner.world.now

    def step(self) -> list[Event]:
        """Take the smallest step, such as one delivery, timer or fsync, and return its events."""
        runner = self._runner
        with runner.move(), runner.collect(ALL_EVENTS) as events:
            runner.forbid_running()
            decision = runner.stepper.next_decision()
            if decision is None:
                raise UserError(f"Nothing can happen. {leaders.describe_leadership(runner.world)}")
            runner.stepper.execute(decision)
        return events

    def _run_for(self, ms: int) -> None:
        with self._runner.move():
            self._runner.run_to(self.now_ms + ms, lambda: None)

    def _run_until[Value](
        self, predicate: Callable[[], Value | None], limit_ms: int, failure: str
    ) -> Value:
        return self._runner.run_until(predicate, limit_ms, failure)

    def _run_until_event(
        self, types: EventTypes, where: Filter | None, limit_ms: int, failure: str
    ) -> Event:
        with self._runner.move(), self._runner.collect(types, where) as events:
            self._runner.run_until(lambda: len(events) > 0, limit_ms, failure)
            return events[0]

    @corrects_guesses
    def wait_for_leader(self, *, limit_ms: int = LIMIT_MS) -> Member:
        """Run until there is a leader, and return it.

        This passes over a leader that is about to be replaced, because it is cut off from a
        majority that can elect another, or because one of its peers is in a later term.
        """
        runner = self._runner
        failure = "No leader was elected"
        leader = runner.run_until(lambda: leaders.lasting_leader(runner.world), limit_ms, failure)
        return runner.member(leader)

    # -- the network ------------------------------------------------------------------------------

    @property
    def messages(self) -> list[Message]:
        """The messages in flight, in order of arrival."""
        return [Message(self._runner, packet) for packet in self._runner.world.packets()]

    @corrects_guesses
    def partition(self, *groups: Iterable[Member | str] | Member) -> None:
        """Split the network into groups, replacing all cuts. Omitted members form another group."""
        sides = [self._member_ids(group) for group in groups]
        named = [member for side in sides for member in side]
        for member in named:
            if named.count(member) > 1:
                raise UserError(f"{self._runner.member(member)} can be in only one group.")
        sides.append([member for member in self._runner.world.member_ids if member not in named])
        links: set[decisions.Link] = set()
        for senders, receivers in permutations(sides, 2):
            links.update(product(senders, receivers))
        if not links:
            raise UserError("A partition needs two groups, as in partition(['S1'], ['S2', 'S3']).")
        self._runner.execute(decisions.Cut(tuple(sorted(links))))

    @corrects_guesses
    def isolate(self, member: LinkEnd) -> None:
        """Cut a member or a client off from all other members, in addition to earlier cuts."""
        if client := client_name(self._runner, member):
            self._runner.execute(decisions.CutClient(client))
            return
        isolated = self._member_id(member)
        links: set[decisions.Link] = set()
        for peer in self._runner.world.member_ids:
            if peer != isolated:
                links |= {(isolated, peer), (peer, isolated)}
        self._add_cuts(links)

    @corrects_guesses
    def cut(self, sender: LinkEnd, receiver: LinkEnd, *, one_way: bool = False) -> None:
        """Cut a member's link to another member or a client, in addition to earlier cuts."""
        if client := client_name(self._runner, sender):
            member = self._member_id(receiver)
            self._runner.execute(decisions.CutClient(client, member, responses=not one_way))
            return
        first = self._member_id(sender)
        if client := client_name(self._runner, receiver):
            self._runner.execute(decisions.CutClient(client, first, requests=not one_way))
            return
        second = self._member_id(receiver)
        if first == second:
            raise UserError(f"A link needs two members, but both are {sender}.")
        links = {(first, second)}
        if not one_way:
            links.add((second, first))
        self._add_cuts(links)

    @corrects_guesses
    def heal(self, *members: LinkEnd) -> None:
        """Restore all links, those of one member or client, or those among several."""
        runner = self._runner
        clients = [name for end in members if (name := client_name(runner, end))]
        ids = [self._member_id(end) for end in members if not client_name(runner, end)]
        with runner.move():
            first_step = runner.world.step
            if clients or len(ids) < 2:
                client_links.heal(runner, clients, ids)
            if clients and len(ids) < 2:
                return
            # After healing only a client, the stage should not add that there is nothing to heal.
            if runner.world.cuts or runner.world.step == first_step:
                self._heal_members(set(ids or runner.world.member_ids))

    def _heal_members(self, chosen: set[int]) -> None:
        if len(chosen) == 1:
            remaining = [link for link in self._runner.world.cuts if chosen.isdisjoint(link)]
        else:
            remaining = [link for link in self._runner.world.cuts if not chosen.issuperset(link)]
        if remaining:
            self._runner.execute(decisions.Cut(tuple(sorted(remaining))))
        else:
            self._runner.execute(decisions.Heal())

    @corrects_guesses
    def configure(
        self,
        *,
        latency_ms: Duration | None = None,
        fsync_ms: Duration | None = None,
        loss: float | None = None,
    ) -> None:
        """Change the latency of all links, the fsync time of all members, or the message loss."""
        world = self._runner.world
        changes: list[decisions.Decision] = []
        if latency_ms is not None:
            latency = arguments.duration_range("latency_ms", latency_ms)
            # A sole member has no link from which the second could inherit its latency.
            ends = world.member_ids if len(self) > 1 else (1, 2)
            for sender, receiver in permutations(ends, 2):
                changes.append(decisions.Delay(sender, receiver, *latency))
        if fsync_ms is not None:
            duration = arguments.duration_range("fsync_ms", fsync_ms)
            changes += [decisions.SlowDisk(member, *duration) for member in world.member_ids]
        if loss is not None:
            _, duplication, reordering = world.network.fault_rates
            rate = arguments.thousandths("loss", loss, 0, 1)
            changes.append(decisions.SetWeather(rate, duplication, reordering))
        self._runner.execute(*changes)

    def _member_ids(self, group: Iterable[Member | str] | Member) -> list[int]:
        if isinstance(group, str) or not isinstance(group, Iterable):
            return [self._member_id(group)]
        return [self._member_id(member) for member in group]

    def _member_id(self, member: LinkEnd) -> int:
        if isinstance(member, NamedClient) or client_name(self._runner, member):
            raise UserError(
                f"Expected a member, found the client {member}. "
                "Use isolate(client) or cut(client, member)."
            )
        return self[member]._id

    def _add_cuts(self, links: set[decisions.Link]) -> None:
        if links:
            self._runner.execute(decisions.Cut(tuple(sorted(self._runner.world.cuts | links))))

    # -- clients ----------------------------------------------------------------------------------

    @property
    def requests(self) -> list[Request[Any]]:
        """All requests so far, in the order in which they were sent."""
        return [Request(self._runner, record) for record in self._runner.world.clients.values()]

    def _counterpart(self, request: CommonRequest[Any]) -> Request[Any]:
        if not isinstance(request, Request):
            raise UserError(f"The request `{request.command}` was sent to another cluster.")
        return type(request)(self._runner, request._sent)

    def act(self, command: str) -> Request[Any] | None:
        """Run a scene command, such as `transfer S1 S2`. If it sends a request, return that."""
        return commands.run_scene_commands(self._runner, arguments.text("A command", command))

    def _choose_member(self, *, may_run: bool) -> int:
        """Return the leader's ID. Without a leader, wait if `may_run`, or else pick any member."""
        if may_run:
            try:
                return self.wait_for_leader()._id
            except TimeLimitError as error:
                raise RequestRejectedError(f"The request was not sent. {error}") from None
        if leader := self.leader:
            return leader._id
        running = [member for member in self.members if member.running]
        candidates = running or self.members
        return candidates[0]._id

    # -- hooks ------------------------------------------------------------------------------------

    def _add_hook(self, hook: Hook) -> None:
        with self._runner.session.lock:
            self._runner.hooks.add(hook)

    def _parse_event_types(self, given: Iterable[object]) -> EventTypes:
        """Check the types that a program has named, and warn it if none of them can happen."""
        types = parse_event_types(given)
        if types.isdisjoint(REPORTED):
            names = " or ".join(sorted(kind.__name__ for kind in types))
            raise UserError(f"The full edition has no {names} events. Use a TinyCluster.")
        if types == {HttpRequestReceived} and not self._serves_http:
            warnings.warn(
                "A simulated Cluster has no HTTP server, so HttpRequestReceived never happens. "
                "Use a LiveCluster, or events.RequestReceived.",
                stacklevel=3,
            )
        return types

    def _remove_hooks(self, function: Callable[..., object] | None) -> None:
        with self._runner.session.lock:
            for added in self._runner.hooks:
                if not added.is_internal and function in (None, added.function):
                    self._runner.hooks.remove(added)

    def _past_events(self, types: EventTypes, since: Event | None) -> list[Event]:
        return self._runner.past_events(types, self._first_step(since), self._runner.world.step)

    def _first_step(self, since: Event | None) -> int:
        if since is None:
            return 1
        explanations.require_in_past(self._runner, since)
        return since.step

    def is_linearizable(self, key: str | None = None) -> bool:
        """Whether a single store could have given all responses, or all that involve a key.

        Serializable reads count too, as does a failed write that was applied. A write that was
        applied twice, because the network duplicated it, counts as two. Watches, TTLs and rejected
        requests are left out. With a key, the writes on which its requests depend are included. If
        an operation cannot be judged, raise `UserError`.
        """
        if key is not None:
            key = arguments.text("A key", key)
        histories = self._runner.session.client_histories(self._runner.world.step)
        try:
            return histories.is_linearizable(key)
        except UserError:
            if self._runner.is_hidden:  # the reason names keys
                raise UserError(f"The history cannot be judged. {HIDDEN}") from None
            raise

    @property
    def violations(self) -> list[InvariantViolated]:
        """The first violation of each invariant that this run has broken."""
        steps = {violation.at for violation in world_queries.violations(self._runner.world)}
        events: list[Any] = []
        for step in sorted(steps):
            events += self._runner.past_events(frozenset([InvariantViolated]), step, step)
        return events

    # -- showing ----------------------------------------------------------------------------------

    def why(
        self, subject: Member | str | Request[Any] | Message | Event, index: int | None = None
    ) -> WhyResult:
        """Explain a request, a message, an event, a member's role, or its entry at `index`."""
        if isinstance(subject, Member | str):
            subject = self[subject]
        explanation = explanations.explain(self._runner, subject, index)
        return WhyResult(explanation.title, explanation.lines + explanation.causes)

    def show(self, picture: str | None = None) -> None:
        """Display the player in a notebook, with a picture such as `store`, `history` or `disk`.

        Outside a notebook, print the members and their logs.
        """
        if picture is not None and arguments.text("A picture", picture) not in PICTURES:
            raise unknown_name_error("picture", picture, PICTURES)
        # IPython in a terminal has no kernel, and cannot display widgets.
        if not hasattr(notebook.running_shell(), "kernel"):
            print(self.draw("now").text)
            return
        from learnetcd.views.widgets.display import display_cluster  # lazy: only notebooks need it

        display_cluster(self._runner, picture)

    def draw(self, picture: str = "now", *, since: Event | None = None) -> "Figure":
        """Draw the cluster `now`, its messages in `space-time` since an event, or its `stage`.

        The pictures of `show` and of `learnetcd export` are accepted too.
        """
        from learnetcd.views.figures import drawing  # lazy: most runs are never drawn

        session = self._runner.session_to_show()
        first_step = self._first_step(since)
        return drawing.draw(session, arguments.text("A picture", picture), first_step)

    def save(self, path: str | Path) -> None:
        """Save the run for `learnetcd tui --recording PATH` and `Cluster.load`."""
        session = self._runner.copy_session()
        try:
            session.save(path)
        except OSError as error:
            raise UserError(f"Cannot write {path}: {error.strerror}.") from None
        if warning := session.sharing_warning():
            warnings.warn(f"Saved: {path}. {warning}", stacklevel=2)

    def __str__(self) -> str:
        lines = [f"{type(self).__name__} at {self.now_ms:,} ms"]
        term_width = max(len(str(member.term)) for member in self.members)
        for member in self.members:
            line = (
                f"{member}  {member.role:<9}  term {member.term:<{term_width}}  "
                f"last index {member.last_index}  commit index {member.commit_index}"
            )
            if member.paused:
                line += "  paused"
            lines.append(line)
        if self._runner.is_hidden:
            lines += [f"Violated: {violation.invariant}." for violation in self.violations]
            lines.append(HIDDEN)
        else:
            lines += map(str, self.violations)
        return "\n".join(lines)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} of {len(self)} at {self.now_ms:,} ms, leader {self.leader}>"

    def _attach(self, runner: Runner) -> None:
        """Take a runner. In a notebook, a failed request then shows the cluster's picture."""
        self._runner = runner
        notebook.shorten_errors()

    def _ipython_display_(self) -> None:
        if self._runner.is_hidden:
            print(self)
        else:
            self.show()

    def _display_(self) -> object:
        """What marimo displays."""
        from learnetcd.views.widgets.display import view_of  # lazy: only notebooks need it

        if self._runner.is_hidden:
            return str(self)
        return view_of(self._runner, None)

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise attribute_error(self, name)
