"""A recording's requests, sent straight to a store and its watch streams.

    for step in Replay(recording.snapshot, Implementation(MyStore)).play(recording.items):
        print(step.outcome.response)

As in a member, each watcher belongs to a `Stream`, which is polled after each new revision.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from traceback import walk_tb
from typing import Any, get_type_hints

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import (
    HISTORY,
    POLL,
    RESTART,
    SLOW_WATCHER,
    Command,
    Item,
    Record,
    Restore,
)
from learnetcd.util.blame import EndlessLoop, error_text, outermost_loop, own_locations
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.text import read_text

ITERATIONS_PER_CHANGE = 2000
"""What one request may run, for each change that the history can have by then."""
MIN_ITERATIONS = 20_000
UNWRITTEN = "this is not written yet"
KEY_VALUE_TYPES = get_type_hints(api.KeyValue)


class WrongValueError(TypeError):
    """The code under test has produced a value that nothing can use."""


@dataclass(frozen=True)
class Outcome:
    """All that clients learn from one request, in our classes."""

    response: api.Response | None = None
    error: str = ""
    """The text of a `RequestError`, from the store or from a watcher."""
    events: dict[str, list[api.Event]] = field(default_factory=dict)
    """What each watcher has been sent, by its name."""
    crash: str = ""
    """Any other exception, and its place."""
    history: list[api.KeyValue] | None = None
    """Only for the step `HISTORY`."""

    def matches(self, expected: Outcome) -> bool:
        """Whether it is right, as far as one can tell."""
        return self in (expected, OTHER_SHAPE)


OTHER_SHAPE = Outcome(error="this store keeps its versions in another form")


@dataclass(frozen=True)
class Step:
    """One request, and what came of it."""

    number: int
    """Its position in `Recording.items`."""
    command: Command | None
    record: Record
    outcome: Outcome


class Replay:
    """A store and its watchers, part of the way through a recording."""

    def __init__(self, snapshot: str, code: Implementation, *, is_guarded: bool = True) -> None:
        """The guard ends endless loops, but makes the code about twice as slow."""
        self.code = code
        self.snapshot = snapshot
        self.store: Any = None
        self.streams: dict[str, Any] = {}
        """One for each watcher, by its name."""
        self.number = -1
        """The position of the latest item."""
        self.command: Command | None = None
        self._paths: tuple[str, ...] = (code.folder,)
        if not code.folder:
            self._paths = tuple(code.methods[name].__code__.co_filename for name in code.edited)
        self._guard = LoopGuard(self._paths if is_guarded else (), MIN_ITERATIONS)
        self._guard.limit += ITERATIONS_PER_CHANGE * snapshot.count('"Event"')

    @property
    def watchers(self) -> dict[str, Any]:
        """Each `Watcher`, by its name."""
        streams = self.streams.items()
        return {name: one for name, stream in streams for one in stream.watchers.values()}

    def play(self, items: Iterable[Item]) -> Iterator[Step]:
        """Yield each request as it is executed."""
        return filter(None, map(self.take, items))

    def take(self, item: Item) -> Step | None:
        """Execute the next item, and return its step if it is a request."""
        self.number += 1
        if isinstance(item, Command):
            self.command = item
        elif isinstance(item, Restore):
            self.snapshot, self.store, self.streams = item.snapshot, None, {}
        if not isinstance(item, Record):
            return None
        self._guard.limit += ITERATIONS_PER_CHANGE
        try:
            with self._guard:
                outcome = self._execute(item)
        except (Exception, SystemExit, EndlessLoop) as error:  # a student's code may raise anything
            outcome = Outcome(crash=self._describe(error))
        return Step(self.number, self.command, item, outcome)

    def history(self) -> list[api.KeyValue]:
        """The store's versions. Each key has one before the compacted revision, so sort those."""
        kvs = [_convert_event(event).kv for event in self.store.history]
        floor = self.store.compact_revision or 0  # a copy may use None for "never"
        older = iter(sorted((kv for kv in kvs if kv.mod_revision < floor), key=_age))
        return [next(older) if kv.mod_revision < floor else kv for kv in kvs]

    def _execute(self, record: Record) -> Outcome:
        if self.store is None:
            self.store = self.code.store()
            if self.snapshot:
                self.store.restore(self.snapshot)
        name, message = record.watcher, record.message
        if isinstance(message, api.Cancel):
            self.streams.pop(name, None)
        elif isinstance(message, api.Watch):
            stream = self.streams[name] = self.code.open_stream(self.store)
            notices = stream.handle(self.code.api.decode(record.request))
            return self._receive(Outcome(), name, notices)
        elif message == POLL:
            return self._poll(Outcome(), [*self.streams])
        elif message == RESTART:
            snapshot = self.store.snapshot()
            self.store.__init__()  # in place, because the streams keep their store
            self.store.restore(snapshot)
        elif message == HISTORY:
            if isinstance(getattr(self.store, "history", {}), Mapping):  # renamed, or by key
                return OTHER_SHAPE
            return Outcome(history=self.history())
        else:
            return self._apply(record)
        return Outcome()

    def _apply(self, record: Record) -> Outcome:
        before = self.store.revision
        try:
            response = self.store.apply(self.code.api.decode(record.request))
            outcome = Outcome(_convert_response(response))
        except self.code.api.RequestError as error:
            outcome = Outcome(error=str(error) or "RequestError without a message")
        if self.store.revision == before:
            return outcome
        return self._poll(outcome, [name for name in self.streams if name != SLOW_WATCHER])

    def _poll(self, outcome: Outcome, names: list[str]) -> Outcome:
        for name in names:
            outcome = self._receive(outcome, name, self.streams[name].poll())
        return outcome

    def _receive(self, outcome: Outcome, name: str, notices: list[Any]) -> Outcome:
        for notice in notices:
            if notice.kind == "compacted":
                return replace(outcome, error=api.COMPACTED)
            for event in map(_convert_event, expect(list, notice.events, "the result of `poll`")):
                sent = as_sent(event, self.store.compact_revision or 0)
                outcome.events.setdefault(name, []).append(sent)
        return outcome

    def _describe(self, error: BaseException) -> str:
        if isinstance(error, WrongValueError):  # no line raises it, and none is to blame
            return str(error)
        problem = UNWRITTEN if isinstance(error, NotImplementedError) else error_text(error)
        files = {frame.f_code.co_filename for frame, _ in walk_tb(error.__traceback__)}
        places = own_locations(error, {file for file in files if file.startswith(self._paths)})
        if not places:
            return problem
        place = places[-1]
        folder = self.code.folder
        if isinstance(error, EndlessLoop) and folder:
            paths = {one.path for one in places}
            texts = {one: self.code.texts.get(one) or read_text(Path(one), "code") for one in paths}
            place = outermost_loop(places, texts) or place
        file = Path(place.path.removeprefix(folder)).as_posix() if folder else Path(place.path).name
        return f"{file}, line {place.line}, in {place.function}: {problem}"


