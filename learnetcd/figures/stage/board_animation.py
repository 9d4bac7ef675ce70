"""A series of boards as a film. Sprites with the same ID glide; arrows are traveled along."""

from __future__ import annotations

import math
from collections.abc import Sequence
from itertools import accumulate, pairwise

from learnetcd.figures.stage.board_layout import lay_out_boards
from learnetcd.figures.stage.board_routes import Route, route_arrows
from learnetcd.figures.stage.board_sprites import TONES, Level, board_sprites, label_id
from learnetcd.figures.stage.film import FADE_MS, FLIGHT_MS, LAND_MS, Keyframe, KeyframeAnimation
from learnetcd.figures.stage.stage_layout import Box
from learnetcd.figures.stage.stage_sprites import Sprite
from learnetcd.figures.stage.stage_still import assemble
from learnetcd.figures.svg import Markup, element
from learnetcd.stage import Beat
from learnetcd.stage.board import group_new_arrows


class BoardAnimationBuilder(KeyframeAnimation):
    """The keyframes for beats that have boards."""

    def __init__(self, beats: Sequence[Beat], width: float) -> None:
        """Open with the end of the first beat, and play the others."""
        super().__init__()
        self._boards = [beat.board for beat in beats if beat.board]
        self._layouts = lay_out_boards(self._boards, width)
        self._sprites = [
            board_sprites(board, layout, beat.after, beat.subjects)
            for beat, board, layout in zip(beats, self._boards, self._layouts, strict=True)
        ]
        self.layout = self._layouts[0]
        self._visible: dict[str, Sprite] = {}
        """By the ID of a part, the key of its track."""
        for part, sprite in self._sprites[0].items():
            self._show_sprite(part, sprite, 0)
        self._show_caption(beats[0], self.layout, 0)
        for number, beat in enumerate(beats[1:], 1):
            self._show_caption(beat, self.layout, self._animate_beat(number))

    def still(self, number: int) -> Markup:
        """The end of a beat, at rest."""
        return assemble(self._sprites[number].values())

    def _animate_beat(self, number: int) -> float:
        """Turn the previous board into this one, and return when that is done."""
        board = self._boards[number]
        sprites = self._sprites[number]
        routes = {route.arrow.id: route for route in route_arrows(board, self._layouts[number])}
        requests, responses = group_new_arrows(self._boards[number - 1], board)
        has_moved = self._move_sprites(sprites)
        begins = self.now + 2 * FADE_MS
        if has_moved:
            begins += LAND_MS
        stored = begins + FLIGHT_MS if requests else begins
        ends = stored + LAND_MS + FLIGHT_MS if responses else stored
        times: dict[str, float] = {}
        for arrows, departs in ((requests, begins), (responses, ends - FLIGHT_MS)):
            for arrow in arrows:
                times[arrow.id] = times[label_id(arrow.id)] = departs
                if arrow.id in routes:
                    self._animate_arrow(routes[arrow.id], departs)
        cursors = {line.id for line in board.lines if line.is_cursor}
        for part, sprite in sprites.items():
            old = self._visible.get(part)
            if old and old.markup == sprite.markup:
                continue
            is_learned = sprite.depth == Level.ROW or part in cursors
            default_ms = ends if is_learned else stored
            ms = times.get(part, default_ms)
            is_new_row = is_learned and not old and part in self._layouts[number].rows
            is_scenery = sprite.depth in (Level.GROUP, Level.AXIS, Level.ARROW)
            if is_new_row or (is_scenery and part not in times):
                ms = begins - FADE_MS  # the scenery is ready before anything travels
            if old:
                self._fade(old, ms, self.tracks[old][-1].at, 0)
            self._show_sprite(part, sprite, ms)
        return ends

    def _move_sprites(self, sprites: dict[str, Sprite]) -> bool:
        """Remove what is gone, move the rest to its new place, and return whether any moved."""
        has_moved = False
        for part, old in list(self._visible.items()):
            at = self.tracks[old][-1].at
            if part not in sprites:
                self._fade(self._visible.pop(part), self.now, at, 0)
            elif at[:2] != sprites[part].at[:2]:
                goal = Keyframe(self.now + LAND_MS, sprites[part].at, 1)
                self.tracks[old] += [Keyframe(self.now, at, 1), goal]
                has_moved = True
        return has_moved

    def _animate_arrow(self, route: Route, departs: float) -> None:
        """Send a dot along an arrow."""
        dot = element("circle", r=7, fill=TONES[route.arrow.tone])
        sprite = Sprite(Level.ARROW, dot, owner=len(self.tracks))
        distances = list(accumulate(math.dist(*pair) for pair in pairwise(route.points)))
        self._fade(sprite, departs - FADE_MS, Box(*route.points[0]), 1)
        for point, distance in zip(route.points[1:], distances, strict=True):
            ms = departs + FLIGHT_MS * distance / (distances[-1] or 1)
            self.tracks[sprite].append(Keyframe(ms, Box(*point), 1))
        self._fade(sprite, departs + FLIGHT_MS, Box(*route.points[-1]), 0)

    def _show_sprite(self, part: str, sprite: Sprite, ms: float) -> None:
        self._visible[part] = sprite._replace(owner=len(self.tracks))  # a track of its own
        self._fade(self._visible[part], ms, sprite.at, 1)
