"""A plot that a slider redraws. Outside a running notebook, it shows the slider's first value."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import ipywidgets as widgets  # type: ignore[import-untyped]

from learnetcd.views.figures.svg import Markup
from learnetcd.views.widgets.still import HasStill, sentence
from learnetcd_lessons.jupyter.plot_output import Plot


class PlotSlider(HasStill, widgets.VBox):  # type: ignore[misc]  # ipywidgets has no types
    """A slider, and below it the plot for its value."""

    def __init__(self, slider: widgets.SelectionSlider, draw: Callable[[int], Plot]) -> None:
        self.slider = slider
        self.plot = draw(slider.value)
        self._draw = draw
        self._image = widgets.HTML(self.plot.html)
        super().__init__([slider, self._image])
        slider.observe(self._redraw, "value")

    def __repr__(self) -> str:
        """Return the plot's description."""
        return self.plot.figure.text

    def still(self) -> list[Markup]:
        """The slider's value, and the plot."""
        return [sentence(f"{self.slider.description}: {self.slider.value}"), Markup(self.plot.html)]

    def _redraw(self, _change: object) -> None:
        self.plot = self._draw(self.slider.value)
        self._image.value = self.plot.html
        self.update_still()


@dataclass(frozen=True)
class AdjustablePlot(Plot):
    """A plot that a notebook displays with its slider."""

    widget: PlotSlider

    def _ipython_display_(self) -> None:
        self.widget._ipython_display_()


def slider(draw: Callable[[int], Plot], label: str, values: Sequence[int], start: int) -> Plot:
    """Return `draw(start)`, with a slider that selects another of the values."""
    control = widgets.SelectionSlider(
        options=values, value=start, description=label, continuous_update=False
    )
    widget = PlotSlider(control, draw)
    return AdjustablePlot(widget.plot.figure, widget)
