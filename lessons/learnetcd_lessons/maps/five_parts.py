"""The map of chapter 2 and the tutorial: a member's five parts."""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.stepping.stage.pictures.request_path import PARTS, SNAPSHOT, STORE
from learnetcd.views.figures.figure import Figure
from learnetcd.views.figures.stage.colors import COMMITTED, DIM, WHITE
from learnetcd.views.figures.svg import Markup
from learnetcd_lessons.maps import member
from learnetcd_lessons.maps.member import APPLY_Y, PLACES, RAFT_Y, UP_X, WRITE, Part
from learnetcd_lessons.maps.shapes import THIN, Box, arrow, background_arrow, figure, note, panel

TITLE = "A member's five parts. A write goes down to the disks, and back up through the store."
FIVE_PARTS = [Part(name, job, PLACES[name]) for name, job in PARTS.items()]
KEYS_X = PLACES[SNAPSHOT].x
KEY_DX = 70


def draw_five_parts() -> Figure:
    """The five parts of a leader, and a write's path through them."""
    sentences = [*map(member.describe_part, FIVE_PARTS), *member.describe_steps(WRITE)]
    return figure(TITLE, sentences, _shapes())


def _shapes() -> Iterator[Markup]:
    yield from member.outline("a write at the leader", "peers")
    for part in FIVE_PARTS:
        yield from member.draw_part(part)
    yield from _key("color=red", APPLY_Y - 76, DIM)
    yield from _key("msg=hello", APPLY_Y - 38, DIM)
    yield from _key("x=1", APPLY_Y, COMMITTED)
    yield arrow(COMMITTED, (UP_X, APPLY_Y), (KEYS_X - KEY_DX, APPLY_Y), width=THIN)
    yield background_arrow((KEYS_X, PLACES[STORE].bottom), (KEYS_X, PLACES[SNAPSHOT].top))
    yield note(KEYS_X + 12, RAFT_Y, "occasionally")
    yield from member.write_path(APPLY_Y)


def _key(label: str, y: float, ink: str) -> Iterator[Markup]:
    yield panel(Box(KEYS_X - KEY_DX, y - 16, KEYS_X + KEY_DX, y + 16), WHITE, ink, radius=6)
    yield note(KEYS_X, y, label, ink, "middle")
