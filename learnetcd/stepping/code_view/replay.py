"""The full edition's code for a trace event, from replaying its step on a copy of the world.

    class EntryCommitted(TraceEvent):
        work = ("commit_to",)           shows `advance_commit`, and marks `raft.log.commit_to(...)`

An event names its *work*: the functions that are called, or the attributes that are set, to do what
it reports. The replay finds the call that ran those statements, so code can move freely.

The full edition is `learnetcd.etcd`, as opposed to `learnetcd.tiny`. A *symbol* names one of its
functions as `module:function`.
"""

import ast
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from traceback import walk_stack
from types import CodeType
from typing import NamedTuple

from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.stepping.code_view.conditions import RuleCheck, find_check
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.util import compiled
from learnetcd.view_model.code.tracer import Call, Selection, call_of, record
from learnetcd.view_model.code.view import (
    CodeView,
    TracedStep,
    listing,
    view_of,
    view_of_work,
)

COMPILED = "The compiled core cannot be traced. To see which lines ran, set LEARNETCD_COMPILED=0."


class _Emission(NamedTuple):
    """The moment at which a member emitted an event."""

    event: TraceEvent
    running: dict[Call, ast.AST]
    """The calls on the stack, innermost first, each with the statement that it was running."""
    call_count: int
    """How many calls the step had made by then."""


def code_of_event(
    timeline: Timeline, step: int, member: int, event: TraceEvent, *more_work: str
) -> CodeView:
    """The call that did the work of an event, or else the one that emitted it.

    `more_work` is for a caption that reports more than the event. It is searched for first.
    """
    code = _trace_event(timeline, step, member, event, more_work)
    return replace(code, traced_step=TracedStep(step, member, event.source, event))


def _trace_event(
    timeline: Timeline, step: int, member: int, event: TraceEvent, more_work: Sequence[str]
) -> CodeView:
    name = member_name(member)
    if compiled.is_enabled():
        return listing(name, event.source, COMPILED)
    work = (*more_work, *event.work)
    names = {each.rpartition(".")[2] for each in work}

    def is_wanted(code: CodeType) -> bool:
        return not names.isdisjoint(code.co_names) or event.source.endswith(f":{code.co_qualname}")

    calls, emissions = _replay(timeline, step, member, is_wanted)
    # A step may apply several entries, and only one of them is wanted.
    start = 0
    for emission in emissions:
        if type(emission.event) is not type(event):
            continue
        if repr(emission.event) == repr(event):  # an error in an event equals only itself
            finished = reversed(calls[start : emission.call_count])
            if view := _view_of_emission(emission, [*finished], name, work):
                return view
        start = emission.call_count
    return listing(name, event.source, reason="")


def _view_of_emission(
    emission: _Emission, finished: list[Call], member: str, work: Sequence[str]
) -> CodeView | None:
    """Search for the first work, then for the second: on the stack, then earlier."""
    verdict = getattr(emission.event, "verdict", None)
    check = None if verdict is None else RuleCheck(verdict)
    if check:
        _share_with_callers(check, emission.running)
    for name in work:
        for call in (*emission.running, *finished):
            if _statements_doing(call, [name]):
                return view_of_work(call, member, _statements_doing(call, work), check)
    for call, statement in emission.running.items():
        return view_of_work(call, member, [statement], check)
    return None


def _share_with_callers(check: RuleCheck, running: dict[Call, ast.AST]) -> None:
    """Have each caller of the function that evaluated a rule show its conditions, too."""
    is_caller = False
    for call, statement in running.items():
        if is_caller:
            call.checks.setdefault(statement, [check])
        is_caller = is_caller or any(check in each for each in call.checks.values())


def code_of_call(timeline: Timeline, step: int, member: int, symbol: str, *work: str) -> CodeView:
    """A member's first call of a function in a step, which need not have emitted an event."""
    code = _trace_call(timeline, step, member, symbol, work)
    return replace(code, traced_step=TracedStep(step, member, symbol))


def _trace_call(
    timeline: Timeline, step: int, member: int, symbol: str, work: Sequence[str]
) -> CodeView:
    name = member_name(member)
    if compiled.is_enabled():
        return listing(name, symbol, COMPILED)
    module, _, function = symbol.partition(":")
    calls, _ = _replay(timeline, step, member, function)
    for call in calls:
        if call.path.endswith(module.replace(".", "/") + ".py"):
            statements = _statements_doing(call, work)
            return view_of_work(call, name, statements) if statements else view_of(call, name)
    return listing(name, symbol, reason="")


def _replay(
    timeline: Timeline, step: int, member: int, only: Selection
) -> tuple[list[Call], list[_Emission]]:
    """Replay a step. Return its calls of the chosen functions, and a member's events."""
    emissions = []

    def on_event(emitter: int, event: TraceEvent) -> None:
        # This runs during `world.decide` below, while `record` is filling `calls`.
        if emitter == member:
            stack = [call_of(frame) for frame, _ in walk_stack(sys._getframe())]
            running = {call: next(reversed(call.ran)) for call in stack if call}
            emissions.append(_Emission(event, running, len(calls)))

    world = timeline.world_at(step - 1).fork(tracer=on_event)
    with record([compiled.SOURCE / "etcd"], only, find_check) as calls:
        world.decide(timeline.decision(step))
    return calls, emissions


def _statements_doing(call: Call, work: Sequence[str]) -> list[ast.AST]:
    """The statements of a call that ran, and that call or set one of these names."""
    endings = tuple(f".{name}" for name in work)
    return [
        statement
        for statement in call.ran
        if any(f".{name}".endswith(endings) for name in names_called_or_set(statement))
    ]


def names_called_or_set(node: ast.AST) -> Iterator[str]:
    """Such as `raft.log.append` or `raft.vote`. A statement's blocks are left out."""
    if isinstance(node, ast.Call):
        yield ast.unparse(node.func)
    elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
        yield ast.unparse(node)
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.stmt):
            yield from names_called_or_set(child)
