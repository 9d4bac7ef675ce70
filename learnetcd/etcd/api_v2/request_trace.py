"""The story of a request: the trace events that one request caused at a member.

    RequestReceived   71           the request itself            included
    LeaderAppended    9 to 10      its entry is 10               included
    AppendSent        9 to 10                                    included
    AppendSent        11 to 11     for another request           omitted
    EntryCommitted    8 to 10                                    included
    EntryApplied      9            for another request           omitted
    EntryApplied      10           just before the response      included
    RequestAnswered   71                                         included

A member works on many requests at once, and Raft's events identify entries rather than requests.
However, a request's entry is applied immediately before its response is sent. A story therefore
buffers all candidate events until the response reveals the entry, and then filters them.

A client sees only the story of its own request and learns nothing about others, so no permission is
required.
"""

from learnetcd.etcd.api_v2.trace_json import TracedEvent
from learnetcd.etcd.member.request import Request
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.etcd.tracing.clients import (
    ReadAnswerWaits,
    RequestAnswered,
    RequestForgotten,
    RequestReceived,
    RequestTimedOut,
)
from learnetcd.etcd.tracing.membership import ChangeProposed
from learnetcd.etcd.tracing.replication import (
    AppendSent,
    CommitLearned,
    EntriesAccepted,
    EntriesDurable,
    EntryCommitted,
    LeaderAppended,
    MatchAdvanced,
    ProposalDropped,
    ProposalForwarded,
)
from learnetcd.etcd.tracing.storage import EntryApplied, LogWritten
from learnetcd.etcd.tracing.v3 import BranchTaken, KeysCompacted, LeaseEnded

MAX_EVENTS = 2000
"""The maximum number of events buffered while waiting for the response."""

ENTRY_RANGE_EVENTS = (
    LeaderAppended,
    AppendSent,
    EntriesAccepted,
    LogWritten,
    EntriesDurable,
    EntryCommitted,
    CommitLearned,
)
"""Each of these events covers the entries from its `first` to its `last`."""

SAME_INPUT_EVENTS = (ProposalForwarded, ProposalDropped, ChangeProposed)
"""These belong to the request whose input caused them."""

PRE_RESPONSE_EVENTS = (BranchTaken, KeysCompacted, LeaseEnded)
"""These belong to the request whose response immediately follows them."""

FINAL_EVENTS = (RequestAnswered, RequestTimedOut, RequestForgotten)


class RequestTrace:
    """The events that one request caused."""

    def __init__(self, request: Request) -> None:
        """Create a story that starts when the member receives this exact request object."""
        self.request = request
        self.is_over = False
        self._request_id = 0
        self._first_input = 0
        """The number of the input that started the story; 0 until then."""
        self._buffered: list[TracedEvent] = []

    def record(self, traced: TracedEvent) -> None:
        """Buffer an event if it might belong to the story."""
        event = traced.event
        if not self._first_input:
            if isinstance(event, RequestReceived) and event.request is self.request:
                self._request_id = event.request_id
                self._first_input = traced.input_number
                self._buffered.append(traced)
        elif not self.is_over and len(self._buffered) < MAX_EVENTS:
            self._buffered.append(traced)
            self.is_over = isinstance(event, FINAL_EVENTS) and event.request_id == self._request_id

    def events(self) -> list[TracedEvent]:
        """The events of the story, in the order in which they happened."""
        entry = self._last_applied_index()
        events: list[TracedEvent] = []
        acknowledged_by: set[int] = set()
        for traced in self._buffered:
            if not self._belongs_to_request(traced, entry):
                continue
            event = traced.event
            if isinstance(event, MatchAdvanced):
                if event.member in acknowledged_by:
                    continue  # only a follower's first acknowledgment of the entry is of interest
                acknowledged_by.add(event.member)
            events.append(traced)
        return events

    def _last_applied_index(self) -> int:
        """Return the index of the last entry applied before the response, or 0 if none was."""
        if not self.is_over:
            return 0
        applied = [
            traced.event.index
            for traced in self._buffered
            if isinstance(traced.event, EntryApplied)
            if traced.input_number == self._buffered[-1].input_number
        ]
        return applied[-1] if applied else 0

    def _belongs_to_request(self, traced: TracedEvent, entry: int) -> bool:
        """Whether an event concerns the request, whose log index is `entry` (0 if it has none)."""
        event: TraceEvent = traced.event
        match event:
            case (
                RequestReceived()
                | ReadAnswerWaits()
                | RequestAnswered()
                | RequestTimedOut()
                | RequestForgotten()
            ):
                return event.request_id == self._request_id
            case EntryApplied():
                return event.index == entry
            case MatchAdvanced():
                return 0 < entry <= event.match_index
        if isinstance(event, ENTRY_RANGE_EVENTS):
            return event.first <= entry <= event.last
        if isinstance(event, PRE_RESPONSE_EVENTS):
            end = self._buffered[-1]
            return (traced.input_number, traced.ordinal + 1) == (end.input_number, end.ordinal)
        return isinstance(event, SAME_INPUT_EVENTS) and traced.input_number == self._first_input
