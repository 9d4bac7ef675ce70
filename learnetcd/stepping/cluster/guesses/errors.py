"""Adds the line to write to the error of a missing method, or of a method's wrong arguments."""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import cache, wraps
from inspect import signature
from types import FrameType
from typing import Any, ParamSpec, TypeVar

import learnetcd
from learnetcd.errors import UserError
from learnetcd.stepping.cluster import notebook
from learnetcd.stepping.cluster.guesses.attributes import find_attribute
from learnetcd.stepping.cluster.guesses.call import (
    Call,
    is_cluster,
    is_member,
    literal,
)
from learnetcd.stepping.cluster.guesses.faults import MAX_LIKELY_SECONDS
from learnetcd.stepping.cluster.guesses.rewriting import rewrite, rewrite_typed_line
from learnetcd.stepping.cluster.guesses.source import CallSite
from learnetcd.stepping.cluster.settings import CONFIG_SETTINGS, MAIN_SETTINGS
from learnetcd.util.text import join_with_and

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")


class WrongArgumentsError(UserError, TypeError):
    """A call does not fit its method's parameters."""


def corrects_guesses(method: Callable[Arguments, Result]) -> Callable[Arguments, Result]:
    """Make a method's errors about its arguments say what to write instead."""

    @wraps(method)
    def call(*arguments: Arguments.args, **options: Arguments.kwargs) -> Result:
        try:
            return method(*arguments, **options)
        except (TypeError, UserError) as error:
            owner, *values = arguments
            if not (is_cluster(owner) or is_member(owner)):
                raise  # the exercises' client shares these methods
            site = CallSite(sys._getframe(1), owner)
            guess = _with_values(site, method.__name__, values, options)
            advice = _advice(owner, site, guess)
            if isinstance(error, UserError):
                if advice:
                    error.args = (f"{error}{advice}",)
                raise
            problem = _signature_problem(method, guess)
            if not problem:
                raise  # from a hook
            raise WrongArgumentsError(problem + (advice or _setting_advice(guess))) from None

    return call


def with_advice(error: AttributeError, owner: object, name: str) -> AttributeError:
    """Improve the error of a cluster's or a member's `__getattr__`, which must be the caller."""
    if name.startswith("_"):
        return error
    site = CallSite(sys._getframe(2), owner)
    guess = site.written_call(name) or site.bare_call(name)
    _, member_class = _classes(owner)
    if expression := find_attribute(guess, member_class):
        advice = f" Write:\n    {expression}"
    else:
        advice = _advice(owner, site, guess)
    if not advice:
        return error
    problem = f"{type(owner).__name__} has no attribute {name!r}."
    counterpart = learnetcd.Member if guess.member else learnetcd.Cluster
    if hasattr(counterpart, name):
        problem = str(error)  # it names the tiny edition's nearest feature
    return AttributeError(problem + advice, name="")


def note_missing_unit(cluster: object, ms: int) -> None:
    """In a notebook, say that `cluster.run(5)` is not `sleep 5`. Its caller must be `run`."""
    cell = notebook.running_cell()
    if cell and 0 < ms <= MAX_LIKELY_SECONDS:
        caller = sys._getframe(3)  # beyond `run` and its decorator
        noted = _noted_lines(cell)
        if _is_in_cell(caller) and caller.f_lineno not in noted:
            noted.add(caller.f_lineno)
            call = CallSite(caller, cluster).written_call("run")
            if call and call.arguments and call.arguments[0].is_literal:
                in_seconds = call.on_cluster("run", seconds=call.arguments[0])
                print(f"{call} runs for {ms} ms. For seconds, write {in_seconds}.", file=sys.stderr)


@cache
def _noted_lines(cell: notebook.Cell) -> set[int]:
    """The lines that this execution of a cell has examined, so that a loop gets only one note."""
    return set()


def _is_in_cell(frame: FrameType) -> bool:
    return frame.f_globals.get("__name__") == "__main__"


