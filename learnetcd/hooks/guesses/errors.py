"""Adds an example to the error of a missing attribute, or of a method's wrong arguments."""

from __future__ import annotations

import linecache
import re
import sys
from collections.abc import Callable, Mapping, Sequence
from functools import cache, wraps
from inspect import signature
from string import Template
from textwrap import indent
from types import FrameType
from typing import Any

import learnetcd
from learnetcd.errors import UserError
from learnetcd.hooks import notebook
from learnetcd.hooks.guesses import examples
from learnetcd.hooks.guesses.examples import find_example
from learnetcd.util.text import join_with_and

MAX_LIKELY_SECONDS = 60
"""A larger number without a unit probably counts milliseconds."""
NETWORK_METHODS = ("partition", "isolate", "cut", "heal")
"""These fail only because of their arguments, so an example helps with any error."""


class WrongArgumentsError(UserError, TypeError):
    """A call does not fit its method's parameters."""


def is_member(value: object) -> bool:
    """Whether this is a member of either edition."""
    return hasattr(type(value), "campaign")


def is_cluster(value: object) -> bool:
    """Whether this is a cluster of either edition."""
    return hasattr(type(value), "wait_for_leader")


def corrects_guesses[**Arguments, Result](
    method: Callable[Arguments, Result],
) -> Callable[Arguments, Result]:
    """Make a method's errors about its arguments say what to write instead."""

    @wraps(method)
    def call(*arguments: Arguments.args, **options: Arguments.kwargs) -> Result:
        try:
            return method(*arguments, **options)
        except (TypeError, UserError) as error:
            owner = arguments[0]
            if not (is_cluster(owner) or is_member(owner)):
                raise  # the exercises' client shares these methods
            problem = _signature_problem(method, arguments, options)
            is_ours = isinstance(error, UserError)
            if not (problem or (is_ours and method.__name__ in NETWORK_METHODS)):
                raise  # from a hook, or about the cluster's state
            advice = _advice(_call_example(method, options), owner, sys._getframe(1))
            if is_ours:
                error.args = (f"{error}{advice}",)
                raise
            raise WrongArgumentsError(problem + advice) from None

    return call


def with_advice(error: AttributeError, owner: object, name: str) -> AttributeError:
    """Improve the error of a cluster's or a member's `__getattr__`, which must be the caller."""
    example = "" if name.startswith("_") else _attribute_example(owner, name)
    if not example:
        return error
    problem = f"{type(owner).__name__} has no attribute {name!r}."
    if hasattr(learnetcd.Member if is_member(owner) else learnetcd.Cluster, name):
        problem = str(error)  # it names the tiny edition's nearest feature
    return AttributeError(problem + _advice(example, owner, sys._getframe(2)), name="")


def note_missing_unit(ms: int) -> None:
    """In a notebook, say that `cluster.run(5)` is not `sleep 5`. Its caller must be `run`."""
    cell = notebook.running_cell()
    if cell is None or not 0 < ms <= MAX_LIKELY_SECONDS:
        return
    caller = sys._getframe(3)  # beyond `run` and its decorator
    noted = _noted_lines(cell)
    if caller.f_globals.get("__name__") != "__main__" or caller.f_lineno in noted:
        return
    if call := re.search(rf"(\w+\.run)\({ms}\)", _source_line(caller)):
        noted.add(caller.f_lineno)
        advice = f"For seconds, write {call[1]}(seconds={ms})."
        print(f"{call[0]} runs for {ms} ms. {advice}", file=sys.stderr)


@cache
def _noted_lines(cell: notebook.Cell) -> set[int]:
    """The lines that have a note in this execution of a cell, so that a loop gets only one."""
    return set()


