"""An assignment: the teacher's file, with the points, the students and a secret seed.

    title = "Homework 1"
    seed = "5f0c..."
    students = ["ann", "bob"]

    [points]
    3.vote = 10
    predict.elections = 5

Everything that varies by student is derived from the seed and the student's name with an HMAC, so
nothing else has to be stored, and a student's folder reveals nothing about the seed.
"""

import hmac
import secrets
import tomllib
import unicodedata
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.platforms import shell_command
from learnetcd.util.text import read_text
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.assignments.roster import Roster, is_valid_name, read_roster
from learnetcd_lessons.content.chapter import (
    label_of,
    title_of,
)
from learnetcd_lessons.content.chapter.ids import id_in_assignment

SETTINGS = ("title", "seed", "install", "students", "partial_credit")
TEMPLATE = """\
# Keep this file from your students: with the seed, they could compute each other's questions.
title = "Homework 1"
seed = "{seed}"

# User names or email addresses, or a file: students = "roster.csv". Each student gets a folder.
students = ["ann", "bob"]

# A stage of the Raft lab earns points for each test that passes. Otherwise, it earns all or none.
partial_credit = true

# For a GitHub Actions workflow in each folder, say where pip can get your version of learnetcd.
# install = "git+https://example.edu/learnetcd.git@COMMIT"

# `learnetcd lesson list` has the exercises. The predictions that vary by student are
# {topics}.
[points]
predict.elections = 5
predict.votes = 5
3.split_vote = 2
3.vote = 5
3.two_leaders = 3
"""


@dataclass(frozen=True, slots=True)
class Assignment:
    """The contents of an assignment's file."""

    points: Mapping[str, float] = field(default_factory=dict)
    """The weight of each exercise, by its ID."""
    title: str = "Assignment"
    seed: str = ""
    """The secret. Without one, all students get the same exercises."""
    students: tuple[str, ...] = ()
    install: str = ""
    """What `pip install` needs in order to install learnetcd."""
    partial_credit: bool = False
    """Whether a stage of the lab earns points for each test that passes."""
    roster: Roster = field(default_factory=Roster)
    """What a roster says about the students; empty if the file lists them itself."""

    def personal_seed(self, student: str, purpose: str) -> int:
        """Return a number that depends on the secret, the student and its purpose."""
        message = f"{student}\n{purpose}".encode(errors="replace")
        digest = hmac.digest(self.seed.encode(), message, "sha256")
        return int.from_bytes(digest[:16])

    def fault_seed(self, student: str) -> str:
        """Return the seed of a student's own fault schedules, or "" if nothing varies."""
        if not self.seed:
            return ""
        return str(1_000 + self.personal_seed(student, "faults") % 10**6)


def exercise_title(id_: str) -> str:
    """Return the title of anything that can be assigned."""
    return TOPICS[id_].title if id_ in TOPICS else title_of(id_)


def exercise_label(id_: str) -> str:
    """Return the label that students see, such as `1.a` for the ID `1.5`."""
    return id_ if id_ in TOPICS else label_of(id_)


def exercise_heading(id_: str) -> str:
    """Return an exercise's title, and then its label."""
    return f"{exercise_title(id_)} [{exercise_label(id_)}]"


def template() -> str:
    """Return the text of a new assignment, with a new seed."""
    return TEMPLATE.format(seed=secrets.token_hex(16), topics=", ".join(TOPICS))


def read_assignment(path: Path) -> Assignment:
    """Read and validate a file; raise `UserError` if it is invalid."""
    try:
        settings = parse_nested(tomllib.loads, read_text(path, "assignment"), "The file")
        return parse_assignment(settings, path.parent)
    except FileNotFoundError:
        raise UserError(
            f"{path} does not exist. "
            f"Create it with `learnetcd lesson assign --new {shell_command(path)}`."
        ) from None
    except tomllib.TOMLDecodeError as error:
        raise UserError(f"{path} is not valid TOML: {error}.") from None
    except UserError as error:
        raise UserError(f"{path}: {error}") from None


def parse_assignment(data: dict[str, object], directory: Path) -> Assignment:
    """Validate the settings of an assignment. The path of a roster is relative to `directory`."""
    if unknown := [name for name in data if name not in (*SETTINGS, "points")]:
        raise unknown_name_error("setting", unknown[0], (*SETTINGS, "points"))
    title = text_setting(data, "title") or "Assignment"
    seed = text_setting(data, "seed")
    install = text_setting(data, "install")
    points = _points_setting(data)
    personal = [id_ for id_ in points if id_ in TOPICS]
    if personal and not seed:
        raise UserError(f'{personal[0]} needs a secret. Add: seed = "{secrets.token_hex(16)}"')
    partial_credit = data.get("partial_credit", False)
    if not isinstance(partial_credit, bool):
        raise UserError(f"Expected true or false for partial_credit, found {partial_credit!r}.")
    listed = data.get("students", [])
    if isinstance(listed, str):
        roster = read_roster(directory / listed)
        students = parse_students(list(roster.students))
    else:
        roster = Roster()
        students = parse_students(listed)
    return Assignment(points, title, seed, students, install, partial_credit, roster)


def text_setting(data: dict[str, object], name: str) -> str:
    """Return a setting that must be one line of text, or "" if it is not set."""
    text = data.get(name, "")
    if not isinstance(text, str) or not text.isprintable():
        raise UserError(f"Expected one line of text in quotes for {name}, found {text!r}.")
    return text


def _points_setting(data: dict[str, object]) -> dict[str, float]:
    """Return the weights in the section [points], by exercise ID."""
    points = dict[str, float]()
    for id_, weight in parse_points(data.get("points")):
        # An exercise can appear twice, such as by its name and by its label.
        if points.setdefault(id_, weight) != weight:
            raise UserError(f"{exercise_label(id_)} is listed twice, with different points.")
    if not points:
        raise UserError("Expected a section [points] with lines such as `3.vote = 10`.")
    return points


def parse_points(table: object, prefix: str = "") -> Iterator[tuple[str, float]]:
    """Yield IDs and weights. TOML reads `3.vote = 10` as a table 3 with a key `vote`."""
    if not isinstance(table, dict):
        return
    for key, value in table.items():
        id_ = f"{prefix}{key}".lower()
        if isinstance(value, dict):
            yield from parse_points(value, f"{id_}.")
        elif id_ in SETTINGS:
            raise UserError(f"Move the setting {id_} above the line [points].")
        elif type(value) not in (int, float) or not 0 <= value <= 10**6:
            raise UserError(f"Expected 0 or more points for {id_}, found {value!r}.")
        elif id_ in TOPICS:
            yield id_, value
        else:
            yield id_in_assignment(id_, TOPICS), value


def parse_students(names: object) -> tuple[str, ...]:
    """Validate the students' names, which become the names of folders."""
    if not isinstance(names, list):
        raise UserError(f'Expected ["ann", "bob"] or "roster.csv" for students, found {names!r}.')
    students = dict[str, str]()
    for entry in names:
        name = str(entry) if type(entry) is int else entry  # a student ID needs no quotes
        if not isinstance(name, str) or not is_valid_name(name):
            raise UserError(f"Expected a user name or an email address, found {name!r}.")
        # Some file systems ignore case, and the way in which an accent is encoded.
        folded = unicodedata.normalize("NFC", name).casefold()
        if folded in students:
            raise UserError(f"The student {name} is listed twice.")
        students[folded] = name
    return tuple(students.values())
