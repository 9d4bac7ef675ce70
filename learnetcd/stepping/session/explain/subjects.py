"""Subjects and explanations: what a user can ask about, and the form of the answer.

    session.why_not(Subject.entry(1, 4))

    z=4 is not committed.
      - so far, S1 has it on disk (2 needed)               Raft §5.3, §5.4.2
      + it is from the current term
        S2 or S3 must acknowledge it

`-` marks an unmet condition and `+` a met one. A space marks a remark, such as what would be needed
or what is in progress.
"""

from dataclasses import dataclass
from typing import Any

from learnetcd.etcd.raft.verdicts.facts import CommitFacts, VoteFacts
from learnetcd.etcd.tracing import Verdict

Line = tuple[str, str, str]
"""(sign, sentence, citation). `+`: met; `-`: not met; `~`: a common mistake, struck through."""


@dataclass(frozen=True, slots=True)
class Subject:
    """Something in the cluster to ask about. Create one with the static method for its kind."""

    kind: str
    """"entry", "role", "vote", "message", "timer", "event", "term", "client", "revision" or
    "lease"."""
    numbers: tuple[int, ...]
    """The numbers that identify it: members, indexes, numbers of messages."""

    @staticmethod
    def entry(member: int, index: int) -> Subject:
        """An entry in a member's log, by its index; it need not be there."""
        return Subject("entry", (member, index))

    @staticmethod
    def role(member: int) -> Subject:
        """The role of a member: leader, follower, candidate."""
        return Subject("role", (member,))

    @staticmethod
    def vote(voter: int, candidate: int = 0) -> Subject:
        """The vote of a member: for which candidate, or why not for this one."""
        return Subject("vote", (voter, candidate))

    @staticmethod
    def message(sender: int, receiver: int, number: int, copy: int = 0) -> Subject:
        """A message in flight."""
        return Subject("message", (sender, receiver, number, copy))

    @staticmethod
    def timer(member: int) -> Subject:
        """A member's timer."""
        return Subject("timer", (member,))

    @staticmethod
    def event(event_id: tuple[int, int, int]) -> Subject:
        """A trace sentence, by its ID."""
        return Subject("event", event_id)

    @staticmethod
    def term(term: int) -> Subject:
        """A term: its leader, or why it has none."""
        return Subject("term", (term,))

    @staticmethod
    def client(request_id: int) -> Subject:
        """A client request and its response."""
        return Subject("client", (request_id,))

    @staticmethod
    def revision(member: int, revision: int) -> Subject:
        """A revision of the v3 store at a member."""
        return Subject("revision", (member, revision))

    @staticmethod
    def lease(member: int, lease_id: int) -> Subject:
        """A lease of the v3 store at a member."""
        return Subject("lease", (member, lease_id))


@dataclass(frozen=True, slots=True)
class Explanation:
    """The answer to a *why* or *why not*."""

    title: str
    """The answer in one sentence."""
    lines: tuple[Line, ...] = ()
    verdict: Verdict[CommitFacts] | Verdict[VoteFacts] | None = None
    """The rule that decided, with the facts it was given."""
    needs: tuple[int, ...] = ()
    """The members whose acknowledgment or vote could change it."""
    finding: str = ""
    """The answer as a value: an entry's `EntryStatus`, what a pending request has `Awaited`, or
    "stale" for a read or a leader. It is empty for anything else."""
    causes: tuple[Line, ...] = ()
    """What led to it, for a view that has no diagram to show that."""


def evaluated_lines(verdict: Verdict[Any]) -> tuple[Line, ...]:
    """The clauses that decided a verdict, in order."""
    reasons = verdict.reasons()[: len(verdict.evaluated)]
    return tuple(("+" if holds else "-", text, verdict.rule.citation) for holds, text in reasons)


def verdict_lines(verdict: Verdict[Any]) -> tuple[Line, ...]:
    """Each clause of a rule, the unmet ones first."""
    met: list[Line] = []
    unmet: list[Line] = []
    for holds, sentence in verdict.reasons():
        if holds:
            met.append(("+", sentence, verdict.rule.citation))
        else:
            unmet.append(("-", sentence, verdict.rule.citation))
    return (*unmet, *met)
