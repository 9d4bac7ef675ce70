"""Hand-built boards that use every part of the model, for the tests of the renderers."""

from dataclasses import fields, is_dataclass, replace
from pathlib import Path
from typing import Any

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model.board import (
    Board,
    BoardArrow,
    BoardRow,
    Card,
    ColumnBand,
    CountdownRing,
    Line,
    Marker,
    Text,
    Tile,
)


def numbers(first: int, last: int) -> tuple[str, ...]:
    return tuple(map(str, range(first, last + 1)))


def key(name: str) -> BoardRow:
    return BoardRow(name, name, is_code=True)


LOST_UPDATE = Board(
    "revision",
    numbers(2, 4),
    (
        key("web"),
        BoardRow(
            "Ann",
            "Ann",
            Card((Text("wrote web=a,b", style="code"), Text("✓ acknowledged", "good"))),
        ),
        BoardRow(
            "Bob",
            "Bob",
            Card((Text("has web=a", style="code"), Text("stale since revision 3", "bad")), "bad"),
        ),
    ),
    (
        Tile("web 2", "web", 0, 0, "a"),
        Tile("web 3", "web", 1, 1, "a,b"),
        Tile("web 4", "web", 2, 2, "a,c", style="filled"),
    ),
    (Line("life", "web", 0, 2),),
    (ColumnBand("now", 2, 2, "tinted"),),
    arrows=(
        BoardArrow("Ann puts", "Ann", "web 3", tone="muted"),
        BoardArrow("Bob reads", "web 2", "Bob", "read", "muted"),
        BoardArrow("Bob puts", "Bob", "web 4", "put web=a,c"),
    ),
)

WATCH = Board(
    "revision",
    numbers(2, 7),
    (
        key("x"),
        key("y"),
        BoardRow(
            "Ann",
            "Ann",
            Card((Text("has x=3, revision 6"),)),
            notes=(Text("seen up to 6", "good"),),
        ),
        BoardRow(
            "Bob",
            "Bob",
            Card((Text("has x=1, revision 2", "bad"),), "bad"),
            notes=(Text("✕ revision 3 is gone", "bad"),),
        ),
    ),
    (
        Tile("x 2", "x", 0, 0, "1", "muted", "dashed"),
        Tile("x 3", "x", 1, 1, "2", "muted", "dashed"),
        Tile("x 4", "x", 2, 2, "3"),
        Tile("y 5", "y", 3, 3, "on"),
        Tile("y 6", "y", 4, 4, "deleted", "muted", "dashed"),
        Tile("x 7", "x", 5, 5, "4", style="filled"),
    ),
    (
        Line("life of x", "x", 2, 5),
        Line("life of y", "y", 3, 4),
        Line("Ann's cursor", "Ann", -1, 4, is_cursor=True),
        Line("Bob's cursor", "Bob", -1, 0, "bad", is_cursor=True),
    ),
    (ColumnBand("gone", 0, 1, "hatched", "compacted"), ColumnBand("now", 5, 5, "tinted")),
    arrows=(BoardArrow("event", "x 7", "Ann", "x=4"),),
)

LOCK = Board(
    "revision",
    numbers(2, 5),
    (
        key("lock"),
        key("file"),
        BoardRow(
            "Bob",
            "Bob",
            Card(
                (Text("holds the lock", "good"), Text("token 4", style="code")),
                ring=CountdownRing(0.8, "48 s"),
            ),
        ),
        BoardRow(
            "Ann",
            "Ann",
            Card(
                (Text("believes she holds it", "bad"), Text("token 2", style="code")),
                "bad",
                CountdownRing(0, "0 s"),
            ),
            notes=(
                Text("if   create(lock) = 2  ✕ it is 4", "bad", "code"),
                Text("then put file=ann", "muted", "struck"),
                Text("else nothing", "active", "code"),
            ),
        ),
    ),
    (
        Tile("lock 2", "lock", 0, 0, "ann"),
        Tile("lock 3", "lock", 1, 1, "expired", "muted", "dashed"),
        Tile("lock 4", "lock", 2, 2, "bob", style="filled"),
        Tile("file 5", "file", 3, 3, "bob", style="filled"),
    ),
    (Line("first life", "lock", 0, 1), Line("second life", "lock", 2, 3)),
    (ColumnBand("now", 3, 3, "tinted"),),
    arrows=(BoardArrow("lease", "Bob", "lock 4", "lease", "muted"),),
)

