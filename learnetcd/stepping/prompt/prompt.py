"""The prompt of a session: it runs the cluster until a typed line has had its effect."""

import json
from collections.abc import Iterator
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import completion
from learnetcd.stepping.prompt.cluster import faults
from learnetcd.stepping.prompt.follower import shell_at, shell_through
from learnetcd.stepping.prompt.shell.shell import PS1
from learnetcd.stepping.prompt.shell.streams import PromptLine
from learnetcd.stepping.prompt.terminals import END_OF_INPUT, INTERRUPT, SUSPEND, split_terminal
from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.decisions import Decision, Note, RunLine, TypeLine
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.simulator.world import World

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.editing import OpenFile

READING_MS = 1_500
"""In an incident, the time that passes after each command, while its user reads the output."""


class Prompt:
    """A command line for the cluster of a session."""

    def __init__(self, session: ReadableSession, *, is_program: bool = False) -> None:
        """Attach to a session, whose run may already contain typed lines."""
        self._is_program = is_program
        self.session = session
        self._typed: list[str] = []

    @property
    def is_available(self) -> bool:
        """Whether the cluster is simulated. Real members take the real etcdctl."""
        return isinstance(self.session, Session) and self.session.has_prompt

    def run(self, line: str) -> tuple[PromptLine, ...]:
        """Type one or more lines as one undoable move, and return what that adds to `lines`.

        The lines `^C`, `^Z` and `^D` stand for those keys. `Ann$ LINE` types in Ann's terminal.
        """
        if not self.is_available:
            raise UserError("The prompt needs a simulated cluster. Use etcdctl in a terminal.")
        session = self.session.full()
        with session.lock:
            history = session.history
            transcript = shell_at(history, history.timeline.step).transcript
            known = len(transcript.lines)
            typed = line.replace("\r\n", "\n").split("\n")
            session.execute_each(
                decision
                for text in typed
                for decision in _plan_line(history, text, self._is_program)
            )
            for text in typed:
                self._remember(text)
            return tuple(transcript.lines[known:])

    def enter(self, line: str) -> None:
        """Run a line that was typed under a picture, where it may also be a scene command."""
        session = self.session.full()
        timeline = session.history.timeline
        needs_shell = self.is_available and faults.needs_shell(line, timeline.world)
        if session.history.is_incident and faults.is_fault(line.split()):
            needs_shell = True  # the debrief reviews only the shell's lines
        if needs_shell or self.ps1 != PS1 or not faults.is_scene_command(line):
            self.run(line)
            return
        self._remember(line)
        try:
            session.act(line, YOU, records_text=True)
        except UserError as error:
            session.execute_each([Note.for_command(line, error=str(error))])

    def lines(self) -> tuple[PromptLine, ...]:
        """The transcript up to the current step."""
        return self.lines_at()

    def lines_at(
        self, step: int | None = None, *, with_cleared: bool = False
    ) -> tuple[PromptLine, ...]:
        """The transcript up to any step of this branch, or else up to the current one."""
        if not self.is_available:
            return ()
        session = self.session.full()
        with session.lock:
            if step is None:
                step = session.history.timeline.step
            transcript = shell_through(session.history, step).transcript
            return transcript.up_to(step, with_cleared=with_cleared)

    @property
    def ps1(self) -> str:
        """What precedes the cursor: `$ `, or what an unfinished command asks for."""
        if not self.is_available:
            return PS1
        session = self.session.full()
        with session.lock:
            step = session.history.timeline.step
            return shell_through(session.history, step).ps1_at(step)

    @property
    def open_file(self) -> OpenFile | None:
        """The file that the latest line has opened with `vi` or `nano`, for a view's text box."""
        session = self.session.full()
        if not (self.is_available and session.history.timeline.world.node):
            return None
        with session.lock:
            shell = shell_at(session.history, session.history.timeline.step)
            node = shell.scheduler.node
            if node and node.open_file and node.open_file.step in shell.line_steps[-1]:
                return node.open_file
            return None

    @property
    def history(self) -> tuple[str, ...]:
        """The typed lines, oldest first. Rewinding does not remove any."""
        return tuple(self._typed)

    def complete(self, text: str) -> tuple[str, ...]:
        """The whole lines that complete the last word of `text`."""
        if not self.is_available:
            return ()
        session = self.session.full()
        terminal, command = split_terminal(text)
        with session.lock:
            timeline = session.history.timeline
            shell = shell_at(session.history, timeline.step)
            tree = shell.preview_files(timeline.world, terminal or "")
            lines = completion.complete(command, timeline.world, tree)
        return tuple(text.removesuffix(command) + line for line in lines)

    def _remember(self, line: str) -> None:
        """Add a line to `history`, unless it is empty, a control key, or the same as the last."""
        if line.strip() not in ("", INTERRUPT, SUSPEND, END_OF_INPUT, *self._typed[-1:]):
            self._typed.append(line)


def _plan_line(history: History, line: str, is_program: bool) -> Iterator[Decision]:
    """Yield the decisions that a line causes. Each is executed before the next is computed."""
    timeline = history.timeline
    kind = RunLine if is_program and timeline.setup.follows_etcd else TypeLine
    yield kind(json.dumps(line))
    until_ms = None
    while True:
        shell = shell_at(history, timeline.step)
        world = timeline.world
        wake_at = shell.wake_at()
        if not shell.is_running_line:
            if until_ms is None:  # the line has just ended
                until_ms = world.now + READING_MS
            if not history.is_incident or shell.is_reading or world.now >= until_ms:
                return
            if wake_at is None or until_ms < wake_at:
                wake_at = until_ms
        decision = shell.scheduler.wanted_decision() or _next_decision(world, wake_at)
        if decision is None:
            return
        yield decision


def _next_decision(world: World, wake_at: int | None) -> Decision | None:
    if wake_at is None:
        return world.next_decision()
    return calls.next_decision(world, wake_at)
