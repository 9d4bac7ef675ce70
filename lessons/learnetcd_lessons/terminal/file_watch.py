"""Wait until the learner saves a file or presses a key.

    Not yet: 3.2 Split vote
    In term 1 a candidate may still win: S3 has its vote left.

    Watching 2_split_vote.txt.   [Enter] check again   [h] hint   [n] next   [q] quit

This module polls the file five times per second. Polling works on every platform and file system,
including network drives and containers that provide no change notifications.

Left out: single keystrokes without Enter. Reading whole lines also works through a pipe.
"""

import os
import sys
from pathlib import Path

from learnetcd.util.platforms import wait_for_input
from learnetcd_lessons.grading.folder import RECORDING_SUFFIX

POLL_INTERVAL_S = 0.2


def file_signature(path: Path) -> tuple[int, int]:
    """A value that changes whenever the file, or its recording, is saved."""
    newest = 0
    size = 0
    # A program's recording is no solution: its check writes it, which must not cause another.
    files = [path] if path.suffix == ".py" else [path, path.with_suffix(RECORDING_SUFFIX)]
    for file in files:
        try:
            stat = file.stat()
        except OSError:  # there is none, or an editor is replacing it
            continue
        newest = max(newest, stat.st_mtime_ns)
        size += stat.st_size
    return newest, size


def wait(path: Path, before: tuple[int, int]) -> str:
    """Wait, and return "saved", or the line that was typed ("q" at the end of the input).

    `before` is the file's signature from before its last check, during which it may be saved.
    """
    while True:
        if wait_for_input(POLL_INTERVAL_S):
            line = os.read(sys.stdin.fileno(), 1024).decode(errors="replace")
            return line.strip().lower() if line else "q"
        if file_signature(path) != before:
            return "saved"
