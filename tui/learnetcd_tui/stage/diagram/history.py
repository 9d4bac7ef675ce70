"""The rows of a view: those of the earlier beats, of its own beat, and of the pending messages."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import Literal

from learnetcd.stage import Beat, Client, Frame, StageView
from learnetcd.stage.run import Beats
from learnetcd.stage.sentence import Look, Noun
from learnetcd_tui.stage.diagram.model import Row
from learnetcd_tui.stage.diagram.rows import beat_rows, pending_rows

Age = Literal["now", "past", "faint"]

READABLE_BEATS = 2
"""This many beats before the current one are easy to read. Older ones are faint."""

BATCH = 8
MAX_BEATS = 3 * BATCH
MAX_CLIENTS = 3


class History:
    """The rows up to a view's beat. Earlier beats are fetched only if there is room for them."""

    def __init__(self, run: Beats, view: StageView) -> None:
        self._run = run
        self._beat = view.beat
        self._number = view.number
        self._earlier: list[Beat] = []
        """The beats that have been fetched, the latest first."""

    @cached_property
    def current(self) -> list[Row]:
        """The rows of the view's own beat."""
        return beat_rows(self._beat, shows_replies=self._beat.kind == "heartbeat")

    @cached_property
    def pending(self) -> list[Row]:
        """The rows of the messages that are under way."""
        return pending_rows(self._beat)

    @cached_property
    def evidence(self) -> tuple[tuple[str, Look | None], ...]:
        """What to fill, each with the color of the caption's noun for it, if that has one.

        If a caption is about requests and their responses, only the responses are filled.
        """
        beat = self._beat
        nouns = (part for part in beat.sentence if isinstance(part, Noun))
        looks = {element: noun.look for noun in nouns for element in noun.elements}
        pending = {f"message-{message.id}" for message in beat.after.messages}
        subjects = beat.subjects
        if pending & set(subjects):
            delivered = {f"message-{flight.message.id}" for flight in beat.flights} - pending
            subjects = tuple(id_ for id_ in subjects if id_ not in delivered or id_ in looks)
        return tuple((element, looks.get(element)) for element in subjects)

    @cached_property
    def clients(self) -> list[Client]:
        """The latest request of each client that has been active recently, by name."""
        if not self._earlier:
            self._fetch_batch()
        frames = [self._beat.after, self._beat.before]
        frames += (beat.before for beat in self._earlier[:BATCH])
        latest: dict[str, Client] = {}
        for frame in frames:
            for client in reversed(frame.clients):
                latest.setdefault(client.name, client)
        return sorted(list(latest.values())[:MAX_CLIENTS], key=lambda client: client.name)

    def clients_in(self, frame: Frame) -> list[Client]:
        """The latest requests as of one of the beat's frames, without those that it sends later."""
        sent = {client.id for client in self._beat.after.clients}
        sent -= {client.id for client in self._beat.before.clients}
        return [client for client in self.clients if client.id not in sent] + list(frame.clients)

    def earlier(self, count: int) -> list[tuple[Row, Age]]:
        """The last rows before the current beat. Equal rounds of heartbeats become one row."""
        rows: list[tuple[Row, Age]] = []
        distance = 0
        while len(rows) <= count and (distance < len(self._earlier) or self._fetch_batch()):
            age: Age = "past" if distance < READABLE_BEATS else "faint"
            for row in reversed(_cached_rows(_Same(self._earlier[distance]))):
                if rows and _is_same_round(row, rows[-1][0]):
                    later, later_age = rows.pop()
                    rows.append((replace(later, repeats=later.repeats + row.repeats), later_age))
                else:
                    rows.append((row, age))
            distance += 1
        return rows[:count][::-1]

    def _fetch_batch(self) -> bool:
        """Fetch some more beats, and return whether there were any."""
        last = self._number - len(self._earlier) - 1
        if last < 0 or len(self._earlier) >= MAX_BEATS:
            return False
        beats = self._run.beats(max(0, last - BATCH + 1), last)
        self._earlier += reversed(beats)
        return bool(beats)


@dataclass(frozen=True, eq=False)
class _Same:
    """A beat as the key of a cache. Hashing its frames would take longer than using them."""

    beat: Beat

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Same) and other.beat is self.beat

    def __hash__(self) -> int:
        return id(self.beat)


@lru_cache(maxsize=2 * MAX_BEATS)
def _cached_rows(key: _Same) -> list[Row]:
    return beat_rows(key.beat, shows_replies=False)


def _is_same_round(a: Row, b: Row) -> bool:
    def paths(row: Row) -> set[tuple[object, ...]]:
        return {(arrow.sender, arrow.receiver, arrow.ending) for arrow in row.arrows}

    return a.is_heartbeat and b.is_heartbeat and a.backdrop == b.backdrop and paths(a) == paths(b)
