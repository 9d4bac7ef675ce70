"""A class's saved state: the position in the lecture, the elapsed time, and the vote counts.

    ~/.local/state/learnetcd/classes/election-20261224-101500.json

The presenter writes the record after each step. This lets a restarted lecture resume where it
left off, lets the notes in a second terminal follow along, and allows classes to be compared. The
record includes the lecture's text, so both terminals use the same version even if the file has
changed. It contains counts but no names.

A question's words are written before its vote opens. The votes that have arrived since the last
write are in the room's file, from which `read` takes them after a crash.
"""

import json
import os
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import asdict, dataclass, field, fields
from datetime import datetime
from pathlib import Path

import psutil
from platformdirs import user_state_path

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.class_vote import ClassVote
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.platforms import replace_file
from learnetcd.util.text import read_text
from learnetcd_lectures.room import Room

# The file extensions. Recordings are written by `class_recordings`.
RECORD = ".json"
RECORDING = ".recording"
ROOM = ".room"

CLOCK_ERROR_S = 1
"""Linux reports when a process started only to the second."""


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
    """Whether the lecturer has yet to end the class. This remains true after a crash."""
    pid: int = 0
    """The process that gives the lecture, until it exits."""
    is_over: bool = False
    """Whether the last part was reached."""
    page: str = ""
    """The address of the notes for a browser. It is secret, so the projector does not show it."""
    votes: dict[str, ClassVote] = field(default_factory=dict)
    """The votes, keyed by the question's line number, or by `removed N` once it has no line."""
    line: int = 0
    """The line of the part that the class sees, by which it is found again in an edited text."""
    is_at_answer: bool = False
    """Whether that part is an answer, which has the line of the part before it."""
    question_numbers: dict[str, int] = field(default_factory=dict)
    """The number under which the room has each question's votes, keyed like `votes`."""
    version: int = 1
    """An edit that takes away votes begins a new version, which gets recordings of its own."""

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

    @property
    def is_running(self) -> bool:
        """Whether a process is still giving this class."""
        if not self.pid:
            return False
        try:
            process = psutil.Process(self.pid)
            is_same = process.create_time() <= self.written + CLOCK_ERROR_S  # IDs are reused
            return is_same and process.status() != psutil.STATUS_ZOMBIE
        except psutil.Error:
            return False

    def take_counts(self, room: Room) -> bool:
        """Copy the counts of each question from the room, and return whether any has changed."""
        has_changed = False
        for key, number in self.question_numbers.items():
            if key in self.votes and room.was_answered(number):
                counts = list(room.counts_of(number))
                has_changed |= counts != self.votes[key].counts
                self.votes[key].counts = counts
        return has_changed

    def set_aside(self, key: str) -> None:
        """Leave a question's votes only to `--results`, so that it gets a new vote."""
        removed = f"removed {1 + sum(not other.isdecimal() for other in self.votes)}"
        self.votes[removed] = self.votes.pop(key)
        if key in self.question_numbers:
            self.question_numbers[removed] = self.question_numbers.pop(key)
        if any(self.votes[removed].counts):
            self.version += 1

    def write(self) -> None:
        """Set `written` to the current time, and write the file atomically."""
        self.written = time.time()
        self.path.parent.mkdir(parents=True, exist_ok=True)
        temporary = self.path.with_name(f"{self.path.name}.{os.getpid()}")
        temporary.touch(mode=0o600)  # it contains the secret URL of the notes
        with temporary.open("w", encoding="utf-8") as file:
            file.write(f"{json.dumps(asdict(self), indent=1)}\n")
            file.flush()
            os.fsync(file.fileno())
        replace_file(temporary, self.path)

    @staticmethod
    def read(path: Path) -> ClassRecord:
        """Read a record; raise `UserError` if the file is not a valid one."""
        try:
            data = parse_nested(json.loads, read_text(path, "class record"), path)
            votes = {line: ClassVote.from_dict(vote) for line, vote in data["votes"].items()}
            names = {declared.name for declared in fields(ClassRecord)}
            arguments = {name: value for name, value in data.items() if name in names}
            arguments["votes"] = votes
            record = ClassRecord(**arguments)
            record.check()
            room_file = path.with_suffix(ROOM)
            if record.is_open and not record.is_running and room_file.exists():
                with suppress(OSError, UserError):  # a corrupt room must not hide the record
                    record.take_counts(Room(room_file))
            return record
        except OSError as error:
            raise UserError(f"{path} cannot be read: {error.strerror}.") from None
        except ValueError, TypeError, KeyError, AttributeError:  # not JSON, or the wrong shape
            raise UserError(f"{path} is not a class record written by `learnetcd class`.") from None

    def check(self) -> None:
        """Raise `ValueError` if a field that was read from a file is invalid."""
        texts = (self.lecture, self.text, self.folder, self.began, self.page)
        times = (self.seconds, self.written)
        has_texts = all(isinstance(text, str) for text in texts)
        has_times = all(isinstance(seconds, int | float) for seconds in times)
        # isinstance would accept a bool.
        numbers = (self.place, self.pid, self.line, self.version, *self.question_numbers.values())
        has_numbers = all(type(number) is int and number >= 0 for number in numbers)
        if not (has_texts and has_times and has_numbers):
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
