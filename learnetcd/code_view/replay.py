"""The full edition's code for a trace event, from replaying its step on a copy of the world."""

from __future__ import annotations

from learnetcd import compiled
from learnetcd.code_view.tracer import Call, record
from learnetcd.code_view.view import CodeLine, CodeView, view_of
from learnetcd.core.tracing import TraceEvent, elections, member_name, replication, storage
from learnetcd.simulator.timeline import Timeline
from learnetcd.source_lookup import source_of

COMPILED = "The compiled core cannot be traced. To see which lines ran, set LEARNETCD_COMPILED=0."

DECIDED_IN: dict[type[TraceEvent], tuple[str, str]] = {
    elections.BecameLeader: ("raft.election:count_vote", "become_leader("),
    replication.EntriesAccepted: ("raft.replication:append_entries", "EntriesAccepted("),
    replication.AppendRefused: ("raft.replication:append_entries", "reject_append("),
    replication.EntriesRemoved: ("raft.replication:find_first_new_entry", "EntriesRemoved("),
    replication.NextIndexMovedBack: ("raft.replication:handle_append_rejection", "MovedBack("),
    storage.EntryApplied: ("mvcc.mutations:put", "return"),
}
"""For events that are decided outside their `source`: the function, and the line that acts."""


def code_of_event(timeline: Timeline, step: int, member: int, event: TraceEvent) -> CodeView:
    """The call that led a member to emit an event in a step."""
    name = member_name(member)
    if compiled.is_enabled():
        return listing(name, event.source, COMPILED)
    places = [(event.source, f"{type(event).__name__}(")]
    if place := DECIDED_IN.get(type(event)):
        places.insert(0, (f"learnetcd.core.{place[0]}", place[1]))
    for symbol, effect in places:
        if call := _replay(timeline, step, member, type(event), symbol):
            return view_of(call, name, effect=effect)
    return listing(name, event.source, "")


def _replay(
    timeline: Timeline, step: int, member: int, kind: type[TraceEvent], symbol: str
) -> Call | None:
    """The call of `symbol` that had last begun when the event was emitted, or else the next one."""
    begun: list[Call] = []

    def on_event(emitter: int, event: TraceEvent) -> None:
        if emitter == member and type(event) is kind:
            begun.extend(calls[-1:])

    world = timeline.world_at(step - 1).fork(tracer=on_event)
    module, _, function = symbol.partition(":")
    with record([compiled.SOURCE / "core"], only=function) as calls:
        world.decide(timeline.decision(step))
    file = module.replace(".", "/") + ".py"
    return next((call for call in (*begun, *calls) if call.path.endswith(file)), None)


def listing(member: str, symbol: str, reason: str) -> CodeView:
    """A symbol's lines, with the reason why none of them is marked."""
    path, first, texts = source_of(symbol)
    lines = tuple(CodeLine(number, text) for number, text in enumerate(texts, first))
    return CodeView(member, path, (), symbol.partition(":")[2], lines, reason)
