"""Attached sessions: independently running servers, shown in the same views as other clusters.

    learnetcd serve --name a --trace-stream ...            (or `learnetcd cluster --trace-stream`)
    learnetcd tui --attach http://127.0.0.1:2379 http://127.0.0.1:2381 ...

Each server reports its own status and events (`learnetcd.etcd.server.observe.trace_client`); a real
etcd reports less (`etcd_status`). Each event received is one step of the session.

An attached session only observes. It has no simulated world to step, rewind or explain, although
`past` replays the most recent events. Messages in flight and network partitions aren't shown,
because no server can see them.

A server started with `--allow-hold` can be held at a gate, and its inputs admitted one at a time.
The gates open when the session ends, even if it crashes.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, NoReturn

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.server.observe.trace_client import MEMBER, Attachment, WatchedServer
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.free_run import RunOutcome
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.real import etcd_status
from learnetcd.stepping.session.real.attached_replay import AttachedReplay
from learnetcd.stepping.session.real.member_status import (
    build_member_view,
    committed_terms,
    placeholder_view,
    view_with_changes,
)
from learnetcd.stepping.session.real.read_only import ReadOnlySession, StatusReport, status_line
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.session.views import Choice, ClusterView, MemberView
from learnetcd.stepping.simulator.decisions import Decision

Json = dict[str, Any]

MAX_STATUS_REPORTS = 200
"""How many status reports are retained for `past`; each takes up to 80 kB per member."""

MALFORMED_JSON_ERRORS = (LookupError, TypeError, ValueError, AttributeError)
"""What reading a response can raise if it does not have the expected structure."""
CANNOT_PARSE = "this version of learnetcd cannot parse its response"


@dataclass(frozen=True, slots=True)
class GateInput:
    """The next input waiting at one of a server's gates."""

    server: WatchedServer
    gate: str


