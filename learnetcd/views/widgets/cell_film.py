"""The picture below a chapter's cell: a recorded player, and its opening step as a still."""

import html
from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from learnetcd.view_model.model import Beat
from learnetcd.view_model.run import Beats
from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd.views.widgets.stage_page import render_page
from learnetcd.views.widgets.stage_script import build_film_script, heading

VERBATIM = 'class="tex2jax_ignore mathjax_ignore" style="white-space: pre-wrap"'
FRAME_STYLE = "height: clamp(430px, 100vh - 150px, 720px); width: 100%; border: 0"
MAX_BEATS = 40
"""Earlier ones are left out, to keep a page small."""


class CellFilm(NamedTuple):
    """One picture, for a browser and for print."""

    script: dict[str, Any]
    svg: str
    caption: str
    """That of the step in the still."""


def film_of(title: str, beats: Sequence[Beat], opening: int = -1) -> CellFilm:
    """Record beats. The player shows the one at `opening` until the reader starts it."""
    number = opening % len(beats)
    script = build_film_script(title, list(beats))
    script["poster"] = {"number": number, "beat": script["beats"][number]}
    return CellFilm(script, str(captioned_frame(beats[number], WIDE)), beats[number].caption)


def film_so_far(run: Beats) -> CellFilm:
    """Record a run up to its current step, which is where a notebook's player opens."""
    view = run.view()
    first = max(0, view.number - MAX_BEATS)
    beats = [*run.beats(first, view.number)[:-1], view.beat]
    beats = [replace(beat, code=None) for beat in beats]  # it would be ours, not the reader's
    film = film_of(heading(view.title), beats)
    film.script.update(layers=sorted({*view.layers, "logs"}), counts_from=first)
    return film


def film_html(text: str, film: CellFilm, *, is_transcript: bool = False) -> str:
    """Some text, and a frame with the player. A transcript would push its buttons out of sight."""
    page = html.escape(render_page(film.script, light=False))
    frame = f'<iframe style="{FRAME_STYLE}" srcdoc="{page}"></iframe>'
    words = f"<pre {VERBATIM}>{html.escape(text)}</pre>"
    return frame + words if is_transcript else words + frame
