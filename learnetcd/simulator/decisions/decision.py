"""The base class for decisions, and their one-line text format.

A `form` is the template for both writing and parsing a line (see `parsing`). `{name}` is a field,
and a part in `[ ]` is omitted when its field has the default value.

    form = "crash S{member} keep {kept}[ torn {torn}]"        crash S2 keep 0
"""

from __future__ import annotations

import re
from dataclasses import MISSING, fields
from typing import ClassVar
from urllib.parse import quote

from learnetcd.errors import UserError
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.request_syntax import format_value


class ImpossibleDecisionError(UserError):
    """The decision is not possible in this state, and nothing changed. The message says why."""


Link = tuple[int, int]
"""A one-way connection between two members: (sender, receiver)."""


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
    values = {field.name: format_value(getattr(decision, field.name)) for field in fields(decision)}
    values |= {f.name: quote(values[f.name]) for f in fields(decision) if f.type == "Phrase"}
    defaults = {
        f.name: format_value(f.default) for f in fields(decision) if f.default is not MISSING
    }

    def format_optional(part: re.Match[str]) -> str:
        (name,) = re.findall(r"{(\w+)}", part[1])
        return "" if values[name] == defaults[name] else part[1]

    return re.sub(r"\[(.*?)\]", format_optional, decision.form).format(**values)
