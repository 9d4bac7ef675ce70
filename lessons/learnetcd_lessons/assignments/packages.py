"""The packages that the sandbox mounts, and that a grading service receives."""

from importlib.util import find_spec
from pathlib import Path

PACKAGES = ("learnetcd", "learnetcd_lessons", "learnetcd_tui")
"""The packages that grading needs. In a clone, the files around them stay hidden."""


def package_folders() -> list[Path]:
    """Return the folders of `PACKAGES`."""
    return [Path(spec.origin).parent for spec in map(find_spec, PACKAGES) if spec and spec.origin]
