"""Which entries of a table can still be lost, and how.

An entry is lost if a member that lacks it is elected. It is not enough to look at the next
election, because a leader can make a follower's log *less* up to date:

    S1: 1 1 4      S4 lacks entry 1, and only S5 would vote for it. But if S1 is elected, and
    S2: 1 1 4      crashes once it has replaced S3's second entry, S3 is left with [1 1].
    S3: 1 3        Then S3 votes for S4 too.
    S4: 2
    S5:

`is_safe` is a proof, and `find_loss` is a bounded search. Rarely, neither succeeds.
An entry is identified by the log that ends with it.
"""

from collections import deque
from collections.abc import Iterator

from learnetcd.stepping.simulator.log_tables.model import (
    Log,
    Logs,
    TermPlan,
    can_win,
    common_length,
    recency,
    starts_with,
)

MAX_STATES = 1_000


def is_safe(logs: Logs, entry: Log) -> bool:
    """Whether it is certain that no member that lacks an entry can ever be elected."""
    rival = _best_rival(logs, entry)
    return rival is None or _can_never_win(logs, rival)


def is_doomed(logs: Logs, entry: Log) -> bool:
    """Whether it is certain that no member can ever be elected with an entry."""
    holders = [member for member, log in logs.items() if starts_with(log, entry)]
    return _can_never_win(logs, max(holders, key=lambda member: recency(logs[member])))


def _can_never_win(logs: Logs, member: int) -> bool:
    """Whether all future leaders will be ahead of this member's present log."""
    rivals = [other for other in logs if recency(logs[other]) >= recency(logs[member])]
    return any(_stays_outvoted(logs, rival) for rival in rivals)


def _stays_outvoted(logs: Logs, rival: int) -> bool:
    """Whether a member cannot win now, and no leader can change the other logs so that it can."""
    if can_win(logs, rival):
        return False
    # Only the members that are ahead of the rival can lead. If they agree on all entries that are
    # not ahead of it, none of them can set another back far enough to vote for it.
    limit = recency(logs[rival])
    older_parts = {
        tuple(term for index, term in enumerate(log, 1) if (term, index) <= limit)
        for log in logs.values()
        if recency(log) > limit
    }
    return len(older_parts) == 1


def find_loss(logs: Logs, entry: Log, next_term: int) -> list[TermPlan] | None:
    """Plan terms after which no log has an entry. The last leader overwrites all other logs."""
    rival = _best_rival(logs, entry)
    if rival is None:
        return None
    queue = deque([(logs, list[TermPlan]())])
    seen = {tuple(sorted(logs.values()))}  # sorted, because it does not matter who has which log
    while queue:
        state, plan = queue.popleft()
        term = next_term + len(plan)
        if can_win(state, rival):
            sent = {member: len(state[rival]) + 1 for member in state if member != rival}
            return [*plan, TermPlan(term, rival, appended=1, sent=sent)]
        for step in _partial_repairs(state, rival, term):
            after = step.apply(state)
            key = tuple(sorted(after.values()))
            if key not in seen and len(seen) < MAX_STATES:
                seen.add(key)
                queue.append((after, [*plan, step]))
    return None


def _best_rival(logs: Logs, entry: Log) -> int | None:
    """The most up-to-date member that lacks an entry."""
    lacking = [member for member, log in logs.items() if not starts_with(log, entry)]
    return max(lacking, key=lambda member: recency(logs[member]), default=None)


def _partial_repairs(logs: Logs, rival: int, term: int) -> Iterator[TermPlan]:
    """The terms in which a leader replaces only the first conflicting entry of some followers."""
    ahead = {member: log for member, log in logs.items() if recency(log) > recency(logs[rival])}
    for leader, leader_log in ahead.items():
        if not can_win(logs, leader):
            continue
        conflicts = {
            member: common_length(log, leader_log) + 1
            for member, log in ahead.items()
            if not starts_with(log, leader_log) and not starts_with(leader_log, log)
        }
        for member, index in conflicts.items():
            yield TermPlan(term, leader, appended=0, sent={member: index})
        yield TermPlan(term, leader, appended=0, sent=conflicts)
