"""A figure: one diagram of a run, in two forms with the same content.

    figure.svg      <svg ...><title>S2 leads term 1</title> ...          for viewing
    figure.text     S2 ---- RequestVote t1 ---> S1                      for reading or listening

The text is more than a caption: it contains everything that the image shows, for screen readers and
tests. A notebook displays the image and automatically falls back to the text.
"""

from __future__ import annotations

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

    def _repr_mimebundle_(self, **_: object) -> dict[str, str]:
        """Return both forms, so that a notebook can pick the best one that it supports."""
        picture = {"image/svg+xml": self.svg} if self.svg else {}
        return {**picture, "text/plain": self.text}
