"""What chapter 24's maps share: a member's outline, the places of its parts, and a write's path.

They have the parts of the Inside picture, stacked to leave room for what is within each. The steps
have the names and the colors of its boxes.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from learnetcd.view_model.inside import HTTP, RAFT, SNAPSHOT, STORE, WAL
from learnetcd.views.figures.images.colors import (
    BAND,
    COMMITTED,
    DIM,
    ENTRY,
    FOLLOWER,
    INK,
    RULE,
    WHITE,
    WIRE,
)
from learnetcd.views.figures.sequence.shapes import line
from learnetcd.views.figures.svg import Markup, Point
from learnetcd_lessons.maps.shapes import Box, arrow, background_arrow, heading, note, panel

MEMBER = Box(172, 58, 997, 607)
CLIENT = Box(188, 3, 692, 41)
PEERS = Box(3, 326, 151, 454)
PLACES = {
    HTTP: Box(188, 74, 981, 136),
    STORE: Box(318, 166, 981, 326),
    RAFT: Box(188, 362, 692, 454),
    WAL: Box(188, 528, 692, 591),
    SNAPSHOT: Box(706, 528, 981, 591),
}

# A request descends on the left of the parts' names, and its response rises on their right.
DOWN_X = 256
NAMES_X = 330
UP_X = 620

SERVER_Y = 105
APPLY_Y = 283
RAFT_Y = 393
REPLY_Y = 434
DISK_Y = 490
WAL_Y = 560

# From the center of a step to its edges.
STEP_DX = 58
STEP_DY = 16


class Part(NamedTuple):
    """A part of a member."""

    name: str
    job: str
    box: Box
    chapters: str = ""


class Step(NamedTuple):
    """A numbered step of a request."""

    name: str
    sentence: str
    places: Sequence[Point]
    color: str = ENTRY


WRITE = (
    Step("receive", "The leader's server hands a put to Raft.", [(DOWN_X, SERVER_Y)]),
    Step("append", "Raft appends an entry, and sends it to the peers.", [(DOWN_X, RAFT_Y)]),
    Step(
        "fsync",
        "The leader and its peers sync the entry to their WALs, in parallel.",
        [(DOWN_X, WAL_Y), (PEERS.x, RAFT_Y)],
    ),
    Step("commit", "Once a majority has it on disk, Raft commits it.", [(UP_X, RAFT_Y)], COMMITTED),
    Step("apply", "Only now does the store change.", [(UP_X, APPLY_Y)], COMMITTED),
    Step("respond", "The client gets its OK.", [(UP_X, SERVER_Y)]),
)


def outline(label: str, peers: str, chapters: str = "") -> Iterator[Markup]:
    """A member's memory and disk, its client and its peers."""
    disk = MEMBER._replace(top=DISK_Y)
    yield panel(disk, FOLLOWER, radius=16)
    yield panel(disk._replace(bottom=disk.y), FOLLOWER, radius=0)  # squares the upper corners
    yield line((MEMBER.left, DISK_Y), (MEMBER.right, DISK_Y), WIRE, 1)
    yield panel(MEMBER, "none", WIRE, radius=16)
    yield note(MEMBER.right - 14, MEMBER.top - 16, label, INK, "end", bold=True)
    yield note(NAMES_X, DISK_Y - 16, "memory: rebuilt after a crash", INK)
    yield note(NAMES_X, DISK_Y + 18, "disk: survives a crash", INK)
    yield panel(CLIENT, WHITE, WIRE, radius=16)
    yield heading(NAMES_X, CLIENT.y, "client")
    yield panel(PEERS, WHITE, WIRE, radius=16)
    yield heading(PEERS.left + 18, PEERS.top + 24, peers, chapters)


def draw_part(part: Part, *, is_idle: bool = False) -> Iterator[Markup]:
    """A part's box. It is pale if the request does not need it."""
    box = part.box
    is_on_white = box.left < NAMES_X and box.top < DISK_Y  # neither in the store nor on the disk
    x = max(NAMES_X, box.left + 12)
    yield panel(box, BAND if is_on_white else WHITE, RULE if is_idle else WIRE)
    yield heading(x, box.top + 20, part.name, part.chapters, DIM if is_idle else INK)
    yield note(x, box.top + 44, part.job)


