"""The HTML that the notebooks and the site share."""

import html
import re
from collections.abc import Sequence

VERBATIM = 'class="tex2jax_ignore mathjax_ignore" style="white-space: pre-wrap"'
"""Without these classes, Jupyter typesets the text between two prompts' `$` as mathematics."""
ALIGNED = re.compile(r"^(?:  .*|.*\S  +\S.*)$", re.M)
"""A line that is indented, or has columns."""


def inline_html(text: str) -> str:
    """Convert text to HTML. A pair of backticks within a line becomes a code element."""
    return re.sub("`([^`\n]+)`", r"<code>\1</code>", html.escape(text))


def feedback_html(text: str) -> str:
    """Like `inline_html`, with a fixed-width font for the lines that are laid out with spaces."""
    return ALIGNED.sub(r'<span style="font-family: monospace">\g<0></span>', inline_html(text))


def hints_html(hints: Sequence[str]) -> str:
    """Return hints, each of which unfolds inside the previous one."""
    folds = []
    for number, hint in enumerate(hints, 1):
        text = inline_html(hint).replace("\n", "<br>")  # in Markdown, a blank line ends the HTML
        folds.append(
            f'<details class="hint"><summary>Hint {number}</summary><p {VERBATIM}>{text}</p>'
        )
    return "".join(folds) + "</details>" * len(folds)


def heading_html(title: str, name: str) -> str:
    """Return an exercise's title, which is Markdown, with its name quietly beside it."""
    return f'{title} <small style="font-weight: normal; font-size: 75%">(exercise {name})</small>'
