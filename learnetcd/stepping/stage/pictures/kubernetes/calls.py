"""Calls: which program asked the apiserver for what.

etcd has only one client, the apiserver. In a simulated run, notes say on whose behalf it acts. In a
real one, only writes can be attributed, by the `managedFields` of the value. A request that a named
client sends straight to etcd, such as a typed `etcdctl get`, is a call of its own.
"""

from dataclasses import field
from typing import NamedTuple

from learnetcd.etcd.kubernetes.keys import PREFIX, parse_key
from learnetcd.etcd.kubernetes.objects import writer_name
from learnetcd.etcd.kubernetes.writes import Write, parse_write
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse, TxnRequest, TxnResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.old_files.kubernetes_notes import with_data
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Note, TypeLine
from learnetcd.stepping.simulator.kubernetes.apiserver import COMPACT_KEY
from learnetcd.stepping.simulator.kubernetes.narration import OK, program_of
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.board import Tone

KUBECTL = "kubectl"
"""The actor of a kubectl command that has no other name."""
LOST_RACE = "not written"
"""A real apiserver may retry a failed transaction, so etcd cannot tell what the program gets."""

MAX_REQUESTS = 100
MAX_STEPS = 3_000
"""How far back calls are remembered."""


class Intent(NamedTuple):
    """What a program is about to do."""

    program: str
    verb: str
    kind: str = ""
    resource_version: int = 0
    """The version on which an update is based, or 0."""


DIRECT = Intent("etcdctl", "request")
"""The intent of a request that bypasses the apiserver."""
ANY_KIND = "object"
"""The kind of a typed command that lists several, such as `kubectl get all`."""


@fast_dataclass(frozen=True, slots=True)
class Access:
    """One request of the apiserver to etcd."""

    record: ClientRecord
    key: bytes
    """An object's key, or the prefix of a list or a watch."""
    write: Write | None = None

    @property
    def response(self) -> object:
        """The response message, or None if there is none."""
        answer = self.record.answer
        return answer.response if isinstance(answer, V3MemberResponse) else None

    @property
    def found(self) -> tuple[KeyValue, ...] | None:
        """What a read returned, or None if this is not a completed read."""
        return self.response.kvs if isinstance(self.response, RangeResponse) else None

    @property
    def write_revision(self) -> int:
        """The revision of a successful write, or 0."""
        response = self.response
        if self.write and isinstance(response, TxnResponse) and response.succeeded:
            return response.header.revision if response.header else 0
        return 0

    @property
    def error(self) -> str:
        """Why a write did not succeed, in the apiserver's terms."""
        if not self.write or self.write_revision or self.record.answer is None:
            return ""
        if self.record.outcome == "unknown":
            return "504 Timeout"
        if self.response is None:
            return "500 InternalError"
        return "409 AlreadyExists" if self.write.verb == "create" else "409 Conflict"

    @property
    def tone(self) -> Tone:
        """Its color. A conflict is a correct refusal, and any other error is a fault."""
        if not self.error:
            return "active"
        if self.error.startswith("409"):
            return "plain"
        return "bad"


@fast_dataclass(slots=True)
class ApiCall:
    """One command of kubectl or etcdctl, or one pass of a controller."""

    actor: str
    """The scene's name for the client, or else the program."""
    intent: Intent
    last_step: int
    accesses: list[Access] = field(default_factory=list)
    error: str = ""
    """`409 Conflict`, `leaderelection lost`."""

    @property
    def is_waiting(self) -> bool:
        """Whether etcd has yet to respond."""
        return not self.error and any(access.record.answer is None for access in self.accesses)

    @property
    def listed(self) -> int:
        """How many objects a list has found."""
        accesses = self.accesses if self.intent.kind == ANY_KIND else self.accesses[-1:]
        return sum(len(access.found or ()) for access in accesses)

    def is_in_beat(self, context: BeatContext) -> bool:
        """Whether it belongs to the beat that is being drawn."""
        return self.last_step > context.before.step or self.is_waiting


def recent_calls(context: BeatContext, keys: KeySpace) -> list[ApiCall]:
    """Return the latest calls, oldest first."""
    collector = _CallCollector(context, keys)
    for step, event in _events(context):
        match event:
            case TypeLine():
                collector.start_line()
            case Note() if event.verb:
                collector.start_call(step, event)
            case Note() if event.outcome:
                collector.end_call(step, event)
            case ClientRecord():
                collector.add_request(step, event)
    return collector.calls


