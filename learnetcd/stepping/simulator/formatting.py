"""Short, human-readable forms of entries, messages, records and requests.

    entry      x=1   -x   no-op   +S4   get x
    message    AppendEntries t2 after 3@2 [z=4] commit 2
    record     entry 4@2 z=4      term 2, vote S1, commit 3
    request    put x=1            get x (quorum)

Each is a single line, short enough for one column of the TUI. A log is shown as a row of entries
with their terms: `[x=1@1 y=2@1]`.

Left out: full sentences. Those come from trace events, which know what happened and why.
"""

import re
from dataclasses import fields

from learnetcd.etcd.member.api_v3.v3_descriptions import describe_response, describe_response_body
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.command import Command, Expiry, UnknownCommand, decode_command
from learnetcd.etcd.member.request import (
    AuthRequest,
    ClusterRequest,
    KeyRequest,
    MemberResponse,
    MembershipRequest,
    Method,
    Outcome,
    ReadKind,
    Request,
    V3MemberResponse,
)
from learnetcd.etcd.raft.configuration import ChangeKind, ConfigChange
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, HardState, Snapshot
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    ForwardProposal,
    ForwardRead,
    ForwardReadReply,
    ForwardTransfer,
    Heartbeat,
    HeartbeatReply,
    InstallSnapshot,
    Message,
    RequestPreVote,
    RequestPreVoteReply,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)
from learnetcd.etcd.store_v2 import Event, Node, timestamp
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.disks.disk import Record
from learnetcd.stepping.simulator.setup import V3, WALL_MS
from learnetcd.util.text import strictly_printable

# --- entries and requests -------------------------------------------------------------------------


def payload_text(payload: bytes | ConfigChange, api: str = V3) -> str:
    """The payload of an entry: `x=1`, `no-op`, `+S4`, or `v3 put x=1` if `api` is v2."""
    if isinstance(payload, ConfigChange):
        return change_text(payload)
    if not payload:
        return "no-op"
    command = decode_command(payload)
    if api != V3 and isinstance(command, V3Command):
        return f"v3 {command}"
    return command_text(command)


def command_text(command: Command | Expiry | V3Command | UnknownCommand) -> str:
    """A command in the log: `x=1`, `x=1 until 7.500s`, `expire by 8.000s`."""
    match command:
        case Expiry(cutoff_ns):
            return f"expire by {time_text(cutoff_ns)}"
        case V3Command(request=V3Request(message=PutRequest())):
            return v3_request_text(command.request).removeprefix("put ")
        case V3Command(request=V3Request(message=DeleteRangeRequest())):
            return f"-{str(command).removeprefix('delete ')}"
        case V3Command():
            return str(command)
        case UnknownCommand():
            return "(no effect)"
        case Command(request=ClusterRequest() as request):
            return f"{request.path.lstrip('/')}={request.value}"
        case Command(request=AuthRequest() as request):
            return f"{request}"
        case Command(request=KeyRequest() as request, expires_ns=None):
            return key_request_text(request)
        case Command(request=KeyRequest() as request, expires_ns=int() as expires_ns):
            return f"{key_request_text(request)} until {time_text(expires_ns)}"
        case _:
            raise AssertionError(f"not a command: {command}")


MAX_RUN_MS = 30 * 86_400_000  # 30 days
"""A time further than this from the simulated start must come from a real clock."""


def time_text(wall_ns: int) -> str:
    """Format a wall-clock time relative to the run (`7.500s`), or in full for a live run."""
    elapsed_ms = wall_ns // 1_000_000 - WALL_MS
    if not 0 <= elapsed_ms < MAX_RUN_MS:
        return timestamp.format_ns(wall_ns)
    return f"{elapsed_ms / 1000:.3f}s"


def entry_text(entry: Entry, api: str = V3) -> str:
    """The payload of an entry, and its term: `x=1@1`."""
    return f"{payload_text(entry.payload, api)}@{entry.term}"


