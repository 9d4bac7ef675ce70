"""Files that only their owner can read, because they may hold secrets or a real server's values."""

import os
from pathlib import Path

PRIVATE_FILE = 0o600


def open_privately(path: str, flags: int) -> int:
    """An `opener` for the built-in `open` that creates files accessible only to their owner."""
    return os.open(path, flags, PRIVATE_FILE)


def make_private(path: Path) -> None:
    """Create an empty private file, or restrict an existing one, before it is written."""
    if path.is_file():
        path.chmod(PRIVATE_FILE)
    elif not path.exists():  # a device, such as /dev/stdout, stays as it is
        path.touch(PRIVATE_FILE)
