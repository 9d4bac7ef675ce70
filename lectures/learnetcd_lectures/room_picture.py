"""The cluster as shown on a student's page: its members, its logs, and the latest events.

The page shows the stage, with this picture under Inspect. The picture is drawn by the widget's
script (`learnetcd/widgets/cluster.js`), so it uses that script's data format. Students can only
watch, so there are no buttons.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from learnetcd.figures.cluster_map import logs_picture, ring_picture, title_of
from learnetcd.figures.svg import Markup
from learnetcd.figures.symbols import for_screen_reader, format_ms
from learnetcd.session.views import ClusterView, Narration
from learnetcd.widgets.elements import html_list, join_markup, paragraph, span

MAX_SENTENCES = 5


def picture(view: ClusterView, narrations: Sequence[Narration]) -> dict[str, Any]:
    """A cluster, and what has just happened in it."""
    notable = [narration for narration in narrations if not narration.aside] or narrations
    sentences = notable[-MAX_SENTENCES:]
    where = f"Step {view.step}, at {format_ms(view.now_ms)}."
    return {
        "title": title_of(view),
        "scene": view.scene,
        "step": view.step,
        "said": for_screen_reader(" ".join(narration.text for narration in sentences) or where),
        "panes": {
            "story": narration_markup(sentences),
            "ring": ring_picture(view),
            "logs": logs_picture(view),
        },
    }


def narration_markup(sentences: Sequence[Narration]) -> Markup:
    """Return a sentence for each event, with its citation."""
    if not sentences:
        return paragraph("Nothing has happened yet.", "dim")
    return html_list([
        join_markup(
            span(narration.text, "strong" if narration.landmark else ""),
            *([span(narration.citation, "cite")] if narration.citation else []),
        )
        for narration in sentences
    ])  # fmt: skip