def draw_steps(steps: Sequence[Step]) -> Iterator[Markup]:
    """The steps. Draw them last, because they cover the starts of their arrows."""
    for number, step in enumerate(steps, 1):
        for x, y in step.places:
            box = Box(x - STEP_DX, y - STEP_DY, x + STEP_DX, y + STEP_DY)
            yield panel(box, step.color, radius=STEP_DY)
            yield note(x, y, f"{number}\N{EN SPACE}{step.name}", WHITE, "middle", bold=True)


def round_trip(request: str, response: str) -> Iterator[Markup]:
    """The arrows that a write and a read have in common."""
    yield note(DOWN_X, CLIENT.y, request, ENTRY, "middle", bold=True)
    yield note(UP_X, CLIENT.y, response, ENTRY, "middle", bold=True)
    yield arrow(ENTRY, (DOWN_X, CLIENT.bottom), (DOWN_X, SERVER_Y - STEP_DY))
    yield arrow(ENTRY, (DOWN_X, SERVER_Y), (DOWN_X, RAFT_Y - STEP_DY))
    yield arrow(ENTRY, (DOWN_X, RAFT_Y), (PEERS.x + STEP_DX, RAFT_Y))
    yield arrow(ENTRY, (UP_X, SERVER_Y), (UP_X, CLIENT.bottom))


def peer_reply(label: str, x: float) -> Iterator[Markup]:
    """The arrow from the peers back to Raft."""
    yield arrow(ENTRY, (PEERS.x, RAFT_Y), (PEERS.x, REPLY_Y), (x, REPLY_Y), (x, RAFT_Y + STEP_DY))
    yield note(PEERS.x - 10, REPLY_Y - 4, label, ENTRY, "end")


def write_path(result_y: float) -> Iterator[Markup]:
    """A put at the leader, whose result leaves the store at `result_y`."""
    yield from round_trip("put x=1", "OK")
    yield from peer_reply("ack", UP_X - 26)
    yield line((DOWN_X, REPLY_Y - 5), (DOWN_X, REPLY_Y + 5), BAND, 14)  # a gap where arrows cross
    yield arrow(ENTRY, (DOWN_X, RAFT_Y), (DOWN_X, WAL_Y - STEP_DY))
    below_text = PLACES[WAL].bottom + 8
    corners = [(DOWN_X, below_text), (UP_X, below_text)]
    yield arrow(ENTRY, (DOWN_X, WAL_Y), *corners, (UP_X, RAFT_Y + STEP_DY))
    yield note(UP_X + 10, DISK_Y - 16, "synced", ENTRY)
    yield arrow(COMMITTED, (UP_X, RAFT_Y), (UP_X, APPLY_Y + STEP_DY))
    yield arrow(ENTRY, (UP_X, result_y), (UP_X, SERVER_Y + STEP_DY))
    yield from draw_steps(WRITE)
    yield note(PEERS.left, DISK_Y, "Step 4 waits until\na majority has\nfinished step 3.")
    yield from _legend()


def _legend() -> Iterator[Markup]:
    yield arrow(ENTRY, (3, 84), (31, 84))
    yield note(38, 84, "the put's path")
    yield arrow(COMMITTED, (3, 112), (31, 112))
    yield note(38, 112, "committed entry")
    yield background_arrow((3, 140), (31, 140))
    yield note(38, 140, "background")


def describe_part(part: Part) -> str:
    """A part in words."""
    where = "on disk" if part.box.top > DISK_Y else "in memory"
    if part.chapters:
        where += f"; ch. {part.chapters}"
    job = part.job.replace("\n", " ")
    return f"{part.name} ({where}): {job}."


def describe_steps(steps: Sequence[Step]) -> list[str]:
    """A request's path in words."""
    return [f"{number}. {step.name}: {step.sentence}" for number, step in enumerate(steps, 1)]
