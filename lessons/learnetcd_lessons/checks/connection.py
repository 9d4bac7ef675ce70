"""A client program's connection to a simulated cluster, and the faults that it encounters.

Each request runs the cluster until the response arrives. The scenario (`ClientScenario`) specifies
which faults, and which requests from other clients, follow each request. A program therefore
encounters them at the same point in every check, and the run can be opened in the TUI.

Left out: concurrent requests from the program.
"""

from __future__ import annotations

from contextlib import suppress

from learnetcd.core.member.request import MemberResponse, Outcome, V3MemberResponse
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.simulator import calls, world_queries
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.language import scene_commands
from learnetcd.simulator.language.scene_file import parse
from learnetcd.simulator.language.scene_runner import SceneRunner
from learnetcd.simulator.step_sizes import StepSize
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

MAX_REQUESTS = 50
"""A program that sends more requests than this is assumed to be looping."""
POLLING_REQUESTS = 150
"""How many more it may send if it sleeps in between, as it does while it waits for a lock."""


class NoAnswer(Exception):
    """The connection broke or timed out, so the request may or may not have been executed."""


class Refused(Exception):
    """The request was rejected and had no effect.

    In v2, `code` is etcd's `errorCode`, such as 105 (key exists). In v3, it is the gRPC status
    code, such as 11 (out of range) for a compacted revision. The external storage uses 0.
    """

    def __init__(self, code: int, message: str) -> None:
        super().__init__(message)
        self.code = code


def late_commit_scenarios(start: str, setup: str = "") -> tuple[ClientScenario, ...]:
    """Return the scenarios in which the first write times out, and commits between later ones."""
    return tuple(
        ClientScenario(
            f"Your first write times out, but commits after your {ordinal} request",
            start,
            setup=setup,
            late_after=count,
        )
        for count, ordinal in enumerate(("next", "second next", "third next"), 1)
    )


def first_request_lost_scenario(start: str, setup: str = "", then: str = "") -> ClientScenario:
    """Return the scenario in which the first request, even a read, times out, and S1 crashes."""
    faults = f"cut 1|23; crash S1; run until leader; settle; {then}"
    return ClientScenario("Your first request times out", start, (("request 1", faults),), setup)


def setup_line(scenario: ClientScenario) -> str:
    """Return the cluster's setup as a scene header line."""
    settings = filter(None, (scenario.setup, "corrections on"))
    return f"setup: {'; '.join(settings)}\n"


