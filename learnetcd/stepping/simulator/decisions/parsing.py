"""Parse a decision from a line of text, using the `form` template of its class."""

import re
from collections.abc import Callable
from dataclasses import fields
from functools import cache
from inspect import getmodule
from urllib.parse import unquote

from learnetcd.errors import UserError, did_you_mean
from learnetcd.stepping.simulator.decisions import due, external, files, machines, network, programs
from learnetcd.stepping.simulator.decisions.decision import Decision, Phrase, Sentence
from learnetcd.stepping.simulator.decisions.external import Submit
from learnetcd.stepping.simulator.decisions.network import Cut
from learnetcd.stepping.simulator.request_syntax import VERBS, parse_request, split
from learnetcd.util.partitions import Link

KINDS = tuple(
    kind
    for module in (due, external, machines, network, files, programs)
    for kind in vars(module).values()
    if isinstance(kind, type) and issubclass(kind, Decision) and getmodule(kind) is module
)
"""Every kind of decision."""


def parse(line: str) -> Decision:
    """Parse a line produced by `Decision.text`. Any other line raises `UserError`."""
    verb, _, rest = line.partition(" ")
    if verb in VERBS:
        return _parse_submit(line)
    if verb == "cut" and rest:
        return Cut(tuple(map(_parse_link, rest.split(" "))))
    kind = _kinds_by_verb().get(verb)
    if kind is None or kind in (Cut, Submit):  # their forms are examples, not templates
        known = sorted({*_kinds_by_verb(), *VERBS})
        message = f"{line!r} is not a valid step."
        if hint := did_you_mean(verb, known):
            message += f" {hint}"
        raise UserError(message)
    match = _pattern(verb).fullmatch(line)
    if match is None:
        raise UserError(f"{line!r} is not a valid step. Expected {kind.form!r}.")
    parsers = _field_parsers(verb)
    words = match.groupdict().items()
    return kind(**{name: parsers[name](word) for name, word in words if word is not None})


@cache
def _kinds_by_verb() -> dict[str, type[Decision]]:
    """Index the kinds by the first word of their form, which an optional part may follow."""
    return {re.split(r"\[? ", kind.form)[0]: kind for kind in KINDS}


_NUMBER = "0|[1-9][0-9]*"  # no leading zeros, so each decision has exactly one spelling
_FIELD_PATTERNS: dict[object, str] = {
    int: _NUMBER,
    bool: "on|off",
    str: "[^ ]+",
    Phrase: "[^ ]+",
    Sentence: ".+",
}
_FIELD_PARSERS: dict[object, Callable[[str], object]] = {
    int: int,
    bool: lambda word: word == "on",
    str: str,
    Phrase: unquote,
    Sentence: str,
}


@cache
def _field_parsers(verb: str) -> dict[str, Callable[[str], object]]:
    """The functions that convert words to field values for the decision with this verb."""
    return {field.name: _FIELD_PARSERS[field.type] for field in fields(_kinds_by_verb()[verb])}


@cache
def _pattern(verb: str) -> re.Pattern[str]:
    """Compile this verb's template into a regular expression."""
    kind = _kinds_by_verb()[verb]
    types = {field.name: field.type for field in fields(kind)}
    # Each `[part]` becomes an optional group, and then each `{field}` becomes a named group.
    pattern = re.escape(kind.form).replace(r"\[", "(?:").replace(r"\]", ")?")

    def group_for(placeholder: re.Match[str]) -> str:
        name = placeholder[1]
        return f"(?P<{name}>{_FIELD_PATTERNS[types[name]]})"

    return re.compile(re.sub(r"\\{(\w+)\\}", group_for, pattern))


def _parse_link(word: str) -> Link:
    match = re.fullmatch(f"S({_NUMBER})>S({_NUMBER})", word)
    if match is None:
        raise UserError(f"Expected a link such as 'S1>S2', found {word!r}.")
    return int(match[1]), int(match[2])


def _parse_submit(line: str) -> Submit:
    """Parse a client request, such as `put S1 c4@Ann /x 1`. The client's name is optional."""
    verb, *args = split(line)
    head = re.fullmatch(f"S({_NUMBER}) c({_NUMBER})(?:@(.+))?", " ".join(args[:2]))
    try:
        if head is None or len(args) < 3:
            raise ValueError("expected a member, a request ID and a key")
        request = parse_request(verb, args[2:])
        member, request_id, client = head.groups(default="")
        decision = Submit(int(member), int(request_id), request, unquote(client))
        if decision.text() != line:
            raise ValueError(f"expected {decision.text()!r}")
    except (ValueError, KeyError, AssertionError, UserError) as error:
        raise UserError(f"{line!r} is not a valid step: {str(error).removesuffix('.')}.") from None
    return decision
