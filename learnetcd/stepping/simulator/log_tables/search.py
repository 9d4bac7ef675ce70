"""The search for a history that leads to a table of logs. It searches terms, not messages.

The table fixes the log with which each term's leader began, and the least that it appended. Given
those logs, the members are independent: in each term, a member keeps its log, accepts a prefix of
the leader's, or leads. The search lists the paths by which each member can reach its row, and then
chooses one for each, so that every term has a leader and a majority.

If that fails, it adds *hidden* leaders, which left no entry but copied older ones. There can be any
number of those, so a search that finds nothing proves nothing.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import combinations, product
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.raft.quorum import majority
from learnetcd.stepping.simulator.log_tables.impossibility import (
    find_broken_rule,
    offending_entries,
)
from learnetcd.stepping.simulator.log_tables.model import (
    Log,
    Logs,
    TermPlan,
    accept,
    before_term,
    can_win,
    common_length,
    leader_logs,
    recency,
    starts_with,
)
from learnetcd.stepping.simulator.log_tables.table import Table

MAX_HIDDEN_LEADERS = 3
BUDGET = 150_000
"""How many paths and choices the search considers, which takes about a second."""


class NoHistoryFoundError(UserError):
    """The search found neither a history for these logs nor a proof that there is none."""

    def __init__(self) -> None:
        super().__init__(
            "No history was found for these logs. They satisfy Log Matching, but in every history "
            "that was tried, some leader lacked the votes. The search is limited, so this does not "
            "prove that they are impossible."
        )


class _Leadership(NamedTuple):
    """A term, and its leader's log at the start and at the end."""

    term: int
    start: Log
    end: Log


class _Path(NamedTuple):
    """One member's log after each term, and the terms in which it can lead and can vote."""

    logs: tuple[Log, ...] = ()
    leads: frozenset[int] = frozenset()
    votes: frozenset[int] = frozenset()


class _Budget:
    """The work that the search may still do. Overspending ends it with `NoHistoryFoundError`."""

    def __init__(self) -> None:
        self.left = BUDGET

    def spend(self, amount: int) -> None:
        self.left -= amount
        if self.left < 0:
            raise NoHistoryFoundError


def plan_terms(table: Table) -> list[TermPlan]:
    """Plan a table's history, or raise `ImpossibleLogsError` or `NoHistoryFoundError`."""
    try:
        if error := find_broken_rule(table):
            raise error
        return find_plan(table.logs)
    except UserError as error:
        error.add_note(f"Read as: {' / '.join(table.describe(offending_entries(table)))}")
        raise


def find_plan(logs: Logs) -> list[TermPlan]:
    """Plan a history with as few hidden leaders as possible, or raise `NoHistoryFoundError`."""
    budget = _Budget()
    for terms in _leadership_sequences(logs):
        paths = {row: _paths_to(row, terms, budget) for row in dict.fromkeys(logs.values())}
        chosen = _choose_paths([paths[row] for row in logs.values()], terms, budget)
        if chosen is not None:
            plan = _build_plan(dict(zip(logs, chosen, strict=True)), terms)
            return _replicate_early(plan, terms, logs)
    raise NoHistoryFoundError


def _leadership_sequences(logs: Logs) -> Iterator[list[_Leadership]]:
    """The leaders that the table shows, with more and more hidden ones among them."""
    ends = leader_logs(logs)
    visible = [_Leadership(term, before_term(end, term), end) for term, end in ends.items()]
    yield visible
    last = max(ends)
    starts = [leadership.start for leadership in visible]
    # A hidden leader has one of the nonempty logs that occur anyway, and a term without entries.
    known = sorted(log for log in {*logs.values(), *ends.values(), *starts} if log)
    unused = [term for term in range(last + MAX_HIDDEN_LEADERS, min(ends), -1) if term not in ends]
    for count in range(1, MAX_HIDDEN_LEADERS + 1):
        for terms in combinations(unused, count):
            if any(term - 1 not in (*ends, *terms) for term in terms):
                continue  # an earlier term of the same gap does as well
            choices = [
                [_Leadership(term, log, log) for log in known if log[-1] < term] for term in terms
            ]
            for hidden in product(*choices):
                yield sorted([*visible, *hidden])


