"""Remote events: the trace events of running servers, as the story of a session.

    {"kind": "EntryApplied", "sentence": "S8e9e applies entry 9: put x=1.", ...}      a step
    {"kind": "HeartbeatHeard", ...}               left out: heartbeats would hide all else
    {"missed": 12}                                a step that says that 12 events are missing

Each event is one step, in the order of arrival. So two events of different servers that happened
within a few milliseconds may be in the wrong order. Real request ids have nineteen digits; here the
first request is c1.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from learnetcd.errors import UserError
from learnetcd.session.sources import source_of
from learnetcd.session.views import ClientView, LandmarkView, Narration
from learnetcd.text import printable

QUIET = ("HeartbeatsSent", "HeartbeatHeard", "QuorumChecked")
MOST_STEPS = 5_000
"""Events that are kept."""
MOST_CLIENTS = 40

Line = Mapping[str, Any]


class RemoteEvents:
    """The events of all servers, the newest last."""

    def __init__(self) -> None:
        """Start without events."""
        self._steps: list[Narration] = []
        self._clients: dict[int, ClientView] = {}
        self._numbers: dict[int, int] = {}
        """By real request id: its number here."""

    def fork(self) -> RemoteEvents:
        """A copy that does not grow: the past of an attached session."""
        copy = RemoteEvents()
        copy._steps, copy._clients = list(self._steps), dict(self._clients)
        return copy

    @property
    def first(self) -> int:
        """The first step that is still known."""
        return self._steps[0].step if self._steps else 0

    @property
    def length(self) -> int:
        """The number of the last step."""
        return self._steps[-1].step if self._steps else 0

    @property
    def now_ms(self) -> int:
        """The time of the last event, by the clock of its server."""
        return self._steps[-1].at_ms if self._steps else 0

    @property
    def clients(self) -> tuple[ClientView, ...]:
        """The latest requests, and their outcomes."""
        return tuple(self._clients.values())

    def between(self, first: int, last: int) -> tuple[Narration, ...]:
        """The steps of this range that are still known."""
        known = self.length - len(self._steps)
        return tuple(self._steps[max(0, first - known - 1) : max(0, last - known)])

    def landmarks(self) -> tuple[LandmarkView, ...]:
        """The marks of the timeline."""
        return tuple(
            LandmarkView(one.step, one.at_ms, "commit", one.text)
            for one in self._steps
            if one.landmark
        )

    def take(self, line: Line, name: str, member: int) -> None:
        """Make a step of a member's event; a `LookupError` or the like if it can't be read."""
        if "missed" in line:
            said = f"{name} was faster than its event stream: {line['missed']} events are missing."
            self.say(said, member)
        elif line["kind"] not in QUIET:
            self._note_client(line, name)
            self._add(self._told(line, member))

    def say(self, sentence: str, member: int) -> None:
        """Make a step of a sentence of our own."""
        self._add(self._told({"sentence": sentence, "landmark": True}, member))

    def _add(self, step: Narration) -> None:
        self._steps.append(step)
        del self._steps[:-MOST_STEPS]

    def _told(self, line: Line, member: int) -> Narration:
        text, step = printable(str(line["sentence"])), self.length + 1
        request = line.get("fields", {}).get("request_id")
        if request in self._numbers:
            text = text.replace(f"c{request}", f"c{self._numbers[request]}")
        return Narration(
            step=step,
            at_ms=int(line.get("at_ms", 0)),
            member=member,
            text=text,
            citation=str(line.get("citation", "")),
            source=known_here(str(line.get("source", ""))),
            landmark=bool(line["landmark"]),
            event_id=(member, step, 1),
            aside=bool(line.get("aside", False)),
        )

    def _note_client(self, line: Line, name: str) -> None:
        """Keep the requests with their outcomes."""
        fields = line.get("fields", {})
        request = fields.get("request_id")
        if request is None:
            return
        number = self._numbers.setdefault(request, len(self._numbers) + 1)
        match line["kind"]:
            case "RequestReceived":
                text = f"{fields['request']} → {name}"
                self._clients[number] = ClientView(number, text, "pending", "", "")
                self._clients.pop(number - MOST_CLIENTS, None)
            case "RequestAnswered" | "LocalReadAnswered":
                self._note_outcome(number, "done", str(fields["answer"]))
            case "RequestTimedOut":
                self._note_outcome(number, "unknown", "timed out: it may have happened")
            case "WatchBegan":
                self._note_outcome(number, "watching", "")
            case "WatcherTold":
                self._note_outcome(number, "told", f"{fields['action']} {fields['key']}")
            case "WatchLost" | "RequestForgotten":
                self._note_outcome(number, "ended", "")

    def _note_outcome(self, number: int, outcome: str, result: str) -> None:
        known = self._clients.get(number)
        if known is not None:
            self._clients[number] = replace(known, outcome=outcome, result=result or known.result)


def known_here(symbol: str) -> str:
    """A symbol of learnetcd's source; empty if a server of another version names an unknown one."""
    try:
        source_of(symbol)
    except UserError:
        return ""
    return symbol
