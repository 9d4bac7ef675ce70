"""What the picture Data needs to know about the members' v3 stores."""

from bisect import bisect_left
from collections.abc import Sequence

from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.drawing.frames.v3_labels import expired_in
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.simulator.state import State


def furthest(moment: Moment) -> State:
    """The running member that has applied the most."""

    def progress(state: State) -> tuple[bool, int, bool]:
        return state.keyspace is not None, state.applied_index, state.role == "leader"

    return max(moment.states.values(), key=progress)


def before_compaction(moments: Sequence[Moment], revision: int) -> Keyspace | None:
    """The store just before it was compacted at a revision."""

    def compacted(moment: Moment) -> int:
        store = furthest(moment).keyspace
        return store.compacted if store else 0

    number = bisect_left(moments, revision, key=compacted)
    return furthest(moments[number - 1]).keyspace if number else None


def lease_times_ms(now: Moment) -> dict[int, int]:
    """The time left on each lease. Only the leader's clock counts."""
    leader = now.states.get(now.leader)
    if leader is None or (clock := leader.keyspace) is None:
        return {}
    left_ms = {lease: clock.left_ms(lease, now.beat.after.now_ms) for lease in clock.leases}
    # A late renewal or a new leader restarts the clock, but the revocation is already in the log.
    entries = (entry for entry in leader.log.entries if entry.index > leader.applied_index)
    return left_ms | {lease: 0 for entry in entries for lease in expired_in(entry.command)}


def is_cut_off(name: str, now: Moment) -> bool:
    """Whether a partition separates a member from the majority."""
    roster = now.state_of(name).roster or now.states
    return 2 * len(set(now.side_of(name)).intersection(roster)) <= len(roster)
