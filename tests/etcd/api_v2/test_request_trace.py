"""What is told of a trace event, and which of them are the story of one request."""

import json
from dataclasses import replace
from typing import Any

import pytest

from learnetcd.etcd.api_v2 import trace_json
from learnetcd.etcd.api_v2.request_trace import MAX_EVENTS, RequestTrace
from learnetcd.etcd.api_v2.trace_json import TracedEvent, as_json, describe_event, encode_line
from learnetcd.etcd.member.inputs import WalSynced
from learnetcd.etcd.member.request import (
    ClusterRequest,
    KeyRequest,
    MemberResponse,
    Method,
    Outcome,
)
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.etcd.tracing.clients import RequestAnswered, RequestReceived
from learnetcd.etcd.tracing.replication import (
    AppendSent,
    EntriesDurable,
    LeaderAppended,
    MatchAdvanced,
)
from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.simulator.sentences import event_sentence

PUT = KeyRequest(Method.PUT, "/x", "1")
OTHER = replace(PUT)
DONE = MemberResponse(Outcome.DONE)


def make_record(event: TraceEvent, number: int = 1) -> TracedEvent:
    return TracedEvent(7, number, 1, WalSynced(5, 1), event)


def trace_of(*events: tuple[int, TraceEvent]) -> list[TraceEvent]:
    trace = RequestTrace(PUT)
    for number, event in events:
        trace.record(make_record(event, number))
    return [record.event for record in trace.events()]


# --- the story of a request ---------------------------------------------------------------------


def test_request_trace_holds_only_the_events_of_its_own_entry():
    ours = [
        (2, RequestReceived(71, PUT)),
        (2, LeaderAppended(9, 10, 3, empty=False)),
        (3, AppendSent(2, 9, 10, 8, 3, 8)),
        (5, EntriesDurable(8, 12)),
        (6, MatchAdvanced(2, 12)),
        (8, EntryApplied(10, 3, PUT, None)),
        (8, RequestAnswered(71, PUT, DONE)),
    ]
    others = [
        (1, RequestReceived(70, OTHER)),
        (2, RequestAnswered(69, OTHER, DONE)),
        (4, AppendSent(2, 11, 12, 10, 3, 8)),
        (4, MatchAdvanced(2, 9)),
        (6, EntryApplied(9, 3, OTHER, None)),
        (7, MatchAdvanced(2, 13)),
        (9, RequestAnswered(72, OTHER, DONE)),
    ]
    mixed = sorted([*ours, *others], key=lambda pair: pair[0])
    assert trace_of(*mixed) == [event for _, event in ours]


def test_trace_of_a_local_read_has_no_entry_events():
    received, response = RequestReceived(71, PUT), RequestAnswered(71, PUT, DONE)
    before = (1, EntryApplied(4, 1, OTHER, None))
    between = (2, EntryApplied(5, 1, OTHER, None))
    assert trace_of(before, (2, received), between, (3, response)) == [received, response]


def test_unfinished_request_trace_is_bounded():
    trace = RequestTrace(PUT)
    trace.record(make_record(RequestReceived(71, PUT)))
    for _ in range(MAX_EVENTS * 2):
        trace.record(make_record(EntriesDurable(1, 2)))
    assert [record.event for record in trace.events()] == [RequestReceived(71, PUT)]
    assert len(trace._buffered) == MAX_EVENTS


# --- what is told of an event -------------------------------------------------------------------


def test_event_json_has_id_cause_sentence_and_source():
    output = as_json(make_record(EntriesDurable(3, 4), 12))
    assert output == {
        "id": "7.12.1",
        "at_ms": 5,
        "cause": "WalSynced",
        "kind": "EntriesDurable",
        "fields": {"first": 3, "last": 4},
        "sentence": "S7 now has entries 3 to 4 safely on disk.",
        "citation": EntriesDurable.citation,
        "source": EntriesDurable.source,
        "landmark": False,
        "aside": False,
    }
    assert json.loads(encode_line(output)) == output


class Password:
    """A kind of value that is not on any list."""

    path = "/2/users/root"

    def __str__(self) -> str:
        return "hunter2"


def secret_write() -> Any:
    request = ClusterRequest("/0/x", "hunter2")
    object.__setattr__(request, "path", "/2/users/root")
    return request


@pytest.mark.parametrize("request_", [Password(), secret_write()])
def test_unlisted_request_and_its_response_are_redacted(request_: Any):
    response = MemberResponse(Outcome.REFUSED)
    events = (
        RequestReceived(1, request_),
        RequestAnswered(1, request_, "hunter2"),
        EntryApplied(1, 1, request_, "hunter2"),
    )
    for event in events:
        for sentence in (describe_event, event_sentence):
            output = encode_line(as_json(make_record(event), sentence))
            assert b"hunter2" not in output
            assert b"/2/users" not in output
    assert b"rejected" in encode_line(as_json(make_record(RequestAnswered(1, PUT, response))))


def test_large_value_is_truncated_in_the_trace_line():
    event = RequestReceived(1, replace(PUT, value="x" * 1_000_000))
    assert len(encode_line(as_json(make_record(event)))) < 4 * trace_json.MAX_STRING_LENGTH


def test_non_utf8_bytes_are_escaped_to_ascii():
    event = RequestReceived(1, replace(PUT, value="\udcff€"))
    assert encode_line(as_json(make_record(event))).isascii()
