"""Type a transcript into real shells, one for each terminal, and compare what they print.

A transcript says nothing about waiting, so `Typist` does what a person would. It waits for the
expected output, and after a fault it repeats a command until the cluster has recovered.
"""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from tempfile import mkdtemp

from learnetcd.view_model.transcript_format import Step, match_output, parse_steps, with_real_ids
from tests.oracle.members import Members
from tests.support.processes import environment, is_asleep
from tests.support.waiting import TIMEOUT_S, WaitTimeoutError, wait_until

SHELL = """trap : INT
while IFS= read -r -d '' typed <&{commands}; do eval "$typed"; echo $? >> "{exit_codes}"; done
"""
SIGNALS = {"^C": signal.SIGINT, "^Z": signal.SIGSTOP, "fg": signal.SIGCONT}
BLOCKS = re.compile(r"etcdctl\b[^|>&]* (watch|lock|elect|txn|keep-alive)\b(?!.*(--once|[|<>&]))")
"""The commands that may keep their terminal."""
ONLY_READS = re.compile(
    r"(etcdctl\b.* (get|endpoint|list|timetolive)|learnetcd ctl cluster-health"
    r"|grep|cat|ls|curl(?!.* -[dX]))\b"
)
LOG_LINE = re.compile(r'^(\{"level":|\d{4}-\d\d-\d\d[ T]\d\d:).*\n', re.M)


class MismatchError(Exception):
    """A terminal shows something other than the transcript."""


class Terminal:
    """A shell, and what its latest command has printed and should print."""

    def __init__(self, name: str, folder: Path, endpoint: str) -> None:
        self.name, self.command = name, ""
        self.expected: list[str] = []
        self.is_frozen = self.was_interrupted = False
        streams = Path(mkdtemp(prefix=".terminal-", dir=folder))
        self._files = [streams / kind for kind in ("out", "err", "exit-codes")]
        self._offsets = [0, 0, 0]
        programs = folder / ".bin", Path(sys.executable).parent, os.environ["PATH"]
        variables = {
            "PATH": os.pathsep.join(map(str, programs)),
            "PYTHONPATH": os.pathsep.join(sys.path),
            "ETCDCTL_ENDPOINTS": endpoint,
        }
        commands, self._commands = os.pipe()
        script = SHELL.format(commands=commands, exit_codes=self._files[2])
        self._files[2].touch()
        with self._files[0].open("ab") as out, self._files[1].open("ab") as err:
            self._shell = subprocess.Popen(
                ["env", "--default-signal=INT", "bash", "-c", script],
                stdin=subprocess.PIPE,
                stdout=out,
                stderr=err,
                cwd=folder,
                env=environment() | variables,
                pass_fds=[commands],
                start_new_session=True,
            )
        os.close(commands)

    def start(self, command: str) -> None:
        self.command, self.was_interrupted = command, False
        self._offsets = [file.stat().st_size for file in self._files]
        os.write(self._commands, f"{command}\0".encode())

    def type_input(self, line: str) -> None:
        assert self._shell.stdin is not None
        os.write(self._shell.stdin.fileno(), f"{line}\n".encode())

    def press(self, key: str) -> None:
        self.is_frozen = key == "^Z"
        self.was_interrupted |= key == "^C"
        os.killpg(self._shell.pid, SIGNALS[key])

    def close(self) -> None:
        os.killpg(self._shell.pid, signal.SIGKILL)
        os.close(self._commands)
        self._shell.communicate()

    def read(self) -> tuple[str, str, int | None]:
        """The command's stdout, its stderr without log lines, and its exit code if it has ended."""
        code, err, out = (  # the exit code first, so that the output is complete if there is one
            file.read_bytes()[offset:].decode(errors="replace").replace("\r", "")
            for file, offset in zip(self._files[::-1], self._offsets[::-1], strict=True)
        )
        return out, LOG_LINE.sub("", err), int(code) if code else None

    @property
    def is_running(self) -> bool:
        return bool(self.command) and self.read()[2] is None

    def is_asleep(self) -> bool:
        return is_asleep(self._shell.pid)


