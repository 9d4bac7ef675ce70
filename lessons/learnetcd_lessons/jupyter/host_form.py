"""A notebook form that holds three hosts' configuration files and shows the resulting cluster.

    host_form.form(titles)

The result is updated on every edit. Readers can paste in any /etc/etcd/etcd.conf of their own.

This module requires ipywidgets, from the `lab` extra.
"""

import html
from collections.abc import Iterable

import ipywidgets as widgets  # type: ignore[import-untyped]

from learnetcd.views.figures.svg import Markup
from learnetcd.views.widgets.still import HasStill, sentence
from learnetcd_lessons.checks.cluster_formation import form_clusters
from learnetcd_lessons.checks.configurations import example_files

TEXT_AREA_LAYOUT = {"width": "33%", "height": "24em"}


class HostForm(HasStill, widgets.VBox):  # type: ignore[misc]  # ipywidgets has no types
    """The list of examples, the files and the result."""

    def still(self) -> list[Markup]:
        """The example and its result."""
        examples, _, output = self.children
        return [sentence(f"Three hosts: {examples.value}"), Markup(output.value)]


def form(titles: Iterable[str]) -> widgets.VBox:
    """The form, filled in with the first example."""
    examples = widgets.Dropdown(
        options=list(titles),
        description="Example",
        layout={"width": "max-content", "max_width": "100%"},
    )
    texts = [
        widgets.Textarea(value=text, layout=TEXT_AREA_LAYOUT)
        for text in example_files(examples.value)
    ]
    output = widgets.HTML()
    box = HostForm([examples, widgets.HBox(texts), output])

    def load_example(_: object) -> None:
        for area, text in zip(texts, example_files(examples.value), strict=True):
            area.value = text

    def update_result(_: object = None) -> None:
        # An empty file means that the host does not exist.
        result = form_clusters([area.value for area in texts if area.value.strip()])
        style = "white-space: pre-wrap; word-break: normal"
        output.value = f'<pre style="{style}">{html.escape(str(result))}</pre>'
        box.update_still()

    examples.observe(load_example, "value")
    for area in texts:
        area.observe(update_result, "value")
    update_result()
    return box
