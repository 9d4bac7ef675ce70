"""Raft's safety properties (Figure 3), checked on what the interface shows after every event.

Messages never decide whether a run fails, because students may change them. They only help to
explain a failure (`evidence`).
"""

from dataclasses import dataclass
from typing import NamedTuple

from learnetcd.checks.raft_lab.member import Member
from learnetcd.checks.raft_lab.rules import LostRecordError, PropertyError
from learnetcd.tiny.raft import Entry, Message, Snapshot


class State(NamedTuple):
    """A member at an earlier moment."""

    role: str
    term: int
    leader: str
    snapshot: Snapshot
    entries: list[Entry]


def state_of(member: Member) -> State:
    """A member as it is now."""
    return State(member.role, member.term, member.leader, member.snapshot, member.entries)


@dataclass(frozen=True)
class Commit:
    """The first time that any member applied an index."""

    entry: Entry
    member: str
    term: int
    state: str


class _FirstCopy(NamedTuple):
    """An entry as it first appeared in any log."""

    command: str
    previous_term: int
    holder: str


class Properties:
    """The history of one run. Its checks raise `PropertyError`."""

    def __init__(self, members: dict[str, Member], checks_completeness: bool = True) -> None:
        self.checks_completeness = checks_completeness
        self.members = members
        self.quorum = len(members) // 2 + 1
        self.leaders: dict[int, str] = {}
        self.commits: list[Commit] = []
        self.votes: dict[tuple[str, int], list[str]] = {}
        """By voter and term: the candidates that it has voted for."""
        self._first_copies: dict[tuple[int, int], _FirstCopy] = {}
        """Every entry seen so far, by index and term."""

    def note_votes(self, member: Member, before: State, messages: list[Message]) -> None:
        """Remember who voted for whom."""
        if member.role == "candidate" and member.term != before.term:
            self.votes.setdefault((member.name, member.term), []).append(member.name)
        for message in messages:
            if getattr(message.body, "granted", False):
                self.votes.setdefault((member.name, message.term), []).append(message.receiver)

    def check_step(self, member: Member, before: State) -> None:
        """Check a member after an input."""
        name = member.name
        term = member.term
        if term < before.term:
            detail = f"{name} went back from term {before.term} to term {term}."
            raise PropertyError("Monotonic terms", detail)
        if member.entries != before.entries or member.snapshot is not before.snapshot:
            self.check_log(member)
            self._check_removals(member, before)
        if member.role == "leader" and (before.role, before.term) != ("leader", term):
            self._check_election(member)
        # A newly named leader must be the one that has won this term.
        if member.leader not in ("", before.leader, self.leaders.get(term)):
            detail = (
                f"{name} follows {member.leader} in term {term}, which that member has not won."
            )
            raise PropertyError("Election Safety", detail)
        if member.commit_index > member.last.index:
            raise PropertyError(
                "State Machine Safety",
                f"{name} has commit index {member.commit_index}, but its log ends at index "
                f"{member.last.index}.",
            )

    def check_restart(self, member: Member, promised: State) -> None:
        """A restarted member must still have the state that it last sent a message from."""
        name = member.name
        self.check_log(member)
        lost = [entry for entry in promised.entries if not member.holds(entry)]
        if member.term < promised.term:
            raise LostRecordError(
                f"{name} had sent a message in term {promised.term}, but restarts in term "
                f"{member.term}.",
            )
        if lost or member.last.index < promised.snapshot.index:
            missing = describe(lost[0]) if lost else f"the entries up to {promised.snapshot.index}"
            detail = f"{name} had {missing} when it last sent a message, but not after its restart."
            raise LostRecordError(detail)

    def check_log(self, member: Member) -> None:
        """Entries with the same index and term have the same command and the same predecessor."""
        name = member.name
        snapshot = member.snapshot
        if snapshot.index:
            commit = self._commit_at(snapshot.index)
            if not commit or (snapshot.term, snapshot.data) != (commit.entry.term, commit.state):
                detail = f"{name}'s snapshot has the wrong term or data for index {snapshot.index}."
                raise PropertyError("State Machine Safety", detail)
        previous: Entry | Snapshot = snapshot
        for entry in member.entries:
            if entry.index != previous.index + 1:
                detail = f"{name}'s log has index {entry.index} where {previous.index + 1} belongs."
                raise PropertyError("Log Matching", detail)
            self._check_entry(name, entry, previous.term)
            previous = entry

    def check_applied(self, member: Member, entries: list[Entry]) -> None:
        """All members apply the same entry at an index."""
        for entry in entries:
            first = self._commit_at(entry.index)
            if first is None:
                self._record_commit(member, entry)
            elif first.entry != entry:
                raise PropertyError(
                    "State Machine Safety",
                    f"{member.name} applied {describe(entry)}, but {first.member} applied "
                    f"{describe(first.entry)}.",
                )

    def _commit_at(self, index: int) -> Commit | None:
        return self.commits[index - 1] if index <= len(self.commits) else None

    def _record_commit(self, member: Member, entry: Entry) -> None:
        previous_state = self.commits[-1].state if self.commits else ""
        commit = Commit(entry, member.name, member.term, f"{previous_state}{entry.command};")
        self.commits.append(commit)
        for other in self.members.values():
            if other.role == "leader":
                self._check_completeness(other, [commit])

    def _check_entry(self, name: str, entry: Entry, previous_term: int) -> None:
        """Compare a member's entry with the first one that had the same index and term."""
        key = (entry.index, entry.term)
        first = self._first_copies.get(key)
        if first is None:
            self._first_copies[key] = _FirstCopy(entry.command, previous_term, name)
            return
        other = "it previously" if first.holder == name else first.holder
        if entry.command != first.command:
            command = first.command or "a no-op"
            raise PropertyError(
                "Log Matching",
                f"{name} has {describe(entry)} where {other} had {command} with the same term.",
            )
        if previous_term != first.previous_term:
            raise PropertyError(
                "Log Matching",
                f"{name} has {describe(entry)} after an entry of term {previous_term}, but "
                f"{other} had that entry after one of term {first.previous_term}.",
            )

    def _check_election(self, member: Member) -> None:
        term = member.term
        first = self.leaders.setdefault(term, member.name)
        if first != member.name:
            detail = f"{first} and {member.name} both became the leader of term {term}."
            raise PropertyError("Election Safety", detail)
        self._check_completeness(member, self.commits)

    def _check_completeness(self, leader: Member, commits: list[Commit]) -> None:
        if not self.checks_completeness:
            return
        for commit in commits:
            if commit.term < leader.term and not leader.holds(commit.entry):
                raise PropertyError(
                    "Leader Completeness",
                    f"{leader.name} leads term {leader.term} without {describe(commit.entry)}, "
                    f"which {commit.member} committed in term {commit.term}.",
                )

    def _check_removals(self, member: Member, before: State) -> None:
        name = member.name
        if member.snapshot.index < before.snapshot.index:
            detail = (
                f"{name} replaced its snapshot at index {before.snapshot.index} by an older one."
            )
            raise PropertyError("Durability", detail)
        if member.entries[: len(before.entries)] == before.entries:
            return  # the log has only grown
        for entry in before.entries:
            if member.holds(entry):
                continue
            if before.role == member.role == "leader":
                detail = f"{name} removed {describe(entry)} while it was the leader."
                raise PropertyError("Leader Append-Only", detail)
            commit = self._commit_at(entry.index)
            # A leader from before the commit may still overwrite a copy that was never counted.
            if commit and commit.entry == entry and commit.term <= member.term:
                detail = f"{name} removed {describe(entry)}, which {commit.member} had committed."
                raise PropertyError("Durability", detail)


def describe(entry: Entry) -> str:
    """Describe an entry, as in `entry 2 (x=1, term 1)`."""
    return f"entry {entry.index} ({entry.command or 'no-op'}, term {entry.term})"
