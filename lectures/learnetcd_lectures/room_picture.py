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
    """Render a cluster and its latest events as panes. `said` is the text for screen readers."""
    notable = [narration for narration in narrations if not narration.aside]
    if not notable:
        notable = list(narrations)
    sentences = notable[-MAX_SENTENCES:]
    announcement = " ".join(narration.text for narration in sentences)
    if not announcement:
        announcement = f"Step {view.step}, at {format_ms(view.now_ms)}."
    return {
        "title": title_of(view),
        "scene": view.scene,
        "step": view.step,
        "said": for_screen_reader(announcement),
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
    return html_list([_sentence_markup(narration) for narration in sentences])


def _sentence_markup(narration: Narration) -> Markup:
    css_class = "strong" if narration.landmark else ""
    sentence = span(narration.text, css_class)
    if narration.citation:
        return join_markup(sentence, span(narration.citation, "cite"))
    return sentence
