"""The code of a beat: of all the calls in a step, the one that its caption is about."""

import ast
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from learnetcd.tiny_stepper.narration.captions.membership import explain
from learnetcd.tiny_stepper.narration.captions.words import kind_of
from learnetcd.tiny_stepper.narration.code_view.noted_code import noted_code
from learnetcd.tiny_stepper.narration.code_view.tree import tree_call
from learnetcd.tiny_stepper.narration.code_view.v3 import decisive_line, main_call, telling_line
from learnetcd.tiny_stepper.narration.step import Effect, Step
from learnetcd.tiny_stepper.simulator.loading.changes import Change, with_marks
from learnetcd.tiny_stepper.simulator.loading.folds import apply_folds
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.view_model.code import Call, CodeView, most_relevant, view_of
from learnetcd.view_model.code.landmarks import Landmark
from learnetcd.view_model.code.view import NO_CODE

NO_SOURCE = replace(NO_CODE, summary="Python has not kept the source of the code that ran.")
SKIPPED = replace(NO_CODE, summary="This step skips routine work. Press . to step through it.")
DEBUGGED = replace(NO_CODE, summary="A debugger traced this step, so its lines were not recorded.")

GRPC = replace(NO_CODE, summary="gRPC sends the response. It is outside the tiny edition.")

STORE_WRITE = Landmark(method="put", assigns="nodes")
COMMIT = Landmark(assigns="commit_index")
NEW_ROLE = Landmark(assigns="role")
COMMIT_CHECK = Landmark(method="advance_commit")

EFFECTS: dict[Effect, tuple[Landmark, ...]] = {
    "elected": (Landmark(method="count_vote", assigns="role"), NEW_ROLE),
    "timeout": (NEW_ROLE,),
    "deposed": (NEW_ROLE,),
    "stored": (Landmark(calls="Entry"), Landmark(method="handle_append")),
    "commit": (COMMIT,),
    "snapshot": (COMMIT,),
    "vote": (Landmark(method="handle_vote_request"),),
}
"""How to recognize the call that has had an effect, best first."""


class StepCode(NamedTuple):
    """The view of a step, and the call that it shows."""

    view: CodeView
    call: Call | None = None


def code_of(step: Step, machine: Machine | None) -> StepCode:
    """Show a call of the member that a step is about."""
    if step.cause in ("idle", "wait"):
        return StepCode(SKIPPED)
    if machine is None:
        return StepCode(NO_CODE)
    if machine.world.guard.debugging.has_traced:
        return StepCode(DEBUGGED)
    calls = [*_worker_calls(step, machine), *machine.activity.calls]
    if step.cause == "response" and step.gate and step.request and not step.gate.calls:
        if step.request.v3 or step.request.operation_path.startswith("/v3/"):
            return StepCode(GRPC)
        if step.request.operation:  # its last request has gone to another member
            return StepCode(NO_CODE)
    explanation = explain(step)
    found = explanation.find(calls) if explanation else tree_call(step, calls)
    call: Call | None
    if found:
        call, line = found
        view = view_of(call, machine.name, line=line)
    elif not step.failures and (call := main_call(step, calls)):
        view = view_of(call, machine.name, line=decisive_line(step, call))
    else:
        view, call = noted_code(step, calls, machine.world.sources) or _choose_call(step, machine)
    if machine.name not in step.failures:
        view = apply_folds(_with_path(view, call), machine.world.sources.folds)
    view = with_marks(view, call, machine.world.sources.changes)
    # In a coroutine, the outline needs the line at which the task waits or resumes.
    if call and isinstance(call.definition, ast.FunctionDef) and not step.failures:
        view = _at_edit(view)
    return StepCode(_with_file_names(view), call)


def edited_code_of(machine: Machine) -> CodeView | None:
    """Show the last call of the step whose function the user has edited, if there is one."""
    sources = machine.world.sources
    for call in reversed(machine.activity.calls):
        if change := _change_in(call, sources):
            view = _with_path(view_of(call, machine.name, line=change.line), call)
            view = with_marks(view, call, sources.changes)
            lines = (replace(line, is_decisive=line.edit == "+") for line in view.lines)
            return _with_file_names(replace(view, lines=tuple(lines)))
    return None


def _change_in(call: Call, sources: Sources) -> Change | None:
    return next((change for change in sources.changes if change.is_in(call)), None)


def _at_edit(view: CodeView) -> CodeView:
    """If a line that the user has written has run, it is the decisive one."""
    if not any(line.edit == "+" and line.ran for line in view.lines):
        return view
    lines = (replace(line, is_decisive=line.edit == "+" and line.ran) for line in view.lines)
    return replace(view, lines=tuple(lines))


def view_at(call: Call, member: str, sources: Sources, line: int, note: str) -> CodeView:
    """Show any call. If a line is given, it is the decisive one, and has a note for its value."""
    marked = line or STORE_WRITE.line_in(call) or telling_line(call)
    view = _with_path(view_of(call, member, line=marked), call)
    view = apply_folds(_noted(view, note) if line else view, sources.folds)
    return _with_file_names(with_marks(view, call, sources.changes))


def _with_path(view: CodeView, call: Call | None) -> CodeView:
    """The view of a copy has only its file's name, but two files are named store.py."""
    return replace(view, path=call.path, method=call.qualified_name) if call else view


def _noted(view: CodeView, note: str) -> CodeView:
    lines = list(view.lines)
    if decisive := [index for index, line in enumerate(lines) if line.is_decisive]:
        lines[decisive[-1]] = replace(lines[decisive[-1]], value=note)
    return replace(view, lines=tuple(lines))


