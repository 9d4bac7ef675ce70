"""A method call, as a program has written it or as it should be written."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

UNKNOWN = object()
"""The value of an expression that has not been evaluated."""


@dataclass(frozen=True)
class Argument:
    """An expression in a call."""

    text: str
    value: object = UNKNOWN
    is_literal: bool = False

    @property
    def word(self) -> str:
        """How it appears inside a typed command, which is an f-string unless this is a literal."""
        if self.is_literal:
            return str(self.value)
        return "{" + self.text.replace('"', "'") + "}"


@dataclass(frozen=True)
class Call:
    """A call of a method of a cluster, or of one of its members."""

    cluster: str
    """The program's name for the cluster."""
    member: str
    """The expression for the member. Empty if the method is the cluster's."""
    name: str
    arguments: tuple[Argument, ...] = ()
    options: Mapping[str, Argument] = field(default_factory=dict)

    @property
    def given(self) -> tuple[Argument, ...]:
        """All that the call names: its member, its arguments, and the values of its options."""
        given = (*self.arguments, *self.options.values())
        if named := re.fullmatch(r"""\w+\[["'](S\d)["']\]""", self.member):
            return literal(named[1]), *given
        if self.member:
            return Argument(self.member), *given
        return given

    def on_cluster(self, name: str, /, *arguments: Argument, **options: Argument) -> Call:
        """Another call on the same cluster."""
        return Call(self.cluster, "", name, arguments, options)

    def on_member(self, member: Argument) -> Call:
        """The same call on a member."""
        if member.text.startswith((f"{self.cluster}.", f"{self.cluster}[")):
            return replace(self, member=member.text)
        return replace(self, member=f"{self.cluster}[{member_name(member).text}]")

    def as_command(self, line: str) -> Call:
        """The call of `act` that types a line, which is made of this call's words."""
        fields = {argument.word for argument in self.given if not argument.is_literal}
        text = literal(line).text
        if not fields:
            return self.on_cluster("act", Argument(text))
        # Other braces are text, which an f-string doubles.
        text = text.replace("{", "{{").replace("}", "}}")
        for word in fields:
            text = text.replace("{" + word + "}", word)
        return self.on_cluster("act", Argument(f"f{text}"))

    def __str__(self) -> str:
        texts = [argument.text for argument in self.arguments]
        texts += [f"{name}={option.text}" for name, option in self.options.items()]
        return f"{self.member or self.cluster}.{self.name}({', '.join(texts)})"


def literal(value: object) -> Argument:
    """Write a value as the course does, with double quotes. A member becomes its name."""
    if isinstance(value, list | set):
        text = f"[{', '.join(literal(item).text for item in value)}]"
    elif isinstance(value, str) or is_member(value):
        text = json.dumps(str(value), ensure_ascii=False)
    else:
        text = repr(value)
    return Argument(text, value, is_literal=True)


def member_name(member: Argument) -> Argument:
    """Turn `2`, `"2"`, `"s2"` or the real member's name `"m2"` into `"S2"`."""
    if isinstance(member.value, int) and not member.is_literal:
        return Argument(f'f"S{member.word}"')
    if number := re.fullmatch(r"[sm]?([1-7])", str(member.value)):
        return literal(f"S{number[1]}")
    return member


def is_member(value: object) -> bool:
    """Whether this is a member of either edition."""
    return hasattr(type(value), "campaign")


def is_cluster(value: object) -> bool:
    """Whether this is a cluster of either edition."""
    return hasattr(type(value), "wait_for_leader")
