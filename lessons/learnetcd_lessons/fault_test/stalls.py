"""Explain a stall: which members are stuck, what they last responded, and what to try."""

import shlex
from http import HTTPStatus
from pathlib import Path
from typing import get_args

from learnetcd.util.text import count, join_with_and
from learnetcd_lessons.fault_test.history import MEMBERS, History, Kind, Operation

RECENT_S = 30
"""Only the end of a stall counts, because requests may still have succeeded as it began."""
ABSENCES = {
    "": "has not started",
    "killed": "was killed, and has not started again",
    "exited": "has exited",
    "crashed": "has crashed",
}


def explain_stall(history: History, now: float, program: Path) -> str:
    """Return a line for each member that is in trouble, and one with advice."""
    since = now - RECENT_S
    lines = []
    failures = []
    for member in MEMBERS:
        if absence := _absence(history, member):
            lines.append(f"{member} {absence}.")
        elif failure := _lasting_failure(history, member, since):
            failures.append(failure)
            lines.append(_describe_failure(history, failure))
    return "\n".join([*lines, _advice(history, failures, since, program)])


def _absence(history: History, member: str) -> str:
    def latest(*kinds: str) -> str:
        own = (each.kind for each in reversed(history.changes) if each.member == member)
        return next((kind for kind in own if kind in kinds), "")

    state = latest("started", *ABSENCES)
    if state in ABSENCES:
        return ABSENCES[state]
    return "is isolated" if latest("isolated", "healed") == "isolated" else ""


def _lasting_failure(history: History, member: str, since: float) -> Operation | None:
    """Return the last request of a kind that no longer succeeds at a member."""
    for kind in get_args(Kind):
        recent = history.ended(kind, member, since=since)
        if recent and not any(each.ok for each in recent):
            return recent[-1]
    return None


def _describe_failure(history: History, failure: Operation) -> str:
    state = f"has served no {failure.kind}"
    if served := history.ok(failure.kind, failure.member):
        state = f"is stuck: it {state} since {served[-1].end:.0f} s"
        if missed := history.ok("write", since=served[-1].end):
            state += f", {count(len(missed), 'write')} ago"
    return f"{failure.member} {state}. The last one got {failure.response}."


def _advice(history: History, failures: list[Operation], since: float, program: Path) -> str:
    search = f"To search for a bug, run: learnetcd check tiny {shlex.quote(str(program))}"
    if shared := history.shared_terms():
        term, leaders = min(shared.items())
        return f"Term {term} had more than one leader: {join_with_and(leaders)}. {search}"
    if any(each.status and each.status < HTTPStatus.INTERNAL_SERVER_ERROR for each in failures):
        return "Check what your clients send, and the code that rejects it."
    if not any(each.ok and each.start >= since for each in history.operations):
        return f"If your computer is busy, try again. {search}"
    if failures:
        return f"Other requests still succeed. {search}"
    return "Requests still succeed, so check what the nemesis is waiting for."
