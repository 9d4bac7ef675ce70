"""Run a cell's commands in bash, each to its end, next to real members.

Each command gets a new bash, which loads the variables, functions and working directory that the
last one saved. All terminals share those. A member itself always starts in the session's folder, so
that it finds its data again after a `cd`.

Left out: commands that keep running beside later ones. The simulated prompt has those.
"""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.student_code.subprocess_run import run_isolated
from learnetcd.util.transcript_format import (
    INPUT,
    match_output,
    parse_steps,
    with_real_ids,
)
from learnetcd_lessons.jupyter.real_members import other_programs
from learnetcd_lessons.jupyter.real_members.cell_commands import Command, parse_cell
from learnetcd_lessons.jupyter.real_members.launchers import START_FILE_VARIABLE, take_start
from learnetcd_lessons.jupyter.real_members.members import KEYS, Members

COMMAND_TIMEOUT_S = 30
MAX_OUTPUT_CHARS = 20_000
STARTS_MEMBER = re.compile(r"(etcd|learnetcd serve|learnetcd cluster)(\s|$)")
ASKS_FOR_TEXT = re.compile(r"\s--?(h|help|version)\b")
SETUP = """\
_state={state}
source "$_state/variables"
# Even after a change to PATH, the launchers' names must not find the machine's own programs.
[[ $PATH == {launchers}:* ]] || PATH={launchers}:$PATH
{functions}
{port_functions}
source "$_state/programs"
_save() {{
    unset {start_file_variable}
    unset -f -- "${{_wrapped[@]}}" _replace_ports _keeps_ports _with_spare_ports
    {{ export -p; declare -f; printf 'cd %q' "$PWD"; }} > "$_state/variables"
}}
trap '_save 2> /dev/null' EXIT
set -a
# It has m1's spare port, because the printed one would lead other programs to the reader's etcd.
ETCDCTL_ENDPOINTS=${{ETCDCTL_ENDPOINTS:-{preset}}}
"""
"""Loads the terminals' state, and saves it when the shell exits."""
UNTIL_INTERRUPTED = """\
eval {command} > {file} 2>&1 &
until [[ -s {file} || $SECONDS -ge 20 ]]; do sleep 0.2; done
sleep 1
cat {file}
rm {file}
"""
"""Waits for a command's output, however slow the machine is. The command ends with the shell."""


class Shell:
    """The reader's terminal, and those of the members."""

    def __init__(self, members: Members) -> None:
        self.members = members
        self.ids: dict[str, str] = {}
        """The real ID for each one in the chapter's text."""
        self._state = members.folder / ".shell"
        self._state.mkdir()
        (self._state / "variables").touch()
        setup = SETUP.format(
            state=shlex.quote(str(self._state)),
            launchers=shlex.quote(str(members.launcher_directory)),
            functions="\n".join(
                f'{path.name}() {{ {shlex.quote(str(path))} "$@"; }}' for path in members.launchers
            ),
            port_functions=other_programs.shell_functions(members.spare_ports),
            start_file_variable=START_FILE_VARIABLE,
            preset=shlex.quote(members.spare_url("m1")),
        )
        (self._state / "setup").write_bytes(os.fsencode(setup))

    def run(self, text: str, transcript: str = "") -> Iterator[str]:
        """Yield each command, and then its output. The chapter's `transcript` has IDs to match."""
        commands = parse_cell(text)
        for command in commands:
            _check_terminal(command)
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

    def _execute(self, command: Command, typed: str) -> str:
        if typed in KEYS:
            return self.members.press(command.terminal, typed)
        variables = (self._state / "variables").read_text("utf-8", "replace")
        wrappers = other_programs.wrap_programs(typed, variables, self.members.spare_ports)
        (self._state / "programs").write_text(wrappers, "utf-8")
        if command.is_interrupted:
            file = shlex.quote(str(self._state / "printed"))
            typed = UNTIL_INTERRUPTED.format(command=shlex.quote(typed), file=file)
        output = self._run_in_bash(command, typed)
        if start := take_start(self._state / "start"):
            if STARTS_MEMBER.match(typed):
                # The terminals share variables, so it would get those meant for another member.
                start = replace(start, environment=self.members.environment())
            output += self.members.start(command.terminal, start)
        return output

    def _run_in_bash(self, command: Command, typed: str) -> str:
        environment = self.members.environment()
        if command.is_for_member:
            environment[START_FILE_VARIABLE] = str(self._state / "start")
        # The command shares the first line, so that bash's errors have its own line numbers.
        # It is passed in UTF-8 whatever the locale, which may lack some of its characters.
        script = f"source {shlex.quote(str(self._state / 'setup'))}; "
        script += os.fsdecode(typed.encode())
        stdin = "".join(f"{line}\n" for line in command.inputs).encode()
        result = run_isolated(
            ["bash", "-c", script], COMMAND_TIMEOUT_S, self.members.folder, environment, stdin
        )
        output = result.printed
        if len(output) > MAX_OUTPUT_CHARS:
            output = f"{output[:MAX_OUTPUT_CHARS]}\n(The rest is not shown.)\n"
        if result.code is None:
            output += f"(Stopped after {COMMAND_TIMEOUT_S} s: a cell runs one command at a time.)"
        return output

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
