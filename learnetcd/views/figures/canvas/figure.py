"""A figure: one diagram of a run, in two forms with the same content.

    figure.svg      <svg ...><title>S2 leads term 1</title> ...          for viewing
    figure.text     S2 ---- RequestVote t1 ---> S1                      for reading or listening

The text is more than a caption: it contains everything that the image shows, for screen readers and
tests. A notebook displays the image and automatically falls back to the text.
"""

from base64 import b64encode
from html import escape

from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Figure:
    """A picture of a run."""

    svg: str
    """The image; empty for a graph if Graphviz is unavailable."""
    text: str
    """The same content as lines of text."""
    dot: str = ""
    """The Graphviz source, if the figure is a graph."""

    @property
    def html(self) -> str:
        """The image, which shrinks to fit its page, with the text as its alt text."""
        address = f"data:image/svg+xml;base64,{b64encode(self.svg.encode()).decode()}"
        description = escape(" ".join(self.text.split()))
        return f'<img src="{address}" alt="{description}" style="max-width: 100%">'

    def _repr_mimebundle_(self, **_: object) -> dict[str, str]:
        """Return all forms. Notebooks prefer the HTML, and would cut off a wide SVG."""
        picture = {"text/html": self.html, "image/svg+xml": self.svg} if self.svg else {}
        return {**picture, "text/plain": self.text}
