"""An edit of one file of the tiny edition: its line in a lecture, its result and its listing."""

import ast
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from difflib import get_close_matches, ndiff
from textwrap import dedent

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.tiny_stepper.frontends.scenarios.purposes import functions
from learnetcd.tiny_stepper.frontends.scenarios.v3.etcd_bugs import ETCD_BUGS
from learnetcd.util.edits import released_texts
from learnetcd_lectures.figures.image import Image
from learnetcd_lectures.figures.listing import NOTHING, draw_listing

FORMS = {
    "delete": "delete: `and up_to_date` in raft.py",
    "replace": "replace: `>= self.quorum` with `>= 1` in raft.py",
}
LINE = re.compile(
    r"`(?P<old>[^`]+)`(?: with `(?P<new>[^`]+)`)? in `?(?P<file>[^`\s:]+)(?::(?P<place>[\w.]+))?`?"
)
MAX_LINES = 15
"""Of a longer function, only so many lines around the edit are shown."""
GAP = "..."
MAX_COLUMNS = 110
"""In a longer line, the new code goes below the old, or the type would be too small."""


@dataclass(frozen=True, slots=True)
class Edit:
    """A `delete:` or `replace:` line, and the `scenario:` line that follows it, or a `bug:`."""

    number: int
    file: str
    """Its path within `learnetcd/tiny/`."""
    old: str
    new: str
    scenario: str = ""
    place: str = ""
    """A function or a line's number, if the code occurs more than once."""
    history: tuple[str, ...] = ()
    """Of the bug in etcd that it repeats."""

    @staticmethod
    def read(number: int, keyword: str, value: str) -> Edit:
        """Parse what follows the keyword."""
        if keyword == "bug":
            if value not in ETCD_BUGS:
                raise unknown_name_error("bug", value, ETCD_BUGS)
            bug = ETCD_BUGS[value]
            return Edit(number, bug.file, bug.old, bug.new, bug.scenario, history=bug.history)
        match = LINE.fullmatch(value)
        if match is None or bool(match["new"]) != (keyword == "replace"):
            raise UserError(f"expected a line such as {FORMS[keyword]}, but found {value!r}.")
        file = match["file"].removeprefix("learnetcd/").removeprefix("tiny/")
        return Edit(number, file, match["old"], match["new"] or "", place=match["place"] or "")

    @property
    def summary(self) -> str:
        """For the phones, which get no listings."""
        if self._inserted:
            return f"In {self.file}, we insert “{self._inserted.strip()}” before “{self.old}”."
        if self.new:
            return f"In {self.file}, we replace “{self.old}” with “{self.new}”."
        return f"In {self.file}, we delete “{self.old.strip()}”."

    @property
    def _inserted(self) -> str:
        """The new code before the old, if that stays."""
        return self.new.removesuffix(self.old) if self.new.endswith(self.old) else ""

    def apply(self, texts: Mapping[str, str] | None = None) -> str:
        """Return the file's edited text, by default that of this release."""
        text, number = self._locate(texts or released_texts())
        edited = "\n".join(self._edit(text.split("\n"), number - 1))
        try:
            compile(edited, self.file, "exec", dont_inherit=True)
        except SyntaxError as error:
            raise UserError(
                f"after this edit, {self.file} is not valid Python: {error.msg} (line "
                f"{error.lineno}). Delete a whole expression, or replace a statement with `pass`."
            ) from None
        return edited

    def draw(self) -> Image:
        """The function around the edit, with the old code struck out and any new code after it."""
        lines, position = self._excerpt()
        changed = dedent("\n".join(self._edit(lines, position))).split("\n")
        lines = dedent("\n".join(lines)).split("\n")
        code = "\n".join(lines)
        start = sum(len(line) + 1 for line in lines[:position]) + lines[position].index(self.old)
        if self._inserted:
            both = "\n".join(changed)
            deleted, added = NOTHING, range(start, start + len(both) - len(code))
        else:
            end = start + len(self.old)
            new = f" {self.new}" if self.new else ""
            if len(lines[position] + new) > MAX_COLUMNS:
                indentation = lines[position].removesuffix(lines[position].lstrip())
                new = f"\n{indentation}    {self.new}"
            both = f"{code[:end]}{new}{code[end:]}"
            deleted, added = range(start, end), range(end, end + len(new))
        image = draw_listing(both, "python", deleted=deleted, added=added)
        changes = (line.rstrip() for line in ndiff(lines, changed) if line[0] != "?")
        return replace(image, description="\n".join(changes))

    def _edit(self, lines: list[str], position: int) -> list[str]:
        line = lines[position]
        new = line.replace(self.old, self.new).split("\n")
        if not self.new and line.partition("  # ")[0].strip() == self.old:
            new = []  # a whole line takes its comment with it
        return [*lines[:position], *new, *lines[position + 1 :]]

    def _locate(self, texts: Mapping[str, str]) -> tuple[str, int]:
        """Return the file's text, and the number of the line to edit."""
        if self.file not in texts:
            raise unknown_name_error("file of the tiny edition", self.file, texts)
        text = texts[self.file]
        lines = [line.strip() for line in text.split("\n")]
        if self.old not in text:
            nearest = get_close_matches(self.old, lines, n=1, cutoff=0)[0]
            raise UserError(f"{self.file} has no `{self.old}`. The nearest line is `{nearest}`.")
        places = _find_places(text, self.old)
        chosen = [at for at, names in places.items() if not self.place or self.place in names]
        if len(chosen) != 1:
            found = "occurs more than once in" if chosen else f"is not at {self.place} in"
            choices = (f"`{self.file}:{names[0]}` (line {at})" for at, names in places.items())
            raise UserError(
                f"`{self.old}` {found} {self.file}. End the line with one of: {', '.join(choices)}."
            )
        (number,) = chosen
        if lines[number - 1].count(self.old) > 1:
            raise UserError(
                f"`{self.old}` occurs more than once in `{lines[number - 1]}`. Quote more of it."
            )
        return text, number

    def _excerpt(self) -> tuple[list[str], int]:
        """The lines to show, and the edit's position. Comments would say what the code is for."""
        text, number = self._locate(released_texts())
        shown = {number}
        for node in ast.walk(ast.parse(text)):
            if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
                continue
            last = node.end_lineno or 0
            if node.lineno <= number <= last:
                first = node.body[1 if ast.get_docstring(node) else 0].lineno
                shown.update(range(node.lineno, node.body[0].lineno))
                shown.update(range(first, last + 1))
        lines = text.split("\n")
        code = [at for at in sorted(shown) if lines[at - 1].strip()[:1] not in ("", "#")]
        position = sum(at < number for at in code)
        start = max(0, min(position - MAX_LINES // 2, len(code) - MAX_LINES))
        near = code[start : start + MAX_LINES]
        excerpt: list[str] = []
        for at in sorted({*code, number}):
            line, _, _ = lines[at - 1].partition("  # ")
            if at == number:
                position = len(excerpt)
                excerpt.append(line if self.old in line else lines[at - 1])  # with its comment
            elif at in (*code[:1], *near):
                excerpt.append(line)
            elif excerpt[-1].strip() != GAP:
                excerpt.append(line.removesuffix(line.lstrip()) + GAP)
        return excerpt, position


def _find_places(text: str, code: str) -> dict[int, list[str]]:
    """The lines that have some code, each with the names that select it, the best first."""
    numbers = [at for at, line in enumerate(text.split("\n"), 1) if code in line]
    places = {at: [str(at)] for at in numbers}
    for name, function in functions(ast.parse(text)):
        inside = [at for at in numbers if function.lineno <= at <= (function.end_lineno or 0)]
        for at in inside:
            # A name outlasts a line's number, but cannot choose between two lines of a function.
            position = 0 if len(inside) == 1 else 1
            places[at][position:position] = [name, function.name]
    return places