def state_entry_text(entry: Entry, api: str) -> str:
    """An entry in a state line. Scenes compare these, and expect v3's unusual spaces escaped."""
    text = entry_text(entry, api)
    if text.isprintable() or isinstance(entry.payload, ConfigChange):
        return text
    is_v3 = isinstance(decode_command(entry.payload), V3Command)
    return strictly_printable(text) if is_v3 else text


def key_request_text(request: KeyRequest) -> str:
    """Format a key request. A put without a value shows only the key."""
    key = key_text(request.path)
    options = options_text(request)
    match request.method:
        case Method.PUT:
            return f"{key}={request.value}{options}" if request.value else f"{key}{options}"
        case Method.POST:
            return f"{key}/+={request.value}{options}"
        case Method.DELETE:
            return f"-{key}{options}"
        case Method.GET:
            return f"get {key}{options}"


def v3_request_text(request: V3Request) -> str:
    """Format a v3 request. As in v2, a put without a value shows only the key."""
    match request.message:
        case PutRequest(value=b""):
            return str(request).replace('=""', "", 1)
        case RangeRequest(serializable=True):
            return f"{request} (serializable)"
        case _:
            return str(request)


def key_text(key: str) -> str:
    """A key without its leading slash. The root is shown as `/`."""
    return key.lstrip("/") or "/"


def options_text(request: KeyRequest) -> str:
    """The options of a request: ` (prev_value 1)`; empty for most."""
    options = ", ".join(f"{name} {value}" for name, value in request.options.items())
    return f" ({options})" if options else ""


def change_text(change: ConfigChange) -> str:
    """A membership change: `+S4`, `+S4 learner`, `-S1`."""
    if change.leaves_joint:
        return "leave joint"
    templates = {
        ChangeKind.ADD_VOTER: "+{member}",
        ChangeKind.ADD_LEARNER: "+{member} learner",
        ChangeKind.REMOVE: "-{member}",
        ChangeKind.UPDATE: "update {member}",
    }
    return " ".join(
        templates[item.kind].format(member=member_name(item.member)) for item in change.changes
    )


def request_text(request: Request) -> str:
    """A request: `put x=1`, `get x (quorum)`, `change +S4`."""
    if isinstance(request, MembershipRequest):
        return f"change {change_text(request.change)}"
    if isinstance(request, V3Request):
        return v3_request_text(request)
    if not isinstance(request, KeyRequest):
        return str(request)
    key = key_text(request.path)
    match request.method:
        case Method.PUT:
            return f"put {key_request_text(request)}"
        case Method.POST:
            return f"post {key_request_text(request)}"
        case Method.DELETE:
            return f"delete {key}{options_text(request)}"
        case Method.GET:
            read_kind = "" if request.read is ReadKind.LOCAL else f" ({request.read.value})"
            return f"get {key}{read_kind}{options_text(request)}"


def node_text(node: Node) -> str:
    """A node that was read: `x=1`, or `jobs/ [a=1 b=2]`."""
    name = node.key.lstrip("/")
    if node.is_dir:
        return f"{name}/ [{' '.join(node_text(child) for child in node.nodes)}]"
    ttl = f" ttl {node.ttl}" if node.ttl else ""
    return f"{name}={node.value}{ttl}"


def response_text(request: Request, response: MemberResponse) -> str:
    """A response: `done at etcd index 2`, `x=B at etcd index 2`, `rejected, ...`."""
    if isinstance(response, V3MemberResponse) and response.refused is None:
        return re.sub(r"^ok\b", "done", v3_response_text(request, response))
    if response.event is None or response.outcome is not Outcome.DONE:
        return str(response)
    result = response.outcome.text
    if isinstance(request, KeyRequest) and request.method is Method.GET:
        result = node_text(response.event.node)
    return f"{result} at etcd index {response.etcd_index}"


def v3_response_text(request: Request, response: V3MemberResponse) -> str:
    """A successful v3 response: `ok at revision 2`, `x=B at revision 3`, `not found at ...`."""
    text = describe_response(response.response)
    return re.sub("^0 keys", "not found", text) if is_single_key_read(request) else text