def _with_file_names(view: CodeView) -> CodeView:
    callers = (caller._replace(file=file_name(caller.file)) for caller in view.callers)
    return replace(view, path=file_name(view.path), callers=tuple(callers))


def _choose_call(step: Step, machine: Machine) -> StepCode:
    name = machine.name
    ran = list(machine.activity.calls)
    if failure := step.failures.get(name):
        calls = [*_worker_calls(step, machine), *ran]
        failed = [call for call in calls if call.function == failure.function]
        view = view_of(failed[-1], name) if failed else NO_CODE
        lines = [replace(line, is_decisive=line.number == failure.line) for line in view.lines]
        summary, _, _ = str(failure).partition("\n")
        return StepCode(replace(view, lines=tuple(lines), summary=summary))
    if not step.effect:  # an edit may be the reason why nothing has changed
        for recent in filter(_is_in_raft, reversed(ran)):
            if change := _change_in(recent, machine.world.sources):
                return StepCode(view_of(recent, name, line=change.line), recent)
    for landmark in _landmarks(step):
        for candidates in (_worker_calls(step, machine), ran):
            if found := list(filter(landmark.line_in, candidates)):
                # Without a line, the view marks the condition that decided.
                line = 0 if landmark == COMMIT_CHECK else landmark.line_in(found[-1])
                return StepCode(view_of(found[-1], name, line=line), found[-1])
    if step.cause in ("crash", "drop", "action"):
        return StepCode(NO_CODE)
    calls = [call for call in ran if _is_in_raft(call)]
    if unmatched := _unmatched_case(step, calls):
        return unmatched
    # A subclass's own methods matter most to its author.
    modules = machine.world.sources.paths.values()
    calls = [call for call in calls if call.path not in modules] or calls
    messages = [Landmark(calls=type(packet.message.body).__name__) for packet in step.sent]
    for landmark in (*EFFECTS.get(step.effect, ()), *messages):
        if found := list(filter(landmark.line_in, calls)):
            calls = found
            break
    call = most_relevant(calls or ran)
    return StepCode(view_of(call, name) if call else NO_SOURCE, call)


def _landmarks(step: Step) -> list[Landmark]:
    """The lines that a step is about, best first."""
    match step.cause:
        case "start":
            return [Landmark(method="run")]
        case "restart":
            return [Landmark(method="recover")]
        case "request":
            return [Landmark(calls="submit"), Landmark(method="handle_key", calls="get")]
        case "response":
            return [Landmark(calls=name) for name in ("render_error", "render_event", "render")]
        case "fsync" if step.gate:
            method = "replace" if step.gate.is_directory else "write_and_sync"
            others = (Landmark(calls=name) for name in ("fsync", "fdatasync", "run_sync"))
            return [Landmark(method, calls="fsync"), *others]
        case "tick" if step.effect == "snapshot":
            return [Landmark(method="take_snapshot", calls="compact")]
        case "message" if step.is_queued:
            return [Landmark(method="handle_peer", calls="send")]
    if step.sends_before_saving:
        return [Landmark(calls="send_messages")]
    if step.effect == "commit" and step.new.role != "leader":
        return [STORE_WRITE, COMMIT]
    return [] if step.effect else _routine_lines(step)


def _routine_lines(step: Step) -> list[Landmark]:
    """The line that explains a heartbeat or a reply that changes no role and no log."""
    received = [kind_of(packet) for packet in step.received]
    sent = [kind_of(packet) for packet in step.sent]
    if step.cause == "tick" and not received and "heartbeat" in sent:
        return [Landmark(calls="broadcast_append")]
    if received == ["heartbeat"] and sent == ["ack"] and not step.received[0].is_probe:
        return [Landmark(calls="reset_election_timer")]
    old, new = step.old.next_index or {}, step.new.next_index or {}
    if sent == ["entry"] and any(index < old.get(peer, 0) for peer, index in new.items()):
        return [Landmark(assigns="next_index")]  # the leader backs up
    if received == ["ack"] and not step.shown:
        if step.received[0].answers_heartbeat:
            return [Landmark(assigns="match_index")]
        return [COMMIT_CHECK]
    return []


def _unmatched_case(step: Step, calls: Sequence[Call]) -> StepCode | None:
    """Show the `case` for a message that Raft has ignored, such as a vote after it has won."""
    if step.effect or len(step.received) != 1:
        return None
    kind = type(step.received[0].message.body).__name__
    tried = [
        (call, node) for call in calls for node in call.ran if isinstance(node, ast.match_case)
    ]
    if any(case.body[0] in call.ran for call, case in tried):
        return None
    for call, case in tried:
        classes = (node.cls for node in ast.walk(case.pattern) if isinstance(node, ast.MatchClass))
        if any(ast.unparse(name).rpartition(".")[2] == kind for name in classes):
            view = view_of(call, step.name, line=case.pattern.lineno)
            return StepCode(_noted(view, "no match"), call)
    return None


def _worker_calls(step: Step, machine: Machine) -> list[Call]:
    """The calls of the worker thread whose fsync finishes in a step."""
    if step.cause != "fsync" or step.gate is None:
        return []
    return machine.worker_calls.get(step.gate.task, [])


def _is_in_raft(call: Call) -> bool:
    """Whether `Member.step`, which passes each input to Raft, has led to a call."""
    return any(caller.function == "step" for caller in call.callers)