class _CallCollector:
    """Groups requests into calls. In a simulated run, one note starts a call and one ends it."""

    def __init__(self, context: BeatContext, keys: KeySpace) -> None:
        self.calls: list[ApiCall] = []
        self._keys = keys
        self._names = context.client_names
        self._open_calls: dict[str, ApiCall] = {}  # by client
        self._typed_list: ApiCall | None = None
        """The call of a typed list command, which lists of further kinds may join."""
        self._listed_kinds: set[str] = set()
        requests = context.world.clients
        self._next_id = requests.last_id + 1
        self._last_sent = max((record.asked_in for record in requests.latest(1)), default=0)

    def start_line(self) -> None:
        self._open_calls.clear()
        self._typed_list = None

    def start_call(self, step: int, note: Note) -> None:
        call = self._typed_list
        lists_new_kind = note.verb == "list" and note.kind not in self._listed_kinds
        if call and call.actor == note.client and lists_new_kind:  # as in `kubectl get all`
            call.intent = call.intent._replace(kind=ANY_KIND)
            self._listed_kinds.add(note.kind)
        else:
            call = self._call_from_note(step, note)
            self.calls.append(call)
            self._typed_list = call if note.verb == "list" and note.is_quiet else None
            self._listed_kinds = {note.kind}
        self._open_calls[note.client] = call

    def end_call(self, step: int, note: Note) -> None:
        if call := self._open_calls.pop(note.client, None):
            call.error = "" if note.outcome == OK else note.outcome
            call.last_step = step

    def add_request(self, step: int, record: ClientRecord) -> None:
        """Add a request to its client's open call, or else start a call for it if it needs one."""
        access = etcd_request_from_record(record)
        name = self._names.get(record.request_id)
        open_call = self._open_calls.get(record.client)
        if access and open_call:
            call = open_call
        elif access and access.write:  # without a note, as in a real cluster
            program = _writer_name(access.key, access.write, self._keys)
            error = LOST_RACE if access.error == "409 Conflict" else access.error
            call = ApiCall(program, Intent(program, access.write.verb), step, error=error)
            self.calls.append(call)
        elif name and not (record.client and open_call):
            call = ApiCall(name, DIRECT, step)
            self.calls.append(call)
        else:
            return
        call.accesses.append(access or Access(record, key=b""))
        call.actor = name or call.actor
        call.last_step = max(step, record.answered_in)

    def _call_from_note(self, step: int, note: Note) -> ApiCall:
        program = program_of(note.verb, note.kind)
        actor = note.client or program
        # The scene names requests, and the call's first one may not have been sent yet.
        if actor == KUBECTL and step > self._last_sent:
            actor = self._names.get(self._next_id, actor)
        return ApiCall(actor, Intent(program, note.verb, note.kind, note.resource_version), step)


def _events(context: BeatContext) -> list[tuple[int, ClientRecord | Note | TypeLine]]:
    """The recent requests, notes and typed lines, in order, each with its step."""
    world = context.world
    events: list[tuple[int, ClientRecord | Note | TypeLine]] = [
        (record.asked_in, record) for record in world.clients.latest(MAX_REQUESTS)
    ]
    is_real_cluster = bool(world.setup.beginnings)
    if context.decision_at and not is_real_cluster:
        for step in range(max(0, world.step - MAX_STEPS) + 1, world.step + 1):
            decision = context.decision_at(step)
            if isinstance(decision, Note | TypeLine):
                event = with_data(decision) if isinstance(decision, Note) else decision
                events.append((step, event))
    return sorted(events, key=lambda pair: pair[0])


def etcd_request_from_record(record: ClientRecord) -> Access | None:
    """Recognize a request of an apiserver."""
    message = record.request.message if isinstance(record.request, V3Request) else None
    if isinstance(message, RangeRequest | WatchCreateRequest) and message.key.startswith(PREFIX):
        return Access(record, message.key)
    if isinstance(message, TxnRequest) and message.compare:
        key = message.compare[0].key
        write = parse_write(message) if parse_key(key) else None
        return Access(record, key, write) if write or key == COMPACT_KEY else None
    return None


def _writer_name(key: bytes, write: Write, keys: KeySpace) -> str:
    """Name the program behind a write. Deletions and empty objects do not record theirs."""
    before = keys.get(key, write.resource_version)
    old_value = before.value if before else b""
    name = writer_name(write.value, old_value)
    if name.startswith("kubectl"):
        return "kubectl"
    if name == "kube-controller-manager":
        return "Controller manager"
    return name or "API client"
