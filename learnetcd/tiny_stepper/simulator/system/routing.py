"""Which disk a call is for. The path decides: only the data directories are simulated."""

import os
import re
from collections.abc import Callable
from pathlib import PurePath
from typing import Any

from learnetcd.tiny_stepper.simulator.system import calls
from learnetcd.tiny_stepper.simulator.system.disk import DATA_ROOT

DATA_PATH = re.compile(rf"{re.escape(DATA_ROOT)}(/S\d(/.*)?)?")
PATH_KEYWORDS = ("path", "file", "filename", "name", "pathname", "root_dir", "top", "src", "dst")


def is_simulated(file: Any) -> bool:  # noqa: ANN401 (whatever the code has passed)
    """Whether a path, a descriptor or an open file is on the simulated disk."""
    if isinstance(file, str | PurePath):
        # A WAL syncs the parents of its directory, up to the root.
        return str(file) == os.sep or bool(DATA_PATH.fullmatch(calls.abspath(file)))
    descriptor = file.fileno() if hasattr(file, "fileno") else file
    return isinstance(descriptor, int) and descriptor >= calls.FIRST_DESCRIPTOR


def routed(simulated: Callable[..., Any], real: Callable[..., Any]) -> Callable[..., Any]:
    """Combine two versions of a function whose first argument, and perhaps second, is a file."""

    def call(*arguments: object, **options: object) -> object:
        files = [*arguments[:1], *(options[name] for name in PATH_KEYWORDS if name in options)]
        files += [value for name, value in options.items() if name.endswith("dir_fd")]
        files += [second for second in arguments[1:2] if isinstance(second, str | PurePath)]
        function = simulated if any(map(is_simulated, files)) else real
        return function(*arguments, **options)

    return call
