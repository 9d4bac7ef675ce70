"""Capabilities: what a kind of session lets its user do.

                              STEP            PLAY  REWIND  CONTROL  SIMULATE  PROMPT
    a simulated cluster       yes             yes   yes     yes      yes       yes
    real members (--live)     yes             yes   no      yes      no        no
    attached servers          at a held gate  no    no      no       no        no
    their replay              yes             yes   yes     no       no        no

Each session lists what it lacks in `unsupported`, with a reason that says what to do instead.
"""

from collections.abc import Mapping
from enum import Enum, auto


class Capability(Enum):
    """A group of actions that a session supports either entirely or not at all."""

    STEP = auto()
    """Go forward by one step."""
    PLAY = auto()
    """Start, stop and pace the passing of time."""
    REWIND = auto()
    """Go to any recorded step."""
    CONTROL = auto()
    """Send requests, inject faults, and look ahead."""
    SIMULATE = auto()
    """Change the rules, the settings and the disks, and start new machines."""
    PROMPT = auto()
    """Type etcdctl commands."""


Unsupported = Mapping[Capability, str]