def is_single_key_read(request: Request) -> bool:
    """Whether this is a v3 read of one key's latest value."""
    if not isinstance(request, V3Request) or not isinstance(request.message, RangeRequest):
        return False
    message = request.message
    return not (message.range_end or message.revision or message.count_only)


def outcome_text(outcome: str) -> str:
    """The word to display for `ClientRecord.outcome`, whose values are stable identifiers."""
    return {"refused": "rejected", "told": "notified"}.get(outcome, outcome)


def client_line(record: ClientRecord) -> str:
    """The state of a request, in a few words: `c1 done`, `c2 done x=1`, `c3 unknown`."""
    request, response = record.request, record.answer
    state = f"c{record.request_id} {outcome_text(record.outcome)}"
    if response is None or response.outcome is Outcome.WAITING:
        events = notifications_text(record.notices)
        if isinstance(request, V3Request):
            events = strictly_printable(events)
        return f"{state} {events}".rstrip()
    if isinstance(response, V3MemberResponse):
        result = str(response.refused or describe_response_body(response.response))
        return state if result == "ok" else f"{state} {strictly_printable(result)}"
    if response.outcome is Outcome.DONE and isinstance(request, KeyRequest):
        if request.method is Method.GET and response.event is not None:
            return f"{state} {node_text(response.event.node)}"
    elif response.outcome is Outcome.REFUSED and response.error is not None:
        return f"{state} {response.error.code}"
    return state


def notifications_text(notifications: tuple[Event | WatchResponse, ...]) -> str:
    """The events that a watcher received: `set x=1, expire x`."""
    return ", ".join(event_text(event) for event in notifications)


def event_text(event: Event | WatchResponse) -> str:
    """An event: `set x=1`, `delete x`."""
    if isinstance(event, WatchResponse):
        return describe_response_body(event)
    node = event.node
    if event.is_removal or node.is_dir:
        return f"{event.action} {node.key.lstrip('/')}"
    return f"{event.action} {node_text(node)}"


# --- messages -------------------------------------------------------------------------------------

KINDS: dict[type[Message], str] = {
    RequestVote: "vote request",
    RequestVoteReply: "vote",
    RequestPreVote: "pre-vote request",
    RequestPreVoteReply: "pre-vote",
    AppendEntries: "append",
    AppendEntriesReply: "append reply",
    Heartbeat: "heartbeat",
    HeartbeatReply: "heartbeat reply",
    InstallSnapshot: "snapshot",
    TimeoutNow: "stand now",
    ForwardProposal: "proposal",
    ForwardTransfer: "transfer wish",
    ForwardRead: "read question",
    ForwardReadReply: "read index",
}
"""The stable identifier of each kind of message, as used in recordings and by programs."""

NAMES = {
    "vote request": "RequestVote",
    "vote": "RequestVote response",
    "pre-vote request": "PreVote",
    "pre-vote": "PreVote response",
    "append": "AppendEntries",
    "append reply": "AppendEntries response",
    "heartbeat": "heartbeat",
    "heartbeat reply": "heartbeat response",
    "snapshot": "InstallSnapshot",
    "stand now": "TimeoutNow",
    "proposal": "proposal",
    "transfer wish": "transfer request",
    "read question": "ReadIndex",
    "read index": "ReadIndex response",
}
"""The name under which each kind is displayed. Commands accept the kind as well as the name."""

NOUNS: dict[type[Message], str] = {
    RequestVote: "vote request",
    RequestVoteReply: "vote",
    RequestPreVote: "pre-vote request",
    RequestPreVoteReply: "pre-vote",
    AppendEntries: "AppendEntries",
    AppendEntriesReply: "acknowledgment",
    Heartbeat: "heartbeat",
    HeartbeatReply: "heartbeat reply",
    InstallSnapshot: "snapshot",
    TimeoutNow: "TimeoutNow",
    ForwardProposal: "forwarded request",
    ForwardTransfer: "transfer request",
    ForwardRead: "read request",
    ForwardReadReply: "read index",
}


