"""`learnetcd ctl`: run the client, and return its exit code."""

from __future__ import annotations

import io
import os
import sys
from collections.abc import Sequence

from learnetcd.ctl.failures import CommandEnded, print_error
from learnetcd.text import bytes_to_text


def run(words: Sequence[str]) -> int:
    """Run the words after `learnetcd ctl`, and return the exit code."""
    if os.environ.get("ETCDCTL_API") == "3":
        from learnetcd.ctl.v3.line import execute
    else:
        from learnetcd.ctl.line import execute
    use_utf_8()
    try:
        execute([in_utf_8(word) for word in words])
    except CommandEnded as end:
        print_error(end.text)
        return end.exit_code
    return 0


def use_utf_8() -> None:
    """Write values as their original bytes, whatever the encoding of the terminal is."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="surrogateescape")


def in_utf_8(word: str) -> str:
    """Decode an argument as UTF-8; other bytes become surrogates."""
    return bytes_to_text(os.fsencode(word))
