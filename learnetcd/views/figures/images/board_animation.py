"""Animates a series of boards (`learnetcd.view_model.model.board`), one for each beat of a run.

Each beat plays in this order:

    1. parts that remain on the board slide to their new places
    2. requests travel along their arrows
    3. the tiles change
    4. responses travel along their arrows
    5. the rows and cursors change, which show what the clients have learned
"""

import math
from collections.abc import Sequence
from itertools import accumulate, pairwise
from typing import NamedTuple

from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import group_new_arrows
from learnetcd.views.figures.images.board_labels import fit_boards
from learnetcd.views.figures.images.board_layout import lay_out_boards
from learnetcd.views.figures.images.board_routes import Route, route_arrows
from learnetcd.views.figures.images.board_sprites import Level, board_sprites, label_id
from learnetcd.views.figures.images.colors import TONES
from learnetcd.views.figures.images.film import (
    FADE_MS,
    FLIGHT_MS,
    LAND_MS,
    Keyframe,
    KeyframeAnimation,
)
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.images.stage_sprites import Sprite
from learnetcd.views.figures.images.stage_still import assemble
from learnetcd.views.figures.svg import Markup, element


class _Schedule(NamedTuple):
    """The times of one beat's phases, in ms."""

    requests_depart: float
    requests_arrive: float
    responses_arrive: float
    departures: dict[str, float]
    """When each new arrow and its label appear, by ID."""


class BoardAnimationBuilder(KeyframeAnimation):
    """The keyframes for beats that have boards."""

    def __init__(self, beats: Sequence[Beat], width: float) -> None:
        """Open with the end of the first beat, and play the others."""
        super().__init__()
        self._boards = fit_boards([beat.board for beat in beats if beat.board])
        self._layouts = lay_out_boards(self._boards, width)
        self._sprites = [
            board_sprites(board, layout, beat.after, beat.subjects)
            for beat, board, layout in zip(beats, self._boards, self._layouts, strict=True)
        ]
        self.layout = self._layouts[0]
        self._visible: dict[str, Sprite] = {}
        """The sprite that is on the screen for each part of the board, by the part's ID."""
        for part, sprite in self._sprites[0].items():
            self._show_sprite(part, sprite, ms=0)
        self._end_beat(beats[0], self.layout, ends=0)
        for number, beat in enumerate(beats[1:], 1):
            ends = self._animate_beat(number)
            self._end_beat(beat, self.layout, ends)

    def still(self, number: int) -> Markup:
        """The end of a beat, at rest."""
        return assemble(self._sprites[number].values())

    def _animate_beat(self, number: int) -> float:
        """Turn the previous board into this one, and return when that is done."""
        sprites = self._sprites[number]
        has_moved = self._move_sprites(sprites)
        begins = self.now + 2 * FADE_MS
        if has_moved:
            begins += LAND_MS
        schedule = self._animate_arrows(number, begins)
        for part, sprite in sprites.items():
            old = self._visible.get(part)
            if old and old.markup == sprite.markup:
                continue
            ms = self._time_of_change(number, part, schedule)
            if old:
                self._fade_out(old, ms, self.tracks[old][-1].at)
            self._show_sprite(part, sprite, ms)
        return schedule.responses_arrive

    def _animate_arrows(self, number: int, begins: float) -> _Schedule:
        """Send a beat's requests and then its responses, and return their times."""
        board = self._boards[number]
        routes = {route.arrow.id: route for route in route_arrows(board, self._layouts[number])}
        requests, responses = group_new_arrows(self._boards[number - 1], board)
        requests_arrive = begins + FLIGHT_MS if requests else begins
        ends = requests_arrive + LAND_MS + FLIGHT_MS if responses else requests_arrive
        departures: dict[str, float] = {}
        for arrows, departs in ((requests, begins), (responses, ends - FLIGHT_MS)):
            for arrow in arrows:
                departures[arrow.id] = departures[label_id(arrow.id)] = departs
                if arrow.id in routes:
                    self._animate_arrow(routes[arrow.id], departs)
        return _Schedule(begins, requests_arrive, ends, departures)

    def _time_of_change(self, number: int, part: str, schedule: _Schedule) -> float:
        """Return when a new or changed part of a board appears."""
        if part in schedule.departures:
            return schedule.departures[part]
        depth = self._sprites[number][part].depth
        is_new_row = part in self._layouts[number].rows and part not in self._visible
        if is_new_row or depth in (Level.GROUP, Level.AXIS, Level.ARROW):
            return schedule.requests_depart - FADE_MS  # these are in place before anything travels
        cursors = {line.id for line in self._boards[number].lines if line.is_cursor}
        if depth == Level.ROW or part in cursors:
            return schedule.responses_arrive
        return schedule.requests_arrive

    def _move_sprites(self, sprites: dict[str, Sprite]) -> bool:
        """Remove what is gone, move the rest to its new place, and return whether any moved."""
        has_moved = False
        for part, old in list(self._visible.items()):
            at = self.tracks[old][-1].at
            if part not in sprites:
                self._fade_out(self._visible.pop(part), self.now, at)
            elif at.center != sprites[part].at.center:
                goal = Keyframe(self.now + LAND_MS, sprites[part].at, opacity=1)
                self.tracks[old] += [Keyframe(self.now, at, opacity=1), goal]
                has_moved = True
        return has_moved

    def _animate_arrow(self, route: Route, departs: float) -> None:
        """Send a dot along an arrow."""
        dot = element("circle", r=7, fill=TONES[route.arrow.tone])
        sprite = Sprite(Level.ARROW, dot, owner=len(self.tracks))
        distances = list(accumulate(math.dist(*pair) for pair in pairwise(route.points)))
        self._fade_in(sprite, departs - FADE_MS, PixelBox(*route.points[0]))
        for point, distance in zip(route.points[1:], distances, strict=True):
            ms = departs + FLIGHT_MS * distance / (distances[-1] or 1)
            self.tracks[sprite].append(Keyframe(ms, PixelBox(*point), opacity=1))
        self._fade_out(sprite, departs + FLIGHT_MS, PixelBox(*route.points[-1]))

    def _show_sprite(self, part: str, sprite: Sprite, ms: float) -> None:
        # Sprites are the keys of `tracks`, so a unique owner gives this one a track of its own.
        self._visible[part] = sprite._replace(owner=len(self.tracks))
        self._fade_in(self._visible[part], ms, sprite.at)
