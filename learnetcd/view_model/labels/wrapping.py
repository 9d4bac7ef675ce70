"""Wrapping a label into the few lines of a tile or a card.

>>> from learnetcd.stepping.labels import pair_label
>>> wrap_label(pair_label("/services/web/node1", "10.0.0.1:8080"), width=13, max_lines=2)
['…/web/node1=', '10.0.0.1:8080']
"""

import re
from collections.abc import Collection, Iterator

from learnetcd.util.graphemes import graphemes
from learnetcd.view_model.labels.fitting import fit_label, width_in_cells


def wrap_label(text: str, width: int, max_lines: int, neighbors: Collection[str] = ()) -> list[str]:
    """The lines of the longest form of a label that needs at most `max_lines`."""
    for total in range(width * max_lines, width, -1):
        lines = break_lines(fit_label(text, total, neighbors), width)
        if len(lines) <= max_lines:
            return lines
    return [fit_label(text, width, neighbors)]


def break_lines(text: str, width: int) -> list[str]:
    """Wrap text, at spaces if possible, and otherwise after punctuation."""
    lines: list[str] = []
    for piece in _pieces(text, width, ["(?<= )", "(?<==)", "(?<=.[-,/+:_])"]):
        if lines and width_in_cells(lines[-1] + piece.rstrip()) <= width:
            lines[-1] += piece
        elif piece:
            lines.append(piece)
    return [line.strip() for line in lines]


def _pieces(text: str, width: int, breaks: list[str]) -> Iterator[str]:
    """Split text at the first kind of break, and what is still too wide at the next kind."""
    if width_in_cells(text.rstrip()) <= width:
        yield text
        return
    if not breaks:
        yield from graphemes(text)
        return
    for piece in re.split(breaks[0], text):
        yield from _pieces(piece, width, breaks[1:])
