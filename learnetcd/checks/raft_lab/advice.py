"""The cause of a failure, as far as its run shows it."""

from learnetcd.checks.raft_lab import rules
from learnetcd.checks.raft_lab.evidence import first_forbidden_event
from learnetcd.checks.raft_lab.history import Finding, History
from learnetcd.checks.raft_lab.runner import Failure
from learnetcd.checks.raft_lab.stalls import explain_stall

TIMER_RULES = (rules.ELECTIONS, rules.HEARTBEATS, rules.RESET_TIMER, rules.RANDOM_TIMEOUT)
CLOCK = "The tests run hundreds of ticks in an instant, so a timer must count the calls of `tick`."


def find_cause(history: History, failure: Failure, healed_at: int) -> Finding | None:
    """What to tell the student. The healthy network, if any, begins with moment `healed_at`."""
    finding = None
    try:
        if failure.error.is_violation:
            finding = first_forbidden_event(history)
        if failure.goal and not finding:
            finding = explain_stall(history, healed_at)
    except AttributeError, TypeError, ValueError:  # a field holds something unforeseen
        return None
    if _suggests_timing(failure, finding) and (line := history.cluster.program.find_clock()):
        return Finding(None, f"{line}\n{CLOCK}")
    return finding


def _suggests_timing(failure: Failure, finding: Finding | None) -> bool:
    """Whether a timer that reads the real clock could explain the failure."""
    if failure.error.title == rules.NOT_REPEATABLE:
        return True
    if finding:
        return finding.rule in TIMER_RULES
    return failure.goal is not None  # an unexplained stall
