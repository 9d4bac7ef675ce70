"""`learnetcd ctl`, `etcdctl` and `etcdutl`: run the client, and return its exit code.

The v2 and v3 clients are imported on demand, so that a command loads only the one that it uses.
"""

import io
import os
import sys
from collections.abc import Callable, Sequence

from learnetcd.etcd.etcdctl.failures import CommandEnded, print_error
from learnetcd.util.text import bytes_to_text

USE_V2 = "To run v2 commands as they are, use `ETCDCTL_API=2 learnetcd ctl`.\n"


def run(args: Sequence[str]) -> int:
    """Run the words after `learnetcd ctl`, and return the exit code."""
    if os.environ.get("ETCDCTL_API") == "3":  # how the etcdctl of etcd 3.3 selects the v3 API
        return run_v3("ctl", args)
    from learnetcd.etcd.etcdctl.line import execute

    return run_command_line(execute, args)


def run_etcdctl(args: Sequence[str]) -> int:
    """Run the words after `learnetcd etcdctl`, and return the exit code."""
    if (api := os.environ.get("ETCDCTL_API", "3")) not in ("3", ""):
        print_error(
            f"Warning: ETCDCTL_API={api} has no effect, because etcdctl 3.6 has only the v3 API. "
            "For v2, use `learnetcd ctl`.\n"
        )
    return run_v3("etcdctl", args)


def run_etcdutl(args: Sequence[str]) -> int:
    """Run the words after `learnetcd etcdutl`, and return the exit code."""
    return run_v3("etcdutl", args)


def run_v3(program: str, args: Sequence[str]) -> int:
    """Run one of the programs that have the v3 verbs."""
    from learnetcd.etcd.etcdctl.v3.hints import is_meant_for_v2
    from learnetcd.etcd.etcdctl.v3.line import execute
    from learnetcd.etcd.etcdctl.v3.programs import PROGRAMS

    def execute_with_hint(words: list[str]) -> None:
        try:
            execute(words, program=PROGRAMS[program])
        except CommandEnded as end:
            if program != "etcdutl" and is_meant_for_v2(words, end.text):
                raise CommandEnded(end.exit_code, end.text + USE_V2) from None
            raise

    return run_command_line(execute_with_hint, args)


def run_command_line(execute: Callable[[list[str]], None], args: Sequence[str]) -> int:
    """Run a command line, and print its error if it fails."""
    use_utf_8()
    try:
        execute([bytes_to_text(os.fsencode(arg)) for arg in args])  # as UTF-8, in any locale
    except CommandEnded as end:
        print_error(end.text)
        return end.exit_code
    return 0


def use_utf_8() -> None:
    """Write values as their original bytes, whatever the encoding of the terminal is."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="surrogateescape")
