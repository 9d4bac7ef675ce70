"""Attached sessions: independently running servers, shown in the same views as other clusters.

    learnetcd serve --name a --trace-stream ...            (or `learnetcd cluster --trace-stream`)
    learnetcd tui --attach http://127.0.0.1:2379 http://127.0.0.1:2381 ...

Each server reports its own status and events (`learnetcd.etcd.server.observe.trace_client`); a real
etcd reports less (`etcd_status`). `observed_cluster` makes one history of their reports. It lags
one report behind, to put causes before effects.

An attached session only observes. It has no simulated world to step, rewind or explain, although
`past` replays the most recent events. Messages in flight and network partitions aren't shown,
because no server can see them.

A server started with `--allow-hold` can be held at a gate, and its inputs admitted one at a time.
The gates open when the session ends, even if it crashes.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, NoReturn

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.server.observe.trace_client import MEMBER, Attachment, WatchedServer
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.stepping.session.free_run import RunOutcome
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.real import attached_hints
from learnetcd.stepping.session.real.attached_replay import AttachedReplay
from learnetcd.stepping.session.real.observed_cluster import ObservedCluster
from learnetcd.stepping.session.real.read_only import ReadOnlySession, status_line
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.session.views import Choice, ClusterView, MemberView
from learnetcd.stepping.simulator.decisions import Decision

Json = dict[str, Any]

MIN_REDRAW_MS = 350


@dataclass(frozen=True, slots=True)
class GateInput:
    """The next input waiting at one of a server's gates."""

    server: WatchedServer
    gate: str


