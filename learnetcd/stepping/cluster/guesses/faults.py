"""The rules for guesses about time, members and the network."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.stepping.cluster.guesses.call import Argument, Call, literal, member_name
from learnetcd.stepping.simulator.language import scene_commands

MAX_LIKELY_SECONDS = 60
"""A larger number without a unit probably counts milliseconds, except after `sleep`."""
SOME_MEMBER = literal("S1")
"""For a guess that names no member."""
LINK = r"[Ss]?([1-7]) *(>|->|-|<>|<->) *[Ss]?([1-7])"


def duration(call: Call) -> list[Call]:
    """`sleep(10)`, `run(0.1)`, `run("500 ms")` and `run(secs=2)`."""
    unit, length = next(iter(call.options.items()), ("", literal(1)))
    if call.arguments:
        length = call.arguments[0]
    if isinstance(length.value, str):
        written = re.fullmatch(r"(\d*\.?\d+) *(ms|s|)", length.value)
        if written is None:
            # Several words are a typed command, as in run("crash S1").
            return [call.on_cluster("act", length)] if " " in length.value else []
        length = Argument(written[1])
        unit = written[2]
    elif unit == "until":
        return [call.on_cluster("run_until", length)]
    elif call.name == "run" and not unit and not isinstance(length.value, float):
        return [replace(call, member="")]
    is_large = isinstance(length.value, int | float) and length.value > MAX_LIKELY_SECONDS
    if unit in ("ms", "millis", "milliseconds") or (is_large and not unit and call.name != "sleep"):
        return [call.on_cluster("run", ms=length)]
    if unit in ("", "s", "sec", "secs", "second", "seconds", "time", "duration"):
        return [call.on_cluster("run", seconds=length)]
    return []


def member_fault(call: Call) -> list[Call]:
    """`crash("S2")`, `crash(1, 2)` and `start("S2", "empty")`."""
    words = " ".join([*call.options, *(argument.word for argument in call.arguments)]).split()
    if not {"empty", "wipe"}.isdisjoint(words):
        return wipe(call)
    if call.member:
        return [] if call.arguments or call.options else [call]
    fault = call.on_cluster(call.name)
    kinds = {type(argument.value) for argument in call.given}
    if len(kinds) > 1 and kinds & {int, float}:
        return []  # in pause("S1", 2), the number is no member
    return [fault.on_member(member) for member in _members(call.given) or [SOME_MEMBER]]


def transfer(call: Call) -> list[Call]:
    """`move_leader("S2")`."""
    leader = call.member or f"{call.cluster}.wait_for_leader()"
    successors = tuple(_members(call.arguments))
    return [replace(call, member=leader, name="transfer_leadership", arguments=successors)]


def add_member(call: Call) -> list[Call]:
    """`add_member("S4")`. The cluster chooses the name."""
    return [call.on_cluster("add_member", **call.options)]


def wipe(call: Call) -> list[Call]:
    """`wipe("S2")`."""
    first, *_ = _members(call.given) or [SOME_MEMBER]
    member = first.word.removesuffix(" empty")
    return [call.as_command(f"lose disk {member}"), call.as_command(f"start {member} empty")]


def partition(call: Call) -> list[Call]:
    """`partition("1|23")`, `partition([1], [2, 3])` and `partition([["S1"], ["S2"]])`."""
    groups = list(call.given)
    match [group.value for group in groups]:
        case [str(text)] if "|" in text:
            groups = [literal(side) for side in text.split("|")]
        case [[list() | tuple() | set(), *_] as sides]:
            groups = [literal(side) for side in sides]
    return [call.on_cluster("partition", *map(_group, groups))]


def isolate(call: Call) -> list[Call]:
    """`isolate(1)`, `isolate("S1", "S2")` and `member.isolate()`."""
    return [call.on_cluster("isolate", member) for member in _members(call.given)]


def cut(call: Call) -> list[Call]:
    """`cut("1>3 3>2")`, `cut("1|23")`, `cut(1, 3)` and `cut("S1")`."""
    if {"sender", "receiver"} & call.options.keys():
        return []
    ends = replace(call, options={}).given
    text = " ".join(end.value for end in ends if isinstance(end.value, str))
    if "|" in text:
        return partition(call)
    cuts = []
    for sender, arrow, receiver in re.findall(LINK, text):
        options = {"one_way": literal(True)} if arrow in (">", "->") else {}
        cuts.append(
            call.on_cluster("cut", literal(f"S{sender}"), literal(f"S{receiver}"), **options)
        )
    if cuts:
        return cuts
    members = _members(ends)
    if len(members) == 1 and ">" not in text:
        return [call.on_cluster("isolate", *members)]
    options = {name.replace("oneway", "one_way"): value for name, value in call.options.items()}
    return [call.on_cluster("cut", *members, **options)]


def heal(call: Call) -> list[Call]:
    """`heal("1>3")`, `heal(1)` and `member.heal()`."""
    return [call.on_cluster("heal", *_members(call.given))]


def delay(call: Call) -> list[Call]:
    """`delay("S1>S3 50")`, `delay(1, 3, ms=50)`, `delay("S3", 50)` and `delay(50)`."""
    if "seconds" in call.options:
        return []
    text = " ".join(argument.word for argument in call.given) or "S1>S3 50"
    end = r"[Ss]?[1-7]|\{[^}]+\}"
    if link := re.fullmatch(rf"({end})(?: *-?> *| )({end}) (.+)", text):
        sender, receiver = (member_name(literal(name)).word for name in link.group(1, 2))
        times = re.sub(r"[(),]| ?ms$", "", link[3])
        return [call.as_command(f"delay {sender}>{receiver} {times}")]
    *members, latency = call.given
    if isinstance(latency.value, str):
        return []
    return configure(call.on_cluster("configure", *members, latency_ms=latency))


def configure(call: Call) -> list[Call]:
    """`configure("S2", fsync_ms=100)` and `configure(latency=50)`."""
    names = {"latency": "latency_ms", "delay_ms": "latency_ms", "fsync": "fsync_ms"}
    options = {names.get(name, name): value for name, value in call.options.items()}
    corrected = replace(call, arguments=(), options=options)
    if not options:
        return []
    return [corrected.on_member(member) for member in _members(call.arguments)] or [corrected]


def scene_command(call: Call) -> list[Call]:
    """`settle()`, `elect("S2")` and the other scene commands that have no method."""
    words = [argument.word for argument in call.given]
    if words:
        words[0] = member_name(call.given[0]).word
    verb = call.name.replace("_", " ")
    line = " ".join([verb, *words])
    try:
        scene_commands.parse(re.sub(r"\{.*?\}", "S1", line))
    except UserError:
        examples = (form.example for form in scene_commands.FORMS)
        example = next(example for example in examples if example.startswith(verb))
        return [call.on_cluster("act", literal(example))]
    return [call.as_command(line)]


def _group(group: Argument) -> Argument:
    """One side of a partition, as a list of names."""
    members = _members([group])
    if members == [group] or not all(member.is_literal for member in members):
        return group
    return literal([member.value for member in members])


def _members(arguments: Sequence[Argument]) -> list[Argument]:
    """Each member that is named, alone, in a list, or in a string such as `"23"` or `"S1>S3"`."""
    members = []
    for argument in arguments:
        match argument.value:
            case list() | tuple() | set() as group:
                members += _members([literal(member) for member in group])
            case str() | int() as names if argument.is_literal and _is_member_list(str(names)):
                members += [literal(f"S{digit}") for digit in re.findall(r"\d", str(names))]
            case _:
                members.append(member_name(argument))
    return members


def _is_member_list(text: str) -> bool:
    return re.fullmatch(r" *([Ssm]?[1-7][ ,>|-]*)+", text) is not None
