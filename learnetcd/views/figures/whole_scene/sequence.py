"""Lays a scene out as a sequence diagram, row by row."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby

from learnetcd.stepping.stage import Beat, Frame
from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.diagram.model import UNDER_WAY, Arrow, DiagramRow, Divider, Note
from learnetcd.stepping.stage.diagram.order import lane_order
from learnetcd.stepping.stage.diagram.rows import ELECTION_MESSAGES
from learnetcd.stepping.stage.model import partitions_in
from learnetcd.stepping.stage.occurrences import Party
from learnetcd.views.figures.stage import colors
from learnetcd.views.figures.stage.colors import DIM, ENTRY, FAULT, INK, VOTE, WHITE
from learnetcd.views.figures.stage.stage_layout import PixelBox
from learnetcd.views.figures.svg import Markup
from learnetcd.views.figures.whole_scene import remarks
from learnetcd.views.figures.whole_scene.arrows import ANSWERS, DASHES, Stroke, draw_arrows
from learnetcd.views.figures.whole_scene.bands import (
    MAX_ROWS,
    Band,
    build_bands,
    parties,
    slanted_arrows,
)
from learnetcd.views.figures.whole_scene.lifelines import Lifelines
from learnetcd.views.figures.whole_scene.log_panels import add_logs, logs_differ
from learnetcd.views.figures.whole_scene.shapes import (
    SMALL_SIZE,
    cross,
    disk,
    line,
    rectangle,
    text,
    width_of,
)
from learnetcd.views.figures.whole_scene.sheet import MAX_HEIGHT, WIDTH, Sheet, Step
from learnetcd.views.figures.whole_scene.wording import Wording, network_words

ROW_HEIGHT = 12.5
NOTE_HEIGHT = 10.4
DISK_WIDTH = 8
FAN_SPREAD = 5.5
CLIENT_LANE = 0.6
"""As a fraction of a member's lane."""

NOTE_INKS = {"vote": VOTE, "committed": colors.COMMITTED, "fault": FAULT, "entry": ENTRY}
SOLID_NOTES = {"leader": (colors.LEADER, colors.ON_LEADER), "fault": (FAULT, WHITE)}
ARROW_INKS = dict.fromkeys(ELECTION_MESSAGES, VOTE) | dict.fromkeys(
    ("entry", "ack", "snapshot"), ENTRY
)
ON_DISK = ("saved", "voted")
"""A member sends its vote only after an fsync."""


def sequence_diagram(opening: Beat, steps: Sequence[Step]) -> Diagram:
    """Draw some steps, and abridge the longest until they fit on a page, if that is possible."""
    beats = [opening, *(step.beat for step in steps)]
    members = {member.id for beat in beats for member in beat.after.members}
    order = lane_order(members, partitions_in(beats))
    for max_rows in range(MAX_ROWS, 0, -2):
        diagram = Diagram(beats, build_bands(steps, order, max_rows), order)
        if diagram.sheet.y <= MAX_HEIGHT:
            break
    return diagram


