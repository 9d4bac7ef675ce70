"""Trace JSON: a running member's trace events, as streamed to clients.

    {"id": "8e9e05c52164694d.12.3", "at_ms": 8123, "cause": "WalSynced",
     "kind": "EntryCommitted", "fields": {"first": 4, "last": 4, ...},
     "sentence": "S8e9e commits entry 4: ...", "citation": "Raft §5.3, §5.4.2",
     "source": "learnetcd.etcd.raft.replication:advance_commit", "landmark": true, "aside": false}

The ID consists of the member ID, the input number, and the event's position within that input. The
cause is the input's type. The remaining fields are the ones shown in every view of a run.

**No secrets.** An event holds the client's request unmodified, so the JSON includes only values of
the types listed in `VISIBLE_TYPES` and replaces anything else with a placeholder. Events never hold
HTTP headers, and therefore none of the passwords sent in them. They do hold key values, which any
client allowed to follow the trace can read.
"""

import json
from collections.abc import Callable
from dataclasses import fields, replace
from typing import Any, NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.command import Expiry, UnknownCommand
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.member.request import (
    ClusterRequest,
    KeyRequest,
    MemberResponse,
    MembershipRequest,
    WatchRequest,
)
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing import TraceEvent, Verdict, member_name
from learnetcd.etcd.wire.rpcpb import kv, lease, maintenance, watch
from learnetcd.util.text import printable

REDACTED = "(not shown)"
MAX_STRING_LENGTH = 400
"""The maximum characters shown per string. A value may have millions."""

VISIBLE_TYPES = (
    KeyRequest,
    WatchRequest,
    MembershipRequest,
    Expiry,
    UnknownCommand,
    MemberResponse,
    Event,
    EtcdError,
)
"""The types that may be shown, in addition to numbers and strings."""

VISIBLE_V3_MODULES = {module.__name__ for module in (kv, lease, maintenance, watch)}
"""The modules whose v3 messages may be shown. None of these messages contains a password."""

REQUEST_FIELDS = ("request", "command")
"""Fields that hold a client's request. If one is hidden, the result is hidden, too."""


class TracedEvent(NamedTuple):
    """One trace event, and the input that caused it."""

    member: int
    input_number: int
    """Counts this member's traced inputs."""
    ordinal: int
    """The event's position among the events of that input."""
    cause: Input
    event: TraceEvent


Sentence = Callable[[TraceEvent, int], str]
"""Describes a member's event in a sentence."""


def describe_event(event: TraceEvent, member: int) -> str:
    """The event's own sentence."""
    return event.sentence(member_name(member))


def as_json(traced: TracedEvent, sentence: Sentence = describe_event) -> dict[str, Any]:
    """Convert an event to a JSON object."""
    event = without_secrets(traced.event)
    if event is not traced.event:
        sentence = describe_event  # this one does not need the hidden fields
    return {
        "id": f"{traced.member:x}.{traced.input_number}.{traced.ordinal}",
        "at_ms": traced.cause.at,
        "cause": type(traced.cause).__name__,
        "kind": type(event).__name__,
        "fields": {
            field.name: to_json_value(getattr(event, field.name)) for field in fields(event)
        },
        "sentence": truncate(sentence(event, traced.member)),
        "citation": event.citation,
        "source": event.source,
        "landmark": event.landmark,
        "aside": event.aside,
    }


def encode_line(document: dict[str, Any]) -> bytes:
    """Encode an event as one line of JSON, using only ASCII so that it is safe to embed."""
    return json.dumps(document, separators=(",", ":")).encode() + b"\n"


def without_secrets(event: TraceEvent) -> TraceEvent:
    """Return the event, redacting its request and result if the request may be secret."""
    values = {field.name: getattr(event, field.name) for field in fields(event)}
    requests = [values[name] for name in REQUEST_FIELDS if name in values]
    if all(is_safe_to_show(request) for request in requests):
        return event
    hidden = {name: REDACTED for name in (*REQUEST_FIELDS, "answer", "result") if name in values}
    return replace(event, **hidden)


def is_safe_to_show(value: object) -> bool:
    """Whether a value is safe to show."""
    if isinstance(value, ClusterRequest):
        return value.path.startswith("/0/")  # only the membership data is public
    if isinstance(value, V3Request):
        return type(value.message).__module__ in VISIBLE_V3_MODULES
    return value is None or isinstance(value, (str, *VISIBLE_TYPES))


def to_json_value(value: object) -> object:
    """Convert an event field to a JSON value."""
    match value:
        case None | bool() | int():
            return value
        case str():
            return truncate(value)
        case tuple():
            return [to_json_value(item) for item in value]
        case Verdict():
            return {"allowed": value.allowed, "because": value.because()}
        case Event():
            return truncate(f"{value.action} {value.node.key}")
        case _:
            return truncate(str(value)) if is_safe_to_show(value) else REDACTED


def truncate(text: str) -> str:
    """Truncate a string and make its control characters safe for a terminal."""
    if len(text) > MAX_STRING_LENGTH:
        text = f"{text[:MAX_STRING_LENGTH]}..."
    return printable(text)
