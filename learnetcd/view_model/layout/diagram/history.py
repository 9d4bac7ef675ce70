"""The history of a view: as many earlier beats as its diagram has room for."""

from bisect import bisect_left
from dataclasses import dataclass
from functools import cached_property, lru_cache

from learnetcd.view_model.layout.deferred_endings import defer_endings
from learnetcd.view_model.layout.diagram import stories
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.causes import condense
from learnetcd.view_model.layout.diagram.delays import SENT_EARLIER
from learnetcd.view_model.layout.diagram.notes import without_queuing
from learnetcd.view_model.layout.diagram.order import describe_move, lane_order
from learnetcd.view_model.layout.diagram.repeats import repeated_messages
from learnetcd.view_model.layout.diagram.rows import BeatSection, SequenceDiagram, build_diagram
from learnetcd.view_model.model import Beat, Client, Frame, StageView
from learnetcd.view_model.model.occurrences import Occurrence, Transit
from learnetcd.view_model.model.sentence import Look, Noun
from learnetcd.view_model.run import Beats

RECENT_BEATS = 8
"""A client keeps its lane for this many beats."""

FURTHER_BEATS = 32
"""How much further to look back for a row's causes, or for rows other than idle heartbeats."""

MAX_CLIENTS = 3

LONG_WAIT_OCCURRENCES = 24


class History:
    """What led up to a view's beat. Earlier beats are fetched only when they are needed."""

    def __init__(self, run: Beats, view: StageView) -> None:
        self._run = run
        self._view = view
        self._earlier: tuple[Beat, ...] = ()
        self._oldest = view.number + 1
        """The number of the first beat that has been fetched."""
        self._diagram: SequenceDiagram | None = None
        self.first_step_of_page = 0
        """The diagram's rows before this step are in sight only for a user who scrolls back."""

    def diagram(self, rows: int, selected_step: int | None = None) -> SequenceDiagram:
        """A diagram with at least this many rows, and with the causes of a step, if it has them."""
        oldest = self._view.number - max(rows + 2, RECENT_BEATS)  # nearly every beat has a row
        if selected_step is not None:
            selected = bisect_left(self._view.stops, selected_step, key=lambda stop: stop.step)
            oldest = min(oldest, selected - FURTHER_BEATS)
        diagram = self._diagram_from(oldest)
        visible = [*diagram.rows[-rows - 1 :], *diagram.pending]
        lacks_departure = any(row.delay == SENT_EARLIER for row in visible)
        if len(diagram.rows) <= rows or lacks_departure:
            return self._diagram_from(oldest - FURTHER_BEATS)
        return diagram

    def in_context(self, beat: Beat) -> Beat:
        """Add the words that earlier beats call for, unless `beat` stands in for the view's own."""
        if self._view.has_board_caption:  # it may be about another request than this beat's story
            return beat
        if beat is self._view.beat and self._view.is_own and not beat.board:
            return self._beat_in_context
        return beat

    @cached_property
    def _beat_in_context(self) -> Beat:
        self._fetch(self._view.number - stories.STORY_BEATS)
        return stories.in_context(self._view.beat, self._earlier)

    def repeats(self, diagram: SequenceDiagram) -> set[str]:
        """The messages that get no row when they arrive. One that had a caption keeps its row."""
        view = self._view
        captioned = [*(beat for beat in self._earlier if not beat.continues_round), view.beat]
        subjects = {subject for beat in captioned for subject in beat.subjects}
        stepped = {item.id for item in diagram.occurrences if item.step in view.single_steps}
        repeats = repeated_messages(diagram.occurrences) - stepped
        return {id_ for id_ in repeats if f"message-{id_}" not in subjects}

    @cached_property
    def order(self) -> tuple[int, ...]:
        """The members from left to right, for all rows and for the whole of the beat."""
        return self._order_in(self._view.beat.after)

    @cached_property
    def evidence(self) -> tuple[tuple[str, Look | None], ...]:
        """What to fill, each with the color of the caption's noun for it, if that has one.

        If a caption is about requests and their responses, only the responses are filled.
        """
        beat = self._view.beat
        nouns = (part for part in beat.sentence if isinstance(part, Noun))
        looks = {element: noun.look for noun in nouns for element in noun.elements}
        pending = {f"message-{message.id}" for message in beat.after.messages}
        subjects = beat.subjects
        if pending & set(subjects):
            delivered = {f"message-{item.id}" for item in beat.occurrences} - pending
            subjects = tuple(id_ for id_ in subjects if id_ not in delivered or id_ in looks)
        return tuple((element, looks.get(element)) for element in subjects)

    @cached_property
    def clients(self) -> list[Client]:
        """The latest request of each client that has been active recently, by name."""
        self._fetch(self._view.number - RECENT_BEATS)
        frames = [self._view.beat.after, self._view.beat.before]
        frames += (beat.before for beat in reversed(self._earlier[-RECENT_BEATS:]))
        latest: dict[str, Client] = {}
        for frame in frames:
            for client in reversed(frame.clients):
                latest.setdefault(client.name, client)
        return sorted(list(latest.values())[:MAX_CLIENTS], key=lambda client: client.name)

    def clients_in(self, frame: Frame) -> list[Client]:
        """The latest requests as of one of the beat's frames, without those that it sends later."""
        if not frame.shows_client:
            return []
        sent = {client.id for client in self._view.beat.after.clients}
        sent -= {client.id for client in self._view.beat.before.clients}
        return [client for client in self.clients if client.id not in sent] + list(frame.clients)

    def _order_in(self, frame: Frame) -> tuple[int, ...]:
        if self._view.lanes:
            return self._view.lanes
        beat = self._view.beat
        states = (beat.before, *(hop.after for hop in beat.hops))
        members = {member.id for state in states for member in state.members}
        # Lanes move only so that no arrow crosses a wall, and a board has no such arrows.
        return lane_order(members, [] if beat.board else [frame.groups])

    def _diagram_from(self, oldest: int) -> SequenceDiagram:
        self._fetch(oldest)
        if self._diagram is None:
            current = self._view.beat
            sections, last_beats = self._earlier_sections()
            sections.append(self._section(current, current.last))
            previous = self._order_in(current.before)
            move = describe_move(previous, self.order, Backdrop.of(current.after))
            beats = [*self._earlier, current]
            self._diagram = build_diagram(sections, [*last_beats, current], self.order, move)
            if self._view.is_own:
                self.first_step_of_page = stories.first_step_of_page(beats)
        return self._diagram

    def _earlier_sections(self) -> tuple[list[BeatSection], list[Beat]]:
        """A section for each earlier beat, or for all steps of a round, and its last beat."""
        sections: list[BeatSection] = []
        beats: list[Beat] = []
        for beat in self._earlier:
            # A single step can begin in the middle of a beat.
            section = self._section(beat, self._view.beat.first - 1)
            if beat.continues_round and sections:
                start = sections.pop()
                occurrences = without_queuing(start.occurrences + section.occurrences)
                section = start._replace(occurrences=occurrences)
                beats.pop()
            sections.append(section)
            beats.append(beat)
        return sections, beats

    def _fetch(self, oldest: int) -> None:
        oldest = max(0, oldest)
        if oldest < self._oldest:
            with defer_endings():  # rows have no captions
                beats = self._run.beats(oldest, self._oldest - 1)
            earlier = (beat for beat in beats if beat.first < self._view.beat.first)
            self._earlier = (*earlier, *self._earlier)
            self._oldest = oldest
            self._diagram = None

    def _section(self, beat: Beat, last: int) -> BeatSection:
        last = min(last, beat.last)
        single_steps = self._view.single_steps.intersection(range(beat.first, last + 1))
        return _build_section(_Same(beat), last, single_steps)


