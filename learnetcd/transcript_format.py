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

from __future__ import annotations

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
ID = re.compile(r"\b(?!8e9e05c52164694d|cdf818194e3a8c32)(?=\d*[a-f])[0-9a-f]{15,16}\b")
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
    terminal, names = OWN_TERMINAL, {OWN_TERMINAL, *earlier_terminals}
    for line in re.sub(r" +\\\n *", " ", text).splitlines():
        label, colon, rest = line.partition(":")
        if command := COMMAND.fullmatch(line):
            terminal = command[1] or OWN_TERMINAL
            names.add(terminal)
            steps.append(Step("command", terminal, command[2]))
        elif f"{line} ".startswith(INPUT):
            steps.append(Step("input", terminal, line[2:]))
        elif line.startswith("# "):
            steps.append(Step("comment", terminal, line))
        elif steps:
            name, printed = (label, rest[1:]) if colon and label in names else (terminal, line)
            steps[-1].output.setdefault(name, []).append(printed)
    return steps


def with_real_ids(text: str, ids: Mapping[str, str]) -> str:
    """Replace the IDs of a transcript by those that were really printed."""
    return ID.sub(lambda found: ids.get(found[0], found[0]), text)


def match_output(
    expected: Sequence[str], printed: str, ids: Mapping[str, str], command: str = ""
) -> dict[str, str] | None:
    """Return `ids` and the IDs that `printed` adds to them, or None if it is not as expected.

    Empty lines are ignored, as are the repetitions of a keep-alive's message. If `…` is all that
    is expected, the command may print nothing.
    """
    wanted, lines = _significant_lines(expected), _significant_lines(printed.splitlines())
    if wanted == ["…"] and not lines:
        return {**ids}
    if len(wanted) != len(lines):
        return None
    groups: set[str] = set()

    def id_pattern(found: re.Match[str]) -> str:
        if found[0] in ids:
            return f"[ 0]*{ids[found[0]].lstrip('0')}"  # etcdctl pads some IDs
        is_repeated = found[0] in groups
        groups.add(found[0])
        return f" *(?P=_{found[0]})" if is_repeated else f" *(?P<_{found[0]}>[0-9a-f]{{1,16}})"

    parts = "\n".join(wanted).split("…")
    pattern = ".*".join(ID.sub(id_pattern, re.escape(part)) for part in parts)
    is_unordered = UNORDERED.search(command) and len(lines) <= MAX_UNORDERED_LINES
    for order in permutations(lines) if is_unordered else [tuple(lines)]:
        if found := re.fullmatch(pattern, "\n".join(order)):
            return {**ids, **{name[1:]: real for name, real in found.groupdict().items()}}
    return None


def _significant_lines(lines: Iterable[str]) -> list[str]:
    kept: list[str] = []
    for line in lines:
        if line and not (" keepalived with " in line and kept[-1:] == [line]):
            kept.append(line)
    return kept