def _with_values(
    site: CallSite, name: str, values: Sequence[object], options: Mapping[str, object]
) -> Call:
    """A call with the values that its method has received, in the source's words if possible."""
    call = site.written_call(name)
    if call is None or len(call.arguments) != len(values) or call.options.keys() != options.keys():
        literals = {name: literal(value) for name, value in options.items()}
        return replace(
            site.bare_call(name), arguments=tuple(map(literal, values)), options=literals
        )
    pairs = zip(call.arguments, values, strict=True)
    return replace(
        call,
        arguments=tuple(replace(argument, value=value) for argument, value in pairs),
        options={name: replace(call.options[name], value=options[name]) for name in options},
    )


def _advice(owner: object, site: CallSite, guess: Call) -> str:
    """The end of an error's message. In a notebook, it also corrects the rest of the cell."""
    calls = _corrected(owner, guess)
    if not calls:
        return _full_edition_advice(owner, guess)
    lines = [" Write:", *(f"    {call}" for call in calls)]
    if notebook.running_cell():
        for number, later in site.later_calls(guess.cluster):
            if calls := _corrected(owner, later):
                lines += [f"And in line {number}:", *(f"    {call}" for call in calls)]
    return "\n".join(lines)


def _corrected(owner: object, guess: Call) -> list[Call]:
    """What to call in place of a guess. Empty if it is correct, or this cluster cannot do it."""
    classes = _classes(owner)
    if guess.name in ("act", "etcdctl") and not hasattr(classes[0], "act"):
        calls = rewrite_typed_line(guess)
    else:
        calls = rewrite(guess)
    is_unchanged = list(map(str, calls)) == [str(guess)]
    return calls if _fits(calls, *classes) and not is_unchanged else []


def _setting_advice(guess: Call) -> str:
    """Explain a `configure` of something that only a new cluster takes."""
    if guess.name != "configure" or not guess.options:
        return ""
    if not guess.options.keys() <= {*MAIN_SETTINGS, *CONFIG_SETTINGS}:
        return ""
    settings = ", ".join(f"{name}={option.text}" for name, option in guess.options.items())
    advice = f"\nTo set this for all members, write:\n    {guess.cluster} = Cluster({settings})"
    if guess.member and "election_timeout_ms" in guess.options:
        advice += "\nTo make one member's timers run twice as fast, write:"
        advice += f"\n    {guess.member}.configure(clock_rate=2)"
    return advice


def _full_edition_advice(owner: object, guess: Call) -> str:
    calls = rewrite(guess)
    if _fits(calls, *_classes(owner)) or not _fits(calls, learnetcd.Cluster, learnetcd.Member):
        return ""
    lines = ["from learnetcd import Cluster", f"{guess.cluster} = Cluster(3)", *map(str, calls)]
    return "\n    ".join(["\nA Cluster can do this. Write:", *lines])


def _classes(owner: Any) -> tuple[type, type]:  # noqa: ANN401 (a cluster or a member of either edition)
    """The classes of the cluster and of its members."""
    if isinstance(owner, learnetcd.Member):
        return learnetcd.Cluster, learnetcd.Member
    cluster = getattr(owner, "_cluster", owner)
    return type(cluster), type(cluster.members[0])


def _fits(calls: Sequence[Call], cluster_class: type, member_class: type) -> bool:
    """Whether these classes have the methods, and the methods have the parameters."""
    for call in calls:
        method = getattr(member_class if call.member else cluster_class, call.name, None)
        if method is None or _signature_problem(method, call):
            return False
    return True


def _signature_problem(method: Callable[..., object], call: Call) -> str:
    try:
        signature(method).bind("self", *call.arguments, **call.options)
    except TypeError as error:
        _, *parameters = signature(method).parameters.values()
        names = [f"{one.name}=" if one.kind is one.KEYWORD_ONLY else one.name for one in parameters]
        return f"{call.name}(): {error}. It takes {join_with_and(names or ['no arguments'])}."
    return ""
