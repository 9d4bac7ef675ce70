"""A client program's connection to a simulated cluster, and the faults that it encounters.

Each request runs the cluster until the response arrives. The scenario (`ClientScenario`) specifies
which faults, and which requests from other clients, come with each request. A program therefore
encounters them at the same point in every check, and the run can be opened in the TUI.

Left out: concurrent requests from the program.
"""

from contextlib import suppress

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Request
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.cluster import leaders
from learnetcd.stepping.cluster.request import status_of
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import StartClient
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd_lessons.checks.client_programs.direct_connection import DirectConnection
from learnetcd_lessons.checks.client_programs.faults import Fault, Timeout, late_commit
from learnetcd_lessons.checks.client_programs.requests import PROGRAM, describe_last, is_write
from learnetcd_lessons.checks.client_programs.watchdog import StopProgram, tracing
from learnetcd_lessons.checks.etcd_client import Etcd
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

MAX_REQUESTS = 50
"""A program that sends more requests than this is assumed to be looping."""
POLLING_REQUESTS = 150
"""How many more it may send if it sleeps in between, as it does while it waits for a lock."""
REQUESTS_PER_FAULT = 5
"""How many more it may send to recover from each `Fault` or `Timeout`."""
MAX_SLEEP_S = 300
"""A program that sleeps for longer in all is assumed to be waiting forever."""
PATIENCE_S = 60
"""Once a program has slept this long, the scenario goes on without waiting for its requests."""


class NoAnswer(Exception):
    """What `Client` raises after a timeout. The request may or may not have been executed."""


class Refused(Exception):
    """What `Client` raises for a request that was rejected and had no effect.

    `code` is etcd's `errorCode`, such as 105 (key exists). The external storage uses 0.
    """

    def __init__(self, code: int, message: str) -> None:
        super().__init__(message)
        self.code = code


