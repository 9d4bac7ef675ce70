"""The form of a command: its syntax, its help text, and the function that reads it."""

import re
from collections.abc import Callable

from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass

Plan = Callable[[World], list[Decision]]
"""Maps the current world to a list of decisions."""

Reader = Callable[[re.Match[str]], Plan]
"""Maps a matched command to a plan."""

ID = r"[1-7]|\d{5,20}"  # a live run uses etcd's 64-bit member ids
MEMBER = rf"S(?P<member>{ID})"
LINK = rf"S(?P<sender>{ID})>S(?P<receiver>{ID})"
NUMBER = r"(?P<number>\d+)"


@fast_dataclass(frozen=True, slots=True)
class CommandForm:
    """One kind of command: its syntax and its effect."""

    example: str
    meaning: str
    pattern: str
    """A regular expression for the typed words."""
    plan: Reader
    advances_time: bool = False


def matched_member(match: re.Match[str]) -> int:
    """The member that a command names."""
    return int(match["member"])
