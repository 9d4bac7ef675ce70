"""A class's saved state: the position in the lecture, the elapsed time, and the vote counts.

    ~/.local/state/learnetcd/classes/election-20261224-101500.json

The presenter view writes the record after each step. This lets a restarted lecture resume where it
left off, lets the notes in a second terminal follow along, and allows classes to be compared. The
record includes the lecture's text, so both terminals use the same version even if the file has
changed. It contains counts but no names.
"""

from __future__ import annotations

import json
import os
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import asdict, dataclass, field, fields
from datetime import datetime
from pathlib import Path

from platformdirs import user_state_path

from learnetcd.errors import UserError
from learnetcd.platforms import replace_file
from learnetcd.simulator.class_vote import ClassVote

# The file extensions. Recordings are written by `class_recordings`.
RECORD = ".json"
RECORDING = ".recording"

RESUME_WITHIN_S = 2 * 60 * 60
"""How long an unfinished class can be resumed. After that, the lecture starts over."""


@dataclass(slots=True)
class ClassRecord:
    """One class."""

    lecture: str
    """The name of the lecture."""
    text: str
    folder: str
    """The folder of the lecture, where its own scenes are."""
    began: str
    """The date and the time."""
    place: int = 0
    """The index of the part of the lecture that the class sees."""
    seconds: float = 0.0
    """The elapsed time when the record was written."""
    written: float = 0.0
    """The wall-clock time when the record was written."""
    is_away: bool = False
    """Whether the lecturer has left the lecture to show something else."""
    is_open: bool = True
    """Whether the presenter view is open."""
    is_over: bool = False
    """Whether the last part was reached."""
    page: str = ""
    """The address of the notes for a browser. It is secret, so the projector does not show it."""
    votes: dict[str, ClassVote] = field(default_factory=dict)
    """The votes, keyed by the question's line number in the lecture."""

    @staticmethod
    def new(lecture: str, text: str, folder: Path) -> ClassRecord:
        """A class that begins now."""
        began = datetime.now().isoformat(" ", "seconds")
        return ClassRecord(lecture, text, str(folder.resolve()), began)

    @property
    def path(self) -> Path:
        """The record's file, named LECTURE-YYYYMMDD-HHMMSS.json."""
        digits = "".join(character for character in self.began if character.isdigit())
        day, time_of_day = digits[:8], digits[8:]
        return records_folder() / f"{self.lecture}-{day}-{time_of_day}{RECORD}"

    def write(self) -> None:
        """Set `written` to the current time, and write the file atomically."""
        self.written = time.time()
        self.path.parent.mkdir(parents=True, exist_ok=True)
        temporary = self.path.with_name(f"{self.path.name}.{os.getpid()}")
        temporary.touch(mode=0o600)  # it contains the secret URL of the notes
        temporary.write_text(f"{json.dumps(asdict(self), indent=1)}\n", "utf-8")
        replace_file(temporary, self.path)

    @staticmethod
    def read(path: Path) -> ClassRecord:
        """Read a record; raise `UserError` if the file is not a valid one."""
        try:
            data = json.loads(path.read_text("utf-8"))
            votes = {line: ClassVote.from_dict(vote) for line, vote in data["votes"].items()}
            names = {declared.name for declared in fields(ClassRecord)}
            arguments = {name: value for name, value in data.items() if name in names}
            arguments["votes"] = votes
            record = ClassRecord(**arguments)
            record.check()
            return record
        except OSError as error:
            raise UserError(f"{path} cannot be read: {error.strerror}.") from None
        except (ValueError, TypeError, KeyError, AttributeError):  # not JSON, or the wrong shape
            raise UserError(f"{path} is not a class record written by `learnetcd class`.") from None

    def check(self) -> None:
        """Raise `ValueError` if a field that was read from a file is invalid."""
        texts = (self.lecture, self.text, self.folder, self.began, self.page)
        times = (self.seconds, self.written)
        has_texts = all(isinstance(text, str) for text in texts)
        has_times = all(isinstance(seconds, int | float) for seconds in times)
        has_place = type(self.place) is int and self.place >= 0  # isinstance would accept a bool
        if not (has_texts and has_times and has_place):
            raise ValueError("a field has the wrong type")


def records_folder() -> Path:
    """The folder of all records."""
    return user_state_path("learnetcd") / "classes"


def record_paths(lecture: str = "", kind: str = RECORD) -> Iterator[Path]:
    """The files with the extension `kind` of one lecture, or of all lectures; the latest first."""
    start_times = {}
    for path in records_folder().glob(f"*-*-*{kind}"):
        name, day, time_and_suffix = path.name.rsplit("-", 2)  # the name may contain dashes
        if not lecture or name == lecture:
            start_times[path] = (day, time_and_suffix)
    return iter(sorted(start_times, key=lambda path: start_times[path], reverse=True))


def read_records(paths: Iterable[Path]) -> Iterator[ClassRecord]:
    """Yield the records in these files, skipping corrupt ones so they do not hide the others."""
    for path in paths:
        with suppress(UserError):
            yield ClassRecord.read(path)


def find_unfinished(lecture: str, text: str) -> ClassRecord | None:
    """Return a recently interrupted class with the same lecture text, if there is one."""
    record = next(read_records(record_paths(lecture)), None)
    if record is None or record.is_over or record.text != text:
        return None
    return record if time.time() - record.written < RESUME_WITHIN_S else None
