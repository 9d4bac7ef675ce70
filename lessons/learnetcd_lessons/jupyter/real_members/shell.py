r"""Run the lines of a terminal session, each to its end, next to real members.

    $ etcdctl put x 1        a command for bash; the `$` is optional
    > put x 1                a line of input for that command
    $ ^C                     ends that command, such as a watch, soon after its first output
    m1$ ^\                   a key in a member's terminal: ^C, ^\, ^Z or fg
    m1$ learnetcd serve      starts that member again

Left out: commands that keep running beside later ones. The simulated prompt has those.
"""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator
from itertools import pairwise, takewhile

from learnetcd.errors import UserError
from learnetcd.student_code.subprocess_run import run_isolated
from learnetcd.util.transcript_format import (
    COMMAND,
    MEMBER_TERMINAL,
    OWN_TERMINAL,
    Step,
    match_output,
    parse_steps,
    with_real_ids,
)
from learnetcd_lessons.checks.servers import environment
from learnetcd_lessons.jupyter.programs import write_launchers
from learnetcd_lessons.jupyter.real_members.members import KEYS, Members

COMMAND_TIMEOUT_S = 30
MAX_OUTPUT_CHARS = 20_000
STARTS_MEMBER = re.compile(r"(?:etcd|learnetcd serve|learnetcd cluster(?: --member m\d)?)( .*|$)")
SCRIPT = """\
set -a
source "$1"
default_endpoint=$2
: "${ETCDCTL_ENDPOINTS:=$default_endpoint}"
learnetcd() (
    # etcdctl warns if it gets both the flag and the variable.
    if [[ $* == *--endpoints* && $ETCDCTL_ENDPOINTS == "$default_endpoint" ]]; then
        unset ETCDCTL_ENDPOINTS
    fi
    command learnetcd "$@"
)
etcdctl() { learnetcd etcdctl "$@"; }
eval "$3"
{ export -p; printf 'cd %q\\n' "$PWD"; } > "$1"
"""
"""Runs the command $3 with the default endpoint $2. The file $1 keeps the shell's state."""
UNTIL_INTERRUPTED = """\
printed=$(mktemp)
eval {command} > "$printed" 2>&1 &
until [[ -s $printed || $SECONDS -ge 20 ]]; do sleep 0.2; done
sleep 1
cat "$printed"
rm "$printed"
"""
"""Waits for a command's output, however slow the machine is. The command ends with the shell."""


class Shell:
    """The reader's terminal, and those of the members."""

    def __init__(self, members: Members) -> None:
        self.members = members
        self.ids: dict[str, str] = {}
        """The real ID for each one in the chapter's text."""
        self._state_file = members.folder / ".shell"
        self._state_file.touch()
        launchers = members.folder / ".bin"
        write_launchers(launchers)
        path = os.pathsep.join([str(launchers), *os.get_exec_path()])
        self._environment = environment() | {"PATH": path}

    def run(self, commands: str, transcript: str = "") -> Iterator[str]:
        """Yield each line, and then its output. The chapter's `transcript` has the IDs to match."""
        steps = _parse(commands)
        interrupted = {
            index for index, pair in enumerate(pairwise(steps)) if _is_interrupted(*pair)
        }
        for index, step in enumerate(steps):
            if step.kind != "command":
                continue
            self.members.keep_alive()
            inputs = list(takewhile(lambda later: later.kind == "input", steps[index + 1 :]))
            command = with_real_ids(step.text, self.ids)
            prompt = "$" if step.terminal == OWN_TERMINAL else f"{step.terminal}$"
            yield f"{prompt} {command}"
            yield from (line.line for line in inputs)
            if index - 1 in interrupted:
                continue  # this is the ^C
            if index in interrupted:
                command = UNTIL_INTERRUPTED.format(command=shlex.quote(command))
            output = self._execute(step.terminal, self.members.with_real_ports(command), inputs)
            output = self.members.with_documented_ports(output).rstrip()
            self._learn_ids(step, output, transcript)
            if output:
                yield output
            yield from self.members.election_news()

    def _execute(self, terminal: str, command: str, inputs: list[Step]) -> str:
        start = STARTS_MEMBER.match(command)
        if not start and command not in KEYS:
            return self._run_in_bash(command, "".join(f"{line.text}\n" for line in inputs))
        if not MEMBER_TERMINAL.fullmatch(terminal):
            raise UserError(f"This line needs a member's terminal, as in: m1$ {command}")
        if not start:
            return self.members.press(terminal, command)
        try:
            flags = shlex.split(start[1])
        except ValueError as error:
            raise UserError(f"Cannot read the flags of {terminal}: {error}.") from None
        return self.members.start(terminal, flags)

    def _run_in_bash(self, command: str, stdin: str) -> str:
        arguments = [str(self._state_file), self.members.client_url("m1"), command]
        result = run_isolated(
            ["bash", "-c", SCRIPT, "bash", *arguments],
            COMMAND_TIMEOUT_S,
            self.members.folder,
            self._environment,
            stdin.encode(),
        )
        output = result.printed
        if len(output) > MAX_OUTPUT_CHARS:
            output = f"{output[:MAX_OUTPUT_CHARS]}\n(The rest is not shown.)\n"
        if result.code is None:
            output += f"(Stopped after {COMMAND_TIMEOUT_S} s: a cell runs one command at a time.)"
        return output

    def _learn_ids(self, step: Step, output: str, transcript: str) -> None:
        for documented in parse_steps(transcript):
            if documented.text == step.text:
                expected = documented.output.get(documented.terminal, [])
                self.ids |= match_output(expected, output, self.ids, step.text) or {}


def _is_interrupted(step: Step, following: Step) -> bool:
    """Whether a step is a client's command, and the next one is Ctrl+C in its terminal."""
    if MEMBER_TERMINAL.fullmatch(step.terminal) or STARTS_MEMBER.match(step.text):
        return False
    return following.terminal == step.terminal and following.text == "^C"


def _parse(commands: str) -> list[Step]:
    """Split a cell's text into steps. Unlike in a transcript, a bare line is a command."""
    unwrapped = re.sub(r" +\\\n *", " ", commands)
    lines = []
    for line in filter(None, map(str.strip, unwrapped.splitlines())):
        has_prompt = COMMAND.match(line) or line.startswith((">", "#"))
        lines.append(line if has_prompt else f"$ {line}")
    return parse_steps("\n".join(lines))
