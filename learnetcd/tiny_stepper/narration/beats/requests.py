"""The picture Requests for a run: its requests as the calls that `view_model.requests` draws."""

from bisect import bisect_left
from collections.abc import Sequence
from http import HTTPMethod
from typing import NamedTuple, override

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_read, text_of
from learnetcd.tiny_stepper.narration.beats.exchanges import OUTCOMES
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.beats.stores import is_cut_off
from learnetcd.tiny_stepper.simulator.client import CLIENT, KEY_NOT_FOUND, Request, is_swap
from learnetcd.util.key_model import SOME_VALUE, KeyResponse
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Text
from learnetcd.view_model.model.sentence import READER
from learnetcd.view_model.requests.board import draw_requests
from learnetcd.view_model.requests.history import RECENT, Call, History

MODELED_OPTIONS = {"prevValue", "prevExist"}


class _Action(NamedTuple):
    method: HTTPMethod
    key: str
    value: str = ""
    prev_value: str = ""
    prev_exist: bool | None = None


def with_requests(beat: Beat, moments: Sequence[Moment]) -> Beat:
    """Show the requests up to the last of these moments."""
    written = moments[-1].written
    clients = written.clients if written else [request.client for request in moments[-1].requests]
    earlier = moments[: beat.first] or moments
    before, after = (draw_requests(_RunHistory(each, clients)) for each in (earlier, moments))
    return with_boards(beat, before, after)


class _RunHistory(History):
    def __init__(self, moments: Sequence[Moment], clients: Sequence[str]) -> None:
        self._moments = moments
        self._now = moments[-1]
        self.total = self.last_id = len(self._now.requests)
        self.names = {
            id_: name for id_, name in enumerate(clients, 1) if name not in (CLIENT, READER)
        }
        if self.names and moments[0].is_scripted:
            self.background_until = min(self.names)
        # A member forgets its commit index in a crash, but the entries stay committed.
        states = (state for moment in moments for state in moment.states.values())
        furthest = max(states, key=lambda state: state.commit_index)
        self._committed = [
            one for one in furthest.log.entries if one.index <= furthest.commit_index
        ]
        self.calls = [self._call(one) for one in self._now.requests[-RECENT:] if _is_for_keys(one)]

    def _call(self, request: Request) -> Call:
        def has_been_sent(moment: Moment) -> bool:
            return len(moment.requests) >= request.id

        def is_over(moment: Moment) -> bool:
            return has_been_sent(moment) and not moment.requests[request.id - 1].expects_response

        action = _action(request)
        entries = (one for one in self._committed if one.command and one.command == request.command)
        has_found_nothing = request.verb == "get" and request.response.error_code == KEY_NOT_FOUND
        outcome = "done" if has_found_nothing else OUTCOMES[request.response.state]
        return Call(
            id=request.id,
            member=request.name,
            store_key=(bool(request.v3), action.key if action else ""),
            start=bisect_left(self._moments, True, key=has_been_sent),
            answered=bisect_left(self._moments, True, key=is_over),
            outcome=outcome,
            request=action,
            response=_response(request) if action else None,
            applied_at=tuple(entry.index for entry in entries),
            is_rejected=outcome == "refused" or _has_changed_nothing(request),
            label=brief_label(request.label),
            kind=_kind(request) if action else "",
        )

    def _request(self, call: Call) -> Request:
        return self._now.requests[call.id - 1]

    @override
    def member_faults(self) -> dict[str, str]:
        return {name: _fault(name, self._now) for name in self._now.states}

    @override
    def fault_during(self, call: Call) -> str:
        return _fault(call.member, self._now if call.is_pending else self._moments[int(call.end)])

    @override
    def client_notes(self, name: str) -> tuple[Text, ...]:
        return ()

    @override
    def is_judged(self, call: Call) -> bool:
        is_v3, key = call.store_key
        others = (self._request(other) for other in self.calls if other.request is None)
        return not any(bool(other.v3) == is_v3 and _may_write(other, key) for other in others)

    @override
    def has_missed_write(self, call: Call) -> bool:
        return bool(self._request(call).missed)

    @override
    def never_commits(self, write: Call) -> bool:
        frame = self._now.beat.after
        command = self._request(write).command
        for member, state in zip(frame.members, self._now.states.values(), strict=False):
            indexes = [one.index for one in state.log.entries if command and one.command == command]
            if any(tile.conflicts and tile.index in indexes for tile in member.log):
                return not frame.is_at_risk
        return False

    @override
    def was_applied_at(self, write: Call, step: float) -> bool:
        states = self._moments[int(step)].states.values()
        return any(index <= state.commit_index for index in write.applied_at for state in states)


