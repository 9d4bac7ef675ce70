"""What an author's captions mention. No other module of the figures looks into a text.

A figure leaves out a leader's no-op, for example, unless the author has written about it.
"""

import re
from enum import Enum

from learnetcd.view_model.model import Beat


class Topic(Enum):
    """Something that is drawn if a caption has this word stem."""

    ACKNOWLEDGMENT = "acknowledg"
    COMMIT = "commit"
    MAJORITY = "majority"
    NEXT_INDEX = "nextIndex"
    NO_OP = "no-op"
    REJECTION = "reject"
    VOTE = "vote"


def mentions(topic: Topic, *beats: Beat) -> bool:
    """Whether any of some beats' captions mentions a topic."""
    return any(topic.value in beat.caption for beat in beats)


def mentions_name(name: str, caption: str) -> bool:
    """Whether a caption has a name, such as `WAL`, as a whole word."""
    return name in re.findall(r"\w+", caption)
