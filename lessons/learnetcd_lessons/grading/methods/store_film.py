"""Film a run in which a student's store differs from etcd's, on the grid of keys by revisions.

Each step is one beat, with the lines of the student's method that ran. The last beat shows etcd's
store after the same steps. The store is called directly, so this also runs in a browser.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any

from learnetcd.checks.raft_lab.film import MISTAKE
from learnetcd.checks.tiny.v3_difference import Difference, Outcome, list_changes
from learnetcd.checks.tiny.v3_steps import POLL, WATCH_ALL, describe
from learnetcd.checks.tiny.v3_store import Copy, Reference
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.tiny.raft import Log
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc.translation import to_request, to_text
from learnetcd.tiny_stepper.frames.drawing import Animation
from learnetcd.tiny_stepper.frames.v3_board import draw_store
from learnetcd.tiny_stepper.frames.v3_clients import Cursor, Exchange
from learnetcd.tiny_stepper.frames.v3_keyspace import Keyspace, Version, version_of
from learnetcd.view_model.code import Call, CodeView, view_of
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board

TITLE = "Your store differs from etcd's"
DETAILS = re.compile(r" \(created \d+, version \d+\)")
"""The numbers of a key that a report omits, unless they are the only difference."""
NOT_CALLED = replace(NO_CODE, summary="The code under test does not run in this step.")
TTL_S = 60
"""Of every lease in these runs."""


def film(
    difference: Difference, copy: Copy, take: Callable[[object], Call | None], explanation: str
) -> list[Beat]:
    """Play a failing run on a new copy. `take` gives it a step, and returns the call to show."""
    yours, etcds = _Picture(difference, "Your"), _Picture(difference, "etcd's")
    reference = Reference()
    # A beat needs a frame even below a board, but a bare store has no members.
    animation = Animation(["etcd"])
    frame = animation.frame([animation.member("etcd", "leader", 1, "", Log(), 0)])
    beats: list[Beat] = []

    def add(caption: str, board: Board, code: CodeView, label: str = "") -> None:
        why = explanation if label else ""
        animation.add("response", caption, frame, why=why, label=label, focus="")
        beat = replace(animation.beats[-1], code=code)
        beats.append(with_boards(beat, beats[-1].board or board if beats else board, board))

    board = yours.draw()
    add("The store is empty, at revision 1.", board, NOT_CALLED)
    mistake = _first_mistake(difference)
    for position, (step, expected, actual) in enumerate(difference.exchanges):
        call = take(step)
        code = view_of(call, "").without_decisive_line() if call else NOT_CALLED
        with suppress(AttributeError, TypeError):  # after a wrong type, keep the last picture
            yours.take(step, actual, Keyspace.of(copy.store))
            board = yours.draw()
        reference.respond(step)
        etcds.take(step, expected, _keyspace_of(reference))
        label = MISTAKE if position == mistake else ""
        add(_caption(step, expected, actual, is_mistake=bool(label)), board, code, label)
    add("For comparison, this is etcd's store after the same steps.", etcds.draw(), NOT_CALLED)
    return beats


def _first_mistake(difference: Difference) -> int:
    """The first step that leaves the store or its watcher in another state than etcd's."""
    for position, (step, expected, actual) in enumerate(difference.exchanges[: difference.cause]):
        if step == POLL and expected.contents.next_revision != actual.contents.next_revision:
            return position
    return difference.cause


def _caption(step: object, expected: Outcome, actual: Outcome, *, is_mistake: bool) -> str:
    request = f"“{describe(step)}”"
    if actual.has_crashed:
        return f"{request} gets no response from your store: {actual.text}."
    yours, etcds = _brief(actual.text), _brief(expected.text)
    if actual.text != expected.text:
        if yours == etcds:
            yours, etcds = actual.text, expected.text
        return f"{request}: your store responds “{yours}”, but etcd responds “{etcds}”."
    if not is_mistake:
        return f"{request}: your store responds “{yours}”, as etcd does."
    return f"{request} gets the right response, but {next(_leftovers(expected, actual))}."


def _brief(response: str) -> str:
    return DETAILS.sub("", response).removeprefix("etcdserver: ").replace("  ", ", ")


