"""Forward-only sessions: the operations that real members cannot perform.

A simulated run can be rewound, branched and given broken rules. Real members have written to real
files and responded to real clients, so each of these operations raises a `UserError` that points to
the alternative: open the run so far as a simulated session.
"""

from __future__ import annotations

from typing import NoReturn

from learnetcd.errors import UserError
from learnetcd.session.branching import Branching
from learnetcd.session.session import Session
from learnetcd.simulator.decisions import (
    Decision,
    FailDisk,
    SetProfile,
    SetRule,
    StartMember,
)
from learnetcd.simulator.grains import Grain

NO_WAY_BACK = (
    "Real members cannot be rewound. Press v to open their past as a simulation, where you can "
    "step back, branch and ask why."
)


class ForwardOnlySession(Session):
    """A session with a single history that only grows."""

    def seek(self, step: int) -> None:
        """Raise `UserError`: real members can't be rewound."""
        no_way_back()

    def back(self, grain: Grain = Grain.MESSAGE) -> None:
        """Raise `UserError`: real members can't be rewound."""
        no_way_back()

    def undo(self) -> None:
        """Raise `UserError`: real members can't be rewound."""
        no_way_back()

    def redo(self) -> None:
        """Raise `UserError`: real members can't be rewound."""
        no_way_back()

    def switch(self, name: str) -> None:
        """Raise `UserError`: real members have only one history."""
        no_way_back()

    def turn_to(self, other: Branching) -> None:
        """Raise `UserError`: real members have only one history."""
        no_way_back()

    def set_profile(self, name: str) -> None:
        """Raise `UserError`: real members can't change their profile."""
        refuse_what_no_server_does(SetProfile(name))

    def _remember(self, start: object) -> None:
        """Real members have no undo."""


def no_way_back() -> NoReturn:
    """Raise the error for any attempt to rewind."""
    raise UserError(NO_WAY_BACK)


def refuse_what_no_server_does(decision: Decision) -> None:
    """Raise `UserError` for a decision that only a simulated cluster supports."""
    match decision:
        case SetRule():
            raise UserError(
                "Real members cannot disable a safety rule. Press v to open their past as a "
                "simulation, and disable it there."
            )
        case SetProfile():
            raise UserError("Real members keep the profile that they were started with.")
        case FailDisk():
            raise UserError(
                "Disk faults cannot be injected into real members. Press v to open their past as "
                "a simulation, and try it there."
            )
        case StartMember():
            raise UserError(
                "A live session cannot start a new member. Set the cluster size at startup: "
                "--live --size 5."
            )
        case _:
            pass
