"""Runs `learnetcd ctl`: as a person does, or in this very process, which is 20 times as fast."""

import io
import os
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple
from unittest import mock

from learnetcd import cli
from learnetcd.etcd.etcdctl import endpoints, settings
from learnetcd.etcd.etcdctl.v3.settings import variable_of
from tests.etcd.etcdctl.player import ROOT
from tests.support.waiting import TIMEOUT_S

UNREACHABLE_URL = "http://127.0.0.1:1"
"""In place of the usual addresses: at those, this machine may have an etcd of its own."""

CTL = [sys.executable, "-m", "learnetcd", "ctl"]
PATIENT = {"ETCDCTL_COMMAND_TIMEOUT": f"{TIMEOUT_S}s"}
"""For the v3 API, whose commands otherwise give up after five seconds."""


class CommandResult(NamedTuple):
    code: int
    out: str
    err: str


def environment(**variables: str) -> dict[str, str]:
    inherited = {name: text for name, text in os.environ.items() if not name.startswith("ETCD")}
    return {**inherited, "PYTHONPATH": str(ROOT), **variables}


def run(*args: str, stdin: bytes = b"", **variables: str) -> CommandResult:
    """In this very process, with these variables."""
    if variables.get("ETCDCTL_API") == "3":
        variables = unless_given(PATIENT, args) | variables
    code, out, err = run_in_process([*CTL, *args], stdin, environment(**variables), 0)
    return CommandResult(code, out.decode(), err.decode())


def unless_given(defaults, args):
    """The variables whose flags are not among the arguments, with which they would conflict."""
    given = {variable_of(word[2:].partition("=")[0]) for word in args if word.startswith("--")}
    return {name: value for name, value in defaults.items() if name not in given}


def run_program(program: str, *args: str, **variables: str) -> CommandResult:
    """Run `learnetcd etcdctl` or `etcdutl` in this process, never against the default endpoint."""
    defaults = unless_given({"ETCDCTL_ENDPOINTS": UNREACHABLE_URL, **PATIENT}, args)
    command = [*CTL[:-1], program, *args]
    code, out, err = run_in_process(command, b"", environment(**defaults | variables), 0)
    return CommandResult(code, out.decode(), err.decode())


def run_as_subprocess(*args: str | bytes, stdin: bytes = b"", **variables: str) -> CommandResult:
    """In a process of its own, with these variables."""
    result = subprocess.run(
        [*CTL, *args],
        input=stdin,
        capture_output=True,
        env=environment(**variables),
        timeout=TIMEOUT_S,
        check=False,
    )
    return CommandResult(result.returncode, result.stdout.decode(), result.stderr.decode())


def interrupt(process: subprocess.Popen) -> None:
    """Press Ctrl+C, and wait until the process has exited.

    Python runs a handler only between two instructions, so a signal that arrives just as a blocking
    read begins has no effect until the next one. A user would press Ctrl+C a second time.
    """
    for _ in range(2):
        process.send_signal(signal.SIGINT)
        with suppress(subprocess.TimeoutExpired):
            process.wait(TIMEOUT_S)
            return
    process.kill()
    process.wait()
    raise AssertionError(f"Ctrl+C did not stop {process.args}")


def run_in_process(
    command: Sequence[str], stdin: bytes, variables: Mapping[str, str], timeout_s: float
) -> tuple[int, bytes, bytes]:
    """The same as a process of its own, without a time limit, and patient on a busy machine."""
    out, err = io.BytesIO(), io.BytesIO()
    streams = {
        "stdin": io.TextIOWrapper(io.BytesIO(stdin)),
        "stdout": io.TextIOWrapper(out, write_through=True),
        "stderr": io.TextIOWrapper(err, write_through=True),
    }
    with (
        mock.patch.multiple(sys, **streams),
        mock.patch.dict(os.environ, variables, clear=True),
        mock.patch.object(endpoints, "DEFAULT", UNREACHABLE_URL),
        mock.patch.multiple(settings, TIMEOUT_S=TIMEOUT_S, TOTAL_TIMEOUT_S=TIMEOUT_S),
    ):
        code = cli.main(command[len(CTL) - 1 :])
        for stream in streams.values():
            stream.flush()
        return code, out.getvalue(), err.getvalue()
