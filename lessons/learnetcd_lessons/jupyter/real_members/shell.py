"""Run a cell's commands in bash, next to real members.

All cells and all prompts of a session share one bash, so `m1$` sees a variable that `$` has set.
A member itself always starts in the session's folder, so that it finds its data again after a `cd`.
"""

import re
import shlex
import time
from collections.abc import Iterator
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.view_model.transcript_format import (
    INPUT,
    match_output,
    parse_steps,
    with_real_ids,
)
from learnetcd_lessons.jupyter.real_members import other_programs
from learnetcd_lessons.jupyter.real_members.bash import TIMEOUT_S, Bash
from learnetcd_lessons.jupyter.real_members.cell_commands import Command, parse_cell
from learnetcd_lessons.jupyter.real_members.launchers import START_FILE_VARIABLE, take_start
from learnetcd_lessons.jupyter.real_members.members import KEYS, Members

FIRST_OUTPUT_TIMEOUT_S = 20
"""How long `^C` waits for its command to print something, however slow the machine is."""
STARTS_MEMBER = re.compile(r"(etcd|learnetcd serve|learnetcd cluster)(\s|$)")
ASKS_FOR_TEXT = re.compile(r"\s--?(h|help|version)\b")
VARIABLES = """
export {start_file_variable}={start_file}
# It has m1's spare port, because the printed one would lead other programs to the reader's etcd.
export ETCDCTL_ENDPOINTS=${{ETCDCTL_ENDPOINTS:-{preset}}}
"""


class Shell:
    """The reader's terminal, and those of the members."""

    def __init__(self, members: Members) -> None:
        self.members = members
        self.ids: dict[str, str] = {}
        """The real ID for each one in the chapter's text."""
        self._state = members.folder / ".shell"
        self._state.mkdir()
        self._links = members.folder / ".programs"
        other_programs.write_wrapper(self._links, members.launcher_directory, members.spare_ports)

    def run(self, text: str, transcript: str = "") -> Iterator[str]:
        """Yield each command, and then its output. The chapter's `transcript` has IDs to match."""
        commands = parse_cell(text)
        for command in commands:
            _check_terminal(command)
        self._close_exited_bash()
        for command in commands:
            self.members.keep_alive()
            typed = with_real_ids(command.text, self.ids)
            yield f"{command.prompt} {typed}"
            yield from (INPUT + line for line in command.inputs)
            output = self._execute(command, typed).rstrip()
            self._learn_ids(command, output, transcript)
            if output:
                yield output
            yield from self.members.election_lines()
            if command.is_interrupted:
                yield f"{command.prompt} ^C"
            if self._close_exited_bash():
                yield "(The shell has exited, which ends this cell. The next cell gets a new one.)"
                return

    def _execute(self, command: Command, typed: str) -> str:
        if typed in KEYS:
            return self.members.press(command.terminal, typed)
        if not typed.strip() or typed.lstrip().startswith("#"):
            return ""
        output = self._run_in_bash(command, typed)
        if start := take_start(self._state / "start"):
            if STARTS_MEMBER.match(typed):
                # The terminals share variables, so it would get those meant for another member.
                start = replace(start, environment=self.members.environment())
            output += self.members.start(command.terminal, start)
        return output

    def _run_in_bash(self, command: Command, typed: str) -> str:
        if not self.members.shells:
            environment = self.members.environment()
            self.members.shells.append(Bash(self.members.folder, self._state, environment))
            self.members.keep_alive()
        (bash,) = self.members.shells
        try:
            bash.prepare(self._preparation(command, typed))
            bash.type(typed, "".join(f"{line}\n" for line in command.inputs))
            if command.is_interrupted:
                bash.wait(FIRST_OUTPUT_TIMEOUT_S, until_output=True)
            elif typed.rstrip().endswith("&"):
                time.sleep(1)  # as a person would, so that a watch sees the next line's write
            has_ended = bash.wait(1 if command.is_interrupted else TIMEOUT_S)
        except BaseException:  # the reader has interrupted the kernel
            bash.interrupt()
            bash.take_output()
            raise
        if not has_ended:
            bash.interrupt()
        output = bash.take_output()
        if has_ended or command.is_interrupted:
            return output
        note = f"(Stopped after {TIMEOUT_S} s. To keep a command running, end it with &.)"
        return f"{output.rstrip()}\n{note}".lstrip("\n")

    def _preparation(self, command: Command, typed: str) -> str:
        start_file = str(self._state / "start") if command.is_for_member else ""
        variables = VARIABLES.format(
            start_file_variable=START_FILE_VARIABLE,
            start_file=shlex.quote(start_file),
            preset=shlex.quote(self.members.spare_url("m1")),
        )
        return variables + other_programs.wrap_programs(typed, self._links, self.members.launchers)

    def _close_exited_bash(self) -> bool:
        """If the shell has exited, kill the jobs that it has left, and return True."""
        shells = self.members.shells
        if not shells or not shells[0].has_exited:
            return False
        shells.pop().kill()
        self.members.keep_alive()
        return True

    def _learn_ids(self, command: Command, output: str, transcript: str) -> None:
        for documented in parse_steps(transcript):
            if documented.text.split() == command.text.replace("\\\n", "").split():
                expected = documented.output.get(documented.terminal, [])
                self.ids |= match_output(expected, output, self.ids, documented.text) or {}


def _check_terminal(command: Command) -> None:
    """Reject a member's command in the reader's terminal, which it would block."""
    starts_member = STARTS_MEMBER.match(command.text) and not ASKS_FOR_TEXT.search(command.text)
    if (starts_member or command.text in KEYS) and not command.is_for_member:
        raise UserError(f"This line needs a member's terminal, as in: m1$ {command.text}")
