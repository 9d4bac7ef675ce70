"""An edit of one file of the tiny edition: its line in a lecture, its result and its listing."""

from __future__ import annotations

import ast
import re
from dataclasses import dataclass, replace
from difflib import get_close_matches, ndiff
from textwrap import dedent

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.util.edits import released_texts
from learnetcd_lectures.figures.image import Image
from learnetcd_lectures.figures.listing import draw_listing

FORMS = {
    "delete": "delete: `and up_to_date` in raft.py",
    "replace": "replace: `>= self.quorum` with `>= 1` in raft.py",
}
LINE = re.compile(r"`(?P<old>[^`]+)`(?: with `(?P<new>[^`]+)`)? in `?(?P<file>[^`\s]+)`?")
CONTEXT_LINES = 6
"""How much of a long function is shown on each side of the edit."""
GAP = "..."


@dataclass(frozen=True, slots=True)
class Edit:
    """A `delete:` or `replace:` line, and the `scenario:` line that follows it."""

    number: int
    file: str
    """Its path within `learnetcd/tiny/`."""
    old: str
    new: str
    scenario: str = ""

    @staticmethod
    def read(number: int, keyword: str, value: str) -> Edit:
        """Parse what follows the keyword."""
        match = LINE.fullmatch(value)
        if match is None or bool(match["new"]) != (keyword == "replace"):
            raise UserError(f"expected a line such as {FORMS[keyword]}, but found {value!r}.")
        file = match["file"].removeprefix("learnetcd/").removeprefix("tiny/")
        return Edit(number, file, match["old"], match["new"] or "")

    @property
    def summary(self) -> str:
        """For the phones, which get no listings."""
        if self.new:
            return f"In {self.file}, we replace “{self.old}” with “{self.new}”."
        return f"In {self.file}, we delete “{self.old.strip()}”."

    def apply(self) -> str:
        """Return the file's edited text."""
        edited = self._edit(self._original())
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
        code = self._excerpt()
        separator = " " if self.new else ""
        start = code.index(self.old)
        end = start + len(self.old)
        both = f"{code[:end]}{separator}{self.new}{code[end:]}"
        added = range(end + len(separator), end + len(separator) + len(self.new))
        image = draw_listing(both, "python", deleted=range(start, end), added=added)
        edited = self._edit(code).split("\n")
        changes = (line.rstrip() for line in ndiff(code.split("\n"), edited) if line[0] != "?")
        return replace(image, description="\n".join(changes))

    def _edit(self, text: str) -> str:
        if not self.new:  # a whole line takes its comment with it
            text = re.sub(rf"\n *{re.escape(self.old)}(  # .*)?(?=\n|\Z)", "", text)
        return text.replace(self.old, self.new)

    def _original(self) -> str:
        texts = released_texts()
        if self.file not in texts:
            raise unknown_name_error("file of the tiny edition", self.file, texts)
        text = texts[self.file]
        lines = [line.strip() for line in text.split("\n")]
        if self.old not in text:
            nearest = get_close_matches(self.old, lines, n=1, cutoff=0)[0]
            raise UserError(f"{self.file} has no `{self.old}`. The nearest line is `{nearest}`.")
        if text.count(self.old) > 1:
            places = ", ".join(str(at) for at, line in enumerate(lines, 1) if self.old in line)
            raise UserError(
                f"`{self.old}` occurs more than once in {self.file}, on lines {places}. "
                "Quote more of the line."
            )
        return text

    def _excerpt(self) -> str:
        """It has no comments or docstrings, which would say what the code is for."""
        text = self._original()
        number = text.count("\n", 0, text.index(self.old)) + 1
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
        near = code[max(0, position - CONTEXT_LINES) : position + CONTEXT_LINES + 1]
        excerpt: list[str] = []
        for at in sorted({*code, number}):
            line, _, _ = lines[at - 1].partition("  # ")
            if at == number and self.old not in line:  # the edit includes the comment
                excerpt.append(lines[at - 1])
            elif at in (number, *code[:1], *near):
                excerpt.append(line)
            elif excerpt[-1].strip() != GAP:
                excerpt.append(line.removesuffix(line.lstrip()) + GAP)
        return dedent("\n".join(excerpt))
