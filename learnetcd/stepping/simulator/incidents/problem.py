"""What a health check reports."""

from typing import NamedTuple


class Problem(NamedTuple):
    """Something that is wrong with a cluster."""

    symptom: str
    """What a client or an alert would notice."""
    cause: str = ""
    """What an operator would have to find out. Empty unless the state proves it."""
