"""Remote events: turns the trace events of running servers into a session's narration.

    {"kind": "EntryApplied", "sentence": "S8e9e applies entry 9: put x=1.", ...}      a step

Each event becomes one step, which also holds the state of all members after it. Real request IDs
have nineteen digits; they are renumbered here, starting at c1.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any

from learnetcd.errors import UserError
from learnetcd.stepping.labels.reported import parse_request
from learnetcd.stepping.session.real.member_status import with_names
from learnetcd.stepping.session.views import ClientView, LandmarkView, MemberView, Narration
from learnetcd.util.source_lookup import source_of
from learnetcd.util.text import printable
from learnetcd.view_model.labels.label import pack_label

MAX_STEPS = 3_000
"""The maximum number of events retained."""
MAX_CLIENTS = 40
OUTCOMES = {"done": "done", "rejected": "refused", "refused": "refused"}
"""By the first word of a response."""

Line = Mapping[str, Any]


@dataclass(frozen=True, slots=True, eq=False)
class RemoteStep:
    """An event, and the cluster after it."""

    narration: Narration
    line: Line
    members: tuple[MemberView, ...]
    clients: tuple[ClientView, ...]
    client: ClientView | None
    """The request that the event is about."""

    @property
    def number(self) -> int:
        """Steps count from 1."""
        return self.narration.step

    @property
    def kind(self) -> str:
        """The name of the event."""
        return str(self.line["kind"])

    @property
    def fields(self) -> Line:
        """The event's own data."""
        return dict(self.line.get("fields", {}))

    def member(self, member_id: int) -> MemberView | None:
        """The state of a member, if it is known."""
        return next((member for member in self.members if member.id == member_id), None)


class RemoteEvents:
    """The latest events of all servers."""

    def __init__(self) -> None:
        self.steps: list[RemoteStep] = []
        """Oldest first."""
        self._clients: dict[int, ClientView] = {}
        """The latest requests, by their real IDs."""
        self._request_count = 0

    def fork(self) -> RemoteEvents:
        """Return a copy that receives no new events."""
        copy = RemoteEvents()
        copy.steps = list(self.steps)
        copy._clients = dict(self._clients)
        return copy

    @property
    def first(self) -> int:
        """The oldest step that is still retained."""
        return self.steps[0].number if self.steps else 0

    @property
    def length(self) -> int:
        """The number of the last step."""
        return self.steps[-1].number if self.steps else 0

    @property
    def now_ms(self) -> int:
        """The time of the last event."""
        return self.steps[-1].narration.at_ms if self.steps else 0

    @property
    def clients(self) -> tuple[ClientView, ...]:
        """The latest requests, and their outcomes."""
        return tuple(self._clients.values())

    def at(self, number: int) -> RemoteStep:
        """A step, or the nearest one that is retained."""
        return self.steps[max(0, min(number, self.length) - self.first)]

    def between(self, first: int, last: int) -> tuple[Narration, ...]:
        """Return the steps in this range that are still retained."""
        start = max(0, first - self.first)
        stop = max(0, last - self.first + 1)
        return tuple(step.narration for step in self.steps[start:stop])

    def landmarks(self) -> tuple[LandmarkView, ...]:
        """Return the landmarks on the timeline."""
        return tuple(
            LandmarkView(sentence.step, sentence.at_ms, "commit", sentence.text)
            for sentence in self.between(self.first, self.length)
            if sentence.landmark
        )

    def add_event(
        self, line: Line, name: str, member: int, members: tuple[MemberView, ...] = ()
    ) -> None:
        """Add a member's event as a step; raise `LookupError` or similar if it is malformed."""
        self._track_client(line, name)
        client = self._clients.get(line.get("fields", {}).get("request_id"))
        narration = self._to_narration(line, member, members)
        self.steps.append(RemoteStep(narration, line, members, self.clients, client))
        del self.steps[:-MAX_STEPS]

    def update_members(self, members: tuple[MemberView, ...]) -> None:
        """Add to the last step what only a status tells, such as the timers."""
        self.steps[-1] = replace(self.steps[-1], members=members)

    def _to_narration(self, line: Line, member: int, members: Sequence[MemberView]) -> Narration:
        names = {view.id: view.name for view in members}
        text = with_names(printable(str(line["sentence"])), names)
        step = self.length + 1
        request_id = line.get("fields", {}).get("request_id")
        if request_id in self._clients:
            text = text.replace(f"c{request_id}", f"c{self._clients[request_id].id}")
        elif request_id:
            text = text.replace(f"request c{request_id}", "an earlier request")
        return Narration(
            step=step,
            at_ms=int(line.get("at_ms", 0)),
            member=member,
            text=text,
            citation=str(line.get("citation", "")),
            source=symbol_if_defined(str(line.get("source", ""))),
            landmark=bool(line["landmark"]),
            event_id=(member, step, 1),
            aside=bool(line.get("aside", False)),
        )

    def _track_client(self, line: Line, name: str) -> None:
        """Track requests and their outcomes."""
        fields = line.get("fields", {})
        request_id = fields.get("request_id")
        match line["kind"]:
            case "RequestReceived":
                self._add_client(request_id, printable(str(fields["request"])), name)
            case "RequestAnswered" | "LocalReadAnswered":
                verdict, _, result = printable(str(fields["answer"])).partition(", ")
                outcome = OUTCOMES.get(verdict, "unknown")
                self._set_outcome(request_id, outcome, result or verdict)
            case "RequestTimedOut":
                self._set_outcome(request_id, "unknown", "timed out")
            case "WatchBegan":
                self._set_outcome(request_id, "watching", "")
            case "WatcherTold":
                self._set_outcome(request_id, "told", f"{fields['action']} {fields['key']}")
            case "WatchLost":
                self._set_outcome(request_id, "ended", "watch lost")
            case "RequestForgotten":
                self._set_outcome(request_id, "unknown", "client left")
            case "Skipped" | "Unreachable":
                for request_id, client in self._clients.items():
                    if client.receiver == name and client.outcome == "pending":
                        self._set_outcome(request_id, "unknown", "not seen")

    def _add_client(self, request_id: int, request: str, name: str) -> None:
        self._request_count += 1
        self._clients[request_id] = ClientView(
            self._request_count,
            f"{request} → {name}",
            "pending",
            result="",
            truth="",
            packed_label=pack_label(parse_request(request)),
            receiver=name,
        )
        if len(self._clients) > MAX_CLIENTS:
            del self._clients[next(iter(self._clients))]

    def _set_outcome(self, request_id: int, outcome: str, result: str) -> None:
        if known := self._clients.get(request_id):
            self._clients[request_id] = replace(known, outcome=outcome, result=result)


@lru_cache(maxsize=256)
def symbol_if_defined(symbol: str) -> str:
    """Return `symbol` if our source defines it, else ""; the server's version may differ."""
    try:
        source_of(symbol)
    except UserError:
        return ""
    return symbol
