"""The scenario `responses`: random requests, which a copy must answer as the original does.

    put x=1, put x=2, put x=1 (prevIndex 1)
    The last gets “compareAndSwap” at index 3. With the original code, it gets error 101.

The cluster has one member, and each request waits for the one before it. The responses then follow
from the requests alone, so no change of timing can alter them. A copy may add fields, reword its
errors, and accept options that the original refuses. None of that is compared.
"""

import json
import re
from collections.abc import Generator, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache, partial
from http import HTTPStatus
from random import Random
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import RESPONSES
from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    Driver,
    ScenarioSkippedError,
    Script,
    require,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.simulator.client import Request, RequestVerb
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, released_sources

SUMMARY = "respond to random requests as the original does"
COMPARED_FILES = {"store.py", "member.py", "server.py"}
"""Those whose edits can change a response in a cluster of one."""
RUNS = 12
CALLS = 16
SNAPSHOT_COUNT = 3
MEMBER = "S1"
OUTDATED = 401
"""The error of a watch whose changes the member no longer has."""
WORDING = ("message", "cause")

VERBS: dict[RequestVerb, int] = {"put": 5, "delete": 2, "get": 1, "watch": 3}
"""How often each is drawn."""
OPTIONS: dict[RequestVerb, dict[str, Sequence[str | int]]] = {
    "put": {"prevValue": "12", "prevIndex": (-1, 0, 1), "prevExist": ("true", "false")},
    "delete": {"prevValue": "12", "prevIndex": (-1, 0, 1)},
    "get": {"quorum": ("false",)},
    "watch": {"waitIndex": (-3, -1, 0, 1, 2)},
}
"""A number is added to the index of the key's latest change, so it survives shrinking."""

Fields = dict[str, object]
"""The parts of a response, such as "status" and "node.value". There are none until it arrives."""


class PlannedRequest(NamedTuple):
    """A request, before which the member may restart."""

    verb: RequestVerb
    key: str
    value: str | None = None
    options: tuple[tuple[str, str | int], ...] = ()
    restarts: bool = False


Calls = tuple[PlannedRequest, ...]


class Comparison:
    """Looks for a short run in which a response differs from the original's."""

    def __init__(self, sources: Sources) -> None:
        self.found: Scenario | None = None
        self.obstacle = ""
        """Why nothing could be compared, if so."""
        self._sources = sources

    def play(self) -> Iterator[int]:
        """Yield after each step."""
        for seed in range(RUNS):
            if calls := (yield from self._failing_part(random_calls(Random(seed)))):
                self.found = _scenario((yield from self._shrink(calls)), [])
            if self.found or self.obstacle:
                return

    def finish(self) -> Scenario | None:
        """Search to the end."""
        for _ in self.play():
            pass
        return self.found

    def _shrink(self, calls: Calls) -> Generator[int, None, Calls]:
        """Omit each call in turn, or else its restart, or else its options."""
        for at, call in reversed(list(enumerate(calls))):
            simpler = [call._replace(restarts=False), call._replace(options=())]
            for middle in [], *([other] for other in simpler if other != call):
                shorter = yield from self._failing_part((*calls[:at], *middle, *calls[at + 1 :]))
                if shorter:
                    calls = shorter
                    break
        return calls

    def _failing_part(self, calls: Calls) -> Generator[int, None, Calls]:
        """The calls up to the one at which the copy fails, or none if it passes."""
        begun: list[PlannedRequest] = []
        try:
            trial = Trial.unwatched(_scenario(calls, begun), self._sources)
        except UserError as error:
            self.obstacle = str(error)
            return ()
        yield from trial.play()
        if trial.verdict.outcome == "skipped":
            self.obstacle = trial.verdict.reason
        return tuple(begun) if trial.verdict.outcome == "failed" else ()


def random_calls(random: Random) -> Calls:
    """Use few keys and values, so that a condition is often true, and often just misses."""
    calls = [PlannedRequest("put", "x", "1"), PlannedRequest("put", "x", "2")]
    for verb in random.choices(list(VERBS), list(VERBS.values()), k=CALLS):
        share = 0.3 if verb == "put" else 0.6
        options = [(name, random.choice(values)) for name, values in OPTIONS[verb].items()]
        options = [option for option in options if random.random() < share]
        if random.random() < 0.08:  # a malformed value
            options = [(random.choice(list(OPTIONS[verb])), random.choice(["", "?"]))]
        value = random.choice("12") if verb == "put" else None
        restarts = random.random() < 0.08
        calls.append(PlannedRequest(verb, random.choice("xxxxy"), value, tuple(options), restarts))
    return tuple(calls)


def _scenario(calls: Calls, begun: list[PlannedRequest]) -> Scenario:
    return Scenario(RESPONSES, SUMMARY, partial(_compare, calls, begun), SNAPSHOT_COUNT, size=1)


