"""Extras: the command that installs the optional dependencies of a feature.

    install_command("tls")     in a clone      /venv/bin/python -m pip install -e '/src[tls]'
                          from a wheel    /venv/bin/python -m pip install 'cryptography>=42'

learnetcd is not on a package index, so the command never asks an installer for it by name: that
would fail, or install an unrelated package. `pyproject.toml` lists the extras.
"""

import re
import sys
from importlib.util import find_spec
from pathlib import Path

from learnetcd.platforms import shell_command

REPOSITORY_ROOT = Path(__file__).parents[1]
"""The root of the repository, if learnetcd runs from a clone."""


def install_command(extra: str) -> str:
    """Return the shell command that installs an extra into the running environment."""
    return shell_command(*detect_install_command(), *install_arguments(extra))


def detect_install_command() -> list[str]:
    """Return the install command that manages this environment."""
    environment = Path(sys.prefix)
    if (environment / "pipx_metadata.json").exists():
        return ["pipx", "runpip", environment.name, "install"]
    if find_spec("pip"):
        return [sys.executable, "-m", "pip", "install"]
    return ["uv", "pip", "install", "--python", sys.executable]


def install_arguments(extra: str) -> list[str]:
    """Name the clone if there is one, and otherwise the packages that the extra consists of."""
    if (REPOSITORY_ROOT / "packaging/build_hook.py").is_file():
        return ["-e", f"{REPOSITORY_ROOT}[{extra}]"]
    return requirements(extra) or [f".[{extra}]"]


def requirements(extra: str) -> list[str]:
    """Return the requirements of an extra; none if learnetcd was copied instead of installed."""
    from importlib import metadata  # slow to import, and needed only for an error message

    try:
        declared = metadata.requires("learnetcd") or []
    except metadata.PackageNotFoundError:
        return []
    marker = re.compile(rf"""extra == ['"]{re.escape(extra)}['"]""")
    return [line.partition(";")[0].strip() for line in declared if marker.search(line)]
