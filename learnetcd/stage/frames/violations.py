"""A violated invariant, stated as its consequence: `Two leaders were elected in term 2`."""

from __future__ import annotations

import re

from learnetcd.core.tracing import member_name
from learnetcd.simulator.invariants.invariant import Violation
from learnetcd.stage.model import Frame

VIOLATIONS = {
    "election safety": "Two leaders were elected in {subject}",
    "one vote a term": "{member} voted twice in {subject}",
    "steady vote": "{member} changed its vote",
    "monotonic terms": "{member}'s term went backward",
    "leader completeness": "{member} was elected without a committed entry, so that write is lost",
    "state machine safety": "Two members applied different entries at the same index",
    "committed is durable": "A committed entry is not on a majority of disks",
    "own-term commit": "An entry from an earlier term was committed by counting copies",
    "verified commit": "{member} committed an entry that it had not verified",
    "log matching": "Two logs agree on an entry but differ before it",
    "leader append-only": "{member} removed an entry from its own log",
    "fresh reads": "A linearizable read returned stale data",
    "votes are durable": "A vote was sent before it was on disk",
    "acknowledgements are durable": "An entry was acknowledged before it was on disk",
    "one change at a time": "Two membership changes overlapped",
    "configuration follows the log": "{member} has the wrong list of members",
    "durable log": "{member} lost an entry that it had saved",
    "memory matches disk": "{member} relies on an entry that is not on its disk",
    "same content": "Two different writes were given {subject}",
    "possible states": "{member} stopped, because it found an impossible state",
    "complete watches": "A watcher missed a change or received a wrong one",
}
"""The consequence of a violated invariant, by its name. `subject` is a term, entry or revision."""

ONLY_IF = {
    "steady vote": "now has a vote",
    "monotonic terms": "term",
    "state machine safety": "was already committed",
    "log matching": "follows",
    "leader append-only": "overwrote|cut its log",
    "durable log": "is missing",
    "same content": "revision",
}
"""These invariants can fail in other ways too. Their text in `VIOLATIONS` applies only if the
violation's own sentence matches this pattern."""


def violation_text(violation: Violation, frame: Frame) -> str:
    """The consequence of a violated invariant. Conflicting commits are the plainest one."""
    return _describe_conflicting_commits(frame) or describe_consequence(violation)


def describe_consequence(violation: Violation) -> str:
    """The consequence of this violation, whatever else has gone wrong in the run."""
    if violation.name == "steady vote" and violation.sentence.endswith("no vote"):
        return f"{member_name(violation.member)} forgot its vote"
    pattern = ONLY_IF.get(violation.name)
    is_usual = pattern is None or re.search(pattern, violation.sentence)
    if violation.name not in VIOLATIONS or not is_usual:
        return str(violation)
    match = re.search(r"(term|entry|revision) \d+", violation.sentence)
    subject = match[0] if match else "one place"
    return VIOLATIONS[violation.name].format(member=member_name(violation.member), subject=subject)


def _describe_conflicting_commits(frame: Frame) -> str:
    # By index: the first member that is seen to have committed it, and its entry's term.
    committed: dict[int, tuple[str, int]] = {}
    for member in frame.members:
        for tile in member.log:
            if tile.state != "committed":
                continue
            other, term = committed.setdefault(tile.index, (member.name, tile.term))
            if term != tile.term:
                names = f"{other} and {member.name}"
                return f"{names} committed different entries at index {tile.index}"
    return ""