class AttachedSession(ReadOnlySession):
    """Running servers, observed over HTTP."""

    is_live = True
    read_only_reason = (
        "Nothing was done: these servers run on their own, so act on them from another terminal. "
        "v replays their recent events."
    )

    def __init__(
        self,
        urls: Sequence[str],
        credentials: Credentials | None = None,
        *,
        shows_values: bool = False,
    ) -> None:
        """Attach to these servers, sending the certificate and password in `credentials`."""
        unique_urls = tuple(dict.fromkeys(url.rstrip("/") for url in urls))
        self._cluster = ObservedCluster(unique_urls)
        super().__init__(self._cluster.history(), shows_values=shows_values)
        self._attachment = Attachment(unique_urls, credentials or Credentials(), self._cluster.add)
        self._last_update = -1
        self._now_ms = 0
        self._thread = ClusterThread(self._attachment)
        try:
            self._thread.call(self._attachment.wait_until_polled)
            self._cluster.start()
        except BaseException:
            self.close()
            raise
        self._catch_up()

    # -- beginning and ending -------------------------------------------------------------------

    def close(self) -> None:
        """Detach from the servers, which opens their gates."""
        self._thread.close()

    @property
    def welcome_message(self) -> str:
        """A message that lists the attached servers."""
        urls = ", ".join(server.url for server in self._attachment.servers)
        return f"Attached to {urls}. {self.hint}".replace("\n", " ")

    @locked
    def past(self) -> AttachedReplay:
        """Return the most recent events as a session that can be rewound."""
        self._catch_up()
        return AttachedReplay(self._reported_events, shows_values=self.shows_values)

    # -- updates ----------------------------------------------------------------------------------

    @locked
    def has_updates(self) -> bool:
        """Whether anything arrived since the last call."""
        is_new = self._attachment.update_count != self._last_update
        if is_new:
            self._catch_up()
        return is_new

    @locked
    def poll_updates(self) -> bool:
        """Like `has_updates`, but seldom enough that redrawing leaves time for the user's keys."""
        return self._cluster.now_ms - self._now_ms >= MIN_REDRAW_MS and self.has_updates()

    def _catch_up(self) -> None:
        """Process newly received events. `view` doesn't do this, so that views remain stable."""
        self._last_update = self._attachment.update_count
        with self._cluster.lock:
            self._set_events(self._cluster.history())
            self._now_ms = self._cluster.now_ms
            members = self.view().members
            self.hint = attached_hints.hint(self._cluster, self._attachment.servers, members)
        if held := [choice.text for choice in self.choices() if choice.decision]:
            self.hint = f"{held[0]}. Press . to let one through."

    # -- inspecting -------------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The last status of all servers. The clock shows how long we have been attached."""
        return replace(self.view_at(self.events.length), now_ms=self._now_ms)

    @property
    def _members(self) -> list[tuple[WatchedServer, MemberView]]:
        """Each server with its latest status, sorted by name."""
        trackers = self._cluster.trackers
        pairs = ((server, trackers[server.url].view) for server in self._attachment.servers)
        return sorted(pairs, key=lambda pair: pair[1].name)

    @locked
    def state_lines(self) -> tuple[str, ...]:
        """A line for each member."""
        return tuple(map(status_line, self.view().members))

    def held_gates(self) -> dict[int, list[str]]:
        """The gates that are held now, for each member that allows it."""
        return {
            view.id: [gate for gate, state in gates_of(server).items() if state.get("held")]
            for server, view in self._members
            if view.alive and server.responses.get(MEMBER, {}).get("may_hold")
        }

    @locked
    def choices(self) -> tuple[Choice, ...]:
        """List the inputs waiting at held gates, followed by a line for each running server."""
        reachable = [(server, view.name) for server, view in self._members if not server.error]
        choices: list[Choice] = []
        for server, name in reachable:
            choices += held_gate_choices(server, name)
        for _, name in reachable:
            choices.append(Choice(f"{name} runs on its own", decision=None, in_ms=0))
        return tuple(choices)

    # -- stepping ---------------------------------------------------------------------------------

    @locked
    def forward(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Admit the first input waiting at a held gate."""
        self._catch_up()
        for choice in self.choices():
            if isinstance(choice.decision, GateInput):
                self._control_gate(choice.decision.server, choice.decision.gate, "step")
                return
        raise UserError(self.read_only_reason)

    def next_change(self) -> RunOutcome:
        """Admit the first input waiting at a held gate."""
        self.forward()
        return RunOutcome(True, "")

    @locked
    def choose(self, choice: Choice | Decision) -> None:
        """Admit the next input at the selected gate."""
        waiting = choice.decision if isinstance(choice, Choice) else choice
        if not isinstance(waiting, GateInput):
            raise UserError(self.read_only_reason)
        self._control_gate(waiting.server, waiting.gate, "step")

    @locked
    def advance(self, ms: int) -> None:
        """Catch up with the servers, which run on their own clocks."""
        self._catch_up()

    def back(self, grain: StepSize = StepSize.MESSAGE) -> NoReturn:
        """Raise `UserError`: running servers can't be rewound. Use `past` instead."""
        raise UserError(self.read_only_reason)

    def seek(self, step: int) -> NoReturn:
        """Raise `UserError`: only the current state is shown. Use `past` for earlier steps."""
        raise UserError(self.read_only_reason)

    @locked
    def hold_gate(self, member: int, gate: str) -> None:
        """Hold a server at a gate."""
        self._control_gate(self._server_of(member), gate, "hold")

    @locked
    def open_gate(self, member: int, gate: str) -> None:
        """Open a gate so that the server can continue."""
        self._control_gate(self._server_of(member), gate, "open")

    def _server_of(self, member: int) -> WatchedServer:
        for server, view in self._members:
            if view.id == member:
                return server
        raise UserError("That member is not observed. Add its URL to --attach.")

    def _control_gate(self, server: WatchedServer, gate: str, operation: str) -> None:
        if server.is_etcd or not server.watcher:
            raise UserError(f"Cannot hold {server.url}: it is not an observable learnetcd server.")
        if gate not in gates_of(server):
            raise unknown_name_error("gate", gate, gates_of(server))
        self._thread.call(self._attachment.control_gate, server, gate, operation)


# --- one server -----------------------------------------------------------------------------------


def held_gate_choices(server: WatchedServer, name: str) -> Iterator[Choice]:
    """Yield a choice for each of a server's held gates."""
    for gate, state in gates_of(server).items():
        if state.get("held"):
            count = state["waiting"]
            what = f"{count} waiting, first {state['first']}" if count else "nothing is waiting yet"
            yield Choice(f"held: {name} {gate}: {what}", GateInput(server, gate), 0)


def gates_of(server: WatchedServer) -> Json:
    """Return a server's gates by name; a real etcd has none."""
    return dict(server.responses.get(MEMBER, {}).get("gates", {}))
