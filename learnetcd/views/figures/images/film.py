"""A film: an SVG animation that CSS plays in a loop.

Each shape (a `Sprite`) has a *track*: a list of keyframes, which give its position and opacity at
some times. Subclasses fill the tracks, and `finish` turns each into an `@keyframes` rule.
"""

from collections import defaultdict
from typing import NamedTuple

from learnetcd.view_model.model import Beat
from learnetcd.views.figures.images.caption import Layout, caption
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.images.stage_sprites import Layer, Sprite
from learnetcd.views.figures.svg import Markup, element

FLIGHT_MS = 900
"""How long a message travels."""
LAND_MS = 450
"""How long a shape takes to slide into its place."""
FADE_MS = 150
READING_MS = 500
READING_MS_PER_WORD = 130
LAST_MS = 2000
"""The pause before the film starts again."""
CAPTION_SIZE = 19

Timeline = tuple[int, Markup, list[tuple[float, str]]]
"""The depth of a shape, the shape, and its CSS declarations by time."""


class Keyframe(NamedTuple):
    """A sprite's position and opacity at one time."""

    ms: float
    at: PixelBox
    opacity: int


class KeyframeAnimation:
    """The keyframes of all sprites."""

    def __init__(self) -> None:
        self.now = 0.0
        """The time in the film at which the next beat begins, in ms."""
        self.tracks: dict[Sprite, list[Keyframe]] = defaultdict(list)

    def finish(self) -> tuple[str, list[Markup]]:
        """End the film, and return its CSS rules and its shapes. Call this only once."""
        # Remove the two keyframes that fade the last caption out, so that it stays to the end.
        del self.tracks[self.last_caption][-2:]
        total_ms = self.now + LAST_MS
        rules = [f".film>g{{animation:{total_ms:.0f}ms ease-in-out infinite}}"]
        shapes = []
        back_to_front = sorted(self._timelines(), key=lambda timeline: timeline[0])
        for number, (_, markup, steps) in enumerate(back_to_front):
            frames = _format_keyframes(steps, total_ms)
            rules.append(f"@keyframes k{number}{{{frames}}}#k{number}{{animation-name:k{number}}}")
            shapes.append(element("g", markup, id=f"k{number}"))
        return "".join(rules), shapes

    def _timelines(self) -> list[Timeline]:
        return [
            (sprite.depth, sprite.markup, [(key.ms, keyframe_css(key)) for key in keys])
            for sprite, keys in self.tracks.items()
        ]

    def _end_beat(self, beat: Beat, layout: Layout, ends: float) -> None:
        """Show a beat's caption until there has been time to read it, and advance `now` to then."""
        markup, _ = caption(beat.caption, layout, CAPTION_SIZE, beat.after.marks)
        sprite = Sprite(Layer.CAPTION, markup)
        appears_ms = self.now + FADE_MS if self.now else 0  # the first caption does not fade in
        self._fade_in(sprite, appears_ms, sprite.at)
        self.now = ends + LAND_MS + READING_MS + READING_MS_PER_WORD * len(beat.caption.split())
        self._fade_out(sprite, self.now, sprite.at)
        self.last_caption = sprite

    def _fade_in(self, sprite: Sprite, ms: float, at: PixelBox) -> None:
        self._fade(sprite, ms, at, opacity=1)

    def _fade_out(self, sprite: Sprite, ms: float, at: PixelBox) -> None:
        self._fade(sprite, ms, at, opacity=0)

    def _fade(self, sprite: Sprite, ms: float, at: PixelBox, opacity: int) -> None:
        """Change the opacity gradually from `ms` on, or at once at the start of the film."""
        track = self.tracks[sprite]
        if ms:
            track.append(Keyframe(ms, at, 1 - opacity))
            track.append(Keyframe(ms + FADE_MS, at, opacity))
        else:
            track.append(Keyframe(0, at, opacity))


def _format_keyframes(steps: list[tuple[float, str]], total_ms: float) -> str:
    """Return the body of an `@keyframes` rule, whose first and last states extend to its ends."""
    in_order = sorted(steps, key=lambda step: step[0])
    _, first_css = in_order[0]
    _, last_css = in_order[-1]
    css_by_percent = {}
    for ms, css in [(0, first_css), *in_order, (total_ms, last_css)]:
        percent = 100 * ms / total_ms
        css_by_percent[f"{percent:.2f}%"] = css
    return "".join(f"{selector}{{{css}}}" for selector, css in css_by_percent.items())


def keyframe_css(key: Keyframe) -> str:
    """The declarations of a keyframe."""
    return f"transform:translate({key.at.x:.1f}px,{key.at.y:.1f}px);opacity:{key.opacity}"
