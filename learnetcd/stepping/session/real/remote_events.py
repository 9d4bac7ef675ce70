"""Remote events: turns the trace events of running servers into a session's narration.

    {"kind": "EntryApplied", "sentence": "S8e9e applies entry 9: put x=1.", ...}      a step
    {"kind": "HeartbeatHeard", ...}               omitted: heartbeats would drown out the rest
    {"missed": 12}                                a step reporting that 12 events were lost

Each event becomes one step, in order of arrival, so events that happened on different servers
within a few milliseconds may appear out of order. Real request IDs have nineteen digits; they are
renumbered here, starting at c1.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from learnetcd.errors import UserError
from learnetcd.stepping.labels.label import pack_label
from learnetcd.stepping.labels.reported import parse_request
from learnetcd.stepping.session.views import ClientView, LandmarkView, Narration
from learnetcd.util.source_lookup import source_of
from learnetcd.util.text import printable

IGNORED_EVENTS = ("HeartbeatsSent", "HeartbeatHeard", "QuorumChecked")
MAX_STEPS = 5_000
"""The maximum number of events retained."""
MAX_CLIENTS = 40

Line = Mapping[str, Any]


class RemoteEvents:
    """The events of all servers, oldest first."""

    def __init__(self) -> None:
        self._steps: list[Narration] = []
        self._clients: dict[int, ClientView] = {}
        self._numbers: dict[int, int] = {}
        """Maps each real request ID to its short number."""

    def fork(self) -> RemoteEvents:
        """Return a copy that receives no new events, for replaying an attached session."""
        copy = RemoteEvents()
        copy._steps = list(self._steps)
        copy._clients = dict(self._clients)
        return copy

    @property
    def first(self) -> int:
        """The oldest step that is still retained."""
        return self._steps[0].step if self._steps else 0

    @property
    def length(self) -> int:
        """The number of the last step."""
        return self._steps[-1].step if self._steps else 0

    @property
    def now_ms(self) -> int:
        """The time of the last event, according to its server's clock."""
        return self._steps[-1].at_ms if self._steps else 0

    @property
    def clients(self) -> tuple[ClientView, ...]:
        """The latest requests, and their outcomes."""
        return tuple(self._clients.values())

    def between(self, first: int, last: int) -> tuple[Narration, ...]:
        """Return the steps in this range that are still retained."""
        discarded = self.length - len(self._steps)
        start = max(0, first - discarded - 1)  # steps count from 1
        stop = max(0, last - discarded)
        return tuple(self._steps[start:stop])

    def landmarks(self) -> tuple[LandmarkView, ...]:
        """Return the landmarks on the timeline."""
        return tuple(
            LandmarkView(sentence.step, sentence.at_ms, "commit", sentence.text)
            for sentence in self._steps
            if sentence.landmark
        )

    def add_event(self, line: Line, name: str, member: int) -> None:
        """Add a member's event as a step; raise `LookupError` or similar if it is malformed."""
        if "missed" in line:
            text = f"{name}'s event stream fell behind: {line['missed']} events are missing."
            self.add_sentence(text, member)
        elif line["kind"] not in IGNORED_EVENTS:
            self._track_client(line, name)
            self._add(self._to_narration(line, member))

    def add_sentence(self, sentence: str, member: int) -> None:
        """Add a locally generated sentence as a step."""
        self._add(self._to_narration({"sentence": sentence, "landmark": True}, member))

    def _add(self, step: Narration) -> None:
        self._steps.append(step)
        del self._steps[:-MAX_STEPS]

    def _to_narration(self, line: Line, member: int) -> Narration:
        text = printable(str(line["sentence"]))
        step = self.length + 1
        request_id = line.get("fields", {}).get("request_id")
        if request_id in self._numbers:
            text = text.replace(f"c{request_id}", f"c{self._numbers[request_id]}")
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
        if request_id is None:
            return
        number = self._numbers.setdefault(request_id, len(self._numbers) + 1)
        match line["kind"]:
            case "RequestReceived":
                text = f"{fields['request']} → {name}"
                label = parse_request(str(fields["request"]))
                self._clients[number] = ClientView(
                    number,
                    text,
                    "pending",
                    result="",
                    truth="",
                    packed_label=pack_label(label),
                    receiver=name,
                )
                self._clients.pop(number - MAX_CLIENTS, None)
            case "RequestAnswered" | "LocalReadAnswered":
                self._set_outcome(number, "done", str(fields["answer"]))
            case "RequestTimedOut":
                self._set_outcome(number, "unknown", "timed out: outcome unknown")
            case "WatchBegan":
                self._set_outcome(number, "watching", "")
            case "WatcherTold":
                self._set_outcome(number, "told", f"{fields['action']} {fields['key']}")
            case "WatchLost" | "RequestForgotten":
                self._set_outcome(number, "ended", "")

    def _set_outcome(self, number: int, outcome: str, result: str) -> None:
        known = self._clients.get(number)
        if known is not None:
            self._clients[number] = replace(known, outcome=outcome, result=result or known.result)


def symbol_if_defined(symbol: str) -> str:
    """Return `symbol` if our source defines it, else ""; the server's version may differ."""
    try:
        source_of(symbol)
    except UserError:
        return ""
    return symbol
