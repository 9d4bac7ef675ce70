"""Reports: what a demo's program does and believes, which etcd cannot see.

    >>> report = Report("Alice", Action.HOLDS_LOCK, token=7)
    >>> str(report)
    'Alice holds the lock, with token 7.'

A run's reports, in order, are its whole state. Verdicts and pictures are derived from them.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum


class Action(Enum):
    """What a program does, or what happens to it. The value follows its name in a sentence."""

    KILLED = "is killed, and has no time to clean up"
    PAUSED = "is paused, without knowing it"
    RESUMED = "resumes, unaware of the pause"
    CUT_OFF = "is cut off from etcd, but keeps running"
    RECONNECTED = "can reach etcd again"
    RESTARTS = "restarts: {subject}"

    SERVES = "serves at {subject}"
    FINDS = "finds {subject} in the list"
    CALLS = "calls {subject}, which responds"
    CALLS_IN_VAIN = "calls {subject}, and gets no response"

    SUBSCRIBES = "waits for messages"
    PUBLISHES = "has published {subject}"
    RECEIVES = "receives {subject}"

    AWAITS_SIGNAL = "waits for the start signal"
    FINDS_NO_SIGNAL = "reads the key, which still says no"
    SIGNALS = "has sent the start signal"
    STARTS = "sees the start signal, and starts"

    AWAITS_LOCK = "waits for the lock"
    HOLDS_LOCK = "holds the lock, with token {token}"
    WRITES = "writes to the storage with token {token}"
    OVERWRITES = "writes with the old token {token}, and overwrites {subject}'s newer data"
    IS_REJECTED = "is rejected: the storage has seen a higher token than {token}, from {subject}"

    ADDS = "has added {subject} to the queue"
    AWAITS_JOB = "waits for a job"
    CLAIMS = "works on {subject}, which stays in the queue"
    TAKES = "works on {subject}, which is no longer in the queue"
    FINISHES = "has finished {subject}"
    DISCARDS = "discards the work on {subject}, which is already done"

    CAMPAIGNS = "waits to become the leader"
    LEADS = "leads, with token {token}"
    COMMANDS_LATE = "still gives orders, although {subject} has taken over"
    STEPS_DOWN = "stops leading, because the lease may be about to expire"


FAULT_ACTIONS = (Action.KILLED, Action.PAUSED, Action.RESUMED, Action.CUT_OFF, Action.RECONNECTED)
"""What happens to a program without its knowledge."""


@dataclass(frozen=True, slots=True)
class Report:
    """One action of one program."""

    program: str
    action: Action
    subject: str = ""
    """The job, message, address or other program that the action is about."""
    token: int = 0
    """The program's fencing token."""

    @property
    def text(self) -> str:
        """The sentence, without the program's name and the full stop."""
        return self.action.value.format(subject=self.subject, token=self.token)

    def __str__(self) -> str:
        """The sentence."""
        return f"{self.program} {self.text}."


@dataclass(frozen=True, slots=True)
class DemoState:
    """A demo at one moment."""

    programs: tuple[str, ...] = ()
    reports: tuple[Report, ...] = ()


def select(reports: Iterable[Report], *actions: Action) -> list[Report]:
    """Return the reports of these actions, in order."""
    return [report for report in reports if report.action in actions]


def faults_of(reports: Iterable[Report], program: str) -> set[Action]:
    """Return the faults that affect a program now: `KILLED`, `PAUSED` or `CUT_OFF`."""
    faults = set()
    for report in select(reports, *FAULT_ACTIONS):
        if report.program != program:
            continue
        if report.action is Action.RESUMED:
            faults.discard(Action.PAUSED)
        elif report.action is Action.RECONNECTED:
            faults.discard(Action.CUT_OFF)
        else:
            faults.add(report.action)
    return faults
