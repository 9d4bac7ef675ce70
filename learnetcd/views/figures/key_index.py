"""etcd's key index above the records that it leads to, with the two steps of a read.

    draw_key_index(records, "x", revision=4)

    get x ---- 1. find ----+
    x             [2]-----[3]---------[5 end]     [7]      a line for each generation
                           | 2. load
    records     [put x] [put x] [put y] ...

It is computed from the records, because our own store links its records and has no generations.

Source: etcd 3.7 server/storage/mvcc/key_index.go.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.model.board import (
    BoardArrow,
    BoardRow,
    Card,
    Line,
    Part,
    Text,
    Tile,
    Tone,
)
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.images.still_board import board_svg

MAX_RECORDS = 12
COLUMN_WIDTH = 100


class Record(NamedTuple):
    """A record in a leaf, without its value."""

    revision: int
    key: str
    is_tombstone: bool


def draw_key_index(
    records: list[Record], key: str, revision: int, compact_revision: int = 0
) -> Figure:
    """Draw the index of some records, oldest first, and a read of `key` at `revision`."""
    if not 1 <= len(records) <= MAX_RECORDS:
        raise UserError(f"The picture needs 1 to {MAX_RECORDS} records, but found {len(records)}.")
    newest = records[-1].revision
    oldest = max(compact_revision, 1)
    revision = revision or newest  # as in etcd, 0 means the present
    if revision not in range(oldest, newest + 1):
        raise UserError(
            f"etcd would reject a read at revision {revision!r}. Choose {oldest} to {newest}."
        )
    visible = (record for record in records if record.key == key and record.revision <= revision)
    found = max(visible, default=None)

    request = Card((Text(f"get {key}", style="code"), Text(f"at revision {revision}")))
    parts = [
        BoardRow("client", "A client", card=request),
        *_index_parts(records, found),
        *_file_parts(records, found),
        *_arrows(found),
    ]
    board = build_board("revision", (str(record.revision) for record in records), parts)
    caption = f"A read of {key} at revision {revision} {_outcome(found)}."
    lines = [_describe_key(name, lives) for name, lives in _generations(records).items()]
    return Figure(board_svg(board, caption, COLUMN_WIDTH), "\n".join([*lines, caption]))


def _generations(records: Iterable[Record]) -> dict[str, list[list[Record]]]:
    index: dict[str, list[list[Record]]] = {}
    for record in sorted(records, key=lambda record: record.key):
        generations = index.setdefault(record.key, [])
        if not generations or generations[-1][-1].is_tombstone:
            generations.append([])
        generations[-1].append(record)
    return index


def _index_parts(records: list[Record], found: Record | None) -> Iterator[Part]:
    for key, generations in _generations(records).items():
        row = f"key {key}"
        yield BoardRow(row, key, group="key index, in memory", is_code=True)
        for generation in generations:
            columns = [records.index(record) for record in generation]
            yield Line(f"generation {columns[0]}", row, columns[0], columns[-1])
            for column, record in zip(columns, generation, strict=True):
                tone: Tone = "active" if record == found else "good"
                yield Tile(f"index {record.revision}", row, column, column, _label(record), tone)


def _file_parts(records: list[Record], found: Record | None) -> Iterator[Part]:
    yield BoardRow("records", "records", group="the file db")
    for column, record in enumerate(records):
        verb = "del" if record.is_tombstone else "put"
        tone: Tone = "active" if record == found and not record.is_tombstone else "good"
        text = f"{verb} {record.key}"
        yield Tile(f"record {record.revision}", "records", column, column, text, tone, "filled")


def _arrows(found: Record | None) -> Iterator[BoardArrow]:
    if found is None:
        return
    in_index = f"index {found.revision}"
    yield BoardArrow("find", "client", in_index, "1. find")
    if not found.is_tombstone:
        yield BoardArrow("load", in_index, f"record {found.revision}", "2. load")


def _outcome(found: Record | None) -> str:
    if found is None:
        return "finds nothing in the index, so it loads no record"
    if found.is_tombstone:
        return f"finds the tombstone at {found.revision} in the index, so it loads no record"
    return f"finds {found.revision} in the index, and loads that record"


def _describe_key(key: str, generations: list[list[Record]]) -> str:
    lives = (f"[{', '.join(map(_label, generation))}]" for generation in generations)
    return f"{key}: {' '.join(lives)}"


def _label(record: Record) -> str:
    return f"{record.revision} end" if record.is_tombstone else str(record.revision)
