"""Which calls of v3's code a step shows."""

import ast
from collections.abc import Iterable

from learnetcd.tiny_stepper.drawing.frames.v3_labels import question_name, requests_in
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.loading.imports import V3_FILES, file_name
from learnetcd.tiny_stepper.simulator.world import Packet
from learnetcd.view_model.code import Call
from learnetcd.view_model.code.landmarks import Landmark

HISTORY_WRITE = Landmark(method="put", calls="append")
CLOCKS_START = Landmark(method="__init__", assigns="renewed_at")
COMPARISON = Landmark(method="txn", calls="holds")
LANDMARKS = (
    HISTORY_WRITE,
    Landmark(method="consult_clocks", calls="seconds_left"),
    Landmark(method="check_quorum", calls="follow"),
    Landmark(calls="ask"),
    Landmark(method="ask", calls="send"),
    Landmark(method="receive", calls="send"),
)
STATE_MACHINE = ("v3/store.py", "v3/watch.py")
ASKERS = {
    "ConfirmLeader": "read_index",
    "ForwardRead": "read_index",
    "ForwardLeases": "consult_clocks",
}
HANDLERS = {
    "ConfirmLeaderReply": ["consult_clocks", "read_index"],
    "ForwardRead": ["read_index", "catch_up"],
    "ForwardReadReply": ["Reads.run"],
    "ForwardLeases": ["consult_clocks"],
    "ForwardLeasesReply": ["consult_clocks"],
}
"""The functions that a message of `v3/messages.py` is about, with the most telling first."""


def main_call(step: Step, calls: Iterable[Call]) -> Call | None:
    """The call that a step's caption is about, if that is v3's."""
    if step.gate and step.gate.calls:
        return step.gate.calls[-1]
    asked = [ASKERS[name] for name in map(_name, step.shown) if name in ASKERS]
    if step.expired_lease:
        functions = ["expire"]
    elif step.reaches_read_index:
        functions = ["Reads.run"]
    elif step.effect == "deposed" and step.old.term == step.new.term:
        functions = ["check_quorum"]
    elif step.is_about_questions and asked and not step.confirmed:
        functions = [asked[0], "ask"]
    elif step.cause == "request":
        functions = ["range", "handle", "route", "replicate"]
    elif step.effect == "commit":
        requests = [request for entry in step.applied for request in requests_in(entry.command)]
        functions = [type(one).__name__.lower() for one in requests]  # as the store names them
    elif step.packet and (name := _name(step.packet)):
        functions = [*HANDLERS.get(name, []), "Peers.receive", "Etcd.receive"]
    else:
        return None
    ran = [call for call in calls if file_name(call.path) in V3_FILES and call.has_advanced]
    own = {name: call for call in ran for name in (call.function, call.qualified_name)}
    return next((own[function] for function in functions if function in own), None)


def decisive_line(step: Step, call: Call) -> int:
    """The line of that call that the caption is about, or 0 to let the view choose."""
    if call.qualified_name == "Reads.run":  # it ends a round, or waits for the read index
        has_ended = not (step.new.read_round and step.new.read_round.index)
        return Landmark(calls="set" if has_ended else "wait").line_in(call)
    if step.confirmed and call.function == "read_index":
        return 0
    return next(filter(None, (landmark.line_in(call) for landmark in LANDMARKS)), 0)


def telling_line(call: Call) -> int:
    """The line to mark in any call: a write, the clocks' start, or a comparison that has failed."""
    if line := COMPARISON.line_in(call):
        note = call.ran[call.source.statement_at(line)]
        return line if note and note.text.endswith("False") else 0
    return HISTORY_WRITE.line_in(call) or CLOCKS_START.line_in(call)


def _name(packet: Packet) -> str:
    return question_name(packet.message.body)


def calls_with_work(calls: Iterable[Call]) -> list[Call]:
    """The first call of each function of the store and the watchers, unless it only dispatches.

    A `read_index` that returns at once counts too, because no wait or message would show it.
    """
    first: dict[str, Call] = {}
    for call in calls:
        dispatches = any(isinstance(node, ast.Match) for node in call.ran)
        is_work = len(call.ran) > 1 and not dispatches and call.qualified_name != "Stream.poll"
        is_instant_index = call.function == "read_index" and not call.resumed_at and _returns(call)
        if is_instant_index or (is_work and file_name(call.path) in STATE_MACHINE):
            first.setdefault(call.qualified_name, call)
    return list(first.values())


def _returns(call: Call) -> bool:
    return any(isinstance(node, ast.Return) for node in call.ran)
