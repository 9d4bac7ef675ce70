"""What differs between Unix (Linux, macOS), Windows and a browser.

    require_unix("Running real members")      raises `NeedsUnixError` on Windows

Simulated clusters run everywhere. Real members, the teacher's grader and the benchmarks need Unix.
"""

import os
import sys

from learnetcd.errors import UserError

IS_UNIX = sys.platform != "emscripten" and hasattr(os, "fork")
"""Whether Unix's processes and signals exist. Tests hide them to run Windows' code on Linux."""


class NeedsUnixError(UserError):
    """A feature is not available on Windows or in a browser."""


def require_unix(activity: str) -> None:
    """Raise `NeedsUnixError` unless this is Unix. `activity` is the subject of its message."""
    if not IS_UNIX:
        raise NeedsUnixError(f"{activity} needs Linux, macOS or, on Windows, WSL.")
