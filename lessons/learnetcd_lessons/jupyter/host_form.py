"""A notebook form that holds three hosts' configuration files and shows the resulting cluster.

    host_form.form(titles)

The result is updated on every edit. Readers can paste in any /etc/etcd/etcd.conf of their own.

This module requires ipywidgets, from the `lab` extra.
"""

from __future__ import annotations

import html
from collections.abc import Iterable

import ipywidgets as widgets  # type: ignore[import-untyped]

from learnetcd_lessons.checks.cluster_formation import formed
from learnetcd_lessons.checks.configurations import files

FILE = {"width": "33%", "height": "24em"}


def form(titles: Iterable[str]) -> widgets.VBox:
    """The form, filled in with the first example."""
    examples = widgets.Dropdown(
        options=list(titles),
        description="Example",
        layout={"width": "max-content", "max_width": "100%"},
    )
    texts = [widgets.Textarea(value=text, layout=FILE) for text in files(examples.value)]
    said = widgets.HTML()

    def fill(_: object) -> None:
        for area, text in zip(texts, files(examples.value), strict=True):
            area.value = text

    def answer(_: object = None) -> None:
        # An empty file means that the host does not exist.
        found = formed([area.value for area in texts if area.value.strip()])
        said.value = f'<pre style="white-space: pre-wrap">{html.escape(str(found))}</pre>'

    examples.observe(fill, "value")
    for area in texts:
        area.observe(answer, "value")
    answer()
    return widgets.VBox([examples, widgets.HBox(texts), said])
