"""Draws the rows below the cards: what has happened, a line, and what is still under way.

In a scene, the rows of a beat have their final places from the start, and its animation only fills
them in. The user's own run scrolls as they appear, and starts a clean *page* with each action on a
quiet cluster.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.delays import EARLIER_TERM
from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow, DiagramRow, Divider, Note
from learnetcd.view_model.layout.diagram.order import lane_of
from learnetcd.view_model.layout.diagram.rows import REPLIES, SequenceDiagram
from learnetcd.view_model.layout.diagram.stories import is_action, reported_occurrences
from learnetcd.view_model.model import Beat, Frame, StageView
from learnetcd.view_model.model.occurrences import Change
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.diagram.lanes import Lanes
from learnetcd_tui.painters.diagram.pending import compact
from learnetcd_tui.painters.diagram.row import Emphasis, draw_row
from learnetcd_tui.painters.state import StageState

PENDING = "↓ sent, not yet delivered"
DOOMED = "↓ sent, but cannot arrive"
PARTLY_DOOMED = "↓ sent: ▷ on the way, ✕ cannot arrive"

RESERVED_ROWS = 2
"""The history leaves this much room for pending messages, so that it seldom has to move."""

CONTEXT_ROWS = 2
"""Pending messages share rows before they displace this many rows above the beat's own."""

MAX_UNANSWERED_ROWS = 2

READABLE_BEATS = 2
"""This many beats before the current one are easy to read, and so is all since the latest action
or timeout. Older ones are faint, unless the user has scrolled back to read them."""

TWO_PAGES_HEIGHT = 17
"""From this height on, the previous page stays in sight."""

SPACED_ROWS_PER_MEMBER = 7
"""With this much room, a whole write stays in sight although a blank row precedes each message."""

SHORT_LABEL = 6
"""A label of this length is not shortened, so its row does not depend on the other labels."""