def _signature_problem(
    method: Callable[..., object], arguments: Sequence[object], options: Mapping[str, object]
) -> str:
    try:
        signature(method).bind(*arguments, **options)
    except TypeError as error:
        _, *parameters = signature(method).parameters.values()
        names = [f"{one.name}=" if one.kind is one.KEYWORD_ONLY else one.name for one in parameters]
        return f"{method.__name__}(): {error}. It takes {join_with_and(names or ['no arguments'])}."
    return ""


def _call_example(method: Callable[..., object], options: Mapping[str, object]) -> str:
    # lazy: a `TinyCluster` needs the full edition only for its errors
    from learnetcd.stepping.cluster.settings import CONFIG_SETTINGS, MAIN_SETTINGS

    unknown = options.keys() - signature(method).parameters.keys()
    if method.__name__ == "configure" and unknown & {*MAIN_SETTINGS, *CONFIG_SETTINGS}:
        settings = ", ".join(f"{name}={value!r}" for name, value in options.items())
        return f"$cluster = Cluster({settings})  # only a new cluster takes this"
    if unknown & signature(getattr(learnetcd.Cluster, method.__name__, method)).parameters.keys():
        return ""  # only the tiny edition lacks the option, and its error names an alternative
    example = find_example(examples.OPTIONS, *unknown)
    return example or find_example(examples.METHODS, method.__name__)


def _attribute_example(owner: object, name: str) -> str:
    table = examples.MEMBER_ATTRIBUTES if is_member(owner) else examples.CLUSTER_ATTRIBUTES
    example = find_example(table | examples.METHODS, name)
    if example or is_member(owner):
        return example
    if re.fullmatch(r"[Ss][1-7]", name):
        return f'$cluster["{name.upper()}"]'
    _, member_class = _classes(owner)
    if attribute := getattr(member_class, name, None):
        return f"$member.{name}" + ("(...)" if callable(attribute) else "")
    return ""


def _advice(example: str, owner: object, caller: FrameType) -> str:
    """The end of an error's message: an example, with the caller's name for the cluster."""
    if not example:
        return ""
    cluster = _cluster_variable(owner, caller)
    name = str(owner) if is_member(owner) else _named_member(caller)
    member = f'{cluster}["{name}"]'
    lines = Template(example).safe_substitute(
        cluster=cluster, name=name, member=member, owner=member if is_member(owner) else cluster
    )
    available = {attribute for one in _classes(owner) for attribute in dir(one)}
    if available.issuperset(re.findall(r"\.(\w+)\(", example)):
        return " For example:\n" + indent(lines, "    ")
    lines = f"from learnetcd import Cluster\n{cluster} = Cluster(3)\n{lines}"
    return "\nA Cluster can do this. For example:\n" + indent(lines, "    ")


def _named_member(caller: FrameType) -> str:
    """The member that a first argument such as `2` or `"S2"` names, or else S1."""
    named = re.search(r"""\(["']?[Ss]?([1-7])["',)]""", _source_line(caller))
    return f"S{named[1]}" if named else "S1"


def _source_line(frame: FrameType) -> str:
    return linecache.getline(frame.f_code.co_filename, frame.f_lineno)


def _cluster_variable(owner: object, caller: FrameType) -> str:
    for name, value in {**caller.f_globals, **caller.f_locals}.items():
        # A notebook keeps earlier results in variables such as `_3`.
        if is_cluster(value) and not name.startswith("_") and _owns(value, owner):
            return name
    return "cluster"


def _owns(cluster: object, owner: object) -> bool:
    """Whether `owner` is this cluster or its member. In the full edition, they share a runner."""
    if runner := getattr(owner, "_runner", None):
        return runner is getattr(cluster, "_runner", None)
    return cluster is getattr(owner, "_cluster", owner)


def _classes(owner: Any) -> tuple[type, type]:  # noqa: ANN401 (a cluster or a member of either edition)
    """The classes of the cluster and of its members."""
    if isinstance(owner, learnetcd.Member):
        return learnetcd.Cluster, learnetcd.Member
    cluster = getattr(owner, "_cluster", owner)
    return type(cluster), type(cluster.members[0])