def condensed_occurrences(beat: Beat) -> tuple[Occurrence, ...]:
    """A beat's occurrences, in which a long wait has only one heartbeat of each kind."""
    if len(beat.occurrences) < LONG_WAIT_OCCURRENCES:
        return beat.occurrences
    return _build_section(_Same(beat), beat.last, frozenset()).occurrences


@dataclass(frozen=True, eq=False)
class _Same:
    """A beat as the key of a cache. Hashing its frames would take longer than using them."""

    beat: Beat

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Same) and other.beat is self.beat

    def __hash__(self) -> int:
        return id(self.beat)


@lru_cache(maxsize=128)
def _build_section(key: _Same, last: int, single_steps: frozenset[int]) -> BeatSection:
    def as_seen(item: Occurrence) -> Occurrence:
        """A message that the user has stepped is not routine, and neither is its reply."""
        if item.step in single_steps and isinstance(item, Transit):
            is_reply = item.phase == "sent" and item.kind == "heartbeat-reply"
            if is_reply or item.phase == "arrived":
                return item._replace(is_routine=False)
        return item

    beat = key.beat
    occurrences = condense(as_seen(item) for item in beat.occurrences if item.step <= last)
    backdrop = Backdrop.of(beat.before).including(beat.after)
    held = frozenset(message.id for message in beat.before.messages if message.held)
    return BeatSection(backdrop, beat.before.now_ms, tuple(occurrences), held)
