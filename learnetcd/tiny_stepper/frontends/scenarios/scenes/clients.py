"""The named clients of a scene. Each step sends a request, and runs until its response.

    ann, bob = Client(driver, "Ann"), Client(driver, "Bob", at=S2)
    yield from ann.put("x", "1")
    read = yield from bob.get("x")
    driver.say("Bob reads x=1.", read.value == "1")

A step checks nothing, because that is what a caption's facts are for. To stop while a request is
under way, use `send`, and later `receive`.
"""

from dataclasses import dataclass, replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps, notices_of, spread
from learnetcd.tiny_stepper.narration.beats.moment import Command, as_v3, v3_command
from learnetcd.tiny_stepper.simulator.client import Request, Response
from learnetcd.tiny_stepper.simulator.machine import NAMES


@dataclass
class Client:
    """A client of one member, or else of whichever leads."""

    driver: Driver
    name: str
    at: str = ""

    def send(self, request: object) -> Steps[Request]:
        """Send one of `api`'s requests, or a `Command`, without waiting for the response."""
        driver = self.driver
        if not self.at:
            yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
        command = request if isinstance(request, Command) else v3_command(request)
        if driver.sources.prefers_v3:
            command = as_v3(command)
        yield replace(command, name=self.at or driver.moment.leader, client=self.name)
        return driver.moment.requests[-1]

    def receive(self, request: Request) -> Steps[Response]:
        """Run until a request has its response, which may be an error or a timeout."""
        yield from self.driver.wait_for(request)
        return self.driver.response(request)

    def ask(self, request: object) -> Steps[Response]:
        """Send and receive, and stop at the response."""
        return (yield from self.receive((yield from self.send(request))))

    def call(self, request: object) -> Steps[Response]:
        """The same, but let the members that the leader reaches catch up."""
        response = yield from self.ask(request)
        if self.driver.moment.lasting_leader:
            yield from spread(self.driver)
        return response

    def put(self, key: str, value: str) -> Steps[Response]:
        """Write to the scene's store: v3's if it has `v3=True`."""
        return self.call(Command("put", key=key, value=value))

    def get(self, key: str, *, is_local: bool = False) -> Steps[Response]:
        """Read from that store. A local read is what v3 calls serializable."""
        return self.call(Command("get", key=key, is_local=is_local))

    def watch(self, keys: api.Keys, revision: int = 0) -> Steps[Request]:
        """Open a v3 watch, and take the events that it has for us."""
        watch = yield from self.send(api.Watch(keys, revision))
        yield from self.driver.run(0)
        return watch

    def disconnect(self, request: Request) -> Script:
        """Give up on a request, or close a watch."""
        yield Command("cancel", request.name, request=request.id)

    def events(self, watch: Request) -> list[int]:
        """The revision of each event that a watch has received."""
        notices = notices_of(self.driver, watch)
        return [event.kv.mod_revision for notice in notices for event in notice.events]


def stored(driver: Driver, name: str = NAMES[0]) -> dict[str, str | None]:
    """The keys in a member's v3 store, with their values."""
    store = driver[name].keyspace
    return {key: version.value for key, version in store.current.items()} if store else {}


def values(response: Response) -> list[str]:
    """The values that a v3 response has returned, in order."""
    results = response.v3.results if response.v3 else []
    return [kv.value for result in results for kv in result.kvs]


def has_succeeded(response: Response) -> bool:
    """Whether a transaction's conditions have held."""
    return bool(response.v3 and response.v3.succeeded)
