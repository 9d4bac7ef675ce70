"""Lays a sequence diagram out from the top down: its head, a band for each step, and its foot.

    add_head          the names and the roles
    start_lifelines
    add_band          once for each step: its caption, and its rows
    finish            the lifelines, the arrows and the key

`sheet.y` is the cursor: whatever is added goes there, and moves it down. Between these calls, the
caller may add parts of its own, such as the logs. Notes are drawn at once. Arrows are only recorded
as *strokes* until `finish`, because they must avoid notes that do not exist yet.

An arrow ends on its row. A *slanted* one begins higher up, where its message left. A `Step` is a
numbered step of the figure, whereas the `step` of a row or a mark is one of the simulator.
"""

from collections.abc import Mapping, Sequence
from itertools import groupby
from math import copysign

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.model import Arrow, DiagramRow, Divider, Mark, Note
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.occurrences import Party
from learnetcd.views.figures.images.board_layout import between
from learnetcd.views.figures.images.colors import DIM, FAULT, INK, VOTE
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence import remarks
from learnetcd.views.figures.sequence.arrows import (
    INKS,
    Stroke,
    arrow_key,
    describe_fate,
    draw_arrows,
    routed,
)
from learnetcd.views.figures.sequence.boxes import ROW_HEIGHT, Look, add_box, look_of
from learnetcd.views.figures.sequence.lanes import Lanes
from learnetcd.views.figures.sequence.lifelines import Lifelines
from learnetcd.views.figures.sequence.shapes import (
    rectangle,
    width_of,
    without_symbol,
)
from learnetcd.views.figures.sequence.sheet import Sheet
from learnetcd.views.figures.sequence.steps import Band, Step, parties
from learnetcd.views.figures.sequence.wording import Wording, network_words
from learnetcd.views.figures.svg import Point

FAN_SPREAD = 5.5
"""The vertical distance between the tips of a broadcast's arrows."""
ARRIVAL_GAP = 2.4
SHORTFALL = 12
"""How far from its receiver an arrow ends if it arrives, and if it does not."""
OWN_VOTE_WIDTH = 64
"""Lanes must be wider than this for "votes for itself" to stand side by side."""
DEPARTURE_HEIGHT = 13
DEPARTURE_OFFSET = 8
"""The height of a row in which slanted arrows begin, and how far below its top they do."""
LABELED_HEADROOM = 9.5
BARE_HEADROOM = 4
"""The room above a row's arrows if a label needs it, and if not."""


