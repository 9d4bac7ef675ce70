"""A finished plot, which can be displayed without matplotlib."""

from dataclasses import dataclass
from textwrap import wrap

from learnetcd.views.figures.canvas.figure import Figure


@dataclass(frozen=True)
class Plot:
    """A plot that is displayed as HTML, because Jupyter gives a plain image no alt text."""

    figure: Figure

    @property
    def html(self) -> str:
        """The image, with the figure's text as its alt text."""
        return self.figure.html

    def _repr_mimebundle_(self, **_: object) -> dict[str, str]:
        return {"text/html": self.html, "text/plain": self.figure.text}


def title_lines(title: str) -> list[str]:
    """Wrap a title to the width of a plot."""
    return wrap(title, 44)


def without_prolog(svg: str) -> str:
    """Remove the XML declaration and the document type, so that a page can embed the picture."""
    return svg[svg.index("<svg") :]
