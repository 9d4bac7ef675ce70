"""Proofs that no run of correct members leads to a table of logs.

    1 3 2                  terms never decrease along a log
    1 1 3 / 1 2 3          Log Matching: the same entry must have the same predecessors
    1 2 / 1 1 2            term 2 had one leader, which appended its first entry at one index
    1 2 / 1 3 / 1 4        two of the three members would have rejected the leader of term 4

A table that passes these checks may still be impossible.
"""

from collections.abc import Iterable, Iterator
from itertools import combinations, pairwise

from learnetcd.errors import UserError
from learnetcd.etcd.raft.quorum import majority
from learnetcd.stepping.simulator.log_tables.model import (
    Log,
    Logs,
    before_term,
    common_length,
    format_log,
    leader_logs,
    recency,
    starts_with,
)
from learnetcd.stepping.simulator.log_tables.notation.entries import HOLE
from learnetcd.stepping.simulator.log_tables.table import Table

MORE_MEMBERS = "If the cluster has more members, add a row for each, with - for an empty log."


class ImpossibleLogsError(UserError):
    """No run of correct members leads to these logs."""

    def __init__(
        self, rule: str, reason: str, entries: tuple[tuple[int, int], ...], size: int = 0
    ) -> None:
        """`size` is the number of members, if the proof depends on it."""
        scope = f" in a cluster of {size}" if size else ""
        super().__init__(f"These logs cannot happen{scope}. {reason}")
        self.rule = rule
        """`no holes`, `term order`, `log matching`, `election safety` or `election restriction`."""
        self.reason = reason
        self.size = size
        self.entries = entries
        """The entries that break the rule, as (row, index). Both count from 1."""


def find_broken_rule(table: Table) -> ImpossibleLogsError | None:
    """The first rule that a table's terms or commands break, with the user's row names."""
    found = find_impossibility(table.logs)
    if found is None or found.size:  # prefer a proof that holds in a cluster of any size
        found = next(_different_commands(table), found)
    if found is None:
        return None
    return ImpossibleLogsError(
        found.rule, table.with_names(found.reason), found.entries, found.size
    )


def offending_entries(table: Table) -> tuple[tuple[int, int], ...]:
    """The entries that show a table to be impossible, if there are any."""
    error = find_broken_rule(table)
    return error.entries if error else ()


def find_impossibility(logs: Logs) -> ImpossibleLogsError | None:
    """The first rule that these logs break. Each check relies on the ones before it."""
    for check in (_holes, _decreasing_terms, _mismatches, _second_leaders, _lost_elections):
        if error := next(check(logs), None):
            return error
    return None


def _holes(logs: Logs) -> Iterator[ImpossibleLogsError]:
    for member, log in logs.items():
        if HOLE in log:
            index = log.index(HOLE) + 1
            reason = (
                f"S{member} has a hole at index {index}. A member accepts an entry only if it has "
                "the one before it (Raft §5.3)."
            )
            yield ImpossibleLogsError("no holes", reason, ((member, index),))


def _decreasing_terms(logs: Logs) -> Iterator[ImpossibleLogsError]:
    for member, log in logs.items():
        for index, (earlier, later) in enumerate(pairwise(log), 1):
            if later < earlier:
                reason = (
                    f"S{member} has term {earlier} at index {index}, and then term {later}. Terms "
                    f"never decrease along a log, because a member that has seen term {earlier} "
                    f"cannot lead term {later} (Raft §5.1)."
                )
                entries = ((member, index), (member, index + 1))
                yield ImpossibleLogsError("term order", reason, entries)


def _mismatches(logs: Logs) -> Iterator[ImpossibleLogsError]:
    for (one, log), (other, other_log) in combinations(logs.items(), 2):
        differs_at = common_length(log, other_log) + 1
        pairs = zip(log, other_log, strict=False)  # up to the end of the shorter log
        for index, (term, other_term) in enumerate(pairs, 1):
            if index > differs_at and term == other_term:
                reason = (
                    f"S{one} and S{other} both have term {term} at index {index}, but differ at "
                    f"index {differs_at}. By Log Matching, two logs that share an entry are "
                    "identical up to it (Raft §5.3)."
                )
                yield ImpossibleLogsError("log matching", reason, ((one, index), (other, index)))


def _different_commands(table: Table) -> Iterator[ImpossibleLogsError]:
    first_holders: dict[tuple[int, int], int] = {}
    for (member, index), command in table.commands.items():
        term = table.logs[member][index - 1]
        first = first_holders.setdefault((index, term), member)
        if command != table.commands[first, index]:
            reason = (
                f"At index {index}, S{first} has {table.commands[first, index]} and S{member} has "
                f"{command}, both in term {term}. By Log Matching, entries with the same index and "
                "term have the same command (Raft §5.3)."
            )
            yield ImpossibleLogsError("log matching", reason, ((first, index), (member, index)))


def _second_leaders(logs: Logs) -> Iterator[ImpossibleLogsError]:
    for (one, log), (other, other_log) in combinations(logs.items(), 2):
        for term in sorted(set(log) & set(other_log)):
            index = log.index(term) + 1
            other_index = other_log.index(term) + 1
            if index != other_index:
                reason = (
                    f"Term {term} starts at index {index} on S{one}, but at index {other_index} on "
                    f"S{other}. A term has only one leader, and both logs would have to match that "
                    "leader's (Raft §5.2, §5.3)."
                )
                entries = ((one, index), (other, other_index))
                yield ImpossibleLogsError("election safety", reason, entries)


def _lost_elections(logs: Logs) -> Iterator[ImpossibleLogsError]:
    """Find a leader that too many members would have rejected.

    An older entry that still exists was on some member when that member entered the leader's term,
    or a later one. Entries that conflict with each other were on different members.
    """
    needed = majority(len(logs))
    for term, leader_log in leader_logs(logs).items():
        start = before_term(leader_log, term)
        older = {before_term(log, term): member for member, log in logs.items()}
        ahead = [log for log in older if recency(log) > recency(start)]
        # A log and its prefix may have been on the same member, so they count only once.
        rivals = [log for log in ahead if not _is_prefix_of_another(log, older)]
        votes = len(logs) - len(rivals)
        if votes < needed:
            listed = " and ".join(f"[{format_log(log)}]" for log in rivals)
            candidate = f"the log [{format_log(start)}]" if start else "an empty log"
            holders = "Another member" if len(rivals) == 1 else "Other members"
            reason = (
                f"The leader of term {term} was elected with {candidate}. {holders} already had "
                f"the more up-to-date {listed}, so it could get at most {votes} of {len(logs)} "
                f"votes (Raft §5.4.1). {MORE_MEMBERS}"
            )
            entries = tuple((older[log], len(log)) for log in rivals)
            yield ImpossibleLogsError("election restriction", reason, entries, len(logs))


def _is_prefix_of_another(log: Log, logs: Iterable[Log]) -> bool:
    return any(other != log and starts_with(other, log) for other in logs)
