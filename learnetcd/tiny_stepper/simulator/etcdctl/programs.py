"""The programs that `lock`, `watch` and `exec-watch` can run. No real one ever starts.

>>> run_program(["sh", "-c", "echo got $KEY; false"], {"KEY": "x"}, print, sleep=print)
got x
1
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.simulator.etcdctl.shell import Shell
from learnetcd.util.shell.syntax import ShellError

SUPPORTED = "Only echo, env, sleep SECONDS, true, false and `sh -c` with those are simulated."
SECONDS = re.compile(r"[0-9]{1,6}(\.[0-9]+)?")


def run_program(
    command: Sequence[str],
    variables: Mapping[str, str],
    write_line: Callable[[str], object],
    sleep: Callable[[float], object],
) -> int:
    """Return the exit code, or raise `UserError` if the program is not simulated."""
    match command:
        case ["echo", *words]:
            write_line(" ".join(words))
        case ["env" | "printenv"]:
            for name, value in variables.items():
                write_line(f"{name}={value}")
        case ["sleep", seconds] if SECONDS.fullmatch(seconds):
            sleep(float(seconds))
        case ["true"]:
            pass
        case ["false"]:
            return 1
        case ["sh" | "bash" | "/bin/sh" | "/bin/bash", "-c", script]:
            exit_code = 0
            for words, needs_success in _commands(script, variables):
                if not (needs_success and exit_code):
                    exit_code = run_program(words, variables, write_line, sleep)
            return exit_code
        case _:
            raise UserError(f"`{' '.join(command)}` cannot run here. {SUPPORTED}")
    return 0


def check_program(command: Sequence[str]) -> None:
    """Raise `UserError` now, rather than when the lock has been taken."""
    run_program(command, {}, write_line=lambda _: None, sleep=lambda _: None)


def _commands(script: str, variables: Mapping[str, str]) -> Iterator[tuple[list[str], bool]]:
    shell = Shell(script, variables)
    try:
        for command in shell.commands():
            yield command.words, shell.operator == "&&"
    except UserError, ShellError:
        raise UserError(f"`{script}` cannot run here. {SUPPORTED}") from None
