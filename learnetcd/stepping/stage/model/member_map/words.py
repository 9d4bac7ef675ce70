"""The texts of a map, each cut to the room that the tiles and the arrows leave it.

A note that does not fit in its frame becomes a footnote, because it may be a scene's whole point.
"""

from __future__ import annotations

from itertools import pairwise
from math import ceil
from typing import Literal, NamedTuple

from learnetcd.stepping.labels import Label, fit_label, width_in_cells
from learnetcd.stepping.stage.model.board import BoardRow, Holding, Text, Tone
from learnetcd.stepping.stage.model.member_map.places import Places, verb_of

Font = Literal["title", "heading", "prose", "code", "item"]

IMAGE_WIDTHS = {"title": 1, "heading": 0.9, "prose": 0.8}
"""The average width of a character in an image, in columns."""

MEMORY = ("memory: lost in a crash", "memory")
DISK = ("disk: survives a crash", "disk")
BOTH_SIDES = ("↑ memory (lost in a crash)  ↓ disk", "↑ memory  ↓ disk")
DATABASE = (
    "real etcd 3 keeps the store in a database file",
    "etcd 3 keeps the store in a database file",
    "etcd 3 saves its store",
)
DISK_AND_DATABASE = (
    "↑ memory  ↓ disk, where etcd 3 keeps the store",
    "↓ disk (etcd 3's store is here)",
    "↓ disk (etcd 3: +store)",
)
"""Each in its longest form first."""

VERBS_WITH_NEWS = ("commit", "ask", "confirm", "catch up")
"""The data of the other tiles repeats what their parts hold."""


class Word(NamedTuple):
    """One line of text."""

    owner: str
    """The ID of its row, if it has one."""
    font: Font
    x: int
    y: int
    width: int
    """The room that it has. An item fills it."""
    text: str
    tone: Tone