class Diagram:
    """Fills a sheet, and keeps the places of its marks."""

    def __init__(
        self, sheet: Sheet, lanes: Lanes, wording: Wording, slanted: Mapping[str, int], end: Frame
    ) -> None:
        """`slanted` maps the ID of each slanted arrow to the simulator's step in which it left."""
        self.sheet = sheet
        self.lanes = lanes
        self.names_bottom = 0.0
        self.boxes: dict[Note | Divider, PixelBox] = {}
        self.descriptions: dict[Mark, str] = {}
        self.strokes: list[Stroke] = []
        self.distance_to_go: float = SHORTFALL
        """How far from its receiver a message is while it is on its way."""
        self._wording = wording
        self._lifelines = Lifelines(lanes.x, end)
        self._slanted = slanted
        self._left_at: dict[str, float] = {}
        """The height at which each slanted arrow begins."""

    @property
    def has_open_arrows(self) -> bool:
        """Whether a slanted arrow has begun, and has yet to end."""
        return bool(self._left_at.keys() - {stroke.arrow.id for stroke in self.strokes})

    def add_head(self, frame: Frame) -> None:
        """Draw the conditions, names and roles before the first step."""
        for condition in remarks.new_conditions(frame, None):
            self.sheet.add_remark(condition, ink=FAULT)
        self.lanes.add_names()
        self.names_bottom = self.sheet.y
        self.lanes.add_roles(frame)

    def start_lifelines(self, frame: Frame) -> None:
        """Begin the lines below the head, and any partition."""
        self._lifelines.show_frame(frame, self.sheet.y)
        backdrop = Backdrop.of(frame)
        if backdrop.describe_network():
            self._add_network(backdrop)

    def add_band(self, band: Band, previous: Beat) -> None:
        """Draw a step beside its caption."""
        beat = band.step.beat
        with self.sheet.beside(band.step, band.footnote):
            x = self.lanes.middle
            if beat.kind == "action" and len(beat.focus) == 1 and not band.step.is_written:
                x = self.lanes.x.get(beat.focus[0], x)
            for condition in remarks.new_conditions(beat.after, previous.after):
                self.sheet.add_remark(condition, x, FAULT)
            for row in band.rows:
                # A leader sends during its fsync. The arrows begin below that note, to clear it.
                if not any(isinstance(mark, Note) and mark.kind == "saved" for mark in row.marks):
                    self._add_departures(min((mark.step for mark in row.marks), default=row.step))
                self._add_row(row, band.step)
            self._add_remarks(band, previous)
            self._add_departures(beat.last + 1)
        self._lifelines.show_frame(beat.after, self.sheet.y)

    def finish(self) -> None:
        """Draw the lifelines and the arrows, which avoid all that is there by now, and the key."""
        self.sheet.key = self._lifelines.key() | self.sheet.key
        self.strokes = list(routed(self.strokes, self.sheet.obstacles))
        arrows = draw_arrows(self.strokes, self.sheet)
        self.sheet.finish([*self._lifelines.draw(), *arrows])

    def _add_row(self, row: DiagramRow, step: Step) -> None:
        """Draw a row's marks. One without any is a wait, a fold's summary, or a gap."""
        beat = step.beat
        middle = self.sheet.y + ROW_HEIGHT / 2
        match row.marks:
            case (Arrow(), *_):
                self._add_arrows(row)
                # A row of arrows may have been moved from another moment. Its backdrop shows the
                # roles of that moment, so the lifelines must not follow it.
                return
            case (Note(), *_):
                notes = [mark for mark in row.marks if isinstance(mark, Note)]
                for side_by_side in self._arrange(notes, beat):
                    self._add_notes(side_by_side, beat)
            case (Divider() as divider,):
                self.boxes[divider] = self._add_network(row.backdrop, heals=divider.heals)
                self.descriptions[divider] = divider.text
            case () if row.waited_ms:
                self.sheet.add_remark(f"{row.waited_ms / 1000:.1f} s later", self.lanes.middle, DIM)
            case () if step.fold:
                self._add_summary(step.fold.summary)
            case ():
                self._add_gap(middle)
        self._lifelines.show(row.backdrop, middle)

    def _add_gap(self, y: float) -> None:
        """Interrupt all lines where rows are omitted, since roles may change in those."""
        lanes = self.lanes
        gap = PixelBox(lanes.middle, y - 1, lanes.width * len(lanes.members), 10)
        self.sheet.shapes.append(rectangle(gap, self.sheet.paper_at(y)))
        self.sheet.add_remark("· · · and so on · · ·", lanes.middle, DIM)

    def _add_summary(self, lines: Sequence[str]) -> None:
        """A box across all lanes, which stands for many rows."""
        sheet = self.sheet
        top = sheet.y + 1
        behind = len(sheet.shapes)
        sheet.y += 4
        for words in lines:
            sheet.add_remark(words, (sheet.margin + sheet.width) / 2)
        box = between(sheet.margin, top, sheet.width - 1, sheet.y + 3)
        outline = rectangle(box, sheet.paper_at(top), DIM, rx=3, stroke_dasharray="1 1.5")
        sheet.shapes.insert(behind, outline)
        sheet.y += 6

    def _add_network(self, backdrop: Backdrop, *, heals: bool = False) -> PixelBox:
        """Describe the network in a box. A line across the lanes would seem to cut them all."""
        words = network_words(backdrop, self.lanes.members, heals=heals)
        look = Look(FAULT if backdrop.cuts else INK, is_bold=True, dashes="3 1.5")
        x = self.lanes.middle
        if backdrop.cuts and not backdrop.describe_partition(self.lanes.members):
            # On another member's line, a cut link would seem to be that member's.
            ends = sorted(self.lanes.x.get(member, x) for link in backdrop.cuts for member in link)
            x = min(ends, key=lambda end: round(abs(end - self.lanes.middle)))
        box = add_box(self.sheet, x, words, look)
        self.sheet.sentences.append(f"{words}.")
        self.sheet.y += ROW_HEIGHT
        return box

    def _arrange(self, notes: list[Note], beat: Beat) -> list[list[Note]]:
        """Divide notes into rows. They share one if each fits its lane, or may be abbreviated."""

        def fits(note: Note) -> bool:
            return self._look(note).fits(self._wording.of_note(note, beat), self.lanes.width)

        if self._wording.abbreviates or all(map(fits, notes)):
            return [notes]
        return [[note] for note in notes]

    def _look(self, note: Note) -> Look:
        return look_of(note, has_disk=self._wording.is_on_disk(note))

    def _add_notes(self, notes: Sequence[Note], beat: Beat) -> None:
        """Draw one row of notes, and shorten those that would run into their neighbors."""
        for note in notes:
            words = self._wording.of_note(note, beat)
            self._describe(note, f"{self.lanes.names[note.party]}: {words}")
            self.sheet.glosses.update(self._wording.glosses(note))
            look = self._look(note)
            if len(notes) > 1 and not look.fits(words, self.lanes.width):
                words = without_symbol(note.short_text)
                if note.kind == "saved" and look.fits(note.object, self.lanes.width):
                    words = note.object  # the disk's symbol stands for the verb
            self.boxes[note] = add_box(self.sheet, self.lanes.x[note.party], words, look)
            self._lifelines.follow(note)
        self.sheet.y += ROW_HEIGHT
        if candidates := [note.party for note in notes if self._wording.is_candidacy(note)]:
            self._add_own_votes(candidates)

    def _add_own_votes(self, candidates: Sequence[Party]) -> None:
        """Note each candidate's vote for itself, which has no arrow but counts in its tally."""
        has_room = len(candidates) == 1 or self.lanes.width > OWN_VOTE_WIDTH
        words = "votes for itself" if has_room else "own vote"
        look = Look(VOTE, has_disk=self._wording.votes_are_saved)
        for party in candidates:
            add_box(self.sheet, self.lanes.x[party], words, look)
            self.sheet.sentences.append(f"{self.lanes.names[party]}: votes for itself.")
        self.sheet.y += ROW_HEIGHT

    def _add_remarks(self, band: Band, previous: Beat) -> None:
        """Write the tallies that fall short, if they matter, and the author's new labels."""
        beat = band.step.beat
        known = {
            (self.lanes.names[note.party], self._wording.of_note(note, beat)) for note in band.notes
        }
        known.update(remarks.author_labels(previous))
        labels = [*remarks.open_tallies(beat.after)] if band.shows_tallies else []
        labels += (label for label in remarks.author_labels(beat) if label not in known)
        are_narrow = all(width_of(words) < self.lanes.width - 8 for _, words in labels)
        share_a_row = are_narrow and len(dict(labels)) == len(labels)
        top = self.sheet.y
        for name, words in labels:
            if share_a_row:
                self.sheet.y = top
            self.sheet.add_remark(words, self.lanes.x_of_name(name))

    def _add_departures(self, before_step: int) -> None:
        """Begin the slanted arrows that left before a step of the simulator."""

        def row_of(id_: str) -> int:
            """A crowded figure has one row for all, and any other has one for each step."""
            return 0 if self._wording.abbreviates else self._slanted[id_]

        due = (id_ for id_, step in self._slanted.items() if step < before_step)
        leaving = [id_ for id_ in due if id_ not in self._left_at]
        for _, ids in groupby(leaving, row_of):
            self._left_at |= dict.fromkeys(ids, self.sheet.y + DEPARTURE_OFFSET)
            self.sheet.y += DEPARTURE_HEIGHT

    def _add_arrows(self, row: DiagramRow) -> None:
        """Place a row's arrows. A broadcast fans out on each side, with the shortest on top."""

        def reach(arrow: Arrow) -> float:
            return self.lanes.x[arrow.receiver] - self.lanes.x[arrow.sender]

        def side(arrow: Arrow) -> tuple[str, bool]:
            return str(arrow.sender), reach(arrow) > 0

        arrows = [mark for mark in row.marks if isinstance(mark, Arrow)]
        # A slanted arrow has its label where it begins.
        are_slanted = all(arrow.id in self._left_at for arrow in arrows)
        top = self.sheet.y + (BARE_HEADROOM if are_slanted else LABELED_HEADROOM)
        for _, fan in groupby(sorted(arrows, key=side), side):
            for rank, arrow in enumerate(sorted(fan, key=lambda arrow: abs(reach(arrow)))):
                y = top + rank * FAN_SPREAD
                start = (self.lanes.x[arrow.sender], self._left_at.get(arrow.id, top))
                self._add_arrow(arrow, start, self._end_of(arrow, start, y, row.backdrop))
                self.sheet.y = max(self.sheet.y, y + 3)

    def _end_of(self, arrow: Arrow, start: Point, y: float, backdrop: Backdrop) -> Point:
        """An arrow ends at its receiver, short of it, or at the first wall in its way."""
        start_x, start_y = start
        x = self.lanes.x[arrow.receiver]
        if arrow.ending == "lost" and isinstance(arrow.sender, int):
            left, right = sorted((start_x, x))
            if walls := [wall for wall in self._lifelines.walls(backdrop) if left < wall < right]:
                wall = min(walls) if x > start_x else max(walls)
                if y - start_y < ROW_HEIGHT and abs(wall - start_x) < self.lanes.width:
                    return wall, start_y  # one cross for the whole broadcast
                return wall, y
        gap = {"arrives": ARRIVAL_GAP, "lost": SHORTFALL}.get(arrow.ending, self.distance_to_go)
        return x + copysign(gap, start_x - x), y

    def _add_arrow(self, arrow: Arrow, start: Point, end: Point) -> None:
        """Record a stroke for `finish` to draw, and what the key must explain about it."""
        label = self._wording.of_arrow(arrow)
        ink = FAULT if arrow.id in self._wording.stale else INKS.get(arrow.kind, INK)
        self.strokes.append(Stroke(arrow, (start, end), label, ink))
        self.sheet.key.update(arrow_key(arrow))
        self.sheet.glosses.update(self._wording.glosses(arrow))
        link = " to ".join(self.lanes.names[party] for party in parties(arrow))
        self._describe(arrow, f"{link}: {label}{describe_fate(arrow)}")

    def _describe(self, mark: Mark, words: str) -> None:
        """Record a mark in words, for a reader who cannot see the figure."""
        self.descriptions[mark] = words
        self.sheet.sentences.append(words if words.endswith("?") else f"{words}.")
