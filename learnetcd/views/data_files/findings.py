"""What all readers report: their progress, and damage together with what to do about it."""

from dataclasses import dataclass
from pathlib import Path
from typing import Literal

# Advice, which the report prints after "What to do:".
DISCARD_TORN_WRITE = (
    "Nothing. A crash interrupted this write before it was acknowledged, and etcd discards it at "
    "its next start. If etcd is running, the write may simply be in progress."
)
REPLACE_MEMBER = (
    "Keep a copy of the files, do not edit them, and check the disk. If the other members have a "
    "quorum, remove this member (`etcdctl member remove`), move its data directory away, and add "
    "it again. Otherwise, start a new cluster from the sound member or the backup that has the "
    "highest revision (`learnetcd lesson 19 --section Recovering`)."
)
USE_ANOTHER_BACKUP = (
    "Do not restore from this file. Copy it again, use another backup, or save a new one with "
    "`etcdctl snapshot save`."
)
SKIP_SNAPSHOT = (
    "Check the disk. etcd skips this file, and can start from another snapshot if the WAL reaches "
    "back to that one."
)
IGNORE_SNAPSHOT = "Check the disk. Since 3.7, etcd does not need .snap files to start."
KEEP_FILES = (
    "Change nothing because of this report. Try a newer learnetcd, read etcd's own log, and check "
    "a copy of the database with `etcdutl snapshot status` from the release that wrote it."
)


@dataclass(frozen=True, slots=True)
class Damage:
    """One problem in one file."""

    kind: Literal["torn write", "corruption", "missing data", "unused file", "unknown format"]
    path: Path
    offset: int | None
    reason: str
    advice: str = REPLACE_MEMBER
    symptom: str = ""
    """Part of etcd's error message, if this is known to keep it from starting."""

    @classmethod
    def undecodable(cls, path: Path, offset: int | None, what: str) -> Damage:
        """Report data that is intact but cannot be decoded, perhaps from a later release."""
        reason = f"{what} has a valid checksum, but learnetcd cannot decode it"
        return cls("unknown format", path, offset, reason, KEEP_FILES)

    @property
    def is_harmless(self) -> bool:
        """Whether etcd starts in spite of it, with all of its data."""
        return self.kind in ("torn write", "unused file")

    def __str__(self) -> str:
        """Return a sentence such as `Corruption in db, byte 4,096: ...`."""
        if self.kind == "unused file":
            return f"Corruption in the unused file {self.path.name}: {self.reason}."
        offset = "" if self.offset is None else f", byte {self.offset:,}"
        return f"{self.kind.capitalize()} in {self.path.name or self.path}{offset}: {self.reason}."


class ReadingProgress:
    """How far the reading is, for another thread to display."""

    def __init__(self) -> None:
        self.task = "Reading"
        self.fraction = 0.0

    def describe(self) -> str:
        """Return a status such as `Reading the WAL (40%)`."""
        return f"{self.task} ({min(self.fraction, 1):.0%})"
