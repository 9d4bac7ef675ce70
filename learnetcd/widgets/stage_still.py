"""Still pictures of the stage, for places where no script runs.

    thumbnail(Stage.open("split"))      the most telling frame, for a list of scenes
    strip(stage)                        up to three frames with their captions, for a saved notebook

They use the colors and signs of `stage/stage.css`, and leave out messages and meters.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from textwrap import wrap

from learnetcd.session.figures.svg import Markup, element
from learnetcd.session.stage import Beat, Frame, Member, Stage

WIDTH, HEIGHT = 320, 200
LINE = 18
MAX_BEATS = 60
COLUMNS = 3

GROUND, INK, WIRE, WHITE = "#fbfaf6", "#1f2733", "#7a8494", "#fff"
FOLLOWER, CANDIDATE, LEADER = "#dde3ea", "#6b3fd4", "#f2b134"
ENTRY, COMMITTED, FAULT = "#1d5fbf", "#1a7f37", "#b3261e"
CROWN = "M-11,0L-14,-13L-6,-7L0,-16L6,-7L14,-13L11,0Z"

KINDS = ("violation", "vote-denied", "commit", "elected", "partition", "crash", "timeout")
"""The kinds of beats, from the most telling to the least."""


def thumbnail(stage: Stage) -> Markup:
    """One frame that is typical of the run."""
    beat = ranked(stage)[0]
    return image(WIDTH, HEIGHT, beat.caption, *cluster(beat.after))


def strip(stage: Stage) -> Markup:
    """The current frame, and the two most telling ones ahead."""
    now = stage.view().beat
    ahead = [beat for beat in ranked(stage) if beat.last > now.last][:2]
    beats = [now, *sorted(ahead, key=lambda beat: beat.last)]
    panels = []
    for place, beat in enumerate(beats):
        rows = enumerate(wrap(beat.caption, 40), 1)
        caption = [label(WIDTH / 2, HEIGHT + LINE * row - 8, words) for row, words in rows]
        shift = f"translate({place * WIDTH})"
        panels.append(element("g", *cluster(beat.after), *caption, transform=shift))
    said = " ".join(beat.caption for beat in beats)
    return image(WIDTH * len(beats), HEIGHT + 3 * LINE + 4, said, *panels)


def still(frame: Frame, caption: str) -> Markup:
    """One frame."""
    return image(WIDTH, HEIGHT, caption, *cluster(frame))


def ranked(stage: Stage) -> list[Beat]:
    """The beats from the current one on, the most telling first."""
    number = stage.view().number
    beats = stage.beats(number, number + MAX_BEATS)
    return sorted(beats, key=lambda one: KINDS.index(one.kind) if one.kind in KINDS else len(KINDS))


def image(width: int, height: int, title: str, *parts: Markup) -> Markup:
    """An SVG document with its own background, so that it is also readable on a dark page."""
    ground = element("rect", width=width, height=height, rx=10, fill=GROUND)
    return element(
        "svg", element("title", title), ground, *parts, xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {width} {height}", width=width, height=height, role="img",
        font_family="system-ui, sans-serif", font_size=13, text_anchor="middle",
    )  # fmt: skip


def cluster(frame: Frame) -> Iterator[Markup]:
    """The links, the members and, if there are entries, the ends of the logs."""
    count = len(frame.members)
    middle = 98 if frame.last_index else WIDTH / 2
    centers = {}
    for place, member in enumerate(frame.members):
        angle = 2 * math.pi * place / count
        top = 126 if count == 3 else 108
        reach = 0 if count == 1 else 78 if count == 3 else 68
        centers[member.id] = (middle + reach * math.sin(angle), top - reach * math.cos(angle))
    for link in frame.links:
        (x1, y1), (x2, y2) = centers[link.a], centers[link.b]
        is_cut = not (link.a_to_b and link.b_to_a)
        dashes = "5 5" if is_cut else None
        yield element(
            "line", x1=x1, y1=y1, x2=x2, y2=y2, stroke=WIRE, stroke_width=2, stroke_dasharray=dashes
        )
        if is_cut:
            yield label((x1 + x2) / 2, (y1 + y2) / 2, "✕", FAULT, font_size=20)
    for row, member in enumerate(frame.members):
        yield from disc(member, *centers[member.id], 26 if count <= 4 else 20)
        if frame.last_index:
            yield from log(member, frame.last_index, HEIGHT / 2 + 27 * (row - (count - 1) / 2))


def disc(member: Member, x: float, y: float, radius: int) -> Iterator[Markup]:
    """A member in the color of its role."""
    fill, ink = {"leader": (LEADER, INK), "candidate": (CANDIDATE, WHITE)}.get(
        member.role, (FOLLOWER, INK) if member.up else (GROUND, FAULT)
    )
    outline, dashes = (INK, None) if member.up else (FAULT, "5 4")
    yield element(
        "circle", cx=x, cy=y, r=radius, fill=fill, stroke=outline, stroke_dasharray=dashes
    )
    yield label(x, y, member.name, ink, font_size=17, font_weight="bold")
    if member.role == "leader":
        above = f"translate({x:.1f} {y - radius + 2:.1f})"
        yield element("path", d=CROWN, transform=above, fill=LEADER, stroke=INK)


def log(member: Member, last_index: int, y: float) -> Iterator[Markup]:
    """The last entries of a log, each with its term, or with a check mark if it is committed."""
    first = max(1, last_index - COLUMNS + 1)
    tiles = {tile.index: tile for tile in member.log}
    yield label(214, y, member.name, font_weight="bold")
    for column in range(COLUMNS):
        x, tile = 230 + 28 * column, tiles.get(first + column)
        is_committed = tile is not None and tile.state == "committed"
        fill = "none" if tile is None else COMMITTED if is_committed else ENTRY
        yield element("rect", x=x, y=y - 11, width=25, height=22, rx=4, fill=fill, stroke=FOLLOWER)
        if tile is not None:
            yield label(x + 12.5, y, "✓" if is_committed else f"t{tile.term}", WHITE)


def label(x: float, y: float, words: str, fill: str = INK, **font: str | float) -> Markup:
    """Text, centered on a point."""
    return element("text", words, x=x, y=y, fill=fill, dominant_baseline="central", **font)
