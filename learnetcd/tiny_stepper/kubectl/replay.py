"""A recording's requests, sent straight to a store and its watchers.

    for step in play(read_recording(), Implementation(MyStore)):
        print(step.record.actor, step.outcome.response)

As in a member, every watcher is polled after each new revision.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from itertools import count
from pathlib import Path
from types import FrameType
from typing import Any

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.kubectl.implementation import Implementation, released
from learnetcd.tiny_stepper.kubectl.recording import Command, Record, Recording
from learnetcd.util.blame import EndlessLoop, error_text, own_locations
from learnetcd.util.trace_function import set_trace

MAX_LINES = 5_000_000
"""How many lines of edited code one request may run."""
UNWRITTEN = "this is not written yet"


@dataclass(frozen=True)
class Outcome:
    """All that Kubernetes learns from one request, in our classes."""

    response: api.Response | None = None
    error: str = ""
    """The text of a `RequestError`, from the store or from a watcher."""
    events: dict[str, list[api.Event]] = field(default_factory=dict)
    """What `poll` has returned, by the name of the watcher."""
    crash: str = ""
    """Any other exception, and its place."""


@dataclass(frozen=True)
class Step:
    """One request, and what came of it."""

    number: int
    """Its position in `Recording.items`."""
    command: Command | None
    record: Record
    outcome: Outcome


def play(recording: Recording, code: Implementation | None = None) -> Iterator[Step]:
    """Yield each request as it is executed, by default by the released code."""
    replay = Replay(recording.snapshot, code or released())
    return filter(None, map(replay.take, recording.items))


class Replay:
    """A store and its watchers, part of the way through a recording."""

    def __init__(self, snapshot: str, code: Implementation, *, is_guarded: bool = True) -> None:
        """The guard ends endless loops, but makes edited methods several times slower."""
        self.code = code
        self.store: Any = None
        self.watchers: dict[str, Any] = {}
        self.number = -1
        """The position of the latest item."""
        self.command: Command | None = None
        self._snapshot = snapshot
        self._edited = {code.methods[name].__code__.co_filename for name in code.edited}
        self._edited |= code.texts.keys()
        self._needs_guard = is_guarded and bool(code.edited)

    def take(self, item: Command | Record) -> Step | None:
        """Execute the next item, unless it is a command."""
        self.number += 1
        if isinstance(item, Command):
            self.command = item
            return None
        try:
            with self.guard():
                outcome = self._execute(item)
        except (Exception, EndlessLoop) as error:  # a student's code may raise anything
            outcome = Outcome(crash=self._describe(error))
        return Step(self.number, self.command, item, outcome)

    def checkpoint(self) -> Recording:
        """An empty recording that starts here."""
        recording = Recording(self.store.snapshot() if self.store else self._snapshot)
        for name, watcher in self.watchers.items():
            request = api.encode(replace(watcher.request, start_revision=0))
            recording.items.append(Record(request, name, "kube-apiserver"))
        return recording

    def _execute(self, record: Record) -> Outcome:
        if self.store is None:
            self.store = self.code.store()
            self.store.restore(self._snapshot)
        request = self.code.api.decode(record.request)
        if isinstance(record.message, api.Cancel):
            self.watchers.pop(record.watcher, None)
            return Outcome()
        if isinstance(record.message, api.Watch):
            self.watchers[record.watcher] = self.code.watcher(request, self.store)
            return self._poll(Outcome(), [record.watcher])
        before = self.store.revision
        try:
            outcome = Outcome(_convert_response(self.store.apply(request)))
        except self.code.api.RequestError as error:
            outcome = Outcome(error=str(error))
        return outcome if self.store.revision == before else self._poll(outcome, [*self.watchers])

    def _poll(self, outcome: Outcome, names: list[str]) -> Outcome:
        for name in names:
            try:
                events = self.watchers[name].poll()
            except self.code.api.RequestError as error:
                del self.watchers[name]
                outcome = replace(outcome, error=str(error))
                continue
            if _expect(list, events, "the result of `poll`"):
                outcome.events[name] = [_convert_event(event) for event in events]
        return outcome

    @contextmanager
    def guard(self) -> Iterator[None]:
        """End an endless loop in a block. A tracer that starts inside it keeps the guard."""
        if not self._needs_guard:
            yield
            return
        lines = count()

        def on_line(*_: object) -> Any:  # noqa: ANN401 (itself)
            if next(lines) > MAX_LINES:
                raise EndlessLoop
            return on_line

        def on_call(frame: FrameType, *_: object) -> Any:  # noqa: ANN401 (see `sys.settrace`)
            return on_line if frame.f_code.co_filename in self._edited else None

        previous = sys.gettrace()
        self._needs_guard = False
        set_trace(on_call)
        try:
            yield
        finally:
            set_trace(previous)
            self._needs_guard = True

    def _describe(self, error: BaseException) -> str:
        problem = error_text(error)
        if isinstance(error, EndlessLoop):
            problem = "a loop never ends"
        elif isinstance(error, NotImplementedError):
            problem = UNWRITTEN
        for place in own_locations(error, self._edited)[-1:]:
            file = ("v3/" if place.path in self.code.texts else "") + Path(place.path).name
            return f"{file}, line {place.line}, in {place.function}: {problem}"
        return problem


def _convert_response(response: Any) -> api.Response:  # noqa: ANN401 (a copy's class)
    """Copy a response into our classes. Raise `TypeError` if a client could not be sent it."""
    _expect(api.Response, response, "a response")
    results = []
    for result in _expect(list, response.results, "`results`"):
        kvs = _expect(api.Result, result, "an operation's result").kvs
        converted = [_convert_kv(kv) for kv in _expect(list, kvs, "`kvs`")]
        results.append(api.Result(converted, _expect(int, result.count, "`count`")))
    lease = response.lease and api.Lease(**vars(response.lease))
    revision = _expect(int, response.revision, "`revision`")
    return api.Response(revision, bool(response.succeeded), results, lease)


def _convert_event(event: Any) -> api.Event:  # noqa: ANN401 (a copy's class)
    _expect(api.Event, event, "each item from `poll`")
    return api.Event(_convert_kv(event.kv), event.previous and _convert_kv(event.previous))


def _convert_kv(kv: Any) -> api.KeyValue:  # noqa: ANN401 (a copy's class)
    _expect(api.KeyValue, kv, "each version of a key")
    return api.KeyValue(**{name: getattr(kv, name) for name in api.KeyValue.__dataclass_fields__})


def _expect(kind: type, value: Any, subject: str) -> Any:  # noqa: ANN401 (a student's value)
    """Each copy has its own classes, so compare their names."""
    if kind.__name__ not in (base.__name__ for base in type(value).__mro__):
        raise TypeError(f"{subject} must be {kind.__name__}, not {type(value).__name__}")
    return value