class Typesetter:
    """Places all the words of one map."""

    def __init__(self, places: Places) -> None:
        self._places = places
        self._form = places.form
        self._labels = places.board.labels
        self._footnotes: list[Text] = []
        self.words: list[Word] = []
        self._add_client(places.client)
        for row in places.board.rows[1:]:
            if row.holds:
                self._add_part(row, row.holds)
            elif row in places.peers:
                self._add_peer(row)
            else:  # a scene's author has labeled something that is not on the map
                self._add_footnotes(row, *row.notes)
        self._add_member()

    def _add_client(self, row: BoardRow) -> None:
        assert row.card is not None
        places = self._places
        band = self._form.client
        frame = places.frames[row.id]
        results = (places.tiles[tile.id] for tile in places.board.tiles if tile.row == row.id)
        end = min((result.left for result in results), default=frame.right)
        # In a terminal, the client has no visible frame, so its line can start further left.
        left = frame.left + 2 if self._form.is_image else places.member.left
        x = self._put_title(row, left, left + frame.width // 4) + 1
        request, *statuses = row.card.lines
        font: Font = "code" if request.style == "code" else "prose"
        reserved = 0 if band.texts else sum(self._width(one.text) + 2 for one in statuses)
        room = min(self._width(request.text, font), max(end - x - reserved, (end - x) // 3))
        self._put(row.id, font, request, x, band.title, x + room)
        for status in statuses:
            if band.texts:
                self._put(row.id, "prose", status, left, band.texts[0], end)
            else:
                self._put(row.id, "prose", status, x + room + 2, band.title, end)
        self._add_footnotes(row, *row.notes)

    def _add_member(self) -> None:
        places = self._places
        form = self._form
        x = places.text_left
        heading = Text(places.server.group)
        start = min(x, places.up.middle - 1 - self._width(heading.text, "heading"))
        start = max(start, places.down.middle + 2)
        self._put("", "heading", heading, start, form.member.title, places.up.middle)
        end = self._end_of_line(x, form.disk_label, places.member.right - 1)
        if form.disk.reply:
            end = places.between_files
        if form.memory_label != form.disk_label:
            self._put_longest("", MEMORY, x, form.memory_label, end)
            self._put_longest("", DISK, x, form.disk_label, end)
        else:
            forms = BOTH_SIDES if form.store.items else DISK_AND_DATABASE
            self._put_longest("", forms, x, form.disk_line, end)
        x = places.member.left + 2
        (y,) = form.member.texts
        for note in self._footnotes:
            self._put("", "prose", note, x, y, places.member.right)
            y += form.line_height
        if form.store.items:  # the low map has no line to spare
            self._put_longest("", DATABASE, x, y, places.member.right)

    # -- parts ----------------------------------------------------------------------------------

    def _add_part(self, row: BoardRow, holds: Holding) -> None:
        places = self._places
        band = places.bands[row.id]
        frame = places.frames[row.id]
        left = frame.left + places.indent if row is places.snapshot else places.text_left
        x = self._put_title(row, left, self._end_in_part(row, band.title) + 1)
        y = band.title
        if band.texts:
            x = left
            (y,) = band.texts
        end = self._end_in_part(row, y)

        notes = self._notes(row)
        if not band.items and holds.if_empty.tone == "bad":
            notes.append(holds.if_empty)
        notes = self._put_in_gaps(row, notes)
        if notes and self._fits(notes[0], end - x):
            self._put(row.id, "prose", notes.pop(0), x, y, end)
        elif holds.remark and self._fits(holds.remark, end - x):
            self._put(row.id, "prose", holds.remark, x, y, end)
        else:
            self._put_longest(row.id, holds.purposes, x, y, end)
        self._add_footnotes(row, *notes)

        if band.items:
            self._add_items(row, holds, left, band.items, self._end_in_part(row, band.items))

    def _put_in_gaps(self, row: BoardRow, notes: list[Text]) -> list[Text]:
        """Put the first note where the request has not come, if possible, and return the rest."""
        places = self._places
        band = places.bands[row.id]
        if not notes:
            return notes
        if notes[0].tone == "muted":  # the request skips this part
            down = places.down
            self._put(row.id, "prose", notes[0], down.left + 1, band.tile, down.right + 1)
            return notes[1:]
        if row is not places.raft:
            return notes
        x, y = places.text_left, band.reply
        end = self._edge(row)
        if places.up.at(y) in places.tiles.values():  # below that tile instead
            x, y = places.between_files + 2, min(self._form.memory_label, self._form.disk_line - 1)
            end = self._end_of_line(x, y, places.member.right) if self._form.disk.reply else x
        if x < end and self._fits(notes[0], end - x):
            self._put(row.id, "prose", notes[0], x, y, end)
            return notes[1:]
        return notes

    def _end_in_part(self, row: BoardRow, y: int) -> int:
        """Where a line must end. It stays clear of the way up, even before a request takes it."""
        places = self._places
        band = places.bands[row.id]
        if band is self._form.disk:
            frame = places.frames[row.id]
            return self._end_of_line(max(frame.left, places.text_left), y, self._edge(row))
        is_beside_tile = abs(y - (band.reply or band.tile)) < self._form.line_height
        end = places.up.left if is_beside_tile else places.up.middle
        return self._end_of_line(places.text_left, y, end if self._form.is_image else end - 1)

    def _add_items(self, row: BoardRow, holds: Holding, x: int, y: int, end: int) -> None:
        """Show the request's own item, and as many of the last ones as fit."""
        if not holds.items:
            self._put(row.id, "prose", holds.if_empty, x, y, end)
            return
        padding = 1 if self._form.is_image else 2
        gap = padding - 1
        items = list(holds.items)
        if end == self._places.up.left:  # an item fills its room, so it would touch the tile
            end -= 1

        def fits(prefix: str) -> bool:
            widths = sum(width_in_cells(item.text) + 2 + gap for item in items) - 1
            start = x + self._width(prefix) + 1 if prefix else x
            return start + widths <= end

        prefix = "…" if holds.has_earlier else ""
        while len(items) > 1 and not fits(prefix):
            items.remove(min(items, key=lambda item: item.is_own))
            is_log = row in (self._places.raft, self._places.wal)
            prefix = "…" if is_log else f"+{len(holds.items) - len(items)}"
        named = f"{holds.name} {prefix}".strip()
        if fits(named):
            prefix = named
        if prefix:
            self._put(row.id, "prose", Text(prefix, "muted"), x, y, x + self._width(prefix) + 1)
            x += self._width(prefix) + 1
        for item in items:
            text = fit_label(item.text, max(1, end - x - padding), self._labels)
            width = width_in_cells(text) + padding
            self.words.append(Word(row.id, "item", x, y, width, text, item.tone))
            x += width + 1

    # -- peers ----------------------------------------------------------------------------------

    def _add_peer(self, row: BoardRow) -> None:
        assert row.card is not None
        places = self._places
        band = places.bands[row.id]
        right = self._edge(row)
        left = places.peer_lane + places.peer_indent
        end = self._end_of_line(left, band.title, right)
        x = self._put_title(row, left, end)
        if row.label == row.id:
            self._put_longest(row.id, ("peer",), x, band.title, end)
        lines = self._free_lines(row)
        # Its store is the first to give way, and the low map has no contents at all.
        stores = [text for text in row.card.lines if text.style == "code"]
        texts = [*(text for text in row.card.lines if text not in stores), *self._notes(row)]
        if band.texts and len(texts) < len(lines):
            texts = [*stores, *texts]
        for text in texts:
            end = self._end_of_line(left, lines[0], right) if lines else left
            if lines and self._fits(text, end - left):
                self._put(row.id, "prose", text, left, lines.pop(0), end)
            else:
                self._add_footnotes(row, text)

    def _free_lines(self, peer: BoardRow) -> list[int]:
        places = self._places
        band = places.bands[peer.id]
        if not any(tile.row == peer.id for tile in places.board.tiles):
            first = (*band.texts, band.tile)[0]
            return list(range(first, band.reply + 1, self._form.line_height))
        points = [corner for route in places.routes.values() for corner in route]
        points += [(area.left, area.top) for area in places.tiles.values()]
        has_reply = any(x < self._edge(peer) and y == band.reply for x, y in points)
        return [*band.texts] if has_reply else [*band.texts, band.reply]

    # -- single words ---------------------------------------------------------------------------

    def _notes(self, row: BoardRow) -> list[Text]:
        """A note in the style `code` is the data of the row's last tile."""
        verbs = [verb_of(tile) for tile in self._places.board.tiles if tile.row == row.id]
        has_contents = bool(self._form.store.items)
        if verbs and verbs[-1] not in VERBS_WITH_NEWS and has_contents:
            return [note for note in row.notes if note.style != "code"]
        return list(row.notes)

    def _add_footnotes(self, row: BoardRow, *notes: Text) -> None:
        for note in notes:
            if note.style != "code" and note.tone != "muted":  # those only repeat the caption
                self._footnotes.append(Text(Label(row.label, ": ", note.text), note.tone))

    def _edge(self, row: BoardRow) -> int:
        """The end of the room in a frame. In an image, its last column holds its border."""
        right = self._places.frames[row.id].right
        return right if self._form.is_image else right + 1

    def _end_of_line(self, x: int, y: int, end: int) -> int:
        """The first column after `x` that a tile or a vertical arrow takes, or else `end`."""
        taken = [tile.left - 1 for tile in self._places.tiles.values() if tile.top == y]
        for route in self._places.routes.values():
            for (x1, y1), (x2, y2) in pairwise(route):
                if x1 == x2 and min(y1, y2) < y < max(y1, y2):
                    taken.append(x1)
        return min([end, *(column for column in taken if column > x)])

    def _scale(self, font: Font) -> float:
        return IMAGE_WIDTHS.get(font, 1) if self._form.is_image else 1

    def _width(self, text: str, font: Font = "prose") -> int:
        return ceil(width_in_cells(text) * self._scale(font))

    def _fits(self, text: Text, room: int) -> bool:
        """Keys and values can be shortened, but sentences cannot."""
        return isinstance(text.text, Label) or self._width(text.text) <= room

    def _put(self, owner: str, font: Font, text: Text, x: int, y: int, end: int) -> None:
        if (length := int((end - x) / self._scale(font) + 0.01)) > 0:
            fitted = fit_label(text.text, length, self._labels)
            self.words.append(Word(owner, font, x, y, end - x, fitted, text.tone))

    def _put_title(self, row: BoardRow, x: int, end: int) -> int:
        """Return the column at which the next word may start."""
        end = min(end, x + self._width(row.label, "title") + 1)
        if row.label.isupper() and self._form.is_image:  # capitals are wider
            end += 1
        self._put(row.id, "title", Text(row.label), x, self._places.bands[row.id].title, end)
        return end

    def _put_longest(self, owner: str, forms: tuple[str, ...], x: int, y: int, end: int) -> None:
        if fitting := [form for form in forms if self._width(form) <= end - x]:
            self._put(owner, "prose", Text(fitting[0], "muted"), x, y, end)
