"""The syntax of a scene's goals, captions and labels. `storyboard` explains what they mean.

    goal: Write web twice ? 2 requests put web=* done
    why: That was only the first write. ? request put web=* done
    " Ann reads the list.
    "! Bob overwrites it.
    " until S2 leads: S2 wins the election.
    @ S1: still thinks it leads
    * S1, x=2, S1-S2

A caption's text is optional in each form.
"""

import re
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import conditions

SEPARATOR = " ? "
"""Separates a goal's text from its condition."""
REASON_SEPARATOR = "\nwhy: "
"""Precedes each reason in the source text of a goal."""
NOW = "now "
"""Precedes the condition of a goal that can reopen."""
MAX_LABEL_LENGTH = 40
UNTIL = re.compile(r"until (.*?)(?::(?: +|$)|$)")
"""`until CONDITION`, up to the first colon that ends a word, or else to the end of the line."""


class CaptionLine(NamedTuple):
    """A parsed caption line."""

    text: str
    """Empty if the stage should divide and caption these steps by itself."""
    is_decisive: bool
    """Whether `!` marks it as the caption that makes the scene's point."""
    until: conditions.Condition | None
    """If given, the caption covers its commands only until this condition holds."""


def parse_caption(line: str) -> CaptionLine:
    """Parse what follows the quotation mark. An invalid condition raises `UserError`."""
    text = line.removeprefix("!").strip()
    until = None
    if match := UNTIL.match(text):
        text = text[match.end() :]
        until = conditions.parse(match[1])
    return CaptionLine(text, line.startswith("!"), until)


def parse_label(line: str) -> tuple[str, str]:
    """Parse what follows `@` into the name of a member or row and its text."""
    name, colon, text = (part.strip() for part in line.partition(":"))
    if not (name and colon and len(text) <= MAX_LABEL_LENGTH):
        raise UserError(
            f"Expected a name and at most {MAX_LABEL_LENGTH} characters, as in "
            f"'@ S2: missed the write', found '@ {line}'."
        )
    return name, text


def parse_subjects(line: str) -> tuple[str, ...]:
    """Parse what follows `*` into the names of objects in the picture."""
    names = tuple(name.strip() for name in line.split(","))
    if not all(names):
        raise UserError(f"Expected names between commas, as in '* S2, x=1', found '* {line}'.")
    return names


class Goal(NamedTuple):
    """A goal of a scene or a transcript, or any other sentence with a condition."""

    text: str
    condition: str
    why: tuple[Goal, ...] = ()
    """Why the goal is still open. The first one whose condition holds is shown."""
    never: tuple[Goal, ...] = ()
    """In an incident: what keeps the goal open for good, once it has happened."""
    causes: tuple[Goal, ...] = ()
    """In an incident: like `why`, but shown only as a hint that the reader asks for."""
    can_reopen: bool = False
    """Whether it is reached only while its condition holds, as in `? now S2 leads`."""

    def source(self) -> str:
        """The text from which `parse_goal` makes this goal, without `never` and `causes`."""
        condition = NOW + self.condition if self.can_reopen else self.condition
        reasons = [reason.source() for reason in self.why]
        return REASON_SEPARATOR.join([f"{self.text}{SEPARATOR}{condition}", *reasons])


def parse_goal(lines: str) -> Goal:
    """Parse what follows `goal:`, with any `why:` lines below it, or raise `UserError`."""
    line, *reasons = lines.split(REASON_SEPARATOR)
    text, separator, condition = line.strip().partition(SEPARATOR)
    if not separator:
        raise UserError(
            "Expected a goal and its condition, as in 'goal: Make S2 the leader ? S2 leads', "
            f"found {line.strip()!r}."
        )
    return Goal(
        text.strip(),
        conditions.parse(condition.removeprefix(NOW)).text,
        why=tuple(map(parse_goal, reasons)),
        can_reopen=condition.startswith(NOW),
    )
