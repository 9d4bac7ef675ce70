"""What the named clients of a story do, and what they must see.

A failure says what a client has seen and what it should have seen. Its `why` states only what the
story has done, or what etcd promises, so that it is true whatever the mistake is.
"""

from collections.abc import Generator, Sequence
from dataclasses import replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script, require
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.util.text import join_with_and

type Steps[Result] = Generator[Command, None, Result]


def send(
    driver: Driver, client: str, message: object, at: str = "", **options: str
) -> Steps[Request]:
    """Send a request to a member, or else to the leader."""
    yield from driver.wait(lambda: driver.moment.lasting_leader, NO_LEADER)
    yield replace(v3_command(message, at or driver.moment.leader, client), options=options)
    return driver.moment.requests[-1]


def receive(driver: Driver, request: Request) -> Steps[api.Response]:
    """Wait for a response, which must not be an error."""
    yield from driver.serve(request)
    response = driver.response(request)
    require(response.v3, f"{_name(request)} gets “{response.text}”, but should succeed.")
    result: api.Response = response.v3
    return result


def call(
    driver: Driver, client: str, message: object, at: str = "", *, why: str = "", **expected: object
) -> Steps[api.Response]:
    """Make a request. Its response must have the expected facts, which `_facts` lists."""
    request = yield from send(driver, client, message, at)
    response = yield from receive(driver, request)
    facts = _facts(response)
    for name, value in expected.items():
        label = "" if name == "keys" else f"{name} "
        problem = f"gets {label}{facts[name]}, but should get {value}."
        require(facts[name] == value, f"{_name(request)} {problem} {why}".rstrip())
    yield from spread(driver)
    return response


def refused(driver: Driver, client: str, message: object, error: str, why: str) -> Script:
    """Make a request that must fail with an error."""
    request = yield from send(driver, client, message)
    yield from driver.serve(request)
    response = driver.response(request)
    found = "succeeds" if response.v3 else f"gets “{response.text}”"
    require(response.text == error, f"{_name(request)} {found}, but should get “{error}”. {why}")
    yield from spread(driver)


def watch(driver: Driver, message: api.Watch, at: str = "", **options: str) -> Steps[Request]:
    """Let Bob watch."""
    request = yield from send(driver, "Bob", message, at, **options)
    yield from spread(driver)
    return request


def spread(driver: Driver) -> Script:
    """Let the members that the leader can reach apply its entries, and notify their watchers."""
    yield from driver.wait(lambda: driver.moment.has_caught_up)


def notices_of(driver: Driver, watcher: Request) -> tuple[api.Notice, ...]:
    """What a watcher has received so far."""
    return driver.moment.requests[watcher.id - 1].notices


def require_events(driver: Driver, watcher: Request, expected: list[int], why: str = "") -> None:
    """A watcher must have received the changes of exactly these revisions, and no cancellation."""
    notices = notices_of(driver, watcher)
    found = [event.kv.mod_revision for notice in notices for event in notice.events]
    is_canceled = driver.response(watcher).text == api.COMPACTED
    seen = f"{_changes(found)}, and a cancellation" if is_canceled else _changes(found)
    problem = f"Bob's watcher has received {seen}, but should have received {_changes(expected)}."
    require(found == expected and not is_canceled, f"{problem} {why}".rstrip())


def _changes(revisions: Sequence[int]) -> str:
    if not revisions:
        return "no change"
    noun = "revision" if len(revisions) == 1 else "revisions"
    return f"{noun} {join_with_and([str(revision) for revision in revisions])}"


def _name(request: Request) -> str:
    return f"{request.client}'s `{request.label}`"


def _facts(response: api.Response) -> dict[str, object]:
    kvs = [kv for result in response.results for kv in result.kvs]
    return {
        **vars(kvs[0] if kvs else api.KeyValue("")),
        "keys": ", ".join(f"{kv.key}={kv.value}" for kv in kvs) or "no key",
        "count": sum(result.count for result in response.results),
        "revision": response.revision,
        "branch": "success" if response.succeeded else "failure",
        "TTL": response.lease and response.lease.ttl,
    }
