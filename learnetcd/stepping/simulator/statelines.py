"""State lines: a one-line summary of each member, as a lecturer might write it on the board.

    S1 F t2 v2 c1 [x=1@1]
    S2 L t2 v2 c2 [x=1@1 y=2@2]
    S3 - t1 v3 c0 [x=1@1]

From left to right, the fields are name, role (F follower, P pre-candidate, C candidate, L leader, -
down), term, vote (`.` for none), commit index, and the log, with each entry as value@term. For a
member that is down, the line shows the contents of its disk. Clusters with equal lines look the
same to a user, so scenes and tests compare these lines.

Left out: timers, messages and disks, which the TUI shows separately.
"""

from collections.abc import Sequence

from learnetcd.etcd.raft.entry import NO_MEMBER, Entry
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.formatting import state_entry_text
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World

NO_OP = "(empty)"
"""A no-op in a state line. Stored scenes and programs compare this text."""

ROLE_LETTERS = {
    "follower": "F",
    "pre-candidate": "P",
    "candidate": "C",
    "leader": "L",
    "down": "-",
}


def state_lines(world: World, last: int | None = None) -> tuple[str, ...]:
    """One line per member, in order. If `last` is given, only that many entries are shown."""
    return tuple(state_line(world, member, last) for member in world.member_ids)


def state_line(world: World, member: int, last: int | None = None, api: str = V3) -> str:
    """A member in one line."""
    if world.alive(member):
        raft = world.member(member).raft
        log = raft.log
        entries = log.entries(log.first_index, log.last_index)
        term = raft.term
        vote = raft.vote
        commit_index = log.commit_index
        omitted_through = log.snapshot_index
    else:
        stored = world_queries.stored_state(world, member)
        state = stored.hard_state
        entries = stored.entries
        term = state.term
        vote = state.vote
        commit_index = state.commit_index
        omitted_through = stored.snapshot.index
    role = ROLE_LETTERS[world_queries.role_name(world, member)]
    voted_for = "." if vote == NO_MEMBER else str(vote)
    head = f"{member_name(member)} {role} t{term} v{voted_for} c{commit_index}"
    return f"{head} {_format_log(entries, omitted_through, last, api)}"


def _format_log(entries: Sequence[Entry], omitted_through: int, last: int | None, api: str) -> str:
    """Format the log, abbreviating omitted entries to their last index: `[..100 x=1@2]`."""
    if last is not None and len(entries) > last:
        omitted_through += len(entries) - last
        entries = entries[len(entries) - last :]
    parts = [f"..{omitted_through}"] if omitted_through else []
    for entry in entries:
        if entry.payload == b"":
            parts.append(f"{NO_OP}@{entry.term}")
        else:
            parts.append(state_entry_text(entry, api))
    return f"[{' '.join(parts)}]"