class Viewport:
    """The rows of the diagram that are in sight."""

    def __init__(self, state: StageState, height: int, *, is_roomy: bool = False) -> None:
        self._state = state
        self._height = height
        beat = state.view.beat
        mark = state.selected_mark
        step = None
        if state.selected and mark:
            step = state.selected.index or beat.last
        diagram = state.history.diagram(height + (state.scrolled or 0), step)
        self._lit = diagram.chain(mark) if mark else frozenset()
        members = len(beat.after.members)
        self._is_spaced = is_roomy and height >= SPACED_ROWS_PER_MEMBER * members
        self._past = self._past_rows(diagram)
        self._last_faint = _last_faint_step(state.view, diagram)
        self._pending = self._fit_pending(diagram.pending, beat)
        self._room = self._room_above(self._pending)
        if height <= RESERVED_ROWS and not mark:  # only the newest rows fit
            sent = _sent_in(beat, diagram.pending)
            self._past += compact(sent, 1, state.history.order, beat.subjects)[:height]
            self._pending = []
            self._room = height
        if not mark and not state.scrolled:
            self._drop_side_losses()
            if beat.after.follows_requests:
                self._drop_future_rows()
        first = state.history.first_step_of_page
        keeps_page = is_roomy and height >= TWO_PAGES_HEIGHT
        if keeps_page:  # the earlier page stays in sight, but loses its colors
            self._last_faint = first - 1
        self._page_top = 0 if keeps_page else _first_row_of_page(self._past, first)
        self._top = self._resting_top(diagram)
        wanted = self._follow_selection() if state.scrolled is None else state.scrolled
        self.scrolled = max(0, min(wanted, self._top))
        """By how many rows it is scrolled back."""

    def draw(self, lanes: Lanes) -> list[Line]:
        """Draw exactly as many lines as it is high."""
        top = self._top - self.scrolled
        rows = [*self._past[top:], *self._pending]
        if len(rows) > self._height:
            later = f"↓ {len(rows) - self._height + 1} later rows"
            rows[self._height - 1 :] = [_line_with(later, rows[self._height - 1])]
        if any(self._lit & _ids(row) for row in self._past[:top]) and self._room > 2:
            rows[0] = _line_with("↑ earlier causes", rows[0])
        labels = frozenset(_long_labels(rows))
        lines = [self._draw(row, lanes, labels) for row in rows]
        lines += [self._draw_blank(lanes)] * (self._height - len(lines))
        return lines[: self._height]

    def _past_rows(self, diagram: SequenceDiagram) -> list[DiagramRow]:
        """The rows above the line. While one is selected, none is left out."""
        state = self._state
        rows = diagram.rows
        if not state.selected_mark:
            repeats = state.history.repeats(diagram) if state.view.is_own else set()
            rows = [row for row in rows if not (row.marks and _ids(row) <= repeats)]
            rows = list(_count_unanswered(rows))
        rows = list(_with_fewer_delays(rows))
        return list(_spaced(rows, state.history.order)) if self._is_spaced else rows

    def _drop_side_losses(self) -> None:
        """Leave out the lost messages that would push what the caption is about out of sight."""
        beat = self._state.view.beat
        essential = _count_essential_rows(self._past, beat)
        if essential > max(1, self._room):
            later = self._past[1 - essential :]
            self._past[1 - essential :] = (row for row in later if not _is_side_loss(row, beat))

    def _drop_future_rows(self) -> None:
        """A busy beat's empty rows would push out those that the caption is still about."""
        while len(self._past) > self._room and self._emphasis(self._past[-1]) is None:
            self._past.pop()

    def _resting_top(self, diagram: SequenceDiagram) -> int:
        """The first row in sight. It does not move back when the pending messages get fewer."""
        tops = [self._page_top, len(self._past) - self._room]
        if self._height > RESERVED_ROWS:
            for beat, pending in diagram.earlier_pending:
                drawn = sum(row.step <= beat.last for row in self._past)
                tops.append(drawn - self._room_above(self._fit_pending(pending, beat)))
        return max(tops)

    def _room_above(self, pending: Sequence[DiagramRow]) -> int:
        return max(0, self._height - max(len(pending), RESERVED_ROWS))

    def _fit_pending(self, rows: list[DiagramRow], beat: Beat) -> list[DiagramRow]:
        """The line, and the messages below it. They displace all but what the caption is about."""
        if not rows:
            return []
        state = self._state
        # A late message says why when it arrives, unless it would seem to count in the tally.
        rows = [row if row.delay == EARLIER_TERM else _without_delay(row) for row in rows]
        own = [row for row in self._past if beat.first <= row.step <= beat.last]
        spare = self._height - 1
        if not state.selected_message:
            share = max(self._height // 2, spare - len(own) - CONTEXT_ROWS)
            wanted = max(1, min(share, spare - _count_essential_rows(own, beat)))
            rows = compact(rows, wanted, state.history.order, beat.subjects)
        kept = [row for row in own if not _is_side_loss(row, beat)]
        room = max(1, spare - _count_essential_rows(kept, beat))
        sent = _sent_in(beat, rows)
        selected = state.selected_mark
        ranked = sorted(rows, key=lambda row: (selected not in _ids(row), row not in sent))
        shown = [row for row in rows if row in ranked[:room]]
        title = _title_of_pending(rows) + (" (↑↓ for more)" if len(rows) > room else "")
        return [_line_with(title, rows[0]), *shown]

    def _follow_selection(self) -> int:
        """How far to scroll back to show a selected row, with as many of its causes as fit."""
        lit = [y for y, row in enumerate(self._past) if self._lit & _ids(row)]
        if not lit or self._state.selected_message:
            return 0
        top = max(lit[0], lit[-1] - self._height + 2)
        return self._top - top

    def _draw(self, row: DiagramRow, lanes: Lanes, labels: frozenset[str]) -> Line:
        emphasis = self._emphasis(row)
        if emphasis is None:
            return self._draw_blank(lanes)
        if emphasis.progress < 1:
            row = row._replace(backdrop=_without_future_leaders(row.backdrop, self._state.frame))
        if any(_long_labels([row])):
            return draw_row(row, lanes, emphasis, labels)
        return draw_row(row, lanes, emphasis)

    def _emphasis(self, row: DiagramRow) -> Emphasis | None:
        """How to draw a row; None if the animation has not reached it."""
        state = self._state
        view = state.view
        if self._lit:
            lit = self._lit & _ids(row)
            selected = state.selected_mark if state.selected_mark in lit else ""
            return Emphasis("past" if state.scrolled else "faint", selected=selected, lit=lit)
        if self._pending and row is self._pending[0]:  # the line waits for a message below it
            is_needed = any(self._emphasis(below) for below in self._pending[1:])
            if not is_needed:
                return None
        if row.step < view.beat.first and not _is_pending(row):
            is_faint = 0 < row.step <= self._last_faint and not state.scrolled
            return Emphasis("faint") if is_faint else Emphasis("past", is_tinted=True)
        progress = 1.0
        if state.hops_played is not None:
            progress = min(1.0, state.hops_played - self._hop_of(row))
        # Arrows grow during their hop, and everything else appears at its end.
        grows = not row.marks or isinstance(row.marks[0], Arrow)
        if progress < 0 or (progress < 1 and (not grows or _is_instant_reply(row, view.beat))):
            return None
        evidence = state.history.evidence
        if view.beat.topic == "overwrite" and _is_about_new_entry(row):
            evidence = ()  # it has the index of the discarded entry, which the caption is about
        subjects = view.beat.subjects or _messages_of_focus(row, view.beat)
        return Emphasis("now", subjects, evidence, progress=progress)

    def _hop_of(self, row: DiagramRow) -> int:
        """The part of the animation in which a row appears. What a step sends follows it."""
        beat = self._state.view.beat
        if row.step < beat.first:
            return -1
        hops = beat.hops
        # The copies of a broadcast share a row. None may arrive later than its effect on a log.
        arrivals = [arrow.step for arrow in row.arrows if arrow.step >= beat.first]
        hop = bisect_left(hops, min([row.step, *arrivals]), key=lambda hop: hop.after.step)
        match row.marks:
            case (Arrow() as arrow, *_) if arrow.kind == "response" or not _has_ended(arrow):
                hop += 1
        return min(hop, len(hops) - 1)

    def _draw_blank(self, lanes: Lanes) -> Line:
        return draw_row(DiagramRow(Backdrop.of(self._state.frame)), lanes, Emphasis("now"))


def _first_row_of_page(rows: Sequence[DiagramRow], first_step: int) -> int:
    starts = (y for y, row in enumerate(rows) if row.step >= first_step and row.marks)
    return next(starts, len(rows)) if first_step else 0


def _title_of_pending(rows: Sequence[DiagramRow]) -> str:
    are_doomed = [arrow.ending == "doomed" for row in rows for arrow in row.arrows]
    if all(are_doomed):
        return DOOMED
    return PARTLY_DOOMED if any(are_doomed) else PENDING


def _last_faint_step(view: StageView, diagram: SequenceDiagram) -> int:
    last = view.stops[max(0, view.number - READABLE_BEATS - 1)].step
    for item in reversed(diagram.occurrences):
        if is_action(item) or (isinstance(item, Change) and item.kind == "timed-out"):
            return min(last, item.step - 1)
    return last


def _count_essential_rows(rows: Sequence[DiagramRow], beat: Beat) -> int:
    """How many of a beat's last rows it takes to show the events that its caption reports."""
    reported = {item.id for item in reported_occurrences(beat)}
    return next(
        (len(rows) - y for y, row in enumerate(rows) if _ids(row) & reported), len(rows[-1:])
    )


def _count_unanswered(rows: Sequence[DiagramRow]) -> Iterator[DiagramRow]:
    """A row for each of the many requests that a crash ends would push the crash out of sight."""

    def clients(row: DiagramRow) -> list[object]:
        notes = (mark for mark in row.marks if isinstance(mark, Note))
        return [(note.party, note.step) for note in notes if note.kind == "no-response"]

    for unanswered, group in groupby(rows, clients):
        equal = list(group)
        if unanswered and len(equal) > MAX_UNANSWERED_ROWS:
            notes = (mark for mark in equal[0].marks if isinstance(mark, Note))
            marks = (
                note._replace(words=note.short_text, object=f"×{len(equal)}") for note in notes
            )
            equal = [equal[0]._replace(marks=tuple(marks))]
        yield from equal


def _spaced(rows: Iterable[DiagramRow], order: Sequence[int]) -> Iterator[DiagramRow]:
    """What a message causes stays directly below it.

    A line with two heads uses the blank row to give its nearest receiver an arrow of its own.
    """
    above = None
    for row in rows:
        nearest: tuple[Arrow, ...] = ()
        if above and above.marks and row.marks and not isinstance(row.marks[0], Note):
            nearest = tuple(_nearest_of_shared(row.arrows, order))
            yield DiagramRow(row.backdrop if row.arrows else above.backdrop, row.step, nearest)
        yield row._replace(marks=tuple(mark for mark in row.marks if mark not in nearest))
        above = row


def _nearest_of_shared(arrows: Sequence[Arrow], order: Sequence[int]) -> Iterator[Arrow]:
    """The shortest arrow of each line that reaches two members."""

    def offset(arrow: Arrow) -> int:
        return lane_of(arrow.receiver, order) - lane_of(arrow.sender, order)

    lines: dict[object, list[Arrow]] = {}
    for arrow in arrows:
        if arrow.ending == "arrives":
            lines.setdefault((arrow.sender, offset(arrow) > 0), []).append(arrow)
    for line in lines.values():
        if len(line) == 2:
            yield min(line, key=lambda arrow: abs(offset(arrow)))


def _with_fewer_delays(rows: Iterable[DiagramRow]) -> Iterator[DiagramRow]:
    """A message says why it is late, unless the row above has just said so."""
    above = ""
    for row in rows:
        yield _without_delay(row) if above and row.delay == above else row
        above = row.delay


def _without_delay(row: DiagramRow) -> DiagramRow:
    return row._replace(marks=tuple(arrow._replace(delay="") for arrow in row.arrows))


def _sent_in(beat: Beat, pending: Sequence[DiagramRow]) -> list[DiagramRow]:
    """The rows of the messages that a beat has sent, or that its caption is about."""
    subjects = {subject.removeprefix("message-") for subject in beat.subjects}
    return [
        row
        for row in pending
        if any(arrow.step >= beat.first or arrow.id in subjects for arrow in row.arrows)
    ]


def _messages_of_focus(row: DiagramRow, beat: Beat) -> tuple[str, ...]:
    """The messages in a row that a beat's own members send or receive in that beat."""
    return tuple(
        f"message-{arrow.id}"
        for arrow in row.arrows
        if arrow.step >= beat.first and {arrow.sender, arrow.receiver}.intersection(beat.focus)
    )


def _without_future_leaders(backdrop: Backdrop, frame: Frame) -> Backdrop:
    """A late vote grows in a row below the election, before the picture has a winner."""
    leaders = {member.id for member in frame.members if member.role == "leader"}
    lines = (
        lifeline._replace(leads=lifeline.leads and lifeline.member in leaders)
        for lifeline in backdrop.lifelines
    )
    return backdrop._replace(lifelines=tuple(lines))


def _ids(row: DiagramRow) -> set[str]:
    return {mark.id for mark in row.marks}


def _is_side_loss(row: DiagramRow, beat: Beat) -> bool:
    lost = [arrow for arrow in row.arrows if arrow.ending == "lost"]
    return bool(lost) and all(f"message-{arrow.id}" not in beat.subjects for arrow in lost)


def _is_pending(row: DiagramRow) -> bool:
    return any(arrow.ending in UNDER_WAY for arrow in row.arrows)


def _is_about_new_entry(row: DiagramRow) -> bool:
    return any(isinstance(mark, Note) and mark.kind != "discarded" for mark in row.marks)


def _is_instant_reply(row: DiagramRow, beat: Beat) -> bool:
    """A reply without a flight shares the hop of its request, which has to arrive first."""
    flying = {flight.message.id for flight in beat.flights}
    replies = (arrow for arrow in row.arrows if arrow.kind in REPLIES and _has_ended(arrow))
    return any(arrow.id not in flying for arrow in replies)


def _has_ended(arrow: Arrow) -> bool:
    return arrow.ending in ("arrives", "lost")


def _long_labels(rows: Iterable[DiagramRow]) -> Iterator[str]:
    for mark in (mark for row in rows for mark in row.marks):
        match mark:
            case Arrow(label=label) | Note(object=label) if len(label) > SHORT_LABEL:
                yield label


def _line_with(text: str, below: DiagramRow) -> DiagramRow:
    """A line across the diagram that is not a part of the run."""
    return DiagramRow(below.backdrop, marks=(Divider("", 0, text, is_fault=False),))
