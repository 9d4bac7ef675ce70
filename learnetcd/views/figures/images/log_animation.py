"""Animates the picture of the logs: each beat fades from one log grid to the next."""

from collections.abc import Sequence

from learnetcd.view_model.model import Beat
from learnetcd.views.figures.images.film import FADE_MS, KeyframeAnimation
from learnetcd.views.figures.images.log_sprites import lay_out_logs, log_sprites
from learnetcd.views.figures.images.stage_sprites import Sprite
from learnetcd.views.figures.images.stage_still import assemble
from learnetcd.views.figures.svg import Markup


class LogAnimationBuilder(KeyframeAnimation):
    """The keyframes for beats that have log grids."""

    def __init__(self, beats: Sequence[Beat], width: float) -> None:
        """Open with the end of the first beat, and play the others."""
        super().__init__()
        grids = [beat.after.log_grid for beat in beats if beat.after.log_grid]
        self.layout = lay_out_logs(grids, width)
        self._sprites: list[set[Sprite]] = []
        visible: set[Sprite] = set()
        for beat, grid in zip(beats, grids, strict=True):
            sprites = set(log_sprites(grid, self.layout, beat.subjects))
            for sprite in sorted(visible - sprites):
                self._fade_out(sprite, self.now, sprite.at)
            for sprite in sorted(sprites - visible):
                self._fade_in(sprite, self.now, sprite.at)
            self._end_beat(beat, self.layout, self.now + FADE_MS)
            self._sprites.append(sprites)
            visible = sprites

    def still(self, number: int) -> Markup:
        """The end of a beat, at rest."""
        return assemble(sorted(self._sprites[number]))
