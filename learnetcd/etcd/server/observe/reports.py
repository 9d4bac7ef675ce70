"""Reports: what an attachment learns about a server, one poll at a time.

    event  event  event  status     event  status     status     event  error
    '------- a report --------'     '- a report -'               '- a report -'

All times are in milliseconds on the attachment's clock, since the servers' clocks are unrelated.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

Json = dict[str, Any]

MAX_TRACE_EVENTS = 150
"""The events that one report takes from a trace. A write causes about 15 at the leader."""
MAX_KEY_EVENTS = 20
"""The same for a watch, which has one event for each write."""

HEARTBEAT_KINDS = (b"HeartbeatsSent", b"HeartbeatHeard", b"QuorumChecked")
ELECTION_KINDS = (
    b"ElectionStarted",
    b"TermRaised",
    b"VoteGranted",
    b"VoteRefused",
    b"VoteCounted",
    b"BecameLeader",
    b"CandidateGaveUp",
    b"LeaderLearned",
    b"LeaderSteppedDown",
)
"""These are kept under any load."""


class Arrival(NamedTuple):
    """An event, and when it was received."""

    at_ms: int
    line: Json


@dataclass(frozen=True, slots=True)
class Report:
    """A server's events since its last report, followed by its status or by an error."""

    url: str
    asked_at_ms: int
    """When the status was requested. Everything before that has now been reported."""
    at_ms: int
    events: Sequence[Arrival] = ()
    skipped: int = 0
    """How many events were left out, because there were too many."""
    missed: int = 0
    """How many revisions passed while the watch was interrupted, as by a compaction."""
    responses: Mapping[str, Json] = field(default_factory=dict)
    """The response for each path."""
    error: str = ""
    is_rejection: bool = False
    """Whether the error is the server's own response, so that it is not unreachable."""


class EventBuffer:
    """The lines of a stream that await the next report. A flood is counted, but never parsed."""

    def __init__(self) -> None:
        self.lines: list[tuple[int, bytes]] = []
        self.skipped = 0
        self.missed = 0

    def add_trace_line(self, at_ms: int, line: bytes) -> None:
        """Keep an event. On overflow, drop all but the elections: a part of a write misleads."""
        kind = _kind_of(line)
        if kind in HEARTBEAT_KINDS:
            return
        if len(self.lines) >= MAX_TRACE_EVENTS:
            kept = [(ms, old) for ms, old in self.lines if _kind_of(old) in ELECTION_KINDS]
            kept = kept[-MAX_TRACE_EVENTS // 2 :]
            self.skipped += len(self.lines) - len(kept)
            self.lines = kept
        if self.skipped and kind not in ELECTION_KINDS:
            self.skipped += 1
        else:
            self.lines.append((at_ms, line))

    def add_key_change(self, at_ms: int, line: bytes) -> None:
        """Keep a watch event. After an overflow, keep only the latest one."""
        if self.skipped or len(self.lines) >= MAX_KEY_EVENTS:
            self.skipped += len(self.lines)
            self.lines = []
        self.lines.append((at_ms, line))


def _kind_of(line: bytes) -> bytes:
    _, _, rest = line.partition(b'"kind":"')
    kind, _, _ = rest.partition(b'"')
    return kind