class AttachedSession(ReadOnlySession):
    """Running servers, observed over HTTP."""

    is_live = True
    read_only_reason = (
        "These servers run on their own. You can observe them, or hold their inputs (Z hold "
        "synced) if they allow it. v replays their recent events."
    )

    def __init__(self, urls: Sequence[str], credentials: Credentials | None = None) -> None:
        """Attach to these servers, sending the certificate and password in `credentials`."""
        super().__init__(RemoteEvents())
        unique_urls = dict.fromkeys(url.rstrip("/") for url in urls)
        self._attachment = Attachment(tuple(unique_urls), credentials or Credentials())
        self._last_event_number = 0
        self._last_update = -1
        self._last_views: dict[str, MemberView] = {}
        """The last status of each member, by its URL."""
        self._errors: dict[str, str] = {}
        """The last reported problem of each server, by its URL."""
        self._members: list[tuple[WatchedServer, MemberView]] = []
        """Each server with its current status, sorted by name."""
        self._status_reports: deque[StatusReport] = deque(maxlen=MAX_STATUS_REPORTS)
        """The status of all members after some of the events."""
        self._thread = ClusterThread(self._attachment)
        self._thread.call(self._attachment.wait_until_polled)
        self._catch_up()
        if all(server.error for server in self._attachment.servers):
            self.close()
            first = self._attachment.servers[0]
            raise UserError(f"Cannot attach to {first.url}: {first.error}.")

    # -- beginning and ending -------------------------------------------------------------------

    def close(self) -> None:
        """Detach from the servers, which opens their gates."""
        self._thread.close()

    @property
    def welcome_message(self) -> str:
        """A message that lists the attached servers."""
        urls = ", ".join(server.url for server in self._attachment.servers)
        return f"Attached to {urls}. The servers run on their own, and their events appear here."

    @locked
    def past(self) -> AttachedReplay:
        """Return the most recent events as a session that can be rewound."""
        self._catch_up()
        return AttachedReplay(self._events.fork(), self._status_reports)

    # -- updates ----------------------------------------------------------------------------------

    @locked
    def has_updates(self) -> bool:
        """Whether anything arrived since the last call."""
        is_new = self._attachment.update_count != self._last_update
        if is_new:
            self._catch_up()
        return is_new

    def _catch_up(self) -> None:
        """Process newly received events. `view` doesn't do this, so that views remain stable."""
        attachment = self._attachment
        self._last_update = attachment.update_count
        self._update_members()
        for server, view in self._members:
            self._report_server_state(server, view)
        for number, server, line in list(attachment.events):  # copied: another thread appends
            if number > self._last_event_number:
                self._add_event(number, server, line)
        if self._status_reports and self._status_reports[-1].step == self._events.length:
            self._status_reports.pop()  # keep only the latest status report for each event
        self._status_reports.append(self._current_status())

    def _add_event(self, number: int, server: WatchedServer, line: Json) -> None:
        """Add an event as a step, after a notice if the events before it were missed."""
        missed = number - self._last_event_number - 1
        if missed:
            self._events.add_sentence(f"Missed {missed} events, which arrived too fast.", member=0)
        self._last_event_number = number
        view = self._last_views.get(server.url)
        name = view.name if view else server.url
        member = view.id if view else 0
        try:
            trace_line = etcd_status.event_to_trace_line(line, name) if server.is_etcd else line
            self._events.add_event(trace_line, name, member)
        except MALFORMED_JSON_ERRORS:
            server.error = CANNOT_PARSE

    def _current_status(self) -> StatusReport:
        views = tuple(view for _, view in self._members)
        return StatusReport(self._events.length, views, self._events.clients)

    def _report_server_state(self, server: WatchedServer, view: MemberView) -> None:
        if self._errors.get(server.url) == server.error:
            return
        self._errors[server.url] = server.error
        if server.error:
            text = f"Cannot observe {view.name} at {server.url}: {server.error}."
        elif server.is_etcd:
            text = (
                f"Observing {view.name} at {server.url}. It is an etcd, so it reports few events."
            )
        else:
            text = f"Observing {view.name} at {server.url}. It reports all its events."
        self._events.add_sentence(text, view.id)

    # -- inspecting -------------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The last status of all servers."""
        return self._build_view(self._current_status(), self._events.now_ms)

    def _update_members(self) -> None:
        """Rebuild each server's view. One without a status keeps its last view, marked as down."""
        statuses = [(server, server_status(server)) for server in self._attachment.servers]
        terms = committed_terms([status for _, status in statuses if status is not None])
        members = []
        for number, (server, status) in enumerate(statuses, 1):
            previous = self._last_views.get(server.url)
            if status is not None:
                view = view_with_changes(status, terms, previous)
                self._last_views[server.url] = view
            else:
                view = replace(previous or placeholder_view(number), alive=False, role="down")
            members.append((server, view))
        self._members = sorted(members, key=lambda pair: pair[1].name)

    @locked
    def state_lines(self) -> tuple[str, ...]:
        """A line for each server."""
        lines = []
        for server, view in self._members:
            if server.error:
                lines.append(f"{view.name} {server.url}: {server.error}")
            else:
                lines.append(status_line(view))
        return tuple(lines)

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
        raise UserError(f"There is no server {member_name(member)}.")

    def _control_gate(self, server: WatchedServer, gate: str, operation: str) -> None:
        if server.is_etcd or not server.watcher:
            raise UserError(f"Cannot hold {server.url}: it is not an observable learnetcd server.")
        if gate not in gates_of(server):
            raise unknown_name_error("gate", gate, gates_of(server))
        self._thread.call(self._attachment.control_gate, server, gate, operation)


# --- one server -----------------------------------------------------------------------------------


def server_status(server: WatchedServer) -> Json | None:
    """Return a server's status, or None if it is unavailable. A bad one sets `server.error`."""
    if server.error or not server.responses:
        return None
    try:
        if server.is_etcd:
            status = etcd_status.parse_status(server.responses)
        else:
            status = dict(server.responses[MEMBER])
        build_member_view(status, {}).keyspace(0)  # check that it can be rendered
    except MALFORMED_JSON_ERRORS:
        server.error = CANNOT_PARSE
        return None
    return status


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
