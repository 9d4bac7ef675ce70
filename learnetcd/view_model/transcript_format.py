"""The text of a transcript: what people type in their terminals, and what they see.

    Ann$ etcdctl watch msg       a command in Ann's terminal; a bare `$` is the reader's own
    Bob$ etcdctl del msg
    1                            its output, in which `…` stands for any text within a line
    Ann: DELETE                  later output of another terminal
    Ann$ ^C                      a key
    > put x 1                    a line of input for the latest command
    # Stop the member.           a comment

An ID in the output stands for whichever ID is really printed, there and from then on.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import permutations
from typing import Literal

OWN_TERMINAL = "You"
"""The name of the terminal whose prompt is a bare `$`."""
INPUT = "> "
NAME = r"[A-Za-z][A-Za-z0-9_-]{0,15}"
COMMAND = re.compile(rf"({NAME})?\$ (.*)", re.S)
MEMBER_TERMINAL = re.compile(r"m[1-9]")
"""The name of a terminal in which a real member runs."""
ID = re.compile(
    r"\b(?!8e9e05c52164694d|cdf818194e3a8c32)"
    r"(?=\d*[a-f])"  # at least one letter, so that a long decimal number is not an ID
    r"[0-9a-f]{15,16}\b"
)
"""A lease, member or cluster ID, other than the two that every etcd with default settings has."""
UNORDERED = re.compile(r"\b(member list|endpoint health|lease list)\b")
"""The commands that print their lines in an order that differs from run to run."""
MAX_UNORDERED_LINES = 5


@dataclass(slots=True)
class Step:
    """Something that a person types, and the output that follows it."""

    kind: Literal["command", "input", "comment"]
    terminal: str
    text: str
    output: dict[str, list[str]] = field(default_factory=dict)
    """The lines that each terminal prints."""

    @property
    def line(self) -> str:
        """The step on one line, without the `$ ` of the reader's own terminal."""
        if self.kind == "input":
            return INPUT + self.text
        is_named = self.kind == "command" and self.terminal != OWN_TERMINAL
        return f"{self.terminal}$ {self.text}" if is_named else self.text


def parse_steps(text: str, earlier_terminals: Iterable[str] = ()) -> list[Step]:
    """Split a transcript into steps. It may show output of terminals that earlier ones opened."""
    steps: list[Step] = []
    terminal = OWN_TERMINAL
    names = {OWN_TERMINAL, *earlier_terminals}
    unwrapped = re.sub(r" +\\\n *", " ", text)  # a backslash continues a line, as in a shell
    for line in unwrapped.splitlines():
        label, colon, rest = line.partition(":")
        if command := COMMAND.fullmatch(line):
            terminal = command[1] or OWN_TERMINAL
            names.add(terminal)
            steps.append(Step("command", terminal, command[2]))
        elif f"{line} ".startswith(INPUT):  # the space lets a bare `>` be an empty input
            steps.append(Step("input", terminal, line[len(INPUT) :]))
        elif line.startswith("# "):
            steps.append(Step("comment", terminal, line))
        elif not steps:
            continue
        elif colon and label in names:
            steps[-1].output.setdefault(label, []).append(rest[1:])  # skip the space after `:`
        else:
            steps[-1].output.setdefault(terminal, []).append(line)
    return steps


def with_real_ids(text: str, ids: Mapping[str, str]) -> str:
    """Replace the IDs of a transcript by those that were really printed."""
    return ID.sub(lambda match: ids.get(match[0], match[0]), text)


def match_output(
    expected: Sequence[str], printed: str, ids: Mapping[str, str], command: str = ""
) -> dict[str, str] | None:
    """Return `ids` and the IDs that `printed` adds to them, or None if it is not as expected.

    Empty lines are ignored, as are the repetitions of a keep-alive's message. If `…` is all that
    is expected, the command may print nothing.
    """
    wanted = _significant_lines(expected)
    lines = _significant_lines(printed.splitlines())
    if wanted == ["…"] and not lines:
        return {**ids}
    if len(wanted) != len(lines):
        return None
    pattern = _output_pattern(wanted, ids)
    orders: Iterable[Sequence[str]] = [lines]
    if UNORDERED.search(command) and len(lines) <= MAX_UNORDERED_LINES:
        orders = permutations(lines)
    for order in orders:
        if match := re.fullmatch(pattern, "\n".join(order)):
            new_ids = {name.removeprefix("_"): real for name, real in match.groupdict().items()}
            return {**ids, **new_ids}
    return None


def _output_pattern(lines: Sequence[str], ids: Mapping[str, str]) -> str:
    """A regular expression for the lines, which captures each new ID in a group named `_ID`."""
    captured: set[str] = set()

    def id_pattern(match: re.Match[str]) -> str:
        placeholder = match[0]
        if placeholder in ids:
            return f"[ 0]*{ids[placeholder].lstrip('0')}"  # etcdctl pads some IDs
        if placeholder in captured:
            return f" *(?P=_{placeholder})"
        captured.add(placeholder)
        return f" *(?P<_{placeholder}>[0-9a-f]{{1,16}})"

    parts = "\n".join(lines).split("…")
    return ".*".join(ID.sub(id_pattern, re.escape(part)) for part in parts)


def _significant_lines(lines: Iterable[str]) -> list[str]:
    kept: list[str] = []
    for line in lines:
        is_repeated_keep_alive = " keepalived with " in line and kept[-1:] == [line]
        if line and not is_repeated_keep_alive:
            kept.append(line)
    return kept
