r"""One bash that lives as long as a session's members, and is typed into through a pipe.

    bash.type("false")
    bash.type("echo $?")
    bash.take_output()       "1\n"

The shell is interactive, because such a shell survives Ctrl+C. It runs `PROMPT_COMMAND` whenever it
is ready for a line, without changing `$?`. Ours sources a file, and then creates another.

Left out: a terminal device, so that a program reads even a password from its standard input, and
job control, so that background jobs stay in the shell's process group.
"""

import os
import re
import select
import shlex
import signal
import subprocess
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from learnetcd.util import platforms

COMMAND = ("bash", "--norc", "--noediting", "+H", "+o", "history", "-i")
TIMEOUT_S = 30
POLL_S = 0.01
INTERRUPTS = 10
"""How often Ctrl+C is pressed, once a second, before the shell is killed."""
MAX_OUTPUT_BYTES = 20_000
PIPE_BYTES = 1 << 16
NO_TERMINAL = re.compile(r"bash: \[.*\] tcsetattr: .*\n")
"""What bash says when a signal has ended a program, and there is no device to reset."""
SETUP = """\
_before_prompt() {{
    local options=${{-//[^aeux]/}}
    set +aeux
    source {state}/prepare
    PS1= PS2=
    [[ -d {state} ]] || command mkdir {state}
    : >| {state}/ready
    set -$options
}}; readonly PROMPT_COMMAND='{{ _before_prompt; }} > /dev/null 2>&1'; set -a +m
"""


class Bash:
    """A running shell. Its standard output and error are one stream."""

    def __init__(self, folder: Path, state: Path, environment: Mapping[str, str]) -> None:
        """Start in `folder`, and keep the shell's own files in `state`."""
        self._state = state
        self._output = b""
        self.process = subprocess.Popen(
            COMMAND,
            bufsize=0,
            cwd=folder,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            # A program that was started in the background ignores Ctrl+C, and so would its shell.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        self._write("prepare", b"")
        self._send(SETUP.format(state=shlex.quote(str(state))))
        self.wait(TIMEOUT_S)
        self._output = b""  # it has said that it has no job control

    @property
    def has_exited(self) -> bool:
        """Whether it has ended, for example by `exit`."""
        return self.process.poll() is not None

    def prepare(self, code: str) -> None:
        """Run code that the reader doesn't notice: it prints nothing, and leaves `$?` as it is."""
        self._write("prepare", os.fsencode(code))
        self._send("\n")
        self.wait(TIMEOUT_S)
        self._write("prepare", b"")

    def type(self, command: str, stdin: str = "") -> None:
        """Start a complete command. It can't read later commands, because it has its own input."""
        file = self._write("input", stdin.encode())
        self._send(f"{{ {command}\n}} < {shlex.quote(str(file))}\n")

    def wait(self, seconds: float, *, until_output: bool = False) -> bool:
        """Collect the output for a while, and return whether the command has ended."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not (until_output and self._output):
            if (self._state / "ready").exists() or self.has_exited:
                self._read(0)
                return True
            self._read(POLL_S)
        return False

    def interrupt(self) -> None:
        """Press Ctrl+C until the command has ended. If it doesn't end, kill the shell."""
        if self.wait(POLL_S):
            return
        for _ in range(INTERRUPTS):
            with suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGINT)
            if self.wait(1):
                return
        self.kill()

    def take_output(self) -> str:
        """Return what has been printed since the last call, also by background jobs."""
        output, self._output = self._output, b""
        text = NO_TERMINAL.sub("", output[:MAX_OUTPUT_BYTES].decode(errors="replace"))
        return f"{text}\n(The rest is not shown.)" if len(output) > MAX_OUTPUT_BYTES else text

    def kill(self) -> None:
        """Kill the shell and its jobs."""
        platforms.kill_process_tree(self.process)
        with self.process:  # this closes the pipes, and waits
            pass

    def _write(self, name: str, content: bytes) -> Path:
        self._state.mkdir(exist_ok=True)
        file = self._state / name
        file.unlink(missing_ok=True)  # a background job may still read the old one
        file.write_bytes(content)
        return file

    def _send(self, text: str) -> None:
        assert self.process.stdin is not None
        (self._state / "ready").unlink(missing_ok=True)
        # The locale may lack some of a command's characters, so it is always sent in UTF-8.
        with suppress(BrokenPipeError):
            self.process.stdin.write(text.encode(errors="surrogateescape"))

    def _read(self, seconds: float) -> None:
        assert self.process.stdout is not None
        if select.select([self.process.stdout], [], [], seconds)[0]:
            self._output += self.process.stdout.read(PIPE_BYTES)
            self._output = self._output[: MAX_OUTPUT_BYTES + 1]
