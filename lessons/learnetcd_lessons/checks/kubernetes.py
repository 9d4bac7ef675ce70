"""Run a learner's informer or controller against the simulated apiserver while faults occur.

A scenario (`ClientScenario`) attaches scene commands to moments of the program's run:

    after list 1        the first list has been read
    during watch 1      the first watch is open
    after watch 1       the first watch has closed
    before update 2     the second update or patch is about to be sent
    before delete 1     the first delete is about to be sent; `{name}` is the object's name
    during write 1      etcd has received the first transaction; `{id}` is the request's ID

The program therefore meets each fault at the same point in every check.
"""

from collections import Counter
from collections.abc import Callable, Iterator

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest
from learnetcd.stepping.simulator.kubernetes.apiserver import (
    PAGE_SIZE,
    ApiServer,
    ObjectList,
    WatchEvent,
)
from learnetcd.stepping.simulator.kubernetes.connection import Connection
from learnetcd.stepping.simulator.kubernetes.errors import (
    ApiError,
    Conflict,
    Gone,
    NotFound,
    Timeout,
)
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd_lessons.checks.client_programs.watchdog import StopProgram
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

__all__ = ["ApiObject", "ApiServer", "Conflict", "Gone", "NotFound", "Timeout", "start_apiserver"]

SETUP = Setup(profile="etcd-3.5")
MAX_REQUESTS = 80
"""A program that sends more requests than this is assumed to be looping."""


class FaultyConnection(Connection):
    """A connection to a cluster in which a scenario's commands run at their moments."""

    def __init__(self, scenario: ClientScenario) -> None:
        """Start the cluster."""
        super().__init__(World(SETUP))
        self.pending = dict(scenario.scheduled_commands)
        self.executed: list[str] = []
        self._counts = Counter[str]()
        self.execute(scenario.start)

    def execute(self, commands: str) -> None:
        """Run semicolon-separated scene commands."""
        for command in filter(None, commands.split("; ")):
            for decision in scene_commands.parse(command).plan(self.world):
                self.decide(decision)
            self.executed.append(command)

    def trigger_scheduled_commands(self, moment: str, **names: object) -> None:
        """Count a moment, and run the commands that are attached to it."""
        self._counts[moment] += 1
        commands = self.pending.pop(f"{moment} {self._counts[moment]}", "")
        self.execute(commands.format(**names))

    def send(self, request: LoggedRequest | UnloggedRequest) -> int:
        """Send one of the program's requests."""
        self._counts["request"] += 1
        if self._counts["request"] > MAX_REQUESTS:
            raise StopProgram(f"your program was stopped after {MAX_REQUESTS} requests.")
        request_id = super().send(request)
        if isinstance(request, TxnRequest):
            self.trigger_scheduled_commands("during write", id=request_id)
        return request_id


class FaultyApiServer(ApiServer):
    """The apiserver that a learner's program is given."""

    etcd: FaultyConnection

    def __init__(self, scenario: ClientScenario) -> None:
        """Start the cluster."""
        super().__init__(FaultyConnection(scenario))
        self.unavailable_through = 0
        """The program had no way to see the individual changes up to this revision."""
        self._must_list = True

    def list(self, kind: str, page_size: int = PAGE_SIZE) -> ObjectList:
        """Return all objects of a kind."""
        objects = super().list(kind, page_size)
        if self._must_list:
            self.unavailable_through = objects.resource_version
            self._must_list = False
        self.etcd.trigger_scheduled_commands("after list")
        return objects

    def watch(self, kind: str, resource_version: int) -> Iterator[WatchEvent]:
        """Yield the changes after a resourceVersion. Stop the program if no more will come."""
        if resource_version < self.unavailable_through:
            raise StopProgram(
                f"you watched from resourceVersion {resource_version}, but your list is from "
                f"{self.unavailable_through}. The changes in between are already in the list, and "
                "may have been compacted."
            )
        events = super().watch(kind, resource_version)
        executed_before = len(self.etcd.executed)
        self.etcd.trigger_scheduled_commands("during watch")
        try:
            yield from events
        except Gone:
            self._must_list = True
            raise
        self.etcd.trigger_scheduled_commands("after watch")
        more_to_come = any(moment.startswith("after watch") for moment in self.etcd.pending)
        was_quiet = len(self.etcd.executed) == executed_before
        if was_quiet and not more_to_come:
            raise StopProgram  # the scenario is over, and the program would watch forever

    def update(self, item: ApiObject) -> ApiObject:
        """Replace a whole object, unless it has changed since `item.resource_version`."""
        self.etcd.trigger_scheduled_commands("before update")
        return super().update(item)

    def patch(self, kind: str, name: str, **fields: int | str) -> ApiObject:
        """Set some fields of an object, whatever its version is."""
        self.etcd.trigger_scheduled_commands("before update")
        return super().patch(kind, name, **fields)

    def delete(self, kind: str, name: str) -> ApiObject:
        """Delete an object."""
        self.get(kind, name)  # a fault can refer only to an object that exists
        self.etcd.trigger_scheduled_commands("before delete", name=name)
        return super().delete(kind, name)


def start_apiserver() -> ApiServer:
    """Return an apiserver on a new, healthy cluster of three members."""
    etcd = Connection(World(SETUP))
    for decision in scene_commands.parse("elect S1").plan(etcd.world):
        etcd.decide(decision)
    return ApiServer(etcd)


def run_scenario(
    scenario: ClientScenario,
    program: Callable[[ApiServer], object],
    check: Callable[[FaultyApiServer], str],
) -> tuple[str, Run | None]:
    """Run a program in a scenario. Return its mistake and the run, or ("", None)."""
    api = FaultyApiServer(scenario)
    mistake = ""
    try:
        program(api)
    except (StopProgram, UserError) as stop:
        mistake = str(stop)
    except ApiError as error:
        mistake = f"your program did not handle {error}."
    end_step = api.etcd.world.step
    api.etcd.execute("settle")
    mistake = mistake or check(api)
    if mistake:
        run = Run(SETUP, api.etcd.decisions)
        run.program_end_step = end_step
        return mistake, run
    return "", None
