"""The values that a lesson's cells return, and how a notebook displays each of them."""

import html
from dataclasses import dataclass, field

from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.widgets.cell_film import CellFilm, film_html
from learnetcd_lessons.content import lesson, worked
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.markup import VERBATIM, feedback_html, hints_html
from learnetcd_lessons.jupyter.pictures import show_cluster
from learnetcd_lessons.terminal import messages
from learnetcd_tui.guide import PageRun

WINDOW_STYLE = "display: flex; flex-direction: column; min-height: min(760px, 100vh - 130px)"
"""The text and the page share what Jupyter's bars leave of the window, so Next stays in view."""
FRAME_STYLE = "flex: 1 0 430px; width: 100%; border: 0; margin: 0"


@dataclass(frozen=True, slots=True)
class CellOutput:
    """A reply below a cell, maybe with a picture."""

    text: str
    figure: Figure | None = None
    page: str = field(default="", kw_only=True)
    """A web page to embed below the text."""
    film: CellFilm | None = field(default=None, kw_only=True)
    """A player of what the text tells. The site and the book show it too."""
    is_transcript: bool = field(default=False, kw_only=True)
    """Whether the text only repeats the film's captions."""
    hints: tuple[str, ...] = field(default=(), kw_only=True)
    """They are offered below the text, folded."""

    def __repr__(self) -> str:
        """Return the text, followed by the text version of the picture."""
        return self.text if self.figure is None else f"{self.text}\n\n{self.figure.text}"

    def _repr_mimebundle_(self, **_: object) -> dict[str, str]:
        """Return the text and the picture as HTML, for a notebook."""
        if self.film:
            markup = film_html(self.text, self.film, is_transcript=self.is_transcript)
            return {"text/html": markup, "text/plain": repr(self)}
        markup = f"<p {VERBATIM}>{feedback_html(self.text)}</p>{hints_html(self.hints)}"
        if self.figure:
            markup += self.figure.svg
        if self.page:
            frame = f'<iframe style="{FRAME_STYLE}" srcdoc="{html.escape(self.page)}"></iframe>'
            markup = f'<div style="{WINDOW_STYLE}">{markup}{frame}</div>'
        return {"text/html": markup, "text/plain": repr(self)}


@dataclass(frozen=True, slots=True, repr=False)
class FailureOutput(CellOutput):
    """The result of a failed exercise, with the run in which the code went wrong."""

    run: PageRun | None = None
    contrast: dict[str, str] | None = None
    """How the learner's result differs from the reference: `Divergence.contrast`."""

    def _ipython_display_(self) -> None:
        """Display the explanation, with the run itself in place of the command that opens it."""
        from IPython.display import display

        assert self.run is not None
        explanation = CellOutput(self.text.partition("\nWatch it:")[0], hints=self.hints)
        display(explanation, show_cluster(self.run, self.contrast))  # type: ignore[no-untyped-call]


@dataclass(frozen=True, slots=True)
class Listing:
    """A piece of our own code."""

    symbol: str

    def __repr__(self) -> str:
        """Return the source code verbatim."""
        return lesson.source_text(self.symbol)

    @property
    def markdown(self) -> str:
        """The symbol's name, followed by its source in a Markdown code block."""
        return f"`{self.symbol}`\n\n```python\n{self!r}\n```"

    def _repr_markdown_(self) -> str:
        """Return the Markdown that a notebook displays."""
        return self.markdown


@dataclass(frozen=True, slots=True)
class WorkedVersion:
    """The worked version of a lab stage."""

    chapter: Chapter
    stage: str

    def __repr__(self) -> str:
        """Return it as plain text."""
        return messages.worked_text(self.chapter, self.stage)

    def _repr_markdown_(self) -> str:
        """Return the Markdown that a notebook displays."""
        return worked.markdown(self.chapter, self.stage)
