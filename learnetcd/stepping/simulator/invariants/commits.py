"""Commit invariants: a committed entry stays committed on every member.

    S1   1@1  2@2  3@2  4@4      4@4 is on two of three disks, so entries 1 to 4 are committed
    S2   1@1  2@2  3@2  4@4
    S3   1@1  2@2  3@3           can no longer be elected

"Committed" is a guarantee about the future: the entry will be at this index in every future
leader's log, and every store will apply it. Three things uphold the guarantee. A majority of disks
hold the entry when it is first committed (G6). A leader directly commits only entries from its own
term (L1; Figure 8 shows what happens otherwise). And voters reject candidates that lack the entry
(G5). As a result, no two members apply different entries at one index (G4), which is the property
that users observe. A follower advances its commit index only as far as it has verified that its log
matches the leader's (L9).

Source: Raft §5.3, §5.4, Figures 3 and 8.
"""

from learnetcd.etcd.member.inputs import ApplyDue, MessageReceived
from learnetcd.etcd.raft.messages import AppendEntries, Heartbeat, InstallSnapshot
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import join_member_names
from learnetcd.stepping.simulator.invariants.invariant import Finding, Invariant
from learnetcd.stepping.simulator.invariants.step import (
    ACKNOWLEDGED,
    APPLIED,
    COMMIT,
    ROLE,
    STARTED,
    Step,
)


class StateMachineSafety(Invariant):
    """Ghost state (shared): the first entry committed at each index."""

    id = "G4"
    name = "state machine safety"
    sentence = (
        "No two members commit or apply different entries at the same index, and each member "
        "applies entries in order, without gaps."
    )
    citation = "Raft §5.4.3, Figure 3: State Machine Safety"
    triggers = COMMIT | APPLIED | STARTED

    def check(self, step: Step) -> Finding | str:
        """Compare this member's newly committed entries with the cluster's history."""
        before, after = step.before, step.after
        if after.commit_index != before.commit_index and (violation := self._check_committed(step)):
            return violation
        if after.applied_index == before.applied_index or step.aspects & STARTED:
            return ""
        self.checked += 1
        if after.applied_index < before.applied_index:
            return f"its applied index fell from {before.applied_index} to {after.applied_index}"
        if after.applied_index > after.commit_index:
            applied, committed = after.applied_index, after.commit_index
            return f"it applied entry {applied}, but its commit index is {committed}"
        if isinstance(step.input, ApplyDue) and after.applied_index > step.input.through:
            return f"it applied entry {after.applied_index}, past its limit of {step.input.through}"
        return ""

    def _check_committed(self, step: Step) -> Finding | str:
        log = step.log
        committed = step.history.committed
        is_first_start = bool(step.aspects & STARTED) and step.disk_before is None
        if log.snapshot_index > step.committed_before and not is_first_start:
            return (
                f"its snapshot is at index {log.snapshot_index}, but the highest "
                f"committed index is {step.committed_before}"
            )
        if step.after.commit_index > log.last_index:
            return f"it committed entry {step.after.commit_index}, past the end of its log"
        # Compare the entries that are newly committed here, and were committed elsewhere before.
        first = max(step.before.commit_index + 1, log.snapshot_index, committed.start)
        last = min(step.after.commit_index, step.committed_before)
        if step.aspects & STARTED:
            first = max(first, last)  # earlier entries match by Log Matching
        for index in range(first, last + 1):
            self.checked += 1
            committed_entry = committed[index]
            if index >= log.first_index:
                is_same = log.entry(index) == committed_entry
            else:
                is_same = log.snapshot_term == committed_entry.term
            if not is_same:
                return Finding(
                    f"it committed entry {index} of term {log.term_at(index)}, "
                    f"but entry {index} of term {committed_entry.term} was already committed",
                    "Two members applied different entries at the same index",
                )
        return ""


