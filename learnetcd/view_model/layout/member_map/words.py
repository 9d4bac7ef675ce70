"""The texts of a map: titles in the borders, and contents in the lines that the tiles leave.

The `Places` of a board's frames go in, and a list of `Word`s comes out, each a line of text with
its font and its position in cells. Renderers only draw them, so they all show the same words.

    Typesetter(places).words    # [..., Word(font="heading", y=0, text="inside S1 (leader)"), ...]
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from textwrap import wrap
from typing import Literal, NamedTuple

from learnetcd.view_model.labels import Label, fit_label, width_in_cells
from learnetcd.view_model.layout.member_map.places import Places
from learnetcd.view_model.layout.member_map.wires import QUEUE, Area, Link
from learnetcd.view_model.model.board import (
    COMMITTED_MARK,
    BoardArrow,
    BoardRow,
    Holding,
    Item,
    StepVerb,
    Text,
    Tone,
)

Font = Literal[
    "title", "heading", "prose", "code", "item", "pair", "rule", "message", "badge", "label"
]
"""A `pair` is a name and, after a space, a value."""

MEMORY = ("memory: lost in a crash", "memory")
DISK = ("disk: survives a crash", "disk")
DATABASE = ("real etcd 3 also saves its store in a database file", "etcd 3 also saves its store")
"""Each in its longest form first."""

NO_BREAK = "\N{NO-BREAK SPACE}"
REPLAY = "replay"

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
        if not (places.board.tiles or places.board.request) and places.heights.gap > 1:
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
        """As many whole notes as fit in the lower border, with the faults first."""
        places = self._places
        member, board = places.member, places.board
        x, end = member.left + 2, member.right - 1
        request = self._followed_request()
        if notes := sorted(self._footnotes, key=lambda note: note.tone not in ("bad", "plain")):
            texts = [note.text for note in notes]
            texts += [f"steps of {request}"] if request else []
            while len(texts) > 1 and len("; ".join(texts)) > end - x:
                texts.pop()
            self._put("", "prose", Text("; ".join(texts), notes[0].tone), x, member.bottom, end)
        elif request:
            forms = (f"the numbered steps are those of {request}", f"steps of {request}")
            self._put_longest("", forms, x, member.bottom, end)
        elif board.tiles and board.tiles[-1].verb == "apply":
            self._put_longest("", DATABASE, x, member.bottom, member.right)

    def _followed_request(self) -> str:
        """The one among several to which the steps belong."""
        places = self._places
        sources = {link.source for link in places.arrows} if len(places.clients) > 1 else set()
        return next((row.texts[0].text for row in places.clients if row.id in sources), "")

    def _add_messages(self) -> None:
        """Name what has last traveled on each wire between two members."""
        places = self._places
        for link, arrow in places.arrows.items():
            text = arrow.label or MESSAGES.get(places.verbs.get(arrow.source), "")
            is_latest = places.has_lanes or arrow is self._last_arrow_between(link)
            if text and places.is_network(link) and is_latest:
                for area in places.beside_peer(link, len(text)):
                    self._put(arrow.id, "message", Text(text), area.left, area.top, area.right + 1)

    def _last_arrow_between(self, link: Link) -> BoardArrow:
        arrows = self._places.arrows
        return [arrow for other, arrow in arrows.items() if other.ends == link.ends][-1]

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
        """A line for each, in the color of its state, and with room another for that state."""
        frame = self._places.frames[rows[0].id]
        x, lines = frame.left + 2, list(frame.lines)
        names = {row.label for row in rows}
        title = rows[0].label if len(names) == 1 else "clients"
        self._put(rows[0].id, "title", Text(title), x, frame.top, frame.right - 1)
        has_states = 2 * len(rows) <= len(lines)
        if len(rows) > len(lines):
            more = Text(f"+{len(rows) - len(lines)} more", "muted")
            self._put(rows[0].id, "prose", more, x, frame.bottom, frame.right - 1)
        for row in rows[-len(lines) :]:
            request, state, *_ = row.texts
            is_tight = width_in_cells(f"{row.label}: {request.text}") > frame.right - x
            text = Label(row.label, " " if is_tight else ": ", request.text)
            line = Text(
                text if len(names) > 1 else request.text, "plain" if has_states else state.tone
            )
            self._put(row.id, "prose", line, x, lines.pop(0), frame.right)
            if has_states:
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
        if len(texts) >= len(lines) > 1:  # a long status moves the request up
            self._put(row.id, font, request, x + len(row.label) + 1, frame.top, frame.right - 1)
        elif lines:
            self._put(row.id, font, request, x, lines.pop(0), frame.right)
        for text in texts[: len(lines)]:
            self._put(row.id, "prose", text, x, lines.pop(0), frame.right)
        self._add_notes(row, row.notes, x, lines)

    def _add_peer(self, row: BoardRow) -> None:
        """Its contents give way to its steps and its faults. With room, it shows its disk."""
        assert row.card is not None
        frame = self._places.frames[row.id]
        x = frame.left + 2
        self._put(row.id, "title", Text(row.label), x, frame.top, frame.right - 1)
        if row.label == row.id and row.role != "down":
            self._put_longest(row.id, [row.role], x + len(row.id) + 1, frame.top, frame.right - 1)
        lines = self._free_lines(frame)
        remarks = [text for text in row.texts if text.style != "code" and text.tone != "muted"]
        self._add_notes(row, remarks, x, lines)
        contents = list(row.summary)
        if len(contents) > len(lines):  # "keys none" says the least
            contents = [text for text in contents if text.tone != "muted"] or contents
        if len(frame.lines) > 5 and len(lines) > len(contents) > 2:
            self._put(ROAD, "rule", Text("╌" * (frame.width - 4)), x, lines.pop(2), frame.right)
        for text, y in zip(contents, lines, strict=False):
            self._put(row.id, "pair", _narrowed(text, frame.right - x), x, y, frame.right)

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
        forms = [form for form in (holds.state, holds.state.partition(",")[0]) if form]
        if fitting := [form for form in forms if len(form) <= frame.right - x]:
            self._put(row.id, "prose", Text(fitting[0]), x, frame.bottom, frame.right)

    def _add_items(self, row: BoardRow, holds: Holding, area: Area) -> None:
        """One item on each line, or else columns of the request's own and the last ones."""
        items = list(holds.items)
        lines = area.bottom - area.top + 1
        # Measure what is drawn: a long key may have a much shorter form.
        fitted = (fit_label(item.text, area.width, self._labels) for item in items)
        width = max(map(width_in_cells, fitted)) + 2
        if width > area.width:  # a long item takes the margin too
            area = area._replace(left=area.left - 1)
            width = min(width, area.width)
        columns = 1 if len(items) <= lines else max(1, area.width // (width + 1))
        while len(items) > columns * lines:
            items.remove(min(items, key=lambda item: (item.is_own, item.tone == "active")))
        for number, item in enumerate(items):
            line, column = divmod(number, columns)
            text = fit_label(item.text, width - 1, self._labels)
            x = area.left + column * (width + 1)
            self.words.append(Word(row.id, "item", x, area.top + line, width, text, item.tone))
        frame = self._places.frames[row.id]
        is_log = row in (self._places.raft, self._places.wal)  # its indexes say what is left out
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
        """Take the last lines. What does not fit is a footnote, as it may be a scene's point."""
        for note in reversed(notes):
            end = self._places.frames[row.id].right if lines else x
            texts = self._wrapped([note], end - x) if lines else []
            if 0 < len(texts) <= len(lines) - keep:
                for text in reversed(texts):
                    self._put(row.id, "prose", text, x, lines.pop(), end)
            elif note.tone != "muted":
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


def _narrowed(pair: Text, width: int) -> Text:
    """A peer's line without its alignment, index or check mark, if it then fits whole."""
    tight = " ".join(pair.text.split())
    unnumbered = re.sub(r" \d+:", "", tight, count=1)
    forms = (pair.text, tight, unnumbered, unnumbered.removesuffix(COMMITTED_MARK))
    return next((Text(form, pair.tone) for form in forms if width_in_cells(form) <= width), pair)
