"""The explain header: a response that also reports what the request made this member do.

    PUT /v2/keys/msg HTTP/1.1              HTTP/1.1 201 Created
    X-Learnetcd-Explain: yes               X-Learnetcd-Trace: [{"kind":"RequestReceived",...}, ...]
    ...                                    X-Etcd-Index: 9 ...

`learnetcd ctl --explain` sends this header. The request's *story*, the trace events that it caused,
is returned in a header of the response. The server therefore stores nothing, and a client can see
only the story of its own request. As a result, the feature needs no server flag or special
permission, and works from any machine. Other servers, including a real etcd, ignore the header.

A v3 call such as a lock may submit several requests to the member, and its story covers all of
them. Streaming calls have no story, because it must be complete before the response headers are
sent.

While such a request is in progress, the server subscribes to the member's trace, which costs about
as much as two ordinary requests. Only a few stories are collected at once; beyond that, the oldest
is ended early.

Left out: what other members did as a result of the request, since each member knows only its own
part; and watches, which may wait for days.
"""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain

from learnetcd.etcd.api_v2.credentials import CATCH_UP_READ
from learnetcd.etcd.api_v2.http import Headers, HttpRequest, Result, SlowWork, Submission
from learnetcd.etcd.api_v2.request_trace import RequestTrace
from learnetcd.etcd.api_v2.trace_json import as_json
from learnetcd.etcd.member.request import MemberResponse, Request
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.observe.trace_fanout import TraceFanout

REQUEST_HEADER = "x-learnetcd-explain"
RESPONSE_HEADER = "X-Learnetcd-Trace"

MAX_TRACES = 16
"""The maximum number of stories collected at once."""
MAX_CHARACTERS = 32_000
"""The maximum length of a story. HTTP clients reject headers over twice this size."""
EVENT_FIELDS = ("kind", "sentence", "citation", "source")
"""The fields of an event that are sent."""


class ExplainMiddleware:
    """Wraps the API, adding a story to the response when a request asks for one."""

    def __init__(self, handle: Callable[[HttpRequest], Result], fanout: TraceFanout) -> None:
        """Delegate to `handle`, subscribing to the trace while a story is being collected."""
        self._handle = handle
        self._fanout = fanout
        self._traces: list[RequestTrace] = []
        """Unfinished stories, the oldest first."""

    def handle(self, request: HttpRequest) -> Result:
        """Handle a request."""
        result = self._handle(request)
        return self._with_trace(result) if REQUEST_HEADER in request.headers else result

    def _with_trace(self, result: Result) -> Result:
        if isinstance(result, SlowWork):  # the password is checked first
            return SlowWork(partial(self._work_then_trace, result))
        if not isinstance(result, Submission):
            return result
        if result.request is CATCH_UP_READ:  # the client's own request comes after it
            return replace(result, respond=lambda reply: self._with_trace(result.respond(reply)))
        is_watch = result.notice is not None
        return result if is_watch else self._trace_submission(result)

    def _work_then_trace(self, slow: SlowWork) -> Callable[[], Result]:
        """Do slow work in its thread, and return the traced next step for the event loop."""
        next_step = slow.work()
        return lambda: self._with_trace(next_step())

    def _trace_submission(self, submission: Submission) -> Submission:
        trace = self.begin(submission.request)

        def respond(answer: MemberResponse) -> Result:
            return submission.respond(answer).with_headers(self.header([trace]))

        return replace(submission, respond=respond)

    def begin(self, request: Request) -> RequestTrace:
        """Start collecting the story of a request that is about to be submitted."""
        while len(self._traces) >= MAX_TRACES:
            self._end(self._traces[0])  # its client may be gone
        trace = RequestTrace(request)
        self._traces.append(trace)
        self._fanout.add(trace.record)
        return trace

    def header(self, traces: Sequence[RequestTrace]) -> Headers:
        """End these stories and format them as a single ASCII header."""
        for trace in traces:
            self._end(trace)
        try:
            events = ",".join(serialize_events(traces))
        except Exception as error:  # a bug of ours: the request itself is done
            server_log.error("failed to explain a request", reason=repr(error))
            return ()
        return ((RESPONSE_HEADER, f"[{events}]"),)

    def _end(self, trace: RequestTrace) -> None:
        self._fanout.remove(trace.record)
        if trace in self._traces:
            self._traces.remove(trace)


def serialize_events(traces: Iterable[RequestTrace]) -> Iterator[str]:
    """Yield the stories' events as JSON, up to the size limit."""
    room = MAX_CHARACTERS
    for traced in chain.from_iterable(trace.events() for trace in traces):
        event = as_json(traced)
        text = json.dumps({part: event[part] for part in EVENT_FIELDS})
        room -= len(text)
        if room < 0:
            return
        yield text
