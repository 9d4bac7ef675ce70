"""Tasks that run in simulated time.

A task is a generator. It yields a `Wait` for a condition, a time or a decision, and the scheduler
resumes it after the step that satisfies it. Tasks never change the world. They only say which
decision they want, so they behave the same whether a run is being made or replayed.
"""

from collections.abc import Callable, Generator
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import discard
from learnetcd.stepping.prompt.cluster.monitor import Monitor
from learnetcd.stepping.simulator import calls, world_queries
from learnetcd.stepping.simulator.decisions import Decision, FireTimer, Submit
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import ShellError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node

MAX_COMMANDS_AT_ONCE = 1_000
"""How many commands may run without any simulated time passing."""
PROCESS_START_MS = 20
"""About how long a real program takes to start and connect."""
EXIT_INTERRUPTED = 128 + 2
"""The exit code after SIGINT."""


@dataclass(frozen=True, slots=True)
class Wait:
    """What a task waits for. It resumes at the first of `until`, `deadline` and `decision`."""

    until: Callable[[], bool] = lambda: False
    deadline: int | None = None
    """A time on the cluster's clock."""
    decision: Decision | None = None
    """The task receives it once it is executed. A `Submit` gets its request ID then."""
    is_idle: bool = False
    """Whether the wait may last forever, as in a watch."""
    is_wanted: Callable[[], bool] = lambda: True
    """Whether to ask for the decision yet. A recording may contain it at an earlier step."""


type Steps[Result] = Generator[Wait, Decision | None, Result]


class Interrupted(BaseException):
    """Raised in a task by Ctrl+C or `kill`."""


@dataclass(eq=False, slots=True)
class Job:
    """The tasks of one typed command."""

    number: int
    pid: int
    text: str
    started_at: int
    foreground_until: int
    terminal: str = ""
    """The name of the terminal that it was typed in, which is also its name in the pictures."""


@dataclass(eq=False, slots=True)
class Task:
    """A running generator."""

    steps: Steps[int]
    job: Job
    report: Callable[[ShellError], None]
    is_child: bool = False
    """Whether it belongs to a command that etcdctl runs, which is another process."""
    is_daemon: bool = False
    """Whether it only serves another task, which also ends it."""
    wait: Wait = Wait(lambda: True)
    exit_code: int | None = None
    is_stopped: bool = False
    is_interrupted: bool = False
    is_refused: bool = False
    """Whether it is interrupted because the prompt cannot run a part of its pipeline."""
    executed: Decision | None = None
    """The decision that it has waited for."""
    request: Submit | None = None
    """Its latest request, which is canceled if the task ends first."""
    renewals: Task | None = None
    """The task that keeps its lease alive, and ends with it."""


