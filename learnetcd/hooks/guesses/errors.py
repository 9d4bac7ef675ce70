"""Adds an example to the error of a missing attribute, or of a method's wrong arguments."""

import re
from collections.abc import Callable, Mapping, Sequence
from functools import wraps
from string import Template
from textwrap import indent
from typing import Any

from learnetcd.errors import UserError
from learnetcd.hooks.guesses import examples
from learnetcd.hooks.guesses.examples import look_up
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.util.signatures import signature
from learnetcd.util.text import join_with_and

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
            advice = _advice(_call_example(method, options), owner)
            if is_ours:
                error.args = (f"{error}{advice}",)
                raise
            raise WrongArgumentsError(problem + advice) from None

    return call


def attribute_error(owner: object, name: str) -> AttributeError:
    """Build the error for a missing attribute, with an example if the name is a common guess."""
    if advice := example_for(owner, name):
        return AttributeError(f"{type(owner).__name__} has no attribute {name!r}.{advice}", name="")
    return no_attribute_error(owner, name)


def example_for(owner: object, name: str) -> str:
    """The end of the error for a missing attribute of a cluster or a member, or ""."""
    if name.startswith("_") or not (is_cluster(owner) or is_member(owner)):
        return ""
    return _advice(_attribute_example(owner, name), owner)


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
    unknown = options.keys() - signature(method).parameters.keys()
    if method.__name__ == "configure" and unknown.intersection(examples.SETTINGS.split()):
        settings = ", ".join(f"{name}={value!r}" for name, value in options.items())
        return f"cluster = Cluster({settings})  # only a new cluster takes this"
    return look_up(examples.OPTIONS, *unknown) or look_up(examples.METHODS, method.__name__)


def _attribute_example(owner: Any, name: str) -> str:  # noqa: ANN401 (of either edition)
    table = examples.MEMBER_ATTRIBUTES if is_member(owner) else examples.CLUSTER_ATTRIBUTES
    example = look_up(table | examples.METHODS, name)
    if example or is_member(owner):
        return example
    if re.fullmatch(r"[Ss][1-7]", name):
        return f'cluster["{name.upper()}"]'
    if attribute := getattr(type(owner.members[0]), name, None):
        return f"$member.{name}" + ("(...)" if callable(attribute) else "")
    return ""


def _advice(example: str, owner: object) -> str:
    """The end of an error's message: an example, and a `Cluster` if only that can run it."""
    if not example:
        return ""
    name = str(owner) if is_member(owner) else "S1"
    member = f'cluster["{name}"]'
    subject = member if is_member(owner) else "cluster"
    lines = Template(example).safe_substitute(name=name, member=member, owner=subject)
    if _can_run(owner, example):
        return " For example:\n" + indent(lines, "    ")
    lines = f"from learnetcd import Cluster\ncluster = Cluster(3)\n{lines}"
    return "\nA Cluster can do this. For example:\n" + indent(lines, "    ")


def _can_run(owner: Any, example: str) -> bool:  # noqa: ANN401 (of either edition)
    """Whether the owner's cluster and its members have every method that an example calls."""
    cluster = getattr(owner, "_cluster", owner)
    if is_member(cluster):  # only a member of the tiny edition knows its cluster
        return True
    available = {*dir(type(cluster)), *dir(type(cluster.members[0]))}
    return available.issuperset(re.findall(r"\.(\w+)\(", example))