def _leftovers(expected: Outcome, actual: Outcome) -> Iterator[str]:
    """Describe how a step has left the two stores different."""
    ours, theirs = expected.contents, actual.contents
    kept, right = list_changes(theirs.comparable_history), list_changes(ours.comparable_history)
    if kept != right:
        yield f"your history is now {kept}, and etcd's is {right}"
    for name in "revision", "compact_revision", "next_revision":
        if (found := getattr(theirs, name)) != (wanted := getattr(ours, name)):
            yield f"your {name} is now {found}, and etcd's is {wanted}"
    if ours.leases != theirs.leases:
        yield f"your leases are now {sorted(theirs.leases)}, and etcd's are {sorted(ours.leases)}"
    yield "your history is in another order than etcd's"


class _Picture:
    """One store, with its client's latest request and its watcher."""

    def __init__(self, difference: Difference, owner: str) -> None:
        self.owner = owner
        self.store = Keyspace(1, 0, (), {})
        self.uncompacted: Keyspace | None = None
        self.exchanges: list[Exchange] = []
        self.cursors: list[Cursor] = []
        steps = [s for s in difference.steps if s == POLL or isinstance(s, WatchCreateRequest)]
        if steps[:1] == [POLL]:
            self._watch(WATCH_ALL, 2)

    def take(self, step: Any, outcome: Outcome, store: Keyspace) -> None:  # noqa: ANN401
        """Note a step, and the store after it."""
        if isinstance(step, kv.CompactionRequest):
            self.uncompacted = self.store
        self.store = store
        problem = outcome.text.removeprefix("etcdserver: ")
        problem = problem if outcome.error or outcome.has_crashed else ""
        self.exchanges = []
        if isinstance(step, WatchCreateRequest):
            self._watch(step, outcome.contents.next_revision)
        elif step == POLL:
            cursor = self.cursors[0]._replace(problem=problem.removeprefix("mvcc: required "))
            if not outcome.has_crashed:
                latest = _version(outcome.events[-1].kv) if outcome.events else None
                cursor = cursor._replace(revision=outcome.contents.next_revision - 1, latest=latest)
            self.cursors = [cursor]
        elif not isinstance(step, str):
            response = None if problem else _response(step, outcome)
            with suppress(RpcError, api.RequestError):  # a malformed request has no label
                self.exchanges = [Exchange("client", _request(step), response, problem)]

    def _watch(self, step: WatchCreateRequest, next_revision: int) -> None:
        self.cursors = [Cursor("watcher", to_request(api, step).keys, next_revision - 1)]

    def draw(self) -> Board:
        """The grid."""
        return draw_store(
            self.store, self.exchanges, self.cursors, uncompacted=self.uncompacted, owner=self.owner
        )


def _request(step: Any) -> object:  # noqa: ANN401
    if isinstance(step, lease.LeaseGrantRequest):
        return api.Grant(step.TTL, step.ID)
    return to_request(api, step)


def _response(step: Any, outcome: Outcome) -> api.Response:  # noqa: ANN401
    results = []
    for result in outcome.results:
        versions = map(_version, getattr(result, "kvs", ()))
        kvs = [api.KeyValue(v.key, v.value or "", mod_revision=v.revision) for v in versions]
        results.append(api.Result(kvs, getattr(result, "count", getattr(result, "deleted", 0))))
    granted = api.Lease(step.ID, TTL_S) if hasattr(step, "ID") else None
    return api.Response(outcome.revision, outcome.succeeded, results, granted)


def _version(message: Any) -> Version:  # noqa: ANN401
    """Convert one of etcd's `KeyValue` messages."""
    version = version_of(message)
    value = to_text(message.value) if message.version else None
    return version._replace(key=to_text(message.key), value=value)


def _keyspace_of(reference: Reference) -> Keyspace:
    keys = reference.store.keys
    history = tuple(_version(each.kv)._replace(revision=at.main) for at, each in keys.records)
    leases = {each.ID: TTL_S for each in reference.store.leases.all()}
    return Keyspace(keys.revision, max(keys.compact_revision, 0), history, leases)
