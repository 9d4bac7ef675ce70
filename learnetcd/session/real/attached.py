"""Attached sessions: servers that run by themselves, in the same views as any other cluster.

    learnetcd serve --name a --trace-stream ...            (or `learnetcd cluster --trace-stream`)
    learnetcd tui --attach http://127.0.0.1:2379 http://127.0.0.1:2381 ...

Each server reports its own status and its own events (`learnetcd.server.observe.trace_client`); a
real etcd reports less (`etcd_status`). One step of this session is one event that arrived.

An attached session only watches. It has no simulated world to step, rewind or ask why; `past`
replays the last events. Messages in flight and cut links are missing, because no server sees them.

A server that was started with `--allow-hold` can be held at a gate, and its inputs let through one
by one. The gates open when this session ends, even by a crash.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, NoReturn

from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError, unknown_name
from learnetcd.server.observe.trace_client import MEMBER, Attachment, Place
from learnetcd.server.secure.credentials import Credentials
from learnetcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.session.lock import locked
from learnetcd.session.navigation import Reached
from learnetcd.session.real import etcd_status
from learnetcd.session.real.attached_replay import AttachedReplay
from learnetcd.session.real.member_status import drawn, leader_terms, never_seen, view_of
from learnetcd.session.real.read_only import Look, ReadOnlySession, seen_line
from learnetcd.session.real.remote_events import RemoteEvents
from learnetcd.session.session import Grain
from learnetcd.session.views import Choice, ClusterView, MemberView
from learnetcd.simulator.decisions import Decision

Json = dict[str, Any]

MOST_LOOKS = 200
"""Status reports that are kept for `past`; one takes up to 80 kB a member."""


@dataclass(frozen=True, slots=True)
class Waiting:
    """The next input that waits at a gate of a server."""

    place: Place
    gate: str


class AttachedSession(ReadOnlySession):
    """Running servers, watched over HTTP."""

    is_live = True
    why_read_only = (
        "These servers run by themselves: watch them, or hold them at a gate (Z hold synced) if "
        "they allow it. v opens their last events."
    )

    def __init__(self, urls: Sequence[str], shown: Credentials | None = None) -> None:
        """Watch these servers; `shown`: the certificate and password to send, if any."""
        super().__init__(RemoteEvents())
        once_each = dict.fromkeys(url.rstrip("/") for url in urls)
        self._attachment = Attachment(tuple(once_each), shown or Credentials())
        self._heard = 0
        self._news = -1
        self._last: dict[str, MemberView] = {}
        """The last status of each member, by its URL."""
        self._troubles: dict[str, str] = {}
        """The last reported problem of each server, by its URL."""
        self._members: list[tuple[Place, MemberView]] = []
        """Each server with its current status, in the order of their names."""
        self._looks: deque[Look] = deque(maxlen=MOST_LOOKS)
        """The status of all members after some of the events."""
        self._thread = ClusterThread(self._attachment)
        self._thread.do(self._attachment.until_asked)
        self._catch_up()
        if all(place.trouble for place in self._attachment.places):
            self.close()
            first = self._attachment.places[0]
            raise UserError(f"{first.url} can't be watched: {first.trouble}.")

    # -- beginning and ending -------------------------------------------------------------------

    def close(self) -> None:
        """Stop watching; the gates open."""
        self._thread.close()

    @property
    def greeting(self) -> str:
        """The watched servers."""
        places = ", ".join(place.url for place in self._attachment.places)
        return f"Attached to {places}. They run by themselves; the story tells what they do."

    @locked
    def past(self) -> AttachedReplay:
        """The last events, as a session that can go back."""
        self._catch_up()
        return AttachedReplay(self._events.fork(), self._looks)

    # -- what came --------------------------------------------------------------------------------

    @locked
    def has_news(self) -> bool:
        """Whether anything arrived since the last call."""
        is_new = self._attachment.news != self._news
        if is_new:
            self._catch_up()
        return is_new

    def _catch_up(self) -> None:
        """Take over the events that arrived; `view` does not, so one picture stays the same."""
        attachment = self._attachment
        self._news = attachment.news
        self._members = self._look()
        for place, view in self._members:
            self._report_trouble(place, view)
        for number, place, line in [one for one in list(attachment.events) if one[0] > self._heard]:
            if number > self._heard + 1:
                self._events.say(f"{number - self._heard - 1} events came too fast for us.", 0)
            self._heard = number
            known = self._last.get(place.url)
            name, member = (known.name, known.id) if known else (place.url, 0)
            try:
                said = etcd_status.line_of(line, name) if place.is_etcd else line
                self._events.take(said, name, member)
            except (LookupError, TypeError, ValueError, AttributeError):
                place.trouble = "it says what this learnetcd can't read"
        if self._looks and self._looks[-1].step == self._events.length:
            self._looks.pop()  # of several status reports after one event, the last one is kept
        self._looks.append(self._now())

    def _now(self) -> Look:
        views = tuple(view for _, view in self._members)
        return Look(self._events.length, views, self._events.clients)

    def _report_trouble(self, place: Place, view: MemberView) -> None:
        if self._troubles.get(place.url) == place.trouble:
            return
        self._troubles[place.url] = place.trouble
        if place.trouble:
            said = f"{view.name} can't be watched at {place.url}: {place.trouble}."
        elif place.is_etcd:
            said = f"{view.name} is watched at {place.url}: an etcd, which reports few events."
        else:
            said = f"{view.name} is watched at {place.url}: it reports all its events."
        self._events.say(said, view.id)

    # -- looking ----------------------------------------------------------------------------------

    @locked
    def view(self) -> ClusterView:
        """The last status of all servers."""
        return self._picture(self._now(), self._events.now_ms)

    def _look(self) -> list[tuple[Place, MemberView]]:
        seen = [(place, status_at(place)) for place in self._attachment.places]
        terms = leader_terms([status for _, status in seen if status is not None])
        found = []
        for number, (place, status) in enumerate(seen, 1):
            known = self._last.get(place.url)
            if status is not None:
                known = self._last[place.url] = drawn(status, terms, known)
            else:
                known = replace(known or never_seen(number), alive=False, role="down")
            found.append((place, known))
        return sorted(found, key=lambda one: one[1].name)

    @locked
    def state_lines(self) -> tuple[str, ...]:
        """A line for each server."""
        return tuple(
            f"{view.name} {place.url}: {place.trouble}" if place.trouble else seen_line(view)
            for place, view in self._members
        )

    @locked
    def choices(self) -> tuple[Choice, ...]:
        """The inputs that wait at held gates; and a line for each server, which runs by itself."""
        seen = [(place, view.name) for place, view in self._members if not place.trouble]
        waiting = [choice for place, name in seen for choice in held_at(place, name)]
        return (*waiting, *(Choice(f"{name} runs by itself", None, 0) for _, name in seen))

    # -- going on ---------------------------------------------------------------------------------

    @locked
    def forward(self, grain: Grain = Grain.MESSAGE) -> None:
        """Let the first input that waits at a held gate through."""
        self._catch_up()
        for choice in self.choices():
            if isinstance(choice.decision, Waiting):
                self._at_gate(choice.decision.place, choice.decision.gate, "step")
                return
        self.full()

    def next_change(self) -> Reached:
        """Let the first input that waits at a held gate through."""
        self.forward()
        return Reached(True, "")

    @locked
    def choose(self, choice: Choice | Decision) -> None:
        """Let the next input at that gate through."""
        waiting = choice.decision if isinstance(choice, Choice) else choice
        if not isinstance(waiting, Waiting):
            self.full()
        self._at_gate(waiting.place, waiting.gate, "step")

    @locked
    def advance(self, ms: int) -> None:
        """Take over what the servers did meanwhile: they run by themselves."""
        self._catch_up()

    def back(self, grain: Grain = Grain.MESSAGE) -> NoReturn:
        """Refuse: running servers can't go back. `past` can."""
        self.full()

    def seek(self, step: int) -> NoReturn:
        """Refuse: running servers are shown as they are now. `past` has other steps."""
        self.full()

    @locked
    def hold_gate(self, member: int, gate: str) -> None:
        """Hold a server at a gate."""
        self._at_gate(self._place_of(member), gate, "hold")

    @locked
    def open_gate(self, member: int, gate: str) -> None:
        """Let a server go on."""
        self._at_gate(self._place_of(member), gate, "open")

    def _place_of(self, member: int) -> Place:
        for place, view in self._members:
            if view.id == member:
                return place
        raise UserError(f"No server is called {member_name(member)}.")

    def _at_gate(self, place: Place, gate: str, do: str) -> None:
        if place.is_etcd or not place.watcher:
            raise UserError(f"{place.url} can't be held: it is no learnetcd that is watched.")
        if gate not in gates_of(place):
            raise unknown_name("gate", gate, gates_of(place))
        self._thread.do(self._attachment.gate, place, gate, do)


# --- one server -----------------------------------------------------------------------------------


def status_at(place: Place) -> Json | None:
    """The status that a server reports; None if it reports none now."""
    if place.trouble or not place.pages:
        return None
    try:
        status = (
            etcd_status.status_from(place.pages) if place.is_etcd else dict(place.pages[MEMBER])
        )
        view_of(status, {}).keyspace(0)  # can it be drawn?
    except (LookupError, TypeError, ValueError, AttributeError):
        place.trouble = "it says what this learnetcd can't read"
        return None
    return status


def held_at(place: Place, name: str) -> Iterator[Choice]:
    """The choices at the held gates of a server."""
    for gate, state in gates_of(place).items():
        if state.get("held"):
            count = state["waiting"]
            what = f"{count} wait, first {state['first']}" if count else "nothing waits yet"
            yield Choice(f"held: {name} {gate}: {what}", Waiting(place, gate), 0)


def gates_of(place: Place) -> Json:
    """The gates of a server by name; none of an etcd."""
    return dict(place.pages.get(MEMBER, {}).get("gates", {}))
