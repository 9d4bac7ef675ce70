"""The shell behind the prompt: it turns typed lines into jobs, and keeps the transcript.

Each complete command is a job, which has the foreground until it ends. A job that only waits, such
as a watch, moves to the background by itself, because the prompt has only one input line. In a
named terminal, such a job keeps that terminal until it ends or is frozen.
"""

from dataclasses import replace

from learnetcd.stepping.prompt import terminals
from learnetcd.stepping.prompt.cluster import etcdctl_lines, faults
from learnetcd.stepping.prompt.shell import hints, job_control, stray_lines
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import HOME, FileSystem, Tree
from learnetcd.stepping.prompt.shell.interpreter import run_script, run_words
from learnetcd.stepping.prompt.shell.scheduler import Job, Scheduler, Steps, Wait, is_settled
from learnetcd.stepping.prompt.shell.streams import Pipe, Reader, Terminal, Transcript
from learnetcd.stepping.prompt.terminals import END_OF_INPUT, INTERRUPT, RESUME, SUSPEND, key_for
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Decision, Note, RunLine, TypeLine
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.parser import parse
from learnetcd.util.shell.pasted import typography_notes
from learnetcd.util.shell.syntax import IncompleteInputError, Script, ShellError

PS1 = "$ "
PS2 = "> "
"""What precedes a line that continues a command, or is its input."""
UNNAMED = ""
"""The user's own terminal, which has no name."""

SETTLE_MS = 300
"""How long the cluster may run after a command, so that followers and watchers learn of it."""
IDLE_MS = 300
"""How long a job that only waits keeps the foreground, if the cluster does not settle earlier."""
FIRST_ELECTION_MS = 5_000
"""How long a command waits for a new cluster to elect its first leader."""


