"""Raft's safety properties (Figure 3 of the paper), checked after every step of a tiny member."""

from collections import defaultdict

from learnetcd.checks.tiny.cluster import NAMES, Cluster, Step
from learnetcd.tiny.raft import Entry, Log

QUORUM = len(NAMES) // 2 + 1


class ViolationError(Exception):
    """The cluster broke one of its guarantees."""


class Invariants:
    """An observer of a cluster that raises `ViolationError`."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.leaders: dict[int, str] = {}
        self.applied: dict[int, Entry] = {}
        self.acknowledged_terms = defaultdict[str, int](int)
        """The latest term in which each member has replied to a leader."""

    def __call__(self, step: Step) -> None:
        """Check one step."""
        if (step.verb, step.subject) == ("becomes", "leader"):
            self.check_election(step.name)
        elif step.verb == "applies" and isinstance(step.subject, self.cluster.edition.raft.Entry):
            self.check_apply(step.name, step.subject)
        elif step.verb == "sends" and type(step.subject.body).__name__ == "AppendEntriesReply":
            self.acknowledged_terms[step.name] = step.subject.term
        elif step.verb == "starts":
            self.check_restart(step.name)

    def check_restart(self, name: str) -> None:
        """A member never returns to a term before that of a leader to which it has replied."""
        term = self.cluster.members[name].raft.term
        if term < self.acknowledged_terms[name]:
            raise ViolationError(
                f"Durability: {name} replied to a leader in term {self.acknowledged_terms[name]}, "
                f"but restarted in term {term}. A deposed leader could now overwrite its entries."
            )

    def check_election(self, name: str) -> None:
        """A term has at most one leader."""
        term = self.cluster.members[name].raft.term
        if (first := self.leaders.setdefault(term, name)) != name:
            raise ViolationError(f"Election safety: {first} and {name} both won term {term}.")

    def check_apply(self, name: str, entry: Entry) -> None:
        """All members apply the same entry at an index."""
        if self.applied.setdefault(entry.index, entry) != entry:
            raise ViolationError(
                f"State machine safety: {name} applied a different entry at index {entry.index} "
                "than another member did."
            )
        self.check_completeness(name, entry)

    def check_completeness(self, name: str, entry: Entry) -> None:
        """No future leader can lack an applied entry."""
        # Waiting for the entry to be overwritten would take many more runs. It is enough to know
        # that it could be: if all members crashed now, one that lacks it could win an election.
        logs = {member: disk.log for member, disk in self.cluster.disks.items()}
        for candidate, log in logs.items():
            voters = [voter for voter in logs if last_position(log) >= last_position(logs[voter])]
            if len(voters) >= QUORUM and not contains(log, entry):
                holders = " and ".join(member for member in logs if contains(logs[member], entry))
                raise ViolationError(
                    f"Leader completeness: {name} applied entry {entry.index} of term "
                    f"{entry.term}, which is on the disk of {holders or 'no member'}. "
                    f"After a power failure, {candidate}, whose log ends in term {log.last.term}, "
                    "could win an election without it."
                )


def last_position(log: Log) -> tuple[int, int]:
    """What a voter compares (§5.4.1)."""
    return log.last.term, log.last.index


def contains(log: Log, entry: Entry) -> bool:
    """Whether a log has an applied entry, or a snapshot that covers it."""
    return entry.index <= log.snapshot.index or log.term_at(entry.index) == entry.term
