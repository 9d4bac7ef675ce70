"""What a test needs to start Jupyter, with or without a browser."""

import os
import sys
from pathlib import Path

from tests.support.openers import ANY_STATUS_OPENER
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S, wait_until


def isolated_environment(folder: Path) -> dict[str, str]:
    """Nobody's settings, and a kernel that finds us."""
    kinds = ("CONFIG", "DATA", "RUNTIME")
    directories = {f"JUPYTER_{name}_DIR": str(folder / name.lower()) for name in kinds}
    directories |= {
        f"JUPYTERLAB_{name}_DIR": str(folder / name.lower()) for name in ("SETTINGS", "WORKSPACES")
    }
    path = os.pathsep.join([str(ROOT), *filter(None, sys.path)])
    return os.environ | directories | {"HOME": str(folder), "PYTHONPATH": path}


def wait_until_responding(url: str, timeout_s: float = TIMEOUT_S) -> None:
    def responds() -> bool:
        ANY_STATUS_OPENER.open(url, timeout=TIMEOUT_S).close()
        return True

    wait_until(responds, "JupyterLab does not start", ignoring=OSError, timeout_s=timeout_s)