MEMORY, ON_DISK = "S2's memory: lost in a crash", "S2's disk"
DISK = Board(
    "log index",
    numbers(1, 7),
    (
        BoardRow("log", "log", group=MEMORY),
        BoardRow("store", "store", group=MEMORY, notes=(Text("applied up to 4", "good"),)),
        BoardRow("WAL", "WAL", group=ON_DISK),
        BoardRow(
            "snapshot", "snapshot", group=ON_DISK, notes=(Text("replaces entries 1 to 3", "muted"),)
        ),
    ),
    (
        Tile("log 4", "log", 3, 3, "z=1", style="filled"),
        Tile("log 5", "log", 4, 4, "x=3", "active", "filled"),
        Tile("log 6", "log", 5, 5, "y=2", "active"),
        Tile("log 7", "log", 6, 6, "x=4", "active"),
        Tile("state", "store", 0, 3, "x=2 y=1 z=1"),
        Tile("WAL 1", "WAL", 0, 0, "x=1", "muted", "dashed"),
        Tile("WAL 2", "WAL", 1, 1, "y=1", "muted", "dashed"),
        Tile("WAL 3", "WAL", 2, 2, "x=2", "muted", "dashed"),
        Tile("WAL 4", "WAL", 3, 3, "z=1", style="filled"),
        Tile("WAL 5", "WAL", 4, 4, "x=3", "active", "filled"),
        Tile("WAL 6", "WAL", 5, 5, "y=2", "active"),
        Tile("WAL 7", "WAL", 6, 6, "x=", "bad", "dashed"),
        Tile("saved state", "snapshot", 0, 2, "x=2 y=1", style="filled"),
    ),
    markers=(
        Marker("fsync", "WAL", 4, "divider", "synced"),
        Marker("torn", "WAL", 6, "cross", "torn", "bad"),
    ),
    arrows=(BoardArrow("write", "log 7", "WAL 7", "write"),),
)

PAST_READ = Board(
    "revision",
    numbers(2, 5),
    (key("web"), key("color")),
    (
        Tile("web 2", "web", 0, 0, "a"),
        Tile("web 3", "web", 1, 1, "a,b", style="filled"),
        Tile("color 4", "color", 2, 2, "blue"),
        Tile("color 5", "color", 3, 3, "deleted", "muted", "dashed"),
    ),
    (Line("life of web", "web", 0, 3), Line("life of color", "color", 2, 3)),
    (ColumnBand("read", 2, 2, "framed", "your read"), ColumnBand("now", 3, 3, "tinted")),
)

SAMPLES = {
    "lost update": LOST_UPDATE,
    "watch": WATCH,
    "lock": LOCK,
    "disk": DISK,
    "past read": PAST_READ,
}

LOST_UPDATE_SCENE = """\
title: A lost update
claim: A blind write loses an update.
picture: store
question: Do both updates stay?
start: elect S1; v3 put S1 web=a; settle

Bob: v3 get S2 web
settle
" Bob reads the list.
Ann: v3 put S1 web=a+b
settle
" Ann adds b.
Bob: v3 put S2 web=a+c
settle
"! Bob overwrites b.
Ann: v3 put S1 web=a+d
settle
" Ann writes again.
"""


def open_lost_update(folder: Path) -> Stage:
    path = folder / "lost.txt"
    path.write_text(LOST_UPDATE_SCENE, encoding="utf-8")
    return Stage.open(str(path))


def texts_on(board: Board) -> list[str]:
    """Everything that a reader should be able to read."""
    texts = [board.axis, *board.columns, *(tile.text for tile in board.tiles)]
    texts += [part.label for part in (*board.rows, *board.bands, *board.markers, *board.arrows)]
    for row in board.rows:
        lines = (*row.notes, *(row.card.lines if row.card else ()))
        texts += [row.group, *(line.text for line in lines)]
        texts += [row.card.ring.text] if row.card and row.card.ring else []
    return [text for text in texts if text]


def with_every_text(value: Any, text: str) -> Any:
    """A copy of a board, or of a part of one, in which every text is replaced."""
    if isinstance(value, str):
        return value and text
    if isinstance(value, tuple):
        return tuple(with_every_text(item, text) for item in value)
    if not is_dataclass(value) or isinstance(value, type):
        return value
    names = {field.name for field in fields(value)} - {
        "id",
        "row",
        "source",
        "target",
        "tone",
        "style",
    }
    return replace(value, **{name: with_every_text(getattr(value, name), text) for name in names})
