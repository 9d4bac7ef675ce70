"""Hints for the guesses that Python itself rejects, before any method of a cluster runs."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import fields

import learnetcd
from learnetcd import events
from learnetcd.hooks.guesses.errors import is_cluster

TYPED_COMMAND = re.compile(
    r"(?:\$ )?((?:etcdctl|kubectl|sleep|crash|restart|pause|resume|time out|partition|cut|delay)"
    r" [\w-].*)"
)


def hint_for(error: Exception, line: str, variables: Mapping[str, object]) -> str:
    """Explain an error in a line, or return an empty string if it is not about a cluster."""
    names = [name for name, value in variables.items() if is_cluster(value)]
    clusters = [name for name in names if not name.startswith("_")]
    uses_cluster = not set(re.findall(r"\w+", line)).isdisjoint(clusters)
    match error:
        case SyntaxError(text=str(text)) if typed := TYPED_COMMAND.fullmatch(text.strip()):
            command = json.dumps(typed[1], ensure_ascii=False)
            method = "cluster.act" if clusters else _method_for(typed[1], variables)
            return f"This is a typed command, not Python. Write:\n    {method}({command})"
        case NameError(name=str(name)):
            return _undefined_name(name, line, uses_cluster)
        case AttributeError(obj=learnetcd.Change() | learnetcd.Entry() as value):
            return f"{error}. It has: {', '.join(field.name for field in fields(value))}."
        case TypeError() if str(error).startswith(("'Request' object", "'TinyRequest' object")):
            return (
                f"{error}. A watch's events are in its list .changes, and a response is .result()."
            )
        case TypeError() | AttributeError() if uses_cluster:
            return _wrong_use(error, line)
    return ""


def _method_for(command: str, variables: Mapping[str, object]) -> str:
    """Return what takes a typed command in a notebook that has no `Cluster`."""
    for name, value in variables.items():
        if type(value).__name__ == "ControlPlane" and not name.startswith("_"):  # of the lessons
            return f"{name}.run"
    has_terminal = hasattr(type(variables.get("lesson")), "terminal")
    return "lesson.terminal" if has_terminal and command.startswith("etcdctl") else "cluster.act"


def with_member_names(problem: str, line: str) -> str:
    """Add the line to write to the error of `cluster[2]`, which is not a call."""
    number = re.search(r"(?:member '|'S1', found )([1-7])\b", problem)
    if number is None or "For example:" in problem:
        return problem
    corrected = re.sub(rf"""(?<=\w)\[["']?{number[1]}["']?\]""", f'["S{number[1]}"]', line)
    return problem if corrected == line else f"{problem} Write:\n    {corrected}"


def _undefined_name(name: str, line: str, uses_cluster: bool) -> str:
    start = f"{name} is not defined. Write:\n    "
    if name == "Key" or (name in ("put", "get", "delete") and "txn(" in line):
        return start + "from learnetcd.client.v3 import Key, delete, get, put"
    if name in ("Cluster", "TinyCluster", "RequestError", "OutcomeUnknownError"):
        return start + f"from learnetcd import {name}"
    if name == "events" and re.search(r"events\.[A-Z]", line):
        return start + "from learnetcd import events"
    if name == "cluster":
        return start + "cluster = Cluster(3)"
    if uses_cluster and name in events.__all__:
        return start + f"from learnetcd.events import {name}"
    if uses_cluster and re.fullmatch(r"S\d", name):
        return start + re.sub(r"""(?<!["'])\bS\d\b""", r'"\g<0>"', line)
    return ""


def _wrong_use(error: Exception, line: str) -> str:
    problem = str(error)
    if problem.endswith("is not callable"):
        for name in re.findall(r"\.(\w+)\(\)", line):
            attribute = getattr(learnetcd.Cluster, name, getattr(learnetcd.Member, name, None))
            if isinstance(attribute, property):
                corrected = line.replace(f".{name}()", f".{name}")
                return f"{name} is not a method. Write:\n    {corrected}"
    if problem.startswith("list indices") and ".members[" in line:
        return f"members is a list. Write:\n    {line.replace('.members[', '[')}"
    request = r"(\.(?:put|get|delete)\([^()=]+)\)(?:\.wait\(\)|(?=\.(?:error|status|latency_ms)))"
    corrected = re.sub(request, r"\1, wait=False).wait()", line)
    if isinstance(error, AttributeError) and corrected != line:
        return f"This call returns its result. To get the request, write:\n    {corrected}"
    return ""
