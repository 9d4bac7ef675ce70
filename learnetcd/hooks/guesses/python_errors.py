"""A notebook's hints, which need a cell's text. Python rejects most of these guesses itself."""

import json
import re
from collections.abc import Mapping
from dataclasses import fields

import learnetcd
from learnetcd import events
from learnetcd.hooks.guesses.errors import is_cluster

MAX_LIKELY_SECONDS = 60
"""A larger number without a unit probably counts milliseconds."""
TYPED_COMMAND = re.compile(
    r"(?:\$ )?((?:etcdctl|kubectl|sleep|crash|restart|pause|resume|time out|partition|cut|delay)"
    r" [\w-].*)"
)


def hint_for(error: Exception, line: str, variables: Mapping[str, object]) -> str:
    """Explain an error in a line, or return an empty string if it is not about a cluster."""
    clusters = _cluster_names(variables)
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


def _cluster_names(variables: Mapping[str, object]) -> list[str]:
    """A notebook also keeps earlier results, in variables such as `_3`."""
    names = (name for name, value in variables.items() if is_cluster(value))
    return [name for name in names if not name.startswith("_")]


def _method_for(command: str, variables: Mapping[str, object]) -> str:
    """Return what takes a typed command in a notebook that has no `Cluster`."""
    for name, value in variables.items():
        if type(value).__name__ == "ControlPlane" and not name.startswith("_"):  # of the lessons
            return f"{name}.run"
    has_terminal = hasattr(type(variables.get("lesson")), "terminal")
    return "lesson.terminal" if has_terminal and command.startswith("etcdctl") else "cluster.act"


def missing_units(cell: str, variables: Mapping[str, object]) -> list[str]:
    """Say that `cluster.run(5)` is not `sleep 5`, once for each such call in a cell."""
    calls = dict.fromkeys(re.findall(r"^[^#\n]*?(\w+)\.run\((\d{1,2})\)", cell, re.MULTILINE))
    return [
        f"{name}.run({ms}) runs for {ms} ms. For seconds, write {name}.run(seconds={ms})."
        for name, ms in calls
        if is_cluster(variables.get(name)) and 0 < int(ms) <= MAX_LIKELY_SECONDS
    ]


def with_own_names(problem: str, line: str, variables: Mapping[str, object]) -> str:
    """Make an error's example name the cluster and the member that the failing line does."""
    message, heading, example = problem.partition("For example:\n")
    clusters = _cluster_names(variables)
    meant = {word for word in re.findall(r"\w+", line) if word in clusters} or set(clusters)
    if len(meant) == 1:
        example = re.sub(r"(?<![\w-])cluster\b", meant.pop(), example)
    first_argument = re.search(r"""\(["']?[Ss]?([1-7])["',)]""", line)
    has_default_member = set(re.findall(r"\bS\d\b", example)) == {"S1"} and "S1" not in line
    if first_argument and has_default_member:
        example = example.replace("S1", f"S{first_argument[1]}")
    return message + heading + example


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