def _is_for_keys(request: Request) -> bool:
    if request.v3:
        return isinstance(request.message, api.Range | api.Put | api.Delete | api.Txn)
    return request.verb != "watch" and not request.operation


def _action(request: Request) -> _Action | None:
    """A request in the checker's terms, if it concerns the current value of a single key."""
    match request.message:
        case api.Range(keys, revision=0) if keys == api.only(keys.start):
            return _Action(HTTPMethod.GET, text_of(keys.start))
        case api.Put(key, value, lease=0):
            return _Action(HTTPMethod.PUT, text_of(key), text_of(value))
        case api.Delete(keys) if keys == api.only(keys.start):
            return _Action(HTTPMethod.DELETE, text_of(keys.start))
        case None if not (request.options.keys() - MODELED_OPTIONS or request.is_in_order):
            exists = request.options.get("prevExist")
            return _Action(
                HTTPMethod(request.method),
                request.key.removeprefix("/"),
                request.value or "",
                request.options.get("prevValue", ""),
                None if exists is None else exists == "true",
            )
    return None


def _response(request: Request) -> KeyResponse | None:
    """What a response reveals about the key's value before the request, if anything."""
    response = request.response
    if response.error_code == KEY_NOT_FOUND or (request.v3 and _has_changed_nothing(request)):
        return KeyResponse(done=False, found=None)
    if response.state == "failed" and is_swap(request):
        return KeyResponse(done=False, found=SOME_VALUE)
    if response.state != "ok" or request.verb != "get":
        return None
    if not request.v3:
        return KeyResponse(done=True, found=response.value)
    values = [text_of(kv.value) for kv in response.v3.results[0].kvs]
    return KeyResponse(done=bool(values), found=values[0] if values else None)


def _has_changed_nothing(request: Request) -> bool:
    """Whether a v3 delete has found no key, or a transaction's condition has failed."""
    told = request.response.v3
    if told and isinstance(request.message, api.Delete):
        return not told.results[0].count
    return bool(told and isinstance(request.message, api.Txn) and not told.succeeded)


def _kind(request: Request) -> str:
    if request.verb != "get":
        return "conditional put" if request.verb == "put" and is_swap(request) else ""
    if request.v3:
        return "serializable read" if request.is_local else "linearizable read"
    return "local read" if request.is_local else "quorum read"


def _may_write(request: Request, key: str) -> bool:
    """Whether a request that the checker has no model of may change a key."""
    message = request.message
    if not request.v3:
        return request.verb != "get"  # a directory or a TTL can take other keys with it
    if is_read(message):
        return False
    parts = [*message.success, *message.failure] if isinstance(message, api.Txn) else [message]
    ranges = (part.keys for part in parts if isinstance(part, api.Delete))
    puts = (text_of(part.key) for part in parts if isinstance(part, api.Put))
    return key in puts or any(key in keys for keys in ranges)


def _fault(name: str, moment: Moment) -> str:
    """What is wrong with a member, if anything: `cut off, deposed`."""
    state = moment.state_of(name)
    if not state.is_up:
        return "removed" if state.has_left else "down"
    faults = []
    if name in moment.faults.paused:
        faults.append("paused")
    elif not moment.reaches_majority(name):
        faults.append("cut off" if is_cut_off(name, moment) else "no majority")
    elif moment.faults.separates(name, moment.leader):
        faults.append(f"no link to {moment.leader}")
    if state.role == "leader" and moment.leader not in ("", name):
        faults.append("deposed")
    return ", ".join(faults)
