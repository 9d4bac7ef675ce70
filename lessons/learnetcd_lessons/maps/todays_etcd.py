"""The maps of chapter 24: a write and a read in today's etcd.

They keep the places of the five parts, which simplifies etcd in two ways. Its applier and its
lessor are outside the store's package, `mvcc`. And a read catches up in a loop beside Raft.

Source: etcd's `server/etcdserver/` and `server/storage/`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from learnetcd.stepping.stage.pictures.request_path import HTTP, PARTS, RAFT, SNAPSHOT, STORE, WAL
from learnetcd.views.figures.figure import Figure
from learnetcd.views.figures.stage.colors import BAND, COMMITTED, ENTRY, WIRE
from learnetcd.views.figures.svg import Markup, element
from learnetcd_lessons.maps import member
from learnetcd_lessons.maps.member import (
    APPLY_Y,
    DISK_Y,
    DOWN_X,
    NAMES_X,
    PEERS,
    PLACES,
    RAFT_Y,
    SERVER_Y,
    STEP_DX,
    STEP_DY,
    UP_X,
    WRITE,
    Part,
    Step,
)
from learnetcd_lessons.maps.shapes import (
    THIN,
    Box,
    arrow,
    background_arrow,
    figure,
    heading,
    note,
    rounded_path,
)

LESSOR = Box(330, 252, 510, 314)
APPLIER = Box(544, 178, 696, 314)
WATCHERS = Box(746, 178, 951, 240)
KEY_INDEX = Box(746, 252, 951, 314)
BACKEND = Box(746, 380, 951, 442)
DATABASE = PLACES[SNAPSHOT]

# The gaps in which arrows run: on both sides of the key index, and between the store and Raft.
LEFT_GAP_X = 720
RIGHT_GAP_X = 967
GAP_Y = 343

ETCD_PARTS = (
    Part("gRPC server", "runs a handler per request", PLACES[HTTP], "2"),
    Part("applier", "applies entries,\none at a time", APPLIER, "24"),
    Part("lessor", "tracks the leases", LESSOR, "24"),
    Part("watchers", "report each change", WATCHERS, "11"),
    Part("key index", "finds a key's revisions", KEY_INDEX, "23"),
    Part("backend", "buffers recent writes", BACKEND, "22"),
    Part(RAFT, "is driven by the Ready loop", PLACES[RAFT], "3\N{EN DASH}9"),
    Part(WAL, PARTS[WAL], PLACES[WAL], "6"),
    Part("database", "is a bbolt file, and the snapshot", DATABASE, "22, 23"),
)

BACKGROUND = (
    "In the background, watchers send their events to clients.",
    "The backend commits to the database every 100 ms.",
    "When a lease expires, the leader proposes to revoke it.",
)
SERIALIZABLE = "A serializable read\nskips steps 2 to 4,\nand may be stale."
CONFIRMATION = """\
The leader notes
its commit index,
and returns it once
a majority confirms
that it still leads."""
READ = (
    Step("receive", "A follower's server receives a get.", [(DOWN_X, SERVER_Y)]),
    Step("ask", "Raft asks the leader for its commit index.", [(DOWN_X, RAFT_Y)]),
    Step("confirm", CONFIRMATION.replace("\n", " "), [(PEERS.x, RAFT_Y)]),
    Step("catch up", "The read waits until the applier reaches that index.", [(UP_X, RAFT_Y)]),
    Step(
        "read", "The key index finds a revision, and the backend its value.", [(BACKEND.x, GAP_Y)]
    ),
    Step("respond", "The client gets the value.", [(UP_X, SERVER_Y)]),
)


def draw_write() -> Figure:
    """A put at the leader."""
    title = "A write in etcd waits for the WALs of a majority, and reaches the database later."
    sentences = [*map(member.describe_part, ETCD_PARTS), *member.describe_steps(WRITE), *BACKGROUND]
    return figure(title, sentences, _write_shapes())


def draw_read() -> Figure:
    """A linearizable get at a follower."""
    title = "A linearizable read in etcd waits for the leader and the applier, and saves nothing."
    sentences = [*member.describe_steps(READ), SERIALIZABLE.replace("\n", " ")]
    return figure(title, sentences, _read_shapes())


def _write_shapes() -> Iterator[Markup]:
    yield from member.outline("the leader", "peers", "5")
    yield from _parts()
    apply = (UP_X, APPLY_Y)
    for box in (WATCHERS, BACKEND):
        corners = [(LEFT_GAP_X, APPLY_Y), (LEFT_GAP_X, box.y)]
        yield arrow(COMMITTED, apply, *corners, (box.left, box.y), width=THIN)
    yield arrow(COMMITTED, apply, (KEY_INDEX.left, APPLY_Y), width=THIN)
    yield arrow(COMMITTED, apply, (LESSOR.right, APPLY_Y), width=THIN)
    yield note(APPLIER.left - 6, LESSOR.top - 14, "if the key has a lease", COMMITTED, "end")
    yield note(UP_X - 10, GAP_Y, "apply queue", COMMITTED, "end")

    yield background_arrow((WATCHERS.x, WATCHERS.top), (WATCHERS.x, PLACES[HTTP].bottom))
    yield note(WATCHERS.x + 12, PLACES[HTTP].bottom + 15, "events")
    yield background_arrow((BACKEND.x, BACKEND.bottom), (BACKEND.x, DATABASE.top))
    yield note(BACKEND.x + 12, DISK_Y - 16, "every 100 ms")
    yield background_arrow((LESSOR.left + 20, LESSOR.bottom), (LESSOR.left + 20, PLACES[RAFT].top))
    yield note(LESSOR.left + 32, GAP_Y, "revoke on expiry")
    yield from member.write_path(APPLIER.top)


def _read_shapes() -> Iterator[Markup]:
    yield from member.outline("a follower", "leader", "9")
    yield from _parts(idle=(LESSOR, WATCHERS, PLACES[WAL]))
    yield from member.round_trip("get x", "x=1")
    yield from member.peer_reply("index", UP_X)
    yield background_arrow((UP_X, APPLIER.bottom), (UP_X, RAFT_Y - STEP_DY))
    yield note(UP_X - 10, GAP_Y, "applied up to that index", anchor="end")

    corners = [(LEFT_GAP_X, RAFT_Y), (LEFT_GAP_X, APPLY_Y)]
    yield arrow(ENTRY, (UP_X, RAFT_Y), *corners, (KEY_INDEX.left, APPLY_Y))
    yield arrow(ENTRY, (BACKEND.x, KEY_INDEX.bottom), (BACKEND.x, BACKEND.top))
    yield arrow(ENTRY, (BACKEND.x, DATABASE.top), (BACKEND.x, BACKEND.bottom), width=THIN)
    yield note(BACKEND.x + 12, DISK_Y - 16, "if not buffered")
    way_up = [(RIGHT_GAP_X, BACKEND.y), (RIGHT_GAP_X, SERVER_Y)]
    yield arrow(ENTRY, (BACKEND.right, BACKEND.y), *way_up, (UP_X + STEP_DX, SERVER_Y))

    yield from member.draw_steps(READ)
    yield note(PEERS.left, 84, SERIALIZABLE)
    yield note(PEERS.left, DISK_Y, CONFIRMATION)


def _parts(idle: Collection[Box] = ()) -> Iterator[Markup]:
    """The parts. The store is L-shaped, so that its backend is just above the database."""
    store = PLACES[STORE]
    foot = PLACES[RAFT].bottom
    corners = [
        (store.x, store.top),
        (store.right, store.top),
        (store.right, foot),
        (DATABASE.left, foot),
        (DATABASE.left, store.bottom),
        (store.left, store.bottom),
        (store.left, store.top),
        (store.x, store.top),
    ]
    yield element("path", d=rounded_path(corners), fill=BAND, stroke=WIRE)
    yield heading(NAMES_X, store.top + 20, STORE, "10")
    for part in ETCD_PARTS:
        yield from member.draw_part(part, is_idle=part.box in idle)
