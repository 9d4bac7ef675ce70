"""The limits on what users bring: files, share codes and tables of logs.

    SHARED_STEPS.check(len(decisions), "This share code")
    data = parse_nested(json.loads, text, "progress.json")

Each limit is far above ordinary use. It turns a wrong file, such as a video in place of a roster,
into a quick error instead of a long wait. `docs/limits.md` has one row for each limit.

Left out: the limits of etcd's protocols and file formats, which are next to their parsers.
"""

from collections.abc import Callable
from typing import NamedTuple

from learnetcd.errors import UserError

MB = 1_000_000
MIB = 1 << 20


class Limit(NamedTuple):
    """The largest size of one kind of input."""

    subject: str
    maximum: int
    unit: str = "bytes"
    advice: str = "Check that it is the right file."

    def __str__(self) -> str:
        """The maximum with its unit, such as `10 MB`."""
        if self.unit != "bytes":
            return f"{self.maximum:,} {self.unit}"
        if self.maximum % MB:
            return f"{self.maximum // MIB:,} MiB"
        return f"{self.maximum // MB:,} MB"

    def check(self, size: int, name: object) -> None:
        """Raise `UserError` if the input with this name is too large."""
        if size > self.maximum:
            raise self.error(name)

    def error(self, name: object) -> UserError:
        """The error for an input that is over this limit."""
        return UserError(f"{name} is over the limit of {self} for {self.subject}. {self.advice}")


RECORDING = Limit("a recording", 1_200 * MB)
"""A server stops recording once it has written 1 GiB."""
KUBECTL_RECORDING = Limit("an unpacked recording of kubectl", 20 * MB)
SAVED_WORK = Limit("a file of saved work", 200 * MB)
ROSTER = Limit("a roster", 50 * MB)
PICTURE = Limit("a picture", 10 * MB, advice="Scale it down to about 2,000 pixels across.")
TEXT_FILE = Limit("a text file", 10 * MB)

FILE_LIMITS = {
    "recording": RECORDING,
    "room": RECORDING,  # the log of a class's votes
    "run": RECORDING,
    "answer": SAVED_WORK,  # it may be a recording
    "certificate": SAVED_WORK,
    "class record": SAVED_WORK,
    "progress file": SAVED_WORK,
    "solution": SAVED_WORK,
    "roster": ROSTER,
    "picture": PICTURE,
}
"""The limit for each `kind` of `text.read_text`. Any other kind is a `TEXT_FILE`."""

_SAVE = "Save the run as a recording instead."
SHARED_STEPS = Limit("a share code", 1_000_000, "steps", _SAVE)
SHARED_BYTES = Limit("an unpacked share code", 200 * MB, advice=_SAVE)

TABLE = Limit("a table of logs", 5_000, "characters", "Keep only the names and the logs.")
TABLE_LOG = Limit(
    "a log in a table", 30, "entries", "Leave out some of the entries that all members share."
)
EXPRESSION = Limit("an expression", 200, "characters", "Write a shorter one.")
MANIFEST = Limit("YAML at the prompt", 50_000, "characters")
NESTING = Limit("nesting", 100, "levels", "Check its brackets.")
MISTAKES = Limit("one report", 100, "mistakes", "The rest of the file was not read.")

SUBMISSION = Limit("an unpacked submission", 64 * MIB)
SUBMITTED_ARCHIVE = Limit("an archive in a submission", 2_048 * MIB)
SUBMITTED_FILE = Limit("a file in a submission", 4 * MIB)
SUBMITTED_FOLDERS = Limit("folders in a submission", 16, "levels")
SUBMITTED_ARCHIVES = Limit("archives in a submission", 3, "levels")


def parse_nested[Document](parse: Callable[[str], Document], text: str, name: object) -> Document:
    """Parse JSON or TOML, and check its `NESTING` before any other code walks the result."""
    try:
        document = parse(text)
    except RecursionError:
        raise NESTING.error(name) from None
    level: list[object] = [document]
    for _ in range(NESTING.maximum):
        level = [child for value in level for child in _children(value)]
    if any(isinstance(value, dict | list) for value in level):
        raise NESTING.error(name)
    return document


def _children(value: object) -> list[object]:
    if isinstance(value, dict):
        return list(value.values())
    return value if isinstance(value, list) else []
