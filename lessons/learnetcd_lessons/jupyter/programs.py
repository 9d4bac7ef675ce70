"""Let a shell find `learnetcd`, `etcdctl` and `etcdutl`, without an activated environment.

Installing learnetcd adds neither `etcdctl` nor `etcdutl`, which would hide etcd's own everywhere.
"""

import os
import shlex
import sys
import sysconfig
from contextlib import suppress
from pathlib import Path

from platformdirs import user_cache_path

from learnetcd_lessons.grading import folder

SUBCOMMANDS = {"learnetcd": [], "etcdctl": ["etcdctl"], "etcdutl": ["etcdutl"]}


def search_path() -> str:
    """Return a `PATH` that begins with our commands and this Python's."""
    # Each installation has its own launchers, because several may share the cache.
    launchers = user_cache_path("learnetcd") / "bin" / folder.checksum(os.fsencode(sys.executable))
    with suppress(OSError):  # `learnetcd etcdctl` still works
        write_launchers(launchers)
    return os.pathsep.join([sysconfig.get_path("scripts"), str(launchers), *os.get_exec_path()])


def write_launchers(directory: Path) -> None:
    """Write a shell script for each command."""
    for name, subcommand in SUBCOMMANDS.items():
        command = shlex.join([sys.executable, "-m", "learnetcd", *subcommand])
        folder.write(directory / name, f'#!/bin/sh\nexec {command} "$@"\n')
        (directory / name).chmod(0o755)
