"""The unlucky member of a random walk, whose crashes undo as much as possible.

    sync S2          not until its last crash       crash S1, crash S3   never
    restart S2       at once                        deliver S3>S2        not until its last crash

With evenly chosen moves, an fsync rarely outlasts a few of them, successive faults hit different
members, and no message outlives two crashes. A bug that needs all three would never be found.
"""

from dataclasses import astuple, dataclass

from learnetcd.checks.model.moves import Bounds
from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.stepping.simulator.decisions import Campaign, Crash, Decision, Deliver, Restart, Sync
from learnetcd.stepping.simulator.world import World


@dataclass(frozen=True, slots=True)
class UnluckyMember:
    """A member that gets every crash, and whose disk hangs until the last one."""

    id: int
    late_sender: int
    """The member whose messages reach it only after its last crash, or 0."""
    has_rivals: bool
    """Whether other members start elections too."""

    def focus(self, possible: list[Decision], bounds: Bounds) -> list[Decision]:
        """Keep the moves that fit this member's fate."""
        if Restart(self.id) in possible:
            return [Restart(self.id)]
        return [move for move in possible if self._allows(move, will_crash=bounds.crashes > 0)]

    def _allows(self, move: Decision, will_crash: bool) -> bool:
        match move:
            case Crash():
                return move.member == self.id
            case Campaign():
                return move.member == self.id or self.has_rivals
            case Sync():
                return move.member != self.id or not will_crash
            case Deliver():
                return (move.sender, move.receiver) != (self.late_sender, self.id) or not will_crash
            case _:
                return True


def draw_unlucky_member(world: World, rng: RandomStream) -> UnluckyMember:
    """Choose a walk's unlucky member."""
    member = rng.pick(world.member_ids)
    late_sender = rng.pick(world.member_ids) if rng.one_in(2) else 0
    return UnluckyMember(member, late_sender, has_rivals=rng.one_in(2))


def with_room_for_faults(bounds: Bounds) -> Bounds:
    """Raise each bound to that of the breadth-first search."""
    return Bounds(*map(max, astuple(bounds), astuple(Bounds()), strict=False))
