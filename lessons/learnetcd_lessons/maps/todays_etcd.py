"""The maps of chapter 24: a write and a read in today's etcd.

They keep the places of the five parts, so the store includes the applier and the lessor. In etcd,
those are outside its package, `mvcc`.

Source: etcd's `server/etcdserver/` and `server/storage/`.
"""

from collections.abc import Collection, Iterator

from learnetcd.view_model.inside import HTTP, PARTS, RAFT, SNAPSHOT, STORE, WAL
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.images.colors import BAND, COMMITTED, ENTRY, WIRE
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
    panel,
    rounded_path,
)

LESSOR = Box(330, 252, 510, 314)
APPLIER = Box(544, 178, 696, 314)
WATCHERS = Box(746, 178, 951, 240)
KEY_INDEX = Box(746, 252, 951, 314)
BACKEND = Box(746, 380, 951, 442)
READ_LOOP = PLACES[RAFT]._replace(left=552)
DATABASE = PLACES[SNAPSHOT]

# The gaps in which arrows run: on both sides of the key index, and between the store and Raft.
LEFT_GAP_X = 720
RIGHT_GAP_X = 967
GAP_Y = 343

RAFT_PART = Part(RAFT, "is driven by the Ready loop", PLACES[RAFT], "3\N{EN DASH}9")
ETCD_PARTS = (
    Part("gRPC server", "runs a handler per request", PLACES[HTTP], "2"),
    Part("applier", "applies entries,\none at a time", APPLIER, "24"),
    Part("lessor", "tracks the leases", LESSOR, "24"),
    Part("watchers", "report each change", WATCHERS, "11"),
    Part("key index", "finds a key's revisions", KEY_INDEX, "23"),
    Part("backend", "buffers recent writes", BACKEND, "22"),
    RAFT_PART,
    Part(WAL, PARTS[WAL], PLACES[WAL], "6"),
    Part("database", "is a bbolt file, and the snapshot", DATABASE, "22, 23"),
)

DETAILS = (
    "In step 5, the applier takes the entry from the apply queue.",
    "It updates the backend, the key index and any lease, and notifies watchers.",
    "In the background, watchers send their events to clients.",
    "The backend commits to the database about every 100 ms.",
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
    Step("ask", "The read loop has Raft ask for the commit index.", [(DOWN_X, RAFT_Y)]),
    Step("confirm", CONFIRMATION.replace("\n", " "), [(PEERS.x, RAFT_Y)]),
    Step("catch up", "The read loop waits until that index is applied.", [(UP_X, RAFT_Y)]),
    Step(
        "read", "The key index finds a revision, and the backend its value.", [(BACKEND.x, GAP_Y)]
    ),
    Step("respond", "The client gets the value.", [(UP_X, SERVER_Y)]),
)


def draw_write() -> Figure:
    """A put at the leader."""
    title = (
        "A write in etcd commits on any majority, but its response also waits for the leader's WAL."
    )
    sentences = [*map(member.describe_part, ETCD_PARTS), *member.describe_steps(WRITE), *DETAILS]
    return figure(title, sentences, _write_shapes())


def draw_read() -> Figure:
    """A linearizable get at a follower."""
    title = "A linearizable read in etcd waits for the leader and for the applier."
    sentences = [*member.describe_steps(READ), SERIALIZABLE.replace("\n", " ")]
    return figure(title, sentences, _read_shapes())


def _write_shapes() -> Iterator[Markup]:
    yield from member.outline("a write at the leader", "peers", "5")
    yield from _parts(ETCD_PARTS)
    apply = (UP_X, APPLY_Y)
    for box in (WATCHERS, BACKEND):
        corners = [(LEFT_GAP_X, APPLY_Y), (LEFT_GAP_X, box.y)]
        yield arrow(COMMITTED, apply, *corners, (box.left, box.y), width=THIN)
    yield arrow(COMMITTED, apply, (KEY_INDEX.left, APPLY_Y), width=THIN)
    yield arrow(COMMITTED, apply, (LESSOR.right, APPLY_Y), width=THIN)
    yield note(APPLIER.left - 8, LESSOR.top - 12, "if leased", COMMITTED, "end")
    yield note(PEERS.right, PEERS.top - 14, "via the transport", anchor="end")
    yield note(UP_X - 10, GAP_Y, "apply queue", COMMITTED, "end")

    yield background_arrow((WATCHERS.x, WATCHERS.top), (WATCHERS.x, PLACES[HTTP].bottom))
    yield note(WATCHERS.x + 12, PLACES[HTTP].bottom + 15, "events")
    yield background_arrow((BACKEND.x, BACKEND.bottom), (BACKEND.x, DATABASE.top))
    yield note(BACKEND.x + 12, DISK_Y - 16, "every 100 ms")
    yield background_arrow((LESSOR.left + 20, LESSOR.bottom), (LESSOR.left + 20, PLACES[RAFT].top))
    yield note(LESSOR.left + 32, GAP_Y, "revoke on expiry")
    yield from member.write_path(APPLIER.top)


def _read_shapes() -> Iterator[Markup]:
    yield from member.outline("a linearizable read at a follower", "leader", "9")
    # Raft only returns the index. If it also waited for the applier, heartbeats would stop.
    narrow_raft = RAFT_PART._replace(box=PLACES[RAFT]._replace(right=READ_LOOP.left - 10))
    parts = [narrow_raft if part is RAFT_PART else part for part in ETCD_PARTS]
    yield from _parts(parts, idle=(LESSOR, WATCHERS, PLACES[WAL]))
    yield panel(READ_LOOP, BAND, WIRE)
    yield heading(UP_X - 30, member.REPLY_Y, "read loop")
    yield note(DOWN_X + 10, GAP_Y, "via the read loop", ENTRY)
    yield from member.round_trip("get x", "x=1")
    yield from member.peer_reply("index", UP_X - 42)
    yield arrow(ENTRY, (UP_X, APPLIER.bottom), (UP_X, RAFT_Y - STEP_DY), width=THIN)
    yield note(UP_X - 10, GAP_Y, "applied up to that index", ENTRY, "end")

    corners = [(LEFT_GAP_X, RAFT_Y), (LEFT_GAP_X, APPLY_Y)]
    yield arrow(ENTRY, (UP_X, RAFT_Y), *corners, (KEY_INDEX.left, APPLY_Y))
    yield arrow(ENTRY, (BACKEND.x, KEY_INDEX.bottom), (BACKEND.x, BACKEND.top))
    yield arrow(ENTRY, (BACKEND.x, DATABASE.top), (BACKEND.x, BACKEND.bottom), width=THIN)
    yield note(BACKEND.x + 8, DISK_Y - 16, "memory-mapped")
    way_up = [(RIGHT_GAP_X, BACKEND.y), (RIGHT_GAP_X, SERVER_Y)]
    yield arrow(ENTRY, (BACKEND.right, BACKEND.y), *way_up, (UP_X + STEP_DX, SERVER_Y))

    yield from member.draw_steps(READ)
    yield note(PEERS.left, 84, SERIALIZABLE)
    yield note(PEERS.left, 170, "Pale parts are\nnot involved.")
    yield note(PEERS.left, DISK_Y, CONFIRMATION)


def _parts(parts: Collection[Part], idle: Collection[Box] = ()) -> Iterator[Markup]:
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
    for part in parts:
        yield from member.draw_part(part, is_idle=part.box in idle)