class Scheduler:
    """The tasks of a shell, and the world that they see."""

    def __init__(self) -> None:
        """Start without tasks. The caller sets `monitor`, and keeps `world` up to date."""
        self.world: World
        self.monitor: Monitor
        self.current: Task
        """The task that is running."""
        self.tasks: list[Task] = []
        self.background: dict[str, Task] = {}
        """The first task of each `&` job, by its process ID, whose exit code `wait` returns."""
        self.client_names: dict[int, str] = {}
        """Who sent each request, for the pictures."""
        self.foundings: dict[int, tuple[str, tuple[str, ...]]] = {}
        """The token and the peer URLs from which each new cluster's ID was computed."""
        self.container_names: dict[str, str] = {}
        """The names that `kubectl create` has given to containers, by Deployment."""
        self.node: Node | None = None
        """The kubeadm node, in a run that has one."""
        self.compactors: dict[int, Task] = {}
        """The task of each member that has been started with auto-compaction."""
        self.is_run_by_program = False
        """Whether the latest line came from a program, which expects a shortcut (`RunLine`)."""
        self.job_count = 0
        self._instant = 0
        self._command_count = 0
        """How many commands have run at that instant."""

    def start(self, steps: Steps[int], job: Job, report: Callable[[ShellError], None]) -> Task:
        """Add a task. `report` prints the error that ends it, if one does."""
        task = Task(steps, job, report)
        self.tasks.append(task)
        return task

    def start_subtask(self, steps: Steps[int]) -> Task:
        """Add a task to the job of the running one."""
        task = self.start(steps, self.current.job, self.current.report)
        task.is_child = self.current.is_child
        return task

    def start_service(self, steps: Steps[int], report: Callable[[ShellError], None]) -> Task:
        """Add a task that no user can list or stop, such as the kubelet."""
        job = Job(number=0, pid=0, text="", started_at=self.world.now, foreground_until=0)
        task = self.start(steps, job, report)
        task.is_daemon = True
        return task

    def end(self, task: Task, exit_code: int) -> None:
        """Remove a task, and close its connection."""
        if task.exit_code is None:
            task.exit_code = exit_code
            self.tasks.remove(task)
            if task.renewals is not None:
                self.end(task.renewals, 0)
            if task.request and self.world.clients[task.request.request_id].is_open:
                cleanup = self.start(self.cancel(task.request), task.job, task.report)
                cleanup.is_daemon = True

    def cancel(self, request: Submit) -> Steps[int]:
        """Close the connection of a request, if it is still open."""

        def is_moot() -> bool:
            is_open = self.world.clients[request.request_id].is_open
            can_cancel = self.world.setup.follows_etcd or calls.is_up(self.world, request.member)
            return not (is_open and can_cancel)

        yield Wait(is_moot, decision=calls.cancel(self.world, request.request_id))
        return 0

    def decide(
        self, decision: Decision, *, is_wanted: Callable[[], bool] = lambda: True
    ) -> Steps[None]:
        """Have a decision executed. If it is impossible, or another job makes it so, raise why."""
        errors: list[UserError] = []

        def is_impossible() -> bool:
            try:
                # Try it on a copy of the world, which leaves the run unchanged.
                self.world.fork(tracer=discard).decide(decision)
            except UserError as error:
                errors.append(error)
            return bool(errors)

        executed = yield Wait(is_impossible, decision=decision, is_wanted=is_wanted)
        if executed is None:
            raise ShellError(str(errors[0]))

    def after_replication(self) -> Callable[[], bool]:
        """A condition: the members have had the time to apply what one of them has applied by now.

        Simulated programs start instantly. Without a wait, the second command of `compaction 9;
        defrag --cluster` would reach the followers before the first does, and free no space there.
        """
        deadline = self.world.now + PROCESS_START_MS
        running = world_queries.running_members(self.world)
        index = max((member.applied_index for member in running), default=0)

        def is_over() -> bool:
            if self.world.now >= deadline or is_settled(self.world):
                return True
            members = world_queries.running_members(self.world)
            return all(member.applied_index >= index for member in members)

        return is_over

    def sleep(self, seconds: float, *, is_idle: bool = False) -> Steps[None]:
        """Let simulated time pass."""
        yield Wait(deadline=self.world.now + round(seconds * 1000), is_idle=is_idle)

    def count_command(self) -> None:
        """Count a command, and raise `ShellError` in a loop that never lets the cluster run."""
        if self._instant != self.world.now:
            self._instant = self.world.now
            self._command_count = 0
        self._command_count += 1
        if self._command_count > MAX_COMMANDS_AT_ONCE:
            self._command_count = 0
            raise ShellError("too many commands at one instant; put a `sleep` in the loop")

    def jobs(self) -> list[Job]:
        """The jobs that have tasks, oldest first. A service's job has no process ID."""
        return sorted({task.job for task in self.tasks if task.job.pid}, key=lambda job: job.pid)

    def tasks_of(self, job: Job) -> list[Task]:
        """The tasks of a job."""
        return [task for task in self.tasks if task.job is job]

    def is_idle(self, job: Job) -> bool:
        """Whether a job waits for something that may never happen."""
        tasks = self.tasks_of(job)
        return all(task.wait.is_idle or task.is_stopped or task.is_daemon for task in tasks)

    def deadlines(self) -> list[int]:
        """The times at which tasks will resume."""
        waits = (task.wait for task in self.tasks if not task.is_stopped)
        return [wait.deadline for wait in waits if wait.deadline is not None]

    def wanted_decision(self) -> Decision | None:
        """The decision that a task wants next, if any does."""
        for task in self.tasks:
            if task.is_stopped or not task.wait.is_wanted():
                continue
            decision = task.wait.decision
            if isinstance(decision, Submit):
                return calls.submit(self.world, decision.member, decision.request, decision.client)
            if decision is not None:
                return decision
        return None

    def observe(self, decision: Decision) -> None:
        """Resume the tasks that can continue after a decision, until none can."""
        wanted = decision
        if isinstance(decision, Submit):
            wanted = replace(decision, request_id=0)  # the task asked before it had an ID
        for task in self.tasks:
            if task.wait.decision == wanted and not task.is_stopped:
                task.executed = decision
                break
        while task_to_resume := next(filter(self._can_resume, self.tasks), None):
            self._resume(task_to_resume)

    def _can_resume(self, task: Task) -> bool:
        wait = task.wait
        is_due = wait.deadline is not None and self.world.now >= wait.deadline
        has_news = task.is_interrupted or task.executed is not None
        return not task.is_stopped and (has_news or is_due or wait.until())

    def _resume(self, task: Task) -> None:
        self.current = task
        executed = task.executed
        task.executed = None
        try:
            if task.is_interrupted:
                task.is_interrupted = False
                task.wait = task.steps.throw(Interrupted())
            else:
                task.wait = task.steps.send(executed)
        except StopIteration as stop:
            self.end(task, stop.value)
        except Interrupted:
            self.end(task, EXIT_INTERRUPTED)
        except ShellError as error:
            task.report(error)
            self.end(task, 1)


def is_settled(world: World) -> bool:
    """Whether only timers are left, and the leader's followers have applied what it has."""
    if not isinstance(world.next_decision(), FireTimer | None):
        return False
    leader = world_queries.leader_of_latest_term(world)
    if not leader:
        return True
    members = world_queries.reachable_voters(world, leader)
    return len({world_queries.applied_index(world, member) for member in members}) <= 1
