"""The base class for decisions, and their one-line text format.

A `form` is the template for both writing and parsing a line (see `parsing`). `{name}` is a field,
and a part in `[ ]` is omitted when its field has the default value.

    form = "crash S{member} keep {kept}[ torn {torn}]"        crash S2 keep 0
"""

import re
from dataclasses import MISSING, fields
from typing import ClassVar
from urllib.parse import quote

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.request_syntax import format_value
from learnetcd.util.fast_dataclass import fast_dataclass

type Sentence = str
"""The type of a field that takes the rest of the line."""
type Phrase = str
"""The type of a field that may contain spaces, and is percent-encoded."""


class ImpossibleDecisionError(UserError):
    """The decision is not possible in this state, and nothing changed. The message says why."""


@fast_dataclass(frozen=True, slots=True)
class Decision:
    """One event in a simulated run."""

    form: ClassVar[str]
    """The text template, as described in the module docstring."""

    def text(self) -> str:
        """Format the decision as one line. This is the inverse of `parse`."""
        return _format(self)


@fast_dataclass(frozen=True, slots=True)
class MessageDecision(Decision):
    """A decision about one message in flight."""

    sender: int
    receiver: int
    number: int
    """Its number on its link, counted from 1."""
    copy: int = 0
    """0 is the message itself, 1 its first duplicate, and so on."""

    @property
    def key(self) -> tuple[int, int, int, int]:
        """The key of the message's packet."""
        return (self.sender, self.receiver, self.number, self.copy)


def _format(decision: Decision) -> str:
    """Fill in the template, omitting bracketed parts whose field has its default value."""
    values: dict[str, str] = {}
    defaults: dict[str, str] = {}
    for field in fields(decision):
        text = format_value(getattr(decision, field.name))
        values[field.name] = quote(text) if field.type is Phrase else text
        if field.default is not MISSING:
            defaults[field.name] = format_value(field.default)

    def keep_unless_default(brackets: re.Match[str]) -> str:
        part = brackets[1]
        (name,) = re.findall(r"{(\w+)}", part)  # an optional part has exactly one field
        return "" if values[name] == defaults[name] else part

    template = re.sub(r"\[(.*?)\]", keep_unless_default, decision.form)
    return template.format(**values)
