"""Recognize an exercise's file that a release wrote, even if its text has since been reworded.

python -m learnetcd_lessons.authoring.record_stubs      adds today's files to the list
"""

from functools import cache
from hashlib import sha256
from pathlib import Path

FINGERPRINTS_FILE = Path(__file__).with_suffix(".txt")


def was_released(id_: str, contents: bytes) -> bool:
    """Whether a release handed out exactly this file, or this cell, for an exercise."""
    return fingerprint(id_, contents) in known_fingerprints()


def fingerprint(id_: str, contents: bytes) -> str:
    """A line of the list."""
    return f"{id_} {sha256(contents).hexdigest()[:16]}"


@cache
def known_fingerprints() -> frozenset[str]:
    """All lines of the list."""
    return frozenset(FINGERPRINTS_FILE.read_text(encoding="utf-8").splitlines())