def as_sent(event: api.Event, compact_revision: int) -> api.Event:
    """Etcd has forgotten what came before the compacted revision. A right store may know it."""
    return event if event.kv.mod_revision > compact_revision else api.Event(event.kv)


def _age(kv: api.KeyValue) -> tuple[int, str]:
    return kv.mod_revision, kv.key


def _convert_response(response: Any) -> api.Response:  # noqa: ANN401 (a copy's class)
    """Copy a response into our classes. Raise an error if a client could not be sent it."""
    expect(api.Response, response, "a response")
    results = []
    for result in expect(list, response.results, "`results`"):
        kvs = expect(api.Result, result, "an operation's result").kvs
        converted = [_convert_kv(kv) for kv in expect(list, kvs, "`kvs`")]
        results.append(api.Result(converted, expect(int, result.count, "`count`")))
    lease = response.lease and api.Lease(**vars(response.lease))
    revision = expect(int, response.revision, "`revision`")
    return api.Response(revision, bool(response.succeeded), results, lease)


def _convert_event(event: Any) -> api.Event:  # noqa: ANN401 (a copy's class)
    expect(api.Event, event, "each event")
    return api.Event(_convert_kv(event.kv), event.previous and _convert_kv(event.previous))


def _convert_kv(kv: Any) -> api.KeyValue:  # noqa: ANN401 (a copy's class)
    expect(api.KeyValue, kv, "each version of a key")
    fields = KEY_VALUE_TYPES.items()
    return api.KeyValue(*(expect(kind, getattr(kv, name), f"`{name}`") for name, kind in fields))


def expect(kind: type, value: Any, subject: str) -> Any:  # noqa: ANN401 (a student's value)
    """Each copy has its own classes, so compare their names."""
    if type(value) is kind:
        return value
    if kind.__name__ not in (base.__name__ for base in type(value).__mro__):
        raise WrongValueError(f"{subject} must be {kind.__name__}, not {type(value).__name__}")
    return value
