"""The texts of a map: titles in the borders, and contents in the lines that the tiles leave.

The `Places` of a board's frames go in, and a list of `Word`s comes out, each a line of text with
its font and its position in cells. Renderers only draw them, so they all show the same words.

    Typesetter(places).words    # [..., Word(font="heading", y=0, text="inside S1 (leader)"), ...]
"""

from collections.abc import Sequence
from dataclasses import replace
from textwrap import wrap
from typing import Literal, NamedTuple

from learnetcd.view_model.labels import Label, fit_label, width_in_cells
from learnetcd.view_model.layout.member_map.places import Places
from learnetcd.view_model.layout.member_map.wires import QUEUE, Area, Link
from learnetcd.view_model.model.board import (
    AuthorNote,
    BoardRow,
    FaultText,
    Holding,
    Item,
    StepVerb,
    Text,
    Tone,
)

Font = Literal["title", "heading", "prose", "code", "item", "rule", "message", "badge", "label"]

MEMORY = ("memory: lost in a crash", "memory")
DISK = ("disk: survives a crash", "disk")
"""Each in its longest form first."""

NO_BREAK = "\N{NO-BREAK SPACE}"
REPLAY = "replay"
NAME_WIDTH = 5
"""The cells for the name of a peer's part."""

MESSAGES: dict[StepVerb | None, str] = {
    "append": "entry",
    "forward": "write",
    "fsync": "ack ✓",
    "commit": "commit",
    "ask": "ask",
    "confirm": "yes",
}
"""What a step sends to another member. An ack that is still in flight is a tile."""

ROADS = {
    Link("HTTP server", "Raft"): "propose",
    Link("Raft", "WAL"): "fsync",
    Link("Raft", "store"): "apply",
    Link("store", "HTTP server"): "result",
    Link("store", "snapshot"): "save",
}
ROAD = "road"
"""The owner of a word on an idle wire."""


class Word(NamedTuple):
    """One line of text."""

    owner: str
    """The ID of its row or its arrow, if it has one."""
    font: Font
    x: int
    y: int
    width: int
    text: str
    tone: Tone
    term: int = 0
    """For an entry, its term."""


