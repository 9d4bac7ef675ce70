"""The picture of a cluster on a student's page: its members, its logs, and what just happened.

The page shows the stage, and this picture under Inspect. The widget's script draws it
 (`learnetcd/widgets/cluster.js`), so it has the form that the
script takes. Students can only look, so nothing here is a button.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from learnetcd.session.figures.cluster_map import logs_picture, ring_picture, title_of
from learnetcd.session.figures.svg import Markup
from learnetcd.session.symbols import aloud, milliseconds
from learnetcd.session.views import ClusterView, Narration
from learnetcd.widgets.elements import joined, listed, paragraph, span

MOST_SENTENCES = 5


def picture(view: ClusterView, told: Sequence[Narration]) -> dict[str, Any]:
    """A cluster, and what has just happened in it."""
    worth_telling = [one for one in told if not one.aside] or told
    sentences = worth_telling[-MOST_SENTENCES:]
    where = f"Step {view.step}, at {milliseconds(view.now_ms)}."
    return {
        "title": title_of(view),
        "scene": view.scene,
        "step": view.step,
        "said": aloud(" ".join(one.text for one in sentences) or where),
        "panes": {
            "story": story(sentences),
            "ring": ring_picture(view),
            "logs": logs_picture(view),
        },
    }


def story(sentences: Sequence[Narration]) -> Markup:
    """One sentence for each thing that happened, with its place in the paper."""
    if not sentences:
        return paragraph("Nothing has happened yet.", "dim")
    return listed([
        joined(
            span(one.text, "strong" if one.landmark else ""),
            *([span(one.citation, "cite")] if one.citation else []),
        )
        for one in sentences
    ])  # fmt: skip