def _paths_to(row: Log, terms: Sequence[_Leadership], budget: _Budget) -> list[_Path]:
    """The most useful paths from an empty log to a row."""

    @cache
    def paths_from(position: int, log: Log) -> list[_Path]:
        if position == len(terms):
            return [_Path()] if log == row else []
        term, start, end = terms[position]
        goals = [row, *(later.start for later in terms[position + 1 :])]
        votes = {term} if recency(log) <= recency(start) else set()
        paths = []
        for after in _next_logs(log, terms[position], goals):
            leads = {term} if (log, after) == (start, end) else set()
            for rest in paths_from(position + 1, after):
                paths.append(_Path((after, *rest.logs), rest.leads | leads, rest.votes | votes))
        budget.spend(1 + len(paths))
        return _without_dominated(paths, budget)

    # A history is easier to follow if leaders keep their own entries.
    return sorted(paths_from(0, ()), key=lambda path: len(path.leads - set(row)))


def _next_logs(log: Log, leadership: _Leadership, goals: list[Log]) -> list[Log]:
    """The logs worth having after a term. Any other entries would only cost the member votes."""
    end = leadership.end
    options = [log, *(goal for goal in goals if starts_with(end, goal))]
    if log == leadership.start:
        options.append(end)
    if not starts_with(end, log):
        options.append(end[: common_length(log, end) + 1])
    return list(dict.fromkeys(accept(log, option) for option in options))


def _without_dominated(paths: list[_Path], budget: _Budget) -> list[_Path]:
    """Drop each path for which another one can lead and vote in all of the same terms."""
    kept: list[_Path] = []
    for path in sorted(paths, key=lambda path: -len(path.leads) - len(path.votes)):
        budget.spend(len(kept) // 50)  # a comparison costs far less than a path
        if not any(path.leads <= other.leads and path.votes <= other.votes for other in kept):
            kept.append(path)
    return kept


def _choose_paths(
    options: list[list[_Path]], terms: Sequence[_Leadership], budget: _Budget
) -> tuple[_Path, ...] | None:
    """Choose a path for each member, so that every term has a leader and a majority."""
    numbers = [leadership.term for leadership in terms]
    can_lead = [{term for path in paths for term in path.leads} for paths in options]
    can_vote = [{term for path in paths for term in path.votes} for paths in options]

    @cache
    def choose(
        position: int, leaderless: frozenset[int], missing_votes: tuple[int, ...]
    ) -> tuple[_Path, ...] | None:
        """Choose for the members from `position` on, given what each term still lacks."""
        missing = list(zip(numbers, missing_votes, strict=True))
        if leaderless.difference(*can_lead[position:]):
            return None  # none of these members can lead some term
        for term, votes in missing:
            available = sum(term in voting_terms for voting_terms in can_vote[position:])
            if available < votes:
                return None
        if position == len(options):
            return ()
        for path in options[position]:
            budget.spend(1)
            left = tuple(
                max(0, votes - 1) if term in path.votes else votes for term, votes in missing
            )
            rest = choose(position + 1, leaderless - path.leads, left)
            if rest is not None:
                return (path, *rest)
        return None

    quorum = majority(len(options))
    return choose(0, frozenset(numbers), (quorum,) * len(terms))


def _build_plan(paths: dict[int, _Path], terms: Sequence[_Leadership]) -> list[TermPlan]:
    """Turn paths into a plan. Each term goes to the candidate that keeps the most of its log."""
    plan = []
    for position, (term, start, end) in enumerate(terms):
        entries_kept = {
            member: common_length(path.logs[-1], end)
            for member, path in paths.items()
            if term in path.leads
        }
        leader = max(entries_kept, key=entries_kept.__getitem__)
        sent = {
            member: common_length(path.logs[position], end)
            for member, path in paths.items()
            if member != leader
        }
        plan.append(TermPlan(term, leader, len(end) - len(start), sent))
    return plan


def _replicate_early(
    plan: list[TermPlan], terms: Sequence[_Leadership], goal: Logs
) -> list[TermPlan]:
    """Where the elections allow it, have each leader send exactly the entries that will last."""
    for position, member in product(reversed(range(len(plan))), goal):
        step = plan[position]
        if member != step.leader:
            lasting = common_length(terms[position].end, goal[member])
            changed = plan.copy()
            changed[position] = replace(step, sent=step.sent | {member: lasting})
            if _leads_to(changed, goal):
                plan = changed
    return plan


def _leads_to(plan: list[TermPlan], goal: Logs) -> bool:
    """Whether every leader of a plan can be elected, and the plan ends with these logs."""
    logs: Logs = dict.fromkeys(goal, ())
    for step in plan:
        if not can_win(logs, step.leader):
            return False
        logs = step.apply(logs)
    return logs == goal
