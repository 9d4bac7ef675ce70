"""The full edition's code for a trace event, from replaying its step on a copy of the world.

The full edition is `learnetcd.etcd`, as opposed to `learnetcd.tiny`. A *symbol* names one of its
functions as `module:function`.
"""

from __future__ import annotations

import ast

from learnetcd.etcd.tracing import (
    TraceEvent,
    clients,
    elections,
    member_name,
    membership,
    replication,
    storage,
)
from learnetcd.stepping.code_view.tracer import Call, record
from learnetcd.stepping.code_view.view import CodeLine, CodeView, view_of
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.util import compiled
from learnetcd.util.source_lookup import source_of

COMPILED = "The compiled core cannot be traced. To see which lines ran, set LEARNETCD_COMPILED=0."

DECIDED_IN: dict[type[TraceEvent], str] = {
    elections.BecameLeader: "learnetcd.etcd.raft.election:count_vote",
    replication.EntriesAccepted: "learnetcd.etcd.raft.replication:append_entries",
    replication.AppendRefused: "learnetcd.etcd.raft.replication:append_entries",
    replication.EntriesRemoved: "learnetcd.etcd.raft.replication:append_entries",
    replication.NextIndexMovedBack: "learnetcd.etcd.raft.replication:handle_append_rejection",
    storage.EntryApplied: "learnetcd.etcd.store_v3.mutations:put",
    storage.MemberStarted: "learnetcd.etcd.member.recovery:recover",
    membership.ReadIndexGiven: "learnetcd.etcd.raft.reads:release_reads",
    clients.RequestAnswered: "learnetcd.etcd.member.clients:respond_if_waiting",
    clients.LocalReadAnswered: "learnetcd.etcd.member.api_v3.v3_reads:submit",
}
"""The functions that decide events whose `source` is another function."""


def code_of_event(timeline: Timeline, step: int, member: int, event: TraceEvent) -> CodeView:
    """The call that led a member to emit an event in a step."""
    name = member_name(member)
    if compiled.is_enabled():
        return listing(name, event.source, COMPILED)
    for symbol in (DECIDED_IN.get(type(event)), event.source):
        if not symbol:
            continue
        if calls := _replay(timeline, step, member, event, symbol):
            call, effect = calls[0]
            return view_of(call, name, effect=effect)
    return listing(name, event.source, reason="")


def code_of_call(timeline: Timeline, step: int, member: int, symbol: str) -> CodeView:
    """A member's first call of a function in a step, which need not have emitted an event."""
    name = member_name(member)
    if compiled.is_enabled():
        return listing(name, symbol, COMPILED)
    for call, _ in _replay(timeline, step, member, None, symbol):
        return view_of(call, name)
    return listing(name, symbol, reason="")


def _replay(
    timeline: Timeline, step: int, member: int, wanted: TraceEvent | None, symbol: str
) -> list[tuple[Call, ast.AST]]:
    """Replay a step, and return its calls of `symbol`, each with the last statement that it ran.

    The calls that led to the event come first, with the statement that was running at that moment.
    """
    candidates: list[tuple[Call, ast.AST]] = []

    def on_event(emitter: int, event: TraceEvent) -> None:
        # This runs during `world.decide` below, while `record` is filling `calls`.
        if calls and emitter == member and type(event) is type(wanted):
            # A step may apply several entries, and only one of them is wanted.
            position = 0 if event == wanted else len(candidates)
            candidates.insert(position, (calls[-1], _latest_statement(calls[-1])))

    world = timeline.world_at(step - 1).fork(tracer=on_event)
    module, _, function = symbol.partition(":")
    with record([compiled.SOURCE / "etcd"], only=function) as calls:
        world.decide(timeline.decision(step))
    candidates += [(call, _latest_statement(call)) for call in calls]
    file = module.replace(".", "/") + ".py"
    return [(call, statement) for call, statement in candidates if call.path.endswith(file)]


def _latest_statement(call: Call) -> ast.AST:
    return list(call.ran)[-1]


def listing(member: str, symbol: str, reason: str) -> CodeView:
    """A symbol's lines, with the reason why none of them is marked."""
    path, first, texts = source_of(symbol)
    lines = tuple(CodeLine(number, text) for number, text in enumerate(texts, first))
    _, _, function = symbol.partition(":")
    return CodeView(member, path, callers=(), function=function, lines=lines, summary=reason)
