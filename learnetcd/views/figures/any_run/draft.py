"""Drafts: enough of a beat to decide whether to draw it. Its frames and caption cost far more."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from learnetcd.view_model.model import Client
from learnetcd.view_model.model.occurrences import Occurrence
from learnetcd.views.figures.sequence.steps import Step


class Draft(NamedTuple):
    """A beat that may never be built."""

    kind: str
    occurrences: Sequence[Occurrence]
    clients: Sequence[Client]
    """They include the requests that end in it."""
    build: Callable[[], Step]
    is_always_drawn: bool = False
    """Whether it is drawn whatever its occurrences are, like a disk that becomes slow."""


SKIMMED = "skimmed"
"""The kind of a draft for many steps that repeat those before them."""
OMITTED = "omitted"
"""The kind of a draft in the middle of a run that is too long even when it is folded."""