class Connection:
    """Sends requests to one member, and fails over to the next live one."""

    def __init__(self, scenario: ClientScenario) -> None:
        """Start the cluster."""
        # Only the setup is used, but the parser requires a claim.
        self._runner = SceneRunner(parse("client", f"claim: x.\n{setup_line(scenario)}").setup)
        self._scheduled_commands = dict(scenario.scheduled_commands)
        self._balanced = scenario.balanced
        self._responses_until_release = scenario.late_after
        self._held_link = ""
        """The link on which the first write is being held, if any."""
        self._requests = self._writes = self._slept_ms = 0
        self.member = "S1"
        """The member that receives the next request."""
        self._execute(scenario.start)

    def sleep(self, seconds: float) -> None:
        """Let time pass."""
        if (milliseconds := round(seconds * 1000)) > 0:
            self._slept_ms += milliseconds
            self._execute(f"run {milliseconds} ms")

    def run(self) -> Run:
        """Heal the network, let everything settle, and return the whole run."""
        run = Run(self._runner.world.setup, self._runner.decisions)
        run.program_end_step = run.world.step
        self._release_delayed_write()
        self._execute("heal; run 3 s")
        run.extend(self._runner.decisions[len(run.decisions) :])
        return run

    def _write(self, verb: str, arguments: str) -> MemberResponse:
        """Send a write and wait for the response."""
        self._writes += 1
        if self._writes == 1 and self._responses_until_release:
            self._send_and_time_out(verb, arguments)
        command = f"{verb} {self.member} {arguments}"
        return self._wait_for_response(self._send(command, f"write {self._writes}"))

    def _send_and_time_out(self, verb: str, arguments: str) -> None:
        """Send a write to a follower, hold it on its way to the leader, and give up waiting."""
        leader = member_name(self._wait_for_leader())
        if self.member == leader:
            self._switch_member()
        request_id = self._send(f"{verb} {self.member} {arguments}", "write 1")
        self._held_link = f"{self.member}>{leader}"
        self._execute(f"hold {self._held_link} proposal; run 1 s; cancel c{request_id}")
        self._switch_member()
        raise NoAnswer(f"{self._runner.world.clients[request_id].request}: timed out")

    def _release_delayed_write(self) -> None:
        """Let the delayed write reach the leader and commit."""
        if self._held_link:
            link = self._held_link
            self._held_link = ""
            self._execute(f"release {link} proposal; settle")

    def _send(self, command: str, name: str = "") -> int:
        """Send a request, run the commands scheduled after it, and return its ID.

        A scenario refers to the request by its number, `request 3`, or by `name`, as in `write 1`.
        """
        self._requests += 1
        polls = self._slept_ms // 100  # each 100 ms of sleep earns one more request
        limit = MAX_REQUESTS + min(polls, POLLING_REQUESTS)
        if self._requests > limit:
            raise UserError(f"your program is still running after {limit} requests.")
        self._execute(command)
        request_id = self._runner.world.clients.last_id
        for when in (name, f"request {self._requests}"):
            self._execute(self._scheduled_commands.pop(when, ""))
        return request_id

    def _wait_for_response(self, request_id: int) -> MemberResponse:
        """Wait for a response; raise `NoAnswer` or `Refused` unless the request succeeded."""
        self._execute(f"run until answered c{request_id}")
        record = self._runner.world.clients[request_id]
        try:
            response = calls.response_to(self._runner.world, request_id)
        except calls.NoResponseError:
            response = MemberResponse(Outcome.UNKNOWN)
        if self._held_link:
            self._responses_until_release -= 1
            if not self._responses_until_release:
                self._release_delayed_write()
        if self._balanced or response.outcome is Outcome.UNKNOWN:
            self._switch_member()
        if response.outcome is Outcome.UNKNOWN:
            raise NoAnswer(f"{record.request}: no response")
        if response.error is not None:
            raise Refused(response.error.code, str(response.error))
        if isinstance(response, V3MemberResponse) and response.refused is not None:
            raise Refused(int(response.refused.status.code), str(response.refused))
        return response

    def _wait_for_notification(self, request_id: int, key: str, timeout_s: int) -> ClientRecord:
        """Wait for a watch's first notification; raise `NoAnswer` if it ends or times out."""
        until = f"told c{request_id} or c{request_id} ended"
        if timeout_s:
            until += f" or time {self._runner.world.now + timeout_s * 1000} ms"
        with suppress(UserError):  # if the condition never holds, the checks below report it
            self._execute(f"run until {until}")
        watch = self._runner.world.clients[request_id]
        if watch.watches:
            if not (watch.notices or timeout_s):
                raise UserError(f"your program waits for a change of {key} that never comes.")
            self._execute(f"cancel c{request_id}")
        if watch.notices:
            return watch
        self._switch_member()
        raise NoAnswer(f"watch {key}: no response")

    def _wait_for_leader(self) -> int:
        self._execute("run until leader")
        return world_queries.leader_of_latest_term(self._runner.world)

    def _switch_member(self) -> None:
        """Switch to the next live member."""
        names = [member_name(number) for number in sorted(self._runner.world.alive_ids)]
        self.member = calls.fail_over(self.member, names)

    def _execute(self, commands: str) -> None:
        """Run semicolon-separated scene commands, filling in `{index}` and `{revision}`."""
        for text in filter(None, commands.split("; ")):
            command = text
            if "{index}" in text or "{revision}" in text:
                index, revision = self._latest_index_and_revision()
                command = text.replace("{index}", str(index)).replace("{revision}", str(revision))
            self._runner.execute(scene_commands.parse(command), StepSize.MESSAGE)

    def _latest_index_and_revision(self) -> tuple[int, int]:
        """Return the highest etcd index and the highest revision."""
        world = self._runner.world
        indexes = (record.answer.etcd_index for record in world.clients.values() if record.answer)
        revisions = (
            member.v3.store.keys.current_revision for member in world_queries.running_members(world)
        )
        return max(indexes, default=0), max(revisions, default=0)