class Shell:
    """The variables, files, jobs and transcript of the prompt, at one step of a run."""

    def __init__(self) -> None:
        self.step = 0
        self.branch = ""
        self.scheduler = Scheduler()
        self.transcript = Transcript()
        self.files = FileSystem(self.scheduler)
        self._contexts: dict[str, Context] = {}
        """The context of each terminal that has been used, by name."""
        self._terminal = UNNAMED
        """The terminal in which the latest line was typed."""
        self.is_running_line = False
        """Whether the cluster must run on before the latest line has had its whole effect."""
        self.line_steps: list[range] = []
        """The steps that each typed line has caused, including its own."""
        self._settle_deadline = 0
        """The time at which the latest line counts as done, even if the cluster is still active."""
        self._unfinished = ""
        """The lines so far of a command that has several."""
        self._stray_lines = stray_lines.StrayLines()
        self._foreground: Job | None = None
        self._input = Reader(Pipe())
        """The foreground job's stdin."""
        self._saved_inputs: dict[Job, Reader] = {}
        """The stdin of each job that lost the foreground to ^Z, or to another terminal."""
        self._idle_since: int | None = None
        """When the foreground job began to do nothing but wait."""
        self._prompts = [(0, PS1)]
        """Each change of `ps1`, with its step."""

    @property
    def is_reading(self) -> bool:
        """Whether the next line continues a command, or is its input."""
        return bool(self._unfinished or self._reading_job)

    @property
    def is_busy(self) -> bool:
        """Whether the foreground job needs the cluster to run."""
        return self._foreground is not None and not self._input.is_waiting

    @property
    def _reading_job(self) -> Job | None:
        """The foreground job, if it waits for input."""
        if self._input.is_waiting:
            return self._foreground
        return None

    @property
    def has_failed(self) -> bool:
        """Whether `$?` reports an error in the current terminal."""
        context = self._contexts.get(self._terminal)
        return context is not None and context.variables.get("?", "0") != "0"

    def ps1_at(self, step: int) -> str:
        """What precedes the cursor at a step that the shell has observed."""
        return next(text for at, text in reversed(self._prompts) if at <= step)

    def preview_files(self, world: World, terminal: str = UNNAMED) -> Tree:
        """Return a terminal's view of a copy of the files, so that looking cannot alter the run."""
        files = FileSystem(Scheduler())
        files.inodes = dict(self.files.inodes)
        files.scheduler.world = world
        context = self._contexts.get(terminal)
        folder = context.value_of("PWD") if context else HOME
        return Tree(files, folder, hint=lambda text: None)

    def wake_at(self) -> int | None:
        """The next time at which the shell acts, even if the cluster does nothing."""
        times = self.scheduler.deadlines()
        if self.is_busy and self._foreground:
            times.append(self._foreground.foreground_until)
            if self._idle_since is not None:
                times.append(self._idle_since + IDLE_MS)
        return min(times, default=None)

    def observe(self, decision: Decision, world: World) -> None:
        """React to the next decision of the run, given the world after it."""
        self.step = world.step
        self.transcript.step = world.step
        self.scheduler.world = world
        if isinstance(decision, TypeLine):
            self._create_node_if_needed(world)
            self.scheduler.is_run_by_program = isinstance(decision, RunLine)
            self._accept(decision.line)
        elif isinstance(decision, Note) and decision.typed_command:
            self._print_scene_command(decision, world)
        self.scheduler.observe(decision)
        was_busy = self.is_busy
        self._update_foreground(world)
        self._return_to_input()
        self._update_line(decision, world, was_busy=was_busy)
        ps1 = self._ps1()
        if ps1 != self.ps1_at(self.step):
            self._prompts.append((self.step, ps1))

    def _create_node_if_needed(self, world: World) -> None:
        if world.node and not self.scheduler.node:
            from learnetcd.stepping.prompt.kubeadm.node import Node  # lazy: few runs have one

            self.scheduler.node = Node(self._context().with_variables({}))

    def _print_scene_command(self, note: Note, world: World) -> None:
        """Print a command that the session has run. Its effects are the decisions that follow."""
        self.transcript.add("command", note.typed_command, PS1)
        if note.outcome:
            self.transcript.add("error", note.outcome)
        elif hint := faults.note_on(note.typed_command, world):
            self.transcript.add("hint", hint)

    def _update_line(self, decision: Decision, world: World, *, was_busy: bool) -> None:
        """Count this step toward the latest line, until that line has had its whole effect."""
        if isinstance(decision, TypeLine):
            self.is_running_line = True
            self.line_steps.append(range(self.step, self.step + 1))
        if was_busy or isinstance(decision, TypeLine):
            self._settle_deadline = world.now + SETTLE_MS
        if self.is_running_line:
            self.line_steps[-1] = range(self.line_steps[-1].start, self.step + 1)
            is_active = self.scheduler.wanted_decision() is not None or not is_settled(world)
            self.is_running_line = self.is_busy or (is_active and world.now < self._settle_deadline)

    def _ps1(self) -> str:
        if not self.is_reading:
            return PS1
        ps1 = PS2
        if self._input.label and not self._unfinished:
            ps1 = self._input.label
        if self._foreground and self._foreground.terminal:
            return f"{self._foreground.terminal} {ps1}"
        return ps1

    # -- typed lines ----------------------------------------------------------------------------

    def _accept(self, line: str) -> None:
        """Echo a typed line in its terminal, and act on it."""
        self._abandon_unsent_command()
        prefix, typed = self._split_prefix(line)
        terminal, text = terminals.without_member(prefix, typed)
        if terminal is None:
            terminal = self._implied_terminal(text)
        elif self._reading_job and self._reading_job.terminal != terminal:
            self._leave_foreground(self._reading_job)
        is_stray = self._is_stray_write(text)
        self._terminal = terminal
        self.transcript.add("command", typed, self._echoed_ps1(prefix, text))
        self.transcript.unlabeled = terminal
        for note in typography_notes(text):
            self.transcript.add("hint", note)
        if is_stray:
            self.transcript.add("error", stray_lines.NOT_RUN.format(text.strip()))
        else:
            self._dispatch(terminal, text)

    def _is_stray_write(self, text: str) -> bool:
        """Whether a line is a write that was meant for a rejected transaction."""
        if self._reading_job and text not in (INTERRUPT, END_OF_INPUT):
            self._stray_lines.note_input(text)
            return False
        line = self._unfinished + text
        return self._stray_lines.is_stray_write(line, has_failed=self.has_failed)

    def _abandon_unsent_command(self) -> None:
        """End the foreground command if the next line comes before it has sent a request.

        That happens in a recording from an older version, which rejected the command.
        """
        if self._foreground is None or not self.is_busy:
            return
        world = self.scheduler.world
        tasks = self.scheduler.tasks_of(self._foreground)
        awaits_first_leader = not (world.clients.last_id or world_queries.has_leader(world))
        is_held = awaits_first_leader or any(task.wait.decision for task in tasks)
        if tasks and is_held and not any(task.request for task in tasks):
            for task in tasks:
                self.scheduler.end(task, exit_code=1)
            self.transcript.add("hint", "That command sent no request in this run.")

    def _split_prefix(self, line: str) -> tuple[str | None, str]:
        """Split `Ann$ ls` into `Ann` and `ls`. A line that continues a command has no prefix."""
        if self._unfinished:
            return None, line
        return terminals.split_terminal(line)

    def _implied_terminal(self, line: str) -> str:
        """The terminal of a line that names none. ^C, ^Z and `fg` go where they have an effect."""
        if self._unfinished:
            return self._terminal
        if self._reading_job:
            return self._reading_job.terminal
        if line not in (INTERRUPT, SUSPEND, RESUME):
            return UNNAMED
        is_frozen = line == RESUME
        job = self._latest_job(is_frozen=is_frozen)
        if job is None:  # try all terminals
            job = terminals.latest_job(self.scheduler, terminal=None, is_frozen=is_frozen)
        return job.terminal if job else UNNAMED

    def _echoed_ps1(self, prefix: str | None, text: str) -> str:
        """Return what precedes a typed line in the transcript."""
        is_key_in_named_terminal = self._terminal != UNNAMED and text in (INTERRUPT, SUSPEND)
        if self.is_reading and not is_key_in_named_terminal:
            return self.ps1_at(self.step)
        name = prefix or self._terminal
        return f"{name}{PS1}"

    def _dispatch(self, terminal: str, text: str) -> None:
        """Treat a line as a control key, as input for a job, or as a command."""
        if error := terminals.member_error(terminal):
            self.transcript.add("error", error)
        elif text == INTERRUPT:
            self._interrupt()
        elif text == SUSPEND and not self._unfinished:
            self._suspend()
        elif self._reading_job:
            self._send_input(self._reading_job, text)
        elif text == END_OF_INPUT:
            self._unfinished = ""
        elif terminal and (job := self._latest_job()):
            stop = f"Stop it with {key_for(job, INTERRUPT)}, or use another name."
            self.transcript.add("error", f"{terminal}'s terminal is busy with `{job.text}`. {stop}")
        elif text.strip() == RESUME and not self._unfinished:
            self._resume()
        else:
            self._start_if_complete(f"{self._unfinished}{text}\n")

    def _send_input(self, job: Job, text: str) -> None:
        job.foreground_until = self.scheduler.world.now + job_control.FOREGROUND_MS
        if text == END_OF_INPUT:
            self._input.pipe.is_closed = True
        else:
            self._input.pipe.write(f"{text}\n")

    def _start_if_complete(self, text: str) -> None:
        self._unfinished = ""
        try:
            self._start(parse(text), text.strip())
        except IncompleteInputError as error:
            self._unfinished = text
            is_first_line = text.count("\n") == 1
            has_open_quote = "closing" in str(error)  # it would swallow the commands that follow
            if is_first_line or has_open_quote:
                self.transcript.add("hint", hints.unfinished_hint(str(error)))
        except ShellError as error:
            self._context().report(error)

    # -- jobs -----------------------------------------------------------------------------------

    def _latest_job(self, *, is_frozen: bool = False) -> Job | None:
        return terminals.latest_job(self.scheduler, self._terminal, is_frozen=is_frozen)

    def _context(self) -> Context:
        """Return the current terminal's variables and streams, creating them on first use."""
        name = self._terminal
        transcript = self.transcript
        if name not in self._contexts:
            stdin = Reader(Pipe(is_closed=True))
            stdout = Terminal(transcript, "output", name)
            stderr = Terminal(transcript, "error", name)
            self._contexts[name] = Context(
                run_words, self.scheduler, transcript, stdin, stdout, stderr, self.files
            )
        return self._contexts[name]

    def _start(self, script: Script, text: str) -> None:
        job = job_control.new_job(self.scheduler, text)
        job.terminal = self._terminal
        stdin = Reader(Pipe(), is_terminal=True)
        self._enter_foreground(job, stdin)
        context = replace(self._context(), stdin=stdin)
        self.scheduler.start(_run_when_ready(script, context), job, context.report)

    def _interrupt(self) -> None:
        jobs = [job for job in self.scheduler.jobs() if job.terminal == self._terminal]
        if self._unfinished:
            self._unfinished = ""
        elif self._foreground:
            job_control.interrupt(self.scheduler, self._foreground)
        elif jobs:
            job = jobs[-1]
            job_control.interrupt(self.scheduler, job)
            if job.terminal == UNNAMED:
                self.transcript.add("hint", f"Stopped job {job.number}: {job.text}")

    def _suspend(self) -> None:
        job = self._latest_job()
        if job is None:
            self.transcript.add("hint", "No command is running, so there is nothing to freeze.")
            return
        for task in self.scheduler.tasks_of(job):
            task.is_stopped = True
        if job is self._foreground:
            self._leave_foreground(job)
        self.transcript.add("hint", f"The command is frozen until {key_for(job, RESUME)}.")

    def _resume(self) -> None:
        job = self._latest_job(is_frozen=True)
        if job is None:
            self.transcript.add("error", "fg: no command is frozen")
            return
        for task in self.scheduler.tasks_of(job):
            task.is_stopped = False
        job.foreground_until = self.scheduler.world.now + job_control.FOREGROUND_MS
        stdin = self._saved_inputs.pop(job, Reader(Pipe()))
        self._enter_foreground(job, stdin)

    # -- the foreground -------------------------------------------------------------------------

    def _enter_foreground(self, job: Job, stdin: Reader) -> None:
        self._foreground = job
        self._input = stdin
        self._idle_since = None

    def _leave_foreground(self, job: Job) -> None:
        """Set the foreground job aside, with its input, until `fg` or `_return_to_input`."""
        self._saved_inputs[job] = self._input
        self._foreground = None

    def _return_to_input(self) -> None:
        """Once the foreground is free, give it to the latest job that still waits for input."""
        for job, reader in reversed(list(self._saved_inputs.items())):
            tasks = self.scheduler.tasks_of(job)
            if not tasks:
                del self._saved_inputs[job]
            elif self._foreground is None and reader.is_waiting and not tasks[0].is_stopped:
                self._foreground = job
                self._input = self._saved_inputs.pop(job)

    def _update_foreground(self, world: World) -> None:
        """Free the foreground if its job has ended, has run for too long, or only waits."""
        job = self._foreground
        if job is None or self._input.is_waiting:
            return
        if not self.scheduler.tasks_of(job):
            self._foreground = None
            return
        if not self.scheduler.is_idle(job):
            self._idle_since = None
        elif self._idle_since is None:
            self._idle_since = world.now
        if world.now >= job.foreground_until or self._has_idled_enough(world):
            self._foreground = None
            self._input.pipe.is_closed = True
            self.transcript.add("hint", _background_hint(job))

    def _has_idled_enough(self, world: World) -> bool:
        if self._idle_since is None:
            return False
        return is_settled(world) or world.now >= self._idle_since + IDLE_MS


def _run_when_ready(script: Script, context: Context) -> Steps[int]:
    """Run a script. If it may send the run's first request, wait for a leader beforehand."""
    scheduler = context.scheduler
    if etcdctl_lines.mentions_etcdctl(script) and not scheduler.world.clients.last_id:
        yield Wait(
            until=lambda: world_queries.has_leader(scheduler.world),
            deadline=scheduler.world.now + FIRST_ELECTION_MS,
        )
    return (yield from run_script(script, context))


def _background_hint(job: Job) -> str:
    if job.terminal == UNNAMED:
        return hints.job_hint(job)
    stop = key_for(job, INTERRUPT)
    return f"The command keeps {job.terminal}'s terminal until it ends. {stop} stops it."
