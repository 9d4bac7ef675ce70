"""Which promises a run has not put to the test.

A check finds no gap in a watch that never fires, and no stale read where nobody reads. A promise
therefore gets its check mark only if the history also shows it being kept. The rules are here,
by the promise's title, so that they also apply to a student's older copy of the notebook.
"""

from collections.abc import Iterable
from http import HTTPStatus

from learnetcd_lessons.fault_test.history import History

NO_LOSS = "No acknowledged write is lost"
NO_CRASH = "No member crashes by itself"


def unconfirmed(promises: Iterable[str], history: History) -> dict[str, str]:
    """Return what the history lacks for each promise. A student's own promises need nothing."""
    return {promise: reason for promise in promises if (reason := _missing(promise, history))}


def _missing(promise: str, history: History) -> str:
    match promise:
        case _ if promise == NO_LOSS and not _has_final_read(history, history.leader):
            return "never read back"
        case "No read is stale" if not _has_final_read(history):
            return "no final read of a write"
        case "Compare-and-swap is atomic" if not _has_contested_swap(history):
            return "no swaps competed"
        case "The watch has no gap" if not _has_final_event(history):
            return "it missed the last writes"
        case "A corrupt WAL is rejected" if not history.changes_of("rejected"):
            return "none was opened"
        case _ if promise == NO_CRASH and _has_unexplained_exit(history):
            return "one has exited"
    return ""


def _last_fault_time(history: History) -> float:
    return max((time for time, _ in history.faults), default=0)


def _has_final_read(history: History, *members: str) -> bool:
    """Whether a read has followed both a write and the start of the last fault."""
    writes = history.ok("write")
    if not writes:
        return False
    return bool(history.ok("read", *members, since=max(writes[0].end, _last_fault_time(history))))


def _has_contested_swap(history: History) -> bool:
    """Whether one swap has succeeded, and another has been rejected."""
    statuses = {
        write.status
        for write in history.ended("write")
        if write.options.keys() & {"mod_revision", "prevValue", "prevIndex"}
    }
    return statuses >= {HTTPStatus.OK, HTTPStatus.PRECONDITION_FAILED}


def _has_final_event(history: History) -> bool:
    """Whether a watch that was already waiting was notified of a write since the last fault."""
    writes = history.ok("write", since=_last_fault_time(history))
    return any(
        event.start < write.start and event.names == write.names
        for event in history.ok("watch")
        for write in writes
    )


def _has_unexplained_exit(history: History) -> bool:
    return len(history.changes_of("exited")) > len(history.changes_of("rejected"))
