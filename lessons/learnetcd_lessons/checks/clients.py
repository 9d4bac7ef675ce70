"""Run a learner's program as a client of a simulated cluster while faults occur.

    def claim(client, me):
        try:
            client.put("owner", me, prev_exist=False)
        except NoAnswer:
            ...

`Client` offers the v2 API and external storage, and inherits the v3 API from `clients_v3`.
`connection` injects the faults.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from learnetcd.core.member.request import MemberResponse, Outcome
from learnetcd.core.store.errors import KEY_NOT_FOUND
from learnetcd.core.store.event import Event
from learnetcd.core.store.node import Node
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd_lessons.checks.clients_v3 import V3Client
from learnetcd_lessons.checks.clients_v3 import V3Event as V3Event
from learnetcd_lessons.checks.clients_v3 import V3Found as V3Found
from learnetcd_lessons.checks.connection import MAX_REQUESTS as MAX_REQUESTS
from learnetcd_lessons.checks.connection import NoAnswer as NoAnswer
from learnetcd_lessons.checks.connection import Refused as Refused
from learnetcd_lessons.checks.connection import (
    first_request_lost_scenario as first_request_lost_scenario,
)
from learnetcd_lessons.checks.connection import late_commit_scenarios as late_commit_scenarios
from learnetcd_lessons.checks.connection import setup_line as setup_line
from learnetcd_lessons.checks.exercise import ClientProgram, ClientScenario
from learnetcd_lessons.checks.run import Run

ME = "me"
"""The name by which the program identifies itself."""
SAVED = "saved"
"""The key that represents the lock-protected storage in a run, with values like `7:elm`."""


@dataclass(frozen=True, slots=True)
class Found:
    """A key, as described in a response."""

    key: str
    value: str
    modified_index: int
    etcd_index: int
    """The index of the whole store at the time of the response."""


class Client(V3Client):
    """A client of both APIs."""

    _saves = 0
    """Counts the calls of `save`, so that a scenario can schedule commands after `save 2`."""

    # -- writing ------------------------------------------------------------------------------

    def put(self, key: str, value: str, **options: str | int | bool) -> Found:
        """Set a key. The options are `ttl`, `prev_exist`, `prev_value` and `prev_index`."""
        return key_from_response(self._write("v2 put", f"{key}={value}{format_options(options)}"))

    def post(self, directory: str, value: str) -> Found:
        """Create an in-order key, named by an increasing number, in a directory."""
        return key_from_response(self._write("v2 post", f"{directory}={value}"))

    def delete(self, key: str, **conditions: str | int) -> None:
        """Remove a key; `prev_value` and `prev_index` are etcd's conditions."""
        self._write("v2 delete", f"{key}{format_options(conditions)}")

    # -- reading ------------------------------------------------------------------------------

    def get(self, key: str, quorum: bool = True) -> Found | None:
        """Read a key, or return None if it is absent. Without `quorum`, the read may be stale."""
        response = self._read(key, quorum)
        return None if response is None else key_from_response(response)

    def list(self, directory: str, quorum: bool = True) -> list[Found]:
        """List a directory's keys, sorted by name. Without `quorum`, the read may be stale."""
        response = self._read(directory, quorum)
        if response is None or response.event is None:
            return []
        return [key_from_node(node, response) for node in response.event.node.nodes]

    def watch(self, key: str, since: int = 0, timeout_s: int = 0) -> Found:
        """Wait for a key's next change, or for the first at or after the etcd index `since`.

        If `timeout_s` is given, raise `NoAnswer` after that many seconds.
        """
        since_option = f" since:{since}" if since else ""
        request_id = self._send(f"v2 watch {self.member} {key}{since_option}")
        response = self._wait_for_response(request_id)
        if response.outcome is not Outcome.WAITING:
            return key_from_response(response)
        event = self._wait_for_notification(request_id, key, timeout_s).notices[0]
        assert isinstance(event, Event), "it watched a key of the v2 store"
        return key_from_node(event.node, response)

    # -- external storage ---------------------------------------------------------------------

    def save(self, text: str, number: int = 0) -> None:
        """Write to external storage, which rejects a fencing token lower than the last one.

        `number` is the token. Without one, the write is unconditional.
        """
        latest = self._runner.world.member(self._wait_for_leader()).node_at(SAVED)
        last_number = 0
        if latest:
            token, _, _ = (latest.value or "").partition(":")
            last_number = int(token)
        if 0 < number < last_number:
            raise Refused(0, f"the storage has already seen fencing token {last_number}")
        self._saves += 1
        command = f"v2 put {member_name(self._wait_for_leader())} {SAVED}={number}:{text}"
        self._wait_for_response(self._send(command, f"save {self._saves}"))

    def _read(self, key: str, quorum: bool) -> MemberResponse | None:
        try:
            how = "quorum" if quorum else "local"
            return self._wait_for_response(self._send(f"v2 get {self.member} {key} {how}"))
        except Refused as error:
            if error.code == KEY_NOT_FOUND:
                return None
            raise


def key_from_response(response: MemberResponse) -> Found:
    """Return the key in a response."""
    assert response.event is not None, "a request about a key was done"
    return key_from_node(response.event.node, response)


def key_from_node(node: Node, response: MemberResponse) -> Found:
    """Convert one of the nodes in a response."""
    return Found(node.key, node.value or "", node.modified_index, response.etcd_index)


def format_options(options: Mapping[str, str | int | bool]) -> str:
    """Format request options in scene syntax: ` prev_exist:off`."""
    return "".join(f" {name}:{_format_value(value)}" for name, value in options.items())


def _format_value(value: str | int | bool) -> str:
    if isinstance(value, bool):
        return "on" if value else "off"
    return str(value)


def first_mistake(
    exercise: ClientProgram, program: Callable[[Client, str], object]
) -> tuple[str, Run | None]:
    """Run a program in each scenario; return its first mistake and that run, or ("", None)."""
    for scenario in exercise.scenarios:
        if exercise.play is not None:
            mistake, run = exercise.play(scenario, program)
        else:
            mistake, run = _run_scenario(exercise, scenario, program)
        if mistake:
            return f"{scenario.name}: {mistake}", run
    return "", None


def _run_scenario(
    exercise: ClientProgram, scenario: ClientScenario, program: Callable[[Client, str], object]
) -> tuple[str, Run]:
    """Run a program in one scenario. Return its mistake, if any, and the run."""
    client = Client(scenario)
    try:
        result = program(client, ME)
    except (NoAnswer, Refused) as error:
        return f"your program ended with {type(error).__name__}: {error}.", client.run()
    except UserError as error:
        return str(error), client.run()
    run = client.run()
    assert exercise.check_run is not None, f"{exercise.name} has no judge"
    return exercise.check_run(run, result), run