def _compare(calls: Calls, begun: list[PlannedRequest], driver: Driver) -> Script:
    """Stop at the first difference. A write may also end earlier watches, so compare them all."""
    yield from driver.wait(lambda: driver.moment.leader)
    if not driver.moment.leader:  # the project `pre-vote` does not ask for this case
        raise ScenarioSkippedError("A cluster of one elects no leader.")
    restart_index = 0
    for call, responses in zip(calls, _original_responses(calls), strict=True):
        begun.append(call)
        if call.restarts:
            restart_index = _latest_index(driver)
        yield from _make(driver, call)
        _skip_other_api(driver.moment.requests[0])
        for number, expected in enumerate(responses):
            if expected:
                yield from driver.wait_for(driver.moment.requests[number])
            request = driver.moment.requests[number]
            if not _may_have_forgotten(request, restart_index):
                _require_same(request, expected)


@lru_cache(maxsize=128)
def _original_responses(calls: Calls) -> list[list[Fields]]:
    """All responses so far, after each call. This run is too short for a snapshot."""
    responses = []

    def record(driver: Driver) -> Script:
        for call in calls:
            yield from _make(driver, call)
            responses.append([_fields(request) for request in driver.moment.requests])

    Trial.unwatched(Scenario(RESPONSES, SUMMARY, record, size=1), released_sources()).finish()
    return responses


def _make(driver: Driver, call: PlannedRequest) -> Script:
    if call.restarts:
        yield from driver.crash(MEMBER)
        yield from driver.restart(MEMBER)
        # Its store may be behind until it commits an entry, even if it appends no no-op.
        yield from driver.wait_for((yield from driver.send("get", call.key)))
    yield from driver.elect()
    latest = _latest_index(driver, call.key)
    options = {
        name: value if isinstance(value, str) else str(max(1, latest + value))
        for name, value in call.options
    }
    if "quorum" in options:
        request = yield from driver.read_locally(call.key, MEMBER, **options)
    else:
        request = yield from driver.send(call.verb, call.key, call.value, **options)
    if call.verb != "watch":
        yield from driver.wait_for(request)
    yield from driver.wait(lambda: driver.moment.is_quiet)


def _latest_index(driver: Driver, key: str = "") -> int:
    requests = [request for request in driver.moment.requests if key in ("", request.key)]
    return max((request.response.index for request in requests), default=0)


def _skip_other_api(first: Request) -> None:
    """A server with another API, or with passwords, may be correct. One that is silent is not."""
    response = first.response
    is_foreign = first.received and not (response.action or response.error_code)
    if is_foreign or response.status == HTTPStatus.UNAUTHORIZED:
        raise ScenarioSkippedError(f"The client cannot use the server: {response.text}.")


def _may_have_forgotten(request: Request, restart_index: int) -> bool:
    """How much history survives a restart depends on when the last snapshot was taken."""
    since = request.options.get("waitIndex", "")
    is_old = since.isdigit() and int(since) <= restart_index
    return is_old and request.response.error_code == OUTDATED


def _fields(request: Request) -> Fields:
    head, _, body = request.received.decode(errors="replace").partition("\r\n\r\n")
    fields: Fields = {}
    for name, pattern in ("status", r"^HTTP/1.1 (\d+)"), ("X-Etcd-Index", r"X-Etcd-Index: (\d+)"):
        if match := re.search(pattern, head, re.IGNORECASE):
            fields[name] = int(match[1])
    with suppress(ValueError):
        return _flatten(json.loads(body[body.index("{") : body.rindex("}") + 1])) | fields
    return fields


def _flatten(body: Mapping[str, object], prefix: str = "") -> Fields:
    fields: Fields = {}
    for name, value in body.items():
        fields |= _flatten(value, f"{name}.") if isinstance(value, dict) else {prefix + name: value}
    return fields


def _require_same(request: Request, expected: Fields) -> None:
    actual = _fields(request)
    sentence = "`{}` gets {}. With the original code, it gets {}."
    is_alike = all(actual.get(name) == expected.get(name) for name in ("errorCode", "action"))
    require(is_alike, sentence.format(request.label, _outcome(actual), _outcome(expected)))
    for name, value in expected.items():
        found = f"{name} {actual[name]!r}" if name in actual else f"no {name}"
        is_same = name in WORDING or actual.get(name) == value
        require(is_same, sentence.format(request.label, found, repr(value)))


def _outcome(fields: Fields) -> str:
    if "errorCode" in fields:
        return f"error {fields['errorCode']} ({fields.get('message')})"
    if "action" in fields:
        return f"“{fields['action']}” at index {fields.get('node.modifiedIndex')}"
    return f"only status {fields.get('status')}" if fields else "no response yet"