class Typist:
    """The terminals of one reader, which stay open from block to block."""

    def __init__(self, members: Members, folder: Path, patience_s: float = TIMEOUT_S) -> None:
        self._members, self._folder, self._patience_s = members, folder, patience_s
        self._terminals: dict[str, Terminal] = {}
        self._frozen: dict[str, Terminal] = {}
        """The shells that were frozen with their commands, and replaced for the next command."""
        self._ids: dict[str, str] = {}
        self._has_slept = False

    def close(self) -> None:
        for terminal in (*self._terminals.values(), *self._frozen.values()):
            terminal.close()

    def type_block(self, text: str) -> None:
        """Type a block. Raise `MismatchError` at the first output that is missing or extra."""
        for step in parse_steps(text, self._terminals):
            if step.kind == "comment":
                self._members.follow_comment(step.text)
            elif self._members.is_for_member(step):
                self._members.type(step)
                self._expect_in_other_terminals(step)
            else:
                self._type(step)
                self._expect_in_other_terminals(step)
        for terminal in self._terminals.values():
            if terminal.is_running:
                self._wait_until_idle(terminal)
            self._wait_for_output(terminal)

    def _type(self, step: Step) -> None:
        current = self._terminals.get(step.terminal)
        if current and current.is_frozen and step.text != "fg":
            self._frozen[step.terminal] = self._terminals.pop(step.terminal)
        elif current and step.text == "fg" and step.terminal in self._frozen:
            current.close()
            self._terminals[step.terminal] = self._frozen.pop(step.terminal)
        if step.terminal not in self._terminals:
            endpoint = self._members.with_real_ports("http://127.0.0.1:2379")
            self._terminals[step.terminal] = Terminal(step.terminal, self._folder, endpoint)
        terminal = self._terminals[step.terminal]
        text = self._members.with_real_ports(with_real_ids(step.text, self._ids))
        expected = step.output.get(step.terminal, [])
        if step.kind == "command" and text not in SIGNALS:
            self._wait_until_ended(terminal)
            self._wait_for_output(terminal)
            terminal.expected = [*expected]
            self._run(terminal, self._members.process_ids(text) + text)
            return
        if text == "^C":  # or it would cut off output that is on its way
            self._wait_until_idle(terminal)
        if not terminal.is_running:
            raise self._mismatch(terminal, f"has ended before `{step.text}`")
        if step.kind == "input":
            terminal.type_input(text)
        else:
            terminal.press(text)
        terminal.expected += expected
        if text == "^C":
            self._wait_until_ended(terminal)
        self._wait_until_idle(terminal)
        self._wait_for_output(terminal)

    def _run(self, terminal: Terminal, command: str) -> None:
        self._has_slept |= command.startswith("sleep ")

        def is_last_attempt() -> bool:
            terminal.start(command)
            if BLOCKS.search(command):
                self._wait_until_idle(terminal)
                return True
            self._wait_until_ended(terminal)
            return self._matches(terminal) or not self._may_repeat(terminal)

        self._wait(is_last_attempt, self._patience_s)
        self._wait_for_output(terminal)

    def _may_repeat(self, terminal: Terminal) -> bool:
        """Whether the cluster may still be catching up, and a person would simply try again."""
        has_failed = "Error: " in terminal.read()[1]
        should_fail = any(line.startswith("Error: ") for line in terminal.expected)
        is_harmless = ONLY_READS.match(terminal.command) or (has_failed and not should_fail)
        return bool(is_harmless) and (self._members.may_lag or self._has_slept)

    def _expect_in_other_terminals(self, step: Step) -> None:
        for name, terminal in self._terminals.items():
            if name != step.terminal:
                terminal.expected += step.output.get(name, [])
                self._wait_for_output(terminal)

    def _matches(self, terminal: Terminal) -> bool:
        out, err, exit_code = terminal.read()
        views = [out + err, err + out]
        if not exit_code or terminal.was_interrupted:
            views.append(out)  # without notices and progress reports
        elif "".join(terminal.expected).startswith("Error: "):
            views += err.splitlines()[-1:]
        for view in views if terminal.command else [""]:
            printed = self._members.with_documented_ports(view)
            ids = match_output(terminal.expected, printed, self._ids, terminal.command)
            if ids is not None and (exit_code is not None or view[-1:] in ("", "\n")):
                self._ids = ids
                return True
        return False

    def _wait_for_output(self, terminal: Terminal) -> None:
        self._wait(lambda: not terminal.is_running or self._matches(terminal), self._patience_s)
        if not self._matches(terminal):
            raise self._mismatch(terminal, "differs")

    def _wait_until_ended(self, terminal: Terminal) -> None:
        if terminal.is_frozen or not self._wait(lambda: not terminal.is_running, 2 * TIMEOUT_S):
            raise self._mismatch(terminal, "still has the terminal")

    def _wait_until_idle(self, terminal: Terminal) -> None:
        """Wait until a command has ended, or the members have seen what it has sent.

        A watch prints nothing when it is ready, and a lock nothing when it has joined the queue.
        Each needs a few round trips for that.
        """
        for _ in range(10):
            if terminal.is_running and not terminal.is_frozen:
                self._wait(terminal.is_asleep, TIMEOUT_S)
                self._members.round_trip()

    @staticmethod
    def _wait(condition: Callable[[], bool], seconds: float) -> bool:
        with suppress(WaitTimeoutError):
            return wait_until(condition, timeout_s=seconds)
        return False

    def _mismatch(self, terminal: Terminal, problem: str) -> MismatchError:
        out, err, _ = terminal.read()
        expected = "\n".join(terminal.expected)
        return MismatchError(
            f"{terminal.name}$ {terminal.command}\n{problem}; it says:\n{expected}\n"
            f"it printed:\n{self._members.with_documented_ports(out + err)}"
        )
