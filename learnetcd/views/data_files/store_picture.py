"""The store picture of a real member: one step for each stored version of a key.

revision     7       8       9
     web  (  a  )---------[ a,b ]
      db          [  1  ]--------

Each step shows an *item*: the position of a version in the `KeyIndex`. A deletion is stored as a
tombstone, whose `version` field is 0.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from learnetcd.etcd.etcdctl.v3.commands.cluster import format_size
from learnetcd.etcd.kubernetes import objects
from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.etcd.kubernetes.values import Encrypted, decode
from learnetcd.etcd.kubernetes.writes import object_name_from_key
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.stepping.stage.pictures.keys.versions import value_text
from learnetcd.util.text import count, format_lease_id, text_to_bytes
from learnetcd.view_model.labels import Label, key_label, value_label
from learnetcd.view_model.model.board import Board, BoardRow, ColumnBand, Line, Tile
from learnetcd.views.data_files.key_index import NO_POSITION, KeyIndex
from learnetcd.views.data_files.redaction import Redaction
from learnetcd.views.data_files.report import format_key

MAX_SHOWN_BYTES = 64 * 1024


class StorePicture:
    """The versions that a store still has."""

    name = "store"

    def __init__(self, index: KeyIndex, redaction: Redaction) -> None:
        self._index = index
        self._redaction = redaction
        self.unit = index.unit
        self.steps: Sequence[int] = range(len(index))
        """The positions of the versions that are shown."""

    def matching(self, text: str) -> Sequence[int]:
        """The positions of all versions of one key, or else of the keys that contain a text."""
        wanted = text_to_bytes(text)
        keys = self._index.keys
        if exact := self._index.totals.get(wanted):
            return [position for position, key in enumerate(keys) if key is exact]
        return [position for position, key in enumerate(keys) if wanted in key.key]

    def number_of(self, item: int) -> int:
        """The revision of an item of `steps`."""
        return self._index.revisions[item]

    def caption(self, item: int) -> str:
        """One sentence about a version."""
        key = self._redaction.key(self._index.keys[item].key)
        kv = self._index.load(item)
        start = f"{self.unit.capitalize()} {self.number_of(item):,}"
        if kv is None:
            return f"{start} of {format_key(key)} has left the file since it was read."
        if not kv.version:
            return f"{start} deletes {object_name_from_key(key) or format_key(key)}."
        is_new = kv.create_revision == kv.mod_revision and kv.version == 1
        verb = "creates" if is_new else "updates"
        value = self._redaction.value(kv.key, kv.value)
        if decode(value) is None:
            return end_sentence(f"{start} {verb} {format_key(key)}={format_bytes(value)}")
        name = objects.format_object_name(key, value) or format_key(key)
        before = b"" if is_new else self._previous_value(item)
        if before == value:  # no visible change, so summarize the object itself
            before = b""
        summary = objects.summarize(value, before)
        if summary:
            return end_sentence(f"{start} {verb} {name}: {summary}")
        return end_sentence(f"{start} {verb} {name}")

    def note(self, item: int) -> str:
        """What else the file says about a version."""
        totals = self._index.keys[item]
        kv = self._index.load(item)
        facts = []
        if kv and kv.version:
            facts.append(format_size(len(kv.value)))
        if kv and kv.lease:
            facts.append(f"lease {format_lease_id(kv.lease)}")
        if self.unit == "revision":
            facts.append(f"the file has {count(totals.versions, 'version')} of this key")
        if totals.latest != item:
            facts.append(f"the latest is at revision {self.number_of(totals.latest):,}")
        text = "; ".join(facts)
        return f"{text[:1].upper()}{text[1:]}." if text else ""

    def details(self, item: int) -> Iterator[str]:
        """A version's key and its whole value."""
        kv = self._index.load(item)
        if kv and kv.version:
            yield format_key(self._redaction.key(kv.key))
            yield from value_lines(self._redaction.value(kv.key, kv.value))

    def board(self, items: Sequence[int], selected: int) -> Board:
        """Draw some consecutive steps, and highlight one of them."""
        index = self._index
        # One column for each revision: the versions that a transaction wrote share theirs.
        revisions = list(dict.fromkeys(map(self.number_of, items)))
        columns = {item: revisions.index(self.number_of(item)) for item in items}
        replaced_at = {index.previous[item]: columns[item] for item in items}
        rows: dict[bytes, BoardRow] = {}
        tiles: dict[tuple[str, int], Tile] = {}
        lines = []
        for item, column in columns.items():
            key = index.keys[item].key
            shown_key = self._redaction.key(key)
            label = _row_label(shown_key)
            row = rows.setdefault(key, BoardRow(f"key {len(rows)}", label, is_code=True))
            is_selected = item == items[selected]
            # If a revision has several versions of one key, prefer the selected one.
            if is_selected or (row.id, column) not in tiles:
                tiles[row.id, column] = self._tile(item, row.id, column, is_selected=is_selected)
            kv = index.load(item)
            if kv and kv.version:
                # A version's line runs to the column where it is replaced, or to the edge.
                last = replaced_at.get(item, len(revisions) - 1)
                lines.append(Line(f"life {item}", row.id, column, last))
        return Board(
            self.unit,
            tuple(map(str, revisions)),
            tuple(rows.values()),
            tuple(tiles.values()),
            tuple(lines),
            tuple(self._bands(revisions, columns[items[selected]])),
        )

    def _bands(self, revisions: list[int], selected_column: int) -> Iterator[ColumnBand]:
        compacted = self._index.compacted
        if older := [revision for revision in revisions if revision < compacted]:
            label = f"compacted at {compacted:,}"
            yield ColumnBand("compacted", 0, len(older) - 1, "hatched", label)
        yield ColumnBand("selected", selected_column, selected_column, "tinted")

    def _previous_value(self, item: int) -> bytes:
        position = self._index.previous[item]
        kv = None if position == NO_POSITION else self._index.load(position)
        return self._redaction.value(kv.key, kv.value) if kv else b""

    def _tile(self, item: int, row: str, column: int, *, is_selected: bool) -> Tile:
        tile = self._unselected_tile(item, row, column)
        return replace(tile, tone="active") if is_selected else tile

    def _unselected_tile(self, item: int, row: str, column: int) -> Tile:
        tile = partial(Tile, f"version {item}", row, column, column)
        kv = self._index.load(item)
        if kv is None:
            return tile("gone", "muted", "dashed")
        if not kv.version:
            return tile("deleted", "muted")
        if decode(kv.value) is None:
            text = value_text(self._redaction.value(kv.key, kv.value))
        else:
            text = Label(f"v{kv.version}")
        if self._index.keys[item].latest == item:
            return tile(text, "good", "filled")
        return tile(text, "good", "outline")


def _row_label(key: bytes) -> Label:
    """An object's kind and name, or a key."""
    if name := parse_key(key):
        path = "/".join(filter(None, (name.namespace, name.name)))
        return Label(value_label(name.kind), " ", key_label(path))
    return key_label(key)


def end_sentence(text: str) -> str:
    """Add a period, unless the text ends with a shortened value."""
    return text if text.endswith("...") else f"{text}."


def value_lines(value: bytes) -> list[str]:
    """A value in full. A Kubernetes object has one line for each decoded field."""
    obj = decode(value)
    if isinstance(obj, Encrypted):
        return [f"  {obj}"]
    if obj is not None:
        return [f"  {path}: {text}" for path, text in objects.flatten(objects.to_readable(obj))]
    text = value[:MAX_SHOWN_BYTES].decode(errors="backslashreplace") or '""'
    lines = [f"  {line}" for line in text.split("\n")]
    if len(value) > MAX_SHOWN_BYTES:
        lines.append(f"  ... and {format_size(len(value) - MAX_SHOWN_BYTES)} more")
    return lines
