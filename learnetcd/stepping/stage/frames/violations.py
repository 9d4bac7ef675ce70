"""A violated invariant, stated as its consequence: `Two leaders were elected in term 2`."""

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.student_errors import summarize_student_error
from learnetcd.stepping.simulator.invariants.invariant import Violation
from learnetcd.view_model.model import Frame

VIOLATIONS = {
    "leader completeness": "{member} was elected, but lacks a committed entry, which is now lost",
    "committed is durable": "A commit did not wait for a majority of disks",
    "own-term commit": "An entry from an earlier term was committed by counting copies",
    "verified commit": "{member} committed an entry that it had not verified",
    "fresh reads": "A linearizable read returned stale data",
    "votes are durable": "A vote was sent before it was on disk",
    "acknowledgements are durable": "An acknowledgment did not wait for the disk",
    "one change at a time": "Two membership changes overlapped",
    "configuration follows the log": "{member} has the wrong list of members",
    "memory matches disk": "{member} relies on an entry that is not on its disk",
    "possible states": "{member} stopped, because it found an impossible state",
    "complete watches": "A watcher missed a change or received a wrong one",
}
"""The invariants whose violations all have the same consequence, by name."""


def violation_text(violation: Violation, frame: Frame) -> str:
    """The consequence of a violated invariant. Conflicting commits are the plainest one."""
    return _describe_conflicting_commits(frame) or describe_consequence(violation)


def describe_consequence(violation: Violation) -> str:
    """The consequence of this violation, whatever else has gone wrong in the run."""
    if summarize_student_error(violation.sentence):
        return violation.sentence  # it starts with the function and the line
    if violation.name in VIOLATIONS:
        return VIOLATIONS[violation.name].format(member=member_name(violation.member))
    return violation.consequence or str(violation)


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
