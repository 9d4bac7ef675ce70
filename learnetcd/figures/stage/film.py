"""A film: tracks of keyframes for sprites, which CSS plays in a loop."""

from __future__ import annotations

from collections import defaultdict
from typing import NamedTuple

from learnetcd.figures.stage.board_layout import BoardLayout
from learnetcd.figures.stage.caption import caption
from learnetcd.figures.stage.stage_layout import Box, Layout
from learnetcd.figures.stage.stage_sprites import Layer, Sprite
from learnetcd.figures.svg import Markup, element
from learnetcd.stage import Beat

FLIGHT_MS = 900
LAND_MS = 450
FADE_MS = 150
READING_MS = 500
READING_MS_PER_WORD = 130
LAST_MS = 2000

Timeline = tuple[int, Markup, list[tuple[float, str]]]
"""The depth of a shape, the shape, and its CSS declarations by time."""


class Keyframe(NamedTuple):
    """A keyframe of a sprite."""

    ms: float
    at: Box
    opacity: int


class KeyframeAnimation:
    """The keyframes of all sprites."""

    def __init__(self) -> None:
        self.now = 0.0
        self.tracks: dict[Sprite, list[Keyframe]] = defaultdict(list)

    def finish(self) -> tuple[str, list[Markup]]:
        """The CSS rules and the shapes."""
        del self.tracks[self.last_caption][-2:]  # it stays until the loop starts again
        total = self.now + LAST_MS
        rules = [f".film>g{{animation:{total:.0f}ms ease-in-out infinite}}"]
        shapes = []
        for number, (_, markup, steps) in enumerate(
            sorted(self._keyframe_rules(), key=lambda part: part[0])
        ):
            steps.sort(key=lambda step: step[0])
            padded = [(0, steps[0][1]), *steps, (total, steps[-1][1])]
            percents = {f"{100 * ms / total:.2f}": css for ms, css in padded}
            frames = "".join(f"{percent}%{{{css}}}" for percent, css in percents.items())
            rules.append(f"@keyframes k{number}{{{frames}}}#k{number}{{animation-name:k{number}}}")
            shapes.append(element("g", markup, id=f"k{number}"))
        return "".join(rules), shapes

    def _keyframe_rules(self) -> list[Timeline]:
        return [
            (sprite.depth, sprite.markup, [(key.ms, keyframe_css(key)) for key in keys])
            for sprite, keys in self.tracks.items()
        ]

    def _show_caption(self, beat: Beat, layout: Layout | BoardLayout, ends: float) -> None:
        """Show the caption from the start of its beat until there has been time to read it."""
        sprite = Sprite(Layer.CAPTION, caption(beat.caption, layout, 19)[0])
        appears_ms = self.now + FADE_MS if self.now else 0  # the first caption does not fade in
        self._fade(sprite, appears_ms, sprite.at, 1)
        self.now = ends + LAND_MS + READING_MS + READING_MS_PER_WORD * len(beat.caption.split())
        self._fade(sprite, self.now, sprite.at, 0)
        self.last_caption = sprite

    def _fade(self, sprite: Sprite, ms: float, at: Box, opacity: int) -> None:
        track = self.tracks[sprite]
        if ms:
            track.append(Keyframe(ms, at, 1 - opacity))
            track.append(Keyframe(ms + FADE_MS, at, opacity))
        else:
            track.append(Keyframe(0, at, opacity))


def keyframe_css(key: Keyframe) -> str:
    """The declarations of a keyframe."""
    return f"transform:translate({key.at.x:.1f}px,{key.at.y:.1f}px);opacity:{key.opacity}"
