"""Raft's safety properties, for a cluster in which each member counts by a roster of its own."""

from learnetcd.checks.tiny.changing_cluster import ChangingCluster
from learnetcd.checks.tiny.cluster import Step
from learnetcd.checks.tiny.invariants import Invariants, ViolationError, contains, last_position
from learnetcd.tiny.cluster.transport import Envelope
from learnetcd.tiny.raft import Entry


class RosterInvariants(Invariants):
    """An observer of a changing cluster that raises `ViolationError`."""

    cluster: ChangingCluster

    def __init__(self, cluster: ChangingCluster) -> None:
        super().__init__(cluster)
        self.checked_index = 0
        self.last_changes: dict[str, int] = {}
        """The index of the last change that each member has applied while it was running."""

    def __call__(self, step: Step) -> None:
        """Check one step."""
        super().__call__(step)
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
        """A leader also has the votes of a majority of its own roster."""
        super().check_election(name)
        member = self.cluster.members[name]
        voters = member.roster.urls.keys()
        if len(member.raft.votes & voters) <= len(voters) // 2:
            raise ViolationError(f"Election safety: {name} won without a majority of its voters.")

    def check_restart(self, name: str) -> None:
        """A member restarts with the roster that it had, and at most one change behind its log."""
        super().check_restart(name)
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