class Connection(DirectConnection):
    """Sends requests to one member, and fails over to the next live one."""

    def __init__(self, scenario: ClientScenario) -> None:
        """Start the cluster."""
        # Only the setup is used, but the parser requires a claim.
        setup = parse("client", f"claim: x.\n{setup_line(scenario)}").setup
        super().__init__(Runner(Session(new_cluster(setup)), calls_hooks=False), PROGRAM)
        self._scheduled_commands = dict(scenario.scheduled_commands)
        self._faults = list(scenario.faults)
        if scenario.late_after:
            self._faults.append(("write 1", late_commit(scenario.late_after)))
        self._balanced = scenario.balanced
        self._held_writes: list[tuple[str, int]] = []
        """The link of each delayed write, and the number of the request after which it goes on."""
        self._requests = self._writes = self._saves = self._slept_ms = 0
        self._last_request_id = 0
        self._position = 0
        """The progress of the scenario: the requests so far, and those that `skip_ahead` adds."""
        self._watched_member = ""
        self.member = "S1"
        """The member that receives the next request."""
        self.fault_log: list[str] = []
        """A sentence for each `Fault` and `Timeout` so far."""
        self.execute(scenario.start)
        self.runner.execute(StartClient(PROGRAM))  # so that the run records who wrote each revision

    @property
    def member_id(self) -> int:
        """The ID of the member that receives the next request."""
        return int(self.member.removeprefix("S"))

    @tracing(None)
    def call(self, request: Request) -> ClientRecord:
        """Send a request, with the faults that are scheduled for it, and wait for its outcome."""
        names = [self._begin_request()]
        if is_write(request):
            self._writes += 1
            names.insert(0, f"write {self._writes}")
        self._choose_member(request)
        if timeout := self._take_timeout(names):
            request_id = timeout.send(self, request)
        else:
            request_id = self.submit(self.member_id, request)
        return self._finish_request(request_id, names)

    @tracing(None)
    def write_to_storage(self, text: str, token: int) -> None:
        """Write to the storage outside etcd, which counts as a request."""
        self._begin_request()
        super().write_to_storage(text, token)

    def _send_to_storage(self, member: int, request: Request) -> None:
        self._saves += 1
        names = [f"save {self._saves}", f"request {self._position}"]
        self._finish_request(self.submit(member, request), names)

    @tracing(None)
    def sleep(self, seconds: float) -> None:
        """Let time pass."""
        self._slept_ms += max(round(seconds * 1000), 0)
        if self._slept_ms > MAX_SLEEP_S * 1000:
            raise StopProgram(f"your program is still waiting after {MAX_SLEEP_S} s.")
        if self._slept_ms > PATIENCE_S * 1000:
            while self.skip_ahead():
                pass
        elif self.runner.world.clients.watching:
            self.skip_ahead()
        super().sleep(seconds)

    @tracing(None)
    def skip_ahead(self) -> bool:
        """Let the scenario go on as if there had been a request. Return False if it has ended."""
        times = [*self._scheduled_commands, *(when for when, _ in self._faults)]
        positions = [int(when.split()[1]) for when in times if when.startswith("request ")]
        if max(positions, default=0) <= self._position:
            return False
        self._advance("While your program waits")
        self.execute(self._scheduled_commands.pop(f"request {self._position}", ""))
        return True

    def other_client(self, name: str) -> Etcd:
        """Return a client of the same cluster, to which no faults happen."""
        return Etcd(DirectConnection(self.runner, name))

    def switch_member(self) -> None:
        """Switch to the next live member."""
        names = [member_name(number) for number in sorted(self.runner.world.alive_ids)]
        self.member = calls.fail_over(self.member, names)

    def hold_write(self, link: str, responses: int) -> None:
        """Hold the write that is on a link until the program has had some more responses."""
        self.execute(f"hold {link} proposal")
        self._held_writes.append((link, self._requests + responses))

    def run(self, last: Fault | None = None) -> Run:
        """Inject a last fault if it is still due, heal, settle, and return the whole run."""
        program_end_step = self.runner.world.step
        if last and any(fault is last for _, fault in self._faults):
            self._inject(last, "After your program ends")
        self._release_writes(everything=True)
        self.execute("heal")
        self.wait_until(lambda: False, 3000)
        world = self.runner.world
        run = Run(world.setup, self.runner.cursor.timeline.decisions_between(0, world.step))
        run.program_end_step = program_end_step
        return run

    def _begin_request(self) -> str:
        """Count a request, inject the faults that precede it, and return its name."""
        self._requests += 1
        polls = self._slept_ms // 100  # each 100 ms of sleep earns one more request
        retries = REQUESTS_PER_FAULT * len(self.fault_log)
        limit = MAX_REQUESTS + min(polls, POLLING_REQUESTS) + retries
        if self._requests > limit:
            records = self.runner.world.clients.values()
            name = self.runner.world.clients[self._last_request_id].client
            last = describe_last([record for record in records if record.client == name])
            raise StopProgram(f"your program is still running after {limit} requests. {last}")
        self._advance(f"Before your request {self._requests}")
        return f"request {self._position}"

    def _advance(self, moment: str) -> None:
        self._position += 1
        for when, fault in list(self._faults):
            if when == f"request {self._position}" and isinstance(fault, Fault):
                self._faults.remove((when, fault))
                self._inject(fault, moment)

    def _inject(self, fault: Fault, moment: str) -> None:
        self.fault_log.append(f"{moment}, {fault.description}.")
        fault.action(self)

    def _take_timeout(self, names: list[str]) -> Timeout | None:
        for when, fault in self._faults:
            if when in names and isinstance(fault, Timeout):
                self._faults.remove((when, fault))
                self.fault_log.append(f"Your request {self._requests} {fault.description}.")
                return fault
        return None

    def _choose_member(self, request: Request) -> None:
        """Avoid a member that is down, and open each v3 watch at another member than the last."""
        if not isinstance(request, V3Request):
            return
        world = self.runner.world
        if self._balanced and is_write(request):
            self.member = member_name(leaders.current_leader(world) or self.member_id)
        if not world.alive(self.member_id):
            self.switch_member()
        if isinstance(request.message, WatchCreateRequest):
            if self.member == self._watched_member:
                self.switch_member()
            self._watched_member = self.member

    def _finish_request(self, request_id: int, names: list[str]) -> ClientRecord:
        """Run the commands that are scheduled after a request, and wait for its outcome."""
        self._last_request_id = request_id
        for name in names:
            self.execute(self._scheduled_commands.pop(name, ""))
        record = self.wait_for_response(request_id)
        self._release_writes()
        if self._balanced or status_of(record) == "unknown":
            self.switch_member()
        return record

    def _release_writes(self, *, everything: bool = False) -> None:
        """Let the delayed writes that are due reach the leader."""
        for link, due in list(self._held_writes):
            if everything or due <= self._requests:
                self._held_writes.remove((link, due))
                with suppress(UserError):  # it was lost when its sender or receiver crashed
                    self.execute(f"release {link} proposal; settle")


def setup_line(scenario: ClientScenario) -> str:
    """Return the cluster's setup as a scene header line."""
    return f"setup: {scenario.setup}\n" if scenario.setup else ""