class LeaderCompleteness(Invariant):
    """Ghost state (shared): the committed entries, and the term in which each was committed."""

    id = "G5"
    name = "leader completeness"
    sentence = "A new leader's log contains every entry that was committed in an earlier term."
    citation = "Raft §5.4, Figure 3: Leader Completeness"
    triggers = ROLE

    def check(self, step: Step) -> str:
        """Check a new leader's entry at the last index committed before its term.

        By Log Matching, it then has all earlier entries too. It may lack entries committed in a
        *later* term, but a candidate that wins an old term through delayed votes has no followers.
        """
        if not step.was_elected:
            return ""
        self.checked += 1
        log, history = step.log, step.history
        index = history.committed_before(step.after.term)
        term = history.term_at(index)
        if term is None or index < log.snapshot_index or log.term_at(index) == term:
            return ""
        return (
            f"it was elected in term {step.after.term} without the committed entry {index} "
            f"of term {term}: its log ends at index {log.last_index}, in term {log.last_term}"
        )


class CommittedIsDurable(Invariant):
    """Ghost state (shared): each member's durable data."""

    id = "G6"
    name = "committed is durable"
    sentence = (
        "An entry is committed only when a majority of the voters has it on disk. During joint "
        "consensus, this holds for both configurations."
    )
    citation = "Raft §5.3, §6; Figure 2: stable storage before responding"
    triggers = COMMIT

    def check(self, step: Step) -> str:
        """Count the disks, not the acknowledgements."""
        index = step.after.commit_index
        if index <= step.committed_before or step.snapshot is not None:
            return ""
        self.checked += 1
        term = step.log.term_at(index)
        configuration = step.raft.configuration
        for half in (configuration.voters, configuration.outgoing):
            holders = [
                voter
                for voter in half
                if voter in step.disks and step.disks[voter].holds(index, term)
            ]
            if half and len(holders) < majority(len(half)):
                names = f"only {join_member_names(holders)}" if holders else "no member"
                return (
                    f"it committed entry {index} of term {term}, but {names} had it on disk "
                    f"({majority(len(half))} needed)"
                )
        return ""


class OwnTermCommit(Invariant):
    """Needs no ghost state, because the step itself has all the information."""

    id = "L1"
    name = "own-term commit"
    sentence = "A leader advances its commit index only to an entry from its current term."
    citation = "Raft §5.4.2, Figure 8; Figure 2, rules for leaders"
    triggers = COMMIT

    def check(self, step: Step) -> str:
        """Check the term of the last entry that a leader has just committed."""
        if step.after.role is not Leader:
            return ""
        self.checked += 1
        index = step.after.commit_index
        term = step.log.term_at(index)
        if term == step.after.term:
            return ""
        return (
            f"it committed entry {index} of term {term} "
            f"by counting replicas in term {step.after.term}"
        )


class VerifiedCommit(Invariant):
    """Ghost state: how much of the current leader's log each member has acknowledged."""

    id = "L9"
    name = "verified commit"
    sentence = (
        "A follower commits only entries that it knows to match the leader's log, from the same "
        "AppendEntries or from one that it acknowledged earlier."
    )
    citation = "Raft Figure 2, AppendEntries step 5: index of last new entry"
    triggers = COMMIT | ACKNOWLEDGED

    def __init__(self) -> None:
        super().__init__()
        self.verified: dict[int, tuple[int, int]] = {}
        """For each member, (term, index) of its highest acknowledgement in its latest term."""

    def check(self, step: Step) -> str:
        """Compare the new commit index with the part of the log that the input verified."""
        for reply in step.acknowledgements:
            highest = self.verified.get(step.id, (0, 0))
            self.verified[step.id] = max(highest, (reply.term, reply.index))
        before, after = step.before, step.after
        was_leader = Leader in (before.role, after.role)
        if was_leader or after.commit_index <= before.commit_index:
            return ""
        self.checked += 1
        limit = self._verified_index(step)
        if after.commit_index <= limit:
            return ""
        return f"it committed entry {after.commit_index}, but has verified only up to {limit}"

    def _verified_index(self, step: Step) -> int:
        """The index through which this step's input shows that the log matches the leader's."""
        message = step.input.message if isinstance(step.input, MessageReceived) else None
        match message:
            case AppendEntries():
                return message.previous_index + len(message.entries)
            case InstallSnapshot():
                return message.snapshot.index
            case Heartbeat():
                # A heartbeat has no consistency check, so only acknowledged entries count.
                term, index = self.verified.get(step.id, (0, 0))
                return index if term == message.term else 0
            case _:
                return 0