class Typesetter:
    """Places all the words of one map."""

    def __init__(self, places: Places) -> None:
        self._places = places
        self._labels = places.board.labels
        self._has_queue = any(row.id == QUEUE for row in places.board.rows)
        self.words: list[Word] = []
        self._footnotes: list[Text] = []
        for row in places.board.rows:
            if row.holds and row.id == QUEUE:
                self._add_queue(row.holds)
            elif row.holds:
                self._add_part(row, row.holds)
            elif row in places.peers:
                self._add_peer(row)
            elif row not in places.clients:  # an author has labeled something that is not there
                self._add_notes(row, row.notes, 0, [])
        if len(places.clients) > 1:
            self._add_clients(places.clients)
        else:
            self._add_client(places.clients[0])
        self._add_heading()
        self._add_disk_line()
        self._add_footnote()
        self._add_messages()
        board = places.board
        is_at_rest = board.verbs == {"result"} or not (board.tiles or board.request)
        if is_at_rest and places.heights.gap > 1:
            self._name_roads()

    def _add_heading(self) -> None:
        places = self._places
        member, title = places.member, places.server.group
        x = member.middle - (len(title) - 1) // 2
        if places.board.is_replay:
            x = max(member.left + 2 + len(REPLAY) + 3, x)
            self._put("", "badge", Text(REPLAY, "active"), member.left + 2, 0, member.right)
        self._put("", "heading", Text(title), x, 0, member.right)

    def _add_disk_line(self) -> None:
        places = self._places
        member, gap = places.member, places.heights.gap
        if gap < 2:  # the steps have the middle, and without a gap, the titles have the left
            x = member.left + 3 if gap else member.middle - 2
            self._put(ROAD, "prose", Text("↓ disk", "muted"), x, places.disk_line, member.right)
            return
        first = places.frames[places.raft.id].right  # the wire back from the WAL is left of it
        last = places.frames[places.store.id].middle - 5
        form = gap == 2 or last - first < len(MEMORY[0])
        labels = {-1: MEMORY[form], 1: DISK[form]}
        if gap == 2 and self._has_queue:  # it reaches down to that line
            del labels[-1]
        for shift, text in labels.items():
            x, y = max(first, member.middle - (len(text) - 1) // 2), places.disk_line + shift
            self._put("", "prose", Text(text, "muted"), x, y, member.right)

    def _add_footnote(self) -> None:
        """A fault or an author's note that has no room in its box."""
        member = self._places.member
        if notes := self._footnotes:
            text = Text("; ".join(note.text for note in notes), notes[0].tone)
            self._put("", "prose", text, member.left + 2, member.bottom, member.right - 1)

    def _add_messages(self) -> None:
        """Name what has last traveled on each wire between two members."""
        places = self._places
        for link, arrow in places.arrows.items():
            text = arrow.label or MESSAGES.get(places.verbs.get(arrow.source), "")
            if text and places.is_network(link):
                for area in places.beside_peer(link, len(text)):
                    self._put(arrow.id, "message", Text(text), area.left, area.top, area.right + 1)

    def _name_roads(self) -> None:
        """At rest, the wires say what they are for."""
        places = self._places
        for link in places.roads:
            if (verb := ROADS.get(link)) and not (self._has_queue and verb == "apply"):
                area = places.on_wire(link, len(verb) + 2)
                self._put(ROAD, "prose", Text(verb, "muted"), area.left + 1, area.top, area.right)

    def _add_queue(self, holds: Holding) -> None:
        """The oldest entry is on the wire, and the others line up below it."""
        places = self._places
        raft, store = places.frames[places.raft.id], places.frames[places.store.id]
        channel = Area(raft.right + 1, raft.lane(0), store.left - 1, raft.bottom)
        title = QUEUE if channel.width >= len(QUEUE) + 2 else "queue"
        if not holds.items:
            title = title if channel.width < len("queue: empty") + 2 else "queue: empty"
        x = channel.middle - (len(title) - 1) // 2
        tone: Tone = "plain" if holds.items else "muted"
        self._put(QUEUE, "prose", Text(title, tone), x, channel.top - 1, channel.right + 1)
        lines = range(channel.top, channel.bottom + 1)
        free = [y for y in lines if places.is_free(channel._replace(top=y, bottom=y))]
        items = list(holds.items)
        if len(items) > len(free) > 0:  # captions name the newest
            first, last = items[: max(0, len(free) - 2)], items[-1:] if len(free) > 1 else []
            more = len(items) - len(first) - len(last)
            items = [*first, Item(f"{more} more" if last else f"all {more}", "good"), *last]
        width = min(channel.width - 2, max([0, *(width_in_cells(item.text) for item in items)]) + 2)
        for item, y in zip(items, free, strict=False):
            text = fit_label(item.text, width - 1, self._labels)
            x = channel.middle - (width - 1) // 2
            self.words.append(Word(QUEUE, "item", x, y, width, text, item.tone))

    def _add_clients(self, rows: Sequence[BoardRow]) -> None:
        """A line for each, in the color of its state, and with room another for that state.

        The wires end at the first, which is the one that the steps belong to.
        """
        frame = self._places.frames[rows[0].id]
        x, lines = frame.left + 2, list(frame.lines)
        names = {row.label for row in rows}
        title = rows[0].label if len(names) == 1 else "clients"
        self._put(rows[0].id, "title", Text(title), x, frame.top, frame.right - 1)
        with_state = rows
        verbs = self._places.board.verbs
        if 2 * len(rows) > len(lines):  # the wire of a response ends at the second line
            with_state = rows[:1] if "respond" in verbs and len(lines) > 1 else ()
        left_out = max(0, len(rows) + len(with_state) - len(lines))
        shown = [rows[0], *rows[1 + left_out :]]
        if left_out:
            more = Text(f"+{left_out} more", "muted")
            self._put(rows[0].id, "prose", more, x, frame.bottom, frame.right - 1)
        for row in shown:
            request, state, *_ = row.texts
            is_tight = width_in_cells(f"{row.label}: {request.text}") > frame.right - x
            text = Label(row.label, " " if is_tight else ": ", request.text)
            tone = "plain" if row in with_state else state.tone
            line = Text(text if len(names) > 1 else request.text, tone)
            self._put(row.id, "prose", line, x, lines.pop(0), frame.right)
            if row in with_state:
                self._put(row.id, "prose", state, x, lines.pop(0), frame.right)
        for row in rows:
            self._add_notes(row, row.notes, x, lines)

    def _add_client(self, row: BoardRow) -> None:
        frame = self._places.frames[row.id]
        self._put(row.id, "title", Text(row.label), frame.left + 2, frame.top, frame.right - 1)
        assert row.card is not None
        request, *status = row.card.lines
        x, lines = frame.left + 2, self._free_lines(frame)
        font: Font = "code" if request.style == "code" else "prose"
        texts = self._wrapped(status, frame.right - x)
        is_needed = len(lines) > 1 or row.card.tone != "plain"
        if len(texts) >= len(lines) and is_needed:  # a long status moves the request up
            self._put(row.id, font, request, x + len(row.label) + 1, frame.top, frame.right - 1)
        elif lines:
            self._put(row.id, font, request, x, lines.pop(0), frame.right)
        for text in texts[: len(lines)]:
            self._put(row.id, "prose", text, x, lines.pop(0), frame.right)
        self._add_notes(row, row.notes, x, lines)

    def _add_peer(self, row: BoardRow) -> None:
        """Its contents give way only to its faults."""
        assert row.card is not None
        frame = self._places.frames[row.id]
        x = frame.left + 2
        self._put(row.id, "title", Text(row.label), x, frame.top, frame.right - 1)
        if row.label == row.id and row.role != "down":
            self._put_longest(row.id, [row.role], x + len(row.id) + 1, frame.top, frame.right - 1)
        lines = list(frame.lines)
        notes = (*row.card.lines, *row.notes)
        remarks = [text for text in notes if text.style != "code" and text.tone != "muted"]
        self._add_notes(row, remarks, x, lines)
        if len(lines) > len(row.summary) > 2:  # the last part is on disk
            self._put(ROAD, "rule", Text("╌" * (frame.width - 4)), x, lines.pop(2), frame.right)
        room = frame.right - x - NAME_WIDTH
        for part, y in zip(row.summary, lines, strict=False):
            fitting = (value for value in part.values if width_in_cells(value) <= room)
            value = Text(next(fitting, part.values[-1]), part.tone)
            self._put(row.id, "code", Text(part.name, "muted"), x, y, frame.right)
            self._put(row.id, "code", value, x + NAME_WIDTH, y, frame.right)

    def _add_part(self, row: BoardRow, holds: Holding) -> None:
        places = self._places
        frame = places.frames[row.id]
        x = frame.left + 2
        lines = self._free_lines(frame)
        self._add_borders(row, holds, lines)
        if row is places.server and not lines:  # it is wide, so its requests go beside its steps
            x = max(area.right + 2 for area in places.steps_in(frame))
            lines = list(frame.lines)
        notes = [note for note in (*row.notes, holds.remark) if note and note.style != "code"]
        if not holds.items:
            for text in self._wrapped([holds.if_empty], frame.right - x)[: len(lines)]:
                self._put(row.id, "prose", text, x, lines.pop(0), frame.right)
        unfinished = sum(item.tone == "active" or item.is_own for item in holds.items)
        needed = max(unfinished, bool(holds.items))
        self._add_notes(row, notes[:1], x, lines, keep=min(needed, 2))
        if row is places.raft and places.steps_in(frame):  # such as the copies of a commit
            data = [note for note in row.notes if note.style == "code"]
            self._add_notes(row, data[:1], x, lines, keep=needed)
        if holds.items and lines:
            self._add_items(row, holds, Area(x, lines[0], frame.right - 1, lines[-1]))

    def _add_borders(self, row: BoardRow, holds: Holding, lines: list[int]) -> None:
        """The title, the state, and the purpose, which in a tall and narrow box takes a line."""
        places = self._places
        frame = places.frames[row.id]
        x, end = frame.left + 2, frame.right - 1
        self._put(row.id, "title", Text(row.label), x, frame.top, end)
        if places.heights.disk >= 6 and frame.width < 24:
            self._put_longest(row.id, holds.purposes, x, lines.pop(0), end)
        elif places.heights.gap:
            self._put_longest(row.id, holds.purposes, x + len(row.label) + 1, frame.top, end)
        if fitting := [form for form in holds.states if len(form) <= frame.right - x]:
            self._put(row.id, "prose", Text(fitting[0]), x, frame.bottom, frame.right)

    def _add_items(self, row: BoardRow, holds: Holding, area: Area) -> None:
        """One item on each line, or else columns of the request's own and the last ones."""
        items = list(holds.items)
        lines = area.bottom - area.top + 1
        is_log = row in (self._places.raft, self._places.wal)
        if is_log:
            items = _shown_entries(holds, lines)
        # Measure what is drawn: a long key may have a much shorter form.
        fitted = (fit_label(item.text, area.width, self._labels) for item in items)
        width = max(map(width_in_cells, fitted)) + 2
        if width > area.width:  # a long item takes the margin too
            area = area._replace(left=area.left - 1)
            width = min(width, area.width)
        columns = 1 if len(items) <= lines else max(1, area.width // (width + 1))
        while len(items) > columns * lines:
            items.remove(min(items, key=_importance))
        for number, item in enumerate(items):
            line, column = divmod(number, columns)
            text = fit_label(item.text, width - 1, self._labels)
            x = area.left + column * (width + 1)
            self.words.append(
                Word(row.id, "item", x, area.top + line, width, text, item.tone, item.term)
            )
        frame = self._places.frames[row.id]
        if len(items) < len(holds.items) and not is_log and self._places.heights.gap:
            more = Text(f"+{len(holds.items) - len(items)} more", "muted")
            self._put(row.id, "prose", more, frame.left + 2, frame.bottom, frame.right)

    # -- single words ---------------------------------------------------------------------------

    def _free_lines(self, frame: Area) -> list[int]:
        taken = {area.top for area in self._places.steps_in(frame)}
        return [y for y in frame.lines if y not in taken]

    def _add_notes(
        self, row: BoardRow, notes: Sequence[Text], x: int, lines: list[int], keep: int = 0
    ) -> None:
        """Take the last lines. What does not fit is left out, unless it may be a scene's point."""
        for note in reversed(notes):
            end = self._places.frames[row.id].right if lines else x
            texts = self._wrapped([note], end - x) if lines else []
            if 0 < len(texts) <= len(lines) - keep:
                for text in reversed(texts):
                    self._put(row.id, "prose", text, x, lines.pop(), end)
            elif isinstance(note, AuthorNote | FaultText):
                self._footnotes.append(Text(f"{row.label}: {note.text}", note.tone))

    def _wrapped(self, texts: Sequence[Text], width: int) -> list[Text]:
        """A number stays with its unit."""
        return [
            Text(piece.replace(NO_BREAK, " "), text.tone)
            for text in texts
            for piece in wrap(text.text.replace(" ms", f"{NO_BREAK}ms"), width)
        ]

    def _put(self, owner: str, font: Font, text: Text, x: int, y: int, end: int) -> None:
        fitted = fit_label(text.text, end - x, self._labels)
        width = width_in_cells(fitted)
        if fitted and self._places.is_free(Area.of_line(x, y, width)):
            self.words.append(Word(owner, font, x, y, width, fitted, text.tone))

    def _put_longest(self, owner: str, forms: Sequence[str], x: int, y: int, end: int) -> None:
        if fitting := [form for form in forms if len(form) <= end - x]:
            self._put(owner, "prose", Text(fitting[0], "muted"), x, y, end)


def _importance(item: Item) -> tuple[bool, bool]:
    return item.is_own, item.tone == "active"


def _shown_entries(holds: Holding, count: int) -> list[Item]:
    """So many of a log's entries, with an ellipsis where others are left out."""
    shown = sorted(holds.items, key=_importance)[-count:]
    entries: list[Item] = []
    follows_gap = holds.has_earlier
    for item in holds.items:
        if item in shown:
            entries.append(replace(item, text=Label("… ", item.text)) if follows_gap else item)
        follows_gap = item not in shown
    if follows_gap:
        last = entries[-1]
        tone: Tone = "plain" if last.tone == "good" else last.tone  # it no longer ends in its mark
        entries[-1] = replace(last, text=Label(last.text, " …"), tone=tone)
    return entries
