"""Log invariants: index and term identify an entry, leaders only append, and disks keep entries.

    S1   1@1  2@1  3@2            3@2 is the same entry in both logs, as is everything before it
    S2   1@1  2@1  3@2  4@2
    S3   1@1  2@1  3@1  4@1       may differ: 3@1 is a different entry

Raft's reasoning about logs depends on the Log Matching property: if two entries have the same index
and term, they are identical, and so are all preceding entries (G3). This holds because only a
term's leader creates entries in that term, and only by appending (L6). A follower truncates its log
only where it conflicts with the leader's (L4), since it may already have acknowledged later
entries.

Source: Raft §5.3, §7, Figure 3.
"""

from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.invariants.invariant import Finding, Invariant
from learnetcd.stepping.simulator.invariants.step import DURABLE, LEADS, STARTED, WRITTEN, Step


class LogMatching(Invariant):
    """Ghost state (shared): every entry that any log has held."""

    id = "G3"
    name = "log matching"
    sentence = "If two logs have an entry with the same index and term, they match up to it."
    citation = "Raft §5.3, Figure 3: Log Matching"
    triggers = WRITTEN | STARTED

    def check(self, step: Step) -> Finding | str:
        """Check the log's new entries. Earlier ones have already been checked."""
        log = step.log
        if step.aspects & STARTED:
            if step.disk_before is None:
                return self._check_range(step, log.first_index, log.last_index)
            # For a recovered log, check only that its first and last entries are unchanged.
            if violation := self._check_range(step, log.first_index, log.first_index):
                return violation
            return self._check_range(step, log.last_index, log.last_index)
        if not step.entries:
            return ""
        # Check to the end of the log, to catch a stale tail that should have been truncated.
        return self._check_range(step, step.entries[0].index, log.last_index)

    def _check_range(self, step: Step, first: int, last: int) -> Finding | str:
        log = step.log
        if not log.first_index <= first <= last:
            return ""
        previous_term = log.term_at(first - 1) or 0
        for entry in log.entries(first, last):
            self.checked += 1
            other = step.history.observe(entry, previous_term)
            if other is not None:
                other_entry, other_previous_term = other
                name = f"entry {entry.index} of term {entry.term}"
                if other_entry != entry:
                    return f"its {name} has different contents in another log"
                return Finding(
                    f"its {name} follows an entry from term {previous_term}, but in "
                    f"another log it follows one from term {other_previous_term}",
                    "Two logs agree on an entry but differ before it",
                )
            previous_term = entry.term
        return ""


class DurableLog(Invariant):
    """Ghost state (shared): each member's durable data."""

    id = "L4"
    name = "durable log"
    sentence = (
        "A durable entry is removed only if it conflicts with the leader's log. A snapshot keeps "
        "the matching entries after it, and is never older than the applied index."
    )
    citation = "Raft §5.3, Figure 2, AppendEntries step 3; §7, Figure 13 step 6"
    triggers = DURABLE | WRITTEN | STARTED

    def check(self, step: Step) -> Finding | str:
        """Check the entries removed from the disk, and those recovered after a restart."""
        self.checked += 1
        if step.lost:
            return step.lost[0]
        snapshot = step.snapshot
        if snapshot is not None and snapshot.index < step.before.applied_index:
            return (
                f"it installed a snapshot at index {snapshot.index}, but had already applied "
                f"entry {step.before.applied_index}"
            )
        return describe_lost_entry(step) if step.aspects & STARTED else ""


def describe_lost_entry(step: Step) -> Finding | str:
    """Describe the loss if a member restarted without an entry that had been durable."""
    disk = step.disk_before
    log = step.log
    if disk is None:
        return ""
    last = disk.last_index
    if last <= log.snapshot_index or log.term_at(last) == disk.term_at(last):
        return ""
    if disk.may_have_lost(last):
        return ""  # an unconfirmed record survived the crash and truncated it
    return Finding(
        f"entry {last} of term {disk.term_at(last)} was durable, but is missing after the restart",
        f"{member_name(step.id)} lost an entry that it had reported as saved",
    )


class LeaderAppendOnly(Invariant):
    """Ghost state: each leader's match indexes."""

    id = "L6"
    name = "leader append-only"
    sentence = (
        "A leader never overwrites or deletes its own entries. A follower's match index never "
        "decreases, and the follower really has those entries on disk."
    )
    citation = "Raft §5.3, Figure 3: Leader Append-Only; Figure 2, matchIndex"
    triggers = LEADS

    def __init__(self) -> None:
        super().__init__()
        self.matches: dict[int, dict[int, int]] = {}
        """Each leader's match_index per member. The inner dicts are never modified in place."""

    def check(self, step: Step) -> Finding | str:
        """Compare a leader's state with its state before the step."""
        role = step.raft.role
        if not isinstance(role, Leader):
            return ""
        before, after = step.before, step.after
        # The match indexes before this step. A new leader has none, and no log to compare with.
        known = self.matches.get(step.id) if step.is_still_leader else None
        if known is not None and after.last_index != before.last_index:
            self.checked += 1
            if after.last_index < before.last_index:
                return Finding(
                    f"it cut its log from {before.last_index} to {after.last_index} as leader",
                    f"{member_name(step.id)} removed an entry from its own log",
                )
        if known is not None and step.entries and step.entries[0].index <= before.saving_index:
            return Finding(
                f"it overwrote its own entry {step.entries[0].index} while it was leader",
                f"{member_name(step.id)} removed an entry from its own log",
            )
        matches = {member: progress.match_index for member, progress in role.progress.items()}
        if matches == known:
            return ""
        self.checked += 1
        self.matches[step.id] = matches
        return self._compare_match_indexes(step, known or {}, matches)

    def _compare_match_indexes(
        self, step: Step, known: dict[int, int], matches: dict[int, int]
    ) -> str:
        # The leader treats a member that was removed and re-added as new. If both changes were
        # applied in this step, the configurations are equal but not identical, hence `is`.
        has_same_members = step.before.configuration is step.after.configuration
        for member, match in matches.items():
            previous = known.get(member, 0)
            if match < previous and has_same_members:
                return f"the match index of {member_name(member)} fell from {previous} to {match}"
            if match > previous and (violation := self._check_match_on_disk(step, member, match)):
                return violation
        return ""

    def _check_match_on_disk(self, step: Step, member: int, match: int) -> str:
        disk = step.disks.get(member)
        # A member in a newer term may have lost entries that this deposed leader still counts,
        # because of a delayed acknowledgement. The leader can no longer commit with them.
        if disk is None or disk.term > step.after.term:
            return ""
        term = step.log.term_at(match)
        if match < step.log.snapshot_index:
            term = step.history.term_at(match)  # a leader compacts only committed entries
        if term is None and match <= disk.last_index:
            return ""  # the entry's term is no longer known, so only its presence can be checked
        if disk.holds(match, term):
            return ""
        return (
            f"it believes that {member_name(member)} has entry {match} of term {term}, "
            f"but that disk has {disk.entry_text(match)} there"
        )
