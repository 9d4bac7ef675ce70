"""Raft without messages: what one term can do to the logs.

A log is the tuple of its entries' terms. In a term, a member wins the votes of a majority and
appends some entries, and each other member accepts a prefix of that leader's log.

A member never returns to an earlier term, so every run can be reordered to finish each term before
the next one begins. This model therefore reaches the same logs as Raft does (Raft Figure 2).
"""

from dataclasses import dataclass

from learnetcd.etcd.raft.quorum import majority

Log = tuple[int, ...]
Logs = dict[int, Log]
"""The log of each voter."""


@dataclass(frozen=True, slots=True)
class TermPlan:
    """What happens in one term."""

    term: int
    leader: int
    appended: int
    """How many entries the leader appends."""
    sent: dict[int, int]
    """For each follower that hears from the leader, the last index that reaches it."""

    def apply(self, logs: Logs) -> Logs:
        """The logs at the end of this term."""
        leader_log = logs[self.leader] + (self.term,) * self.appended
        after = logs | {self.leader: leader_log}
        for member, last_index in self.sent.items():
            after[member] = accept(logs[member], leader_log[:last_index])
        return after


def recency(log: Log) -> tuple[int, int]:
    """A key that is greater for a more up-to-date log: last term, then length (Raft §5.4.1)."""
    return (log[-1], len(log)) if log else (0, 0)


def supporters(logs: Logs, candidate: int) -> tuple[int, ...]:
    """The members whose logs let them vote for a candidate, including itself."""
    return tuple(voter for voter, log in logs.items() if recency(log) <= recency(logs[candidate]))


def can_win(logs: Logs, candidate: int) -> bool:
    """Whether a majority can vote for a candidate."""
    return len(supporters(logs, candidate)) >= majority(len(logs))


def accept(log: Log, sent: Log) -> Log:
    """A follower's log after it receives a prefix of the leader's. Only a conflict truncates it."""
    return log if starts_with(log, sent) else sent


def starts_with(log: Log, prefix: Log) -> bool:
    """Whether a log contains all entries of another."""
    return log[: len(prefix)] == prefix


def common_length(one: Log, other: Log) -> int:
    """The last index up to which two logs are identical."""
    for position, (term, other_term) in enumerate(zip(one, other, strict=False)):
        if term != other_term:
            return position
    return min(len(one), len(other))


def before_term(log: Log, term: int) -> Log:
    """The entries of a log that are older than a term."""
    return tuple(entry for entry in log if entry < term)


def leader_logs(logs: Logs) -> dict[int, Log]:
    """For each term that has left entries, in order, the least that its leader's log contained."""
    terms = sorted({term for log in logs.values() for term in log})
    return {
        term: max((before_term(log, term + 1) for log in logs.values() if term in log), key=len)
        for term in terms
    }


def format_log(log: Log) -> str:
    """`1 1 2`, or `empty`. A hole in a table's row is written as `_`."""
    return " ".join(str(term or "_") for term in log) or "empty"


def format_entries(first: int, last: int) -> str:
    """`entry 2`, or `entries 2-4`."""
    return f"entry {first}" if first == last else f"entries {first}-{last}"