class Diagram:
    """A finished sheet, and the places of its notes and arrows."""

    def __init__(self, beats: Sequence[Beat], bands: Sequence[Band], order: Sequence[int]) -> None:
        lanes = (party for band in bands for mark in band.marks for party in parties(mark))
        shares: dict[Party, float] = {lane: CLIENT_LANE for lane in lanes if isinstance(lane, str)}
        shares |= dict.fromkeys(order, 1)
        self.sheet = Sheet(margin=146 if sum(shares.values()) < 4 else 120)
        self.notes: dict[Note, PixelBox] = {}
        self.strokes: list[Stroke] = []
        self._lane_width = (WIDTH - self.sheet.margin) / sum(shares.values())
        self._x: dict[Party, float] = {}
        left = self.sheet.margin
        for lane, share in shares.items():
            self._x[lane] = left + share * self._lane_width / 2
            left += share * self._lane_width
        self._order = order
        self._middle = (self._x[order[0]] + self._x[order[-1]]) / 2
        self._end = beats[-1].after
        self._wording = Wording(beats)
        self._lifelines = Lifelines(self._x, self._end)
        self._slanted = dict(slanted_arrows(bands))
        self._left_at: dict[str, float] = {}
        """The height at which each slanted arrow begins."""

        self._add_head(beats[0].after)
        for previous, band in zip(beats, bands, strict=False):
            self._add_band(band, previous)
        self._add_foot()

    def _name(self, lane: Party) -> str:
        return lane if isinstance(lane, str) else self._end.name(lane)

    def _add_head(self, frame: Frame) -> None:
        sheet = self.sheet
        for condition in remarks.new_conditions(frame, None):
            sheet.add_remark(condition, ink=FAULT)
        for lane, x in self._x.items():
            sheet.shapes.append(text((x, sheet.y + 7), self._name(lane), size=9, bold=True))
        sheet.y += 11
        self._add_roles(frame)
        if any(isinstance(lane, str) for lane in self._x) or logs_differ(frame):
            add_logs(sheet, "at the start", frame, self._x, self._lane_width)
        self._lifelines.show_frame(frame, sheet.y)
        if faults := Backdrop.of(frame).describe_network(self._order):
            self._add_divider(faults, FAULT)

    def _add_roles(self, frame: Frame) -> None:
        for member in frame.members:
            has_term = frame.shows_terms and member.up and member.term and self._lane_width > 56
            words = f"{member.status}, term {member.term}" if has_term else member.status
            at = (self._x[member.id], self.sheet.y + 6)
            self.sheet.shapes.append(text(at, words, DIM, size=SMALL_SIZE))
        self.sheet.y += ROW_HEIGHT

    def _add_foot(self) -> None:
        sheet = self.sheet
        self._add_roles(self._end)
        kinds = {note.kind for note in self.notes}
        if "discarded" in kinds or ("saved" in kinds and logs_differ(self._end)):
            add_logs(sheet, "at the end", self._end, self._x, self._lane_width)
        sheet.key = self._lifelines.key() | sheet.key
        arrows = draw_arrows(self.strokes, sheet)
        sheet.finish([*self._lifelines.draw(), *arrows])

    def _add_band(self, band: Band, previous: Beat) -> None:
        beat = band.step.beat
        footnote = "(messages left out)" if band.is_abridged else ""
        with self.sheet.beside(band.step, footnote):
            for condition in remarks.new_conditions(beat.after, previous.after):
                self.sheet.add_remark(condition, self._middle, FAULT)
            for row in band.rows:
                # A leader sends during its fsync. The arrows begin below that note, to clear it.
                if not any(isinstance(mark, Note) and mark.kind == "saved" for mark in row.marks):
                    self._add_departures(min((mark.step for mark in row.marks), default=row.step))
                self._add_row(row, beat)
                self._add_own_votes(row)
            self._add_remarks(band, previous)
            self._add_departures(beat.last + 1)
        self._lifelines.show_frame(beat.after, self.sheet.y)

    def _add_remarks(self, band: Band, previous: Beat) -> None:
        """Write the author's new labels, and the tallies that fall short when it matters."""
        beat = band.step.beat
        notes = [mark for mark in band.marks if isinstance(mark, Note)]
        known = {(self._name(note.party), self._wording.of_note(note, beat)) for note in notes}
        known.update(remarks.author_labels(previous))
        labels = [label for label in remarks.author_labels(beat) if label not in known]
        is_failure = any(note.kind == "no-response" for note in notes)
        is_open = all(note.tone == "vote" or note.kind == "has-voted" for note in notes)
        is_told = is_failure or "majority" in beat.caption or (band.step.is_decisive and is_open)
        places = {self._name(lane): x for lane, x in self._x.items()}
        if is_told and not any(note.kind in ("elected", "committed") for note in notes):
            labels[:0] = remarks.open_tallies(beat.after)
        are_narrow = all(width_of(words) < self._lane_width - 8 for _, words in labels)
        top = self.sheet.y
        for name, words in labels:
            if are_narrow and len(dict(labels)) == len(labels):  # side by side
                self.sheet.y = top
            self.sheet.add_remark(words, places.get(name, self._middle))

    def _add_departures(self, before: int) -> None:
        """Begin the slanted arrows that left before a step of the simulator."""
        leaving = [id_ for id_, step in self._slanted.items() if step < before]
        if leaving := [id_ for id_ in leaving if id_ not in self._left_at]:
            self._left_at |= dict.fromkeys(leaving, self.sheet.y + 8)
            self.sheet.y += 13

    def _add_row(self, row: DiagramRow, beat: Beat) -> None:
        middle = self.sheet.y + ROW_HEIGHT / 2
        match row.marks:
            case () if row.waited_ms:
                self.sheet.add_remark(f"{row.waited_ms / 1000:.1f} s later", self._middle, DIM)
            case ():  # the roles change in the gap, so it interrupts all lines
                gap = PixelBox(self._middle, middle - 1, self._lane_width * len(self._order), 10)
                self.sheet.shapes.append(rectangle(gap, self.sheet.paper_at(middle)))
                self.sheet.add_remark("· · · and so on · · ·", self._middle, DIM)
            case (Divider() as divider,):
                self._add_divider(divider.text, FAULT if divider.is_fault else INK)
            case (Note(), *_):
                for note in row.marks:
                    assert isinstance(note, Note)
                    self._add_note(note, beat, is_alone=len(row.marks) == 1)
                self.sheet.y += ROW_HEIGHT
            case _:
                self._add_arrows(row)
                return  # an arrow may have been moved, along with its backdrop
        self._lifelines.show(row.backdrop, middle)

    def _add_own_votes(self, row: DiagramRow) -> None:
        """A candidate's vote for itself is no message, but its tally includes it."""
        notes = [mark for mark in row.marks if isinstance(mark, Note)]
        candidates = [note.party for note in notes if self._wording.is_candidacy(note)]
        words = "votes for itself" if len(candidates) == 1 or self._lane_width > 64 else "own vote"
        for party in candidates:
            self._add_box(self._x[party], words, WHITE, VOTE, bold=False, has_disk=True)
            self.sheet.sentences.append(f"{self._name(party)}: votes for itself.")
        if candidates:
            self.sheet.y += ROW_HEIGHT

    def _add_divider(self, description: str, ink: str) -> None:
        """Only words: a line across the lanes would seem to cut all of them."""
        words = network_words(description)
        self._add_box(self._middle, words, WHITE, ink, bold=True, stroke_dasharray="3 1.5")
        self.sheet.sentences.append(f"{words}.")
        self.sheet.y += ROW_HEIGHT

    def _add_note(self, note: Note, beat: Beat, *, is_alone: bool) -> None:
        words = self._wording.of_note(note, beat)
        self.sheet.sentences.append(f"{self._name(note.party)}: {words}.")
        has_disk = note.kind in ON_DISK
        room = self._lane_width - 7 - (DISK_WIDTH if has_disk else 0)
        if not is_alone and width_of(words) > room:
            fits = note.kind == "saved" and width_of(note.object) < room
            words = note.object if fits else note.short_text.strip("✓ ")
        tone = "plain" if note.kind == "confirmed-read" else note.tone  # the read may yet be wrong
        fill, ink = SOLID_NOTES.get(tone, (WHITE, NOTE_INKS.get(tone, INK)))
        bold = tone in SOLID_NOTES or note.kind == "committed"
        self.notes[note] = self._add_box(
            self._x[note.party], words, fill, ink, bold=bold, has_disk=has_disk
        )
        self._lifelines.follow(note)

    def _add_box(
        self,
        x: float,
        words: str,
        fill: str,
        ink: str,
        *,
        bold: bool,
        has_disk: bool = False,
        **style: str,
    ) -> PixelBox:
        sheet = self.sheet
        indent = DISK_WIDTH if has_disk else 0
        width = width_of(words, bold=bold) + indent + 6
        box = sheet.inside(PixelBox(x, sheet.y + ROW_HEIGHT / 2, width, NOTE_HEIGHT))
        sheet.shapes.append(rectangle(box, fill, ink, rx=2, **style))
        sheet.shapes.append(text((box.x + indent / 2, box.y), words, ink, bold=bold))
        sheet.obstacles.append(box)
        if has_disk:
            sheet.shapes.append(disk((box.x - width / 2 + 5.5, box.y), ink))
            sheet.key["written to disk"] = disk((2, 0))
        return box

    def _add_arrows(self, row: DiagramRow) -> None:
        """The messages of a broadcast fan out."""

        def reach(arrow: Arrow) -> float:
            return self._x[arrow.receiver] - self._x[arrow.sender]

        def side(arrow: Arrow) -> tuple[str, bool]:
            return str(arrow.sender), reach(arrow) > 0

        arrows = [mark for mark in row.marks if isinstance(mark, Arrow)]
        top = self.sheet.y + (4 if all(arrow.id in self._left_at for arrow in arrows) else 9.5)
        for _, fan in groupby(sorted(arrows, key=side), side):
            for rank, arrow in enumerate(sorted(fan, key=lambda one: abs(reach(one)))):
                y = top + rank * FAN_SPREAD
                self._add_arrow(arrow, self._left_at.get(arrow.id, top), y, row.backdrop)
                self.sheet.y = max(self.sheet.y, y + 3)

    def _add_arrow(self, arrow: Arrow, y1: float, y2: float, backdrop: Backdrop) -> None:
        x1, x2 = self._x[arrow.sender], self._x[arrow.receiver]
        walls = [x for x in self._lifelines.walls(backdrop) if min(x1, x2) < x < max(x1, x2)]
        gap = 2.4 if arrow.ending == "arrives" else 12
        x2 += gap if x2 < x1 else -gap
        label = self._wording.of_arrow(arrow)
        fate, key = "", self.sheet.key
        if arrow.ending == "lost":
            fate, key["lost"] = ", lost", cross((2, 0))
            if walls and isinstance(arrow.sender, int):
                x2 = min(walls, key=lambda x: abs(x - x1))
                if y2 - y1 < ROW_HEIGHT and abs(x2 - x1) < self._lane_width:
                    y2 = y1  # one cross for the whole broadcast
        elif arrow.ending in UNDER_WAY:
            fate = ", still on its way"
            key["an arrow that stops short is still on its way"] = Markup()
        if arrow.kind in ANSWERS:
            key["reply"] = line((-5, 0), (6, 0), INK, 0.8, DASHES)
        if arrow.kind == "ack":
            key["ack: “I have saved it”"] = Markup()
        ink = FAULT if arrow.id in self._wording.stale else ARROW_INKS.get(arrow.kind, INK)
        self.strokes.append(Stroke(arrow, ((x1, y1), (x2, y2)), label, ink))
        link = " to ".join(map(self._name, parties(arrow)))
        self.sheet.sentences.append(f"{link}: {label}{fate}.")
