"""Raft's safety properties, for a cluster in which each member counts by a roster of its own."""

from collections import defaultdict

from learnetcd.checks.tiny.changing_cluster import ChangingCluster
from learnetcd.checks.tiny.cluster import Step
from learnetcd.checks.tiny.conflicts import ViolationError
from learnetcd.tiny.cluster.transport import Envelope
from learnetcd.tiny.raft import Entry, Log


class Invariants:
    """An observer of a changing cluster that raises `ViolationError`."""

    def __init__(self, cluster: ChangingCluster) -> None:
        self.cluster = cluster
        self.leaders: dict[int, str] = {}
        self.applied: dict[int, Entry] = {}
        self.acknowledged_terms = defaultdict[str, int](int)
        """The latest term in which each member has replied to a leader."""
        self.checked_index = 0
        self.last_changes: dict[str, int] = {}
        """The index of the last change that each member has applied while it was running."""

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
        if self.cluster.applies_change(step):
            self.last_changes[step.name] = step.subject.index
        elif step.verb == "receives":
            self.check_address(step.name, step.subject)

    def check_address(self, name: str, message: Envelope) -> None:
        """A member acts only on what its own cluster has sent to it."""
        if (message.cluster_id, message.receiver) != (self.cluster.cluster_id, name):
            raise ViolationError(
                f"Isolation: {name} acted on a message from another cluster, or for another "
                "member. Its sender may rely on votes and entries that this member lacks."
            )

    def check_election(self, name: str) -> None:
        """A term has at most one leader, which has the votes of a majority of its own roster."""
        term = self.cluster.members[name].raft.term
        if (first := self.leaders.setdefault(term, name)) != name:
            raise ViolationError(f"Election safety: {first} and {name} both won term {term}.")
        member = self.cluster.members[name]
        voters = member.roster.urls.keys()
        if len(member.raft.votes & voters) <= len(voters) // 2:
            raise ViolationError(f"Election safety: {name} won without a majority of its voters.")

    def check_restart(self, name: str) -> None:
        """A member restarts with its term and its roster, and at most one change behind its log."""
        term = self.cluster.members[name].raft.term
        if term < self.acknowledged_terms[name]:
            raise ViolationError(
                f"Durability: {name} replied to a leader in term {self.acknowledged_terms[name]}, "
                f"but restarted in term {term}. A deposed leader could now overwrite its entries."
            )
        member = self.cluster.members[name]
        if member.applied_index < self.last_changes.get(name, 0):
            raise ViolationError(
                f"Durability: {name} restarted without a change that it had applied. A removed "
                "member may have stopped on its word."
            )
        if sum(map(self.cluster.is_change, member.raft.log.after(member.applied_index))) > 1:
            raise ViolationError(
                f"Overlap: {name} is two changes behind its log. Its majority and the others' "
                "may have no member in common."
            )

    def check_apply(self, name: str, entry: Entry) -> None:
        """All members apply the same entry at an index."""
        if self.applied.setdefault(entry.index, entry) != entry:
            raise ViolationError(
                f"State machine safety: {name} applied a different entry at index {entry.index} "
                "than another member did."
            )
        self.check_completeness(name, entry)

    def check_completeness(self, name: str, entry: Entry) -> None:
        """No member that lacks an applied entry could win an election by its own roster."""
        if entry.index <= self.checked_index:
            return
        self.checked_index = entry.index
        logs = {member: disk.log for member, disk in self.cluster.disks.items()}
        for candidate, member in self.cluster.members.items():
            # One that is still saving will apply what is committed before it can campaign.
            if contains(logs[candidate], entry) or member.applied_index < member.raft.commit_index:
                continue
            position, roster = last_position(logs[candidate]), member.roster.urls
            voters = [voter for voter in roster if position >= last_position(logs[voter])]
            if len(voters) > len(roster) // 2:
                raise ViolationError(
                    f"Leader completeness: {name} applied entry {entry.index}. {candidate} lacks "
                    f"it, but could win an election with the votes of {' and '.join(voters)}."
                )


def last_position(log: Log) -> tuple[int, int]:
    """What a voter compares (§5.4.1)."""
    return log.last.term, log.last.index


def contains(log: Log, entry: Entry) -> bool:
    """Whether a log has an applied entry, or a snapshot that covers it."""
    return entry.index <= log.snapshot.index or log.term_at(entry.index) == entry.term