def message_kind(message: Message) -> str:
    """The identifier of a message's kind: `append`, `vote request`."""
    return KINDS[type(message)]


def message_name(message: Message) -> str:
    """The name of a message's type, as a scene writes it: `AppendEntries`, `RequestVote`."""
    return NAMES[message_kind(message)]


def message_noun(message: Message) -> str:
    """What captions, explanations and menus call a message: `vote request`, `rejection`."""
    match message:
        case RequestVoteReply(granted=False) | RequestPreVoteReply(granted=False):
            return "rejection"
        case AppendEntriesReply(rejected=True):
            return "rejection"
        case AppendEntriesReply(index=0):
            return "reply"  # it acknowledges nothing, and only carries the term
        case _:
            return NOUNS[type(message)]


def kind_from_name(name: str) -> str:
    """The kind that has this display name. Any other text is returned unchanged."""
    for kind, display_name in NAMES.items():
        if display_name == name:
            return kind
    return name


def message_text(message: Message) -> str:
    """A message in one line."""
    name = message_name(message)
    heading = f"{name} t{message.term}"
    match message:
        case RequestVote() | RequestPreVote():
            return f"{heading} last entry {message.last_index}@{message.last_term}"
        case RequestVoteReply(granted=granted) | RequestPreVoteReply(granted=granted):
            outcome = "granted" if granted else "rejected"
            return f"{message_kind(message)} t{message.term} {outcome}"  # `vote t2 granted`
        case AppendEntries():
            after = f"after {message.previous_index}@{message.previous_term}"
            entries = f" {log_text(message.entries)}" if message.entries else ""
            return f"{heading} {after}{entries} commit {message.commit_index}"
        case AppendEntriesReply(rejected=True):
            return f"{heading} no match at {message.index}, try {message.hint_index}"
        case AppendEntriesReply():
            return f"{heading} match {message.index}"
        case Heartbeat():
            return f"{heading} commit {message.commit_index}"
        case InstallSnapshot(snapshot=snapshot):
            return f"{heading} at {snapshot.index}@{snapshot.term}"
        case ForwardProposal(payloads=payloads):
            return f"{name} {' '.join(payload_text(payload) for payload in payloads)}"
        case ForwardTransfer(target=target):
            return f"{name} to {member_name(target)}"
        case ForwardRead(context=context):
            return f"{name} {context}"
        case ForwardReadReply():
            return f"{name} {message.context}: {message.read_index}"
        case _:
            return heading


def log_text(entries: tuple[Entry, ...]) -> str:
    """A row of entries showing only their payloads, as used within a message."""
    return f"[{' '.join(payload_text(entry.payload) for entry in entries)}]"


def message_fields(message: Message) -> tuple[tuple[str, str], ...]:
    """Every field of a message with its name."""
    texts = {field.name: _field_text(getattr(message, field.name)) for field in fields(message)}
    texts["sender"] = member_name(message.sender)
    texts["receiver"] = member_name(message.receiver)
    return tuple(texts.items())


def _field_text(value: object) -> str:
    match value:
        case bool():
            return "yes" if value else "no"
        case tuple():
            return f"[{' '.join(_field_text(item) for item in value)}]"
        case Entry():
            return entry_text(value)
        case Snapshot():
            return f"{value.index}@{value.term} {value.configuration}"
        case ConfigChange() | bytes():
            return payload_text(value)
        case _:
            return str(value)


# --- records --------------------------------------------------------------------------------------


def record_text(record: Record) -> str:
    """A record of the write-ahead log in one line."""
    match record:
        case Entry():
            return f"entry {record} {payload_text(record.payload)}"
        case Snapshot():
            return f"snapshot {record.index}@{record.term}"
        case HardState():
            return hard_state_text(record)


def hard_state_text(state: HardState) -> str:
    """Term, vote and commit index: `term 2, vote S1, commit 3`."""
    vote = member_name(state.vote) if state.vote != NO_MEMBER else "none"
    commit = f", commit {state.commit_index}" if state.commit_index else ""
    return f"term {state.term}, vote {vote}{commit}"
